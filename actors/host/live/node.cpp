#include "actors/host/live/node.hpp"

#include <spdlog/spdlog.h>

#include <map>
#include <set>

#include "actors/host/live/build_version.hpp"
#include "actors/host/live/next_in_line.hpp"
#include "actors/host/live/protocol.hpp"
#include "actors/host/live/shard_actor.hpp"

namespace tally {
namespace live {
namespace {

struct StartShard {
  ShardOptions options;
  std::shared_ptr<std::promise<void>> started;
};
struct StartAgain {
  Symbol shard;
};

}  // namespace
}  // namespace live
}  // namespace tally

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(tally::live::StartShard)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(tally::live::StartAgain)

namespace tally {
namespace live {
namespace {

// Which actor runs a shard now: a shard that was started anew is another one. Asked by any thread, told by the supervisor.
class ShardsNow {
 public:
  void set(Symbol shard, const caf::actor& actor) {
    std::lock_guard lock(mutex_);
    actors_[shard] = actor;
  }
  caf::actor find(Symbol shard) const {
    std::lock_guard lock(mutex_);
    const auto it = actors_.find(shard);
    return it == actors_.end() ? caf::actor() : it->second;
  }
  void clear() {
    std::lock_guard lock(mutex_);
    actors_.clear();
  }

 private:
  mutable std::mutex mutex_;
  std::map<Symbol, caf::actor> actors_;
};

// The root of the tree: starts shards and starts them anew where they fail. Over budget the process ends; where other nodes have
// the log, too, only the leadership of it.
class NodeSupervisor : public caf::event_based_actor {
 public:
  static constexpr std::size_t restarts_max = 5;  // of one shard within a minute
  static constexpr int exit_code = 71;

  NodeSupervisor(caf::actor_config& config, ShardServices services, std::shared_ptr<ShardsNow> now)
      : caf::event_based_actor(config), services_(std::move(services)), now_(std::move(now)) {
    set_down_handler([this](caf::down_msg& down) { failed(down); });
  }

  caf::behavior make_behavior() override {
    return {
        [this](const StartShard& start) {
          Shard& shard = shards_[start.options.shard];
          shard.options = start.options;
          services_.journal->on_commit(start.options.shard, [relay = shard.relay](Offset offset) { relay->committed(offset); });
          spawn_shard(start.options.shard);
          start.started->set_value();
        },
        [this](const StartAgain& again) { spawn_shard(again.shard); },
        [this](const LookAtClock& look) {
          for (auto& [name, shard] : shards_) send(shard.actor, look);
        },
    };
  }

  void on_exit() override {
    for (auto& [name, shard] : shards_) {
      // From here on the journal's thread holds no actor, and so can never be the last to let go of the journal itself.
      shard.relay->lead_to({});
      anon_send_exit(shard.actor, caf::exit_reason::user_shutdown);
    }
    shards_.clear();
    now_->clear();
  }

 private:
  struct Shard {
    ShardOptions options;
    caf::actor actor;
    std::shared_ptr<CommitRelay> relay = std::make_shared<CommitRelay>();
    std::vector<std::chrono::steady_clock::time_point> failures;
  };

  void spawn_shard(Symbol name) {
    Shard& shard = shards_.at(name);
    shard.actor = spawn<ShardActor>(shard.options, services_, shard.relay);
    monitor(shard.actor);
    now_->set(name, shard.actor);
  }

  void failed(const caf::down_msg& down) {
    for (auto& [name, shard] : shards_) {
      if (shard.actor.address() != down.source) continue;
      if (down.reason == caf::exit_reason::user_shutdown) {
        spdlog::warn("this node is no longer the leader of shard {}", name.text());
        return;
      }
      const auto now = std::chrono::steady_clock::now();
      std::erase_if(shard.failures, [&](auto at) { return at < now - std::chrono::minutes(1); });
      shard.failures.push_back(now);
      spdlog::error("shard {} failed: {}", name.text(), system().render(down.reason));
      if (shard.failures.size() > restarts_max) {
        spdlog::critical("shard {} failed {} times within a minute, so this node stops hosting it", name.text(),
                         shard.failures.size());
        if (services_.journal->resign(name, "the shard keeps failing on this node"))
          return;  // other accounts of this process go on
        spdlog::shutdown();
        std::_Exit(exit_code);
      }
      delayed_send(this, std::chrono::milliseconds(100) * (1u << shard.failures.size()), StartAgain{name});
    }
  }

  ShardServices services_;
  std::shared_ptr<ShardsNow> now_;
  std::map<Symbol, Shard> shards_;
};

// The 0.17 configuration. CAF's own policies cost more than the work: stealing a quarter of a millisecond a hop when idle.
struct Configuration : caf::actor_system_config {
  explicit Configuration(std::size_t threads) {
    load<caf::scheduler::coordinator<NextInLine>>();
    set("scheduler.max-threads", threads);
  }
};

}  // namespace
}  // namespace live

using namespace live;

struct Node::Body {
  Body(std::string name, std::shared_ptr<Journal> journal, std::shared_ptr<TimeAuthority> time, std::size_t threads)
      : configuration(threads), system(configuration), work(std::make_shared<Work>()) {
    services.node = std::move(name);
    services.journal = std::move(journal);
    services.time = std::move(time);
    services.build = build_version;
    services.work = work;
    supervisor = system.spawn<NodeSupervisor>(services, shards);
  }

