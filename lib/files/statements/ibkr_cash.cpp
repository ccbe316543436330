// The cash transactions of an Interactive Brokers statement. A dividend, its payment in lieu and its tax are combined into one
// AccountFact, after reversed payments have been removed. Every other row becomes an AccountFact of its own.
#include <algorithm>
#include <tuple>

#include "files/statements/ibkr_row_kinds.hpp"
#include "files/tables/column_names.hpp"
#include "files/tables/number_text.hpp"
#include "market/calendar/zone.hpp"

namespace tally {
namespace {

bool contains_text(const std::string& text, std::string_view part) { return text.find(part) != std::string::npos; }

enum class CashPart : std::uint8_t { amount, tax };

struct CashMeaning {
  FactKind kind = FactKind::dividend;
  CashPart part = CashPart::amount;
};

std::optional<CashMeaning> cash_meaning(const std::string& type, const std::string& description, bool has_symbol) {
  if (contains_text(type, "withholding") && has_symbol && !contains_text(description, "COUPON"))
    return CashMeaning{FactKind::dividend, CashPart::tax};
  if (contains_text(type, "dividend"))
    return CashMeaning{contains_text(description, "RETURN OF CAPITAL") ? FactKind::return_of_capital : FactKind::dividend};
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

struct CashSum {
  const ExportRow* first = nullptr;
  Money amount, tax;
  std::map<std::string, Money> rates, rates_in_lieu;  // by description
  std::optional<Time> ex_date;
};

using CashKey = std::tuple<std::string, std::string, std::string, Time, FactKind>;  // account, symbol, currency, pay date

struct CashEntry {
  const ExportRow* row = nullptr;
  std::string account, symbol, currency, description;
  Time paid_at;
  CashMeaning meaning;
  Money amount;
  std::optional<Money> rate;
  bool cancelled = false;

  CashKey key() const { return {account, symbol, currency, paid_at, meaning.kind}; }
  bool is_in_lieu() const { return contains_text(description, "IN LIEU"); }
  bool is_payout() const { return !cancelled && meaning.part == CashPart::amount; }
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

std::optional<CashEntry> cash_entry(const IbkrCashRow& cash, BrokerStatement& statement) {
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
  const auto meaning = cash_meaning(cash.type, description, !symbol.empty());
  const Money amount = row.amount(cash.amount_columns()).value;
  if (!symbol.empty() && !row.text("isin").empty()) statement.isins[symbol] = row.text("isin");
  const Time paid_at = row.source().start_of_day(row.source().day_of_time(ibkr_time(row)));
  if (!meaning) {
    auto fact = ibkr_row_fact(cash, symbol, paid_at, amount);
    if (!fact)
      statement.unread.push_back({row.line(), row.text("type") + " of " + amount.text() + ' ' + ibkr_currency(row), false});
    if (fact && amount != Money{}) statement.facts.push_back(*std::move(fact));
    return std::nullopt;
  }
  return CashEntry{&row,
                   ibkr_account(row),
                   symbol,
                   ibkr_currency(row),
                   description,
                   paid_at,
                   *meaning,
                   amount,
                   described_rate(row, description)};
}

void add_cash_entry(const CashEntry& entry, CashSum& sum) {
  const ExportRow& row = *entry.row;
  const CashPart part = entry.meaning.part;
  if (sum.first == nullptr) sum.first = &row;
  if (!row.text("exdate").empty()) sum.ex_date = row.time("exdate");
  (part == CashPart::amount ? sum.amount : sum.tax) += entry.amount;
  if (entry.rate && part == CashPart::amount)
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

void describe_dividend(const IbkrSections& sections, const CashSum& sum, ImportedFact& added) {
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

ImportedFact cash_fact(const IbkrSections& sections, const CashKey& key, const CashSum& sum) {
  const auto& [account, symbol, currency, paid_at, kind] = key;
  ImportedFact added{{}, sum.first->line(), account, symbol};
  AccountFact& fact = added.fact;
  fact.kind = kind;
  fact.effective_at = paid_at;
  fact.currency = currency;
  fact.reference = sum.first->text("transactionid");
  if (sum.amount != Money{}) {
    describe_dividend(sections, sum, added);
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
CashEntry* reversed_payment(std::vector<CashEntry>& entries, const CashEntry& reversal, bool marked) {
  constexpr std::int64_t unmarked_delay_max = 20 * ns_per_day;
  CashEntry* newest = nullptr;
  for (CashEntry& other : entries) {
    if (!other.is_payout() || other.amount != -reversal.amount || other.paid_at > reversal.paid_at) continue;
    if (other.meaning.kind != reversal.meaning.kind || (other.rate && reversal.rate && other.rate != reversal.rate)) continue;
    if (!marked && (reversal.paid_at - other.paid_at > unmarked_delay_max || other.description != reversal.description)) continue;
    // A payment on the day of its reversal may be the replacement of an older one, but then either choice gives the same sum.
    if (newest == nullptr || other.paid_at > newest->paid_at) newest = &other;
  }
  return newest;
}

// Cancels reversed payments among the rows of one security. Other rows on the day of a reversal are the corrected payment, and
// get the original payment's date.
void cancel_reversals(const IbkrSections& sections, std::vector<CashEntry>& entries, BrokerStatement& statement) {
  std::ranges::stable_sort(entries, {}, &CashEntry::paid_at);
  std::map<Time, Time> original_days;
  std::map<CashKey, std::pair<CashSum, bool>> reversed;
  for (CashEntry& entry : entries) {
    const bool marked = contains_text(entry.description, "REVERSAL") || entry.description.starts_with("CANCEL");
    if (!entry.is_payout() || (!marked && entry.amount >= Money{})) continue;
    CashEntry* const payment = reversed_payment(entries, entry, marked);
    const auto replaces = [&](const CashEntry& other) {
      return other.is_payout() && other.paid_at == entry.paid_at && other.amount > Money{};
    };
    if (payment == nullptr && !marked && (entry.is_in_lieu() || std::ranges::none_of(entries, replaces))) continue;
    CashEntry original = payment == nullptr ? entry : *payment;
    original.amount = -entry.amount;
    if (original_days.contains(original.paid_at)) original.paid_at = original_days[original.paid_at];
    original_days[entry.paid_at] = original.paid_at;
    add_cash_entry(original, reversed[original.key()].first);
    reversed[original.key()].second = payment != nullptr;
    entry.cancelled = true;
    if (payment != nullptr) payment->cancelled = true;
    for (CashEntry& tax : entries)  // the refund belongs to the payment in an earlier statement
      if (payment == nullptr && tax.meaning.part == CashPart::tax && tax.paid_at == entry.paid_at && tax.amount > Money{})
        tax.cancelled = true;
    ++statement.notes["reversing a dividend"];
  }
  for (CashEntry& entry : entries)
    if (original_days.contains(entry.paid_at)) entry.paid_at = original_days[entry.paid_at];
  for (const auto& [key, sum] : reversed) statement.reversals.push_back({cash_fact(sections, key, sum.first), sum.second});
}

}  // namespace

void read_ibkr_cash(const IbkrSections& sections, BrokerStatement& statement) {
  const bool only_summaries = std::ranges::all_of(sections.cash, is_ibkr_summary, &IbkrCashRow::row);
  std::map<CashKey, CashSum> sums;
  std::map<std::tuple<std::string, std::string, std::string>, std::vector<CashEntry>> securities;
  for (const IbkrCashRow& cash : sections.cash)
    if (const auto entry = only_summaries || !is_ibkr_summary(cash.row) ? cash_entry(cash, statement) : std::nullopt)
      securities[{entry->account, entry->symbol, entry->currency}].push_back(*entry);
  for (auto& [security, entries] : securities) {
    cancel_reversals(sections, entries, statement);
    for (const CashEntry& entry : entries)
      if (!entry.cancelled) add_cash_entry(entry, sums[entry.key()]);
  }
  for (const auto& [key, sum] : sums)
    if (sum.amount != Money{} || sum.tax != Money{}) statement.facts.push_back(cash_fact(sections, key, sum));
}

}  // namespace tally
