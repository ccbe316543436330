#include "app/notify/notifier.hpp"

#include <iostream>
#include <mutex>
#include <thread>

#include "app/notify/alert_reader.hpp"
#include "app/notify/delivery.hpp"
#include "files/time_text.hpp"
#include "files/wall_time.hpp"
#include "messages/shape.hpp"
#include "node/core/failure.hpp"
#include "node/core/remedies.hpp"

namespace tally {
namespace {

constexpr auto notifier_poll_interval = std::chrono::milliseconds(250);
constexpr std::int64_t idle_save_interval_ns = 10 * ns_per_s;

// Intervals must not jump with the wall clock.
Time steady_time() {
  return {std::chrono::duration_cast<std::chrono::nanoseconds>(std::chrono::steady_clock::now().time_since_epoch()).count()};
}

void log_notifier(const std::string& line) { std::cout << iso_time(wall_time()) + "  " + line + '\n' << std::flush; }

class Notifier {
 public:
  Notifier(const NotifySettings& settings, RemedyOptions options) : settings_(settings), options_(std::move(options)) {
    for (const NotifyDestination& destination : settings.destinations)
      outboxes_.emplace_back(settings.intervals, destination.investor.empty());
    for (std::size_t at = 0; at < outboxes_.size(); ++at)
      senders_.emplace_back([this, at](const std::stop_token& token) {
        while (!token.stop_requested())
          if (!send_next(at)) std::this_thread::sleep_for(notifier_poll_interval);
      });
  }

  // Returns when `stop` does. Throws Failure when the node goes down.
  void follow(AlertReader& reader, const std::function<bool()>& stop) {
    for (bool reading = false; !stop(); std::this_thread::sleep_for(notifier_poll_interval)) {
      const NodeStanding standing = reader.standing();
      const bool active = standing == NodeStanding::leader || !settings_.only_on_leader;
      if (active && !reading) start_reading(reader);
      reading = active;
      if (active) read(reader);
      const std::scoped_lock lock(mutex_);
      account_ = reader.account();
      contact_.active = active;
      if (standing != NodeStanding::no_leader) contact_.healthy_at = steady_time();
    }
    senders_.clear();
    save(reader);
  }

  // A standby may take over now, so this one stops delivering.
  void lost_node() {
    const std::scoped_lock lock(mutex_);
    if (settings_.only_on_leader) contact_.active = false;
  }

 private:
  void start_reading(AlertReader& reader) {
    const std::vector<Offset> positions = reader.rewind();
    const std::scoped_lock lock(mutex_);
    for (Outbox& outbox : outboxes_) outbox.clear();
    started_after_ = positions;
    open_ = {};
    read_ = 0;
    contact_.active = false;  // until the open alerts are complete
    log_notifier("following the alerts of " + reader.account());
  }

  void read(AlertReader& reader) {
    const Offset through = reader.read([&](const Message& message, Offset offset) {
      const std::scoped_lock lock(mutex_);
      fold_open_alerts(open_, message, offset);
      if (const auto* alert = std::get_if<AlertTriggered>(&message)) route(reader, *alert, offset);
    });
    std::unique_lock lock(mutex_);
    read_ = through;
    if (!std::exchange(has_delivered_, false) && steady_time().ns - saved_at_.ns < idle_save_interval_ns) return;
    lock.unlock();
    save(reader);
  }

  void route(const AlertReader& reader, const AlertTriggered& alert, Offset offset) {
    for (std::size_t at = 0; at < outboxes_.size(); ++at) {
      const NotifyDestination& destination = settings_.destinations[at];
      if (offset <= started_after_[at] || alert.severity < destination.severity) continue;
      const auto visible = destination.investor.empty() ? alert : reader.for_investor(destination.investor, alert);
      if (visible) outboxes_[at].add(*visible, offset);
    }
  }

  void save(AlertReader& reader) {
    std::unique_lock lock(mutex_);
    std::vector<Offset> delivered;
    for (const Outbox& outbox : outboxes_) delivered.push_back(outbox.delivered_through(read_));
    const Offset before_open = open_.before_oldest(read_);
    saved_at_ = steady_time();
    lock.unlock();
    reader.save(before_open, delivered);
  }

  bool send_next(std::size_t at) {
    std::unique_lock lock(mutex_);
    std::optional<Notification> due = outboxes_[at].take(open_, contact_, steady_time());
    if (!due) return false;
    const std::string account = account_;
    lock.unlock();
    const NotifyDestination& destination = settings_.destinations[at];
    if (destination.investor.empty())
      for (AlertGroup& group : due->alerts) group.newest.text = with_options(group.newest.text, options_);
    const std::string failure = deliver(destination, *due, account, settings_.intervals.timeout_seconds);
    const std::string what = destination.name + ": " + std::string(shape::enumerator_name(due->kind));
    log_notifier(failure.empty() ? what + " delivered" : what + " not delivered, and will be retried: " + failure);
    lock.lock();
    if (failure.empty()) outboxes_[at].delivered(*due, steady_time());
    if (!failure.empty()) outboxes_[at].failed(steady_time());
    has_delivered_ |= failure.empty();
    return true;
  }

  const NotifySettings& settings_;
  const RemedyOptions options_;
  std::mutex mutex_;  // guards everything below but the threads
  std::vector<Outbox> outboxes_;
  std::vector<Offset> started_after_;  // each destination's cursor when reading began
  AlertGroups open_;
  Offset read_ = 0;
  NodeContact contact_{steady_time()};
  std::string account_;
  bool has_delivered_ = false;  // since the cursors were saved
  Time saved_at_;
  std::vector<std::jthread> senders_;
};

}  // namespace

void run_notifier(const Where& where, const NotifySettings& settings, const std::string& from,
                  const std::function<bool()>& stop) {
  Notifier notifier(settings, {where.data ? std::filesystem::absolute(*where.data).string() : "", where.account.value_or("")});
  std::string reported;
  while (!stop()) {
    try {
      AlertReader reader(where, settings, from);
      reported.clear();
      notifier.follow(reader, stop);
    } catch (const BadRequest&) {
      throw;
    } catch (const std::runtime_error& error) {
      notifier.lost_node();
      if (std::exchange(reported, error.what()) != error.what()) log_notifier("waiting for the node: " + reported);
      std::this_thread::sleep_for(notifier_poll_interval);
    }
  }
}

}  // namespace tally
