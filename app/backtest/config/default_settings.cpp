// Validates the options of `tally backtest` that go into its generated default configuration.
#include "app/backtest/config/default_settings.hpp"

#include <charconv>

#include "app/exit_code.hpp"
#include "messages/decimal.hpp"

namespace tally::backtest {

// Returns the first given option that applies only to a generated configuration, or null.
const char* DefaultSettings::first_option_of_defaults() const {
  for (const auto& [option, value] : {std::pair{"--signals", &signals},
                                      {"--plan", &plan},
                                      {"--deposit", &deposit},
                                      {"--withdraw", &withdraw},
                                      {"--rebalance", &rebalance},
                                      {"--slots", &slots},
                                      {"--capital", &capital},
                                      {"--risk", &risk},
                                      {"--slippage", &slippage},
                                      {"--signal-stamp", &signal_stamp},
                                      {"--lookback", &lookback},
                                      {"--fee-rate", &fee_rate},
                                      {"--commission", &commission},
                                      {"--commission-min", &commission_min},
                                      {"--commission-max", &commission_max},
                                      {"--management-fee", &management_fee},
                                      {"--performance-fee", &performance_fee},
                                      {"--tick", &tick},
                                      {"--lot", &lot},
                                      {"--multiplier", &multiplier},
                                      {"--margin", &margin}})
    if (!value->empty()) return option;
  return same_open ? "--same-open" : reinvest ? "--reinvest" : nullptr;
}

std::string number_option(const char* option, const std::string& text) try {
  if (Ratio::parse(text) < Ratio{}) throw CommandFailed(exit_usage, std::string(option) + ": " + text + " must not be negative");
  return text;
} catch (const DecimalError& error) {
  throw CommandFailed(exit_usage, std::string(option) + ": " + error.what());
}

std::int64_t parse_integer_option(const char* option, const std::string& text, std::int64_t default_value, std::int64_t largest) {
  if (text.empty()) return default_value;
  std::int64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size() || number < 1 || number > largest)
    throw CommandFailed(exit_usage, std::string(option) + ": '" + text + "' must be a whole number from 1 to " +
                                        std::to_string(largest) + ", such as " + std::to_string(default_value));
  return number;
}

std::string risk_option(const std::string& text) {
  if (const Ratio risk = Ratio::parse(number_option("--risk", text)); risk == Ratio{} || risk > Ratio::whole(1))
    throw CommandFailed(exit_usage, "--risk: " + text + " must be above 0 and at most 1. Write 2 % as 0.02");
  return text;
}

std::string slippage_option(const std::string& text) {
  if (text.empty()) return "0";
  if (Ratio::parse(number_option("--slippage", text)) > Ratio::parse("0.1"))
    throw CommandFailed(exit_usage,
                        "--slippage: " + text + " must be a fraction of the price, at most 0.1. Write 5 basis points as 0.0005");
  return text;
}

}  // namespace tally::backtest
