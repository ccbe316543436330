// The section `binance` of a broker's configuration: cfg/brokers/binance.yaml is the documented example.
#pragma once

#include "venues/binance_spot/settings.hpp"
#include "files/yaml_section.hpp"

namespace tally {

// Every key of BinanceSettings but `products`, which all brokers have, and no other. Throws ProfileError.
BinanceSettings read_binance_settings(YamlSection section);

}  // namespace tally
