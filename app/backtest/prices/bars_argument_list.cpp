// Reads all --bars arguments of a command together, so that one error lists the problems of every price file.
#include "app/backtest/prices/bars_argument_list.hpp"

#include <set>

#include "app/backtest/config/config.hpp"
#include "app/backtest/prices/price_files.hpp"
#include "app/backtest/inputs/scheduled_facts.hpp"
#include "app/exit_code.hpp"
#include "market/bars/timeframe.hpp"

namespace tally::backtest {
namespace {

// A configuration that suffices to check the rows and corporate actions of one file.
Config config_to_check(const BarsArgument& bars, const TableOptions& table_options, const DefaultSettings& settings) {
  Config config;
  config.timeframe_ns = bars.distance_ns;
  BarSource& source = config.bars.emplace_back();
  source.product = ProductId(bars.product);
  source.file = bars.file;
  source.words = table_options;
  source.words.say = {};
  if (PriceAdjustment stated{}; boost::describe::enum_from_string(settings.adjusted.c_str(), stated)) source.adjusted = stated;
  if (!settings.facts.empty()) source.adjusted = PriceAdjustment::all;  // its own actions may be incomplete
  return config;
}

// Also lists the problems that the run would have found in the other files. The first invalid file decides the exit code.
[[noreturn]] void refuse_price_files(const std::vector<BarsArgument>& bars, const std::map<std::size_t, CommandFailed>& failures,
                                     const TableOptions& table_options, const DefaultSettings& settings, PriceFiles* files) {
  std::string lines;
  ExitCode code = failures.begin()->second.code;
  for (std::size_t i = 0; i < bars.size(); ++i) {
    if (failures.contains(i)) lines.append("\n").append(failures.at(i).what());
    if (std::error_code unreadable; !files || !std::filesystem::is_regular_file(bars[i].file, unreadable)) continue;
    try {
      Config config = config_to_check(bars[i], table_options, settings);
      files->attach_to(config);
      if (i <= failures.begin()->first && !config.bars.front().problems.empty()) code = exit_failed;
      load_facts(config);
    } catch (const std::exception& error) {
      lines.append("\n").append(error.what());
    }
  }
  throw CommandFailed(code, lines.substr(1));
}

}  // namespace

std::string length_text(std::int64_t ns) {
  for (const char* calendar : {"1d", "1w", "1mo"})
    if (ns == bars::bar_length_of(calendar)) return calendar;
  for (const auto& [unit, name] : {std::pair{3600 * ns_per_s, 'h'}, {60 * ns_per_s, 'm'}, {ns_per_s, 's'}})
    if (ns % unit == 0) return std::to_string(ns / unit) + name;
  throw CommandFailed(exit_usage, "bars shorter than one second are not supported. Use `tally bars` to build bars from ticks.");
}

std::vector<BarsArgument> measured_arguments(const std::vector<std::string>& arguments, const TableOptions& table_options,
                                             std::int64_t anchor_ns, const DefaultSettings& settings, PriceFiles* files) {
  const std::vector<std::string> texts = with_directories_listed(arguments);
  std::vector<BarsArgument> bars(texts.size());
  std::map<std::size_t, CommandFailed> failures;
  const BarsArgument* first = nullptr;
  std::set<std::int64_t> timeframes;
  for (std::size_t i = 0; i < texts.size(); ++i) {
    try {
      bars[i] = measured_bars(texts[i], table_options, anchor_ns, files);
      if (!first) first = &bars[i];
      if (timeframes.insert(bars[i].distance_ns).second && timeframes.size() > 1)
        throw CommandFailed(exit_usage, "--bars: the timeframes differ. " + first->product + " has " +
                                            length_text(first->distance_ns) + " bars and " + bars[i].product + " has " +
                                            length_text(bars[i].distance_ns) +
                                            " bars. Use `tally resample` to convert the shorter ones.");
    } catch (const CommandFailed& failure) {
      failures.emplace(i, failure);
    } catch (const TextFileError& error) {
      if (texts.size() == 1) throw;
      failures.try_emplace(i, exit_failed, error.what());
    }
  }
  if (!failures.empty()) refuse_price_files(bars, failures, table_options, settings, files);
  return bars;
}

}  // namespace tally::backtest
