// The cluster's status and metrics, as this node sees them. Stateless and thread-safe.
#pragma once

#include <boost/json/object.hpp>
#include <vector>

#include "node/core/metric_family.hpp"

namespace tally {

class AccountDirectory;
class AddressBook;
class CertificateWatch;
class ClusterAccounts;
class Fitness;
class PeerClocks;
class PeerLinks;
class RocksDbJournal;
namespace cluster {
class CafTransport;
}

struct ClusterView {
  const AddressBook& book;
  const cluster::CafTransport& transport;
  const RocksDbJournal& journal;
  const ClusterAccounts& accounts;
  const AccountDirectory& directory;
  const Fitness& fitness;
  const PeerClocks& clocks;
  const PeerLinks& links;
  const CertificateWatch* certificates = nullptr;

  boost::json::object status() const;
  boost::json::object leaders() const;  // the last known leader of each account
  std::vector<MetricFamilyOf> metrics() const;
};

}  // namespace tally
