// The allocation rule. Money is first divided by weight. Each counted part then rounds down to whole lots, and the remainders buy
// further lots for the parts that are furthest below their target (the largest remainder method).
#include "actors/investor/allocation.hpp"

#include <algorithm>

#include "actors/investor/weights.hpp"
#include "actors/rules/trading_costs.hpp"
#include "messages/assert.hpp"

namespace tally {
namespace {

constexpr std::size_t rounding_trials_max = 32;  // of a rebalance's search for better sales

class LotAllocator {
 public:
  LotAllocator(AllocationParts& parts, const AllocationRequest& request) : parts_(parts), request_(request) {
    for (AllocationPart& part : parts_) {
      part.capital = part.equity;
      part.lots = part.held;
      total_ += part.equity;
    }
    if (request.flow == Flow::deposit) total_ += request.amount;
    if (request.flow == Flow::payout) total_ -= request.amount;
    set_targets();
  }

  void deposit() {
    fill_groups(request_.amount);
    buy_lots();
  }

  void purchase() {
    for (std::size_t i = 0; i < parts_.size(); ++i) {  // a part whose sale was refused gets no capital for its excess
      AllocationPart& part = parts_[i];
      set_capital_at_least(part, std::min(part.needed(), targets_[i] + part.lot_capital));
    }
    // A part that lacks its sale's fee must not keep another from buying with its own capital. Only a debt does.
    Money free = total_;
    for (const AllocationPart& part : parts_) free -= part.locked;
    if ((divide_rest() || free >= Money{}) && request_.flow != Flow::level) buy_lots();
  }

  // Each part first sells only the whole lots above its target. A part then sells one more, if that brings the investor closer.
  void rebalance() {
    const bool must_sell = overdraft() > Money{};
    const Money before = distance();
    for (std::size_t i = 0; i < parts_.size(); ++i)
      if (parts_[i].is_counted()) sell_down_to(parts_[i], lots_covering(targets_[i], parts_[i].lot_capital));
    while (overdraft() > Money{} && sell_most_overweight(overdraft())) {
    }
    AllocationParts sales = parts_;
    purchase_after(sales);
    improve_sales(sales);
    if (must_sell || before > std::max(distance(), request_.settled_distance)) return;
    for (AllocationPart& part : parts_) {
      part.lots = part.held;
      set_capital_at_least(part, part.needed());
    }
    divide_rest();
  }

  void payout() {
    Money missing =
        drain(request_.amount, [](const AllocationPart& part) { return part.weight == Ratio{} && !part.is_counted(); });
    drain(missing, [](const AllocationPart&) { return true; });
    missing = {};
    for (std::size_t i = 0; i < parts_.size(); ++i) {
      AllocationPart& part = parts_[i];
      if (!part.is_counted() || part.capital == part.equity) continue;
      sell_down_to(part, lots_covering(part.capital, part.lot_capital));
      if (part.needed() >= part.equity) part.lots = part.held;  // the sale would free nothing
      const Money returned = std::clamp(round_up(part.needed() - part.capital), Money{}, part.equity - part.capital);
      part.capital += returned;
      missing += returned;
    }
    const auto is_money = [](const AllocationPart& part) { return !part.is_counted(); };
    do {
      for (const std::size_t i : by_shortfall()) missing -= take_remainder(parts_[i], missing);
      if (missing <= tolerance()) missing = drain(missing, is_money);
    } while (missing > Money{} && sell_most_overweight(missing));
    drain(drain(missing, is_money), [](const AllocationPart&) { return true; });  // the costs may be lower than assumed
  }

  void restore() {
    Money excess;
    for (std::size_t i = 0; i < parts_.size(); ++i) excess -= parts_[i].is_counted() ? shortfall(i) : Money{};
    if (excess > tolerance()) sell_about(std::min(excess, request_.amount));
    for (std::size_t i = 0; i < parts_.size(); ++i) {
      AllocationPart& part = parts_[i];
      set_capital_at_least(part, part.is_counted() ? std::min(part.equity, std::max(part.needed(), targets_[i])) : Money{});
    }
    divide_rest();
  }

