// A background worker that periodically observes a running account, publishes its health, and records the alerts that are due.
#include "node/operations/health_monitor.hpp"

#include <thread>
#include <utility>

#include "actors/host/live/process_clock.hpp"
#include "actors/host/live/shifted_clock.hpp"
#include "files/wall_time.hpp"
#include "messages/codes.hpp"
#include "node/core/alert_causes.hpp"
#include "node/account/marks/live_marks.hpp"
#include "node/operations/operator_tasks.hpp"
#include "node/operations/protection_health.hpp"
#include "node/storage/starting_point.hpp"
#include "node/strategies/strategy_runner.hpp"

namespace tally {
namespace {

constexpr std::chrono::milliseconds health_check_interval{500}, quiet_health_check_interval{1'000};
constexpr std::int64_t sleep_ns_min = 30 * ns_per_s;      // a longer pause between two checks means that the machine slept
constexpr int refresh_pause_factor = 30;                  // reading the account's state takes about 3 % of a core
constexpr std::chrono::seconds refresh_interval_max{15};  // it takes more if the status would otherwise be outdated

// A strategy lags briefly whenever a bar arrives. Progress is sampled repeatedly, so that this is not reported as a catch-up.
std::vector<StrategyProgress> debounced_strategy_progress(const StrategyRunner& runner) {
  constexpr int samples_max = 15;
  constexpr std::chrono::milliseconds sample_interval{20};
  const Time deadline = wall_clock() + ns_per_s;  // after a jump of the clock, the last report is out of date
  for (int sample = 1;; ++sample) {
    std::vector<StrategyProgress> progress = runner.progress();
    if (sample == samples_max || wall_clock() >= deadline ||
        std::ranges::count(progress, StrategyProgress::State::catching_up, &StrategyProgress::state) == 0)
      return progress;
    std::this_thread::sleep_for(sample_interval);
  }
}

// No signal brings a held part its first price, and the next bar may be a day away.
std::vector<ProductId> unpriced_held_parts(const HealthObservations& observed) {
  std::vector<ProductId> products;
  for (const ProductId product : observed.account.held_by_plans)
    if (!observed.market.mark(product) && !observed.account.ended.contains(product)) products.push_back(product);
  return products;
}

}  // namespace

HealthMonitor::HealthMonitor(AccountNode& node, const std::optional<DataDirectory>& data)
    : node_(node), started_at_(node.time().now()), probe_(node.profile().venue_reach.address) {
  if (data) users_.emplace(*data);
  if (data && node.time().mode() == TimeAuthority::Mode::live) outages_.emplace(node, *data);
  node.add_configured_sources();
  condition_.reconciling = true;  // until the first check
  published_.set(health_ = assessed_ = assess_health(initial_observations()));
  tracker_.note_start(checked_at_);
  worker_.start({.name = "health",
                 .account = std::string(node.account().text()),
                 .step = [this] { step(); },
                 .interval = quiet_health_check_interval,
                 .consequence = "the status is out of date, and new problems raise no alert"});
}

NodeHealth HealthMonitor::report() const {
  AccountHealth account{std::string(node_.account().text()), node_.name()};
  account.age_ms = 0;
  account.replicas = {{node_.name(), "leader", static_cast<std::int64_t>(node_.journal().committed(node_.account()))}};
  const Clock::duration age = Clock::now() - published_current_at_.load();  // first, so that it is never too low
  account.hosted = *published_.get();
  mark_if_outdated(account.hosted, age);
  return {node_.name(), "", {{node_.name(), true, true}}, {std::move(account)}};
}

void HealthMonitor::catch_up() {
  const bool is_recent = Clock::now() - published_current_at_.load() < refresh_interval_max;
  if (is_recent && published_as_of_ == node_.journal().committed(node_.account())) return;
  refresh_requested_ = true;
  worker_.flush(std::chrono::seconds(2));
}

void HealthMonitor::step() {
  const Time began = wall_clock();
  if (began - std::exchange(checked_at_, began) >= sleep_ns_min) tracker_.note_wake(began);
  if (const Time now = node_.time().now(); now < started_at_ || clock_status().verdict == ClockVerdict::checking)
    started_at_ = now;
  if (broker_alerts_until_ - began > 60 * ns_per_s) broker_alerts_until_ = began;  // the clock was set back
  const bool is_active = node_.journal().committed(node_.account()) != condition_as_of_;
  HostedHealth health = assessed_;
  try {
    health = assessed_ = check(worker_.stop_token());
  } catch (const std::exception& error) {  // report it as a problem, and keep tracking the known ones
    health.problems.push_back(problem_of(
        Code::STATUS_UNKNOWN, std::string("The health check failed, so the status may be out of date: ") + error.what()));
  }
  // Approving live trading restarts the broker process.
  if (health_.mode == "dry_run" && health.mode != "dry_run") tracker_.note_start(began);
  health.checked_at = began.ns;
  for (AlertTriggered& alert : tracker_.update(health, began)) record(std::move(alert));
  published_.set(health_ = std::move(health));
  published_as_of_ = condition_as_of_;
  published_current_at_ = condition_current_at_;
  if (is_active || !health_.problems.empty()) worker_.wake_after(health_check_interval);
}

HealthObservations HealthMonitor::initial_observations() const {
  HealthObservations observed{node_.market(), condition_};
  if (!node_.venue_is_remote()) observed.broker = {.connection = "connected", .fills_on_bars = true};
  observed.live_clock = node_.time().mode() == TimeAuthority::Mode::live;
  observed.venue = node_.profile().venue.venue.text();
  observed.simulated = node_.venue_connected() ? node_.venue_is_simulated() : projection_.facts().simulated;
  observed.products = node_.profile().products;
  observed.rate_age_ms_max = node_.profile().account.rate_age_ms_max;
  observed.time_zone = node_.profile().account.time_zone;
  observed.started_at = started_at_;
  observed.now = node_.time().now();
  return observed;
}

HostedHealth HealthMonitor::check(const std::stop_token& stop) {
  HealthObservations observed = initial_observations();
  if (node_.venue_is_remote()) observed.broker = probe_.poll(node_.venue_connected(), node_.venue_refusal(), stop);
  forward_broker_alerts(observed.broker.alerts);
  observed.bars = node_.tape().progress();
  if (!recorded_strategies_) recorded_strategies_ = starting_point(node_.journal(), node_.account()).strategies;
  observed.former_strategies = *recorded_strategies_;
  if (const StrategyRunner* runner = node_.strategies()) {
    observed.strategies =
        observed.live_clock && health_.catch_up.step.empty() ? debounced_strategy_progress(*runner) : runner->progress();
    for (const SignalSourceId name : runner->names()) observed.former_strategies.erase(name);
  }
  refresh_condition();
  if (observed.live_clock) {
    observed.recurring_closures = pauses_.current_closures(node_.tape(), observed);
    observed.hidden_sessions = pauses_.with_hidden_sessions(node_.tape(), observed);
    observed.idle_subscriptions = idle_subscription_problems(condition_.followed, node_.heard_sources(), observed.strategies);
  }
  observed.knows_hours = node_.live_marks() && node_.live_marks()->quotes().is_supported();
  if (observed.knows_hours) observed.queue_setting = node_.live_marks()->quotes().queue_setting();
  if (observed.knows_hours && observed.bars.interval.empty()) quote_products_without_bars();
  if (const std::vector<ProductId> rates = rates_to_quote(observed); observed.knows_hours && !rates.empty())
    node_.live_marks()->quotes().refresh(rates, PriceNeed::watch);
  if (const std::vector<ProductId> products = protected_products(condition_); observed.knows_hours && !products.empty())
    node_.live_marks()->quotes().refresh(products, PriceNeed::watch);  // the next bar may be a day away
  if (const std::vector<ProductId> products = unpriced_held_parts(observed); observed.knows_hours && !products.empty())
    node_.live_marks()->quotes().refresh(products, PriceNeed::watch);
  for (const ProductId product : condition_.guarded)
    if (observed.knows_hours && node_.live_marks()->quotes().lacks_quotes(product)) observed.unquoted.insert(product);
  if (auto warnings = stop_distances_.check(observed, Clock::now(), condition_current_at_); !warnings.empty())
    node_.node().submit(node_.account(), std::vector<Message>(warnings.begin(), warnings.end()), node_.name());
  HostedHealth health = assess_health(observed);
  const StatusFacts& facts = projection_.facts();
  health.alerts_checked_through = alerts_checked_through_.ns;
  if (facts.venue_unreachable) health.alert_causes.push_back({std::string(text_of(Code::VENUE_UNREACHABLE))});
  if (facts.fees_deferred) health.alert_causes.push_back({std::string(text_of(Code::FEES_DEFERRED))});
  if (users_ && facts.second_approval) add_user_tasks(*users_, wall_time(), health);
  if (users_) check_tokens(observed, health);
  add_period_task(facts.last_closed_period, facts.period_open_since, node_.profile().account.time_zone, observed.now, health);
  add_reduced_withdrawal_tasks(facts.reduced_withdrawals, observed.now, health);
  add_alert_tasks(projection_.open_alerts(), health);
  keep_alert_causes(projection_.open_alerts(), health_, health);
  return health;
}

void HealthMonitor::refresh_condition() {
  if (refresh_requested_.exchange(false)) refresh_not_before_ = {};
  const auto checked_at = Clock::now();
  const Offset committed = node_.journal().committed(node_.account());
  if (committed == condition_as_of_) condition_current_at_ = checked_at;
  if (committed == condition_as_of_ || (Clock::now() < refresh_not_before_ && !clock_is_shifted())) return;
  projection_.advance(node_.journal(), node_.account());  // first, so that the condition covers the cause of each alert
  const Time newest_alert_at = projection_.facts().newest_alert_at;
  const auto began = Clock::now();
  condition_ = read_account_condition(node_.journal(), node_.account(), node_.market(), node_.time().now(), projection_,
                                      node_.strategy_bindings());
  alerts_checked_through_ = newest_alert_at;
  condition_as_of_ = committed;
  condition_current_at_ = checked_at;
  refresh_not_before_ = began + std::min<Clock::duration>(refresh_pause_factor * (Clock::now() - began), refresh_interval_max);
}

void HealthMonitor::check_tokens(const HealthObservations& observed, HostedHealth& health) {
  const auto check_with = [&](const UserLog::Contents& log) {
    return tokens_.check(log, node_.account().text(), condition_.followed, observed.strategies, wall_time());
  };
  TokenWatch::Findings found;
  try {
    found = check_with(users_->read());
  } catch (const std::runtime_error&) {
    found = check_with(nullptr);
    if (!is_cause_listed(health, text_of(Code::USERS_UNREADABLE), "")) add_user_tasks(*users_, wall_time(), health);
  }
  std::map<std::string, std::size_t> counts;
  for (HealthProblem& task : found.tasks)
    if (++counts[task.code] <= rows_per_code_max)
      health.tasks.push_back(std::move(task));
    else
      ++health.tasks.back().more;
  for (AlertTriggered& alert : found.alerts) record(std::move(alert));
}

// Quotes are the only prices against which these products' loss limits can be checked.
void HealthMonitor::quote_products_without_bars() {
  std::vector<ProductId> products;
  for (const ProductId product : condition_.traded)
    if (node_.market().last_bar(product).length_ns == 0 && !condition_.ended.contains(product)) products.push_back(product);
  node_.live_marks()->quotes().refresh(products, PriceNeed::watch);
}

// A venue cannot send an alert to an account, so the broker process's critical ones are taken from its status.
void HealthMonitor::forward_broker_alerts(const std::vector<AlertTriggered>& alerts) {
  const Time forwarded = broker_alerts_until_;
  for (const AlertTriggered& alert : alerts) {
    if (alert.at <= forwarded) continue;
    broker_alerts_until_ = std::max(broker_alerts_until_, alert.at);
    record({alert.rule, alert.severity, {}, alert.subject + ": " + alert.text, alert.at});
  }
}

// It does not wait for the commit, which would delay a leadership transfer if the quorum is lost.
void HealthMonitor::record(AlertTriggered alert) {
  if (alert.subject.empty()) alert.subject = node_.account().text();
  alert.at = node_.time().now();
  node_.node().submit(node_.account(), {std::move(alert)}, node_.name());
}

}  // namespace tally
