// Allocation of stock splits, deliveries and settlements among the holders of a position. Such an event is called a "fact".
#include "actors/rules/accounting/position_allocation.hpp"

#include <algorithm>
#include <tuple>

#include "actors/rules/accounting/exchange_terms.hpp"
#include "actors/netting_book/split.hpp"
#include "market/lots/lots.hpp"

namespace tally::accounting {
namespace {

Int128 checked_product(Int128 value, Int128 factor) { return prorated_units(value, factor, 1); }

Int128 floor_quotient(Int128 value, Int128 divisor) { return value / divisor - (value % divisor < 0 ? 1 : 0); }

std::uint64_t holder_tie_breaker(ProductId product, Time at, const FactHolder& holder) {
  return tie_of(std::string(product.text()) + '@' + std::to_string(at.ns), holder.subscription.text());
}

// A price file starts an ex-date at midnight UTC, and a broker at the exchange's midnight. Both must round the same holder up.
Time time_for_ties(const AccountFact& fact, const AllocationTerms& terms) {
  if (!terms.ties_by_date) return fact.effective_at;
  return Time{static_cast<std::int64_t>(floor_quotient(Int128{fact.effective_at.ns} + ns_per_day / 2, ns_per_day) * ns_per_day)};
}

// Rounds each exact value down to a multiple of `step`, then gives one more step to the largest remainders until `total` is
// reached.
std::vector<Int128> round_to_steps(const AccountFact& fact, std::span<const FactHolder> holders, const std::vector<Int128>& exact,
                                   Int128 step, Int128 total, Time tie_time) {
  std::vector<Int128> steps;
  std::vector<std::tuple<Int128, std::uint64_t, std::size_t>> order;
  for (std::size_t i = 0; i < exact.size(); ++i) {
    steps.push_back(floor_quotient(exact[i], step));
    total -= steps[i];
    if (const Int128 remainder = exact[i] - steps[i] * step; remainder > 0)
      order.emplace_back(-remainder, holder_tie_breaker(fact.product, tie_time, holders[i]), i);
  }
  std::ranges::sort(order);
  for (std::size_t i = 0; i < order.size() && static_cast<Int128>(i) < total; ++i) ++steps[std::get<2>(order[i])];
  return steps;
}

// Sets each row's cash to its amount minus its share of the broker's fee, which the holders on the account's net side bear.
void set_cash_after_fees(const std::vector<Money>& amounts, Money fee, const Weights& fee_weights, Money unit,
                         PositionAllocation& result) {
  const std::vector<Money> fees = shares_of(fee, fee_weights);
  result.unexplained -= fee - total_of(fees);
  for (std::size_t i = 0; i < amounts.size(); ++i) {
    const WholeUnits parts = whole_units(amounts[i] - fees[i], unit);
    result.rows[i].cash = parts.whole;
    result.rows[i].residual = parts.residual;
    result.rows[i].fee = fees[i];
    result.broker_cash += amounts[i] - fees[i];
  }
}

PositionAllocation unchanged_rows(std::span<const FactHolder> holders) {
  PositionAllocation result;
  for (const FactHolder& holder : holders)
    result.rows.push_back({holder.investor, holder.subscription, holder.position, holder.position});
  return result;
}

// The broker's rounding of the gross amount is booked like a fee. A larger difference is unexplained.
Money fee_with_rounding(const AccountFact& fact, Money exact, Money unit, PositionAllocation& result) {
  const Money difference = fact.broker_amount.value_or(exact) - exact;
  if (abs(difference) > unit) result.unexplained += difference;
  return fact.broker_fee.value_or(Money{}) - (abs(difference) > unit ? Money{} : difference);
}

// The unit to which the broker may have rounded: a lot, or the last decimal of its position, up to a whole share.
Quantity rounding_unit(const AccountFact& fact, const AllocationTerms& terms) {
  Int128 unit = terms.lot.units();
  if (fact.kind == FactKind::split && fact.broker_position)
    while (unit * 10 <= Quantity::whole(1).units() && fact.broker_position->units() % (unit * 10) == 0) unit *= 10;
  return Quantity::from_units(unit);
}

// Returns the account's position after the corporate action, in lots. The broker's figure is used if it is a rounding of the
// exact position. `exact` and the lot size `step` are scaled by `old_shares`, to keep them integers.
Int128 broker_lots(const AccountFact& fact, Int128 exact, Int128 step, const AllocationTerms& terms, PositionAllocation& result) {
  const Int128 truncated = exact / step;
  if (!fact.broker_position) return truncated;
  const Quantity lot = terms.lot;
  const Int128 unit = checked_product(rounding_unit(fact, terms).units(), fact.old_shares);
  const Int128 reported = fact.broker_position->units() / lot.units();
  const Int128 distance = checked_product(reported, step) - exact;
  const Int128 lots = distance > -unit && distance < unit ? reported : truncated;
  result.unexplained_quantity = *fact.broker_position - Quantity::from_units(lots * lot.units());
  return lots;
}

// Returns the cash that the account receives in lieu of a fractional share. Nothing is paid if the issuer rounded up. The broker
// sells the fraction later at another price, so its amount is accepted up to twice the value of a rounding unit.
Money cash_in_lieu(const AccountFact& fact, Money value, bool rounded_up, const AllocationTerms& terms,
                   PositionAllocation& result) {
  const Money expected = rounded_up ? Money{} : nearest_unit(value, terms.unit);
  if (!fact.broker_amount) return expected;
  const Money lot_value = abs(notional(fraction_price(fact), rounding_unit(fact, terms), terms.multiplier));
  const bool plausible = result.fraction != Quantity{} && abs(*fact.broker_amount) <= lot_value + lot_value + terms.unit;
  if (!plausible) result.unexplained += *fact.broker_amount - expected;
  return plausible ? *fact.broker_amount : expected;
}

// Returns each holder's affected quantity. If `fact.quantity` is set, that quantity is allotted in whole lots among the shorts
// (for an option assignment) or the longs. Otherwise the full positions are affected.
std::vector<Int128> affected_positions(const AccountFact& fact, std::span<const FactHolder> holders, Quantity lot) {
  std::vector<Int128> contracts = positions_of(holders);
  if (!fact.quantity) return contracts;
  const int side = fact.kind == FactKind::assignment ? -1 : 1;
  const Weights weights = side_of(contracts, side);
  std::vector<Share> shares;
  std::int64_t total = 0;
  for (std::size_t i = 0; i < holders.size(); ++i) {
    const Int128 lots = weights[i] / lot.units();
    if (__builtin_add_overflow(total, lots, &total)) decimal_text::overflow("a number of contracts");
    shares.push_back({static_cast<std::int64_t>(lots), 0, holder_tie_breaker(fact.product, fact.effective_at, holders[i])});
  }
  std::vector<std::int64_t> allotted(holders.size());
  const Int128 affected_lots = std::min<Int128>(fact.quantity->units() / lot.units(), total);
  if (affected_lots > 0) allot(shares, total, static_cast<std::int64_t>(affected_lots), allotted);
  for (std::size_t i = 0; i < holders.size(); ++i) contracts[i] = lot.units() * allotted[i] * side;
  return contracts;
}

// Adds the cash part of a merger, or the price paid in a rights issue. The net side bears the broker's rounding.
void add_cash_per_share(const AccountFact& fact, const std::vector<Int128>& positions, Money unit, std::vector<Money>& amounts) {
  if (!fact.per_unit) return;
  std::vector<Money> cash;
  for (const Int128 position : positions)
    cash.push_back(prorated(*fact.per_unit, Quantity::from_units(position), Quantity::whole(1)));
  const std::vector<Money> rounding = shares_of(nearest_unit(total_of(cash), unit) - total_of(cash), net_side_of(positions));
  for (std::size_t i = 0; i < amounts.size(); ++i) amounts[i] += cash[i] + rounding[i];
}

}  // namespace

Price fraction_price(const AccountFact& fact) {
  const Price price = fact.price.value_or(Price{}) - cash_per_share(fact);
  return fact.kind == FactKind::spin_off ? price : price_after_split(price, fact.new_shares, fact.old_shares);
}

PositionAllocation allocate_ratio(const AccountFact& fact, std::span<const FactHolder> holders, const AllocationTerms& terms) {
  PositionAllocation result = unchanged_rows(holders);
  const std::vector<Int128> positions = affected_positions(fact, holders, offer_step(fact, terms.lot));
  std::vector<Int128> exact;
  for (const Int128 position : positions) exact.push_back(checked_product(position, fact.new_shares));
  const Int128 net = checked_product(fact.quantity.value_or(net_position(holders)).units(), fact.new_shares);
  const Int128 step = checked_product(terms.lot.units(), fact.old_shares);
  const Int128 total = broker_lots(fact, net, step, terms, result);
  result.fraction = Quantity::from_units(net - total * step);
  // The net side shares a rounding of a lot or more in proportion.
  std::vector<Int128> kept = shares_of(abs(result.fraction).units() < step ? 0 : total * step - net, net_side_of(positions));
  for (std::size_t i = 0; i < kept.size(); ++i) kept[i] += exact[i];
  const std::vector<Int128> lots = round_to_steps(fact, holders, kept, step, total, time_for_ties(fact, terms));

  const auto value_of = [&](Int128 fraction) {
    const Money scaled_up = notional(fraction_price(fact), Quantity::from_units(fraction), terms.multiplier);
    return Money::from_units(prorated_units(scaled_up.units(), 1, fact.old_shares));
  };
  std::vector<Int128> fractions;
  std::vector<Money> amounts;
  for (std::size_t i = 0; i < holders.size(); ++i) {
    ConvertedRow& row = result.rows[i];
    (fact.kind == FactKind::split ? row.after : row.delivered) = Quantity::from_units(lots[i] * terms.lot.units());
    if (fact.kind == FactKind::share_exchange) row.after -= Quantity::from_units(positions[i]);
    fractions.push_back(exact[i] - lots[i] * step);
    amounts.push_back(value_of(fractions[i]));
  }
  const bool rounded_up = sign(result.fraction) * sign(Quantity::from_units(net)) < 0;
  const Money paid = cash_in_lieu(fact, value_of(result.fraction.units()), rounded_up, terms, result);
  const std::vector<Money> rest = shares_of(paid - total_of(amounts), net_side_of(fractions));
  for (std::size_t i = 0; i < amounts.size(); ++i) amounts[i] += rest[i];
  add_cash_per_share(fact, positions, terms.unit, amounts);
  set_cash_after_fees(amounts, fact.broker_fee.value_or(Money{}), net_side_of(positions), terms.unit, result);
  return result;
}

PositionAllocation allocate_exercise(const AccountFact& fact, std::span<const FactHolder> holders, const ContractTerms& contract,
                                     const AllocationTerms& terms) {
  PositionAllocation result = unchanged_rows(holders);
  const std::vector<Int128> contracts = affected_positions(fact, holders, terms.lot);
  std::vector<Money> amounts;
  for (std::size_t i = 0; i < holders.size(); ++i) {
    ConvertedRow& row = result.rows[i];
    row.after -= Quantity::from_units(contracts[i]);
    const Quantity shares = underlying_quantity(Quantity::from_units(contracts[i]), terms.multiplier);
    row.delivered = contract.kind == ContractKind::call ? shares : -shares;
    amounts.push_back(-notional(contract.strike, row.delivered));
  }
  set_cash_after_fees(amounts, fee_with_rounding(fact, total_of(amounts), terms.unit, result), net_side_of(contracts), terms.unit,
                      result);
  return result;
}

PositionAllocation allocate_settlement(const AccountFact& fact, std::span<const FactHolder> holders, bool margined,
                                       const AllocationTerms& terms) {
  PositionAllocation result = unchanged_rows(holders);
  std::vector<Money> amounts;
  const std::vector<Int128> settled = affected_positions(fact, holders, terms.lot);
  for (std::size_t i = 0; i < settled.size(); ++i) {
    result.rows[i].after -= Quantity::from_units(settled[i]);
    amounts.push_back(notional(fact.price.value_or(Price{}), Quantity::from_units(settled[i]), terms.multiplier));
  }
  const Money fee = margined ? fact.broker_fee.value_or(Money{}) : fee_with_rounding(fact, total_of(amounts), terms.unit, result);
  set_cash_after_fees(amounts, fee, net_side_of(settled), terms.unit, result);
  return result;
}

PositionAllocation allocate_fee_asset(Quantity quantity, Price mark, std::span<const FactHolder> holders,
                                      const AllocationTerms& terms) {
  PositionAllocation result = unchanged_rows(holders);
  const Weights longs = side_of(positions_of(holders), 1);
  const std::vector<Int128> sold = shares_of(quantity.units(), longs);
  std::vector<Money> amounts;
  for (std::size_t i = 0; i < holders.size(); ++i) {
    result.rows[i].after -= Quantity::from_units(sold[i]);
    amounts.push_back(notional(mark, Quantity::from_units(sold[i]), terms.multiplier));
  }
  set_cash_after_fees(amounts, Money{}, longs, terms.unit, result);
  std::erase_if(result.rows, [](const ConvertedRow& row) { return row.before == row.after; });
  return result;
}

}  // namespace tally::accounting
