#include "node/account/netting_clock.hpp"

#include <algorithm>
#include <optional>

#include "node/account/account_node.hpp"

namespace tally {
namespace {

constexpr Offset window_search_entries = 64;  // read at once

// The earliest end of a window that is still open. Only the entries of the last `longest_ns` can have opened one.
std::optional<Time> next_window_end(const Journal& journal, Symbol account, Time now, std::int64_t longest_ns) {
  std::optional<Time> earliest;
  bool recent = true;
  for (Offset to = journal.committed(account); recent && to > 0; to -= std::min(to, window_search_entries)) {
    journal.visit(account, to - std::min(to, window_search_entries) + 1, to, [&](const EntryPtr& entry) {
      recent = recent && entry->at + longest_ns > now;
      for (const Event& event : entry->events) {
        const auto* set = std::get_if<DeadlineSet>(&event.body);
        if (set && set->target.kind == EntityKind::netting_book && set->name.starts_with("window:") && set->at > now)
          earliest = std::min(earliest.value_or(set->at), set->at);
      }
    });
  }
  return earliest;
}

}  // namespace

void end_netting_windows(AccountNode& node, Time next_close) {
  if (node.profile().clock != ClockChoice::bars || next_close <= node.time().now()) return;
  std::int64_t longest_ns = 0;
  for (const ProductDefined& product : node.profile().products)
    longest_ns = std::max(longest_ns, product.netting_window_ms * ns_per_ms);
  for (;;) {
    std::optional<Time> end = node.deadline_by(EntityKind::investor, next_close);
    if (longest_ns > 0)
      if (const auto window = next_window_end(node.journal(), node.account(), node.time().now(), longest_ns))
        end = std::min(end.value_or(*window), *window);
    if (!end || *end >= next_close) return;
    node.advance_to(*end);
  }
}

}  // namespace tally
