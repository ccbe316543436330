// Builds the broker.yaml of a new account from the answers to `tally init`, starting from a preset or from the user's own file.
#include "app/setup/broker_choice.hpp"

#include <algorithm>
#include <iterator>
#include <sstream>

#include "files/yaml_document.hpp"
#include "market/bars/timeframe.hpp"
#include "node/core/failure.hpp"

namespace tally {
namespace {

constexpr const char* own_key_file = "broker.key";
constexpr const char* fix_setup_hint =
    "a FIX broker reports neither its cash nor its lot sizes, so you must write the profile. Follow docs/reference/init.md#fix";

bool has_paper_accounts(const std::string& broker) { return broker != "coinbase" && broker != "kraken"; }

// BTC/USDT becomes BTC-USDT, and the perpetual BTC/USDT:USDT becomes BTC-USDT-PERP.
std::string product_name_of(const std::string& symbol) {
  if (symbol.find('/') == std::string::npos) return symbol;
  std::string name = symbol.substr(0, symbol.find(':'));
  std::ranges::replace(name, '/', '-');
  return name.size() < symbol.size() ? name + "-PERP" : name;
}

std::string ccxt_quote_currency(const std::string& symbol) {
  const std::size_t slash = symbol.find('/');
  if (slash == std::string::npos) throw BadRequest("'" + symbol + "' is not a pair. Write it like BTC/USDT");
  return symbol.substr(0, symbol.find(':', slash)).substr(slash + 1);
}

}  // namespace

std::vector<std::string> list_items(std::string list) {
  std::ranges::replace(list, ',', ' ');
  std::istringstream words(list);
  return {std::istream_iterator<std::string>(words), std::istream_iterator<std::string>()};
}

std::vector<BrokerProduct> products_named(const std::string& list, bool ccxt_symbols) {
  std::vector<BrokerProduct> products;
  for (const std::string& item : list_items(list)) {
    const std::size_t equals = item.find('=');
    BrokerProduct product;
    product.symbol = equals == std::string::npos ? item : item.substr(equals + 1);
    if (ccxt_symbols && product.symbol.find('/') == std::string::npos) std::ranges::replace(product.symbol, '-', '/');
    if (equals == 0 || product.symbol.empty()) throw BadRequest("'" + item + "' is incomplete. Write SYMBOL or NAME=SYMBOL");
    product.defined.product = ProductId(equals == std::string::npos ? product_name_of(product.symbol) : item.substr(0, equals));
    for (const BrokerProduct& other : products)
      if (other.symbol == product.symbol || other.defined.product == product.defined.product)
        throw BadRequest("'" + item + "' is listed twice");
    products.push_back(std::move(product));
  }
  if (products.empty()) throw BadRequest("name at least one product");
  return products;
}

BrokerChoice::BrokerChoice(const std::string& name) : venue_(name) {
  if (name == "fix") throw BadRequest(fix_setup_hint);
  if (std::ranges::count(list_items(broker_choices), name) == 0) {
    if (std::error_code unreadable; !std::filesystem::is_regular_file(name, unreadable))
      throw BadRequest("unknown broker '" + name + "'. Choose none, " + broker_choices + ", or a broker file");
    load_file(name);
    return;
  }
  if (name != "ibkr") default_products_ = name == "alpaca" ? "SPY" : has_paper_accounts(name) ? "BTC/USDT" : "BTC/USD";
  if (name == builtin_binance_choice) {
    binance_.emplace(false);
    file_["broker"] = venue_ = kind();
    file_[kind()]["keyFile"] = own_key_file;
    file_[kind()]["selfTrade"] = "expire_taker";
    return;
  }
  preset_ = name == "alpaca" || name == "ibkr" ? name : "ccxt";
  file_["broker"] = "external";
  YAML::Node external = file_["external"];
  external["adapter"] = preset_;
  external["currency"] = "USD";
  external["keyFile"] = own_key_file;
  external["pollMs"] = name == "kraken" ? "5000" : preset_ == "ccxt" ? "1000" : "2000";  // within their rate limits
  if (preset_ != "alpaca") external["orderWindowMs"] = "15000";
  if (preset_ == "ibkr") external["timeoutMs"] = "60000";  // a lookup may need several lists, five seconds apart
  if (preset_ == "ccxt") external["settings"]["exchange"] = name;
}

void BrokerChoice::load_file(const std::filesystem::path& file) {
  file_ = yaml_root(yaml_text_of(file), file.string());
  YamlSection top(file.string(), "", file_);
  const auto broker = top.value<std::string>("broker");
  if (broker == "fix") throw BadRequest(fix_setup_hint);
  if (broker != "external") top.refuse("broker", "must be external. For the built-in Binance adapter, choose binance-builtin");
  venue_ = top.has("venue") ? std::string(top.value<VenueId>("venue").text()) : "broker";
  if (top.has("products"))
    for (YamlSection& product : top.list("products")) {
      default_products_.append(default_products_.empty() ? "" : ",").append(product.value<std::string>("product"));
      if (product.has("symbol")) default_products_.append("=").append(product.value<std::string>("symbol"));
    }
  const std::filesystem::path folder = std::filesystem::absolute(file).parent_path();
  YamlSection external = top.section("external");
  external.value<std::string>("currency");  // required
  if (external.has("keyFile")) {
    if (const auto named = folder / external.value<std::string>("keyFile"); std::filesystem::exists(named)) key_file_ = named;
    file_["external"]["keyFile"] = own_key_file;
  }
  if (external.has("command")) {  // make paths absolute, because the command will run in the data directory
    auto command = external.value<std::vector<std::string>>("command");
    for (std::string& word : command) {
      if (&word == &command.front() && word.find('/') == std::string::npos) continue;  // it is on the PATH
      if (std::error_code no_path; std::filesystem::is_regular_file(folder / word, no_path))
        word = (folder / word).lexically_normal().string();
    }
    file_["external"]["command"] = command;
  }
  file_.SetStyle(YAML::EmitterStyle::Block);  // so that a user can append a key
  file_["external"].SetStyle(YAML::EmitterStyle::Block);
  for (const char* key : {"venue", "account", "listen", "dataDirectory", "products"}) file_.remove(key);
}

void BrokerChoice::choose_real_money(bool real) {
  if (binance_) file_[kind()]["hosts"] = binance_.emplace(real).broker_hosts();
  if (preset_.empty()) return;
  if (!real && !has_paper_accounts(venue_))
    throw BadRequest(venue_ + " has no paper accounts. Choose real, which starts as a dry run, or another broker");
  set(preset_ != "ccxt" ? (real ? "paper=false" : "paper=true") : real ? "environment=live" : "environment=demo");
}

void BrokerChoice::choose_products(const std::string& list) {
  const bool are_pairs = preset_ == "ccxt" || binance_;
  products_ = products_named(list, are_pairs);
  if (!are_pairs) return;
  const std::string quote = ccxt_quote_currency(products_.front().symbol);
  if (std::ranges::any_of(products_, [&](const BrokerProduct& product) { return ccxt_quote_currency(product.symbol) != quote; }))
    throw BadRequest("all pairs must be quoted in one currency, which becomes the account's");
  file_[kind()]["currency"] = quote;
  if (!binance_) return;
  for (BrokerProduct& product : products_) {
    if (product.symbol.find(':') != std::string::npos)
      throw BadRequest("the built-in adapter trades only spot markets. For " + product.symbol + ", choose the broker binance");
    std::erase(product.symbol, '/');
  }
}

void BrokerChoice::choose_bars(std::int64_t strategy_bar_ns) {
  if (binance_) {  // this adapter has no quotes, so only short bars keep the marks fresh
    feed_interval_ = strategy_bar_ns % bars::bar_length_of("1m") == 0 ? "1m" : "1s";
    return;
  }
  if (chose_bars_) file_["external"].remove("bars");
  chose_bars_ = !file_["external"]["bars"];
  for (const char* interval : {"1d", "1h", "15m", "5m", "1m", "1s"})
    if (!file_["external"]["bars"] && strategy_bar_ns % bars::bar_length_of(interval) == 0) file_["external"]["bars"] = interval;
}

void BrokerChoice::set(const std::string& assignment) {
  const std::size_t equals = assignment.find('=');
  if (equals == 0 || equals == std::string::npos) throw BadRequest("--setting: write '" + assignment + "' as KEY=VALUE");
  const std::string key = assignment.substr(0, equals), value = assignment.substr(equals + 1);
  if (binance_) {
    binance_->set(key, value);
    file_[kind()]["hosts"] = binance_->broker_hosts();
  } else {
    file_[kind()]["settings"][key] = value;
  }
}

std::string BrokerChoice::adapter() const { return file_[kind()]["adapter"].as<std::string>(""); }

std::string BrokerChoice::currency() const { return file_[kind()]["currency"].as<std::string>(); }

std::string BrokerChoice::file_text() const {
  return "# The connection to the broker. See docs/reference/brokers-" + std::string(kind()) + ".md.\n" + YAML::Dump(file_) +
         '\n';
}

BrokerConfig BrokerChoice::config(const std::filesystem::path& folder) const {
  YamlSection top("the broker file", "", file_);
  BrokerConfig config{kind(), VenueId(venue_), {}, {}, products_, 0, {}, folder, top.section(kind())};
  if (top.has("simulated")) config.traits.simulated = top.value<bool>("simulated");
  return config;
}

}  // namespace tally
