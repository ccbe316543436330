#include "actors/treasury/plans/lost_flows.hpp"

#include <algorithm>

#include "actors/rules/proportion.hpp"
#include "actors/treasury/plans/plans.hpp"

namespace tally {
namespace {

// A fee in kind leaves less than a lot after an exit, which is no position.
int side_held(Quantity position, Quantity lot) { return abs(position) < lot ? 0 : sign(position); }

// One investor's payments and lost trades.
class LostHistory {
 public:
  LostHistory(const TreasuryState& state, InvestorId investor, const InvestmentPlan& plan)
      : state_(state), investor_(investor), index_(state.account_index.at(investor)), plan_(plan) {
    for (const auto& [serial, booking] : state.bookings.kept) {
      if (booking.reversed_by) continue;
      const bool is_lost = serial > state.restore.bookings_before;
      if (booking.drift && is_lost) add_fill(serial, booking);
      if (booking.id.kind != BookingKind::deposit && booking.id.kind != BookingKind::withdrawal) continue;
      if (const auto row = booking.rows.find({investor, {}}); row != booking.rows.end())
        payments_.push_back({booking.key, row->second.amount, booking.value_at.value_or(booking.at), is_lost,
                             serial > state.restore.bookings_until.value_or(serial) && !booking.value_at});
    }
    std::ranges::stable_sort(payments_, {}, &Payment::at);
    std::ranges::stable_sort(trades_, {}, &Trade::at);
    for (auto payment = payments_.rbegin(); payment != payments_.rend(); ++payment) match_trades(*payment);
  }

  std::vector<LostFlow> flows(Money spent, Money reserved) const {
    std::vector<LostFlow> flows;
    // After an undo, the moves of an investor without a new assignment have been made already.
    if (state_.restore.bookings_until == state_.bookings.count || has_new_fill_) add_payouts_and_rebalance(flows);
    std::optional<Time> deposited_at;
    Time newest = flows.empty() ? state_.restore.since.value_or(Time{}) : flows.back().at;
    for (const Payment& payment : payments_) {
      if (payment.is_after_hold || (!payment.is_lost && !payment.has_traded)) continue;
      newest = std::max(newest, payment.at);
      if (payment.amount > Money{} && spent > Money{} && (payment.has_traded || !deposited_at)) deposited_at = payment.at;
    }
    const LostFlow deposits{{}, {investor_, spent}, deposited_at.value_or(newest)};
    flows.insert(std::ranges::upper_bound(flows, deposits.at, {}, &LostFlow::at), deposits);
    for (LostFlow& flow : flows) {
      if (flow.key.empty()) reserved -= spent;
      flow.row.reserved = reserved + (flow.key.empty() ? Money{} : cash_paid_after(flow));
      flow.plan = drifted_plan(flow);
    }
    return flows;
  }

 private:
  static constexpr std::int64_t payment_delay_ns = 5 * ns_per_day;  // from a value date to its trades, over a long weekend

  struct Payment {
    IdempotencyKey key;
    Money amount;  // negative for a payout
    Time at;       // of its first trade, or else its value date
    bool is_lost = false;
    bool is_after_hold = false;  // this node has moved its capital
    bool has_traded = false;
  };
  // Consecutive fills of one subscription on one side.
  struct Trade {
    IdempotencyKey key;
    const SubscriptionBook* book = nullptr;
    Time at;
    Time last_at;
    Time traded_before;  // the subscription's newest trade when this one was assigned
    Quantity before;
    Quantity after;
    Quantity lot{};
    Money cash{};  // in the product's currency
    Time traded_after{};
    bool follows_exit = false;  // this node had closed the position during the hold
    bool is_for_payment = false;

    bool enters() const { return side_held(after, lot) != 0 && side_held(after, lot) != side_held(before, lot); }
    bool increases() const { return sign(after) * sign(before) >= 0 && abs(after) > abs(before); }
    // A position that was left for this node to close was open before and after the lost trade.
    bool resizes() const { return side_held(before, lot) * side_held(after, lot) > 0 || follows_exit; }
  };

  Quantity lot_of(const SubscriptionBook& book) const { return state_.markets.at(book.product).terms.lot; }

  const PlanPart* part_of(const SubscriptionBook& book) const {
    const auto part = std::ranges::find_if(plan_.parts, [&](const PlanPart& planned) {
      return planned.source == book.source && (planned.slots > 0) == book.in_group &&
             (book.in_group || std::ranges::count(planned.products, book.product) > 0);
    });
    return part == plan_.parts.end() ? nullptr : &*part;
  }

