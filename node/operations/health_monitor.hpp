// Monitor of a running account's broker connection and price ages. It records an alert when either has failed for
// outage_alert_after_ms, and another one when it recovers.
//
// A price is stale if the risk authority would deny an entry because of its age, and the product has an active subscription or a
// position. Prices cannot be stale on a clock that the bars drive.
#pragma once

#include <chrono>
#include <condition_variable>
#include <mutex>
#include <set>
#include <thread>

#include "node/account/account_node.hpp"
#include "node/control/line_socket.hpp"
#include "node/core/health.hpp"

namespace tally {

class HealthMonitor {
 public:
  // `node` outlives the monitor.
  explicit HealthMonitor(AccountNode& node);

  // Does no I/O. Thread-safe.
  NodeHealth report() const;

 private:
  using Clock = std::chrono::steady_clock;

  // A condition that raises one alert if it lasts, and one when it ends.
  struct Outage {
    std::optional<Clock::time_point> began{};
    std::int64_t began_at = 0;  // on the wall clock
    bool alerted = false;

    void update(bool failing);
    bool take_alert();     // true once, when the outage has lasted long enough
    bool take_recovery();  // true once, after an outage that raised an alert
  };

  void run(const std::stop_token& stop);
  void check_broker(const std::stop_token& stop);
  void probe_desk(const std::stop_token& stop);
  void raise_desk_alerts(const boost::json::value& notes);
  void check_prices();
  void refresh_traded_products();
  void alert(std::string_view rule, Severity severity, std::string text);

  AccountNode& node_;
  mutable std::mutex mutex_;
  HostedHealth health_;  // guarded by mutex_

  // The rest belongs to the monitor's thread.
  Outage broker_, prices_;
  std::optional<LineSocket> probe_;
  Time desk_alerts_until_ = wall_clock() + -60 * ns_per_s;  // the desk's alerts up to this time are not raised
  bool has_desk_ = true;                                    // false once the venue has shown that it is no broker process
  std::set<ProductId> traded_;
  std::int64_t price_age_ms_max_ = 0;
  Offset traded_as_of_ = 0;
  Clock::time_point refresh_not_before_{};
  std::jthread thread_;
};

}  // namespace tally
