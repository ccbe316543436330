// Guard against exiting a position twice. An operator may have closed it manually at the broker, so an exit order is delayed
// until the account has seen the broker's latest trades.
//
// An order is delayed by rejecting it with a temporary cause, after which the account decides again. No delay exceeds
// delay_ns_max.
#pragma once

#include <map>

#include "venues/broker.hpp"

namespace tally {

class ManualTradeGuard {
 public:
  static constexpr std::int64_t list_age_ns_max = 60 * ns_per_s;
  static constexpr std::int64_t delay_ns_max = 30 * ns_per_s;

  void record_fills_queried(ProductId product, Time queried_at);
  void suspect_manual_trade(ProductId product, Time now);
  void record_external_fill(ProductId product, Side side);         // a fill matches none of our orders
  void record_unexplained_move(ProductId product, Quantity move);  // sets the position change that no known fill explains
  void record_state_reported(Time now);                            // all trades so far have been reported to the account

  // Whether the fills and the position should be read before an order is sent.
  bool needs_fill_query(ProductId product, Time now);
  // Returns the rejection text if the order must wait, or nullopt if it may be sent. Raises an alert if an exit goes out
  // unchecked.
  std::optional<std::string> refusal(const OrderCommanded& order, bool reduces_position, BrokerDesk& desk, Time now);

 private:
  struct FillQuery {
    Time queried_at{};
    Time suspected_at{};
  };
  struct SideState {
    bool has_external_fill = false;     // set by record_external_fill(), cleared by record_state_reported()
    bool has_unexplained_move = false;  // set by record_unexplained_move(), cleared by record_state_reported()
    Time reported_at{};
    Time first_attempt{};  // start of the current series of delayed orders
    Time last_attempt{};
  };

  std::map<ProductId, FillQuery> fill_queries_;
  std::map<std::pair<ProductId, Side>, SideState> sides_;
};

}  // namespace tally
