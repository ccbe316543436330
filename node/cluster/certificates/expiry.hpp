// The expiry of the two certificates that a node needs: its own and its authority's.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "messages/ids.hpp"

namespace tally {

struct CertificateExpiry {
  bool authority = false;
  Time not_after;
  std::int64_t days_left = 0;  // whole days; negative once it has expired

  const char* kind() const { return authority ? "authority" : "node"; }
  // Empty until the certificate is within warning_days of its expiry. `node` is the name of the node that uses it.
  std::string warning(const std::string& node) const;
};

// Reads the files on each call, because they can be replaced while the node runs. Leaves out a file that cannot be read.
std::vector<CertificateExpiry> certificate_expiries(const std::filesystem::path& directory, Time now);

}  // namespace tally
