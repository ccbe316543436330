// The supervisor of one account's broker process on one node. Thread-safe.
//
// Invariants
// - The process runs only while this node is the account's leader.
// - It sends orders to a real account only if the journal holds an approval.
// - A restored copy of an account connects to no broker until an operator has confirmed that the original has stopped.
// - The journal has a fingerprint of the keys that each copy of the account has used, and never the keys.
// - A pinned session (FIX without a sequence reset) runs only on the node that the journal assigns it to.
// - Any other session starts with an empty broker journal if another process has served the account since it last ran here.
#pragma once

#include "app/service/broker_outage.hpp"
#include "app/service/broker_setup.hpp"
#include "app/service/key_check.hpp"
#include "app/service/supervised_process.hpp"
#include "node/account/service_hooks.hpp"
#include "node/broker/broker_authorization.hpp"
#include "node/broker/broker_status.hpp"
#include "node/config/read_service_settings.hpp"
#include "node/core/control/port_reservation.hpp"

namespace tally {

class BrokerSupervisor {
 public:
  struct Condition {
    bool leads = false;
    SupervisedProcess::Status process{};
    std::string unready{};               // why this node is not ready to trade
    std::string pinning_description{};   // describes which node a pinned session runs on
    bool is_pinned_elsewhere = false;    // the session is pinned to another node
    std::string start_blocker{};         // why the journal's state forbids starting the process here
    bool is_broker_unreachable = false;  // the node is unready because it cannot reach the broker
    bool may_affect_all_nodes = false;   // other nodes may have the same fault
    std::string outdated_adapter{};
    bool shares_keys = false;  // as in BrokerAuthorization
  };

  BrokerSupervisor(const DataDirectory& data, Symbol account);

  void configure(const Profile& profile);
  // Called before this node starts to lead the account. Chooses the broker process's address, which locate_service() reads.
  void lead(const Journal& journal, ServiceHooks::NodeKind kind);
  void attach(AccountNode* node);  // pass null when the node stops
  // Starts or stops the process according to the journal and the current leadership.
  Condition update(const Journal& journal, const std::function<bool()>& leads);
  void restart_if_hung();
  // Makes a cluster node unready if its process stays disconnected, because another node may have valid keys or a network.
  void check_connection();
  // Restarts the process with an empty broker journal, as after a failover. A pinned FIX session keeps its journal.
  void rotate_broker_journal();
  KeyMarks keys_in_use() const;
  bool shares_keys() const;  // false unless this node leads

  // Operator requests, which need an attached node. They throw Failure. A result of false means that nothing had to change.
  BrokerStatus status() const;
  bool set_live(bool live, OperatorId by, const std::string& reason);
  // `is_gone` states that the machine of an earlier copy can never use its keys again.
  bool confirm(OperatorId by, const std::string& reason, bool is_gone = false);
  // Stops the process, lets `change` write to the broker journal, and starts the process again.
  void amend(const std::function<void(const BrokerConfig&, BrokerAdapter&, BrokerDesk&)>& change);

 private:
  using Clock = std::chrono::steady_clock;

  // These need mutex_.
  Condition reconcile_process(const Journal& journal);
  Condition condition(const Journal& journal) const;
  ProcessPlan process_plan(const Condition& state) const;
  BrokerConnectionAssigned assignment_to_this_node(OperatorId by, const std::string& reason) const;
  bool sync_session_assignment();
  std::optional<BrokerKeysAssigned> keys_of_this_copy(OperatorId by) const;
  void record_new_keys();
  void require_broker() const;
  void commit_and_apply(Message message, std::unique_lock<std::mutex>& lock);

  void prepare_broker_journal();

  const DataDirectory data_;
  const Symbol account_;
  const ServiceDirectory directory_;
  std::mutex request_mutex_;  // one operator's change at a time
  mutable std::mutex mutex_;
  Profile profile_;
  BrokerSetup setup_;
  KeyMarks key_fingerprints_;
  std::string session_store_;  // a random id of this node's storage, to which a FIX session can be pinned
  BrokerAuthorization authorization_;
  const Journal* journal_ = nullptr;  // set while this node leads
  ServiceHooks::NodeKind node_kind_ = ServiceHooks::NodeKind::standalone;
  AccountNode* node_ = nullptr;
  std::optional<PortReservation> port_;
  bool broker_journal_is_stale_ = false;
  bool amending_ = false;
  std::string failure_;  // makes this node unready for a while, also after it has stopped leading
  Clock::time_point failed_at_, assigned_at_, keys_recorded_at_, responded_at_;
  BrokerOutage outage_;
  SupervisedProcess process_;  // last, because its thread uses the others
};

}  // namespace tally
