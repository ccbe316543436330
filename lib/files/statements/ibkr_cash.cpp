// Reads the cash transactions of an Interactive Brokers statement into AccountFacts (payments that are not trades). A dividend,
// its payment in lieu and its tax are combined into one AccountFact, after reversed payments have been removed. Every other row
// becomes an AccountFact of its own.
#include <algorithm>
#include <tuple>

#include "files/statements/ibkr_row_kinds.hpp"
#include "files/tables/column_names.hpp"
#include "files/tables/number_text.hpp"
#include "market/calendar/zone.hpp"

namespace tally {
namespace {

bool contains_text(const std::string& text, std::string_view part) { return text.find(part) != std::string::npos; }

enum class DividendRowPart : std::uint8_t { amount, tax };

struct DividendRowType {
  FactKind kind = FactKind::dividend;
  DividendRowPart part = DividendRowPart::amount;
};

std::optional<DividendRowType> classify_dividend_row(const std::string& type, const std::string& description, bool has_symbol) {
  if (contains_text(type, "withholding") && has_symbol && !contains_text(description, "COUPON"))
    return DividendRowType{FactKind::dividend, DividendRowPart::tax};
  if (contains_text(type, "dividend"))
    return DividendRowType{contains_text(description, "RETURN OF CAPITAL") ? FactKind::return_of_capital : FactKind::dividend};
  return std::nullopt;
}

// Parses a rate such as "USD 0.24 PER SHARE" or "0.24 USD PER SHARE".
std::optional<Money> described_rate(const ExportRow& row, const std::string& description) {
  std::size_t end = description.find(" PER SHARE");
  for (int word = 0; word < 2 && end != std::string::npos && end > 0; ++word) {
    const std::size_t blank = description.rfind(' ', end - 1);
    const std::string text = description.substr(blank + 1, end - blank - 1);
    if (text.find_first_not_of("0123456789.") == std::string::npos && number_text(text, '.'))
      return row.parse_amount(text, '.').value;
    end = blank;
  }
  return std::nullopt;
}

struct DividendRowTotals {
  const ExportRow* first = nullptr;
  Money amount, tax;
  std::map<std::string, Money> rates, rates_in_lieu;  // by description
  std::optional<Time> ex_date;
};

using DividendRowKey = std::tuple<std::string, std::string, std::string, Time, FactKind>;  // account, symbol, currency, pay date

struct IbkrDividendRow {
  const ExportRow* row = nullptr;
  std::string account, symbol, currency, description;
  Time paid_at;
  DividendRowType row_type;
  Money amount;
  std::optional<Money> rate;
  bool cancelled = false;

