// The pre-flight check of a FIX broker: it logs on, sends test queries and logs out. Pending execution reports are left
// unacknowledged, so the broker resends them when the adapter starts.
#include <chrono>
#include <cstdlib>

#include "venues/fix/fix_adapter.hpp"
#include "venues/fix/fix_values.hpp"

namespace tally {
namespace {

using Verdict = BrokerCheck::Verdict;
using Clock = std::chrono::steady_clock;

constexpr auto logon_max = std::chrono::seconds(15);
constexpr const char* probe = "TALLYCHECK";  // request ID, and the ClOrdID of a nonexistent order

Time wall_clock() {
  return {std::chrono::duration_cast<std::chrono::nanoseconds>(std::chrono::system_clock::now().time_since_epoch()).count()};
}

struct FixProbeResults {
  std::mutex mutex;
  std::condition_variable updated;
  std::optional<Clock::time_point> heartbeat_at;
  std::int64_t clock_ahead_ns = 0;   // our clock minus the broker's
  bool has_status = false;           // OrderStatusRequest (H) got a response
  bool has_mass_status = false;      // OrderMassStatusRequest (AF) got a response
  std::string rejected_types;        // the message types that the broker rejected
  bool has_pending_reports = false;  // the broker has pending reports
  const FixOrders* orders = nullptr;
  std::optional<FixPositionRequest> positions;

  void on_message(const FixMessage& message) {
    const std::lock_guard lock(mutex);
    if (message.type == "0" && message.text(112) == probe) {
      heartbeat_at = Clock::now();
      clock_ahead_ns = wall_clock() - read_fix_time(message.text(52));
    } else if (message.type == "3" || message.type == "j") {
      if (positions && (message.text(372) == "AN" || message.text(372).empty()))
        positions->refuse("the broker rejected the request: " + message.text(58));
      else
        rejected_types += " " + message.text(372);
    } else if (message.type == "AO" || message.type == "AP") {
      if (positions) positions->on_message(message, *orders, wall_clock());
    } else if (message.type == "8" && (message.text(150) == "I" || message.find(584))) {
      (message.text(11) == probe ? has_status : has_mass_status) = true;
    } else if (message.type == "8" && message.text(11) == probe) {
      has_status = true;
    } else if (message.type != "0") {
      has_pending_reports = true;
      updated.notify_all();
      throw std::runtime_error("left unprocessed until the node starts");
    }
    updated.notify_all();
  }
  template <class Condition>
  bool wait(std::chrono::milliseconds longest, Condition condition) {
    std::unique_lock lock(mutex);
    return updated.wait_for(lock, longest, [&] { return has_pending_reports || condition(); });
  }
};

bool wait_for_fix_logon(FixLine& line) {
  for (const auto end = Clock::now() + logon_max; Clock::now() < end; std::this_thread::sleep_for(std::chrono::milliseconds(20)))
    if (line.logons() > 0) return true;
  return false;
}

BrokerCheck clock_check(std::int64_t ahead_ns) {
  const std::int64_t ms = ahead_ns / ns_per_ms;
  const std::string text =
      "this machine's clock is " + std::to_string(std::llabs(ms)) + " ms " + (ms >= 0 ? "ahead of" : "behind") + " the broker's";
  if (std::llabs(ms) < 2'000) return {"clock", Verdict::good, text};
  return {"clock", std::llabs(ms) < 60'000 ? Verdict::warning : Verdict::missing, text + ". Synchronize both clocks with NTP"};
}

BrokerCheck positions_check(FixLine& line, FixProbeResults& results, const FixOrders& orders, const FixSettings& settings) {
  using State = FixPositionRequest::State;
  std::string reason = "positionReports is false";
  if (settings.position_reports) {
    std::unique_lock lock(results.mutex);
    results.orders = &orders;
    results.positions.emplace(probe, settings.answer_ms * ns_per_ms, wall_clock());
    lock.unlock();
    line.session().send(orders.positions(probe, wall_clock()));
    lock.lock();
    while (results.positions->state(wall_clock()) == State::waiting)
      results.updated.wait_for(lock, std::chrono::milliseconds(20));
    const State state = results.positions->state(wall_clock());
    if (state == State::reported) return {"positions", Verdict::good, "the broker reports its positions"};
    reason = state == State::refused ? results.positions->refusal() : "no response to RequestForPositions (AN)";
  }
  return {"positions", Verdict::warning, reason + ". Positions can only be verified with `tally reconcile --statement FILE`"};
}

}  // namespace

std::vector<BrokerCheck> FixAdapter::check() {
  std::vector<BrokerCheck> checks;
  for (const bool drop_copy : {false, true}) {
    if (drop_copy && !settings_.drop_copy) continue;
    const std::string name = drop_copy ? "drop copy" : "session";
    try {
      FixProbeResults results;
      FixLine line(line_settings(drop_copy), directory_of(drop_copy),
                   [&](const FixMessage& message) { results.on_message(message); });
      line.session().start();
      if (!wait_for_fix_logon(line)) {
        checks.push_back({name, Verdict::missing, "logon failed: " + line.why()});
        continue;
      }
      const FixNumbers numbers = line.session().numbers();
      checks.push_back(
          {name, Verdict::good,
           "logged on, next sequence numbers: " + std::to_string(numbers.in) + " in, " + std::to_string(numbers.out) + " out"});
      const auto sent_at = Clock::now();
      line.session().send({"1", {{112, probe}}});
      results.wait(std::chrono::milliseconds(settings_.answer_ms), [&] { return results.heartbeat_at.has_value(); });
      if (results.heartbeat_at) {
        const auto ms = std::chrono::duration_cast<std::chrono::milliseconds>(*results.heartbeat_at - sent_at).count();
        checks.push_back({name + " heartbeat", Verdict::good, "response received in " + std::to_string(ms) + " ms"});
        if (!drop_copy) checks.push_back(clock_check(results.clock_ahead_ns));
      }
      if (!drop_copy && !results.has_pending_reports && !symbols_.empty()) {
        DeskOrder probe_order;
        probe_order.command.order = ClientOrderId(probe);
        probe_order.command.batch.product = symbols_.front().product;
        line.session().send(encoder_.all_statuses(probe));
        line.session().send(encoder_.status(probe_order, probe));
        results.wait(std::chrono::milliseconds(settings_.answer_ms), [&] { return results.has_status; });
        const std::lock_guard lock(results.mutex);
        if (results.has_status || results.has_mass_status)
          checks.push_back({"order status", Verdict::good, "the broker responds to order status requests"});
        else if (!results.has_pending_reports)
          checks.push_back({"order status", Verdict::warning,
                            "no response. After a disconnect you will have to reconcile open orders with the broker manually"});
        if (!results.rejected_types.empty())
          checks.push_back({"refused", Verdict::warning, "the broker rejected these message types:" + results.rejected_types});
      }
      if (!drop_copy && !results.has_pending_reports) checks.push_back(positions_check(line, results, encoder_, settings_));
      if (results.has_pending_reports)
        checks.push_back({name, Verdict::good, "the broker has pending reports, which are processed when the node starts"});
    } catch (const std::exception& error) {
      checks.push_back({name, Verdict::missing, error.what()});
    }
  }
  return checks;
}

}  // namespace tally
