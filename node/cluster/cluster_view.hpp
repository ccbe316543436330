// What people and machines are shown of a cluster, as this node sees it. No state of its own; from any thread.
#pragma once

#include <boost/json/object.hpp>
#include <vector>

#include "node/core/metric_family.hpp"

namespace tally {

class AddressBook;
class CertificateWatch;
class ClusterAccounts;
class CommonFormat;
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
  const CommonFormat& format;
  const Fitness& fitness;
  const PeerClocks& clocks;
  const PeerLinks& links;
  const CertificateWatch* certificates = nullptr;

  boost::json::object status() const;
  boost::json::object leaders() const;  // of each account: who leads it, as this node knows
  std::vector<MetricFamilyOf> metrics() const;
};

}  // namespace tally