  Money distance() const {
    Money sum, net;
    for (std::size_t i = 0; i < parts_.size(); ++i) {
      if (!parts_[i].is_counted()) continue;
      sum += abs(shortfall(i));
      net += shortfall(i);
    }
    return sum + abs(net);
  }

 private:
  using Shares = boost::container::small_vector<WeightedPart, 6>;
  using Amounts = boost::container::small_vector<Money, 6>;
  using Order = boost::container::small_vector<std::size_t, 6>;

  // ---- measures

  Money round_down(Money amount) const { return whole_units(std::max(amount, Money{}), request_.unit).whole; }
  Money round_up(Money amount) const { return -whole_units(-std::max(amount, Money{}), request_.unit).whole; }
  Money tolerance() const { return scaled(std::max(total_, Money{}), payout_tolerance, Ratio::whole(1), Rounding::down); }

  static std::int64_t lots_paid_by(Money amount, Money per_lot) {
    return static_cast<std::int64_t>(std::clamp<Int128>(amount.units() / per_lot.units(), 0, std::int64_t{1} << 53));
  }
  static std::int64_t lots_covering(Money amount, Money per_lot) {
    return lots_paid_by(amount + per_lot - Money::from_units(1), per_lot);
  }

  // In a rebalance, locked money above a part's weight lowers the other targets.
  void set_targets() {
    Shares shares;
    Money rest = total_;
    for (const AllocationPart& part : parts_) {
      shares.push_back({part.weight, request_.flow == Flow::rebalance || (request_.flow > Flow::rebalance && !part.is_counted())
                                         ? part.locked
                                         : Money{}});
      rest -= shares.back().equity;
    }
    fill_by_weight({shares.data(), shares.size()}, rest, Money::from_units(1));
    for (const WeightedPart& share : shares) targets_.push_back(share.equity + share.added);
  }

  Money shortfall(std::size_t i) const { return targets_[i] - parts_[i].capital_of(parts_[i].lots); }

  Money overdraft() const {
    Money amount = -total_ - request_.overdraft_max;
    for (const AllocationPart& part : parts_) amount += std::max(part.needed(), part.locked);
    return amount;
  }

  // The counted parts, beginning with the one that is furthest below its target.
  Order by_shortfall() const {
    Order order;
    Amounts shortfalls;
    for (std::size_t i = 0; i < parts_.size(); ++i) {
      shortfalls.push_back(shortfall(i));
      if (parts_[i].is_counted()) order.push_back(i);
    }
    std::sort(order.begin(), order.end(),
              [&](std::size_t a, std::size_t b) { return std::pair(shortfalls[b], a) < std::pair(shortfalls[a], b); });
    return order;
  }

  // ---- moving money

  void set_capital_at_least(AllocationPart& part, Money amount) const {
    const bool moves_money = request_.flow != Flow::rebalance;  // its sales only set the capital that may stay
    part.capital = moves_money ? part.locked + round_up(amount - part.locked) : std::max(amount, part.locked);
  }

  // Returns the amount that the chosen parts could not give.
  Money drain(Money amount, const auto& is_chosen) {
    Shares shares;
    for (const AllocationPart& part : parts_)
      shares.push_back({part.weight, part.capital, {}, is_chosen(part) ? part.locked : part.capital});
    amount = drain_by_weight({shares.data(), shares.size()}, amount, request_.unit);
    for (std::size_t i = 0; i < parts_.size(); ++i) parts_[i].capital += shares[i].added;
    return amount;
  }

