// Hosts one account in a tallyd without a cluster. A configuration change rebuilds the account, and control requests wait until
// it is running again.
#include "app/standalone_node.hpp"

#include <spdlog/spdlog.h>

#include <boost/json.hpp>

#include "app/gateway/metrics/retrying_metrics_server.hpp"
#include "messages/codes.hpp"
#include "node/account/access/standalone_ports.hpp"
#include "node/account/account_node.hpp"
#include "node/account/service_hooks.hpp"
#include "node/core/account_choice.hpp"
#include "node/core/failure.hpp"
#include "node/core/request_fields.hpp"
#include "node/account/feeds/feed_view.hpp"
#include "node/operations/journal_operations.hpp"
#include "node/operations/node_operations.hpp"
#include "node/views/topics/topic_access.hpp"
#include "node/views/topics/topic_files.hpp"
#include "node/views/topics/topic_operations.hpp"

namespace tally {

struct StandaloneNode::RunningAccount {
  std::unique_ptr<AccountNode> node{};
  FeedFollowers feeds{};
  ControlServer::Operations operations{};
  std::shared_ptr<void> attached{};
  std::unique_ptr<RetryingMetricsServer> metrics{};
};

StandaloneNode::StandaloneNode(AccountConfiguration::Ports ports, ServiceHooks& service, std::function<void()> stop)
    : data_(ports.data),
      journal_(ports.journal),
      service_(service),
      stop_(std::move(stop)),
      cursors_(cursors_file(data_)),
      configuration_(with_own_ports(std::move(ports))) {
  start_standalone(configuration_);
  configuration_.start_watching();
}

StandaloneNode::~StandaloneNode() {
  configuration_.stop();
  configuration_.stop_watching();
  {
    const std::lock_guard lock(mutex_);
    has_ended_ = true;
  }
  changed_.notify_all();
  tear_down();
}

AccountConfiguration::Ports StandaloneNode::with_own_ports(AccountConfiguration::Ports ports) {
  ports.build = std::bind_front(&StandaloneNode::build, this);
  ports.tear_down = [this] { tear_down(); };
  ports.service = &service_;
  ports.to_leader = [this](const boost::json::object& request) { return run(text_at(request, "op"), request); };
  return ports;
}

const AccountNode& StandaloneNode::account() const { return *running_->node; }

AccountNode& StandaloneNode::build(Profile profile) {
  service_.prepare(profile, journal_, ServiceHooks::NodeKind::standalone);
  auto running = std::make_unique<RunningAccount>();
  AccountNode& node = *(running->node = std::make_unique<AccountNode>(std::move(profile), journal_, "tallyd"));
  running->feeds = follow_feeds(node);
  ControlServer::Operations& operations = running->operations = node_operations(node, stop_, data_);
  operations["feeds"] = [&feeds = running->feeds](const boost::json::object&) { return feeds_json(feeds); };
  running->attached = service_.attach(node, operations);
  configuration_.annotate(operations);
  operations["health"] = [this, account_health = operations.at("health")](const boost::json::object& request) {
    NodeHealth health = health_in(account_health(request));
    configuration_.report_to(health);
    return health_json(health);
  };
  // Recreating the topic server disconnects its consumers. Only its indicators can change, so it is kept if there are none.
  if (std::exchange(publishes_indicators_, !node.profile().indicators.empty()) || publishes_indicators_ || !topics_)
    topics_.emplace(topics_socket(data_), *journal_, cursors_, topic_settings(node.profile()));
  if (!scrubber_)
    scrubber_.emplace(journal_, [this](const JournalDamaged& damage) {
      try {
        with_account([&](RunningAccount& current) {
          current.node->record(Code::LOG_DAMAGED, Severity::critical, std::string(damage.shard.text()), damage.what());
        });
      } catch (const TryAgain&) {
        spdlog::critical("{}", damage.what());
      }
    });
  serve_metrics(*running);
  const std::lock_guard lock(mutex_);
  running_ = std::move(running);
  accepts_requests_ = true;
  changed_.notify_all();
  return node;
}

void StandaloneNode::serve_metrics(RunningAccount& running) const {
  AccountNode& node = *running.node;
  const MonitoringSettings& settings = node.profile().monitoring;
  if (!settings.serves_metrics()) return;
  auto sources = MetricsEndpoint::of_account(
      journal_, {node.account(), node.venue()}, settings.top_symbols, [&node] { return node.time().now(); },
      [&node] { return node.market().marks(); }, node.profile().lateness.monitor_ns);
  sources.emplace_back([&running] { return feed_metrics(running.feeds); });
  sources.emplace_back([this] { return scrubber_->metrics(); });
  running.metrics = std::make_unique<RetryingMetricsServer>(
      settings.listen, std::move(sources),
      [&](const std::string& why) { node.record(Code::METRICS_MISSING, Severity::warning, settings.listen, why); },
      [&running] { return health_in(running.operations.at("health")({})); });
}

void StandaloneNode::tear_down() {
  std::unique_lock lock(mutex_);
  const auto is_unused = [this] { return active_requests_ == 0; };
  // Wait for running requests to finish. New requests are admitted between attempts, so that a slow request cannot delay a halt
  // command. The attempts get longer, so that overlapping requests cannot postpone the reload forever.
  for (std::chrono::milliseconds attempt{100};; attempt += std::chrono::milliseconds(10)) {
    accepts_requests_ = false;
    if (changed_.wait_for(lock, attempt, is_unused)) break;
    accepts_requests_ = !has_ended_;
    changed_.notify_all();
    changed_.wait_for(lock, std::chrono::milliseconds(100), is_unused);
  }
  lock.unlock();
  running_.reset();
}

void StandaloneNode::with_account(const std::function<void(RunningAccount&)>& use) {
  std::unique_lock lock(mutex_);
  changed_.wait_for(lock, std::chrono::seconds(20), [this] { return accepts_requests_ || has_ended_; });
  if (!accepts_requests_) throw TryAgain("BUSY: the account is loading a new configuration. Try again");
  ++active_requests_;
  lock.unlock();
  const std::shared_ptr<void> finish_request(nullptr, [this](void*) {
    const std::lock_guard again(mutex_);
    if (--active_requests_ == 0) changed_.notify_all();
  });
  use(*running_);
}

boost::json::object StandaloneNode::run(const std::string& operation, const boost::json::object& request) {
  boost::json::object response;
  with_account([&](RunningAccount& running) { response = running.operations.at(operation)(request); });
  return response;
}

ControlServer::Operations StandaloneNode::operations() {
  ControlServer::Operations operations;  // first, the operations that stay available during a reload
  add_journal_operations(operations, *journal_);
  for (const char* name : configuration_operations)
    operations[name] = std::bind_front(&AccountConfiguration::run, &configuration_);
  for (auto& entry : operations)
    entry.second = [own = account().account(), operation = std::move(entry.second)](const boost::json::object& request) {
      if (request.contains("account")) chosen_account({own}, text_at(request, "account"));
      return operation(request);
    };
  add_topic_operations(operations, *journal_, cursors_);
  for (const auto& entry : running_->operations)
    operations.try_emplace(entry.first, std::bind_front(&StandaloneNode::run, this, entry.first));
  return operations;
}

}  // namespace tally
