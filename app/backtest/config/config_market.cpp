#include "app/backtest/config/config_market.hpp"

#include <algorithm>

#include "app/backtest/config/untrusted_files.hpp"
#include "files/text_lines.hpp"
#include "node/config/check_costs.hpp"
#include "node/config/read_accounting.hpp"
#include "node/config/read_venue_models.hpp"

namespace tally::backtest {
namespace {

VenueModelsConfigured& models_of(Config& config) {
  auto& models = config.profile.venue_models;
  if (!models) models.emplace().venue = config.profile.venue.venue;
  return *models;
}

BookSource read_book(YamlSection& section, const Config& config) {
  BookSource book;
  book.product = section.value<ProductId>("product");
  const std::string name(book.product.text());
  const BarSource* bars = config.bars_of(book.product);
  if (!bars) section.refuse("product", "the 'bars' section does not list '" + name + "'");
  for (const BookSource& other : config.books)
    if (other.product == book.product) section.refuse("product", "'" + name + "' is listed twice");
  if (section.has("depth") + section.has("quotes") + section.has("generate") != 1)
    section.refuse("product", "'" + name + "' needs exactly one of 'depth', 'quotes' and 'generate'");
  for (const auto& [key, file] : {std::pair{"depth", &book.depth}, {"quotes", &book.quotes}, {"trades", &book.trades}})
    if (section.has(key)) *file = file_beside(config, section.value<std::string>(key)).string();
  if (section.has("generate")) {
    if (!bars->file.empty()) section.refuse("generate", "requires synthetic bars, but '" + name + "' reads its bars from a file");
    if (!book.trades.empty()) section.refuse("trades", "cannot be combined with 'generate', which creates its own trades");
    YamlSection generate = section.section("generate");
    book.generated = true;
    if (generate.has("seed")) book.seed = generate.value<std::uint64_t>("seed");
    generate.finish();
  }
  section.finish();
  return book;
}

// As a profile's; what it says of netting holds for all products alike.
void read_product(YamlSection& section, Profile& profile) {
  const ProductDefined& first = profile.products.front();
  ProductDefined product;
  product.product = section.value<ProductId>("product");
  product.lot = section.value<Quantity>("lot");
  product.tick = section.value<Price>("tick");
  product.minimum_unit = profile.account.minimum_unit;
  product.netting_window_ms = first.netting_window_ms;
  product.mid_wait_ms = first.mid_wait_ms;
  product.mid_age_ms_max = first.mid_age_ms_max;
  product.dedupe_ttl_days = first.dedupe_ttl_days;
  product.negative_prices = section.has("negativePrices") && section.value<bool>("negativePrices");
  if (product.product.empty()) section.refuse("product", "must not be empty");
  if (product.lot <= Quantity{}) section.refuse("lot", "must be greater than zero");
  if (product.tick <= Price{}) section.refuse("tick", "must be greater than zero");
  read_product_terms(section, product);
  section.finish();
  const auto same = std::ranges::find(profile.products, product.product, &ProductDefined::product);
  if (same == profile.products.end()) profile.products.push_back(product);
  else *same = product;
}

// Each key is optional and overrides the profile's value.
void read_costs(YamlSection section, VenueConfigured& venue) {
  for (const auto& [key, ratio] :
       {std::pair{"takerFee", &venue.taker_fee}, {"makerFee", &venue.maker_fee}, {"slippage", &venue.slippage}})
    if (section.has(key)) *ratio = section.value<Ratio>(key);
  for (const auto& [key, ticks] :
       {std::pair{"halfSpreadTicks", &venue.half_spread_ticks}, {"slippageTicks", &venue.slippage_ticks}}) {
    if (section.has(key)) *ticks = section.value<std::int64_t>(key);
    if (*ticks < 0) section.refuse(key, "must be at least 0");
  }
  if (section.has("perUnit") || section.has("perOrderMin") || section.has("perOrderShareMax")) read_commission(section, venue);
  section.finish();
  if (venue.slippage < Ratio{} || venue.slippage > Ratio::whole(1)) section.refuse("slippage", "must be between 0 and 1");
  check_fees(section, venue);
}

void read_account_keys(YamlSection section, AccountConfigured& account) {
  if (section.has("currency")) account.currency = section.value<std::string>("currency");
  if (account.currency.empty()) section.refuse("currency", "must not be empty");
  read_accounting_keys(section, account);
  section.finish();
}

void read_netting_window(YamlSection section, Profile& profile) {
  const auto window_ms = section.value<std::int64_t>("windowMs");
  if (window_ms < 0 || window_ms > ns_per_day / ns_per_ms) section.refuse("windowMs", "must be from 0 to 86400000");
  section.finish();
  for (ProductDefined& product : profile.products) product.netting_window_ms = window_ms;
}

// The profile's own currencies stay, unless the configuration lists them again.
void link_currencies(YamlSection& top, Profile& profile) {
  CurrencySettings currencies = read_currencies(top);
  for (const ProductDefined& product : profile.products)
    if (!product.rate_product.empty() && product.currency != profile.account.currency)
      currencies.try_emplace(product.currency,
                             CurrencySetting{product.rate_product, product.rate_inverted, product.minimum_unit});
  link_products(top, "products", profile.account.currency, currencies, profile.products);
}

void find_rate_series(const YamlSection& top, Config& config) {
  for (const BarSource& bars : config.bars) {
    const ProductDefined& product = *config.product(bars.product);
    if (product.currency.empty() || std::ranges::count(config.rates, product.currency, &RateSeries::currency) != 0) continue;
    const BarSource* rate = config.bars_of(product.rate_product);
    if (!rate)
      top.refuse("bars",
                 "must list '" + std::string(product.rate_product.text()) + "', which gives the rate of " + product.currency);
    config.rates.push_back({product.currency, static_cast<std::size_t>(rate - config.bars.data()), product.rate_inverted});
  }
}

}  // namespace

void read_products_and_costs(YamlSection& top, Config& config) {
  Profile& profile = config.profile;
  if (top.has("account")) read_account_keys(top.section("account"), profile.account);
  profile.account.awaits_postings = false;  // no broker posts interest in a backtest
  if (top.has("products"))
    for (YamlSection& section : top.list("products")) read_product(section, profile);
  link_currencies(top, profile);
  if (top.has("netting")) read_netting_window(top.section("netting"), profile);
  if (top.has("interest")) profile.account.interest.clear();
  read_interest(top, profile.account);
  if (top.has("fees")) profile.fees = read_fees(top);
  if (top.has("protection")) profile.protection = read_protection(top, OperatorId("backtest"));
  if (top.has("liquidation")) {
    config.liquidation = top.value<std::optional<Ratio>>("liquidation");
    if (config.liquidation && (*config.liquidation < Ratio{} || *config.liquidation >= Ratio::whole(1)))
      top.refuse("liquidation", "must be at least 0 and below 1, or none");
  }
  const Ratio fee_before = profile.venue.taker_fee;
  if (top.has("costs")) read_costs(top.section("costs"), config.profile.venue);
  if (!config.broker_terms || profile.venue.taker_fee == fee_before) return;
  for (ProductAtBroker& terms : config.broker_terms->products)  // a broker that charged this fee would report it
    if (terms.fee_rate) terms.fee_rate = profile.venue.taker_fee;
}

std::filesystem::path file_beside(const Config& config, const std::string& named) {
  if (!config.files_below.empty()) return file_below(config.files_below, named);
  const std::filesystem::path path(named);
  return path.is_absolute() ? path : (config.file.parent_path() / path).lexically_normal();
}

void read_market(YamlSection& top, Config& config) {
  find_rate_series(top, config);
  if (top.has("models")) {
    YamlSection section = top.section("models");
    config.profile.venue_models = read_venue_models(section, config.profile.venue.venue);
    section.finish();
    if (config.profile.venue_models) check_halts(section, "halts", *config.profile.venue_models, config.profile.products);
  }
  if (top.has("books"))
    for (YamlSection& section : top.list("books")) {
      config.books.push_back(read_book(section, config));
      models_of(config).books.push_back(config.books.back().product);
    }
  if (!top.has("latencies")) return;
  config.latencies = file_beside(config, top.value<std::string>("latencies")).string();
  VenueModelsConfigured& models = models_of(config);
  if (models.latency != LatencyModel::constant)
    top.refuse("latencies", "cannot be used, because the profile already sets a latency model");
  models.latency = LatencyModel::recorded;
  try {
    models.latencies_ns = read_latencies(config.latencies);
  } catch (const TextFileError& error) {
    top.refuse("latencies", error.what());
  }
}

}  // namespace tally::backtest