  // Found anew at each call.
  caf::actor shard(Symbol name) const {
    caf::actor found = shards->find(name);
    if (!found) throw std::invalid_argument("this node has no shard '" + std::string(name.text()) + "'");
    return found;
  }

  // What the shards have folded, for their next start; a shard that does not answer in time is left as it is.
  void keep_states() const {
    std::vector<std::future<void>> kept;
    for (const Symbol name : started) {
      const caf::actor actor = shards->find(name);
      if (!actor) continue;
      KeepStates ask{std::make_shared<std::promise<void>>()};
      kept.push_back(ask.done->get_future());
      caf::anon_send(actor, std::move(ask));
    }
    const auto until = std::chrono::steady_clock::now() + std::chrono::seconds(2);
    for (const std::future<void>& one : kept) one.wait_until(until);
  }

  Configuration configuration;
  caf::actor_system system;
  std::shared_ptr<Work> work;
  std::shared_ptr<ShardsNow> shards = std::make_shared<ShardsNow>();
  ShardServices services;
  std::set<Symbol> started;
  caf::actor supervisor;
};

Node::Node(std::string name, std::shared_ptr<Journal> journal, std::shared_ptr<TimeAuthority> time, std::size_t threads)
    : body_(std::make_unique<Body>(std::move(name), std::move(journal), std::move(time), threads)) {}

Node::~Node() {
  body_->keep_states();
  caf::anon_send_exit(body_->supervisor, caf::exit_reason::user_shutdown);
  body_->supervisor = nullptr;
  body_->system.await_all_actors_done();
  for (Symbol shard : body_->started) {
    try {
      body_->services.journal->wait_committed(shard, journal().end(shard));
    } catch (const JournalError& error) {
      spdlog::warn("{}", error.what());  // another node leads: what becomes of the last entries is decided there
    }
  }
}

void Node::start_shard(ShardOptions options) {
  body_->started.insert(options.shard);
  StartShard start{std::move(options), std::make_shared<std::promise<void>>()};
  auto started = start.started->get_future();
  caf::anon_send(body_->supervisor, std::move(start));
  started.get();
}

void Node::submit(Symbol shard, std::vector<Message> messages, std::string producer, Done done) {
  if (messages.empty())
    throw std::invalid_argument("an input must contain at least one message. This is a bug in Tallystick. Please report it");
  Submit input{std::move(messages.front()), {}, std::move(producer), std::make_shared<Ticket>(body_->work, std::move(done))};
  input.more.assign(std::make_move_iterator(messages.begin() + 1), std::make_move_iterator(messages.end()));
  caf::anon_send(body_->shard(shard), std::move(input));
}

std::future<Outcome> Node::submit_for(Symbol shard, Message message, std::string producer) {
  auto promise = std::make_shared<std::promise<Outcome>>();
  auto answer = promise->get_future();
  std::vector<Message> messages;
  messages.push_back(std::move(message));
  submit(shard, std::move(messages), std::move(producer), [promise](const Outcome& outcome) { promise->set_value(outcome); });
  return answer;
}

void Node::see_prices(Symbol shard, std::vector<MarkCaptured> marks) {
  caf::anon_send(body_->shard(shard), PricesSeen{std::move(marks), std::make_shared<Ticket>(body_->work, nullptr)});
}

void Node::hold_prices(Symbol shard) {
  caf::anon_send(body_->shard(shard), PricesSeen{{}, std::make_shared<Ticket>(body_->work, nullptr), true});
}

std::vector<Deadline> Node::deadlines(Symbol shard) {
  AskDeadlines ask{std::make_shared<std::promise<std::vector<Deadline>>>()};
  auto answer = ask.answer->get_future();
  caf::anon_send(body_->shard(shard), std::move(ask));
  try {
    return answer.get();
  } catch (const std::future_error&) {
    return {};
  }
}

void Node::clock_moved() { caf::anon_send(body_->supervisor, LookAtClock{}); }
void Node::settle() { body_->work->settle(); }
bool Node::settle_within(std::chrono::milliseconds limit) { return body_->work->settle_within(limit); }
void Node::port_work_begun() { body_->work->begun(); }
void Node::port_work_finished() { body_->work->finished(); }

std::vector<TreeRow> Node::tree(Symbol shard) {
  AskTree ask{std::make_shared<TreeRows>()};
  auto answer = ask.rows->answer.get_future();
  caf::anon_send(body_->shard(shard), ask);
  return answer.get();
}

boost::json::value Node::state_of(Symbol shard, const EntityRef& entity) {
  AskState ask{entity, std::make_shared<std::promise<boost::json::value>>()};
  auto answer = ask.answer->get_future();
  caf::anon_send(body_->shard(shard), std::move(ask));
  return answer.get();
}

void Node::inject_fault(Symbol shard, const EntityRef& entity, std::uint32_t times, std::string cause) {
  caf::anon_send(body_->shard(shard), InjectFault{entity, times, std::move(cause)});
}

CrashReport Node::crash(Symbol shard, const EntityRef& entity, std::string cause) {
  auto test = std::make_shared<CrashTest>();
  test->entity = entity;
  test->cause = std::move(cause);
  test->ticket = std::make_shared<Ticket>(body_->work, nullptr);
  auto answer = test->answer.get_future();
  caf::anon_send(body_->shard(shard), Crash{std::move(test)});
  try {
    return answer.get();
  } catch (const std::future_error&) {
    return {CrashReport::Result::interrupted};
  }
}

const Journal& Node::journal() const { return *body_->services.journal; }
TimeAuthority& Node::time() { return *body_->services.time; }

}  // namespace tally
