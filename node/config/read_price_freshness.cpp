// Parses the configuration key fluss.freshness.price, which is the maximum delay of published prices.
#include "node/config/read_price_freshness.hpp"

#include "market/bars/timeframe.hpp"

namespace tally {
namespace {

std::string_view upper_end_of_range(std::string_view text) {
  for (const std::string_view dash : {"-", "–"})
    if (const std::size_t at = text.find(dash); at != std::string_view::npos && at > 0) return text.substr(at + dash.size());
  return text;
}

}  // namespace

std::int64_t read_price_freshness(YamlSection fluss, const std::vector<FeedSetting>& feeds) {
  YamlSection freshness = fluss.section("freshness");
  const auto text = freshness.value<std::string>("price");
  freshness.finish();
  fluss.finish();
  std::int64_t bound_ns = 0;
  try {
    bound_ns = bars::length_of(upper_end_of_range(text));
  } catch (const bars::TimeframeError& error) {
    freshness.refuse("price", error.what());
  }
  for (const FeedSetting& feed : feeds)
    if (feed.lateness_ms >= bound_ns / ns_per_ms)
      freshness.refuse("price", "cannot be met, because a feed delays its bars by latenessMs: " +
                                    std::to_string(feed.lateness_ms) + ". Raise this bound, or lower latenessMs");
  return bound_ns;
}

}  // namespace tally
