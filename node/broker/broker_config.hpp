// The YAML configuration of a broker process. This file reads the common keys. Each adapter reads the section of its own name.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "files/yaml_section.hpp"
#include "messages/configuration.hpp"
#include "venues/venue_traits.hpp"

namespace tally {

struct Profile;

struct BrokerProduct {
  ProductDefined defined;     // the account's definition
  std::string symbol;         // the broker's name for it
  bool lacks_margin = false;  // the account's profile is known, and defines the product without `margin`
};

struct BrokerConfig {
  std::string broker;  // names the adapter and its YAML section, such as "fix" or "binance"
  VenueId venue;       // must match the profile's venue section
  AccountId account;   // the only account that may log in
  std::string listen;  // the local HOST:PORT to which the account's node connects
  std::vector<BrokerProduct> products;
  std::uint64_t disk_reserve_mb = 512;   // entry orders are refused if free disk space falls below this
  std::filesystem::path data_directory;  // empty if the file does not specify one
  std::filesystem::path folder;          // the base of the file's relative paths
  YamlSection settings;                  // the adapter's section; its reader must call finish()
  VenueTraits traits{};                  // the keys simulated, allowShort and allowCredit
};

// Throws ProfileError with the position in the file and the remedy.
BrokerConfig read_broker_config(const std::filesystem::path& file);
BrokerConfig read_broker_config_text(const std::string& text, const std::filesystem::path& file);
// These read the file that a profile names in service.broker. That file may omit venue, account, listen and products.
BrokerConfig read_broker_config(const std::filesystem::path& file, const Profile& profile);
BrokerConfig read_broker_config_text(const std::string& text, const std::filesystem::path& file, const Profile& profile);

std::vector<ProductDefined> products_of(const BrokerConfig& config);

// The adapter's own traits combined with the file's. Either one can declare a paper account, or rule out shorts or credit.
VenueTraits traits_of(const BrokerConfig& config, const VenueTraits& of_adapter);

}  // namespace tally