  DividendRowKey key() const { return {account, symbol, currency, paid_at, row_type.kind}; }
  bool is_in_lieu() const { return contains_text(description, "IN LIEU"); }
  bool is_payout() const { return !cancelled && row_type.part == DividendRowPart::amount; }
};

bool is_fee_among_transfers(const std::string& description) {
  return description.starts_with("WIRE FEE") || description.starts_with("WITHDRAWAL FEE") ||
         description.starts_with("DEPOSIT FEE");
}

void note_cash_transfer(const IbkrCashRow& cash, BrokerStatement& statement) try {
  const ExportRow& row = cash.row;
  const Time day = row.source().start_of_day(row.source().day_of_time(ibkr_time(row)));
  statement.cash_transfers.push_back({ibkr_account(row), ibkr_currency(row), row.amount(cash.amount_columns()).value, day});
} catch (const InputError&) {  // the row is not booked, so it need not be complete
  ++statement.notes["of deposits and withdrawals without a date or an amount"];
}

// Returns the row if it is a dividend or a tax on one. Any other row is added to `statement` directly.
std::optional<IbkrDividendRow> read_ibkr_cash_row(const IbkrCashRow& cash, BrokerStatement& statement) {
  const ExportRow& row = cash.row;
  const std::string description = upper_case_text(row.text("description"));
  if (cash.type.starts_with("deposits") && !is_fee_among_transfers(description)) {
    note_cash_transfer(cash, statement);
    ++statement.notes["of deposits and withdrawals skipped"];
    return std::nullopt;
  }
  std::string symbol = row.text("symbol");
  if (symbol.empty()) symbol = described_symbol(row.text("description"));
  if (symbol.empty()) symbol = row.text("isin");
  const auto row_type = classify_dividend_row(cash.type, description, !symbol.empty());
  const Money amount = row.amount(cash.amount_columns()).value;
  if (!symbol.empty() && !row.text("isin").empty()) statement.isins[symbol] = row.text("isin");
  const Time paid_at = row.source().start_of_day(row.source().day_of_time(ibkr_time(row)));
  if (!row_type) {
    auto fact = ibkr_row_fact(cash, symbol, paid_at, amount);
    if (!fact)
      statement.unread.push_back({row.line(), row.text("type") + " of " + amount.text() + ' ' + ibkr_currency(row), false});
    if (fact && amount != Money{}) statement.facts.push_back(*std::move(fact));
    return std::nullopt;
  }
  return IbkrDividendRow{&row,
                         ibkr_account(row),
                         symbol,
                         ibkr_currency(row),
                         description,
                         paid_at,
                         *row_type,
                         amount,
                         described_rate(row, description)};
}

void add_to_dividend_totals(const IbkrDividendRow& entry, DividendRowTotals& sum) {
  const ExportRow& row = *entry.row;
  const DividendRowPart part = entry.row_type.part;
  if (sum.first == nullptr) sum.first = &row;
  if (!row.text("exdate").empty()) sum.ex_date = row.time("exdate");
  (part == DividendRowPart::amount ? sum.amount : sum.tax) += entry.amount;
  if (entry.rate && part == DividendRowPart::amount)
    (entry.is_in_lieu() ? sum.rates_in_lieu : sum.rates)[entry.description] = *entry.rate;
}

// The accrual with the nearest pay date, within a week.
const ExportRow* accrual_of(const IbkrSections& sections, const std::string& symbol, Time paid_at) {
  const ExportRow* best = nullptr;
  std::int64_t distance = 7 * ns_per_day;
  for (const ExportRow& row : sections.accruals) {
    if (row.text("symbol isin") != symbol || row.text("paydate").empty() || row.text("exdate").empty()) continue;
    const std::int64_t apart = std::abs(row.time("paydate").ns - paid_at.ns);
    if (apart >= distance || row.time("exdate") > paid_at) continue;
    best = &row;
    distance = apart;
  }
  return best;
}

void set_dividend_rate_and_dates(const IbkrSections& sections, const DividendRowTotals& sum, ImportedFact& added) {
  AccountFact& fact = added.fact;
  const Time paid_at = fact.effective_at;
  const ExportRow* accrual = accrual_of(sections, added.symbol, paid_at);
  Money rate;
  for (const auto& [description, part] : sum.rates.empty() ? sum.rates_in_lieu : sum.rates) rate += part;
  if (rate == Money{} && accrual != nullptr) rate = accrual->amount_or_zero("grossrate");
  if (rate != Money{}) fact.per_unit = rate;
  added.ex_date_unknown = !sum.ex_date && accrual == nullptr;
  if (added.ex_date_unknown) return;
  fact.effective_at = sum.ex_date ? *sum.ex_date : accrual->time("exdate");
  fact.pay_at = paid_at;
}

ImportedFact dividend_or_tax_fact(const IbkrSections& sections, const DividendRowKey& key, const DividendRowTotals& sum) {
  const auto& [account, symbol, currency, paid_at, kind] = key;
  ImportedFact added{{}, sum.first->line(), account, symbol};
  AccountFact& fact = added.fact;
  fact.kind = kind;
  fact.effective_at = paid_at;
  fact.currency = currency;
  fact.reference = sum.first->text("transactionid");
  if (sum.amount != Money{}) {
    set_dividend_rate_and_dates(sections, sum, added);
    fact.broker_amount = sum.amount;
    if (sum.tax != Money{}) fact.broker_tax = -sum.tax;
    return added;
  }
  fact.kind = FactKind::withholding_tax;
  fact.broker_amount = sum.tax;
  if (sum.ex_date && *sum.ex_date <= paid_at) fact.period_from = sum.ex_date;
  added.description = date_text(sum.first->source().day_of_time(paid_at)) + " tax";
  added.section = "dividend " + symbol;
  return added;
}

// Returns the latest payment that `reversal` may reverse, or null. If the broker has not `marked` the row as a reversal, matching
// is stricter, because the debit may be the next dividend owed on a short position.
IbkrDividendRow* reversed_payment(std::vector<IbkrDividendRow>& entries, const IbkrDividendRow& reversal, bool marked) {
  constexpr std::int64_t unmarked_delay_max = 20 * ns_per_day;
  IbkrDividendRow* newest = nullptr;
  for (IbkrDividendRow& other : entries) {
    if (!other.is_payout() || other.amount != -reversal.amount || other.paid_at > reversal.paid_at) continue;
    if (other.row_type.kind != reversal.row_type.kind || (other.rate && reversal.rate && other.rate != reversal.rate)) continue;
    if (!marked && (reversal.paid_at - other.paid_at > unmarked_delay_max || other.description != reversal.description)) continue;
    // A payment on the day of its reversal may be the replacement of an older one, but then either choice gives the same sum.
    if (newest == nullptr || other.paid_at > newest->paid_at) newest = &other;
  }
  return newest;
}

// Cancels reversed payments among the rows of one security. Other rows on the day of a reversal are the corrected payment, and
// get the original payment's date.
void cancel_reversals(const IbkrSections& sections, std::vector<IbkrDividendRow>& entries, BrokerStatement& statement) {
  std::ranges::stable_sort(entries, {}, &IbkrDividendRow::paid_at);
  std::map<Time, Time> original_days;
  std::map<DividendRowKey, std::pair<DividendRowTotals, bool>> reversed;
  for (IbkrDividendRow& entry : entries) {
    const bool marked = contains_text(entry.description, "REVERSAL") || entry.description.starts_with("CANCEL");
    if (!entry.is_payout() || (!marked && entry.amount >= Money{})) continue;
    IbkrDividendRow* const payment = reversed_payment(entries, entry, marked);
    const auto replaces = [&](const IbkrDividendRow& other) {
      return other.is_payout() && other.paid_at == entry.paid_at && other.amount > Money{};
    };
    if (payment == nullptr && !marked && (entry.is_in_lieu() || std::ranges::none_of(entries, replaces))) continue;
    IbkrDividendRow original = payment == nullptr ? entry : *payment;
    original.amount = -entry.amount;
    if (original_days.contains(original.paid_at)) original.paid_at = original_days[original.paid_at];
    original_days[entry.paid_at] = original.paid_at;
    add_to_dividend_totals(original, reversed[original.key()].first);
    reversed[original.key()].second = payment != nullptr;
    entry.cancelled = true;
    if (payment != nullptr) payment->cancelled = true;
    for (IbkrDividendRow& tax : entries)  // the refund belongs to the payment in an earlier statement
      if (payment == nullptr && tax.row_type.part == DividendRowPart::tax && tax.paid_at == entry.paid_at && tax.amount > Money{})
        tax.cancelled = true;
    ++statement.notes["reversing a dividend"];
  }
  for (IbkrDividendRow& entry : entries)
    if (original_days.contains(entry.paid_at)) entry.paid_at = original_days[entry.paid_at];
  for (const auto& [key, sum] : reversed)
    statement.reversals.push_back({dividend_or_tax_fact(sections, key, sum.first), sum.second});
}

}  // namespace

void read_ibkr_cash(const IbkrSections& sections, BrokerStatement& statement) {
  const bool only_summaries = std::ranges::all_of(sections.cash, is_ibkr_summary, &IbkrCashRow::row);
  std::map<DividendRowKey, DividendRowTotals> sums;
  std::map<std::tuple<std::string, std::string, std::string>, std::vector<IbkrDividendRow>> securities;
  for (const IbkrCashRow& cash : sections.cash)
    if (const auto entry = only_summaries || !is_ibkr_summary(cash.row) ? read_ibkr_cash_row(cash, statement) : std::nullopt)
      securities[{entry->account, entry->symbol, entry->currency}].push_back(*entry);
  for (auto& [security, entries] : securities) {
    cancel_reversals(sections, entries, statement);
    for (const IbkrDividendRow& entry : entries)
      if (!entry.cancelled) add_to_dividend_totals(entry, sums[entry.key()]);
  }
  for (const auto& [key, sum] : sums)
    if (sum.amount != Money{} || sum.tax != Money{}) statement.facts.push_back(dividend_or_tax_fact(sections, key, sum));
}

}  // namespace tally
