// Serves price history from a node's recorded market data (tapes), for a broker that has no history.
#include "node/account/feeds/tape_history.hpp"

#include <algorithm>
#include <chrono>

#include "market/bars/timeframe.hpp"
#include "node/account/feeds/feed_bars.hpp"
#include "persistence/tape/tape_reader.hpp"

namespace tally {
namespace {

// A recorder fetches missed bars when it restarts, so a bar may be stored long after its close.
HistoryReply read_history_page(const FeedSetting& feed, const BarQuery& query) {
  constexpr std::size_t page_bars = 1'000;
  const auto page_end = std::chrono::steady_clock::now() + std::chrono::seconds(1);
  HistoryReply page{QueryStatus::ok, ""};
  FeedBars builder(feed);
  TapeReader reader(feed.tape);
  reader.seek(std::max(query.from, Time{}) + -read_before_ns);
  while (!page.next && reader.next()) {
    const Message message = message_of(reader.record());
    if (std::holds_alternative<DepthUpdate>(message) || std::holds_alternative<DepthSnapshot>(message)) continue;
    FeedBars::Out out;
    builder.take(message, reader.record().at, out);
    for (const BarObserved& bar : out.bars) {
      if (bar.opened_at >= query.to) return page;
      if (bar.opened_at < query.from) continue;
      page.bars.push_back(bar);
      if (bar.closed_at >= query.to) return page;
      if (page.bars.size() >= page_bars || std::chrono::steady_clock::now() > page_end) page.next = bar.closed_at;
    }
  }
  return page;
}

}  // namespace

std::optional<HistoryReply> tape_history(const std::vector<FeedSetting>& feeds, const BarQuery& query) {
  for (FeedSetting feed : feeds) {
    std::erase_if(feed.products, [&](const FeedProduct& fed) { return fed.product != query.product; });
    if (feed.products.empty()) continue;
    const std::string& recorded = feed.products.front().bars;
    try {
      if (!query.interval.empty() && bars::bar_length_of(query.interval) % bars::bar_length_of(recorded) != 0)
        return HistoryReply{QueryStatus::unsupported, "feed '" + feed.feed + "' has only bars of " + recorded};
      return read_history_page(feed, query);
    } catch (const std::exception& error) {
      return HistoryReply{QueryStatus::unsupported, "cannot read the tape of feed '" + feed.feed + "': " + error.what()};
    }
  }
  return std::nullopt;
}

}  // namespace tally
