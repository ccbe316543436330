#include "node/operations/health_monitor.hpp"

#include <spdlog/spdlog.h>

#include <boost/json.hpp>

#include "actors/risk_authority/risk_authority.hpp"
#include "actors/subscription/subscription.hpp"
#include "node/storage/shard_reading.hpp"
#include "node/venue/venue_protocol.hpp"

namespace tally {
namespace {

constexpr std::chrono::milliseconds health_check_interval{500};
constexpr int desk_connect_seconds = 1;
constexpr int refresh_pause_factor = 100;  // reading the account's state takes at most 1 % of a core

std::string no_venue_session_text(const AccountNode& node) {
  return "the node has no session with the broker or venue process at " + node.profile().venue_reach.address;
}

}  // namespace

void HealthMonitor::Outage::update(bool failing) {
  if (failing == began.has_value()) return;
  began = failing ? std::optional(Clock::now()) : std::nullopt;
  began_at = failing ? wall_clock().ns : 0;
}

bool HealthMonitor::Outage::take_alert() {
  return began && Clock::now() - *began >= std::chrono::milliseconds(outage_alert_after_ms) && !std::exchange(alerted, true);
}

bool HealthMonitor::Outage::take_recovery() { return !began && std::exchange(alerted, false); }

HealthMonitor::HealthMonitor(AccountNode& node) : node_(node) {
  const bool live = node.time().mode() == TimeAuthority::Mode::live;
  health_.clock = live ? "live" : "backtest";
  if (!node.venue_is_remote()) health_.broker = "connected";
  if (live || node.venue_is_remote()) thread_ = std::jthread([this](const std::stop_token& stop) { run(stop); });
}

NodeHealth HealthMonitor::report() const {
  AccountHealth account{std::string(node_.account().text()), node_.name()};
  account.age_ms = 0;
  account.replicas = {{node_.name(), "leader", static_cast<std::int64_t>(node_.journal().committed(node_.account()))}};
  const std::lock_guard lock(mutex_);
  account.hosted = health_;
  return {node_.name(), "", {{node_.name(), true, true}}, {std::move(account)}};
}

void HealthMonitor::run(const std::stop_token& stop) {
  std::mutex mutex;
  std::condition_variable_any stopped;
  std::unique_lock lock(mutex);
  std::string logged;
  while (!stop.stop_requested()) {
    try {
      if (node_.venue_is_remote()) check_broker(stop);
      if (node_.time().mode() == TimeAuthority::Mode::live) check_prices();
    } catch (const std::exception& error) {
      if (std::exchange(logged, error.what()) != error.what()) spdlog::warn("health check failed: {}", logged);
    }
    stopped.wait_for(lock, stop, health_check_interval, [] { return false; });
  }
}

// Two connections must be up: from the node to the broker process, and from there to the broker.
void HealthMonitor::check_broker(const std::stop_token& stop) {
  if (!node_.venue_connected()) {
    probe_.reset();
    has_desk_ = true;
    const std::lock_guard lock(mutex_);
    health_.broker = "disconnected";
    health_.broker_detail = no_venue_session_text(node_);
  } else if (has_desk_) {
    probe_desk(stop);
  }
  std::unique_lock lock(mutex_);
  broker_.update(health_.broker == "disconnected");
  health_.broker_lost_at = broker_.began_at;
  const HostedHealth health = health_;
  lock.unlock();
  if (broker_.take_alert()) alert("BROKER_DISCONNECTED", Severity::critical, broker_lost_text(health));
  if (broker_.take_recovery()) alert("BROKER_RECONNECTED", Severity::info, "The broker is connected again.");
}

// A failed probe changes nothing. If the process is down, the account's own session ends too.
void HealthMonitor::probe_desk(const std::stop_token& stop) {
  namespace protocol = venue_protocol;
  std::optional<std::string> line;
  try {
    if (!probe_) probe_ = LineSocket::connect_tcp(node_.profile().venue_reach.address, desk_connect_seconds);
    if (!probe_) return;
    const std::stop_callback interrupt(stop, [this] { probe_->shut_down(); });
    probe_->give_up_after(protocol::silence_seconds);
    probe_->write_line(protocol::text_of(protocol::ToVenue(protocol::AskStanding{})));
    line = probe_->read_line(LineSocket::line_max);
  } catch (const SocketError& error) {
    spdlog::debug("cannot query the broker process: {}", error.what());
  }
  if (!line) return probe_.reset();
  const protocol::FromVenue response = protocol::read_from_venue(*line);
  const auto* status = std::get_if<protocol::Audited>(&response);
  const boost::json::object desk = status ? boost::json::parse(status->json).as_object() : boost::json::object();
  has_desk_ = desk.contains("connected");
  if (!has_desk_) probe_.reset();
  const bool connected = !has_desk_ || desk.at("connected").as_bool();
  std::unique_lock lock(mutex_);
  health_.broker = connected ? "connected" : "disconnected";
  health_.broker_detail = connected ? std::string() : std::string(desk.at("why").as_string());
  lock.unlock();
  if (const auto* notes = desk.if_contains("notes")) raise_desk_alerts(*notes);
}

// A venue cannot send an alert to an account, so the desk's critical ones are taken from its status.
void HealthMonitor::raise_desk_alerts(const boost::json::value& notes) {
  for (const boost::json::value& note : notes.as_array()) {
    const auto text = [&](const char* key) { return std::string(note.at(key).as_string()); };
    const Time at{note.at("at").as_int64()};
    if (text("severity") != "critical" || at <= desk_alerts_until_) continue;
    desk_alerts_until_ = at;
    alert(text("rule"), Severity::critical, text("subject").append(": ").append(text("text")));
  }
}

void HealthMonitor::check_prices() {
  refresh_traded_products();
  std::vector<std::string> stale;
  for (const ProductId product : traded_) {
    const auto mark = node_.market().mark(product);
    if (!mark || (node_.time().now() - mark->at) / ns_per_ms > price_age_ms_max_) stale.emplace_back(product.text());
  }
  std::ranges::sort(stale);
  prices_.update(!stale.empty());
  std::unique_lock lock(mutex_);
  health_.stale_products = std::move(stale);
  health_.stale_since = prices_.began_at;
  const HostedHealth health = health_;
  lock.unlock();
  if (prices_.take_alert()) alert("PRICES_STALE", Severity::warning, stale_prices_text(health));
  if (prices_.take_recovery()) alert("PRICES_CURRENT", Severity::info, "All prices are current again.");
}

void HealthMonitor::refresh_traded_products() {
  const Offset committed = node_.journal().committed(node_.account());
  const auto began = Clock::now();
  if (committed == traded_as_of_ || began < refresh_not_before_) return;
  ShardReading reading(node_.journal(), node_.account());
  price_age_ms_max_ = reading.state<RiskAuthority>(node_.account()).limits.mark_age_ms_max;
  traded_.clear();
  reading.for_each<Subscription>([&](Symbol, const Subscription::State& state) {
    if (!state.investor.empty() && (state.terms.active || state.position != Quantity{})) traded_.insert(state.product);
  });
  traded_as_of_ = committed;
  refresh_not_before_ = began + refresh_pause_factor * (Clock::now() - began);
}

// It does not wait for the commit, which would delay a leadership transfer if the quorum is lost.
void HealthMonitor::alert(std::string_view rule, Severity severity, std::string text) {
  AlertTriggered alert{RuleId(rule), severity, std::string(node_.account().text()), std::move(text), node_.time().now()};
  node_.node().submit(node_.account(), {std::move(alert)}, node_.name());
}

}  // namespace tally
