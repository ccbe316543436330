// Remainders: small ordinary differences from the broker's balances, caused by rounding, accrued fees and unreported rewards.
// They are carried forward until the treasury books them, and open no drift (reconciliation break).
#include "actors/reconciliation/remainders.hpp"

#include <algorithm>
#include <utility>

#include "actors/rules/old_journals.hpp"
#include "market/boundary/possible.hpp"

namespace tally::reconciling {
namespace {

// An unreported surplus counts as a reward, such as staking income, if it is at most the holding divided by these numbers.
constexpr Int128 reward_divisor = 200;           // a month's reward at 6 % a year
constexpr Int128 round_reward_divisor = 10'000;  // a round amount is more likely a deposit
constexpr Int128 daily_reward_divisor = 3'650;   // 10 % a year
// If former holders earned a reward in coins, the current holders buy the coins from them, up to 1 % of the position.
constexpr Int128 coin_purchase_divisor = 100;
constexpr Int128 coin_rounding_units = 10;               // exchanges keep at least eight decimals
constexpr std::int64_t fee_posting_ns = 4 * ns_per_day;  // from the end of an accrual to its charge, across a long weekend

bool is_spot_coin(const ComparedPosition& position) {
  return position.remainder.is_coin && !position.margined && position.base_currency.empty();
}

bool trades_only_coins(const ReconciliationState& state) { return books_remainders(state.rules) && state.remainder.only_coins; }

// The market value of `quantity` at the newest fill price, or zero if there was no fill.
Money coin_value(const ComparedPosition& position, Quantity quantity) {
  const auto value = [&] { return abs(notional(position.remainder.price, quantity, position.multiplier)); };
  return boundary::beyond_measure(value) ? boundary::amount_max : value();
}

// A reward may arrive after the sale of the coins that earned it.
bool is_coin_reward(const ComparedPosition& position, Quantity surplus) {
  const Quantity holding = std::max(position.ours, position.remainder.peak);
  return is_spot_coin(position) && surplus > Quantity{} && surplus.units() <= holding.units() / reward_divisor;
}

// The most by which the broker may have rounded the fills since the last comparison.
Money rounding_bound(const ReconciliationState& state) {
  const Int128 unit = state.minimum_unit.units();
  const Int128 per_fill = state.balance.value_or(Money{}).units() % unit == 0 ? unit / 2 : unit / 100;
  return Money::from_units(per_fill * state.remainder.inexact_fills) + state.balance_rounding;
}

// The largest surplus that can count as interest. It grows with time, and is lower for round amounts, which suggest a transfer.
Int128 cash_reward_max(const ReconciliationState& state, Money surplus, Money account_size) {
  if (surplus.units() % Money::whole(1).units() == 0) return account_size.units() / round_reward_divisor;
  const Int128 rounding = rounding_bound(state).units();
  const bool in_cents = (surplus.units() + rounding) % one_cent.units() <= 2 * rounding;
  const std::int64_t days = (state.asked_at - state.remainder.rewarded_at.value_or(state.asked_at)) / ns_per_day;
  return account_size.units() / daily_reward_divisor * (in_cents ? 1 : std::max<std::int64_t>(days, 0) + 1);
}

// Only a crypto account has unreported cash rewards, because a stockbroker reports its interest and dividends. A surplus in a new
// account is unrecorded capital.
bool is_cash_reward(const ReconciliationState& state, Money surplus) {
  if (!trades_only_coins(state) || state.clean_to == Time{} || surplus <= Money{}) return false;
  Money size = state.cash;
  for (const auto& [product, position] : state.positions) {
    if (position.margined) return false;  // the surplus may be funding, which is allocated differently
    if (position.ours > Quantity{} && position.currency.empty()) size += coin_value(position, position.ours);
  }
  if (surplus.units() > cash_reward_max(state, surplus, size)) return false;
  return (state.remainder.reward + surplus).units() <= size.units() / reward_divisor;
}

// The precision of a reported quantity. On a spot market a position is a balance, and a fee paid in the asset can give it more
// decimals than the broker shows.
Int128 reported_precision(const ReconciliationState& state, Quantity shown) {
  const Int128 unit = state.balance_rounding.units() / Multiplier::ratio_one;
  return unit > 0 && shown.units() % unit == 0 ? unit : 1;
}

// Updates a coin's remainder. If cash fell too, a surplus is not a reward but a purchase that the broker has not listed yet.
void carry_coins(const ReconciliationState& state, ProductId product, ComparedPosition& position, bool cash_fell) {
  CoinRemainder& carried = position.remainder;
  const NumberedDrift* drift = drift_of(state, DriftKind::position, product);
  const Quantity surplus = position.reported - position.ours - (drift ? drift->second.difference : Quantity{});
  const Quantity change = surplus - carried.quantity;
  const Int128 unit = reported_precision(state, position.reported);
  if (abs(change).units() < unit || (drift && change == -drift->second.difference)) return;
  const bool is_rounding = abs(change).units() <= coin_rounding_units * carried.fees_in_kind && position.reported >= Quantity{};
  const bool was_a_fill = surplus >= Quantity{} && change < Quantity{} && -change <= carried.bought;
  const bool is_reward = change > Quantity{} && is_coin_reward(position, std::max(change, surplus)) && !cash_fell;
  if (is_rounding || (!position.moved && (was_a_fill || is_reward || surplus == Quantity{}))) carried.quantity = surplus;
  // A manual sale of everything includes the remainder.
  if (!position.moved && position.ours >= Quantity{})
    carried.quantity = std::min(carried.quantity, std::max(position.reported, Quantity{}));
}

// The new part of a cash difference. An open drift is assumed to have disappeared or to be unchanged, whichever leaves less.
Money new_difference(const CashDifference& difference) {
  const Money total = difference.new_part + difference.known_part;
  return abs(total) < abs(difference.new_part) ? total : difference.new_part;
}

// Brokers do not report whether accrued fees are already deducted from the balance, so this infers it from the balance.
void carry_accrued_fees(ReconciliationState& state, Money accrued) {
  CashRemainder& carried = state.remainder;
  if (carried.fees <= accrued) carried.fees_seen = state.asked_at;
  if (state.asked_at - carried.fees_seen > fee_posting_ns) carried.fees = accrued;
  const Money unlisted = std::max(carried.fees - carried.accrued, Money{});
  const Money fees_max = accrued + (accrued < carried.accrued ? carried.fees : unlisted);
  carried.accrued = accrued;
  const Money difference = new_difference(*cash_difference(state));
  if (abs(difference) < cash_tolerance(state)) return;
  const Money fees = std::clamp(carried.fees - difference, Money{}, fees_max);
  const Money rounding = carried.inexact_fills > 0 ? rounding_bound(state) : Money{};
  if (abs(difference + fees - carried.fees) < cash_tolerance(state) + rounding) carried.fees = fees;
}

// Whether a surplus may be a part of an awaited deposit, a withdrawal that has not left, or the rest of an older surplus.
bool may_be_transfer(const ReconciliationState& state, const CashDifference& difference) {
  if (difference.new_part + difference.known_part < Money{}) return true;
  const std::optional<Money> withdrawal = state.remainder.withdrawal;
  if (!withdrawal) return difference.new_part < Money{};
  return new_difference(difference) + cash_tolerance(state) + rounding_bound(state) > *withdrawal;
}

// Carries a new cash difference forward as rounding or as a reward, if it is small enough.
void carry_cash(ReconciliationState& state) {
  CashRemainder& carried = state.remainder;
  const CashDifference difference = *cash_difference(state);
  const Money tolerance = cash_tolerance(state), new_amount = new_difference(difference);
  if (abs(new_amount) < tolerance) {
    carried.ignored = new_amount;
    return;
  }
  const Money change = new_amount - carried.ignored;
  const bool was_recorded = new_amount < Money{} && -new_amount < std::min(carried.reward, carried.credited) + tolerance;
  if (was_recorded || abs(new_amount + carried.reward) < tolerance) {
    carried.reward = std::max(carried.reward + change, Money{});
    carried.older_reward = std::min(carried.older_reward, carried.reward);
  } else if (carried.inexact_fills > 0 && abs(change) <= rounding_bound(state)) {
    carried.rounding += new_amount;
    carried.ignored = {};
  } else if (!may_be_transfer(state, difference) && is_cash_reward(state, change)) {
    carried.reward += change;
    carried.rewarded_at = state.asked_at;
  }
}

void carry_balance(ReconciliationState& state, Money accrued_fees) {
  CashRemainder& carried = state.remainder;
  carry_accrued_fees(state, std::clamp(accrued_fees, Money{}, boundary::amount_max));
  if (!carried.rewarded_at) carried.rewarded_at = state.asked_at;
  carry_cash(state);
  if (const CashDifference remaining = *cash_difference(state);
      abs(remaining.new_part + remaining.known_part) < cash_tolerance(state))
    carried.withdrawal.reset();
  carried.inexact_fills = 0;
  carried.credited = {};
  if (carried.older_reward != Money{}) return;
  carried.older_reward = carried.reward;
  carried.older_since = state.asked_at;
}

void mark_coin_positions(ReconciliationState& state, const std::vector<ProductId>& coins) {
  for (auto& [product, position] : state.positions) position.remainder.is_coin = false;
  for (const ProductId coin : coins)
    if (const auto held = state.positions.find(coin); held != state.positions.end()) held->second.remainder.is_coin = true;
  state.remainder.only_coins = !coins.empty() && std::ranges::all_of(state.positions, [](const auto& line) {
    return line.second.remainder.is_coin || (line.second.ours == Quantity{} && line.second.last_fill == Money{});
  });
}

// The coin remainder to book now. The broker's last digit may be rounded up, so it is not booked: an exit must never exceed the
// true balance.
Quantity due_coins(const ReconciliationState& state, const ComparedPosition& position) {
  const Quantity carried = position.remainder.quantity;
  if (carried <= Quantity{}) return carried;
  const Quantity due = carried - Quantity::from_units(reported_precision(state, position.reported + carried));
  const bool is_worthless = position.remainder.price != Price{} && coin_value(position, due) < state.minimum_unit;
  return due > Quantity{} && !is_worthless ? due : Quantity{};
}

Remainder coin_remainder(const ReconciliationState& state, ProductId product, const ComparedPosition& position,
                         bool books_agree) {
  const Quantity due = due_coins(state, position);
  Remainder result{product, {}, {}, {}, std::min(position.remainder.unheld, std::max(due, Quantity{}))};
  const bool has_holders = (due - result.unheld).units() <= position.ours.units() / 10;  // dust left by exits does not count
  if (due > Quantity{} && !has_holders) result.unheld = due;
  const bool has_buyers = result.unheld == Quantity{} || result.unheld.units() <= position.ours.units() / coin_purchase_divisor;
  const auto is_open = [&](const auto& order) {
    return order.second.product == product && order.second.residual == Quantity{} && !order.second.is_stop;
  };
  if (books_agree && has_buyers && std::ranges::none_of(state.orders, is_open)) result.quantity = due;
  return result;
}

}  // namespace

void count_fill(ReconciliationState& state, ComparedPosition& position, const OrderFilled& fill, Money cash) {
  if (!books_remainders(state.rules) || !state.balance) return;
  CoinRemainder& coins = position.remainder;
  coins.price = fill.last_price;
  coins.peak = std::max({coins.peak, position.ours, position.ours - fill.change()});
  if (fill.side == Side::buy && fill.change() <= coins.quantity) coins.bought += fill.change();
  if (fill.kept != Quantity{}) ++coins.fees_in_kind;
  if (const auto asset = state.positions.find(fill.fee_product); !fill.fee_product.empty() && asset != state.positions.end())
    ++asset->second.remainder.fees_in_kind;
  if (!position.currency.empty() || cash.units() % state.minimum_unit.units() == 0) return;
  ++state.remainder.inexact_fills;
  state.remainder.fills_from = std::min(state.remainder.fills_from.value_or(fill.at), fill.at);
}

void carry_remainders(ReconciliationState& state, const VenueStateFolded& report) {
  const bool carries = books_remainders(state.rules) && !report.unverified;
  const BalanceNotes notes = report.notes.value_or({});
  if (carries) mark_coin_positions(state, notes.coins);
  const auto cash = carries && !has_moved(state) ? cash_difference(state) : std::nullopt;
  const bool cash_fell = cash && -new_difference(*cash) >= cash_tolerance(state) + rounding_bound(state) + state.transit.deposits;
  bool positions_agree = true;
  for (auto& [product, position] : state.positions) {
    if (carries && is_spot_coin(position)) carry_coins(state, product, position, cash_fell);
    const Int128 unit = reported_precision(state, position.reported);
    if (!report.unverified) position.reported -= position.remainder.quantity;
    if (abs(position.reported - position.ours).units() < unit) position.reported = position.ours;
    positions_agree = positions_agree && position.reported == position.ours;
    if (position.moved || position.reported != position.ours) continue;
    position.remainder.fees_in_kind = 0;
    position.remainder.bought = {};
  }
  if (cash && positions_agree) carry_balance(state, notes.accrued_fees);
}

std::vector<Remainder> due_remainders(const ReconciliationState& state, bool books_agree) {
  std::vector<Remainder> due;
  for (const auto& [product, position] : state.positions) {
    const Remainder coins = coin_remainder(state, product, position, books_agree);
    if (coins.quantity != Quantity{} || coins.unheld != position.remainder.unheld) due.push_back(coins);
  }
  if (!books_agree) return due;
  const CashRemainder& carried = state.remainder;
  if (carried.rounding != Money{}) due.push_back({{}, {}, carried.rounding, carried.fills_from.value_or(Time{})});
  // A cash reward is booked only after the transit time, because until then it may be an unrecorded deposit.
  if (carried.older_reward > Money{} && (state.asked_at - carried.older_since) / ns_per_ms >= state.transit_ms)
    due.push_back({{}, {}, carried.older_reward, {}});
  return due;
}

void drop_remainder(ReconciliationState& state, const Remainder& booked) {
  CashRemainder& carried = state.remainder;
  if (!booked.product.empty()) {
    ComparedPosition& position = state.positions.at(booked.product);
    position.remainder.quantity -= booked.quantity;
    position.remainder.unheld = booked.quantity == Quantity{} ? booked.unheld : Quantity{};
    position.reported += booked.quantity;
  } else if (booked.fills_from) {
    carried.rounding -= booked.amount;
    carried.fills_from.reset();
  } else {
    carried.reward -= booked.amount;
    carried.older_reward -= booked.amount;
  }
}

bool is_small_reward(const ReconciliationState& state, const VenueFactReported& fact) {
  if (fact.quantity == Quantity{})
    return fact.product.empty() && (fact.currency.empty() || fact.currency == state.currency) &&
           is_cash_reward(state, fact.amount);
  const auto position = state.positions.find(fact.product);
  return fact.price == Price{} && fact.amount == Money{} && position != state.positions.end() &&
         is_coin_reward(position->second, fact.quantity);
}

bool is_outside_books(const ReconciliationState& state, const std::string& asset) {
  return trades_only_coins(state) && !asset.empty() && asset != state.currency && !state.foreign.contains(asset);
}

}  // namespace tally::reconciling
