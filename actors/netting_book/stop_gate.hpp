// The check of waiting intents against protective stops, just before their batch forms.
//
// An intent conflicts with a resting stop order in any of these cases:
// - It sells a quantity that the stop protects.
// - It takes the account's net position below the stop's quantity.
// - It is on the opposite side to the stop, and the broker rejects opposite orders in one product.
// The stop is then cancelled, and the intent waits until the stop has ended and its last fill is booked. If the cancel stalls in
// an open market, the unprotected part of each exit goes ahead.
//
// In a closed market, a stop is cancelled only if the broker queues the exit order for the open, and only if the stops of the
// remaining positions can stay at the broker together with that order.
#pragma once

#include "actors/netting_book/protection.hpp"
#include "actors/netting_book/returns.hpp"

namespace tally::netting {

bool is_market_trading(const NettingBook::State& state, Time now);
// Whether the market is closed, and the broker takes orders for the open.
bool takes_orders_while_closed(const NettingBook::State& state, Time now);
// Like takes_orders_while_closed(), but false if the broker has rejected an exit since the close. Requires `state.protection`.
bool queues_exits(const NettingBook::State& state, Time now);
// Whether a regular session's price has crossed the stop. That includes the close of a daily bar, although it is stamped with the
// following midnight.
bool was_crossed_in_session(const NettingBook::State& state, const SourceStop& stop);

// Use one instance per decision. Requires `state.protection`.
class StopGate {
 public:
  StopGate(const NettingBook::State& state, const Moment& moment, Returns& return_intents, Output& out)
      : state_(state),
        book_(*state.protection),
        moment_(moment),
        return_intents_(return_intents),
        out_(out),
        admitted_(open_intents(state, false)) {}

  // Reduces `members` to the intents that may trade now. The others keep waiting, or are returned to their subscriptions.
  void admit(BatchKind lane, std::vector<Member>& members);

  void cancel(const StopOrder& order);
  bool is_cancelled(const StopOrder& order) const;
  // Cancels the stops of positions in `direction`, farthest from the price first, until at most `quantity_max` rests.
  void cancel_beyond(Direction direction, Quantity quantity_max);

 private:
  void return_part(BatchKind lane, std::vector<Member>& members, const RuleId& why, const char* reason, OrderCause cause,
                   const std::function<Quantity(const Member&)>& part);
  void return_refused(BatchKind lane, std::vector<Member>& members);
  void cancel_conflicts(const std::vector<Member>& members);
  void hold_back_opposing(std::vector<Member>& members) const;
  bool was_restored_too_often(const StopOrder& order) const;
  std::vector<Member> exits_to_queue(std::vector<Member> members) const;
  bool exit_exceeds_position(const Member& member) const;
  bool enters_beyond_stop_level(const Member& member) const;
  bool opposes(const Member& member, const StopOrder& order) const;
  Quantity quantity_not_covered(const Member& member, const StopOrder& order) const;
  Quantity conflict_free_quantity(const Member& member, const OpenIntents& before) const;

  const NettingBook::State& state_;
  const StopBook& book_;
  const Moment& moment_;
  Returns& return_intents_;
  Output& out_;
  OpenIntents admitted_;
  std::vector<BatchId> cancelled_;
};

}  // namespace tally::netting
