// What a broker's process is told before it starts: one YAML file. What all brokers share is read here; the section that is named
// as the broker is its adapter's own, and read beside its line in adapters.cpp.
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
  ProductDefined defined;     // as the account calls it
  std::string symbol;         // as the broker does
  bool lacks_margin = false;  // the account's profile is known, and defines the product without `margin`
};

struct BrokerConfig {
  std::string broker;  // "fix", "binance": the adapter, and its section
  VenueId venue;       // as the profile's venue section calls it
  AccountId account;   // the only one that is served
  std::string listen;  // HOST:PORT of this machine, for the account's node
  std::vector<BrokerProduct> products;
  std::uint64_t disk_reserve_mb = 512;   // below this, orders that open are refused
  std::filesystem::path data_directory;  // this broker's own; empty: the file does not say it
  std::filesystem::path folder;          // of the file: what else it names is relative to it
  YamlSection settings;                  // of the adapter; whoever reads it ends with finish()
  VenueTraits traits{};                  // the keys simulated, allowShort and allowCredit
};

// Throws ProfileError: one line, file:line:column and what to do about it.
BrokerConfig read_broker_config(const std::filesystem::path& file);
BrokerConfig read_broker_config_text(const std::string& text, const std::filesystem::path& file);
// For the file that a profile names in service.broker. It may omit venue, account, listen and products.
BrokerConfig read_broker_config(const std::filesystem::path& file, const Profile& profile);
BrokerConfig read_broker_config_text(const std::string& text, const std::filesystem::path& file, const Profile& profile);

std::vector<ProductDefined> products_of(const BrokerConfig& config);

// The adapter's own traits combined with the file's. Either one can declare a paper account, or rule out shorts or credit.
VenueTraits traits_of(const BrokerConfig& config, const VenueTraits& of_adapter);

}  // namespace tally
