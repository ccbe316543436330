// A broker as a process: its directory, its record, its adapter, and the door for the account's node. What lies in the directory
// is what a venue's holds (node/venue/venue_process.hpp), so that `tally venue audit` judges it, too.
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "node/broker/broker_config.hpp"
#include "node/broker/broker_status.hpp"
#include "node/config/data_directory.hpp"

namespace tally {

class BrokerProcess {
 public:
  struct Options {
    std::string listen;  // HOST:PORT of this machine; empty: as the configuration says
    bool live = false;   // orders leave; false: a dry run
    std::string by;      // who says so, needed once a directory
    std::string reason;
    std::function<void(const OrderCommanded&, const std::string& words)> would_send;  // in a dry run
    std::function<void(std::span<const BarObserved>)> bars_shown{};                   // those that came from a feed
    std::function<std::optional<HistoryReply>(const BarQuery&)> other_history{};      // used if the adapter has none
  };

  // Recovers, listens, and has the adapter connect. Throws Failure: busy, what the configuration or the record says, an address
  // that cannot be listened on, nobody's word that orders may leave.
  BrokerProcess(const DataDirectory& data, const BrokerConfig& config, std::unique_ptr<BrokerAdapter> adapter,
                const Options& options);
  ~BrokerProcess();
  BrokerProcess(const BrokerProcess&) = delete;
  BrokerProcess& operator=(const BrokerProcess&) = delete;

  std::string address() const;
  BrokerStatus standing() const;

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

// The desk alone, for a moment: neither door nor connection. For an operator's word that goes on record. Throws Failure: busy
// where the broker's process runs.
void at_desk(const DataDirectory& data, const BrokerConfig& config, BrokerAdapter& adapter,
             const std::function<void(BrokerDesk&)>& act);

// Asks the broker's process that runs on the directory, else reads what it left. Throws Failure where there is neither.
BrokerStatus standing_of(const DataDirectory& data);
// Returns nothing if no process is serving the directory. Throws Unreachable if one does not respond.
std::optional<BrokerStatus> standing_of_running(const DataDirectory& data);

// BrokerTermsReported::sender of a process that listens on this address of this machine.
std::string broker_sender_at(const std::string& address);

}  // namespace tally
