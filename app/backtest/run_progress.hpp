// The progress display of a backtest or a sweep. A short run prints nothing, unless the user asked for progress.
#pragma once

#include <chrono>
#include <functional>
#include <optional>

#include "app/job/progress.hpp"

namespace tally::backtest {

class RunProgress {
 public:
  using Clock = std::chrono::steady_clock;

  struct Options {
    std::FILE* out = stderr;
    bool terminal = false;   // show a progress bar after a second, instead of a line every ten seconds
    bool requested = false;  // --progress: no delay
    bool json = false;       // a program reads the output, so no lines are printed unless they are requested
  };

  // `total` is called only if progress is shown, because it may have to read files.
  RunProgress(Options options, std::function<std::size_t()> total, const char* unit, Clock::time_point now = Clock::now());

  void reached(std::size_t done, Clock::time_point now = Clock::now());
  void finish();

 private:
  Options options_;
  std::function<std::size_t()> count_total_;
  const char* unit_;
  Clock::time_point began_, printed_;
  std::size_t total_ = 0;
  std::optional<job::Progress> display_;
};

}  // namespace tally::backtest