  void fill(std::size_t first, std::size_t end, Money amount, bool skips_counted = false) {
    Shares shares;
    for (std::size_t i = first; i < end; ++i)
      shares.push_back({skips_counted && parts_[i].is_counted() ? Ratio{} : parts_[i].weight, parts_[i].capital});
    fill_by_weight({shares.data(), shares.size()}, amount, request_.unit);
    for (std::size_t i = first; i < end; ++i) parts_[i].capital += shares[i - first].added;
  }

  void fill_groups(Money amount) {
    Shares groups;
    Order starts;
    for (std::size_t i = 0; i < parts_.size(); ++i) {
      if (!parts_[i].joins_previous) {
        groups.emplace_back();
        starts.push_back(i);
      }
      groups.back().weight += parts_[i].weight;
      groups.back().equity += parts_[i].capital;
    }
    starts.push_back(parts_.size());
    fill_by_weight({groups.data(), groups.size()}, amount, request_.unit);
    for (std::size_t i = 0; i < groups.size(); ++i) fill(starts[i], starts[i + 1], groups[i].added);
  }

  // Makes the capitals add up to the total, within a unit. Returns false if they had to be reduced for that.
  bool divide_rest() {
    Money rest = total_;
    for (const AllocationPart& part : parts_) rest -= part.capital;
    if (rest < Money{}) {
      drain(round_up(-rest), [](const AllocationPart&) { return true; });
      return false;
    }
    Money missing;  // the cash and the flat parts go first, so that no purchase spends their weight
    for (std::size_t i = 0; i < parts_.size(); ++i)
      missing += parts_[i].is_counted() ? Money{} : std::max(targets_[i] - parts_[i].capital, Money{});
    missing = round_down(std::min(missing, rest));
    fill(0, parts_.size(), missing, true);
    fill(0, parts_.size(), round_down(rest) - missing);
    return true;
  }

  Money take_remainder(AllocationPart& part, Money amount_max) const {
    const Money amount = std::min(round_down(part.capital - std::max(part.needed(), part.locked)), amount_max);
    part.capital -= amount;
    return amount;
  }

  // ---- buying

  // Buys up to `wanted` more lots, or the broker's minimum if that is more, with the part's capital and `extra`. Lots that a
  // rebalance would sell are kept first.
  static void buy(AllocationPart& part, std::int64_t wanted, Money extra) {
    const Money beyond_held = part.capital + extra - part.capital_of(part.held);
    const Money after_order = beyond_held - part.order_cost;
    const std::int64_t affordable =
        beyond_held >= Money{}
            ? part.held + lots_paid_by(after_order, part.lot_capital + part.purchase_cost)
            : part.held - std::max(lots_covering(-after_order, part.lot_capital - part.sale_cost), part.lots_min);
    std::int64_t lots = part.lots + wanted;
    if (lots > part.held - part.lots_min) lots = lots <= part.held ? part.held : std::max(lots, part.held + part.lots_min);
    lots = std::min(lots, affordable);
    if (lots > part.held && lots < part.held + part.lots_min) lots = part.held;
    part.lots = std::max(part.lots, lots);
  }

  void buy_lots() {
    Amounts shares;
    Money pool;
    for (AllocationPart& part : parts_) {
      shares.push_back(part.capital);
      // A deposit leaves a part alone that it does not reach, because its idle capital may be a leveraged gain.
      const bool is_idle = part.capital - part.needed() >= part.smallest_order() && !(part.keeps_income && part.income > Money{});
      if (!part.is_counted() || !part.may_buy || (request_.flow == Flow::deposit && part.capital == part.equity && is_idle))
        continue;
      buy(part, lots_paid_by(part.capital, part.lot_capital), {});
      pool += take_remainder(part, part.capital);
    }
    const auto give = [&](AllocationPart& part, Money amount) {
      amount = std::clamp(amount, Money{}, pool);
      part.capital += amount;
      pool -= amount;
    };
    const Order order = by_shortfall();
    for (const std::size_t i : order) {
      if (shortfall(i) <= Money{}) break;
      AllocationPart& part = parts_[i];
      if (!part.may_buy) continue;
      const std::int64_t before = part.lots;
      buy(part, lots_covering(shortfall(i), part.lot_capital), pool);
      if (part.lots > before) give(part, round_up(part.needed() - part.capital));
      if (part.lots == part.held && part.saves_for_order) break;
    }
    for (const std::size_t i : order) {  // the price may have risen by the time that the market opens
      AllocationPart& part = parts_[i];
      if (part.lots <= part.held || part.purchase_cost == Money{}) continue;
      const Money gap = scaled(part.capital_of(part.lots - part.held), gap_reserve, Ratio::whole(1), Rounding::down);
      give(part, round_down(part.needed() + std::min(gap, Money::from_units(part.lot_capital.units() / 2)) - part.capital));
    }
    for (const std::size_t i : order) give(parts_[i], shares[i] - parts_[i].capital);
    TALLY_ASSERT(pool == Money{});
  }

