// Turns a product's closes into the bars of a plan's backtest.
#include "app/backtest/prices/close_to_close_bars.hpp"

#include <algorithm>

namespace tally::backtest {
namespace {

// The price of a share after the action, or nothing if the action's terms do not imply it.
std::optional<Price> price_after_action(Price price, const AccountFact& action) {
  if (action.kind == FactKind::split) return price_after_split(price, action.new_shares, action.old_shares);
  if (action.kind != FactKind::dividend && action.kind != FactKind::return_of_capital)
    return action.kind == FactKind::spin_off ? std::nullopt : std::optional(price);
  if (!action.per_unit) return std::nullopt;
  constexpr Int128 money_units_per_price_unit = Money::whole(1).units() / Price::whole(1).units();
  const Int128 units = price.units() - action.per_unit->units() / money_units_per_price_unit;
  if (units <= 0 || units > price.units()) return std::nullopt;
  return Price::from_units(static_cast<std::int64_t>(units));
}

}  // namespace

CloseToCloseBars::CloseToCloseBars(const Config& config, ProductId product, Read closes)
    : closes_(std::move(closes)), opens_at_previous_close_(!config.is_traded_on_signals(product)) {
  for (const ScheduledFact& scheduled : config.facts)
    if (scheduled.fact.product == product) actions_.push_back(&scheduled.fact);
}

bool CloseToCloseBars::operator()(BarObserved& bar, std::optional<BarQuoted>& quotes) {
  if (!std::exchange(started_, true) && !closes_(bar, quotes)) return false;
  const Price previous_close = bar.close;
  const Time previous_at = bar.closed_at;
  if (!closes_(bar, quotes)) return false;
  if (!opens_at_previous_close_) return true;
  bar.open = open_of(bar, previous_close, previous_at);
  bar.high = std::max(bar.open, bar.close);
  bar.low = std::min(bar.open, bar.close);
  return true;
}

// A buyer at the open has missed the corporate actions since the previous close, so that close is adjusted for them.
Price CloseToCloseBars::open_of(const BarObserved& bar, Price previous_close, Time previous_at) {
  std::optional<Price> open = previous_close;
  for (; !actions_.empty() && actions_.front()->effective_at <= bar.opened_at; actions_.pop_front())
    if (open && actions_.front()->effective_at >= previous_at) open = price_after_action(*open, *actions_.front());
  return open.value_or(bar.close);
}

CloseToCloseBars::NoteCallback CloseToCloseBars::with_own_note(const NoteCallback& on_note) {
  if (!on_note) return {};
  return [on_note](std::string note) {
    const std::size_t at = note.find(closes_only_note);
    if (at == std::string::npos) return on_note(note);
    on_note("With closes alone, the first row is only the start, and held products trade at the previous close.");
    if (!note.ends_with(closes_only_note))
      on_note(note.erase(at, closes_only_note.size() + 2));  // and the semicolon after it
    else if (note[at - 2] == ';')
      on_note(note.erase(at - 2));
  };
}

}  // namespace tally::backtest
