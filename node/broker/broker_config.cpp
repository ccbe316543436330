#include "node/broker/broker_config.hpp"

#include <algorithm>
#include <set>

#include "files/yaml_document.hpp"
#include "node/core/control/line_socket.hpp"
#include "node/config/profile.hpp"
#include "node/config/read_accounting.hpp"

namespace tally {
namespace {

BrokerProduct read_product(YamlSection section) {
  BrokerProduct product;
  product.defined.product = section.value<ProductId>("product");
  product.symbol = section.value<std::string>("symbol");
  product.defined.lot = section.value<Quantity>("lot");
  product.defined.tick = section.value<Price>("tick");
  section.value<std::string>("multiplier");  // required
  read_multiplier(section, product.defined);
  if (section.has("negativePrices")) product.defined.negative_prices = section.value<bool>("negativePrices");
  section.finish();
  if (product.defined.product.empty()) section.refuse("product", "must not be empty");
  if (product.symbol.empty()) section.refuse("symbol", "must not be empty");
  if (product.defined.lot <= Quantity{}) section.refuse("lot", "must be greater than zero");
  if (product.defined.tick <= Price{}) section.refuse("tick", "must be greater than zero");
  return product;
}

std::vector<BrokerProduct> read_products(YamlSection& top) {
  std::vector<BrokerProduct> products;
  std::set<ProductId> names;
  std::set<std::string> symbols;
  for (YamlSection& section : top.list("products")) {
    products.push_back(read_product(section));
    if (!names.insert(products.back().defined.product).second) section.refuse("product", "is defined twice");
    if (!symbols.insert(products.back().symbol).second) section.refuse("symbol", "is already used by another product");
  }
  if (products.empty()) top.refuse("products", "must name at least one product");
  return products;
}

// The connection between the account's node and this process carries orders and is not encrypted, so it must use loopback.
void check_listen(const YamlSection& top, const std::string& listen) {
  try {
    if (!is_loopback(listen))
      top.refuse("listen",
                 "must be a loopback address, because the connection carries orders and is not encrypted. For a remote node, "
                 "use a TLS tunnel such as stunnel");
  } catch (const SocketError& error) {
    top.refuse("listen", error.what());
  }
}

// The file's own entry for a product takes precedence.
void add_profile_products(const Profile& profile, std::vector<BrokerProduct>& products) {
  for (const ProductDefined& defined : profile.products) {
    auto listed = std::ranges::find(products, defined.product, [](const BrokerProduct& one) { return one.defined.product; });
    if (listed == products.end()) {
      const auto symbol = profile.symbols.find(defined.product);
      listed = products.insert(listed,
                               {defined, symbol == profile.symbols.end() ? std::string(defined.product.text()) : symbol->second});
    }
    listed->lacks_margin = !defined.margin;
  }
}

BrokerConfig broker_config_of(const std::string& text, const std::filesystem::path& file, const Profile* profile) {
  YamlSection top(file.string(), "", yaml_root(text, file.string()));
  const auto broker = top.value<std::string>("broker");
  const auto inherits = [&](std::string_view key) { return profile && !top.has(key); };
  BrokerConfig config{broker,
                      inherits("venue") ? profile->venue.venue : top.value<VenueId>("venue"),
                      inherits("account") ? profile->account.account : top.value<AccountId>("account"),
                      inherits("listen") ? "127.0.0.1:0" : top.value<std::string>("listen"),
                      inherits("products") ? std::vector<BrokerProduct>() : read_products(top),
                      512,
                      {},
                      file.parent_path(),
                      top.section(broker)};
  if (top.has("dataDirectory")) config.data_directory = config.folder / top.value<std::string>("dataDirectory");
  if (top.has("diskReserveMb")) config.disk_reserve_mb = top.value<std::uint64_t>("diskReserveMb");
  if (top.has("simulated")) config.traits.simulated = top.value<bool>("simulated");
  if (top.has("allowShort")) config.traits.allows_short = top.value<bool>("allowShort");
  if (top.has("allowCredit")) config.traits.allows_credit = top.value<bool>("allowCredit");
  top.finish();
  if (config.venue.empty()) top.refuse("venue", "must not be empty");
  if (config.account.empty()) top.refuse("account", "must not be empty");
  check_listen(top, config.listen);
  if (profile) add_profile_products(*profile, config.products);
  return config;
}

}  // namespace

BrokerConfig read_broker_config_text(const std::string& text, const std::filesystem::path& file) {
  return broker_config_of(text, file, nullptr);
}

BrokerConfig read_broker_config_text(const std::string& text, const std::filesystem::path& file, const Profile& profile) {
  return broker_config_of(text, file, &profile);
}

BrokerConfig read_broker_config(const std::filesystem::path& file, const Profile& profile) {
  return broker_config_of(yaml_text_of(file), file, &profile);
}

BrokerConfig read_broker_config(const std::filesystem::path& file) { return read_broker_config_text(yaml_text_of(file), file); }

VenueTraits traits_of(const BrokerConfig& config, const VenueTraits& of_adapter) {
  return {config.traits.simulated || of_adapter.simulated, config.traits.allows_short && of_adapter.allows_short,
          config.traits.allows_credit && of_adapter.allows_credit};
}

std::vector<ProductDefined> products_of(const BrokerConfig& config) {
  std::vector<ProductDefined> products;
  for (const BrokerProduct& product : config.products) products.push_back(product.defined);
  return products;
}

}  // namespace tally
