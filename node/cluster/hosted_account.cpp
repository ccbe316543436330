#include "messages/codes.hpp"
#include "node/cluster/hosting.hpp"

#include <spdlog/spdlog.h>

#include <boost/json.hpp>
#include <semaphore>

#include "actors/host/shard/standby.hpp"
#include "actors/programs.hpp"
#include "node/account/service_hooks.hpp"
#include "node/account/bundle/account_configuration.hpp"
#include "node/cluster/account_directory.hpp"
#include "node/core/request_fields.hpp"
#include "node/account/feeds/feed_view.hpp"
#include "node/operations/node_operations.hpp"
#include "node/storage/starting_point.hpp"

namespace tally {
namespace {

namespace json = boost::json;
using namespace std::chrono_literals;
using std::chrono::steady_clock;
using consensus::Refusal;
using replication::NodeId;

constexpr auto round = 200ms;
constexpr std::size_t standby_piece = 4'096;  // entries between two looks at who leads
constexpr auto patience_for_the_end = 10s;
constexpr auto patience_for_a_lease = 2s;
constexpr auto patience_for_a_successor = 1s;
constexpr auto pause_max = 12'800ms;          // between two tries to host
constexpr int failures_max = 5;               // to host, in a row
constexpr auto pause_after_a_bad_fold = 10s;
constexpr auto look_again = 50ms;

// Of this process. Where another node falls, all that it led may have to start here at once: too many at a time take the
// processor from the heartbeats of those that run, and lose them, too.
std::counting_semaphore<> starts{16};

struct StartPlace {
  ~StartPlace() { starts.release(); }
};

}  // namespace

TryAgain no_leader(Symbol shard) {
  return TryAgain("NO_LEADER: '" + std::string(shard.text()) + "' has no leader at the moment. Try again");
}

HostedAccount::HostedAccount(Symbol account, Surroundings surroundings) : account_(account), here_(std::move(surroundings)) {
  configuration_ = make_configuration();
  configuration_->start_watching();
  here_.leaderships.on_wake(account_, worker_.waker());
  worker_.start({.name = "hosting",
                 .account = std::string(account_.text()),
                 .step = [this] { step(); },
                 .interval = round,
                 .silence_limit = 5min,   // a start may replay a long journal
                 .consequence = "this node may be unable to take over or hand over the account"});
}

std::shared_ptr<AccountConfiguration> HostedAccount::make_configuration() {
  AccountConfiguration::Ports ports{here_.data, account_, here_.journal};
  ports.build = std::bind_front(&HostedAccount::build, this);
  ports.tear_down = [this] { tear_down(); };
  ports.wake = [this] { here_.leaderships.wake(account_); };
  ports.has_entries = here_.runs;
  ports.service = here_.service.get();
  ports.to_leader = here_.to_leader;
  ports.node = here_.node;
  std::tie(ports.founding.text, ports.founding.at) = founding_profile(*here_.journal, account_);
  return std::make_shared<AccountConfiguration>(std::move(ports));
}

HostedAccount::~HostedAccount() {
  begin_end();
  taken_down_.get_future().wait_for(patience_for_the_end);
  worker_.stop();   // ends the process if the worker hangs
}

void HostedAccount::begin_end() {
  if (ending_.exchange(true)) return;
  worker_.post([this] {
    const std::shared_ptr<void> at_last(nullptr, [this](void*) { taken_down_.set_value(); });
    stop_hosting();
  });
  configuration_->stop_watching();
}

void HostedAccount::step() {
  if (ending_) return;
  try {
    hand_over_unfit();
    follow_leadership();
    serve_configuration();
    stand_by();
  } catch (const Failure& failure) {
    spdlog::error("{}: {}", account_.text(), failure.what());
  } catch (const std::exception&) {
    // As a task, it counts towards WORKER_FAILING without the back-off that would delay a failover.
    worker_.post([error = std::current_exception()] { std::rethrow_exception(error); });
  }
  if (ending_) stop_hosting();   // after a long step, the destructor has dropped the task that would do it
}

// ---- hosting ----

void HostedAccount::follow_leadership() {
  const std::uint64_t term = leading();
  const auto now = steady_clock::now();
  std::uint64_t hosted = 0;
  const auto handover_timeout = patience_for_a_successor + here_.link_delay();
  bool given_up = false;
  bool nobody_took_it = false;
  {
    std::shared_lock lock(mutex_);
    if (hosting_) hosted = hosting_->term;
    given_up = term != 0 && term == given_up_;
    nobody_took_it = given_up && now - given_up_at_ > handover_timeout;
  }
  if (hosted != 0 && (hosted != term || given_up)) stop_hosting();
  if (hosted != 0 && hosted == term) forget_failures();
  if (nobody_took_it)
    here_.journal->resign(account_, "no node took over the leadership");  // without effects this leadership is of no use
  if (term != 0 && term != tried_) {   // what failed in another leadership may not fail in this one
    tried_ = term;
    failures_ = 0;
    not_before_ = {};
  }
  if (stepping_aside_ && term != 0 && !given_up) here_.journal->resign(account_, "this node is stepping down");
  if (term == 0 || hosted == term || given_up || stepping_aside_ || now < not_before_) return;
  while (!starts.try_acquire_for(look_again))
    if (ending_ || stepping_aside_ || leading() != term) return;
  const StartPlace place;
  {
    std::unique_lock lock(mutex_);
    if (given_up_ == term) return;  // since we looked
    building_ = true;
  }
  try {
    start_hosting(term);
    failures_ = 0;
  } catch (const std::exception& error) {
    spdlog::error("{}: cannot start the account in term {}: {}", account_.text(), term, error.what());
    ++failures_;
    not_before_ = steady_clock::now() + std::min<std::chrono::milliseconds>(pause_max, round * (1 << std::min(failures_, 10)));
    if (failures_ >= failures_max && leading() == term) failed_to_host(term, error.what());
  }
  finish_building();
}

void HostedAccount::start_hosting(std::uint64_t term) {
  const auto began = steady_clock::now();
  try {
    configuration_->start();
  } catch (...) {
    tear_down();
    throw;
  }
  const auto elapsed = std::chrono::duration_cast<std::chrono::milliseconds>(steady_clock::now() - began);
  spdlog::info("{}: hosted in term {} after {} ms", account_.text(), term, elapsed.count());
  record_failures(*hosting_);
  hosted_at_ = steady_clock::now();
}

// A change may replace the account within one term.
void HostedAccount::serve_configuration() {
  if (!hosting_) return;
  try {
    configuration_->serve();
  } catch (...) {
    stop_hosting();
    throw;
  }
  finish_building();
}

AccountNode& HostedAccount::build(Profile profile) {
  const std::uint64_t term = tried_;
  if (leading() != term) throw no_leader(account_);
  auto hosting = std::make_shared<Hosting>();
  hosting->term = term;
  ActingRight right;
  right.may_act = [this, term] { return may_act_soon(term); };
  right.term = [term] { return term; };
  right.standby = std::move(standby_);
  right.among_others = true;
  here_.service->prepare(profile, here_.journal, ServiceHooks::NodeKind::clustered);
  hosting->spreads = profile.cluster.spread;
  hosting->node = std::make_unique<AccountNode>(std::move(profile), here_.journal, here_.node, std::move(right));
  hosting->feeds = follow_feeds(*hosting->node);
  hosting->operations = node_operations(*hosting->node, here_.stop, here_.data);
  hosting->attached = here_.service->attach(*hosting->node, hosting->operations);
  hosting->operations["feeds"] = [&feeds = hosting->feeds](const json::object&) { return feeds_json(feeds); };
  hosting->operations["certificate_alert"] = [&node = *hosting->node](const json::object& request) {
    const Severity severity = request.at("critical").as_bool() ? Severity::critical : Severity::warning;
    throw_if_not_recorded(node.record(Code::CERTIFICATE_EXPIRING, severity, text_at(request, "node"), text_at(request, "text")));
    return json::object{};
  };
  hosting->operations["outage_alert"] = [&node = *hosting->node](const json::object& request) {
    throw_if_not_recorded(node.record(Code::NO_LEADER, Severity::warning, text_at(request, "node"), text_at(request, "text")));
    return json::object{};
  };
  hosting->operations["node_alert"] = [&node = *hosting->node](const json::object& request) {
    const std::string rule = text_at(request, "rule");
    throw_if_not_recorded(node.record(rule, Severity::warning, text_at(request, "node"), text_at(request, "text")));
    return json::object{};
  };
  configuration_->annotate(hosting->operations);
  std::unique_lock lock(mutex_);
  hosting_ = std::move(hosting);
  closing_ = false;
  return *hosting_->node;
}

void HostedAccount::stop_hosting() {
  configuration_->stop();
  tear_down();
  finish_building();
}

void HostedAccount::tear_down() {
  std::shared_ptr<Hosting> ended;
  closing_ = true;
  {
    std::unique_lock lock(mutex_);  // whoever is inside has ended: a lost leadership answers UNKNOWN at once
    ended = std::move(hosting_);
    building_ = true;
  }
  ended.reset();
}

void HostedAccount::finish_building() {
  {
    std::unique_lock lock(mutex_);
    building_ = false;
  }
  ended_.notify_all();
}

bool HostedAccount::hosts() const {
  std::shared_lock lock(mutex_);
  return hosting_ != nullptr;
}

bool HostedAccount::spreads() const {
  std::shared_lock lock(mutex_);
  return hosting_ && hosting_->spreads;
}

// An effect waits for the lease of a new leader, on its link's own thread.
bool HostedAccount::may_act_soon(std::uint64_t term) const {
  const auto until = steady_clock::now() + patience_for_a_lease;
  while (leading() == term) {
    if (here_.journal->may_act(account_)) return true;
    if (steady_clock::now() > until) return false;
    std::this_thread::sleep_for(2ms);
  }
  return false;
}

// ---- standing by ----

// Folds what is committed while another node leads, so that taking over need not begin at the beginning.
void HostedAccount::stand_by() {
  if (hosts() || !here_.runs() || steady_clock::now() < fold_not_before_) return;
  if (!standby_) standby_ = std::make_shared<Standby>(account_program(), account_, *here_.journal);
  try {
    const Offset committed = here_.journal->committed(account_);
    while (leading() == 0 && !ending_ && !standby_->follow(committed, standby_piece)) worker_.beat();
    if (const auto snapshot = standby_->take_snapshot(); !snapshot.empty()) here_.journal->put_snapshots(account_, snapshot);
    if (standby_->followed() >= pointed_ + standby_piece) {
      starting_point(*here_.journal, account_);  // kept in the journal's cache
      pointed_ = standby_->followed();
    }
  } catch (...) {
    standby_.reset();  // half folded is of no use
    fold_not_before_ = steady_clock::now() + pause_after_a_bad_fold;
    throw;
  }
}

// ---- answering ----

json::object HostedAccount::run(const std::string& name, const json::object& request) {
  if (name == "config_read") return configuration_->run_as_leader(request);
  refuse_parked();
  if (name == "config_propose") return configuration_->run_as_leader(request);
  if (closing_) throw no_leader(account_);
  std::shared_lock lock(mutex_);
  if (!hosting_) throw no_leader(account_);
  const auto operation = hosting_->operations.find(name);
  if (operation == hosting_->operations.end()) throw BadRequest("unknown op");
  return operation->second(request);
}

// Few threads answer other nodes for all accounts: one that hangs must not have them all.
json::object HostedAccount::run_for_node(const std::string& name, const json::object& request) {
  struct Place {
    std::atomic<int>& count;
    const int before = count++;
    ~Place() { --count; }
  } const place{asked_by_nodes_};
  if (place.before >= asked_by_nodes_max)
    throw TryAgain("BUSY: '" + std::string(account_.text()) + "' has too many pending requests from other nodes. Try again");
  return run(name, request);
}

// ---- handing over ----

// Takes the account down for the rest of this leadership; the thread that hosts does it.
void HostedAccount::give_up(std::uint64_t term) {
  closing_ = true;
  {
    std::unique_lock lock(mutex_);
    given_up_ = term;
    given_up_at_ = steady_clock::now();
  }
  here_.leaderships.wake(account_);
}

// True where nothing of it is on its way any more.
bool HostedAccount::wait_given_up(std::uint64_t term, steady_clock::time_point until) {
  std::unique_lock lock(mutex_);
  return ended_.wait_until(lock, until, [&] { return !building_ && (!hosting_ || hosting_->term != term); });
}

void HostedAccount::transfer(NodeId target) {
  const std::uint64_t term = leading();
  if (term == 0) throw no_leader(account_);
  if (target == here_.journal->self()) return;
  // What can be known before nobody leads it for a moment.
  const auto refuse = [&](const std::string& why) {
    throw Refused(why + ". The leader of '" + std::string(account_.text()) + "' is unchanged");
  };
  const auto replica = here_.journal->replica(account_);
  const auto is_target = [&](const replication::MemberStatus& member) { return member.id == target; };
  const auto member = std::find_if(replica->members.begin(), replica->members.end(), is_target);
  if (member == replica->members.end() || member->duty != consensus::Duty::voter)
    refuse("that node is not an eligible voter for this account");
  if (member->suspect || !here_.reaches(target)) refuse("that node does not respond");
  if (const std::string why = here_.declines(target); !why.empty()) refuse(why);
  give_up(term);
  const bool effects_stopped = wait_given_up(term, steady_clock::now() + patience_for_the_end);
  const Refusal refusal = here_.journal->transfer(account_, target, effects_stopped);
  if (refusal == Refusal::none) return;
  take_back(term);
  throw Refused("cannot transfer leadership of '" + std::string(account_.text()) + "': " + consensus::reason_of(refusal));
}

// It was not handed over. Where the lease was given up already the leadership is over, too.
void HostedAccount::take_back(std::uint64_t term) {
  std::unique_lock lock(mutex_);
  if (given_up_ != term) return;
  given_up_ = 0;
  closing_ = false;
}

void HostedAccount::begin_step_aside() {
  stepping_aside_ = true;
  if (const std::uint64_t term = leading(); term != 0) give_up(term);
}

void HostedAccount::finish_step_aside(steady_clock::time_point until) {
  const std::uint64_t term = leading();
  if (term == 0) return;
  const bool effects_stopped = wait_given_up(term, until);
  if (const NodeId ready = steady_clock::now() < until ? here_.successor(account_) : consensus::nobody; ready != consensus::nobody)
    if (here_.journal->transfer(account_, ready, effects_stopped) == Refusal::none) return;
  const auto replica = here_.journal->replica(account_);
  for (const replication::MemberStatus& member : replica->members) {
    if (member.id == here_.journal->self() || member.duty != consensus::Duty::voter || member.suspect) continue;
    if (here_.journal->transfer(account_, member.id, effects_stopped) == Refusal::none) return;
  }
}

void HostedAccount::step_back() {
  stepping_aside_ = false;
  here_.leaderships.wake(account_);
}

}  // namespace tally
