// The adapter of Binance spot from a broker's configuration.
#pragma once

#include <filesystem>
#include <memory>

#include "venues/binance_spot/settings.hpp"
#include "venues/broker.hpp"
#include "files/yaml_section.hpp"

namespace tally {

// `section`: the adapter's own; `folder`: what it names is relative to it. `products` as the venue calls them, and `defined` as
// the account does. Throws ProfileError, also where the key's file is none that may be used.
std::unique_ptr<BrokerAdapter> make_binance(YamlSection section, const std::filesystem::path& folder,
                                            std::vector<BinanceProduct> products, std::vector<ProductDefined> defined);

}  // namespace tally