  // ---- selling

  static void sell_down_to(AllocationPart& part, std::int64_t lots) {
    if (part.held - lots >= part.lots_min) part.lots = lots;
  }

  // Sells at least `count` more lots. Returns false if the part has nothing to sell.
  static bool sell_more(AllocationPart& part, std::int64_t count) {
    if (part.lots == 0 || part.held < part.lots_min || part.needed() <= part.locked) return false;
    part.lots = std::max<std::int64_t>(std::min(part.lots - count, part.held - part.lots_min), 0);
    return true;
  }

  bool sell_most_overweight(Money amount) {
    const Order order = by_shortfall();
    return std::any_of(order.rbegin(), order.rend(), [&](std::size_t i) {
      AllocationPart& part = parts_[i];
      if (request_.flow == Flow::payout && part.capital - part.locked < request_.unit) return false;
      const Money needed = part.needed() + (part.lots == part.held ? part.order_cost : Money{});
      const Money unfunded = request_.flow == Flow::payout ? std::max(needed - part.capital, Money{}) : Money{};
      const std::int64_t count = lots_covering(amount + unfunded, part.lot_capital - part.sale_cost);
      // Several parts may each be a fraction of a lot above their target.
      return sell_more(part, shortfall(i) < Money{} ? std::min(count, lots_covering(-shortfall(i), part.lot_capital)) : count);
    });
  }

  // Sells the whole lots that come closest to `amount`.
  void sell_about(Money amount) {
    Shares shares;
    for (const AllocationPart& part : parts_) shares.push_back({part.weight, part.needed(), {}, part.locked});
    drain_by_weight({shares.data(), shares.size()}, round_down(amount), request_.unit);
    for (std::size_t i = 0; i < parts_.size(); ++i) {
      AllocationPart& part = parts_[i];
      if (part.is_counted()) sell_down_to(part, part.held - lots_paid_by(-shares[i].added, part.lot_capital));
      amount -= part.capital_of(part.held - part.lots);
    }
    const Order order = by_shortfall();
    for (auto i = order.rbegin(); i != order.rend(); ++i) {
      AllocationPart smaller = parts_[*i];
      if (!sell_more(smaller, 1)) continue;
      const Money step = smaller.capital_of(parts_[*i].lots - smaller.lots);
      if (step.units() >= 2 * std::min(amount, -shortfall(*i)).units()) continue;
      parts_[*i] = smaller;
      amount -= step;
    }
  }

  void purchase_after(const AllocationParts& sales) {
    parts_ = sales;
    for (AllocationPart& part : parts_) set_capital_at_least(part, part.needed());
    if (divide_rest()) buy_lots();
  }

