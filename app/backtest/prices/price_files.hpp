// A cache of one backtest's price files. A single pass infers a file's timeframe, tick and lot, hashes it and keeps its bars.
//
// The bars of all files share a memory budget. A file is streamed by the run instead if it does not fit, is a pipe, or has an
// error. The results, notes and errors are the same either way.
#pragma once

#include <map>
#include <memory>

#include "app/backtest/prices/bar_meter.hpp"
#include "app/backtest/prices/close_columns.hpp"
#include "files/bar_rows.hpp"

namespace tally::backtest {

class HeldBars;
struct Config;
struct KnownCalendar;

struct PriceFile {
  BarMeter meter{};
  std::int64_t distance_ns = 0;            // the timeframe; 0 if there are fewer than two bars
  std::string sha256{};                    // empty for a pipe
  std::shared_ptr<const HeldBars> bars{};  // null if the run must stream the file
};

class PriceFiles {
 public:
  static constexpr std::size_t full_budget = std::size_t{256} << 20, matches_only_budget = std::size_t{32} << 20;
  static constexpr std::size_t stream_buffer_bytes = std::size_t{128} << 10;

  // A file whose bars take at most `small_bytes` is held even beyond the budget, because streaming it would take more memory.
  explicit PriceFiles(std::size_t budget_bytes = full_budget, std::size_t small_bytes = stream_buffer_bytes)
      : bytes_left_(budget_bytes), small_bytes_(small_bytes) {}

  // Reads all rows, unless that has been done with these options. Prints no notes. Throws TextFileError.
  const PriceFile& measure(const std::string& file, const TableOptions& options);

  // Sets BarSource::held and sha256, and reads the files that were not measured. It leaves errors for the run to report.
  void attach_to(Config& config);

 private:
  using Key = std::pair<std::array<std::string, 7>, std::optional<QuoteSide>>;

  const PriceFile& load(const std::string& file, std::optional<QuoteSide> side, TableOptions options, bool infers_settings);

  std::optional<PriceFile> read_next_column(const std::string& file, const TableOptions& options, std::size_t bytes_max);

  std::size_t bytes_left_, small_bytes_;
  struct {
    std::string file, sha256;
    std::optional<CloseColumns> columns;
  } previous_;  // the file of closes that was last read in full
  std::map<Key, PriceFile> files_;
  // The timestamps of the latest parsed file, for reuse by files with the same dates. Keyed by the options and by
  // `infers_settings`.
  std::map<std::pair<Key, bool>, std::shared_ptr<KnownCalendar>> calendars_;
};

}  // namespace tally::backtest
