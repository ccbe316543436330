#include "node/cluster/certificates/expiry.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>

#include "files/time_text.hpp"
#include "node/cluster/certificates/authority.hpp"
#include "persistence/atomic_file.hpp"

namespace tally {

std::string CertificateExpiry::warning(const std::string& node) const {
  if (days_left >= warning_days) return "";
  const std::string subject = authority ? "the cluster's certificate authority" : "the certificate of node " + node;
  const std::string remaining =
      days_left == 0 ? "less than a day" : std::to_string(days_left) + (days_left == 1 ? " day" : " days");
  const std::string when =
      days_left < 0 ? " expired on " + iso_date(not_after) : " expires on " + iso_date(not_after) + ", in " + remaining;
  return subject + when + ". An expired certificate keeps a node from starting or connecting. " +
         (authority ? "Create a new authority with `tally certs init` and issue new certificates to all nodes"
                    : "Renew it with `tally certs rotate`");
}

std::vector<CertificateExpiry> certificate_expiries(const std::filesystem::path& directory, Time now) {
  std::vector<CertificateExpiry> expiries;
  if (directory.empty()) return expiries;
  for (const char* file : {cluster::node_file, cluster::authority_file}) {
    try {
      const cluster::CertificateFacts facts = cluster::facts_of(read_file(directory / file));
      const std::int64_t not_after_s = std::min(facts.not_after_s, INT64_MAX / ns_per_s);
      expiries.push_back({facts.authority, Time{not_after_s * ns_per_s}, days_left(facts, now.ns / ns_per_s)});
    } catch (const std::exception& error) {
      spdlog::debug("cannot check the expiry of {}: {}", file, error.what());
    }
  }
  return expiries;
}

}  // namespace tally
