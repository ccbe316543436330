// One account's configuration on one node. A bundle is one version of it: the profile and the files that it references. Every
// node reads the bundle from the journal, unpacks it, and watches its local files. The leader also validates, applies and records
// changes (docs/internals/decisions/0054-one-configuration.md).
//
//   tally config apply, API --+
//                             +--> proposal --> the leader: validate --> take effect --> BundleRecorded --> every node unpacks it
//   edit of a local file -----+
//
// Invariants
//   atomic    a version is recorded only after it has taken effect. If either step fails, the account restarts from the journal
//   ordered   a proposal names the version that it was made from, and is refused if another one is in force
//   threads   one owner thread calls start(), serve() and stop(), as the thread that built an AccountNode must destroy it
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

// The operations of AccountConfiguration::run. The last two first pick up this node's local files, and are then forwarded to the
// account.
inline constexpr std::array configuration_operations{"config_read", "config_apply", "strategy_reload", "model_adopt"};

class AccountConfiguration {
 public:
  struct Ports {
    DataDirectory data{};
    Symbol account{};
    std::shared_ptr<Journal> journal{};
    std::function<AccountNode&(Profile)> build{};  // starts the account with this profile
    std::function<void()> tear_down{};             // stops it
    std::function<void()> wake{};                  // makes the owner thread call serve(). If unset, the caller is the owner

    // The rest is optional.
    // The --profile file. Never set in a cluster, where it could override a later version.
    std::optional<std::filesystem::path> named_profile{};
    bool may_record = true;               // false: the first bundle must not be recorded yet
    std::function<bool()> has_entries{};  // false on a witness node, which stores no entries
    const ServiceHooks* service = nullptr;
    bool starts_with_edits = true;
    ControlServer::Operation to_leader{};  // forwards to run_as_leader() if is_for_leader(), and otherwise to the account
    std::string node{};                    // empty outside a cluster
    FoundingProfile founding{};
  };

  explicit AccountConfiguration(Ports ports);
  ~AccountConfiguration();

  // Builds the account from the version in force and this node's edits. Outside a cluster, an invalid profile throws.
  void start();
  // Applies the change that is waiting, if any. Throws only if the account is no longer running.
  void serve();
  void stop();  // call before destroying the account

  void start_watching();
  void stop_watching();

  // These throw Failure.
  boost::json::object run(const boost::json::object& request);
  boost::json::object run_as_leader(const boost::json::object& request);
  static bool is_for_leader(std::string_view operation) { return operation == "config_read" || operation == "config_propose"; }

  // Adds the local files that differ from the version in force.
  void report_to(NodeHealth& health) const;
  // Wraps the strategy operations, so that their responses show refused edits and the original file names instead of unpacked
  // paths.
  void annotate(ControlServer::Operations& operations);
  void annotate_strategies(boost::json::object& response) const;

 private:
  struct Proposal {
    Bundle bundle{};
    BundleRecorded record{};  // without version, files and changes
    std::uint64_t base = 0;
    bool dry_run = false;
    bool sets_up_alerts = false;  // it comes from the console's form, which takes no API token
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
  void scan_local_files(bool at_once);
  std::set<std::string> compare_local_files();
  void report_pending(const LocalEdit& edit);
  void propose_strategy_edit(const std::string& name);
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
  AccountNode* node_ = nullptr;  // used by the owner thread only, null while the account is not running here

  std::timed_mutex proposing_;  // one proposal at a time
  std::recursive_mutex scan_mutex_;
  std::string stamps_seen_;                           // fingerprint of the local files at the last scan
  std::chrono::steady_clock::time_point settled_at_;  // when that fingerprint counts as stable
  std::string stamps_taken_;                          // the last fingerprint that was processed

  mutable std::recursive_mutex mutex_;  // guards the members below. Never held while waiting for the account or the leader
  BundleLog log_;
  Bundle bundle_;  // the active version
  BundleFolder folder_;
  LocalFiles local_;
  std::uint64_t published_ = 0;
  bool leads_ = false;
  bool serves_ = false;                  // the start is complete
  std::optional<LocalEdit> unrecorded_;  // an edit that the account started with, and that is not journaled yet
  std::packaged_task<ConfigResult()> waiting_;
  std::map<std::string, Problem> problems_;  // by file; the empty name is for the bundle as a whole
  std::vector<DifferingFile> differing_;
  Worker watcher_;
};

}  // namespace tally
