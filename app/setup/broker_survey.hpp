// The state of a brokerage account before Tallystick takes it over. The survey only reads.
#pragma once

#include <map>

#include "app/backtest/config/config_broker.hpp"
#include "node/broker/broker_config.hpp"

namespace tally {

struct SurveyedHolding {
  Quantity quantity{};
  std::optional<Price> price{};  // none if the broker offers no quote
  std::optional<Price> entry_price{};
};

struct BrokerSurvey {
  bool simulated = true;
  Money cash{};
  std::map<ProductId, SurveyedHolding> holdings{};  // configured products only
  std::vector<std::string> other_holdings{};        // symbols
  backtest::BrokerSection terms{};
  bool has_delayed_quotes = false;
};

// Reads the account through an external adapter, which it starts, or the built-in Binance adapter. Throws Failure or
// ProfileError.
BrokerSurvey survey_broker(const BrokerConfig& config);

}  // namespace tally
