// One account's configuration on one node. Every node follows the bundle in the journal, unpacks it, and watches its local files.
// The leader also validates, applies and records the changes (docs/internals/decisions/0054-one-configuration.md).
//
//   tally config apply, API --+
//                             +--> proposal --> the leader: validate --> take effect --> BundleRecorded --> every node unpacks it
//   edit of a local file -----+
//
// Invariants
//   atomic    a version is recorded only after it has taken effect. If either step fails, the account restarts from the journal
//   ordered   a proposal names the version that it was made from, and is refused if another one is in force
//   threads   the account's owner calls start(), serve() and stop(), because an AccountNode must end on the thread that built it
#pragma once

#include <array>
#include <future>
#include <mutex>

#include "node/account/bundle/bundle_folder.hpp"
#include "node/account/bundle/config_views.hpp"
#include "node/account/bundle/local_files.hpp"
#include "node/core/control/control_server.hpp"
#include "node/core/health.hpp"
#include "node/core/worker.hpp"

namespace tally {

class AccountNode;
class ServiceHooks;
struct CheckedBundle;
struct NodeHealth;

// The operations of AccountConfiguration::run. The last two take this node's local files first, and then go to the account.
inline constexpr std::array configuration_operations{"config_read", "config_apply", "strategy_reload", "model_adopt"};

class AccountConfiguration {
 public:
  struct Ports {
    DataDirectory data{};
    Symbol account{};
    std::shared_ptr<Journal> journal{};
    std::function<AccountNode&(Profile)> build{};
    std::function<void()> tear_down{};
    std::function<void()> wake{};  // asks the owner to call serve(); none: the caller is the owner

    // The rest is optional.
    std::optional<std::filesystem::path> named_profile{};  // never in a cluster, where it could override a later version
    std::function<bool()> may_record{};                    // false: the first bundle must not be recorded yet
    std::function<bool()> has_entries{};                   // false on a witness
    const ServiceHooks* service = nullptr;
    bool starts_with_edits = true;
    ControlServer::Operation to_leader{};  // leads to run_as_leader() if is_for_leader(), and otherwise to the account
    std::string node{};                    // empty outside a cluster
    FoundingProfile founding{};
  };

  explicit AccountConfiguration(Ports ports);
  ~AccountConfiguration();

  // Builds the account from the version in force and this node's edits. Outside a cluster, an invalid profile throws.
  void start();
  // Applies the change that is waiting, if any. Throws only if the account is no longer running.
  void serve();
  void stop();  // before the owner ends the account

  void start_watching();
  void stop_watching();

  // These throw Failure.
  boost::json::object run(const boost::json::object& request);
  boost::json::object run_as_leader(const boost::json::object& request);
  static bool is_for_leader(std::string_view operation) { return operation == "config_read" || operation == "config_propose"; }

  // Adds the local files that differ from the version in force.
  void report_to(NodeHealth& health) const;
  // Makes the account's strategy operations show the files' own names, and refused edits.
  void annotate(ControlServer::Operations& operations);
  void annotate_strategies(boost::json::object& response) const;

 private:
  struct Proposal {
    Bundle bundle{};
    BundleRecorded record{};  // without version, files and changes
    std::uint64_t base = 0;
    bool dry_run = false;
  };
  struct Problem {
    std::string code{};
    std::string text{};
    std::string remedy{};
    Time since{};
  };
  struct Trial {
    std::optional<Message> to_approve{};  // the command that needs a second operator, in the requester's name
    std::vector<BundleChange> effective{};
  };
  static constexpr const char* unused_named_profile = "--profile";  // a key of problems_
  using Lock = std::unique_lock<std::recursive_mutex>;

  // account_configuration.cpp
  bool in_cluster() const { return !ports_.node.empty(); }
  bool may_record() const { return !ports_.may_record || ports_.may_record(); }
  std::pair<Bundle, BundleLog> current();
  void follow();
  Profile profile_in(const std::filesystem::path& folder) const;
  CheckedBundle checked(Bundle bundle, const Bundle& base);
  void check_with_broker(const Bundle& base, const CheckedBundle& next, bool contacts_broker);
  void activate(const Bundle& bundle);
  NamedAtStart named_at_start(const NamedProfile& named) const;
  void report_unused_named_profile();
  bool start_with_edits(const LocalFiles::Selection& selects, bool is_checked);
  void start_without_bundle();
  void record_start();
  BundleRecorded file_record() const;

  // configuration_changes.cpp
  ConfigResult propose(const boost::json::object& request);
  ConfigResult commit(const CheckedBundle& next, BundleRecorded record, bool dry_run);
  Trial try_commands(const Profile& profile, const BundleRecorded& record);
  void take_effect(const CheckedBundle& next, const BundleRecorded& record, bool reloads);
  void store(const Bundle& bundle);
  void submit(std::vector<Message> messages);
  BundleRecorded numbered(BundleRecorded record, const Bundle& bundle) const;
  void conclude_request();

  // configuration_watch.cpp
  void watch();
  void look(bool at_once);
  std::set<std::string> survey();
  void report_pending(const LocalEdit& edit);
  void look_at_strategy(const std::string& name);
  void offer_first_version();
  void accept(const LocalEdit& edit);
  void report(const std::string& subject, ProblemCode code, const std::string& text, const std::string& remedy);
  void report_refused(const std::string& name, const std::string& why);

  // configuration_requests.cpp
  boost::json::object ask_leader(const boost::json::object& request);
  ConfigResult send(const Proposal& proposal, const Bundle& base);
  void await_version(std::uint64_t version);
  void catch_up();
  ConfigResult apply(const boost::json::object& request);
  Bundle uploaded(const boost::json::object& request, std::vector<std::string>& notes);
  void share_model(const boost::json::object& request);

  const Ports ports_;
  AccountNode* node_ = nullptr;  // the owner's; null while the account does not run here

  std::timed_mutex proposing_;  // one proposal at a time
  std::recursive_mutex looking_;
  std::string stamps_seen_;
  std::chrono::steady_clock::time_point settled_at_;
  std::string stamps_taken_;

  mutable std::recursive_mutex mutex_;  // over all that follows. It is never held while waiting for the account or the leader.
  BundleLog log_;
  Bundle bundle_;  // in force
  BundleFolder folder_;
  LocalFiles local_;
  std::uint64_t published_ = 0;
  bool leads_ = false;
  bool serves_ = false;                  // the start is complete
  std::optional<LocalEdit> unrecorded_;  // the account has started with it
  std::packaged_task<ConfigResult()> waiting_;
  std::map<std::string, Problem> problems_;  // by file; the empty name is for the bundle as a whole
  std::vector<DifferingFile> differing_;
  Worker watcher_;
};

}  // namespace tally
