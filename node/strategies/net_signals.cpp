// Nets a backlog of strategy intents to at most one signal per product, and computes when an entry signal expires. `signalled`
// holds the direction last sent for each product with a position. The result flags the intents to send.
#include "node/strategies/net_signals.hpp"

#include <algorithm>

#include "market/calendar/civil_day.hpp"
#include "market/calendar/first_days.hpp"

namespace tally {

std::vector<bool> net_signals(const std::deque<WaitingIntent>& intents, const std::map<ProductId, Direction>& signalled) {
  return net_signals(intents, signalled, [](ProductId) { return false; });
}

std::vector<bool> net_signals(const std::deque<WaitingIntent>& intents, const std::map<ProductId, Direction>& signalled,
                              const std::function<bool(ProductId)>& has_stop) {
  std::map<ProductId, std::vector<std::size_t>> by_product;
  for (std::size_t i = 0; i < intents.size(); ++i) by_product[intents[i].intent.product].push_back(i);
  const auto is_exit = [&](std::size_t i) { return intents[i].intent.direction.value == 0; };
  std::vector<bool> sent(intents.size());
  for (const auto& [product, changes] : by_product) {
    const auto held = signalled.find(product);
    if (!is_exit(changes.back()))
      sent[changes.back()] =
          held == signalled.end() || held->second != intents[changes.back()].intent.direction || has_stop(product);
    else if (held != signalled.end() || is_exit(changes.front()))
      sent[*std::ranges::find_if(changes, is_exit)] = true;  // the first, so that it frees a group's slot for later entries
  }
  return sent;
}

Time entry_expiry(Time bar_end, std::int64_t bar_ns, std::uint32_t bars, std::span<const MarketClosure> closures) {
  if (bar_ns != ns_per_day || closures.empty()) return bar_end + bars * bar_ns;
  constexpr int saturday = 5;
  Time day = bar_end;
  const auto covers_day = [&](const MarketClosure& one) { return one.closed_at <= day && day + ns_per_day <= one.opens_at; };
  for (; bars > 0; day = day + ns_per_day)
    if (weekday_index((day.ns + ns_per_day / 2) / ns_per_day) < saturday && std::ranges::none_of(closures, covers_day)) --bars;
  return day;
}

}  // namespace tally
