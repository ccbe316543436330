// Decides which of a product's splits and dividends a backtest must book. An action that the prices are already adjusted for is
// dropped, so that it does not count twice.
#include "files/facts/price_adjustment.hpp"

#include <algorithm>
#include <set>

#include "files/facts/ex_dates.hpp"

namespace tally {
namespace {

// Adds the actions from the price file's columns, unless `facts` already lists them. An action that was only inferred from the
// adjusted close is also skipped if a listed spin-off, return of capital or small split explains it.
void add_column_actions(ProductId product, std::vector<SourcedFact>& facts, const PriceHistory& history,
                        const std::string& file) {
  std::set<std::pair<FactKind, Time>> listed;
  for (const SourcedFact& one : facts) listed.emplace(one.fact.kind, one.fact.effective_at);
  for (AccountFact& action : history.actions()) {
    const bool inferred = !history.has_column_of(action.kind);
    const std::int64_t bar_ns = std::max(history.bar_ns(), ns_per_day), month_margin_ns = bar_ns / (9 * ns_per_day) * ns_per_day;
    const Time after = action.effective_at + -(inferred ? bar_ns + month_margin_ns : ns_per_day);
    const auto is_listed = [&](FactKind kind) {
      const auto next = listed.upper_bound({kind, after});
      return next != listed.end() && next->first == kind && next->second < action.effective_at + (bar_ns + month_margin_ns);
    };
    const PriceHistory::Row& row =
        *std::ranges::lower_bound(history.rows(), action.effective_at, {}, &PriceHistory::Row::opened_at);
    const auto is_small_split = [&](const SourcedFact& one) {
      if (one.fact.kind != FactKind::split || one.fact.effective_at != action.effective_at) return false;
      const double as_dividend = row.open * (SplitRatio{one.fact.new_shares, one.fact.old_shares}.factor() - 1);
      return as_dividend > 0 && approximate_value(row.dividend) > as_dividend * 0.8;
    };
    const bool explained = is_listed(FactKind::spin_off) || is_listed(FactKind::return_of_capital) ||
                           (!row.split && is_listed(FactKind::split) && std::ranges::any_of(facts, is_small_split));
    if (is_listed(action.kind) || (inferred && explained)) continue;
    action.product = product;
    facts.push_back({std::move(action), file + " line " + std::to_string(row.line), true});
  }
}

void restate_per_share(SourcedFact& one, std::int64_t numerator, std::int64_t denominator) {
  constexpr Int128 nine_decimals = 1'000'000'000;
  AccountFact& fact = one.fact;
  Int128 units = fact.per_unit.value_or(Money{}).units();
  bool overflows = __builtin_mul_overflow(units, Int128{numerator}, &units);
  if (fact.kind == FactKind::spin_off)
    overflows = __builtin_mul_overflow(fact.new_shares, numerator, &fact.new_shares) ||
                __builtin_mul_overflow(fact.old_shares, denominator, &fact.old_shares);
  if (overflows) throw ActionMismatch(one.origin + ": the later splits are too large to restate this row. Check their ratios");
  if (fact.per_unit) fact.per_unit = Money::from_units((units / denominator + nine_decimals / 2) / nine_decimals * nine_decimals);
}

// Restates per-share amounts in the share units of the price file. A facts file has amounts as they were paid, while
// split-adjusted prices are per post-split share. Yahoo's split-adjusted dividends with raw prices need the opposite conversion.
void restate_for_splits(std::vector<SourcedFact>& facts, const PriceHistory* history) {
  for (const SourcedFact& split : facts) {
    if (split.fact.kind != FactKind::split) continue;
    const Time at = split.fact.effective_at;
    // Prices that end before a split cannot reveal whether they include it. Assume that they are adjusted like the dividends, as
    // they are if both come from one vendor.
    const bool is_after_last_bar = history && ex_row_of(*history, at) == history->rows().size() &&
                                   std::ranges::none_of(facts, [&](const SourcedFact& other) {
                                     const std::size_t row = ex_row_of(*history, other.fact.effective_at);
                                     return other.fact.kind == FactKind::split && row > 0 && row < history->rows().size();
                                   });
    for (SourcedFact& one : facts) {
      if (one.from_prices || one.fact.effective_at > at || (one.fact.effective_at == at && !one.fact.per_old_share)) continue;
      if (split.already_adjusted && !one.split_adjusted) restate_per_share(one, split.fact.old_shares, split.fact.new_shares);
      if (!split.already_adjusted && one.split_adjusted && !is_after_last_bar)
        restate_per_share(one, split.fact.new_shares, split.fact.old_shares);
    }
  }
}

// "3 dividends and 1 split", or empty.
std::string action_counts(std::span<const SourcedFact> facts, bool adjusted) {
  std::string text;
  for (const FactKind kind : {FactKind::dividend, FactKind::split}) {
    const auto count = std::ranges::count_if(
        facts, [&](const SourcedFact& one) { return one.fact.kind == kind && one.already_adjusted == adjusted; });
    if (count == 0) continue;
    text += (text.empty() ? "" : " and ") + std::to_string(count) + (kind == FactKind::split ? " split" : " dividend") +
            (count == 1 ? "" : "s");
  }
  return text;
}

void note_decisions(const ExDates& dates, std::span<const SourcedFact> facts, bool checked) {
  const std::string booked = action_counts(facts, false), adjusted = action_counts(facts, true);
  const bool from_columns = std::ranges::any_of(facts, &SourcedFact::from_prices);
  const bool unchecked = !checked && std::ranges::any_of(facts, [](const SourcedFact& one) {
    return one.fact.kind == FactKind::dividend && !one.already_adjusted;
  });
  if (adjusted.empty() && !from_columns && !unchecked) return;
  const bool guessed =
      !checked && std::ranges::any_of(dates.by_row, [](const auto& date) { return !date.second.dividends.empty(); });
  const std::string guess = std::string(". This is a guess from the prices. If it is wrong, dividends are ") +
                            (unchecked ? "counted twice" : "missing from the results");
  dates.note(dates.settings.file + ": the prices look " + (adjusted.empty() ? "unadjusted" : "adjusted for " + adjusted) +
             ", which leaves " + (booked.empty() ? "nothing" : booked) + " to book" +
             (from_columns ? " (read from " + dates.history.columns() + ')' : "") + (guessed ? guess : "") +
             (guessed || unchecked ? ". The file has no adjusted close to check the dividends against" : "") +
             ". To override this, pass --adjusted none, splits or all");
}

}  // namespace

std::vector<SourcedFact> adjust_to_prices(ProductId product, std::vector<SourcedFact> listed, const PriceHistory* history,
                                          const AdjustmentSettings& settings) {
  std::vector<SourcedFact> facts = std::move(listed);
  if (history) add_column_actions(product, facts, *history, settings.file);
  for (SourcedFact& one : facts)
    one.already_adjusted = (one.fact.kind == FactKind::split && settings.declared >= PriceAdjustment::splits) ||
                           (one.fact.kind == FactKind::dividend && settings.declared == PriceAdjustment::all);
  if (history) {
    ExDates dates(facts, *history, settings);
    if (!settings.declared) decide_splits(dates, facts);
    restate_for_splits(facts, settings.declared ? nullptr : history);
    const bool checked = check_against_adjusted_close(dates);
    if (!settings.declared && !checked) decide_dividends(dates, facts);
    check_against_prices(dates);
    dates.finish();
    if (!settings.declared) note_decisions(dates, facts, checked);
  } else {
    restate_for_splits(facts, nullptr);
  }
  std::erase_if(facts, [](const SourcedFact& one) { return one.already_adjusted; });
  return facts;
}

}  // namespace tally
