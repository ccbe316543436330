// Reads the configuration that binds a strategy's role (its placeholder for a product) to a rule that selects a futures or
// options contract.
#include "node/config/contract_binding.hpp"

#include <algorithm>

#include "market/instrument_resolver/contract_rule.hpp"
#include "files/chains/future_chain_file.hpp"
#include "files/chains/holiday_file.hpp"
#include "files/yaml_section.hpp"
#include "node/config/read_accounting.hpp"

namespace tally {
namespace {

void read_contract_options(YamlSection& section, ContractOptions& options) {
  section.optional("right", options.right);
  section.optional("rank", options.rank);
  section.optional("strike", options.strike);
  section.optional("delta", options.delta);
  section.optional("maxDistance", options.distance_max);
  section.optional("expiry", options.expiry);
  section.optional("maxSpread", options.spread_max);
  section.optional("maxQuoteAge", options.quote_age_s_max);
  section.optional("maxUnderlyingAge", options.underlying_age_s_max);
  section.optional("oneSided", options.one_sided);
  section.optional("expectExpiries", options.expiries);
  section.optional("minQuoted", options.quoted_min);
  section.optional("minGreeks", options.greeks_min);
  section.optional("roll", options.roll);
  section.optional("behind", options.behind);
  section.optional("ties", options.ties);
  section.optional("minOpenInterest", options.open_interest_min);
  section.optional("minVolume", options.volume_min);
  section.optional("expectContracts", options.contracts);
}

void check_contract_options(const YamlSection& section, const ContractOptions& options) {
  if (options.right.empty() == options.roll.empty())
    section.refuse("underlying", "needs exactly one of roll (for futures) and right (for options)");
  if (!options.ties.empty() && options.ties != "lower" && options.ties != "higher" && options.ties != "reject")
    section.refuse("ties", "'" + options.ties + "' is not one of lower, higher, reject");
  if (options.behind < 0) section.refuse("behind", "must be at least 0");
  if (options.right.empty()) return;
  if (options.right != "call" && options.right != "put")
    section.refuse("right", "'" + options.right + "' is not one of call, put");
  if (!options.rank.empty() + !options.strike.empty() + !options.delta.empty() != 1)
    section.refuse("right", "needs exactly one of rank, strike and delta");
}

ProductDefined read_shared_product_terms(YamlSection& section, ProductDefined product) {
  product.lot = section.has("lot") ? section.value<Quantity>("lot") : Quantity::whole(1);
  product.tick = section.value<Price>("tick");
  section.value<std::string>("multiplier");  // required
  product.margin.reset();
  product.contract.reset();
  product.borrow_rate.reset();
  product.base_currency.clear();
  product.isin.clear();
  read_multiplier(section, product);
  if (section.has("margin")) product.margin = read_margin(section.section("margin"));
  product.negative_prices = section.has("negativePrices") && section.value<bool>("negativePrices");
  if (product.lot <= Quantity{}) section.refuse("lot", "must be greater than zero");
  if (product.tick <= Price{}) section.refuse("tick", "must be greater than zero");
  return product;
}

// Converts "10:30" to nanoseconds since midnight.
std::int64_t time_of_day(const YamlSection& section, std::string_view key, const std::string& text) {
  const auto digit = [&](std::size_t at) { return text[at] >= '0' && text[at] <= '9' ? text[at] - '0' : 99; };
  const std::int64_t hours = text.size() == 5 && text[2] == ':' ? digit(0) * 10 + digit(1) : 99;
  const std::int64_t minutes = hours < 24 ? digit(3) * 10 + digit(4) : 99;
  if (minutes >= 60) section.refuse(key, "'" + text + "' is not a time of day such as 10:30");
  return (hours * 60 + minutes) * 60 * ns_per_s;
}

// Converts a command-line option to its YAML key: "max-spread" becomes "maxSpread".
std::string key_of(const std::string& word) {
  std::string snake = word;
  std::replace(snake.begin(), snake.end(), '-', '_');
  return camel_case(snake);
}

}  // namespace

ContractBinding read_contract_binding(YamlSection& section, const std::string& role, const ProductDefined& defaults,
                                      const std::string& zone, const FindFile& find) {
  ContractBinding binding;
  binding.role = role;
  binding.underlying = section.value<ProductId>("underlying");
  if (binding.underlying.empty()) section.refuse("underlying", "must not be empty");
  read_contract_options(section, binding.words);
  check_contract_options(section, binding.words);
  binding.reads_underlying = binding.is_option();
  if (section.has("reads")) {
    const std::string reads = section.value<std::string>("reads");
    if (reads != "underlying" && reads != "contract")
      section.refuse("reads", "'" + reads + "' is not one of underlying, contract");
    if (reads == "contract" && binding.is_option()) section.refuse("reads", "must be underlying for options");
    binding.reads_underlying = reads == "underlying";
  }
  const auto file = [&](std::string_view key) { return find(section.value<std::string>(key)); };
  binding.files.chain = file("chain");
  if (binding.is_option()) {
    binding.files.underlying = file("underlyingBars");
    if (section.has("openInterest")) binding.files.open_interest = file("openInterest");
    if (section.has("trades")) binding.files.trades = file("trades");
  }
  if (section.has("holidays")) binding.holidays = file("holidays").string();
  if (section.has("market")) binding.market = section.value<std::string>("market");
  binding.zone = section.has("zone") ? section.value<std::string>("zone") : zone;
  binding.product = read_shared_product_terms(section, defaults);
  // The defaults differ because options are selected by the same day's quotes, and futures by the previous day's data.
  const std::string roll_at = section.has("rollAt") ? section.value<std::string>("rollAt")
                              : binding.is_option() ? "10:00"
                                                    : "00:00";
  binding.look_ns = time_of_day(section, "rollAt", roll_at);
  try {
    Zone{binding.zone};
    if (binding.is_option())
      option_rule_of(binding.words, false);
    else
      future_rule_of(binding.words);
  } catch (const ZoneError& error) {
    section.refuse("zone", error.what());
  } catch (const ContractWordError& error) {
    section.refuse(key_of(error.word), error.what());
  }
  return binding;
}

std::shared_ptr<const instruments::ContractRule> contract_rule_of(const ContractBinding& binding) {
  using namespace instruments;
  const std::string underlying(binding.underlying.text());
  const Zone zone(binding.zone);
  Holidays holidays = binding.holidays.empty() ? Holidays() : read_holidays(binding.holidays, binding.market);
  if (!binding.is_option())
    return std::make_shared<FutureContracts>(underlying, future_text(binding.words), future_rule_of(binding.words), zone,
                                             std::move(holidays), read_future_chains(binding.files.chain, underlying));
  const bool universe = is_universe(binding.files);
  return std::make_shared<OptionContracts>(underlying, option_text(binding.words), option_rule_of(binding.words, universe), zone,
                                           std::move(holidays), [files = binding.files, underlying, zone, universe](Time at) {
                                             return universe ? read_universe_chain(files, underlying, at, zone)
                                                             : read_minute_chain(files, underlying, at, zone);
                                           });
}

ProductDefined product_of(const ContractBinding& binding, ProductId contract) {
  ProductDefined product = binding.product;
  product.product = contract;
  return product;
}

}  // namespace tally
