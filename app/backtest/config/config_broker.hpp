// A broker's trading terms, as listed in the `broker` section of a backtest configuration. `tally init` saves the same settings
// in the data directory, so that they are available without API keys and before the account's first start.
#pragma once

#include <filesystem>

#include "files/yaml_section.hpp"
#include "messages/message.hpp"

namespace tally::backtest {

inline constexpr const char* broker_terms_file = "broker-terms.yaml";

// The broker's terms for one product. A minimum or maximum of zero means no limit.
struct ProductAtBroker {
  ProductId product{};
  Quantity quantity_min{}, quantity_max{};
  Money notional_min{}, notional_max{};
  std::optional<Ratio> fee_rate{};  // unset if the broker does not report it
  bool sessions = false;            // the market has trading hours

  void set_order_size_limits(const InstrumentReported& reported);
};
BOOST_DESCRIBE_STRUCT(ProductAtBroker, (), (product, quantity_min, quantity_max, notional_min, notional_max, fee_rate, sessions))

struct BrokerSection {
  bool simulated = true;
  bool allow_short = true, allow_credit = true;
  bool quotes = true;
  bool asks = false;  // its quotes include the ask
  std::vector<ProductAtBroker> products{};

  ProductAtBroker& of(ProductId product);  // adds the product if it is missing
};
BOOST_DESCRIBE_STRUCT(BrokerSection, (), (simulated, allow_short, allow_credit, quotes, asks, products))

// An omitted key keeps its value in `broker`. Both readers throw ProfileError.
void read_broker_section(YamlSection section, BrokerSection& broker);
std::optional<BrokerSection> saved_broker_terms(const std::filesystem::path& data_directory);

std::string broker_terms_text(const BrokerSection& broker);

}  // namespace tally::backtest
