// The factory that creates the Binance spot adapter from a broker's configuration.
#pragma once

#include <filesystem>
#include <memory>

#include "venues/binance_spot/settings.hpp"
#include "venues/broker.hpp"
#include "files/yaml_section.hpp"

namespace tally {

// Paths in `section` are relative to `folder`. `products` has the broker's symbols, and `defined` the account's definitions.
// Throws ProfileError, also for an unusable key file.
std::unique_ptr<BrokerAdapter> make_binance(YamlSection section, const std::filesystem::path& folder,
                                            std::vector<BinanceProduct> products, std::vector<ProductDefined> defined);

}  // namespace tally