  // Tries to round each overweight part down instead of up, and then all of them together.
  void improve_sales(AllocationParts sales) {
    std::size_t trials = 0;
    const auto improves = [&](std::size_t first, std::size_t end) {
      AllocationParts candidate;  // copied only if it differs
      for (std::size_t i = first; i < end; ++i) {
        AllocationPart part = sales[i];
        if (part.capital_of(part.lots) <= targets_[i] || !sell_more(part, 1)) continue;
        if (candidate.empty()) candidate = sales;
        candidate[i] = part;
      }
      if (candidate.empty() || ++trials > rounding_trials_max) return false;
      const Money before = distance();
      AllocationParts best = std::move(parts_);
      purchase_after(candidate);
      const bool is_closer = distance() < before;
      (is_closer ? sales : parts_) = std::move(is_closer ? candidate : best);
      return is_closer;
    };
    improves(0, parts_.size());
    for (bool has_improved = true; std::exchange(has_improved, false);)
      for (std::size_t i = 0; i < parts_.size() && trials < rounding_trials_max; ++i) has_improved |= improves(i, i + 1);
  }

  AllocationParts& parts_;
  const AllocationRequest& request_;
  Money total_;
  Amounts targets_;
};

Money capital_in_lots(const AllocationParts& parts) {
  Money sum;
  for (const AllocationPart& part : parts) sum += part.capital_of(part.lots);
  return sum;
}

// Remainders that add less than a hundredth of the deposit are not worth moving.
void gather_remainders(AllocationParts& parts, AllocationRequest request) {
  request.flow = Flow::deposit;
  AllocationParts apart = parts, together = parts;
  LotAllocator(apart, request).deposit();
  const Money gain_min = Money::from_units(request.amount.units() / 100);
  for (AllocationPart& part : together) {
    const Money remainder_max = part.smallest_order() + (part.keeps_income ? Money{} : part.idle_income());
    const Money remainder =
        whole_units(std::clamp(part.equity - part.capital_of(part.held), Money{}, remainder_max), request.unit).whole;
    part.equity -= remainder;
    part.locked = std::min(part.locked, part.equity);
    request.amount += remainder;
  }
  LotAllocator(together, request).deposit();
  const bool buys_more = capital_in_lots(together) > capital_in_lots(apart) + gain_min;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    parts[i].capital = (buys_more ? together : parts)[i].equity;
    parts[i].lots = parts[i].held;
  }
}

void apply_flow(AllocationParts& parts, const AllocationRequest& request) {
  LotAllocator allocator(parts, request);
  switch (request.flow) {
    case Flow::gather:
      return gather_remainders(parts, request);
    case Flow::deposit:
      return allocator.deposit();
    case Flow::payout:
      return allocator.payout();
    case Flow::restore:
      return allocator.restore();
    case Flow::rebalance:
      return allocator.rebalance();
    case Flow::purchase:
    case Flow::level:
      return allocator.purchase();
  }
}

// Money moves in whole units, and a debt or locked money may keep a flow from reaching its amount.
bool capitals_add_up(const AllocationParts& parts, const AllocationRequest& request) {
  Money change, movable;
  for (const AllocationPart& part : parts) {
    change += part.capital - part.equity;
    movable += part.equity - part.locked;
  }
  if (request.flow == Flow::deposit) return change == request.amount;
  if (request.flow == Flow::gather) return change <= Money{};
  if (request.flow == Flow::payout) return change <= Money{} && change >= -request.amount;
  const Money units = Money::from_units(request.unit.units() * static_cast<Int128>(parts.size()));
  return change > -request.unit && (change <= Money{} || movable < units);
}

}  // namespace

void allocate_by_weight(AllocationParts& parts, const AllocationRequest& request) {
  apply_flow(parts, request);
  TALLY_ASSERT(capitals_add_up(parts, request));
}

Money settled_distance_of(AllocationParts rebalanced) {
  Money costs;
  for (AllocationPart& part : rebalanced) {
    costs += std::max(part.trade_cost(), Money::from_units(part.sale_cost.units() * std::abs(part.lots - part.held)));
    part.held = part.lots;
  }
  return LotAllocator(rebalanced, {Flow::rebalance, {}}).distance() + costs + costs;
}

}  // namespace tally
