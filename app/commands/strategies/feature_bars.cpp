// Reads the bars and the externally computed columns for `tally features` and `tally model`, and checks them for look-ahead bias
// (LookAheadFinding). The anchor is the feature set's base timeframe.
#include "app/commands/strategies/feature_bars.hpp"

#include <algorithm>

#include "app/commands/market_data/bar_options.hpp"
#include "app/commands/parser/name_and_value.hpp"
#include "app/commands/table_options.hpp"
#include "files/bars/bar_generator.hpp"
#include "files/time_text.hpp"
#include "app/training/column_program.hpp"
#include "app/training/look_ahead.hpp"

namespace tally {
namespace {

using training::LookAheadFinding;

// Generates one-minute bars from a fixed seed, and restamps them as bars of length `anchor_ns`.
std::vector<AnchorBar> synthetic_feature_bars(std::size_t count, std::int64_t anchor_ns) {
  AnchorFeed feed(60 * ns_per_s);
  feed.add_generated(0, "BTC-USD", count, 1, false);
  std::vector<AnchorBar> bars;
  feed.next(bars, count);
  std::int64_t closed_at = job::default_start.ns;
  for (AnchorBar& bar : bars) bar.closed_at = closed_at += anchor_ns;
  return bars;
}

Time parse_until(const std::string& text) {
  try {
    return time_of_iso(text);
  } catch (const TimeError& error) {
    throw CommandFailed(exit_usage, std::string("--until: ") + error.what());
  }
}

std::vector<AnchorBar> read_bars_option(const FeatureBarsOptions& options, const advice::FeatureSet& features) {
  const auto& definition = features.definition();
  const auto [role, source] = pair_of(options.bars, "--bars");
  if (role != definition.role)
    throw CommandFailed(exit_usage, "--bars: the feature file uses the role " + definition.role + ", not " + role +
                                        ". Pass --bars " + definition.role + "=FILE");
  AnchorFeed feed(features.anchor_ns());
  add_bar_source(feed, 0, source, definition.anchor, {options.stamp == "end", side_of(options.side), options.words});
  std::vector<AnchorBar> bars, piece;
  for (feed.next(piece, 65'536); !piece.empty(); feed.next(piece, 65'536)) bars.insert(bars.end(), piece.begin(), piece.end());
  if (bars.empty()) throw CommandFailed(exit_failed, source + " contains no bars with prices. Check the file and --columns");
  if (options.until.empty()) return bars;
  const Time until = parse_until(options.until);
  std::erase_if(bars, [&](const AnchorBar& bar) { return bar.closed_at > until.ns; });
  if (bars.empty())
    throw CommandFailed(exit_usage, "--until: all bars in " + source + " close after this time. Specify a later time");
  return bars;
}

void refuse_look_ahead_bias(const std::optional<LookAheadFinding>& found) {
  if (!found) return;
  throw CommandFailed(exit_differs, "SEES_AHEAD: look-ahead bias in '" + found->feature + "'. Its value at " +
                                        iso_time(Time{found->at}) + " changes when the bars are cut off at " +
                                        iso_time(Time{found->cut_at}) +
                                        ", so it depends on future data. Change the feature to "
                                        "use only earlier bars");
}

}  // namespace

void add_feature_bar_options(Command command, FeatureBarsOptions& options) {
  command.add_option("--bars", options.bars,
                     "Price bars in the feature file's timeframe, as ROLE=FILE. ROLE is the name that the feature file gives to "
                     "the product. FILE can also be the directory of a recorded tape, whose product --symbol selects. Use "
                     "ROLE=generate:PRODUCT:COUNT:SEED for synthetic bars");
  command.add_option("--until", options.until,
                     "Use only bars that close by this UTC time, e.g. 2024-01-31T00:00:00Z. The later bars remain unseen, so you "
                     "can use them for a backtest");
  command.add_option("--column", options.columns,
                     "External program that computes an extra model input, as NAME=COMMAND. The program reads bars from stdin "
                     "and writes CSV rows of known_at,value to stdout");
  command.add_option("--side", options.side, "Price to use for quote bars: bid, ask or mid (default: mid)")
      .one_of({"bid", "ask", "mid"});
  command.add_option("--stamp", options.stamp, "Whether timestamps mark the open or the end of a bar (default: open)")
      .one_of({"open", "end"});
  add_table_options(command, options.words);
}

FeatureBars read_feature_bars(const FeatureBarsOptions& options, const advice::FeatureSetPtr& features,
                              std::size_t synthetic_count) {
  FeatureBars out;
  out.bars = options.bars.empty() ? synthetic_feature_bars(synthetic_count, features->anchor_ns())
                                  : read_bars_option(options, *features);
  const auto& names = features->definition().columns;
  std::vector<std::string> commands(names.size());
  for (const std::string& text : options.columns) {
    const auto [name, command] = pair_of(text, "--column");
    const auto found = std::find(names.begin(), names.end(), name);
    if (found == names.end())
      throw CommandFailed(exit_usage, "--column: the feature file does not declare the column '" + name +
                                          "'. Declare it there, "
                                          "or remove the option");
    commands[static_cast<std::size_t>(found - names.begin())] = command;
  }
  for (std::size_t i = 0; i < names.size(); ++i) {
    const std::string& command = commands[i];
    if (command.empty())
      throw CommandFailed(exit_usage, "--column " + names[i] +
                                          "=COMMAND is required. The command is rerun to check the column for look-ahead bias");
    const auto make = [&](std::span<const AnchorBar> bars) { return training::run_column_program(command, bars); };
    out.columns.push_back(make(out.bars));
    refuse_look_ahead_bias(training::column_sees_ahead(names[i], out.columns.back(), make, out.bars));
  }
  refuse_look_ahead_bias(training::find_feature_look_ahead(features, out.bars, out.columns));
  return out;
}

}  // namespace tally
