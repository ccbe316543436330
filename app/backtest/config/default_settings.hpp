// The options of `tally backtest` that go into the default configuration, and their validation.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace tally::backtest {

// Values are as the user wrote them. An empty value means that the option was not given.
struct DefaultSettings {
  std::vector<std::string> facts;  // files of corporate actions
  std::string adjusted;            // which corporate actions the prices are already adjusted for
  std::string signals;             // a file that replaces the strategy
  std::string slots;               // one group over all products, instead of a subscription for each
  std::string fee_rate, commission, commission_min, commission_max;
  std::string management_fee, performance_fee;
  std::string tick, multiplier, margin;
  bool same_open = false;  // applies to the group of `slots`
  std::string capital{}, risk{}, slippage{};
  std::string signal_stamp{};                       // "open" or "end": which end of its bar a signal's timestamp marks
  std::string lookback{};                           // only for a Python strategy
  std::map<std::string, std::string> parameters{};  // only for a Python strategy, which declares no parameters
  bool program_has_stops = false;                   // see entries_have_stops()
  std::string lot{};
  std::string plan{}, deposit{}, withdraw{}, rebalance{};
  bool reinvest = false;  // false leaves the setting to the plan

  // The name of an option that is set and cannot amend a configuration file; null if there is none.
  const char* first_option_of_defaults() const;
};

// These return an option's value, or throw CommandFailed. The error names the option instead of a line of the configuration.
std::string number_option(const char* option, const std::string& text);
std::int64_t parse_integer_option(const char* option, const std::string& text, std::int64_t default_value, std::int64_t largest);
std::string risk_option(const std::string& text);
std::string slippage_option(const std::string& text);

}  // namespace tally::backtest
