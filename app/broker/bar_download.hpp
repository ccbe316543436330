// The download of one symbol's bars through an adapter into a CSV file. Repeating it fetches only the bars that the file lacks.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "node/broker/external/history_client.hpp"

namespace tally {

struct BarDownload {
  std::string symbol, timeframe;
  std::filesystem::path file;
  std::optional<Time> from;  // if unset, a new file starts a year before `until`, and an existing one keeps its start
  Time until;
};

struct BarDownloadResult {
  std::size_t added = 0;
  Time first, last;  // open times of the file's first and last bar
  std::vector<std::string> warnings;
};

// Calls `progress` after each page with the number of bars added so far and the time of the newest one. Throws Failure. The pages
// that were received stay in the file.
BarDownloadResult download_bars(HistoryClient& history, const BarDownload& download,
                                const std::function<void(std::size_t, Time)>& progress);

}  // namespace tally
