// The registry of broker adapters, with a factory for each kind.
#include "app/broker/adapters.hpp"

#include "venues/fix/fix_adapter.hpp"
#include "messages/nearest_name.hpp"
#include "node/broker/make_binance.hpp"
#include "node/broker/read_binance_settings.hpp"
#include "node/broker/read_fix_settings.hpp"
#include "node/broker/external/external_adapter.hpp"
#include "venues/binance_spot/networks.hpp"

namespace tally {
namespace {

std::unique_ptr<BrokerAdapter> make_fix(const BrokerConfig& config, const std::filesystem::path& directory) {
  std::vector<FixSymbol> symbols;
  for (const BrokerProduct& product : config.products) symbols.push_back({product.defined.product, product.symbol});
  return std::make_unique<FixAdapter>(read_fix_settings(config.settings, config.folder), std::move(symbols), directory);
}

std::optional<std::string> repair_fix(BrokerAdapter& adapter, const SessionRepair& request, BrokerDesk& desk) {
  const SequenceRepair repair{request.next_in, request.next_out, request.drop_copy, request.by, request.reason};
  return dynamic_cast<FixAdapter&>(adapter).repair(repair, desk);
}

std::unique_ptr<BrokerAdapter> make_binance_spot(const BrokerConfig& config, const std::filesystem::path&) {
  if (config.traits.simulated && is_production_network(read_binance_settings(config.settings).hosts))
    throw ProfileError(
        "the configuration sets simulated: true, but binance.hosts.apiHost is the real exchange. Remove `simulated`, "
        "or use the hosts of the test network");
  std::vector<BinanceProduct> products;
  for (const BrokerProduct& product : config.products) products.push_back({product.defined.product, product.symbol});
  return make_binance(config.settings, config.folder, std::move(products), products_of(config));
}

std::unique_ptr<BrokerAdapter> make_external(const BrokerConfig& config, const std::filesystem::path&) {
  return std::make_unique<ExternalAdapter>(read_external_settings(config), config.products);
}

}  // namespace

const std::vector<BrokerKind>& broker_kinds() {
  static const std::vector<BrokerKind> all{
      {"fix", "Connect to a broker or exchange over FIX 4.4", make_fix, repair_fix},
      {"binance", "Binance spot", make_binance_spot},
      {"external", "Connect through ccxt, Alpaca, Interactive Brokers or an adapter of your own", make_external},
  };
  return all;
}

const BrokerKind& broker_kind(const std::string& name) {
  std::vector<std::string_view> names;
  for (const BrokerKind& kind : broker_kinds()) {
    if (kind.name == name) return kind;
    names.push_back(kind.name);
  }
  const std::string suggestion(nearest_name(name, names));
  throw ProfileError(
      "unknown broker adapter '" + name + "'" +
      (suggestion.empty() ? ". Run `tally broker --help` for the names." : ". Did you mean '" + suggestion + "'?"));
}

std::unique_ptr<BrokerAdapter> make_adapter(const BrokerConfig& config, const std::filesystem::path& directory) {
  return broker_kind(config.broker).make(config, directory);
}

}  // namespace tally
