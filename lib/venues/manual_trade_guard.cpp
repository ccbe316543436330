// Guard against exiting a position twice. An operator may have closed it manually at the broker, so an order is delayed until the
// account has seen the broker's latest trades.
//
// The take_* functions record observations: the broker's list of fills was read, a fill matches none of our orders, the position
// moved without a known fill, or the account state was reported.
#include "venues/manual_trade_guard.hpp"

#include "messages/codes.hpp"
#include "messages/order_obstacle.hpp"

namespace tally {
namespace {

constexpr std::int64_t exit_attempts_apart_ns_max = 180 * ns_per_s;

// Returns false if `at` is in the future, which happens after the clock is set back.
bool happened_within(std::int64_t span_ns, Time at, Time now) { return at <= now && now - at < span_ns; }

}  // namespace

void ManualTradeGuard::take_list(ProductId product, Time queried_at) { listings_[product].queried_at = queried_at; }

void ManualTradeGuard::suspect(ProductId product, Time now) { listings_[product].suspected_at = now; }

void ManualTradeGuard::take_trade(ProductId product, Side side) { trades_[{product, side}].has_external_fill = true; }

void ManualTradeGuard::take_move(ProductId product, Quantity move) {
  trades_[{product, Side::buy}].has_unexplained_move = move > Quantity{};
  trades_[{product, Side::sell}].has_unexplained_move = move < Quantity{};
}

void ManualTradeGuard::take_state(Time now) {
  for (auto& [key, trades] : trades_) {
    if (trades.has_external_fill || trades.has_unexplained_move) trades.reported_at = now;
    trades.has_external_fill = trades.has_unexplained_move = false;
  }
}

bool ManualTradeGuard::wants_list(ProductId product, Time now) {
  const Listing& listing = listings_[product];
  return now - listing.queried_at > list_age_ns_max || happened_within(exit_attempts_apart_ns_max, listing.suspected_at, now) ||
         trades_[{product, Side::buy}].has_unexplained_move || trades_[{product, Side::sell}].has_unexplained_move;
}

std::optional<std::string> ManualTradeGuard::refusal(const OrderCommanded& order, bool reduces_position, BrokerDesk& desk,
                                                     Time now) {
  Trades& trades = trades_[{order.batch.product, order.side}];
  const bool is_outdated = order.commanded_at <= trades.reported_at && trades.reported_at <= now;
  const bool lacks_list = now - listings_[order.batch.product].queried_at > list_age_ns_max;
  if (!is_outdated && !trades.has_external_fill && !trades.has_unexplained_move && !(reduces_position && lacks_list)) {
    trades.last_attempt = {};
    return std::nullopt;
  }
  if (!happened_within(exit_attempts_apart_ns_max, trades.last_attempt, now)) trades.first_attempt = now;
  trades.last_attempt = now;
  if (now - trades.first_attempt < delay_ns_max) {
    desk.request_reconciliation();
    return order_obstacle::text(order_obstacle::broker_unavailable, "the broker's latest trades have to be booked first");
  }
  if (reduces_position)
    desk.note(Code::EXIT_UNCHECKED, Severity::critical, std::string(order.batch.product.text()),
              "an exit is sent although the broker's latest trades could not be read. If you already made this exit by hand, it "
              "is made twice. Check the position at the broker, then run `tally reconcile`");
  return std::nullopt;
}

}  // namespace tally
