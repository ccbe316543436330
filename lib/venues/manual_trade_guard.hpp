// Keeps an exit from overtaking the report of a trade that was made by hand, because that trade may be the same exit.
//
// A delayed order is refused for a temporary cause, and the account decides it again. No delay lasts longer than delay_ns_max.
#pragma once

#include <map>

#include "venues/broker.hpp"

namespace tally {

class ManualTradeGuard {
 public:
  static constexpr std::int64_t list_age_ns_max = 60 * ns_per_s;
  static constexpr std::int64_t delay_ns_max = 30 * ns_per_s;

  void take_list(ProductId product, Time queried_at);  // of the broker's fills
  void suspect(ProductId product, Time now);           // a trade by hand is likely
  void take_trade(ProductId product, Side side);       // that matches no order of ours
  void take_move(ProductId product, Quantity move);    // of the broker's position without a known fill; replaces the last one
  void take_state(Time now);                           // the account now learns of every trade so far

  // Whether the fills and the position should be read before an order is sent.
  bool wants_list(ProductId product, Time now);
  // The text with which to reject an order that has to wait. Otherwise it may be sent, with an alert if it is unchecked.
  std::optional<std::string> refusal(const OrderCommanded& order, bool reduces_position, BrokerDesk& desk, Time now);

 private:
  struct Listing {
    Time queried_at{};
    Time suspected_at{};
  };
  struct Trades {
    bool is_listed = false;  // these two until the next state
    bool has_moved = false;
    Time reported_at{};
    Time first_attempt{};  // these two of the orders that met an obstacle in a row
    Time last_attempt{};
  };

  std::map<ProductId, Listing> listings_;
  std::map<std::pair<ProductId, Side>, Trades> trades_;
};

}  // namespace tally