  void add_fill(std::uint64_t serial, const Booking& booking) {
    const Time at = booking.drift->origin.last_at;
    if (booking.drift->kind != DriftKind::position || booking.drift->price <= Price{}) return;
    prices_[booking.drift->product].emplace_back(at, booking.drift->price);
    for (const auto& [owner, row] : booking.rows) {
      if (owner.first != investor_ || row.quantity == Quantity{}) continue;
      has_new_fill_ = has_new_fill_ || serial > state_.restore.bookings_until.value_or(serial);
      const SubscriptionBook& book = state_.book_of(owner.second);
      if (book.product != row.product || !part_of(book)) continue;
      const auto previous =
          std::find_if(trades_.rbegin(), trades_.rend(), [&](const Trade& trade) { return trade.book == &book; });
      const bool continues = previous != trades_.rend() && sign(previous->after - previous->before) == sign(row.quantity) &&
                             at - previous->last_at <= lost_trade_gap_ns(previous->enters());
      const bool follows_exit = previous == trades_.rend() ? row.traded_before > at
                                                           : previous->follows_exit || row.traded_before > previous->traded_after;
      Trade& trade =
          continues
              ? *previous
              : trades_.emplace_back(Trade{booking.key, &book, at, at, row.traded_before, row.position_after - row.quantity, {}});
      trade.lot = lot_of(book);
      trade.last_at = at;
      trade.traded_after = row.traded_after;
      trade.follows_exit = follows_exit;
      trade.after = row.position_after;
      trade.cash -= notional(booking.drift->price, row.quantity, stake_of(state_, book).multiplier);
    }
  }

  // An exit can hide a payout's sale only on the same day. A far larger sale was a rebalance.
  bool may_be_sale_for(const Trade& trade, Money payout, Time paid_at) const {
    if (!trade.resizes()) return trade.at - paid_at < ns_per_day;
    const Money freed = required_equity(stake_of(state_, *trade.book), trade.before - trade.after,
                                        price_at(*trade.book, trade.at), trade.book->leverage_max);
    return freed <= payout + payout;
  }

  // A payment explains each subscription's next trade in its direction. One in the backup may have had its trades there.
  void match_trades(Payment& payment) {
    const Time from = payment.at;
    std::set<const SubscriptionBook*> seen;
    for (Trade& trade : trades_) {
      if (trade.at < from || trade.at - from > payment_delay_ns || trade.is_for_payment) continue;
      if (trade.increases() != (payment.amount > Money{}) || !seen.insert(trade.book).second) continue;
      if (!payment.is_lost && trade.traded_before >= from) continue;
      if (payment.amount < Money{} && !may_be_sale_for(trade, -payment.amount, from)) continue;
      if (payment.has_traded && trade.at - payment.at > ns_per_day) return;
      trade.is_for_payment = true;
      if (!std::exchange(payment.has_traded, true)) payment.at = trade.at;
    }
  }

  // Whether the resizes without a payment are purchases with the cash of the open parts. A rebalance would use the free cash too.
  bool is_paid_by_income() const {
    Money cash;
    for (const SubscriptionId name : state_.accounts[index_].subscriptions)
      if (const Stake stake = stake_of(state_, state_.book_of(name)); stake.position != Quantity{})
        cash += stake.cash + (stake.foreign ? converted(stake, stake.foreign->cash) : Money{});
    for (const Trade& trade : trades_) {
      if (trade.is_for_payment)
        cash -= converted(stake_of(state_, *trade.book), trade.cash);
      else if (!trade.resizes() || !trade.increases() || trade.after < Quantity{})
        return false;
    }
    return cash >= Money{};
  }

  // The newest rebalance has overridden all earlier payouts. A payout that left open positions alone took only free cash.
  void add_payouts_and_rebalance(std::vector<LostFlow>& flows) const {
    const bool only_reinvests = is_paid_by_income();
    for (const Trade& trade : trades_)
      if (trade.resizes() && !trade.is_for_payment && !only_reinvests) flows = {{trade.key, {investor_}, trade.at}};
    const Time rebalanced_at = flows.empty() ? Time{} : flows.front().at;
    for (const Payment& payment : payments_) {
      if (payment.amount >= Money{} || payment.is_after_hold || payment.at < rebalanced_at) continue;
      if (payment.has_traded || (payment.is_lost && is_flat_at(payment.at)))
        flows.push_back({payment.key, {investor_, -payment.amount}, payment.at});
    }
    std::ranges::stable_sort(flows, {}, &LostFlow::at);
  }

