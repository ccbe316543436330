// Parses the source part of a --bars argument (a file, a tape of recorded market data, or synthetic bars), and adds its bars to a
// strategy's feed. `role` is the index of the strategy's product, and `anchor` is its base timeframe.
#include "app/commands/market_data/bar_source.hpp"

#include <charconv>
#include <sstream>

#include "app/exit_code.hpp"
#include "node/account/feeds/tape_bars.hpp"
#include "strategy/engine/anchor_bars.hpp"

namespace tally {
namespace {

std::uint64_t count_of(const std::string& text) {
  std::uint64_t count = 0;
  const auto [end, code] = std::from_chars(text.data(), text.data() + text.size(), count);
  if (code != std::errc() || end != text.data() + text.size() || count > 10'000'000)
    throw CommandFailed(exit_usage, "--bars: '" + text + "' is not an integer from 0 to 10000000");
  return count;
}

void add_tape_source(AnchorFeed& feed, std::uint32_t role, const std::string& directory, const std::string& symbol) {
  std::vector<AnchorBar> bars;
  const TapeBars recorded = read_tape_bars(directory, symbol, {}, feed.anchor_ns());
  bars.reserve(recorded.bars.size());
  for (const BarObserved& bar : recorded.bars) bars.push_back(strategy::anchor_bar_of(bar, role));
  feed.add_bars(role, std::move(bars));
}

}  // namespace

void add_bar_source(AnchorFeed& feed, std::uint32_t role, const std::string& source, const std::string& anchor, BarStamp stamp) {
  if (is_tape_directory(source)) return add_tape_source(feed, role, source, stamp.words.symbol);
  constexpr std::string_view generate = "generate:";
  const bool trending = source.starts_with("trending:");
  if (!trending && !source.starts_with(generate)) return feed.add_file(role, source, std::move(stamp));
  if (anchor != "1m")
    throw CommandFailed(exit_usage,
                        "--bars: synthetic bars are one minute long. Pass a file of bars instead, because the base "
                        "(anchor) timeframe is " +
                            anchor);
  std::vector<std::string> parts;
  std::stringstream text(source.substr(generate.size()));
  for (std::string part; std::getline(text, part, ':');) parts.push_back(part);
  if (parts.empty()) parts.emplace_back();
  if (parts.size() > 3)
    throw CommandFailed(exit_usage, "--bars: '" + source + "' is not in the form generate:PRODUCT:COUNT:SEED");
  try {
    feed.add_generated(role, parts[0], parts.size() > 1 ? count_of(parts[1]) : 2'400, parts.size() > 2 ? count_of(parts[2]) : 1,
                       trending);
  } catch (const std::invalid_argument& error) {
    throw CommandFailed(exit_usage, std::string("--bars: ") + error.what());
  }
}

}  // namespace tally
