// The temporary obstacles to opening a position, and the back-off with which the entry is retried.
#include "actors/rules/entry_obstacles.hpp"

#include <algorithm>
#include <array>

#include "messages/codes.hpp"
#include "messages/order_obstacle.hpp"

namespace tally {

std::int64_t EntryObstacle::delay_ns(std::uint32_t failures) const {
  return std::min(std::int64_t{1} << std::min(failures, 30U), delay_max_s) * ns_per_s;
}

std::optional<ProductId> product_to_quote(const Message& input) {
  if (const auto* signal = get_if<SendSignal>(&input); signal && signal->direction.value != 0) return signal->product;
  const auto* deadline = get_if<DeadlineReached>(&input);
  if (deadline && deadline->target.kind == EntityKind::signal) return ProductId(deadline->target.key);
  return std::nullopt;
}

const EntryObstacle* temporary_obstacle(const RuleId& rule, std::string_view reason, OrderCause cause) {
  using enum EntryObstacle::Awaits;
  // Columns: code, the event that triggers an early retry, the maximum back-off in seconds, and the text for the user.
  // The maximum is short if the obstacle can end without an event that triggers a retry.
  static constexpr auto obstacles = std::to_array<EntryObstacle>({
      {Code::NOT_RECONCILED, reconciliation, 3'600, "there has been no clean reconciliation since startup"},
      {Code::CLOCK_UNCHECKED, nothing, 2, "the node is checking its clock"},
      {Code::MARK_MISSING, price, 3'600, "no price is available"},
      {Code::MARK_STALE, price, 3'600, "the price is stale"},
      {Code::MID_UNAVAILABLE, price, 3'600, "no mid price is available for an internal cross"},
      {Code::PRICE_UNCONFIRMED, price, 60, "a price jump is not confirmed yet"},
      {Code::STOP_LEVEL_CROSSED, price, 60, "the price is beyond the level of the protective stop"},
      {Code::RATE_MISSING, price, 900, "no exchange rate is available"},
      {Code::RATE_STALE, price, 900, "the exchange rate is stale"},
      {Code::MARKET_CLOSED, nothing, 900, "the market is closed"},
      {Code::BROKER_UNAVAILABLE, reconciliation, 300, "the broker is unavailable"},
      {Code::NOT_AT_VENUE, nothing, 300, "the order did not reach the broker"},
      {Code::RATE_LIMITED, nothing, 60, "the broker's rate limit is reached"},
      {Code::STOCK_SPLIT, nothing, 60, "the broker cancelled the order for a stock split"},
      {Code::QUOTE_MISSING, nothing, 2, "the entry waits for a current quote"},
      {Code::INSUFFICIENT_FUNDS, nothing, 60, "the broker reported insufficient funds"},
      {Code::DAILY_LOSS_PAUSE, nothing, 3'600, "the daily loss limit pauses entries until midnight UTC"},
      {Code::EXIT_OPEN, nothing, 3'600, "an exit, a conversion or a withdrawal is under way"},
  });
  const RuleId order_code = order_obstacle::of(rule, reason, cause);
  if (order_code.empty() && rule.text() == order_obstacle::not_at_venue) return nullptr;  // the broker had accepted the order
  const auto found = std::ranges::find_if(
      obstacles, [&](const EntryObstacle& row) { return (order_code.empty() ? rule : order_code) == row.code; });
  return found == obstacles.end() ? nullptr : &*found;
}

}  // namespace tally
