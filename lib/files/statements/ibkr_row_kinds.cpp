// Classifies the non-dividend cash rows of an Interactive Brokers statement (interest, coupons, fees, lending income) by their
// description. The kind decides which investors bear the amount. `owner_unknown` marks a row that must be booked manually.
#include "files/statements/ibkr_row_kinds.hpp"

#include <algorithm>

#include "files/tables/column_names.hpp"
#include "files/tables/number_text.hpp"
#include "market/calendar/zone.hpp"

namespace tally {
namespace {

bool mentions_any(const std::string& text, std::initializer_list<std::string_view> words) {
  return std::ranges::any_of(words, [&](std::string_view word) { return text.find(word) != std::string::npos; });
}

// Parses a month such as "FOR NOV-2022". Returns its first day and the first day of the next month.
std::optional<std::pair<Time, Time>> described_month(const ExportSource& source, const std::string& description) {
  const std::size_t at = description.rfind(" FOR ");
  std::string text = at == std::string::npos ? "" : description.substr(at + 5, 8);
  if (text.size() != 8 || (text[3] != '-' && text[3] != ' ')) return std::nullopt;
  text[3] = '-';
  const auto first = written_time("01-" + text);
  if (!first || !first->day) return std::nullopt;
  constexpr std::int64_t into_next_month = 31;
  const std::int64_t next = day_of(date_text(*first->day + into_next_month).substr(0, 8) + "01");
  return std::pair(source.start_of_day(*first->day), source.start_of_day(next));
}

std::string parenthesized_text(const std::string& description) {
  const std::size_t open = description.find('('), close = description.rfind(')');
  return close == std::string::npos || open > close ? "" : description.substr(open + 1, close - open - 1);
}

// Parses a description such as "Refund (ACME, -200, 2024-02-07)" or "Commission Computed After Trade Reported (ACME)".
void describe_commission(const ExportRow& row, ImportedFact& imported) {
  const std::string terms = parenthesized_text(row.text("description"));
  const std::size_t comma = terms.find(',');
  imported.fact.kind = FactKind::broker_fee;
  imported.trade = TradeHint{row.text("tradeid")};
  if (imported.symbol.empty()) imported.symbol = terms.substr(0, comma);
  if (comma == std::string::npos) return;
  const std::size_t last = terms.find_last_of(" ,");
  if (const auto date = written_time(terms.substr(last + 1)); date && date->day)
    imported.trade->day = row.source().start_of_day(*date->day);
  std::string quantity = terms.substr(comma, last - comma);
  std::erase_if(quantity, [](char c) { return c == ',' || c == ' '; });
  if (number_text(quantity, '.')) imported.trade->quantity = nearest_written_quantity(row.parse_amount(quantity, '.')).value;
  imported.trade->side = sign(imported.trade->quantity);
}

// Parses a description such as "Bond Coupon Payment (ACME 5 2030 - bond name)" or "Purchase Accrued Interest ACME 5 2030".
void describe_bond_interest(const ExportRow& row, const std::string& description, ImportedFact& imported) {
  imported.fact.kind = FactKind::coupon;
  std::string name = parenthesized_text(row.text("description"));
  if (const std::size_t accrued = description.find("ACCRUED INT"); accrued != std::string::npos) {
    imported.trade = TradeHint{.id = row.text("tradeid"),
                               .side = mentions_any(description, {"PURCHASE"}) ? 1 : -sign(*imported.fact.broker_amount)};
    if (const std::size_t blank = description.find(' ', accrued + 8); name.empty() && blank != std::string::npos)
      name = row.text("description").substr(blank + 1);
  }
  if (imported.symbol.empty()) imported.symbol = name.substr(0, name.find(" - "));
}

// A tax or a refund has the opposite sign of the interest that it corrects, so it is tagged as debit or credit interest.
void describe_cash_interest(const std::string& description, bool is_tax, ImportedFact& imported) {
  AccountFact& fact = imported.fact;
  const bool debit = mentions_any(description, {"DEBIT INT", "LOAN INT", "MARGIN INT"});
  const bool credit = mentions_any(description, {"CREDIT INT"}) || (is_tax && mentions_any(description, {" INT"}));
  const bool plain =
      !is_tax && (description.empty() || description.starts_with("INTEREST") || description.starts_with(fact.currency + " INT"));
  fact.kind = FactKind::interest;
  if (debit && fact.broker_amount > Money{}) fact.symbol = "debit";
  if (credit && fact.broker_amount < Money{}) fact.symbol = "credit";
  imported.owner_unknown = !imported.symbol.empty() || (!debit && !credit && !plain);
}

// Returns 1 for a deposit fee, -1 for a withdrawal fee, 0 for a transfer fee of unknown direction, and nullopt for other fees.
// Matches whole words, so that DEPOSITARY and NEWSWIRE fees are not mistaken for transfer fees.
std::optional<int> described_transfer_direction(const std::string& description) {
  std::string words = ' ' + description + ' ';
  std::ranges::replace_if(
      words, [](char c) { return c < 'A' || c > 'Z'; }, ' ');
  if (mentions_any(words, {" WITHDRAW", " DISBURSEMENT"})) return -1;
  if (mentions_any(words, {" DEPOSIT ", " DEPOSITS "})) return 1;
  if (!mentions_any(words, {" WIRE ", " WIRES ", " FEDWIRE ", " ACH ", " SEPA ", " SWIFT ", " EFT ", " CHECK ", " TRANSFER "}) ||
      mentions_any(words, {" NEWS "}))
    return std::nullopt;
  return mentions_any(words, {" OUTGOING ", " OUTBOUND "}) ? -1 : mentions_any(words, {" INCOMING ", " INBOUND "}) ? 1 : 0;
}

void describe_fee(const ExportRow& row, const std::string& description, ImportedFact& imported) {
  const bool of_holders =
      !row.text("symbol isin").empty() || mentions_any(description, {"PER SHARE", "ADR FEE", "GDR FEE", "DIVIDEND"});
  imported.fact.kind = of_holders ? FactKind::broker_fee : FactKind::account_charge;
  if (!of_holders) {
    imported.symbol.clear();
    imported.transfer_direction = described_transfer_direction(description);
  }
  if (mentions_any(description, {"PER SHARE - FEE"})) imported.section = "dividend " + imported.symbol;
}

}  // namespace

std::optional<ImportedFact> ibkr_row_fact(const IbkrCashRow& cash, const std::string& symbol, Time paid_at, Money amount) {
  const ExportRow& row = cash.row;
  const std::string description = upper_case_text(row.text("description"));
  const bool is_tax = mentions_any(cash.type, {"withholding"}), is_interest = is_tax || mentions_any(cash.type, {"interest"});
  const bool is_commission = cash.type == "commissionadjustments", is_borrowing = mentions_any(description, {"BORROW FEE"});
  if (!is_interest && !is_commission && !is_borrowing && !mentions_any(cash.type, {"fees", "salestax", "deposits"}))
    return std::nullopt;
  ImportedFact imported{
      {.effective_at = paid_at, .currency = ibkr_currency(row), .broker_amount = amount, .reference = row.text("transactionid")},
      row.line(),
      ibkr_account(row),
      symbol};
  imported.description = date_text(row.source().day_of_time(paid_at)) + ' ' + row.text("description");
  imported.section = is_borrowing ? "borrowing " + symbol : is_interest ? "interest" : "fees";
  AccountFact& fact = imported.fact;
  if (is_borrowing || mentions_any(description, {"SHORT CREDIT INT", "SHORT DEBIT INT", "SHORT STOCK INT", "HARD TO BORROW"}))
    fact.kind = FactKind::borrow_fee;
  else if (mentions_any(description,
                        {"SYEP", "MANAGED SECURITIES", "YIELD ENHANCEMENT", "LENDING", "SECURITIES LENT", "CUSTOMER COLLATERAL"}))
    fact.kind = FactKind::lending_income;
  else if (cash.type.starts_with("bond") || mentions_any(description, {"COUPON", "ACCRUED INT"}))
    describe_bond_interest(row, description, imported);
  else if (is_interest)
    describe_cash_interest(description, is_tax, imported);
  else if (is_commission ||
           (!row.text("symbol").empty() && mentions_any(description, {"COMMISSION", "TRANSACTION", "STAMP", "FTT"})))
    describe_commission(row, imported);
  else
    describe_fee(row, description, imported);
  if (fact.kind == FactKind::coupon || fact.kind == FactKind::broker_fee) {
    imported.owner_unknown = imported.symbol.empty();
    if (!imported.trade && !row.text("exdate").empty()) fact.effective_at = std::min(paid_at, row.time("exdate"));
  } else if (const auto month = described_month(row.source(), description); month && month->first < paid_at) {
    // A charge for the current month is paid in advance.
    if (month->second <= paid_at || fact.kind != FactKind::account_charge) fact.period_from = month->first;
    fact.effective_at = std::min(month->second, paid_at);
  }
  if (fact.effective_at != paid_at) fact.pay_at = paid_at;
  return imported;
}

}  // namespace tally
