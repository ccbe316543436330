// In which words a person says which option or future is meant, and the rule that they make: those of `tally resolve` and of a
// role that a configuration binds to an underlying.
#pragma once

#include <cstdint>
#include <stdexcept>
#include <string>

namespace tally::instruments {
struct FutureRule;
struct OptionRule;
}  // namespace tally::instruments

namespace tally {

// An empty text, or -1, says nothing.
struct ContractOptions {
  // of options
  std::string right, rank, strike, delta, distance_max, expiry = "nearest";
  std::string spread_max, quoted_min, greeks_min;
  std::int64_t quote_age_s_max = -1, underlying_age_s_max = -1;
  std::size_t expiries = 1;
  bool one_sided = false;
  // of futures
  std::string roll, held;
  std::int64_t behind = 0;
  // of both
  std::string ties, open_interest_min, volume_min;
  std::size_t contracts = 1;
};
using ContractWords = ContractOptions;  // released name

// `word` is the one that is wrong, as the command line has it: "max-spread".
struct ContractWordError : std::runtime_error {
  ContractWordError(std::string of, const std::string& why) : std::runtime_error(why), word(std::move(of)) {}
  std::string word;
};

// One of rank, strike and delta must be there. `universe`: the chain has greeks and no quotes. Throw ContractWordError.
instruments::OptionRule option_rule_of(const ContractOptions& words, bool universe);
instruments::FutureRule future_rule_of(const ContractOptions& words);

// What was said, for a person: "right=put rank=otm:1 expiry=monthly,roll:5".
std::string option_text(const ContractOptions& words);
std::string future_text(const ContractOptions& words);

}  // namespace tally
