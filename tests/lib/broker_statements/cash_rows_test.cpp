// Tests of how the cash rows of a broker's statement (fees, interest, transfers) are classified, deduplicated and allocated.
#include <fstream>

#include "files/statements/comparison.hpp"
#include "files/time_text.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;

namespace {

Time march(const char* day) { return time_of_iso(std::string("2024-03-") + day + "T00:00:00Z"); }

// The account has been short 1,000 of A and 3,000 of B since 1 March. Bob has withdrawn 5,000.
struct CashRowBooks {
  ComparedBooks books{"USD", one_cent, {}, {}, {}, {}, {}};
  std::vector<ComparedFact> rows;

  CashRowBooks() {
    books.transfers = {{InvestorId("bob"), Money::whole(-5000), march("08")}};
    for (const auto& [name, price] : {std::pair{"A", 100}, {"B", 300}}) {
      books.products[ProductId(name)].multiplier = 1;
      books.histories[ProductId(name)] = {{{ExecutionId("e1"), march("01"), Quantity::whole(-10)}},
                                          {{march("01"), Quantity::whole(-10)}},
                                          {{march("01"), Price::whole(price)}}};
    }
  }

  std::string compare(const std::string& lines,
                      const char* header = "CurrencyPrimary,Type,Date/Time,Description,Amount,TransactionID\n") {
    const TemporaryDirectory directory;
    std::ofstream(directory.path() / "s.csv") << header << lines;
    rows = compare_statement(read_statement_or_fills(directory.path() / "s.csv"), books).facts;
    std::string text;
    for (const ComparedFact& row : rows)
      text += std::string(text.empty() ? "" : " ") + boost::describe::enum_to_string(row.status, "");
    return text;
  }
};

std::string fee_row(const std::string& day, const std::string& id) {
  return "USD,Other Fees,202403" + day + ",WITHDRAWAL FEE,-10," + id + '\n';
}

}  // namespace

TEST_CASE("Equal fees are different rows, with or without the broker's ids") {
  const bool ids = GENERATE(true, false);
  const std::string first = fee_row("12", ids ? "1" : "");
  CashRowBooks account;
  REQUIRE(account.compare(first) == "missing");
  account.books.facts.push_back({account.rows[0].fact});
  CHECK(account.compare(fee_row("14", ids ? "2" : "")) == "missing");
  CHECK(account.compare(first + fee_row("12", ids ? "2" : "")) == "booked missing");
  CHECK(account.compare(fee_row("12", ids ? "" : "1")) == "booked");

  account.books.facts[0].fact.reference.clear();  // booked by hand
  CHECK(account.compare(fee_row("14", "2")) == "differs");
  CHECK(account.compare(first + fee_row("14", "2")) == "booked missing");
}

TEST_CASE("Rows that an earlier release added up are booked again only after their sum is reversed") {
  CashRowBooks account;
  const std::string rows =
      "USD,Broker Interest Received,20240305,USD CREDIT INT FOR FEB-2024,30,1\n"
      "USD,Broker Interest Received,20240306,USD SYEP INTEREST FOR FEB-2024,90,2\n";
  account.books.facts.push_back(
      {{.kind = FactKind::interest, .effective_at = march("01"), .broker_amount = Money::whole(120), .reference = "1"}});
  CHECK(account.compare(rows) == "booked booked");
  account.books.facts[0].reversed = true;
  CHECK(account.compare(rows) == "missing missing");
}

TEST_CASE("A row without an owner waits until an operator books it") {
  const std::string row =
      GENERATE("Broker Interest Received,20240301,SOMETHING NEW", "Commission Adjustments,20240301,ADJUSTMENT",
               "Commission Adjustments,20240301,\"Refund (A, 5, 2024-02-01)\"", "Other Fees,20240301,ADR FEE",
               "Broker Interest Paid,20240301,USD BORROW FEES FOR FEB-2024");
  CashRowBooks account;
  CHECK(account.compare("USD," + row + ",-7,1\n") == "unknown_owner");
  account.books.facts.push_back(
      {{.kind = FactKind::account_charge, .effective_at = march("01"), .broker_amount = Money::whole(-7)}});
  CHECK(account.compare("USD," + row + ",-7,1\n") == "booked");
}

TEST_CASE("A borrow fee is divided by the shorts' values, and an interrupted import books the rest") {
  CashRowBooks account;
  const std::string row = "USD,Broker Interest Paid,20240403,USD BORROW FEES FOR MAR-2024,-40.01,1\n";
  for (const char* amount : {"-10", "-30.01"}) {
    REQUIRE(account.compare(row) == "missing");
    CHECK(account.rows[0].parts.at(0).broker_amount == Money::parse(amount));
    account.books.facts.push_back({account.rows[0].parts[0]});
  }
  CHECK(account.compare(row) == "booked");
}

TEST_CASE("A transfer's fee belongs to the only investor whose transfer fits") {
  const auto [description, transfer, status, investor] = GENERATE(table<std::string, std::string, std::string, std::string>({
      {"WITHDRAWAL FEE: WIRE", "-5000", "missing", "bob"},
      {"WIRE FEE", "-300", "missing", "ann"},
      {"DEPOSIT FEE", "", "missing", "cy"},
      {"WITHDRAWAL FEE", "-4990", "booked", "bob"},
      {"WITHDRAWAL FEE", "", "unknown_owner", ""},
      {"WITHDRAWAL FEE", "-77", "unknown_owner", ""},
      {"NEWSWIRE AND DEPOSITORY SERVICES", "-5000", "missing", ""},
  }));
  CashRowBooks account;
  account.books.transfers.push_back({InvestorId("ann"), Money::whole(-300), march("12")});
  account.books.transfers.push_back({InvestorId("cy"), Money::whole(5000), march("12")});
  const std::string transfer_row = transfer.empty() ? "" : "USD,Deposits/Withdrawals,20240312,DISBURSEMENT," + transfer + ",1\n";
  REQUIRE(account.compare(transfer_row + "USD,Other Fees,20240312," + description + ",-10,2\n") == status);
  CHECK(account.rows[0].fact.investor.value_or(InvestorId{}).text() == investor);
}

TEST_CASE("Every format's withdrawal fee is read") {
  const std::string text = GENERATE(
      "CurrencyPrimary,Type,Date/Time,Description,Amount\nUSD,Deposits/Withdrawals,20240312,WIRE FEE,-10\n",
      "Fees,Header,Subtitle,Currency,Date,Description,Amount\nFees,Data,Other Fees,USD,2024-03-12,Withdrawal Fee,-10\n",
      "UTC_Time,Operation,Coin,Change\n2024-03-12 10:00:00,Fiat Withdraw,USD,-5000\n2024-03-12 10:00:00,Withdraw Fee,USD,-10\n",
      "Timestamp,Transaction Type,Asset,Quantity Transacted,Price Currency,Subtotal,Total,Fees\n"
      "2024-03-12T10:00:00Z,Withdrawal,USD,-5010,USD,5010,5000,10\n");
  CashRowBooks account;
  REQUIRE(account.compare(text, "") == "missing");
  CHECK(account.rows[0].fact.investor == InvestorId("bob"));
  CHECK(account.rows[0].fact.broker_amount == Money::whole(-10));
}
