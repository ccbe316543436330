#include "node/account/admission/trade_index.hpp"

#include <algorithm>

#include "node/storage/cached_fold.hpp"
#include "persistence/crc32c.hpp"
#include "persistence/wire.hpp"

namespace tally {
namespace {

std::uint32_t execution_hash(const ExecutionId& execution) { return crc32c(wire::bytes_of(execution.text())); }

// Maps hashes of execution ids to journal offsets. It takes about 16 bytes per fill, however many investors share the fill.
struct TradeIndex {
  Offset through = 0;
  std::vector<std::pair<std::uint32_t, Offset>> entries{};

  void apply(const Entry& entry) {
    through = entry.offset;
    for (const Event& event : entry.events) {
      if (const auto* filled = get_if<OrderFilled>(&event.body)) entries.emplace_back(execution_hash(filled->execution), through);
      if (const auto* split = get_if<FillSplit>(&event.body)) entries.emplace_back(execution_hash(split->execution), through);
      if (const auto* unknown = get_if<ReportMismatched>(&event.body))
        entries.emplace_back(execution_hash(unknown->execution), through);
    }
  }
};
BOOST_DESCRIBE_STRUCT(TradeIndex, (), (through, entries))

}  // namespace

std::vector<EntryPtr> entries_with_trade(const Journal& journal, Symbol account, const ExecutionId& execution, Offset end) {
  auto index =
      folded<TradeIndex>(journal, account, "trades/2", [](TradeIndex& known, const Entry& entry) { known.apply(entry); });
  for_each_entry(journal, account, index.through + 1, end, [&](const Entry& entry) { index.apply(entry); });
  const std::uint32_t wanted = execution_hash(execution);
  std::vector<EntryPtr> found;
  for (const auto& [hash, offset] : index.entries)
    if (hash == wanted && offset <= end) found.push_back(journal.read(account, offset, 1).at(0));
  std::ranges::reverse(found);
  return found;
}

}  // namespace tally
