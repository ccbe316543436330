// A broker process: its data directory, record, adapter, and the server for the account's node. The directory has the layout of a
// simulated venue's (node/venue/venue_process.hpp), so `tally venue audit` can check it.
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
    std::string listen;  // HOST:PORT of this machine; empty: the configured address
    bool live = false;   // false: a dry run, which sends no orders
    std::string by;      // the authorizing operator, needed once for each directory
    std::string reason;
    std::function<void(const OrderCommanded&, const std::string& request_text)> would_send;  // receives each order of a dry run
    std::function<void(std::span<const BarObserved>)> bars_shown{};               // receives the bars that arrive from a feed
    std::function<std::optional<HistoryReply>(const BarQuery&)> other_history{};  // fallback source of historical bars
    bool own_user_only = false;  // refuses the machine's other users, except root
  };

  // Reads the record, listens, and starts the adapter. Throws Failure if the directory or the address is in use, if the
  // configuration does not match the record, or if live trading is not authorized.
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

// Opens the record without a server or a connection, to record an operator's decision. Throws Failure if the process is running.
void at_desk(const DataDirectory& data, const BrokerConfig& config, BrokerAdapter& adapter,
             const std::function<void(BrokerDesk&)>& act);

// Returns the status of the running process, or reads it from the record of a stopped one. Throws Failure if there is neither.
BrokerStatus standing_of(const DataDirectory& data);
// Returns nothing if no process is serving the directory. Throws Unreachable if one does not respond.
std::optional<BrokerStatus> standing_of_running(const DataDirectory& data);

// Returns the sender name (BrokerTermsReported::sender) of a process that listens on this address of this machine.
std::string broker_sender_at(const std::string& address);

}  // namespace tally
