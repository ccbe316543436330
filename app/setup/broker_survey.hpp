// The state of a brokerage account before Tallystick takes it over. The survey only reads.
#pragma once

#include <map>

#include "app/backtest/config_broker.hpp"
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
  std::map<ProductId, SurveyedHolding> holdings{};  // of the configured products
  std::vector<std::string> other_holdings{};        // symbols
  backtest::BrokerSection terms{};
};

// For an external adapter, which it starts, or the built-in Binance adapter. Throws Failure and ProfileError.
BrokerSurvey survey_broker(const BrokerConfig& config);

}  // namespace tally
