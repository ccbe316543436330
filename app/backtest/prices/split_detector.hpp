// Checks price jumps between two bars that no corporate action explains, because an unlisted split would be traded as a crash or
// a rally. An evident split is refused, and any other jump gets a warning.
#pragma once

#include "app/backtest/config/config.hpp"

namespace tally::backtest {

// Returns the times of the corporate actions that can explain a jump, by product.
std::map<ProductId, std::vector<Time>> explained_jumps_of(const Config& config);

// Whether a price file has corporate action columns. Reads only the beginning of the file.
bool lists_actions(const BarSource& bars);

class SplitDetector {
 public:
  // Warnings go to the source's message callback, TableOptions::say.
  SplitDetector(const Config& config, const BarSource& source, std::vector<Time> explained);

  bool is_jump(Price previous_close, Price open) const {
    const auto before = static_cast<double>(previous_close.units()), after = static_cast<double>(open.units());
    return before >= after * factor_ || after >= before * factor_;
  }
  // `previous_at` is when the bar before `bar` closed.
  void see(Price previous_close, Time previous_at, const BarObserved& bar) {
    if (is_jump(previous_close, bar.open)) [[unlikely]]
      warn(previous_close, previous_at, bar);
  }

 private:
  void warn(Price previous_close, Time previous_at, const BarObserved& bar);

  std::function<void(const std::string&)> print_warning_;
  double factor_ = 0;
  int warnings_left_ = 5;
  bool knows_actions_ = false;  // the user or the file's columns state which actions the prices include
  Time from_;                   // the run's start; earlier jumps are not traded, and so are ignored
  std::vector<Time> explained_;
};

}  // namespace tally::backtest
