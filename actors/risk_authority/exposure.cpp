#include "actors/risk_authority/exposure.hpp"

#include <algorithm>
#include <boost/container/small_vector.hpp>

#include "actors/rules/capital.hpp"
#include "actors/rules/proportion.hpp"

namespace tally {

namespace {

constexpr Money largest = Money::from_units(static_cast<Int128>((static_cast<unsigned __int128>(1) << 127) - 1));
constexpr Int128 ratio_one = 1'000'000'000;

inline Money at_rate(const ProductRisk& product, Money amount) {
  return product.currency.empty() ? amount : in_account_currency(amount, product.rate);
}

// The largest counted value of any position from `lowest` to `highest`.
Money widest(const ProductRisk& product, Quantity lowest, Quantity highest) {
  if (product.is_pair()) return {};
  if (!product.contract) return counted_value(product, std::max(abs(highest), abs(lowest)));
  return std::max(counted_value(product, lowest), counted_value(product, highest));
}

}  // namespace

Money market_value(const ProductRisk& product, Quantity position) {
  return at_rate(product, notional(product.mark, position, product.multiplier));
}

Money counted_value(const ProductRisk& product, Quantity position) {
  const Price price = product.contract ? exposure_price(product.contract, product.mark, position < Quantity{}) : product.mark;
  return at_rate(product, abs(notional(price, position, product.multiplier)));
}

Pending pending_of(const ProductRisk& product) {
  Pending pending;
  for (const Reservation& reservation : product.reservations) {
    const Quantity net = reservation.buy - reservation.sell;
    (net > Quantity{} ? pending.buy : pending.sell) += abs(net);
  }
  return pending;
}

bool is_open(const ProductRisk& product) {
  const auto divided = [](const Reservation& reservation) { return reservation.undivided == Quantity{}; };
  const auto holds = [&](const auto& source) { return product.is_position(source.second); };
  return product.is_position(product.position) || std::ranges::any_of(product.sources, holds) || !product.assigned.empty() ||
         !std::ranges::all_of(product.reservations, divided);
}

bool is_pending(const ProductRisk& product) {
  const auto opens = [](const Reservation& reservation) { return reservation.opens && !reservation.done(); };
  return !is_open(product) && std::ranges::any_of(product.reservations, opens);
}

Money exposure(const ProductRisk& product, Quantity net) {
  const Pending pending = pending_of(product);
  const Quantity highest = product.position + pending.buy + std::max(net, Quantity{});
  const Quantity lowest = product.position - pending.sell + std::min(net, Quantity{});
  return widest(product, lowest, highest);
}

Money exposure(const ProductRisk& product, const SourcePart& part) {
  return widest(product, part.position - part.sell, part.position + part.buy);
}

namespace {

void count(SourcePart& part, const Reservation& reservation, const SourceApproval& approved) {
  part.buy += approved.buy;
  part.sell += approved.sell;
  part.opens |= approved.opens && !reservation.over();
  part.undivided |= reservation.undivided != Quantity{};
}

using Parts = boost::container::small_vector<SourcePart, 8>;

// Every source's part of a product, ascending by source.
Parts parts_of(const ProductRisk& product) {
  Parts parts;
  parts.reserve(product.sources.size());
  for (const auto& [source, position] : product.sources) parts.push_back({source, position, product.is_position(position)});
  for (const Reservation& reservation : product.reservations) {
    auto place = parts.begin();
    for (const SourceApproval& approved : reservation.sources) {  // ascending, too
      place = std::lower_bound(place, parts.end(), approved.source,
                               [](const SourcePart& part, SignalSourceId source) { return part.source < source; });
      if (place == parts.end() || place->source != approved.source)
        place = parts.insert(place, SourcePart{approved.source});
      count(*place, reservation, approved);
    }
  }
  return parts;
}

void add(SourceTotals& totals, const SourceTotals& part) {
  totals.exposed += part.exposed;
  totals.open += part.open;
  totals.pending += part.pending;
}

void subtract(SourceTotals& totals, const SourceTotals& part) {
  totals.exposed -= part.exposed;
  totals.open -= part.open;
  totals.pending -= part.pending;
}

SourceTotals totals_of(const ProductRisk& product, const SourcePart& part) {
  if (product.is_pair()) return {};
  return {exposure(product, part), part.is_open(), part.is_pending()};
}

}  // namespace

SourcePart part_of(const ProductRisk& product, SignalSourceId source) {
  SourcePart part{source};
  if (const auto held = product.sources.find(source); held != product.sources.end()) {
    part.position = held->second;
    part.holds = product.is_position(part.position);
  }
  for (const Reservation& reservation : product.reservations) {
    const auto place = std::ranges::lower_bound(reservation.sources, source, {}, &SourceApproval::source);
    if (place != reservation.sources.end() && place->source == source) count(part, reservation, *place);
  }
  return part;
}

Quantity furthest(const SourcePart& part) { return std::max(abs(part.position + part.buy), abs(part.position - part.sell)); }

Money exposed_of(const RiskState& state, SignalSourceId source) {
  const auto totals = state.sources.find(source);
  return state.unattributed.exposed + (totals == state.sources.end() ? Money{} : totals->second.exposed);
}

SourceTotals unattributed_of(const ProductRisk& product) {
  SourceTotals totals;
  for (const Reservation& reservation : product.reservations) {
    if (reservation.attributed || reservation.over()) continue;
    const Quantity most = std::max(reservation.buy, reservation.sell) + abs(reservation.undivided);
    totals.exposed += widest(product, -most, most);
    totals.pending = totals.pending || reservation.opens;
  }
  return totals;
}

std::optional<Money> lower_limit(const std::optional<Money>& amount, const std::optional<Ratio>& fraction, Money equity) {
  if (!fraction) return amount;
  return std::min(amount.value_or(largest), share_of(std::max(equity, Money{}), *fraction));
}

std::optional<Money> order_limit(const RiskState& state) {
  return lower_limit(state.limits.order_notional_max, state.equity_limits.order_notional_fraction_max, equity(state));
}

std::optional<Money> gross_limit(const RiskState& state) {
  return lower_limit(state.limits.gross_notional_max, state.equity_limits.gross_notional_fraction_max, equity(state));
}

// The fraction applies to the loss of the money that has stayed, so a withdrawal cannot cause a breach.
std::optional<Money> daily_loss_limit(const RiskState& state) {
  const auto& fraction = state.equity_limits.daily_loss_fraction_max;
  if (!fraction) return state.limits.daily_loss_max;
  const Money allowed = share_of(std::max(state.day_start - state.withdrawn_loss, Money{}), *fraction) + state.withdrawn_loss;
  return std::min(allowed, state.limits.daily_loss_max.value_or(largest));
}

std::optional<Money> budget_of(const RiskState& state, SignalSourceId source) {
  const auto weight = state.budgets.find(source);
  const std::optional<Money> limit = gross_limit(state);
  if (weight == state.budgets.end() || !limit) return std::nullopt;
  return share_of(*limit, weight->second);
}

SourceContributions contributions_by_source(const ProductRisk& product) {
  SourceContributions contributions{{}, unattributed_of(product)};
  const Parts parts = parts_of(product);
  contributions.of.reserve(parts.size());
  for (const SourcePart& part : parts) contributions.of.emplace_back(part.source, totals_of(product, part));
  return contributions;
}

// All three ascend by source, and most sources stand in all three: then nothing is searched for and no text compared.
void replace_sources(RiskState& state, const SourceContributions& before, const SourceContributions& after) {
  subtract(state.unattributed, before.unattributed);
  add(state.unattributed, after.unattributed);
  auto total = state.sources.begin();
  const auto seek = [&](SignalSourceId source) -> SourceTotals& {
    if (total == state.sources.end() || total->first != source) total = state.sources.try_emplace(source).first;
    return (total++)->second;
  };
  auto was = before.of.begin();
  for (auto is = after.of.begin(); was != before.of.end() || is != after.of.end();) {
    const bool both = was != before.of.end() && is != after.of.end() && was->first == is->first;
    if (both) {
      SourceTotals& totals = seek(is->first);
      subtract(totals, (was++)->second);
      add(totals, (is++)->second);
    } else if (is == after.of.end() || (was != before.of.end() && was->first < is->first)) {
      subtract(seek(was->first), was->second);
      ++was;
    } else {
      add(seek(is->first), is->second);
      ++is;
    }
  }
}

void recount_sources(RiskState& state) {
  state.sources.clear();
  state.unattributed = {};
  if (!asks_by_source(state)) return;
  for (const auto& [id, product] : state.products) replace_sources(state, {}, contributions_by_source(product));
}

Money equity(const RiskState& state) { return state.cash + state.totals.marked + state.foreign_value; }
Money carrying_equity(const RiskState& state) { return equity(state) - state.idle; }
Money gross_notional(const RiskState& state) {
  Money sum;
  for (const auto& [id, product] : state.products) sum += widest(product, product.position, product.position);
  return sum;
}
Money drawdown(const RiskState& state) { return state.peak - equity(state); }
Money daily_loss(const RiskState& state) { return state.day_start - equity(state); }

Money share_of(Money whole, Ratio ratio) {
  if (ratio == Ratio{}) return {};
  if (ratio == Ratio::whole(1)) return whole;
  Int128 units{};
  if (constexpr std::int64_t unit = ratio_one; ratio.units() % unit == 0)  // as most leverage limits are; no wide division
    return __builtin_mul_overflow(whole.units(), Int128{ratio.units() / unit}, &units) ? largest : Money::from_units(units);
  const Int128 wholes = whole.units() / ratio_one;
  const Int128 rest = whole.units() % ratio_one * ratio.units() / ratio_one;
  if (__builtin_mul_overflow(wholes, static_cast<Int128>(ratio.units()), &units) || __builtin_add_overflow(units, rest, &units))
    return largest;
  return Money::from_units(units);
}

Money scaled(Money whole, Money part, Money total) { return proportion_of(whole, part.units(), total.units()); }

bool drawdown_exceeded(const RiskState& state) {
  if (!state.limits.drawdown_max) return false;
  return drawdown(state) > Money{} && drawdown(state) > share_of(std::max(state.peak, Money{}), *state.limits.drawdown_max);
}

bool daily_loss_exceeded(const RiskState& state) {
  const std::optional<Money> limit = daily_loss_limit(state);
  return limit && daily_loss(state) > *limit;
}

AccountTotals contribution(const ProductRisk& product) {
  if (product.is_pair()) return {};
  const Money value = market_value(product, product.position);
  const bool open = is_open(product);
  // With no pending order, the exposure of a plain product is the size of its market value.
  if (product.reservations.empty() && !product.contract && product.currency.empty()) return {value, abs(value), open, 0};
  return {value, exposure(product), open, !open && is_pending(product)};
}

void add(AccountTotals& totals, const AccountTotals& part) {
  totals.marked += part.marked;
  totals.exposed += part.exposed;
  totals.open += part.open;
  totals.pending += part.pending;
}

void subtract(AccountTotals& totals, const AccountTotals& part) {
  totals.marked -= part.marked;
  totals.exposed -= part.exposed;
  totals.open -= part.open;
  totals.pending -= part.pending;
}

}  // namespace tally
