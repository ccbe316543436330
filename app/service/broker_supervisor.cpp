// Runs one account's broker process while this node is the leader, and handles the operator's requests for it. A FIX session
// without a sequence reset is pinned to one node.
#include "app/service/broker_supervisor.hpp"

#include <spdlog/spdlog.h>

#include "app/broker/adapters.hpp"
#include "node/account/account_node.hpp"
#include "node/broker/broker_process.hpp"
#include "node/core/failure.hpp"
#include "node/core/fresh_key.hpp"
#include "node/core/worker_supervision.hpp"
#include "node/venue/venue_process.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/private_directory.hpp"

namespace tally {
namespace {

constexpr std::chrono::seconds record_again_after{2};
constexpr std::chrono::minutes broker_failure_cooldown{5};
constexpr std::chrono::seconds broker_silence_max{10};

}  // namespace

BrokerSupervisor::BrokerSupervisor(const DataDirectory& data, Symbol account)
    : data_(data),
      account_(account),
      directory_(data, account),
      process_("the broker process of " + std::string(account.text()),
               data.log().replace_filename(std::string(account.text()) + ".broker.log"), [this] { prepare_broker_journal(); }) {}

// A running process keeps its keys if their file becomes unreadable, so that it can still close positions.
void BrokerSupervisor::configure(const Profile& profile) {
  const BrokerSetup setup = profile.service.runs_broker() ? inspect_broker(data_, profile) : BrokerSetup{};
  const std::lock_guard lock(mutex_);
  profile_ = profile;
  if (setup.missing.empty() && setup.inputs != setup_.inputs) {
    key_fingerprints_ = profile.service.runs_broker() ? key_fingerprints(service_broker_config(data_, profile)) : KeyMarks{};
    failure_.clear();
    outage_ = {};
  }
  if (setup.missing.empty() || !process_.status().planned) setup_ = setup;
  setup_.missing = setup.missing;
  if (!profile.service.runs_broker() || !session_store_.empty()) return;
  make_private_directory(directory_.path);
  const std::filesystem::path file = directory_.path / "id";
  if (!std::filesystem::exists(file)) write_file_atomically(file, fresh_key().text());
  session_store_ = read_file(file);
}

// The broker process keeps its address across restarts, because an order with an unknown outcome is resolved sooner if it was
// sent from the same address.
void BrokerSupervisor::lead(const Journal& journal, ServiceHooks::NodeKind kind) {
  std::unique_lock lock(mutex_);
  if (profile_.service.runs_broker()) {
    const std::string previous = read_if_there(directory_.broker_address()).value_or("");
    if (!process_.status().planned && process_.status().pid == 0) port_.emplace(previous);
    if (port_->address() != previous) write_file_atomically(directory_.broker_address(), port_->address());
    authorization_.follow(journal, account_);
    broker_journal_is_stale_ =
        !authorization_.last_sender.empty() && authorization_.last_sender != broker_sender_at(port_->address());
    if (broker_journal_is_stale_) process_.plan(std::nullopt);
  }
  journal_ = &journal;
  node_kind_ = kind;
  reconcile_process(*journal_);
  lock.unlock();
  process_.wait_for_old_process_exit();
}

void BrokerSupervisor::attach(AccountNode* node) {
  const std::lock_guard lock(mutex_);
  node_ = node;
  responded_at_ = Clock::now();
}

BrokerSupervisor::Condition BrokerSupervisor::update(const Journal& journal, const std::function<bool()>& leads) {
  const std::lock_guard lock(mutex_);
  if (!leads()) journal_ = nullptr;
  return reconcile_process(journal);
}

BrokerSupervisor::Condition BrokerSupervisor::reconcile_process(const Journal& journal) {
  if (!profile_.service.runs_broker() || !journal_) process_.plan(std::nullopt);
  if (!profile_.service.runs_broker()) return {};
  authorization_.follow(journal, account_);
  if (const auto process = process_.status(); process.is_failing() && process.pid == 0) {
    failure_ = "the broker process keeps failing: " + process.last_failure;
    failed_at_ = Clock::now();
  } else if ((node_ && node_->venue_connected()) || Clock::now() - failed_at_ > broker_failure_cooldown) {
    failure_.clear();
  }
  record_new_keys();
  Condition state = condition(journal);
  const bool can_run = state.leads && port_ && state.start_blocker.empty() && (setup_.missing.empty() || state.process.planned);
  process_.plan(can_run && !amending_ && sync_session_assignment() ? std::optional(process_plan(state)) : std::nullopt);
  state.process = process_.status();
  return state;
}

BrokerSupervisor::Condition BrokerSupervisor::condition(const Journal& journal) const {
  Condition state{journal_ != nullptr, process_.status(), setup_.missing.empty() ? failure_ : setup_.missing};
  if (state.unready.empty()) {
    state.unready = outage_.unready(Clock::now());
    state.is_broker_unreachable = !state.unready.empty();
  }
  state.outdated_adapter = setup_.outdated_adapter;
  state.shares_keys =
      setup_.keys && authorization_.through > 0 && authorization_.shares_keys(*setup_.keys, journal.generation(account_));
  state.may_affect_all_nodes = setup_.missing.empty() && !state.unready.empty();
  const auto& assignment = authorization_.assignment;
  if (!profile_.service.simulated_broker && authorization_.is_unconfirmed_copy(journal, account_)) {
    state.start_blocker = "this account was restored or recovered, and its original may still be trading";
  } else if (setup_.is_pinned_session && assignment && !assignment->session_store.empty()) {
    state.pinning_description = "the FIX session stays on node " + assignment->node + ", because resetOnLogon is not set";
    state.is_pinned_elsewhere = assignment->session_store != session_store_;
    if (state.is_pinned_elsewhere) state.start_blocker = state.pinning_description;
  }
  return state;
}

ProcessPlan BrokerSupervisor::process_plan(const Condition& state) const {
  ProcessPlan plan{{"broker", "serve", "--data", data_.path.string(), "--account", std::string(account_.text())}, setup_.inputs};
  if (const auto& mode = authorization_.mode; authorization_.approves(profile_.venue.venue))
    plan.arguments.insert(plan.arguments.end(),
                          {"--approved=" + std::string(mode->venue.text()), "--by=" + std::string(mode->by.text())});
  if (state.shares_keys) plan.arguments.emplace_back("--shared-keys");
  return plan;
}

BrokerConnectionAssigned BrokerSupervisor::assignment_to_this_node(OperatorId by, const std::string& reason) const {
  return {journal_->generation(account_),
          node_->name(),
          setup_.is_pinned_session ? session_store_ : "",
          by,
          reason,
          node_->time().now()};
}

// Journals that the session is pinned to this node, or is no longer pinned. Returns false until the process may start.
bool BrokerSupervisor::sync_session_assignment() {
  const BrokerConnectionAssigned recorded = authorization_.assignment.value_or(BrokerConnectionAssigned{});
  const bool is_here = recorded.session_store == session_store_;
  if (node_ && !profile_.service.simulated_broker && Clock::now() - assigned_at_ > record_again_after &&
      (setup_.is_pinned_session ? !is_here || recorded.node != node_->name() : !recorded.session_store.empty())) {
    assigned_at_ = Clock::now();
    node_->node().submit(account_, {assignment_to_this_node({}, "")}, node_->name());
  }
  return is_here || !setup_.is_pinned_session;
}

// Empty if there are no keys.
std::optional<BrokerKeysAssigned> BrokerSupervisor::keys_of_this_copy(OperatorId by) const {
  if (!journal_ || !node_ || !setup_.keys) return std::nullopt;
  return BrokerKeysAssigned{journal_->generation(account_), *setup_.keys, by, node_->time().now()};
}

void BrokerSupervisor::record_new_keys() {
  const auto keys = keys_of_this_copy({});
  if (!keys || authorization_.key_holders.contains(keys->fingerprint) || Clock::now() - keys_recorded_at_ < record_again_after)
    return;
  keys_recorded_at_ = Clock::now();
  node_->node().submit(account_, {*keys}, node_->name());
}

// Moves the broker process's journal aside if it is stale, because the process would otherwise first replay all the bars that it
// missed. The previous journal is kept for troubleshooting.
void BrokerSupervisor::prepare_broker_journal() {
  const std::lock_guard lock(mutex_);
  const std::filesystem::path current = directory_.broker().path, previous = directory_.path / "broker.previous";
  const std::string venue = setup_.kind + ' ' + std::string(profile_.venue.venue.text());
  const std::optional<std::string> recorded = read_if_there(directory_.path / "venue");
  if (((broker_journal_is_stale_ && !setup_.is_pinned_session) || recorded.value_or(venue) != venue) &&
      std::filesystem::exists(current)) {
    std::filesystem::remove_all(previous);
    std::filesystem::rename(current, previous);
  }
  broker_journal_is_stale_ = false;
  if (recorded != venue) write_file_atomically(directory_.path / "venue", venue);
  std::filesystem::remove(venue_address_file(directory_.broker()));  // the new process recreates it
}

void BrokerSupervisor::restart_if_hung() {
  const int pid = process_.status().pid;
  {
    const std::lock_guard lock(mutex_);
    if (pid == 0 || !node_ || node_->venue_connected()) responded_at_ = Clock::now();
    if (Clock::now() - responded_at_ < broker_silence_max) return;
    responded_at_ = Clock::now();
  }
  try {
    standing_of_running(directory_.broker());
  } catch (const Unreachable&) {
    process_.kill_unresponsive(pid);
  }
}

void BrokerSupervisor::check_connection() {
  const int pid = process_.status().pid;
  std::unique_lock lock(mutex_);
  // A standalone node cannot fail over, and a FIX session is expected to be down outside its hours.
  if (node_kind_ == ServiceHooks::NodeKind::standalone || setup_.kind == "fix" || pid == 0) return;
  lock.unlock();
  try {
    if (const auto running = standing_of_running(directory_.broker()); running && process_.status().pid == pid) {
      lock.lock();
      outage_.observe(pid, running->connected, std::chrono::milliseconds(running->failing_ms.value_or(0)), running->why,
                      Clock::now());
    }
  } catch (const Failure& failure) {
    spdlog::debug("cannot check the connection to the broker: {}", failure.what());  // see restart_if_hung()
  }
}

void BrokerSupervisor::rotate_broker_journal() {
  const std::lock_guard one_request(request_mutex_);
  std::unique_lock lock(mutex_);
  if (!journal_ || setup_.is_pinned_session || !setup_.missing.empty()) return;
  broker_journal_is_stale_ = true;
  process_.plan(std::nullopt);
  lock.unlock();
  process_.wait_for_old_process_exit();
  lock.lock();
  if (journal_) reconcile_process(*journal_);
}

KeyMarks BrokerSupervisor::keys_in_use() const {
  const std::lock_guard lock(mutex_);
  return key_fingerprints_;
}

bool BrokerSupervisor::shares_keys() const {
  const std::lock_guard lock(mutex_);
  return journal_ && condition(*journal_).shares_keys;
}

void BrokerSupervisor::require_broker() const {
  if (!profile_.service.runs_broker())
    throw NotFound(
        "tallyd runs no broker process for this account, because its profile does not set service.broker. For a process "
        "that you start yourself, see docs/reference/brokers.md");
  if (!journal_ || !node_) throw TryAgain("NO_LEADER: the account is moving to another node. Try again");
}

BrokerStatus BrokerSupervisor::status() const {
  BrokerStatus stopped;
  {
    const std::lock_guard lock(mutex_);
    require_broker();
    const Condition state = condition(*journal_);
    stopped.venue = profile_.venue.venue.text();
    stopped.account = profile_.account.account;
    stopped.why = !state.start_blocker.empty() ? state.start_blocker
                  : !state.unready.empty()     ? state.unready
                                               : "the broker process is starting";
  }
  try {
    return standing_of_running(directory_.broker()).value_or(stopped);
  } catch (const Unreachable&) {
    stopped.why = "the broker process does not respond";
    return stopped;
  }
}

// Returns when the message is committed, and no process that predates it is running.
void BrokerSupervisor::commit_and_apply(Message message, std::unique_lock<std::mutex>& lock) {
  std::future<Outcome> outcome = node_->node().submit_for(account_, std::move(message), node_->name());
  lock.unlock();
  throw_if_not_recorded(outcome.get());
  lock.lock();
  if (journal_) reconcile_process(*journal_);
  lock.unlock();
  process_.wait_for_old_process_exit();
}

bool BrokerSupervisor::set_live(bool live, OperatorId by, const std::string& reason) {
  const std::lock_guard one_request(request_mutex_);
  const BrokerStatus running = status();
  std::unique_lock lock(mutex_);
  require_broker();
  const bool is_approved = authorization_.approves(profile_.venue.venue);
  if (running.live && !is_approved)
    throw Denied("this is a paper account, which has no dry run and needs no approval. To stop new entries, run `tally halt`");
  if (live == is_approved) return false;
  if (live && !running.connected)
    throw Denied("live trading can be approved only during a dry run that is connected to the broker: " + running.why +
                 ". Run `tally status` for the remedy");
  commit_and_apply(LiveModeSet{profile_.venue.venue, live, by, reason, node_->time().now()}, lock);
  return true;
}

// An account with a broker process of its own can find a second copy too.
bool BrokerSupervisor::confirm(OperatorId by, const std::string& reason, bool is_gone) {
  const std::lock_guard one_request(request_mutex_);
  std::unique_lock lock(mutex_);
  if (journal_) authorization_.follow(*journal_, account_);
  if (!journal_ || !node_ || !authorization_.has_second_copy) require_broker();
  const Condition state = condition(*journal_);
  const bool resumes = !state.start_blocker.empty() || authorization_.has_second_copy;
  const BrokerConnectionAssigned assignment = assignment_to_this_node(by, reason);
  const auto keys = is_gone && state.shares_keys ? keys_of_this_copy(by) : std::nullopt;
  if (keys) {
    commit_and_apply(*keys, lock);
    lock.lock();
    require_broker();
  }
  if (resumes) commit_and_apply(assignment, lock);
  return resumes || keys;
}

void BrokerSupervisor::amend(const std::function<void(const BrokerConfig&, BrokerAdapter&, BrokerDesk&)>& change) {
  const std::lock_guard one_request(request_mutex_);
  std::unique_lock lock(mutex_);
  require_broker();
  if (profile_.service.simulated_broker)
    throw Denied("the simulated broker settles all orders itself, so there is nothing to correct");
  if (const std::string why = condition(*journal_).start_blocker; !why.empty())
    throw Denied(why + ". Run `tally status` for the remedy");
  const BrokerConfig config = service_broker_config(data_, profile_);
  const auto adapter = make_adapter(config, config.data_directory);
  amending_ = true;
  process_.plan(std::nullopt);
  lock.unlock();
  const std::shared_ptr<void> resume(nullptr, [this](void*) {
    const std::lock_guard resuming(mutex_);
    amending_ = false;
    wake_workers("processes");
  });
  process_.wait_for_old_process_exit();
  at_desk(directory_.broker(), config, *adapter, [&](BrokerDesk& desk) { change(config, *adapter, desk); });
}

}  // namespace tally