  // The later payments that have changed only the free cash so far. A rebalance cannot allot money that was paid out since.
  Money cash_paid_after(const LostFlow& flow) const {
    Money sum;
    bool is_later = false;
    for (const Payment& payment : payments_) {
      const bool counts = payment.amount > Money{} ? is_kept_deposit(state_.plans, investor_, payment.key)
                                                   : flow.row.amount > Money{} && !payment.is_after_hold;
      if (counts && (payment.at > flow.at || (is_later && payment.at == flow.at))) sum += payment.amount;
      is_later = is_later || payment.key == flow.key;
    }
    return sum;
  }

  // Before the trades of that time.
  Quantity position_at(const SubscriptionBook& book, Time at) const {
    Quantity position = stake_of(state_, book).position;
    for (const Trade& trade : trades_) {
      if (trade.book != &book) continue;
      if (trade.at >= at) return trade.before;
      position = trade.after;
    }
    return position;
  }

  bool is_flat_at(Time at) const {
    return std::ranges::none_of(state_.accounts[index_].subscriptions, [&](SubscriptionId name) {
      const SubscriptionBook& book = state_.book_of(name);
      return part_of(book) && side_held(position_at(book, at), lot_of(book)) != 0;
    });
  }

  // The price of the nearest lost fill, or the newest price if that is nearer.
  Price price_at(const SubscriptionBook& book, Time at) const {
    std::pair nearest(state_.markets.at(book.product).priced_at, mark_of(state_, book));
    if (const auto known = prices_.find(book.product); known != prices_.end())
      for (const auto& fill : known->second)
        if (std::abs(fill.first - at) <= std::abs(nearest.first - at)) nearest = fill;
    return nearest.second;
  }

  Money profit_since(const SubscriptionBook& book, Time at) const {
    const Stake stake = stake_of(state_, book);
    const Price mark = mark_of(state_, book);
    Money profit;
    if (const Quantity held = position_at(book, at); held != Quantity{})
      profit = notional(mark, held, stake.multiplier) - notional(price_at(book, at), held, stake.multiplier);
    for (const Trade& trade : trades_)
      if (trade.book == &book && trade.at >= at)
        profit += trade.cash + notional(mark, trade.after - trade.before, stake.multiplier);
    return converted(stake, profit);
  }

  // The weights that the parts would have now, if they had had the plan's weights after the flow.
  InvestmentPlan drifted_plan(const LostFlow& flow) const {
    std::map<const PlanPart*, Money> profits;
    Money total = equity_of(state_, index_) - flow.row.reserved, all_profits;
    for (const SubscriptionId name : state_.accounts[index_].subscriptions) {
      const SubscriptionBook& book = state_.book_of(name);
      if (const PlanPart* part = part_of(book)) {
        const Money profit = profit_since(book, flow.at);
        profits[part] += profit;
        all_profits += profit;
      } else {
        total -= equity(stake_of(state_, book), mark_of(state_, book));
      }
    }
    InvestmentPlan drifted = plan_;
    if (total <= std::max(all_profits, Money{})) return drifted;
    Ratio rest = Ratio::whole(1);
    for (std::size_t i = 0; i < plan_.parts.size(); ++i) {
      const Money share = scaled(total - all_profits, plan_.parts[i].weight, Ratio::whole(1), Rounding::down);
      const Money capital = std::clamp(share + profits[&plan_.parts[i]], Money{}, total);
      const Money units = proportion_of(Money::from_units(Ratio::whole(1).units()), capital.units(), total.units());
      drifted.parts[i].weight = std::min(Ratio::from_units(static_cast<std::int64_t>(units.units())), rest);
      rest -= drifted.parts[i].weight;
    }
    // Rounding must not give a weight to the cash of a fully invested plan.
    if (rest.units() <= std::ssize(plan_.parts) && !drifted.parts.empty()) drifted.parts.back().weight += rest;
    return drifted;
  }

  const TreasuryState& state_;
  InvestorId investor_;
  InvestorIndex index_;
  const InvestmentPlan& plan_;
  std::vector<Payment> payments_;
  std::vector<Trade> trades_;
  std::map<ProductId, std::vector<std::pair<Time, Price>>> prices_;
  bool has_new_fill_ = false;  // assigned since the hold first ended
};

}  // namespace

std::vector<LostFlow> lost_flows(const TreasuryState& state, InvestorId investor, Money spent, Money reserved) {
  const InvestmentPlan* plan = plan_of(state, investor);
  if (!plan) return {{{}, {investor, spent, reserved - spent}, {}}};
  return LostHistory(state, investor, *plan).flows(spent, reserved);
}

}  // namespace tally
