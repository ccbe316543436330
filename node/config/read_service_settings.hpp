// Reader of the profile's `service` section, and the paths and addresses that a node derives from it.
#pragma once

#include "node/config/data_directory.hpp"
#include "node/config/profile.hpp"

namespace tally {

// Reads the section if it exists. Call it after reading the clock, the venue and the feeds. If tallyd runs the broker process,
// the venue's address is a placeholder until locate_service() replaces it.
void read_service_settings(YamlSection& top, Profile& profile);

// The files that tallyd keeps for an account's child processes. They are local, and no backup needs them.
struct ServiceDirectory {
  ServiceDirectory(const DataDirectory& data, Symbol account) : path(data.path / "service" / account.text()) {}

  DataDirectory broker() const { return {path / "broker"}; }
  std::filesystem::path broker_address() const { return path / "address"; }

  std::filesystem::path path;
};

// Sets the address of this node's broker process, and the paths of its market data recordings (tapes).
void locate_service(Profile& profile, const DataDirectory& data);

}  // namespace tally
