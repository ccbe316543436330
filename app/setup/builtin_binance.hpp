// The setup of the built-in Binance adapter, which needs no Node.js. It delivers no bars, so the account also gets a feed.
#pragma once

#include "app/setup/broker_survey.hpp"

namespace tally {

inline constexpr const char* builtin_binance_choice = "binance-builtin";

class BinanceAddresses {
 public:
  explicit BinanceAddresses(bool real_money);  // true selects the production hosts, and false the testnet

  void set(const std::string& key, const std::string& value);  // throws BadRequest if the key is unknown
  YAML::Node broker_hosts() const;
  std::string feed_file_text(const std::vector<BrokerProduct>& products, const std::string& interval) const;

 private:
  YAML::Node section_of(std::initializer_list<const char*> keys) const;

  std::map<std::string, std::string> values_;
};

// Throws std::exception.
BrokerSurvey survey_builtin_binance(const BrokerConfig& config);

}  // namespace tally
