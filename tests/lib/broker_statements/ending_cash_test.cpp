// Tests that a broker statement's ending cash is verified against its own rows.
#include <fstream>

#include "files/statements/broker_statement.hpp"
#include "tests/lib/broker_statements/statement_texts.hpp"
#include "tests/support/catch.hpp"
#include "tests/support/temporary_directory.hpp"

using namespace tally;

namespace {

// The unexplained amount of each balance, and then the notes.
std::string ending_cash_findings(const std::string& text) {
  const TemporaryDirectory directory;
  std::ofstream(directory.path() / "s") << text;
  const BrokerStatement statement = read_statement_or_fills(directory.path() / "s");
  std::string findings;
  for (const ImportedCash& cash : statement.cash) findings += cash.unexplained.text() + ';';
  for (const std::string& note : statement.accepted) findings += note;
  return findings;
}

std::string cash_report_of(const std::string& currency, const std::string& ending, const std::map<std::string, int>& lines = {}) {
  std::string text = "Cash Report,Header,Currency Summary,Currency,Total\n";
  const auto add = [&](const std::string& name, const std::string& amount) {
    text += "Cash Report,Data," + name + ',' + currency + ',' + amount + '\n';
  };
  add("Starting Cash", "1000");
  for (const auto& [name, amount] : lines) add(name, std::to_string(amount));
  add("Ending Cash", ending);
  add("Ending Settled Cash", ending);
  return text;
}

}  // namespace

TEST_CASE("The starting cash and the rows of an activity statement give its ending cash") {
  const std::string rows =
      "Fees,Header,Currency,Date,Description,Amount\nFees,Data,USD,2023-01-05,Market data,-8\n"
      "Deposits & Withdrawals,Header,Currency,Settle Date,Amount\nDeposits & Withdrawals,Data,USD,2023-01-03,500\n" +
      activity_trades_header + "Trades,Data,Order,Stocks,USD,A,2023-01-17,2,100,-200,-1,201,O\n";
  const std::string future = "Trades,Data,Order,Futures,USD,ESH3,2023-01-17,1,4000,-200000,0,200000,O\n";
  const std::string conversion =
      "Trades,Header,DataDiscriminator,Asset Category,Currency,Symbol,Date/Time,Quantity,T. Price,Proceeds,Comm in USD\n"
      "Trades,Data,Order,Forex,CAD,USD.CAD,2023-01-18,-100,1.5,150,-2\n";
  const std::string usd = "0;the ending cash in USD ";
  const std::pair<std::string, std::string> cases[] = {
      {cash_report_of("USD", "1291"), "0;"},
      {cash_report_of("USD", "1299"), "8;"},
      {cash_report_of("Base Currency Summary", "1299"), "8;"},
      {cash_report_of("USD", "1291.25"), usd + "differs by 0.25 from the file's figure, which is small enough to accept"},
      {conversion + cash_report_of("USD", "1189") + cash_report_of("CAD", "1150"), "0;0;"},
      {conversion + cash_report_of("Base Currency Summary", "1280"), "0;"},
      {future + cash_report_of("USD", "1400"), usd + "is not checked, because futures and CFDs settle without rows"},
      {cash_report_of("USD", "1292", {{"Other Fees", -8}, {"Deposits", 300}}),
       usd + "includes 1 that only the cash report lists"},
      {future + cash_report_of("USD", "1284", {{"Other Fees", -16}, {"Cash Settling MTM", 300}}), "-8;"},
      {cash_report_of("USD", "1391", {{"Other Fees", -8}, {"Deposits", 299}}), "100;"},
  };
  for (const auto& [report, findings] : cases) {
    CAPTURE(report);
    CHECK(ending_cash_findings(rows + report) == findings);
  }
}

TEST_CASE("A Flex query's cash is verified for each account, over all of its days") {
  const auto day = [](const std::string& account, const std::string& date, const std::string& balances) {
    const std::string shared = " accountId='" + account + "' currency='USD' toDate='" + date + "' ";
    return "<FlexStatement" + shared + "><CashReport><CashReportCurrency" + shared + balances +
           "/></CashReport><CashTransactions><CashTransaction" + shared + "type='Other Fees' amount='-8' dateTime='" + date +
           "'/></CashTransactions></FlexStatement>";
  };
  CHECK(ending_cash_findings("<FlexQueryResponse><FlexStatements>" + day("U1", "20230105", "startingCash='100' endingCash='92'") +
                             day("U1", "20230106", "startingCash='92' endingCash='84'") +
                             day("U2", "20230106", "startingCash='100' endingCash='50'") +
                             day("U3", "20230106", "startingCash='100' otherFees='-8' otherFeesYTD='-99' endingCash='50'") +
                             "</FlexStatements></FlexQueryResponse>") ==
        "0;-42;0;the ending cash in USD includes -42 that only the cash report lists");
}
