// The notifier process. It reads an account's alerts and status, and delivers them through one channel per destination. It also
// pings the dead man's switch, an external monitor that raises the alarm when the pings stop.
#include "app/notify/notifier.hpp"

#include <boost/json.hpp>
#include <iostream>
#include <mutex>
#include <thread>

#include "actors/host/live/shifted_clock.hpp"
#include "app/notify/alert_reader.hpp"
#include "app/notify/delivery.hpp"
#include "app/notify/duties.hpp"
#include "app/notify/sent_alerts_file.hpp"
#include "app/notify/triage.hpp"
#include "files/time_text.hpp"
#include "files/wall_time.hpp"
#include "messages/codes.hpp"
#include "messages/shape.hpp"
#include "messages/utf8.hpp"
#include "node/account/access/node_access.hpp"
#include "node/core/failure.hpp"
#include "node/core/remedies.hpp"
#include "node/core/worker.hpp"

namespace tally {
namespace {

constexpr std::int64_t idle_save_interval_ns = 10 * ns_per_s;
constexpr std::int64_t notifier_recheck_interval_ns = 5 * ns_per_s;
constexpr std::int64_t switch_retry_ns = 15 * ns_per_s;  // Healthchecks may ignore more than five requests a minute
constexpr std::int64_t lasting_failure_ns = 10 * ns_per_s;

std::chrono::milliseconds notifier_poll_interval() { return std::chrono::milliseconds(clock_is_shifted() ? 250 : 1'000); }

// Intervals must not jump with the wall clock.
Time steady_time() {
  return {std::chrono::duration_cast<std::chrono::nanoseconds>(std::chrono::steady_clock::now().time_since_epoch()).count()};
}

void log_notifier(const std::string& line) { std::cout << iso_time(wall_time()) + "  " + line + '\n' << std::flush; }

// One destination, or the dead man's switch.
struct NotifyChannel {
  NotifyChannel(NotifyDestination target, const NotifyIntervals& intervals, const StatusWatch& status)
      : destination(std::move(target)), outbox(intervals, is_for_operator()), triage(destination, outbox, status) {}

  NotifyDestination destination;
  Outbox outbox;
  Triage triage;
  bool active = false;                // this notifier is the one that delivers to it
  Offset started_after = 0;           // its cursor when reading began
  std::optional<Notification> due{};  // set until the attempt has ended
  bool shutdown_notice_pending = false;
  std::optional<Time> failing_since{};
  std::string lasting_failure{};
  std::string obstacle{};  // a configuration error; a standby detects it too, without sending
  std::filesystem::file_time_type secret_modified_at{};
  Worker sender;

  bool is_switch() const { return destination.name == DeadMansSwitch::name; }
  bool is_for_operator() const { return destination.investor.empty(); }
  std::string name() const { return destination.name; }
  // A new phone under the old name has received nothing yet.
  std::string identity() const { return destination.name + ' ' + secret_file_of(destination); }
  void forget_failure() {
    failing_since.reset();
    lasting_failure.clear();
    triage.set_failing(false);
  }
};

class Notifier {
 public:
  Notifier(const NotifySettings& settings, RemedyOptions options) : settings_(settings), options_(std::move(options)) {
    for (const NotifyDestination& destination : settings.destinations) add_channel(channels_, destination);
    if (!settings.dead_mans_switch.url_file.empty()) add_channel(dead_mans_switch_, settings.dead_mans_switch.destination());
    // The reading thread may be waiting for a frozen node, which has to be reported too.
    const auto dispatch_locked = [this] {
      const std::scoped_lock lock(mutex_);
      dispatch();
    };
    timer_.start({.name = "notifier-timer",
                  .step = dispatch_locked,
                  .interval = std::chrono::seconds(std::min<std::int64_t>(settings.intervals.down_seconds, 5))});
  }
  ~Notifier() { stop_sending(); }

  // Continues from the state in `file`, and keeps it there. Only the first call counts.
  void remember_in(const std::filesystem::path& file) {
    if (sent_file_) return;
    const std::scoped_lock lock(mutex_);
    for (const DeliveryHealth& row : sent_file_.emplace(file).read())
      for (const auto& channel : channels_)
        if (row.destination == channel->identity()) channel->triage.restore(row.sent);
  }

  // Runs until `stop` returns true. Throws Failure when the node goes down.
  void follow(AlertReader& reader, const std::function<bool()>& stop) {
    std::vector<bool> previously_served(channels_.size());
    next_assignment_check_ = {};
    for (NodeLeadership previous = NodeLeadership::no_leader; !stop(); pause()) {
      const NodeLeadership leadership = reader.leadership();
      const std::vector<bool> delivers_to =
          destinations_to_serve(reader, leadership, std::exchange(previous, leadership) != leadership);
      const bool serves_any = std::ranges::count(delivers_to, true) > 0;
      if (std::exchange(previously_served, delivers_to) != delivers_to && serves_any) start_reading(reader);
      if (serves_any) read(reader, delivers_to);
      if (!dead_mans_switch_.empty()) ping_switch(reader, leadership);
      std::unique_lock lock(mutex_);
      account_ = reader.account();
      for (std::size_t at = 0; at < channels_.size(); ++at) {
        NotifyChannel& channel = *channels_[at];
        channel.active = delivers_to[at];
        if (channel.active || leadership == NodeLeadership::no_leader) continue;
        channel.forget_failure();  // a standby makes no attempts, so it would never learn of a recovery
        channel.outbox.retry_now();
      }
      if (leadership != NodeLeadership::no_leader) healthy_at_ = steady_time();
      dispatch();
      lock.unlock();
      store_sent_alerts();
      report(reader);
    }
    stop_sending();
    store_sent_alerts();
    save(reader, previously_served);
  }

  // Called when the node is unreachable. Stops delivering, because a standby node may take over.
  void on_node_lost() {
    const std::scoped_lock lock(mutex_);
    has_shutdown_notice_ = false;
    if (settings_.only_on_leader)
      for (const auto& channel : channels_) channel->active = false;
    dispatch();
  }

 private:
  using Channels = std::vector<std::unique_ptr<NotifyChannel>>;

  void add_channel(Channels& channels, const NotifyDestination& destination) {
    NotifyChannel& channel = *channels.emplace_back(std::make_unique<NotifyChannel>(destination, settings_.intervals, status_));
    channel.sender.start({.name = channel.is_switch() ? "dead-mans-switch" : "destination/" + destination.name,
                          .step = [this, &channel] { send(channel); },
                          .silence_limit = std::chrono::seconds(settings_.intervals.timeout_seconds + 30)});
  }

  void stop_sending() {
    timer_.stop();
    for (const auto end : {&Worker::request_stop, &Worker::stop})
      for (const Channels* channels : {&channels_, &dead_mans_switch_})
        for (const auto& channel : *channels) (channel->sender.*end)();
  }

  void pause() const {
    std::this_thread::sleep_for(has_shutdown_notice_ ? std::chrono::milliseconds(50) : notifier_poll_interval());
  }

  // For each destination, whether this notifier delivers to it.
  std::vector<bool> destinations_to_serve(AlertReader& reader, NodeLeadership leadership, bool has_changed) {
    const bool delivers = leadership == NodeLeadership::leader || !settings_.only_on_leader;
    if (!has_changed && steady_time() < next_assignment_check_) return delivers_to_;
    next_assignment_check_ = steady_time() + notifier_recheck_interval_ns;
    const NodeHealth health =
        delivers || leadership == NodeLeadership::no_leader || channels_.empty() ? NodeHealth{} : reader.health();
    delivers_to_.clear();
    for (const auto& channel : channels_)
      delivers_to_.push_back(delivers || must_take_over_delivery(health, reader.account(), channel->destination.name));
    const std::scoped_lock lock(mutex_);
    copy_sent_alerts(health, reader.account());
    for (const Channels* channels : {&channels_, &dead_mans_switch_})
      for (const auto& channel : *channels) {
        channel->obstacle = destination_setup_error(channel->destination);
        std::error_code missing;  // a corrected secret must not wait for the back-off
        const auto written = std::filesystem::last_write_time(secret_file_of(channel->destination), missing);
        if (std::exchange(channel->secret_modified_at, written) != written) channel->outbox.retry_now();
      }
    return delivers_to_;
  }

  // A standby copies what the leader has sent, so that it can send the ends after a failover. The caller holds the lock.
  void copy_sent_alerts(const NodeHealth& health, const std::string& account) {
    const AccountHealth* status = health.find(account);
    for (const DeliveryHealth& row : health.deliveries) {
      if (!status || row.node != status->leader || row.account != account) continue;
      for (std::size_t at = 0; at < channels_.size(); ++at)
        if (!delivers_to_[at] && row.destination == channels_[at]->name()) channels_[at]->triage.restore(row.sent);
    }
  }

  std::vector<DeliveryHealth> sent_alerts(std::string (NotifyChannel::*label)() const) {
    const std::scoped_lock lock(mutex_);
    std::vector<DeliveryHealth> rows;
    rows.reserve(channels_.size());
    for (const auto& channel : channels_) rows.push_back({.destination = (*channel.*label)(), .sent = channel->triage.sent()});
    return rows;
  }

  void store_sent_alerts() {
    if (sent_file_) sent_file_->write(sent_alerts(&NotifyChannel::identity));
  }

  // Pings the dead man's switch. Each ping requires a fresh health report, so the pings stop if the node hangs.
  void ping_switch(AlertReader& reader, NodeLeadership leadership) {
    NotifyChannel& channel = *dead_mans_switch_.front();
    std::unique_lock lock(mutex_);
    if (channel.due || steady_time() < next_switch_check_) return;
    lock.unlock();
    const NodeHealth health = leadership == NodeLeadership::leader ? reader.health() : NodeHealth{};
    const std::string obstacle = leadership == NodeLeadership::leader ? exit_blocking_problem(health, reader.account())
                                                                      : std::string(text_of(Code::NOT_LEADER));
    const Time now = steady_time();
    if (std::exchange(switch_obstacle_, obstacle) != obstacle)
      log_notifier(obstacle.empty() ? "requesting the dead man's switch" : "not requesting the dead man's switch: " + obstacle);
    lock.lock();
    next_switch_check_ = now + std::min(notifier_recheck_interval_ns, switch_interval_ns());
    if (!obstacle.empty()) return channel.forget_failure();
    channel.due.emplace();
    channel.sender.wake();
  }

  // The ping interval less half a second, because the ping is sent in the first polling round after it ends.
  std::int64_t switch_interval_ns() const { return settings_.dead_mans_switch.interval_seconds * ns_per_s - ns_per_s / 2; }

  void report(AlertReader& reader) {
    boost::json::object failures;
    bool notifies_operator = false, has_announced = has_shutdown_notice_;
    std::unique_lock lock(mutex_);
    for (const Channels* channels : {&channels_, &dead_mans_switch_})
      for (const auto& channel : *channels) {
        failures[channel->destination.name] = as_utf8(channel->obstacle.empty() ? channel->lasting_failure : channel->obstacle);
        notifies_operator |= channel->is_for_operator();
        has_announced &= !channel->shutdown_notice_pending;
      }
    lock.unlock();
    const boost::json::object sent = health_json({.node = "", .deliveries = sent_alerts(&NotifyChannel::name)});
    const boost::json::object response = reader.report({{"cursor", settings_.supervised ? "" : settings_.cursor},
                                                        {"failures", std::move(failures)},
                                                        {"deliveries", sent.at("deliveries")},
                                                        {"tells_operator", notifies_operator},
                                                        {"has_announced", has_announced}});
    if (!response.contains("shutdown") || std::exchange(has_shutdown_notice_, true)) return;
    lock.lock();
    notice_.note = response.at("shutdown").as_string();
    notice_.is_routine = response.contains("is_routine") && response.at("is_routine").as_bool();
    for (const auto& channel : channels_) channel->shutdown_notice_pending = channel->is_for_operator();
    dispatch();
  }

  void start_reading(AlertReader& reader) {
    const std::vector<Offset> positions = reader.rewind();
    const std::scoped_lock lock(mutex_);
    for (std::size_t at = 0; at < channels_.size(); ++at) {
      channels_[at]->triage.restore(channels_[at]->triage.sent());
      channels_[at]->started_after = positions[at];
      channels_[at]->active = false;  // until all open alerts have been read
    }
    open_alerts_ = {};
    status_ = {};
    read_through_ = 0;
    log_notifier("following the alerts of " + reader.account());
  }

  void read_status(AlertReader& reader) {
    const NodeHealth health = reader.health();
    const std::scoped_lock lock(mutex_);
    status_.update(health, reader.account(), steady_time());
  }

  // The caller holds the lock.
  void run_triage(const std::vector<bool>& delivers_to) {
    std::vector<Triage*> served;
    for (std::size_t at = 0; at < channels_.size(); ++at)
      if (delivers_to[at]) served.emplace_back(&channels_[at]->triage)->update(open_alerts_, read_through_);
    std::erase_if(open_alerts_.groups(), [&](const auto& group) {
      return std::ranges::none_of(served, [&](const Triage* triage) { return triage->follows(group.first); }) &&
             status_.has_ended(sent_alert_of(group.second.newest));
    });
  }

  void read(AlertReader& reader, const std::vector<bool>& delivers_to) {
    read_status(reader);
    const Offset through = reader.read([&](const Message& message, Offset offset) {
      const std::scoped_lock lock(mutex_);
      fold_open_alerts(open_alerts_, message, offset);
      const auto* alert = get_if<AlertTriggered>(&message);
      for (std::size_t at = 0; alert && at < channels_.size(); ++at) {
        NotifyChannel& channel = *channels_[at];
        if (!delivers_to[at] || offset <= channel.started_after) continue;
        const auto visible = channel.is_for_operator() ? *alert : reader.for_investor(channel.destination.investor, *alert);
        if (visible) channel.triage.add(*visible, offset);
      }
    });
    std::unique_lock lock(mutex_);
    read_through_ = through;
    run_triage(delivers_to);
    if (!std::exchange(has_delivered_, false) && steady_time().ns - saved_at_.ns < idle_save_interval_ns) return;
    lock.unlock();
    save(reader, delivers_to);
  }

  // Saves the delivery progress on the node. Cursors of destinations that another node serves are not moved.
  void save(AlertReader& reader, const std::vector<bool>& delivers_to) {
    std::unique_lock lock(mutex_);
    std::vector<Offset> delivered;
    for (std::size_t at = 0; at < channels_.size(); ++at)
      delivered.push_back(delivers_to[at] ? channels_[at]->triage.delivered_through(read_through_) : 0);
    const Offset before_open = open_alerts_.before_oldest(read_through_);
    saved_at_ = steady_time();
    lock.unlock();
    reader.save(before_open, delivered);
  }

  // Gives each idle sender its next notification. The caller holds the lock.
  void dispatch() {
    for (const auto& channel : channels_) {
      if (channel->due) continue;
      const AlertGroups open = channel->is_for_operator() ? channel->triage.reminders(open_alerts_) : AlertGroups{};
      notice_.open_critical = open.groups().size();
      channel->due =
          channel->shutdown_notice_pending ? notice_ : channel->outbox.take(open, {healthy_at_, channel->active}, steady_time());
      if (channel->due) channel->sender.wake();
    }
  }

  void send(NotifyChannel& channel) {
    std::unique_lock lock(mutex_);
    if (!channel.due) return;
    Notification due = *channel.due;
    const std::string account = account_;
    lock.unlock();
    if (channel.is_for_operator())
      for (AlertGroup& group : due.alerts)
        group.newest.text = completed_remedy(group.newest.rule.text(), group.newest.text, options_);
    const Time began = steady_time();
    const std::int64_t timeout = settings_.intervals.timeout_seconds;
    const DeliveryFailure failure = channel.is_switch() ? ping_dead_mans_switch(settings_.dead_mans_switch, timeout)
                                                        : deliver(channel.destination, due, account, timeout);
    const bool failed = !failure.cause.empty();
    const std::string what = channel.destination.name + ": " +
                             (channel.is_switch() ? "request" : std::string(shape::enumerator_name(due.kind))) +
                             (due.form == NotificationForm::count_only ? " count" : "");
    if (failed || !channel.is_switch()) log_notifier(failed ? what + " not delivered: " + failure.text() : what + " delivered");
    lock.lock();
    const Time now = steady_time();
    if (failed) {
      channel.triage.set_failing(true);
      channel.outbox.failed(due, now);
      if (channel.is_switch()) next_switch_check_ = began + std::min(switch_retry_ns, switch_interval_ns());
      // A full-text follow-up resends alerts that failed before, so its failure does not mean that the destination is down.
      if (!due.is_follow_up || due.form != NotificationForm::full) channel.failing_since = channel.failing_since.value_or(began);
      if (now - channel.failing_since.value_or(now) >= lasting_failure_ns) channel.lasting_failure = failure.cause;
    } else {
      channel.outbox.delivered(due, now);
      channel.forget_failure();
      if (channel.is_switch()) next_switch_check_ = began + switch_interval_ns();
      has_delivered_ = true;
    }
    if (due.kind == NotificationKind::shutdown) channel.shutdown_notice_pending = false;
    channel.due.reset();
    dispatch();
  }

  const NotifySettings& settings_;
  const RemedyOptions options_;

  // Only the reading thread uses these.
  std::vector<bool> delivers_to_;
  Time next_assignment_check_;
  std::optional<std::string> switch_obstacle_;
  bool has_shutdown_notice_ = false;
  std::optional<SentAlertsFile> sent_file_;

  std::mutex mutex_;  // guards everything below but the workers
  StatusWatch status_;
  Channels channels_;
  Channels dead_mans_switch_;  // the dead man's switch, if one is configured
  Time next_switch_check_;
  AlertGroups open_alerts_;
  Offset read_through_ = 0;
  Time healthy_at_ = steady_time();
  std::string account_;
  Notification notice_{NotificationKind::shutdown};
  bool has_delivered_ = false;  // since the cursors were saved
  Time saved_at_;
  Worker timer_;
};

// A node with a full disk exits at once, without recording an alert. Its notifier exits too, so it reports the cause first.
void report_full_disk(const Where& where, const NotifySettings& settings) {
  constexpr std::uintmax_t full_below_bytes = 1 << 20;
  constexpr std::int64_t timeout_seconds = 10;
  const DataDirectory data = data_directory(where);
  std::error_code unknown;
  if (std::filesystem::space(data.path, unknown).available >= full_below_bytes) return;
  const Notification last{
      NotificationKind::node_down, {}, 0, "The node's disk is full. Free some space, and start tallyd again."};
  for (const NotifyDestination& destination : settings.destinations)
    if (destination.investor.empty()) deliver(destination, last, where.account.value_or(""), timeout_seconds);
}

}  // namespace

void run_notifier(const Where& where, const NotifySettings& settings, const std::string& from,
                  const std::function<bool()>& stop) {
  std::filesystem::path data = where.data ? std::filesystem::absolute(*where.data) : std::filesystem::path();
  if (data.filename() == ".") data = data.parent_path();  // tallyd passes "."
  Notifier notifier(settings, {data.string(), where.account.value_or("")});
  std::string reported;
  while (!stop()) {
    try {
      AlertReader reader(where, settings, from);
      reported.clear();
      notifier.remember_in(data_directory(where).path / (".sent-alerts." + reader.account() + '.' + settings.cursor));
      notifier.follow(reader, stop);
    } catch (const BadRequest&) {
      throw;
    } catch (const std::runtime_error& error) {
      notifier.on_node_lost();
      if (std::exchange(reported, error.what()) != error.what()) log_notifier("waiting for the node: " + reported);
      std::this_thread::sleep_for(notifier_poll_interval());
    }
  }
  if (settings.supervised) report_full_disk(where, settings);
}

}  // namespace tally
