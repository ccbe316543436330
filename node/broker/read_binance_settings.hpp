// The section `binance` of a broker's configuration: cfg/brokers/binance.yaml is the documented example.
#pragma once

#include "venues/binance_spot/settings.hpp"
#include "files/yaml_section.hpp"

namespace tally {

// Leaves `products` empty, because that key is common to all brokers. Throws ProfileError, also for an unknown key.
BinanceSettings read_binance_settings(YamlSection section);

}  // namespace tally
