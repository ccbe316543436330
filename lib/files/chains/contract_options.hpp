// User-supplied settings that select an option or futures contract, and their conversion to resolver rules. Shared by
// `tally resolve` and by configurations that bind a strategy role to an underlying.
#pragma once

#include <cstdint>
#include <stdexcept>
#include <string>

namespace tally::instruments {
struct FutureRule;
struct OptionRule;
}  // namespace tally::instruments

namespace tally {

// An empty string or -1 means that the setting is not specified.
struct ContractOptions {
  // options only
  std::string right, rank, strike, delta, distance_max, expiry = "nearest";
  std::string spread_max, quoted_min, greeks_min;
  std::int64_t quote_age_s_max = -1, underlying_age_s_max = -1;
  std::size_t expiries = 1;
  bool one_sided = false;
  // futures only
  std::string roll, held;
  std::int64_t behind = 0;  // selects the Nth contract after the front month
  // options and futures
  std::string ties, open_interest_min, volume_min;
  std::size_t contracts = 1;
};

// Invalid setting. `word` is its command-line name, such as "max-spread".
struct ContractWordError : std::runtime_error {
  ContractWordError(std::string of, const std::string& why) : std::runtime_error(why), word(std::move(of)) {}
  std::string word;
};

// Both throw ContractWordError. An option needs one of rank, strike and delta. Set `greeks_only` if the chain has no quotes.
instruments::OptionRule option_rule_of(const ContractOptions& options, bool greeks_only);
instruments::FutureRule future_rule_of(const ContractOptions& options);

// The settings as display text: "right=put rank=otm:1 expiry=monthly,roll:5".
std::string option_text(const ContractOptions& options);
std::string future_text(const ContractOptions& options);

}  // namespace tally
