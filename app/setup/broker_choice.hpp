// The broker and the products that a user names for a new account, and the broker file that follows from them.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "app/setup/builtin_binance.hpp"
#include "node/broker/broker_config.hpp"

namespace tally {

inline constexpr const char* broker_choices = "alpaca, binance, binance-builtin, bybit, coinbase, ibkr, kraken, okx";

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
  void choose_bars(std::int64_t strategy_bar_ns);  // keeps an interval that the broker file specifies
  void set(const std::string& assignment);         // KEY=VALUE, for the adapter's `settings`

  // The results of a search at the broker.
  void set_symbol(std::size_t product, const std::string& symbol) { products_.at(product).symbol = symbol; }
  void set_currency(const std::string& currency) { file_[kind()]["currency"] = currency; }

  const std::string& venue() const { return venue_; }
  bool is_preset() const { return !preset_.empty(); }  // false for a broker file
  const std::string& default_products() const { return default_products_; }
  // The key file that the broker file names, if it exists.
  const std::optional<std::filesystem::path>& key_file() const { return key_file_; }
  const std::vector<BrokerProduct>& products() const { return products_; }
  std::string adapter() const;  // the name of an installed adapter; empty if it uses none
  std::string currency() const;
  std::string file_text() const;
  const std::string& feed_interval() const { return feed_interval_; }  // empty if the adapter delivers the bars
  std::string feed_file_text() const { return binance_ ? binance_->feed_file_text(products_, feed_interval_) : ""; }
  BrokerConfig config(const std::filesystem::path& folder) const;  // without lots and ticks

 private:
  void load_file(const std::filesystem::path& file);
  const char* kind() const { return binance_ ? "binance" : "external"; }  // also the name of its section

  YAML::Node file_;
  std::string venue_;
  std::string preset_;                       // the bundled adapter; empty with a broker file
  std::optional<BinanceAddresses> binance_;  // only with the built-in adapter
  std::string feed_interval_;
  bool chose_bars_ = false;  // the key `bars` is not from the user's file
  std::string default_products_;
  std::optional<std::filesystem::path> key_file_;
  std::vector<BrokerProduct> products_;
};

}  // namespace tally
