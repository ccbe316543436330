#include "node/broker/make_binance.hpp"

#include "venues/binance_spot/adapter.hpp"
#include "node/broker/read_binance_key.hpp"
#include "node/broker/read_binance_settings.hpp"

namespace tally {

std::unique_ptr<BrokerAdapter> make_binance(YamlSection section, const std::filesystem::path& folder,
                                            std::vector<BinanceProduct> products, std::vector<ProductDefined> defined) {
  BinanceSettings settings = read_binance_settings(std::move(section));
  settings.products = std::move(products);
  if (!settings.hosts.ca_file.empty()) settings.hosts.ca_file = (folder / settings.hosts.ca_file).string();
  const std::filesystem::path key_file = folder / settings.key_file;
  try {
    return std::make_unique<BinanceSpot>(std::move(settings), read_binance_key(key_file), std::move(defined));
  } catch (const std::exception& error) {
    throw ProfileError(error.what());
  }
}

}  // namespace tally
