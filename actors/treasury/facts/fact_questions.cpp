// Plausibility warnings for a split or dividend that may be mistyped. Each check returns its warning, or an empty string.
#include "actors/treasury/facts/fact_questions.hpp"

#include <algorithm>
#include <cstdlib>

#include "actors/treasury/books.hpp"
#include "actors/treasury/facts/fact_validation.hpp"
#include "market/lots/lots.hpp"

namespace tally {
namespace {

constexpr Ratio split_price_tolerance = Ratio::from_units(1'250'000'000);
constexpr std::int64_t split_price_window_ns = 7 * ns_per_day;
constexpr std::int64_t repeated_dividend_window_ns = 4 * ns_per_day;  // the next trading day, also after a long weekend

std::string split_text(const AccountFact& split) {
  return "a split of " + std::to_string(split.new_shares) + " for " + std::to_string(split.old_shares);
}

// The move of the price around the split's date, if one is known.
std::optional<PriceJump> move_around(const TreasuryState& state, const HeldMarket& market, Time split_at,
                                     const MarkCaptured& mark) {
  if (!market.price || mark.at + split_price_window_ns < split_at) return std::nullopt;
  if (is_price_jump(*market.price, mark.price, state.price_jump_factor)) return PriceJump{*market.price, mark.price, mark.at};
  if (market.last_jump && market.last_jump->at + split_price_window_ns >= split_at) return market.last_jump;
  const bool spans_split = market.priced_at <= split_at && split_at < mark.at;
  return spans_split ? std::optional(PriceJump{*market.price, mark.price, mark.at}) : std::nullopt;
}

std::string split_against_price(const TreasuryState& state, const AccountFact& split, const MarkCaptured& mark) {
  const HeldMarket& market = state.markets.at(split.product);
  const std::string price = "the price of " + std::string(split.product.text());
  const auto converted = [&](Price before) { return price_after_split(before, split.new_shares, split.old_shares); };
  if (const auto move = move_around(state, market, split.effective_at, mark)) {
    if (!is_price_jump(converted(move->from), move->to, split_price_tolerance)) return {};
    return price + " went from " + move->from.text() + " to " + move->to.text() + ", but " + split_text(split) + " gives " +
           converted(move->from).text() + ". Check the date and the ratio, which is NEW:OLD";
  }
  const bool jump_expected = market.open > 0 && mark.at > split.effective_at && market.confirmed_at < split.effective_at;
  if (!jump_expected || !is_price_jump(mark.price, converted(mark.price), state.price_jump_factor)) return {};
  return price + " has not jumped since that date, as it would in " + split_text(split) + ". Check the product and the date";
}

// Trades since the effective time were in new shares, so only the position of that time changes.
std::string split_against_broker(const TreasuryState& state, const AccountFact& split,
                                 const std::optional<std::vector<FactHolder>>& holders) {
  const Quantity booked_position = accounting::net_position(present_holders(state, split.product));
  const Quantity affected = holders ? accounting::net_position(*holders) : booked_position;
  const Quantity expected =
      booked_position - affected + Quantity::from_units(prorated_units(affected.units(), split.new_shares, split.old_shares));
  for (const auto& [number, drift] : state.drifts)
    if (drift.kind == DriftKind::position && drift.product == split.product &&
        abs(booked_position + drift.quantity - expected) >= Quantity::whole(1))
      return "the broker holds " + (booked_position + drift.quantity).text() + ' ' + std::string(split.product.text()) +
             ", but " + split_text(split) + " turns the account's " + booked_position.text() + " into " + expected.text();
  return {};
}

std::string dividend_against_price(const TreasuryState& state, const AccountFact& dividend, Price price) {
  const Money share = notional(price, Quantity::whole(1));
  if (price <= Price{} || dividend.currency != state.markets.at(dividend.product).terms.currency) return {};
  if (dividend.per_unit ? *dividend.per_unit <= share : !dividend.broker_amount) return {};
  if (!dividend.per_unit) {
    const Money held = abs(notional(price, accounting::net_position(present_holders(state, dividend.product))));
    if (held == Money{} || abs(*dividend.broker_amount) <= held) return {};
  }
  return "the " + fact_title(dividend) + " per share is above the share's price of " + price.text() + ". Check the amount";
}

std::string repeated_dividend(const TreasuryState& state, const AccountFact& dividend) {
  const std::uint64_t number = find_fact(state.facts, dividend.product, [&](const FactRecord& record) {
    const AccountFact& recorded = record.fact;
    const bool same_amount =
        dividend.per_unit ? recorded.per_unit == dividend.per_unit : recorded.broker_amount == dividend.broker_amount;
    return recorded.kind == dividend.kind && same_amount &&
           std::abs(recorded.effective_at - dividend.effective_at) <= repeated_dividend_window_ns;
  });
  if (number == 0) return {};
  return "fact " + std::to_string(number) + " is a " + fact_title(dividend) +
         " of the same amount on a nearby date. Check that this is not the same one again";
}

}  // namespace

std::vector<std::string> plausibility_warnings_for(const TreasuryState& state, AccountFact fact,
                                                   const std::optional<MarkCaptured>& mark,
                                                   const std::optional<std::vector<FactHolder>>& holders) {
  if (!has_plausibility_checks(fact.kind) || validate_fact(state, fact) || same_fact(state.facts, fact) != 0) return {};
  const HeldMarket& market = state.markets.at(fact.product);
  const MarkCaptured newest = mark && mark->at >= market.priced_at
                                  ? *mark
                                  : MarkCaptured{fact.product, market.price.value_or(Price{}), {}, market.priced_at, {}};
  std::vector<std::string> warnings;
  try {
    if (fact.kind == FactKind::split)
      warnings = {split_against_price(state, fact, newest), split_against_broker(state, fact, holders)};
    else
      warnings = {dividend_against_price(state, fact, newest.price), repeated_dividend(state, fact)};
  } catch (const DecimalError&) {  // the treasury denies amounts that are out of range
  }
  std::erase(warnings, "");
  return warnings;
}

}  // namespace tally
