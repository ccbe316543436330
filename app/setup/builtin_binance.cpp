// Support for the built-in Binance adapter in `tally init`: its hosts, its feed configuration, and a read of the account's
// balances.
#include "app/setup/builtin_binance.hpp"

#include <boost/json.hpp>

#include "files/wall_time.hpp"
#include "node/broker/read_binance_key.hpp"
#include "node/broker/read_binance_settings.hpp"
#include "node/core/failure.hpp"
#include "venues/binance_spot/connection.hpp"
#include "venues/binance_spot/instrument.hpp"
#include "venues/binance_spot/networks.hpp"

namespace tally {
namespace {

boost::json::value binance_result(const BinanceSettings& settings, const binance_spot::HttpRequest& request,
                                  const std::string& subject) {
  auto reply =
      binance_spot::read_body(binance_spot::fetch(settings.hosts, request, settings.rules.connect_within_ms), wall_time());
  if (!reply.good()) throw Failure(subject + ": " + reply.text.substr(0, reply.text.find_last_not_of('.') + 1));
  return std::move(reply.result);
}

boost::json::value binance_account(const BinanceSettings& settings, const binance_spot::ApiKey& key) {
  const auto time = binance_result(settings, binance_spot::http({binance_spot::Call::time}, {}, {}), settings.hosts.rest_host);
  const binance_spot::Stamp stamp{time.at("serverTime").to_number<std::int64_t>(), settings.rules.recv_window_ms};
  return binance_result(settings, binance_spot::http({binance_spot::Call::account}, key, stamp), "the API key");
}

// The non-zero balances, by asset.
std::map<std::string, Money> binance_balances(const boost::json::value& account) {
  std::map<std::string, Money> balances;
  for (const auto& [asset, total] : binance_spot::read_balances(account))
    if (total != Money{}) balances[asset] = total;
  return balances;
}

}  // namespace

BinanceAddresses::BinanceAddresses(bool real_money)
    : values_{{"apiHost", real_money ? "ws-api.binance.com" : "ws-api.testnet.binance.vision"},
              {"restHost", real_money ? "api.binance.com" : "testnet.binance.vision"},
              {"streamHost", real_money ? "data-stream.binance.vision" : "stream.testnet.binance.vision"},
              {"apiPort", "443"},
              {"restPort", "443"},
              {"streamPort", "443"},
              {"caFile", ""}} {}

void BinanceAddresses::set(const std::string& key, const std::string& value) {
  if (!values_.contains(key)) {
    std::string valid_keys;
    for (const auto& entry : values_) valid_keys.append(valid_keys.empty() ? "" : ", ").append(entry.first);
    throw BadRequest("--setting: unknown key '" + key + "'. Choose from " + valid_keys);
  }
  values_[key] = key == "caFile" && !value.empty() ? std::filesystem::absolute(value).string() : value;
}

YAML::Node BinanceAddresses::section_of(std::initializer_list<const char*> keys) const {
  YAML::Node section;
  for (const char* key : keys) section[key] = values_.at(key);
  return section;
}

YAML::Node BinanceAddresses::broker_hosts() const { return section_of({"apiHost", "apiPort", "restHost", "restPort", "caFile"}); }

std::string BinanceAddresses::feed_file_text(const std::vector<BrokerProduct>& products, const std::string& interval) const {
  YAML::Node file;
  file["venue"] = "binance";
  file["endpoints"] = section_of({"streamHost", "streamPort", "restHost", "restPort", "caFile"});
  for (const BrokerProduct& product : products) {
    YAML::Node row;
    row.SetStyle(YAML::EmitterStyle::Flow);
    row["product"] = std::string(product.defined.product.text());
    row["symbol"] = product.symbol;
    row["bars"] = interval;
    for (const char* stream : {"trades", "quotes", "depth"}) row[stream] = false;
    file["products"].push_back(row);
  }
  return "# The prices of the account. See docs/reference/market-data.md.\n" + YAML::Dump(file) +
         "\ntape: {directory: tape/binance, syncMs: 10, segmentMb: 64, diskReserveMb: 512, compressAfterHours: 1, keepDays: "
         "none, "
         "keepMb: 4096}\n";
}

BrokerSurvey survey_builtin_binance(const BrokerConfig& config) {
  const BinanceSettings settings = read_binance_settings(config.settings);
  const auto account = binance_account(settings, read_binance_key(config.folder / settings.key_file));
  auto balances = binance_balances(account);
  BrokerSurvey survey{is_test_network(settings.hosts), balances[settings.currency]};
  survey.terms = {.simulated = survey.simulated, .allow_short = false, .allow_credit = false, .quotes = false};
  balances.erase(settings.currency);
  for (const BrokerProduct& product : config.products) {
    const std::string& symbol = product.symbol;
    const auto listed = binance_result(settings, binance_spot::http(binance_spot::instrument(symbol), {}, {}), symbol);
    const auto instrument = binance_spot::read_instrument(listed, symbol);
    survey.terms.of(product.defined.product).set_order_size_limits(binance_spot::report_of(instrument, {}, {}, {}));
    survey.terms.of(product.defined.product).fee_rate = binance_spot::read_fee_rate(account);
    const auto held = balances.extract(instrument.base);
    if (!held) continue;
    const auto ticker = binance_result(settings, {"GET", "/api/v3/ticker/price?symbol=" + symbol, ""}, symbol);
    const Price price = Price::parse(std::string(ticker.at("price").as_string()));
    const Quantity quantity = Quantity::parse(held.mapped().text());
    survey.holdings[product.defined.product] = {quantity, price};
  }
  for (const auto& other : balances) survey.other_holdings.push_back(other.first);
  return survey;
}

}  // namespace tally
