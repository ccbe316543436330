// The broker and the products that a user names for a new account, and the broker file that follows from them.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "node/broker/broker_config.hpp"

namespace tally {

inline constexpr const char* broker_choices = "alpaca, binance, bybit, coinbase, kraken, okx";

// Parses a list of SYMBOL or NAME=SYMBOL, separated by commas or spaces. Throws BadRequest and NameError.
std::vector<BrokerProduct> products_named(const std::string& list, bool ccxt_symbols);
std::vector<std::string> list_items(std::string list);

// Its functions throw BadRequest and ProfileError.
class BrokerChoice {
 public:
  // One of `broker_choices`, or the broker file of an external adapter.
  explicit BrokerChoice(const std::string& name);

  void choose_real_money(bool real);
  void choose_products(const std::string& list);
  void choose_bars(std::int64_t strategy_bar_ns);  // unless the broker file has chosen them
  void set(const std::string& assignment);         // KEY=VALUE, for the adapter's `settings`

  const std::string& venue() const { return venue_; }
  const std::string& default_products() const { return default_products_; }
  const std::optional<std::filesystem::path>& key_file() const { return key_file_; }  // that the broker file names, if it exists
  const std::vector<BrokerProduct>& products() const { return products_; }
  std::string currency() const;
  std::string file_text() const;
  BrokerConfig config(const std::filesystem::path& folder) const;  // without lots and ticks

 private:
  void load_file(const std::filesystem::path& file);

  YAML::Node file_;
  std::string venue_;
  std::string preset_;  // the bundled adapter; empty with a broker file
  std::string default_products_;
  std::optional<std::filesystem::path> key_file_;
  std::vector<BrokerProduct> products_;
};

}  // namespace tally
