#include "node/cluster/cluster_node.hpp"

#include <spdlog/spdlog.h>
#include <unistd.h>

#include <algorithm>
#include <thread>
#include <boost/json.hpp>

#include "messages/codes.hpp"
#include "messages/formats.hpp"
#include "messages/json.hpp"
#include "node/cluster/broker_files.hpp"
#include "node/account/bundle/account_configuration.hpp"
#include "node/cluster/cluster_address.hpp"
#include "node/cluster/current_reading.hpp"
#include "node/cluster/hosted_account.hpp"
#include "node/cluster/membership.hpp"
#include "node/cluster/node_versions.hpp"
#include "node/cluster/own_logs.hpp"
#include "node/core/failure.hpp"
#include "node/operations/journal_operations.hpp"
#include "node/config/profile.hpp"
#include "node/core/request_fields.hpp"
#include "node/core/shard_names.hpp"
#include "node/storage/lock_wait.hpp"
#include "node/views/topics/topic_files.hpp"
#include "node/views/topics/topic_operations.hpp"
#include "node/views/present_prices.hpp"
#include "persistence/atomic_file.hpp"
#include "persistence/replication/identity.hpp"

namespace tally {
namespace {

namespace json = boost::json;
using namespace std::chrono_literals;
using replication::NodeId;

constexpr auto round_of_keeping = 200ms;
constexpr auto patience_for_successors = 2s;

cluster::TransportSettings link_settings(const ClusterSettings& settings, AccessList& access, NodeId self) {
  cluster::TransportSettings link;
  link.self = self;
  link.cluster = settings.cluster;
  link.name = settings.name;
  link.version = newest_rules;
  link.listen = address_of(settings.listen);
  link.listens_later = true;
  link.advertised = address_of(announced_address(settings));
  link.certificates = access.certificates();
  link.admission = &access;
  for (const ClusterMember& member : settings.book)
    if (member.id != self && !member.gone) link.peers[member.id] = address_of(settings.reached_at(member));
  return link;
}

// A directory from when a cluster had one account: its profile moves to where there is one an account.
DataDirectory with_profile_by_account(DataDirectory data) {
  if (accounts_kept(data).empty() && std::filesystem::exists(data.profile()))
    keep_account_profile(data, read_file(data.profile()));
  return data;
}

// What cannot be done now is tried again in the next round, and keeps nothing else from being done.
template <class Does>
void attempt(Does does) {
  try {
    does();
  } catch (const std::exception& error) {
    spdlog::error("{}", error.what());
  }
}

// What is not worth a line: it is tried again, and until then nothing is lost.
template <class Does>
void attempt_quietly(Does does) {
  try {
    does();
  } catch (const std::exception& error) {
    spdlog::debug("{}", error.what());
  }
}

// A removed node must not look like the survivor of a lost majority, whose remedy would start a second copy of the account.
NodeHealth as_removed(NodeHealth health) {
  for (AccountHealth& account : health.accounts) {
    account.leader.clear();
    account.leader_detail = "Node " + health.node + " was removed from the cluster, and the other nodes may still be trading.";
    account.hosted.problems = {problem_of(Code::REMOVED, account.leader_detail, health.node)};
  }
  return health;
}

// The periodic reports may be older than a command that was just confirmed. They stand if the leader does not respond.
void update_from_leaders(NodeHealth& health, const LeaderCalls& leaders) {
  const json::object request{{"op", "health"}, {"current", true}, {"wait_for_leader", false}};
  for (AccountHealth& account : health.accounts) {
    if (account.leader.empty()) continue;
    attempt_quietly(
        [&] { account.hosted = health_in(leaders.read(Symbol(account.account), "health", request)).accounts.at(0).hosted; });
  }
}

std::size_t present_members(const AddressBook& book) {
  return static_cast<std::size_t>(std::ranges::count(book.members(), false, &ClusterMember::gone));
}

bool all_meant(const json::object& request) {
  const json::value* all = request.if_contains("all");
  return all && all->is_bool() && all->get_bool();
}

}  // namespace

ClusterNode::ClusterNode(ClusterSettings settings, DataDirectory data, std::function<void()> stop, NodeHabits habits)
    : data_(with_profile_by_account(std::move(data))),
      stop_(std::move(stop)),
      service_(std::move(habits.service)),
      access_(data_, settings),
      transport_(link_settings(settings, access_, replication::node_identity(data_.journal()))),
      book_(settings, data_, replication::node_identity(data_.journal()), transport_),
      answers_(answers()),
      calls_(transport_,
             [this](NodeId from, const json::object& request) {
               members_.refuse_if_removed(from);
               const auto answer = answers_.find(text_at(request, "op"));
               if (answer == answers_.end()) throw BadRequest("unknown op");
               return answer->second(from, request);
             }),
      cursors_(cursors_file(data_), [this](const std::string& rows) { calls_.tell_all({{"op", "cursors"}, {"rows", rows}}); }),
      users_(data_, book_, calls_),
      journal_(patiently([this] { return std::make_shared<RocksDbJournal>(data_.journal(), journal_options()); })),
      directory_(*journal_),
      system_log_(*journal_),
      clocks_(book_.name(), std::move(habits.clock), calls_),
      links_(book_, transport_),
      fitness_(*journal_, clocks_, calls_, *service_),
      leaders_(*journal_, calls_,
               [this](Symbol shard, const std::string& name, const json::object& request) {
                 return lead(shard, name, request, book_.self());
               },
               [this] { members_.refuse_if_removed(book_.self()); }),
      health_(book_, transport_, *journal_, accounts_, calls_, leaders_, *service_),
      hand_overs_(habits.spread, *journal_, book_, accounts_, fitness_, calls_),
      reports_(system_log_, leaders_, calls_),
      founding_(data_, *journal_, directory_, leaderships_, accounts_, [this](Symbol account) { return host(account); }),
      members_(data_, access_, book_, directory_, *journal_, calls_, leaders_),
      certificates_(access_.certificates(), book_.name()),
      addresses_(settings, book_, transport_, calls_),
      view_{book_, transport_, *journal_, accounts_, directory_, fitness_, clocks_, links_, &certificates_} {
  try {
    if (book_.founds())
      for (const Symbol shard : own_logs()) journal_->found(shard);
    book_.register_self();
    clocks_.set_members(present_members(book_));
    attempt([this] { founding_.follow(); });
    attempt([this] { members_.follow_directory(); });
    directory_.refuse_newer_format();
    if (!book_.certified())
      spdlog::warn("this cluster has no certificates, so any user of this machine can join it and send orders. Run tally cluster "
                   "certify");
    topics_ = std::make_unique<TopicServer>(topics_socket(data_), *journal_, cursors_);
    connect();
    users_.start();
    keeper_.start({.name = "cluster",
                   .step = [this] { keep(); },
                   .interval = round_of_keeping,
                   .silence_limit = std::chrono::minutes(1),
                   .consequence = "the node does not follow changes of the cluster",
                   .critical = true});
  } catch (...) {
    end();
    throw;
  }
}

RocksDbOptions ClusterNode::journal_options() {
  RocksDbOptions options;
  options.replication.transport = &transport_;
  options.replication.call = [this](NodeId from, replication::Lane, replication::Frame frame) { calls_.received(from, frame); };
  options.replication.admits = [this](Symbol shard) { return !is_account_shard(shard) || accounts_.find(shard); };
  options.replication.leadership = [this](Symbol shard, const replication::Leadership& leadership) {
    if (leadership.leads) spdlog::info("{}: term {}, this node leads", shard.text(), leadership.term);
    else spdlog::info("{}: term {}, this node is not the leader: {}", shard.text(), leadership.term, leadership.why);
    alerts_.leadership_changed(shard, leadership);
    leaderships_.set(shard, leadership.leads ? leadership.term : 0);
  };
  // The disk is one: the account that wants most free has it.
  std::optional<std::uint64_t> reserve_mb;
  const auto left_out = [](const std::filesystem::path& file) {
    spdlog::warn("ignoring {}: the file name does not match the account in the profile", file.string());
  };
  for (const Symbol account : accounts_kept(data_, left_out))
    attempt([&] {
      reserve_mb = std::max(reserve_mb.value_or(0), read_profile(data_.account_profile(account)).storage.disk_reserve_mb);
    });
  if (reserve_mb) options.disk_reserve_bytes = *reserve_mb << 20;
  return options;
}

std::shared_ptr<HostedAccount> ClusterNode::host(Symbol account) {
  HostedAccount::Surroundings here{journal_, leaderships_, data_, book_.name(), stop_, {}, {}, {}, {}, {}, {}, {}};
  here.runs = [this] { return book_.own().duty != consensus::Duty::witness; };
  here.reaches = [this](NodeId peer) { return calls_.reaches(peer); };
  here.unfit = [this, account] { return fitness_.unfit(account); };
  here.declines = [this, account](NodeId peer) { return fitness_.declines(peer, account); };
  here.service = service_;
  here.fitness = &fitness_;
  here.link_delay = [this] { return calls_.link_delay(); };
  here.to_leader = [this, account](const json::object& request) { return leaders_.run(account, text_at(request, "op"), request); };
  here.successor = [this](Symbol shard) { return fitness_.successor(shard); };
  here.tell_others = [this](const json::object& words) { calls_.tell_all(words); };
  return std::make_shared<HostedAccount>(account, std::move(here));
}

std::vector<Symbol> ClusterNode::eligible_accounts() const {
  return book_.own().duty == consensus::Duty::witness ? std::vector<Symbol>() : accounts_.names();
}

void ClusterNode::connect() {
  transport_.on_reachable([this](NodeId peer, bool reachable) {
    spdlog::info("node {} is {}", id_text(peer), reachable ? "reachable" : "not reachable");
    if (!reachable) return calls_.went_away(peer);
    calls_.came(peer);
    cursors_.pass_all_on();
    users_.peer_connected();
    book_.schedule_broadcast();
  });
  access_.on_join([this](const cluster::PeerIdentity& peer, const std::string& request) {
    json::object response = members_.join(peer, json::parse(request).as_object());
    response["brokers"] = broker_files(data_, accounts_.names());
    response["notifiers"] = notifier_files(data_, accounts_.names());
    response["ok"] = true;
    return json::serialize(response);
  });
  transport_.start();
  addresses_.start();
  for (const std::string& address : book_.via()) transport_.introduce(address_of(address));
}

ClusterNode::~ClusterNode() { end(); }

// Who asks other parts ends before they do.
void ClusterNode::end() {
  keeper_.stop();
  addresses_.stop();
  topics_.reset();
  calls_.stop();
  access_.on_join(nullptr);
  users_.stop();
  accounts_.end();
}

void ClusterNode::keep() {
  std::exception_ptr unexpected;   // fails the step, but only after the other chores
  const auto chore = [&](auto does) {
    try {
      does();
    } catch (const Failure& failure) {
      spdlog::error("{}", failure.what());
    } catch (const std::exception&) {
      unexpected = std::current_exception();
    }
    keeper_.beat();
  };
  chore([this] { founding_.follow(); });
  if (book_.founds()) chore([this] { founding_.found_given(book_.given()); });
  try {
    directory_.refuse_newer_format();
  } catch (const Failure& refused) {
    spdlog::critical("{}", refused.what());
    keeper_.request_stop();
    return stop_();
  }
  chore([this] { members_.follow_directory(); });
  chore([this] { book_.broadcast(calls_); });
  attempt_quietly([this] { founding_.record_format(); });
  attempt_quietly([this] { members_.maintain(); });
  chore([this] { keep_members(*journal_, book_, calls_); });
  chore([this] { members_.revoke_removed(); });
  chore([this] { follow_own_removal(); });
  chore([this] { watch_members(); });
  chore([this] { watch(); });
  chore([this] { watch_certificates(); });
  attempt_quietly([this] { health_.watch(); });
  chore([this] { health_.note_served_accounts(data_); });
  attempt_quietly([this] { reports_.tell(); });
  chore([this] { hand_overs_.rebalance(); });
  if (unexpected) std::rethrow_exception(unexpected);
}

void ClusterNode::watch() {
  for (LinkReported& report : links_.look(clocks_.now())) reports_.add(std::move(report));
  clocks_.set_members(present_members(book_));
  const auto changed = clocks_.look();
  const bool apart = clocks_.apart();
  journal_->stand_aside(apart);
  if (changed) {
    if (apart) spdlog::warn("this node's {}. It will be the leader only if no other node can", clocks_.text());
    else spdlog::info("this node's clock agrees with the other nodes again");
    reports_.add(*changed);
  }
  if (apart) hand_on_own_logs(*journal_, leaderships_, fitness_);
}

void ClusterNode::watch_certificates() {
  certificates_.warn(clocks_.now(), accounts_.names(), [this](Symbol account, bool critical, const std::string& text) {
    leaders_.run_once(account, "certificate_alert",
                      {{"op", "certificate_alert"}, {"node", book_.name()}, {"critical", critical}, {"text", text}});
  });
}

void ClusterNode::watch_members() {
  NodeAlerts::View view{book_.self(), book_.members(), calls_.reachable(), journal_->replicas()};
  for (const auto& [peer, version] : other_versions(transport_)) view.of_other_version.insert(peer);
  std::erase_if(view.accounts, [](const auto& replica) { return !is_account_shard(replica.shard); });
  const auto record = [this](Symbol account, Code rule, const std::string& node, const std::string& text) {
    try {
      leaders_.run_once(account, "node_alert", {{"op", "node_alert"}, {"rule", text_of(rule)}, {"node", node}, {"text", text}});
    } catch (const Refused&) {
      return false;
    } catch (const Failure& failure) {   // it may have been recorded
      spdlog::warn("{}: the alert {} is not confirmed: {}", account.text(), text_of(rule), failure.what());
    }
    return true;
  };
  alerts_.watch(NodeAlerts::Clock::now(), view, record);
  watch_failover(view);
}

void ClusterNode::watch_failover(const NodeAlerts::View& view) {
  const auto now = FailoverWatch::Clock::now();
  if (now < next_failover_look_) return;
  next_failover_look_ = now + 1s;
  FailoverWatch::Links links{transport_.round_trips()};
  const auto is_lost = [&](const ClusterMember& member) {
    return !member.gone && member.id != view.self && !view.reachable.contains(member.id);
  };
  if (std::ranges::any_of(view.members, is_lost))
    for (const auto& [peer, response] : calls_.ask_all({{"op", "reachable"}}))
      if (const json::value* nodes = response.if_contains("nodes"))
        links.reached_by_peers.merge(json::value_to<std::set<NodeId>>(*nodes));
  std::vector<HealthProblem> tasks, warnings;
  for (HealthProblem& found : failover_.look(now, view, links)) (found.severity == "info" ? tasks : warnings).push_back(found);
  health_.set_tasks(std::move(tasks));
  failover_problems_.set(std::move(warnings));
}

std::vector<HealthProblem> ClusterNode::problems() const {
  std::vector<HealthProblem> problems = *failover_problems_.get();
  for (HealthProblem& problem : addresses_.problems()) problems.push_back(std::move(problem));
  if (clocks_.apart())
    problems.push_back(problem_of(Code::CLOCK_APART, "Its " + clocks_.text() + ", so it leads only if no other node can."));
  if (journal_->accepts_commands() && !journal_->has_room_to_lead())   // below the reserve, every kind of node reports it
    problems.push_back(problem_of(Code::DISK_LOW, "Its disk is nearly full, so it declines the leadership."));
  return problems;
}

// Nodes that a forced recovery has excluded could otherwise elect a leader among themselves, and trade.
void ClusterNode::follow_own_removal() {
  const bool removed = members_.is_removed(book_.self());
  if (excluded_.exchange(removed) == removed) return;
  if (!removed) return accounts_.step_back();
  spdlog::critical("this node was removed from the cluster. It runs no account and accepts no command. Stop it");
  step_aside();
}

void ClusterNode::step_aside() {
  accounts_.step_aside();
  hand_on_own_logs(*journal_, leaderships_);
  const auto until = std::chrono::steady_clock::now() + patience_for_successors + calls_.link_delay();
  for (const Symbol account : accounts_.names())
    while (leaderships_.term(account) != 0 && std::chrono::steady_clock::now() < until) std::this_thread::sleep_for(5ms);
}

// ---- what it answers ----

ClusterNode::Answers ClusterNode::answers() {
  const auto nothing = [](auto does) {
    return [does](NodeId from, const json::object& request) {
      does(from, request);
      return json::object{};
    };
  };
  return {
      {"book", nothing([this](NodeId, const json::object& request) { book_.merge_from_peer(text_at(request, "text")); })},
      {"members", nothing([this](NodeId, const json::object& request) { members_.receive(text_at(request, "list")); })},
      {"cursors", nothing([this](NodeId, const json::object& request) { cursors_.take(text_at(request, "rows")); })},
      {"users", [this](NodeId from, const json::object& request) { return users_.receive(from, request); }},
      {"reports", nothing([this](NodeId from, const json::object& request) {
         std::vector<Message> reports;
         for (const json::value& row : request.at("rows").as_array()) reports.push_back(message_from_json(row));
         system_log_.add(reports, "node:" + id_text(from));
       })},
      {"placed", nothing([this](NodeId, const json::object& request) {
         hand_overs_.note_operator_assignment(Symbol(text_at(request, "account")));
       })},
      {"hosting_failed", nothing([this](NodeId from, const json::object& request) {
         if (const auto account = accounts_.find(Symbol(text_at(request, "account"))))
           account->take_failure(from, text_at(request, "signature"));
       })},
      {"health", [this](NodeId, const json::object&) { return health_json(health_.own_report()); }},
      {"reachable", [this](NodeId, const json::object&) { return json::object{{"nodes", json::value_from(calls_.reachable())}}; }},
      {"version", [](NodeId, const json::object&) { return own_version(); }},
      {"declines", [this](NodeId, const json::object& request) { return fitness_.respond(request); }},
      {"yielded", nothing([this](NodeId, const json::object& request) { fitness_.take_yield(request); })},
      {"clock", [this](NodeId, const json::object&) { return clocks_.response(); }},
      {"leader",
       [this](NodeId, const json::object& request) {
         return json::object{{"leader", id_text(leaders_.leader_of(Symbol(text_at(request, "shard"))))}};
       }},
      {"control", [this](NodeId from, const json::object& request) { return lead_for_node(from, request); }},
  };
}

json::object ClusterNode::lead_for_node(NodeId from, const json::object& request) {
  const Symbol shard(text_at(request, "shard"));
  const json::object& inner = request.at("request").as_object();
  const Offset before = journal_->committed(shard);
  json::object response = lead(shard, text_at(inner, "op"), inner, from);
  if (const Offset after = journal_->committed(shard); after != before) response[ForwardedWrites::offset_key] = after;
  return response;
}

// What the leader of a log is asked for, by people here or by another node.
std::vector<MarkCaptured> ClusterNode::prices(Symbol account) const {
  try {
    return prices_in(accounts_.find(account)->run("prices", {}));
  } catch (const Failure&) {   // it went elsewhere meanwhile
    return {};
  }
}

json::object ClusterNode::lead(Symbol shard, const std::string& name, const json::object& request, NodeId from) {
  if (name == "read_index") return {{"offset", committed_anywhere(*journal_, shard)}};
  if (shard == AccountDirectory::shard()) {
    if (name == "change_members" && leaderships_.term(shard) == 0) throw no_leader(shard);
    if (name == "change_members") return members_.commit(from, request);
    if (name == "account_add") return {{"added", founding_.add_here(text_at(request, "profile"))}};
    throw BadRequest("unknown op");
  }
  const auto account = accounts_.find(shard);
  if (!account) throw no_leader(shard);  // this node has not heard of it so far
  if (name == "cluster_transfer") {
    hand_overs_.transfer_by_operator(shard, book_.named(text_at(request, "to")).id);
    return {};
  }
  return from != book_.self() ? account->run_for_node(name, request) : account->run(name, request);
}

// Returns when this node has all that was committed anywhere when it was asked: of one account, or of all.
// A client that does not wait for a leader also waits for the entries by itself.
json::object ClusterNode::current(const json::object& request) {
  json::object reached;
  for (const Symbol account : all_meant(request) ? accounts_.names() : std::vector{accounts_.chosen(request)}) {
    const bool waits = waits_for_leader(request);
    const Offset wanted =
        number_at(leaders_.read(account, "read_index", {{"op", "read_index"}, {"wait_for_leader", waits}}), "offset");
    if (waits) await_committed_here(*journal_, account, wanted);
    reached[account.text()] = wanted;
  }
  return {{"reached", std::move(reached)}};
}

// One account, or all of them, one after the other; of all of them what was not handed over is said by name.
json::object ClusterNode::transfer(const json::object& request) {
  if (!all_meant(request)) return leaders_.run(accounts_.chosen(request), "cluster_transfer", request);
  book_.named(text_at(request, "to"));
  std::string failed;
  for (const Symbol account : accounts_.names()) {
    try {
      leaders_.run(account, "cluster_transfer", request);
    } catch (const Failure& error) {
      failed += (failed.empty() ? "" : "; ") + std::string(error.what());
    }
  }
  if (!failed.empty()) throw Refused(failed);
  return {};
}

json::object ClusterNode::ping(const json::object& request) const {
  json::array names;
  const std::vector<Symbol> all = accounts_.names();
  for (const Symbol account : all) names.emplace_back(account.text());
  json::object answer{{"accounts", std::move(names)}, {"pid", ::getpid()}};
  if (all.size() == 1 || request.contains("account")) answer["account"] = accounts_.chosen(request).text();
  answer["venue"] = "";  // it is a process of its own
  return answer;
}

ControlServer::Operations ClusterNode::operations() {
  const auto nothing = [](auto does) {
    return [does](const json::object& request) {
      does(request);
      return json::object{};
    };
  };
  ControlServer::Operations operations;
  for (const char* name : configuration_operations)
    operations[name] = [this](const json::object& request) {
      return accounts_.find(accounts_.chosen(request))->configuration().run(request);
    };
  for (const char* name :
       {"submit", "show", "strategy_switch", "model_switch", "model_rollback", "fail", "crash", "drill", "note"})
    operations[name] = [this, name = std::string(name)](const json::object& request) {
      return leaders_.run(accounts_.chosen(request), name, request);
    };
  for (const char* name : {"tree", "state", "time", "prices", "price_history", "strategy_source", "models", "feeds"})
    operations[name] = [this, name = std::string(name)](const json::object& request) {
      return leaders_.read(accounts_.chosen(request), name, request);
    };
  operations["strategies"] = [this](const json::object& request) {
    const Symbol account = accounts_.chosen(request);
    json::object response = leaders_.read(account, "strategies", request);
    if (!leads(account)) accounts_.find(account)->configuration().annotate_strategies(response);
    return response;
  };
  for (const std::string name : service_operation_names)
    operations[name] = [this, name](const json::object& request) {
      return leaders_.read(accounts_.chosen(request), name, request);
    };
  operations["health"] = [this](const json::object& request) {
    if (request.contains("console")) health_.announce_console(text_at(request, "console"));
    NodeHealth health = members_.is_removed(book_.self()) ? as_removed(health_.own_report()) : health_.report();
    if (request.contains("current")) update_from_leaders(health, leaders_);
    return health_json(health);
  };
  operations["current"] = [this](const json::object& request) { return current(request); };
  operations["users_sync"] = [this](const json::object&) { return users_.sync(); };
  operations["cluster_transfer"] = [this](const json::object& request) { return transfer(request); };
  operations["cluster_status"] = [this](const json::object& request) {
    json::object status = view_.status();
    members_.describe(status);
    if (!request.contains("versions")) return status;   // only the rest waits for other nodes
    add_node_versions(status, calls_);
    NodeHealth nodes = members_.is_removed(book_.self()) ? NodeHealth{} : health_.report();
    nodes.problems = problems_of(nodes);
    for (const HealthProblem& task : nodes.tasks)
      if (task.code == Code::NO_FAILOVER) nodes.problems.push_back(task);
    status["problems"] = health_json(nodes).at("problems");
    return status;
  };
  operations["cluster_accounts"] = [this](const json::object&) { return view_.leaders(); };
  operations["cluster_invite"] = [this](const json::object& request) { return members_.invite(number_at(request, "seconds")); };
  operations["cluster_admit"] = [this](const json::object& request) { return members_.admit(text_at(request, "certificate")); };
  operations["cluster_require_invitations"] = nothing([this](const json::object&) { members_.require_invitations(); });
  operations["cluster_leave"] = nothing([this](const json::object& request) { members_.remove(text_at(request, "node")); });
  operations["cluster_address"] =
      nothing([this](const json::object& request) { book_.set_address(text_at(request, "node"), text_at(request, "address")); });
  operations["cluster_promote"] = nothing([this](const json::object& request) {
    const bool witness = text_at(request, "duty") == "witness";
    give_duty(text_at(request, "node"), witness ? consensus::Duty::witness : consensus::Duty::voter, book_, *journal_);
  });
  // Whether accounts come to a node, and leave it, by themselves.
  operations["cluster_spread"] = nothing([this](const json::object& request) {
    const auto change = [spreads = request.at("on").as_bool()](ClusterMember& member) { member.spreads = spreads; };
    if (request.contains("node")) book_.change(text_at(request, "node"), change);
    else book_.change_all(change);
  });
  operations["account_add"] = [this](const json::object& request) {
    const auto added = founding_.add(text_at(request, "profile"), leaders_);
    return json::object{{"account", added.account.text()}, {"added", added.anew}};
  };
  add_journal_operations(operations, *journal_);
  add_topic_operations(operations, *journal_, cursors_);
  for (const char* name : {"shards", "history", "checkpoint"})   // every read of the journal begins with one of these
    operations[name] = [this, read = operations.at(name)](const json::object& request) {
      leaders_.await_own_writes();
      return read(request);
    };
  operations["ping"] = [this](const json::object& request) { return ping(request); };
  operations["stop"] = nothing([this](const json::object&) { stop_(); });
  return operations;
}

}  // namespace tally
