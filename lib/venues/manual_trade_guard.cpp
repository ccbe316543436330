// Guard against exiting a position twice. An operator may have closed it manually at the broker, so an order is delayed until the
// account has seen the broker's latest trades.
#include "venues/manual_trade_guard.hpp"

#include "messages/codes.hpp"
#include "messages/order_obstacle.hpp"

namespace tally {
namespace {

constexpr std::int64_t exit_attempts_apart_ns_max = 180 * ns_per_s;

// Returns false if `at` is in the future, which happens after the clock is set back.
bool happened_within(std::int64_t span_ns, Time at, Time now) { return at <= now && now - at < span_ns; }

}  // namespace

void ManualTradeGuard::record_fills_queried(ProductId product, Time queried_at) {
  fill_queries_[product].queried_at = queried_at;
}

void ManualTradeGuard::suspect_manual_trade(ProductId product, Time now) { fill_queries_[product].suspected_at = now; }

void ManualTradeGuard::record_external_fill(ProductId product, Side side) { sides_[{product, side}].has_external_fill = true; }

void ManualTradeGuard::record_unexplained_move(ProductId product, Quantity move) {
  sides_[{product, Side::buy}].has_unexplained_move = move > Quantity{};
  sides_[{product, Side::sell}].has_unexplained_move = move < Quantity{};
}

void ManualTradeGuard::record_state_reported(Time now) {
  for (auto& [key, state] : sides_) {
    if (state.has_external_fill || state.has_unexplained_move) state.reported_at = now;
    state.has_external_fill = state.has_unexplained_move = false;
  }
}

bool ManualTradeGuard::needs_fill_query(ProductId product, Time now) {
  const FillQuery& query = fill_queries_[product];
  return now - query.queried_at > list_age_ns_max || happened_within(exit_attempts_apart_ns_max, query.suspected_at, now) ||
         sides_[{product, Side::buy}].has_unexplained_move || sides_[{product, Side::sell}].has_unexplained_move;
}

std::optional<std::string> ManualTradeGuard::refusal(const OrderCommanded& order, bool reduces_position, BrokerDesk& desk,
                                                     Time now) {
  SideState& state = sides_[{order.batch.product, order.side}];
  const bool predates_manual_trade = order.commanded_at <= state.reported_at && state.reported_at <= now;
  const bool fills_are_stale = now - fill_queries_[order.batch.product].queried_at > list_age_ns_max;
  if (!predates_manual_trade && !state.has_external_fill && !state.has_unexplained_move &&
      !(reduces_position && fills_are_stale)) {
    state.last_attempt = {};
    return std::nullopt;
  }
  if (!happened_within(exit_attempts_apart_ns_max, state.last_attempt, now)) state.first_attempt = now;
  state.last_attempt = now;
  if (now - state.first_attempt < delay_ns_max) {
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
