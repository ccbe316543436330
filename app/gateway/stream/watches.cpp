// Live queries (watches) over WebSocket. Clients that request the same query share it. Background workers update the console's
// copies of the accounts (mirrors) from the journal, rerun the affected queries and send the changed rows. watches.hpp describes
// the protocol.
#include "app/gateway/stream/watches.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <boost/json.hpp>
#include <charconv>

#include "app/gateway/status/status_frames.hpp"
#include "app/gateway/reads/reader_text.hpp"
#include "app/gateway/wire/problem.hpp"
#include "messages/json_text.hpp"

namespace tally {
namespace {

namespace json = boost::json;

constexpr std::chrono::milliseconds watch_follow_interval{10};
constexpr std::chrono::milliseconds mirror_retry_interval{500};  // while the node is unreachable
constexpr std::chrono::milliseconds status_frame_interval{100};
constexpr std::chrono::milliseconds console_idle_after{1'000}, idle_mirror_poll_interval{10'000}, waking_timeout{500};
constexpr std::chrono::minutes console_read_limit{15};  // a historical read may rebuild an index
constexpr std::chrono::seconds viewer_ping_interval{5};
constexpr std::chrono::seconds unwatched_read_lifetime{60};  // lets a disconnected client resume

std::string text_of(const WatchedRows::Position& position) {
  return std::to_string(position.epoch) + '.' + std::to_string(position.version);
}

std::optional<WatchedRows::Position> parse_watch_position(std::string_view text) {
  WatchedRows::Position position;
  const std::size_t point = text.find('.');
  if (point == std::string_view::npos) return std::nullopt;
  const auto read = [&](std::string_view part, std::uint64_t& number) {
    return std::from_chars(part.data(), part.data() + part.size(), number).ptr == part.data() + part.size() && !part.empty();
  };
  if (!read(text.substr(0, point), position.epoch) || !read(text.substr(point + 1), position.version)) return std::nullopt;
  return position;
}

json::object watch_problem(const Principal& who, const std::exception& error) {
  Problem problem = problem_of(error);
  word_for_reader(problem, error, {nullptr, who}, who);
  return problem.json();
}

}  // namespace

struct Watches::Watch {
  Watch(Target what, std::uint64_t epoch) : target(std::move(what)), rows(epoch) {}

  const Target target;
  WatchedRows rows;
  Offset offset = 0;
  Time at;
  std::string next;        // the cursor of the next page
  bool is_loaded = false;  // the rows have been read at least once
  std::string problem;     // the read's error, as JSON
  std::size_t viewers = 0;
  Clock::time_point unwatched_since{};  // when the last viewer left
  Clock::time_point last_read_at{};
  bool needs_refresh = true;  // the data may have changed since the last read
};

class Watches::Viewer final : public WebSocketHandler {
 public:
  Viewer(Watches& all, Principal who, HttpServer::Wake wake) : owner_(all), who_(std::move(who)), wake_(std::move(wake)) {
    std::lock_guard lock(owner_.mutex_);
    owner_.viewers_.insert(this);
    owner_.status_reporter_.wake();
    if (!owner_.connected_) control_frames_.push_back(owner_.node_status_frame());
    status_.offer(status_frame(owner_.mirrors_, who_));
  }
  ~Viewer() override {
    std::lock_guard lock(owner_.mutex_);
    owner_.viewers_.erase(this);
    for (auto& [id, client_watch] : client_watches_) remove_viewer(*client_watch.watch);
  }

  // Handles a message from the client.
  void on_message(std::string text) override {
    try {
      const json::value value = parse_json_text(text);
      if (!value.is_object()) throw BadRequest("expected a JSON object with the field watch or unwatch");
      const json::object& message = value.get_object();
      if (const json::value* ids = message.if_contains("unwatch"))
        for (const json::value& id : ids->as_array()) unwatch(id.to_number<std::int64_t>());
      if (const json::value* request = message.if_contains("watch"))
        for (const json::value& one : request->as_array()) watch(one.as_object());
    } catch (const std::exception& error) {
      end(std::string("invalid message: ") + error.what());
    }
  }

  std::optional<std::string> next() override {
    std::lock_guard lock(owner_.mutex_);
    if (!control_frames_.empty()) {
      std::string text = std::move(control_frames_.front());
      control_frames_.pop_front();
      return text;
    }
    if (closed_) return std::nullopt;
    if (auto status = status_.take()) return status;
    // Serve the watches round-robin, so that a large one does not starve the others.
    for (std::size_t i = 0; i < client_watches_.size(); ++i) {
      auto one = client_watches_.upper_bound(last_served_id_);
      if (one == client_watches_.end()) one = client_watches_.begin();
      last_served_id_ = one->first;
      if (auto frame = next_frame_for(one)) return frame;
    }
    return std::nullopt;
  }

  bool should_close() const override { return closed_; }

  // The following are called with the lock held.
  const Principal& who() const { return who_; }
  void send(std::string text) {
    if (control_frames_.size() < 16) control_frames_.push_back(std::move(text));
    wake_();
  }
  void send_bye(const std::string& why) {
    control_frames_.push_back(json::serialize(json::object{{"bye", why}}));
    closed_ = true;
    wake_();
  }
  void offer_status(const StatusFrame& frame) {
    if (status_.offer(frame)) wake_();
  }
  void refresh(const Watch& watch) {
    if (std::ranges::any_of(client_watches_, [&](const auto& one) { return one.second.watch.get() == &watch; })) wake_();
  }

 private:
  struct ClientWatch {
    std::shared_ptr<Watch> watch;
    std::uint64_t version = 0;
    bool needs_snapshot = true;
    bool up_to_date = false;  // the client has received all changes
    std::string next{};
  };

  static void remove_viewer(Watch& watch) {
    if (--watch.viewers == 0) watch.unwatched_since = Clock::now();
  }

  void end(const std::string& why) {
    std::lock_guard lock(owner_.mutex_);
    send_bye(why);
  }

  void unwatch(std::int64_t id) {
    std::lock_guard lock(owner_.mutex_);
    const auto one = client_watches_.find(id);
    if (one == client_watches_.end()) return;
    remove_viewer(*one->second.watch);
    client_watches_.erase(one);
  }

  void watch(const json::object& request) {
    const auto id = request.at("id").to_number<std::int64_t>();
    unwatch(id);
    try {
      const std::string path(request.at("path").as_string());
      const std::size_t mark = std::min(path.find('?'), path.size());
      Target target = target_of(path.substr(0, mark), path.substr(std::min(mark + 1, path.size())), who_, owner_.mirrors_);
      std::lock_guard lock(owner_.mutex_);
      if (client_watches_.size() >= watches_max)
        throw BadRequest("too many watches on this connection (the maximum is " + std::to_string(watches_max) +
                         "). Unwatch one, or open another connection");
      ClientWatch client_watch{owner_.watch_of(std::move(target))};
      if (const json::value* since = request.if_contains("since"); since && since->is_string())
        if (const auto position = parse_watch_position(std::string_view(since->get_string()));
            position && client_watch.watch->rows.has_changes_since(*position)) {
          client_watch.version = position->version;
          client_watch.needs_snapshot = false;
        }
      ++client_watch.watch->viewers;
      client_watches_[id] = std::move(client_watch);
      owner_.live_reader_.wake();
    } catch (const Failure& failure) {
      std::lock_guard lock(owner_.mutex_);
      send(json::serialize(json::object{{"id", id}, {"problem", watch_problem(who_, failure)}}));
    }
  }

  std::optional<std::string> next_frame_for(std::map<std::int64_t, ClientWatch>::iterator one) {
    const std::int64_t id = one->first;
    ClientWatch& client_watch = one->second;
    const Watch& watch = *client_watch.watch;
    if (!watch.problem.empty()) {
      std::string text = "{\"id\":" + std::to_string(id) + ",\"problem\":" + watch.problem + '}';
      remove_viewer(*client_watch.watch);
      client_watches_.erase(one);
      return text;
    }
    if (!watch.is_loaded) return std::nullopt;
    if (client_watch.needs_snapshot) {
      client_watch.needs_snapshot = false;
      client_watch.version = 0;
      return "{\"id\":" + std::to_string(id) + ",\"begin\":true}";
    }
    auto change = watch.rows.next_change_after(client_watch.version);
    if (!change && client_watch.up_to_date && client_watch.next == watch.next) return std::nullopt;
    client_watch.next = watch.next;
    std::string rows, deleted_keys;
    while (change && rows.size() + deleted_keys.size() < frame_bytes) {
      std::string& into = change->row ? rows : deleted_keys;
      if (!into.empty()) into += ',';
      const std::string key = json::serialize(json::value(*change->key));
      into += change->row ? '[' + key + ',' + *change->row + ']' : key;
      client_watch.version = change->version;
      change = watch.rows.next_change_after(client_watch.version);
    }
    client_watch.up_to_date = !change;
    return "{\"id\":" + std::to_string(id) + ",\"rows\":[" + rows + "],\"gone\":[" + deleted_keys + "],\"offset\":\"" +
           std::to_string(watch.offset) + "\",\"at\":\"" + exact_iso_time(watch.at) + "\",\"place\":\"" +
           text_of({watch.rows.position().epoch, change ? client_watch.version : watch.rows.position().version}) +
           (watch.next.empty() ? "" : "\",\"next\":\"" + watch.next) + "\",\"reached\":" + (change ? "false}" : "true}");
  }

  Watches& owner_;
  const std::shared_ptr<void> in_use_ = owner_.use();
  const Principal who_;
  const HttpServer::Wake wake_;
  std::map<std::int64_t, ClientWatch> client_watches_;
  std::int64_t last_served_id_ = INT64_MIN;
  std::deque<std::string> control_frames_;
  StatusOutbox status_;
  bool closed_ = false;
};

Watches::Watches(Mirrors& mirrors, std::function<bool(const Principal&)> is_logged_in)
    : mirrors_(mirrors),
      is_logged_in_(std::move(is_logged_in)),
      last_epoch_(static_cast<std::uint64_t>(std::chrono::system_clock::now().time_since_epoch().count()) >> 10) {
  const auto start = [](Worker& worker, const char* name, std::function<void()> step) {
    worker.start({.name = name,
                  .step = std::move(step),
                  .silence_limit = console_read_limit,
                  .consequence = "the console is out of date"});
  };
  mirrors_.on_request(follower_.waker());
  start(historical_reader_, "past-reads", {});
  start(live_reader_, "live-reads", [this] { refresh_live_watches(); });
  start(status_reporter_, "status-frames", [this] { report_status(); });
  start(follower_, "mirror", [this] { follow(); });
}

Watches::~Watches() { stop(); }

void Watches::stop() {
  const auto all = {&follower_, &status_reporter_, &live_reader_, &historical_reader_};
  for (Worker* worker : all) worker->request_stop();
  for (Worker* worker : all) worker->stop();
}

std::shared_ptr<void> Watches::use() {
  const std::lock_guard waking(waking_);
  std::unique_lock lock(use_mutex_);
  ++active_uses_;
  if (std::exchange(idle_, false)) {
    lock.unlock();
    mirrors_.node().resume(waking_timeout);
    follower_.flush(waking_timeout);
  }
  return {nullptr, [this](void*) {
            const std::lock_guard leaving(use_mutex_);
            --active_uses_;
            used_at_ = Clock::now();
          }};
}

bool Watches::is_in_use() {
  const std::lock_guard lock(use_mutex_);
  idle_ = active_uses_ == 0 && Clock::now() - used_at_ > console_idle_after;
  if (idle_) mirrors_.node().enter_idle();
  return !idle_;
}

std::shared_ptr<WebSocketHandler> Watches::begin(const Principal& who, HttpServer::Wake wake) {
  return std::make_shared<Viewer>(*this, who, std::move(wake));
}

// The caller holds mutex_.
std::shared_ptr<Watches::Watch> Watches::watch_of(Target target) {
  std::shared_ptr<Watch>& watch = watches_[target.text()];
  if (watch) return watch;
  watch = std::make_shared<Watch>(std::move(target), ++last_epoch_);
  if (!watch->target.moment.now()) historical_reader_.post([this, past = watch] { load_historical_watch(past); });
  return watch;
}

void Watches::follow() {
  const auto began = Clock::now();
  std::vector<Symbol> changed_accounts;
  try {
    changed_accounts = mirrors_.follow();
  } catch (const std::exception& error) {
    set_connected(false, error.what());
    return follower_.wake_after(mirror_retry_interval);
  }
  set_connected(true, "");
  const bool is_loading =
      !std::ranges::all_of(mirrors_.accounts(), [this](Symbol account) { return mirrors_.caught_up(account); });
  // Keep polling a busy account even while idle. Otherwise a webhook would have to wait for the mirror's backlog.
  const bool is_busy = mirrors_.had_entries() && Clock::now() - began > 5 * watch_follow_interval;
  follower_.wake_after(is_in_use() || is_loading ? watch_follow_interval
                       : is_busy                 ? mirror_retry_interval
                                                 : idle_mirror_poll_interval);
  std::lock_guard lock(mutex_);
  changed_accounts_.insert(changed_accounts.begin(), changed_accounts.end());
  if (!changed_accounts.empty() && !watches_.empty()) live_reader_.wake();
}

void Watches::refresh_live_watches() {
  std::unique_lock lock(mutex_);
  const std::set<Symbol> changed_accounts = std::exchange(changed_accounts_, {});
  if (!watches_.empty()) live_reader_.wake_after(viewers_.empty() ? unwatched_read_lifetime : status_frame_interval / 2);
  lock.unlock();
  refresh(changed_accounts);
}

void Watches::report_status() {
  ping_viewers();
  std::lock_guard lock(mutex_);
  std::map<std::string, StatusFrame> frames;  // by role and owner
  for (Viewer* viewer : viewers_) {
    const auto [frame, added] = frames.try_emplace(text_of(viewer->who().role, viewer->who().of) + ' ' + viewer->who().account);
    if (added) frame->second = status_frame(mirrors_, viewer->who());
    viewer->offer_status(frame->second);
  }
  if (!viewers_.empty()) status_reporter_.wake_after(status_frame_interval);
}

void Watches::refresh(const std::set<Symbol>& changed_accounts) {
  const auto now = Clock::now();
  std::vector<std::shared_ptr<Watch>> due;
  {
    std::lock_guard lock(mutex_);
    for (auto watch = watches_.begin(); watch != watches_.end();) {
      Watch& one = *watch->second;
      if (one.viewers == 0 && now - one.unwatched_since > unwatched_read_lifetime) {
        watch = watches_.erase(watch);
        continue;
      }
      if (one.target.moment.now()) {
        one.needs_refresh = one.needs_refresh || one.target.read->has_no_history || one.target.read->polled ||
                            changed_accounts.contains(one.target.account);
        // A mirror that is behind would present old figures as live.
        if (one.viewers > 0 && one.needs_refresh && mirrors_.caught_up(one.target.account) &&
            now - one.last_read_at >= std::chrono::milliseconds(one.target.read->pause_ms)) {
          one.last_read_at = now;
          one.needs_refresh = false;
          due.push_back(watch->second);
        }
      }
      ++watch;
    }
  }
  for (const auto& watch : due) read(*watch);
}

void Watches::read(Watch& watch) {
  try {
    const QueryResult result = execute_read(watch.target, mirrors_, !watch.target.moment.now());
    std::lock_guard lock(mutex_);
    const bool changed = watch.rows.replace_all(result.rows) || !watch.is_loaded || watch.next != result.next;
    watch.next = result.next;
    watch.offset = result.offset;
    watch.at = result.at;
    watch.is_loaded = true;
    if (changed)
      for (Viewer* viewer : viewers_) viewer->refresh(watch);
  } catch (const Unreachable&) {  // keep the last rows, and retry later
    std::lock_guard lock(mutex_);
    watch.needs_refresh = true;
  } catch (const std::exception& error) {
    std::lock_guard lock(mutex_);
    if (watch.target.moment.now() && (dynamic_cast<const TryAgain*>(&error) || dynamic_cast<const OutcomeUnknown*>(&error))) {
      watch.needs_refresh = true;
      watch.last_read_at = Clock::now() + mirror_retry_interval;
      return;
    }
    watch.problem = json::serialize(watch_problem(watch.target.who, error));
    watches_.erase(watch.target.text());  // the next request for this target starts a fresh read
    for (Viewer* viewer : viewers_) viewer->refresh(watch);
  }
}

void Watches::load_historical_watch(const std::shared_ptr<Watch>& watch) {
  if (std::lock_guard lock(mutex_); watch->viewers == 0 && watch.use_count() < 3) {  // the client no longer watches this time
    std::erase_if(watches_, [&](const auto& one) { return one.second == watch; });
    return;
  }
  read(*watch);
}

std::string Watches::node_status_frame() const {
  json::object node{{"connected", connected_}};
  if (!connected_) node["why"] = disconnect_reason_;
  return json::serialize(json::object{{"node", std::move(node)}});
}

void Watches::set_connected(bool connected, const std::string& why) {
  std::lock_guard lock(mutex_);
  if (connected == connected_) return;
  connected_ = connected;
  disconnect_reason_ = why;
  for (Viewer* viewer : viewers_) viewer->send(node_status_frame());
}

void Watches::ping_viewers() {
  const auto now = Clock::now();
  if (now - last_ping_at_ < viewer_ping_interval) return;
  last_ping_at_ = now;
  std::map<std::string, Principal> all;
  {
    std::lock_guard lock(mutex_);
    for (const Viewer* viewer : viewers_) all.emplace(viewer->who().name + '\n' + viewer->who().session, viewer->who());
  }
  std::set<std::string> logged_out;
  for (const auto& [name, who] : all)
    if (!is_logged_in_(who)) logged_out.insert(name);
  std::lock_guard lock(mutex_);
  for (Viewer* viewer : viewers_) {
    if (logged_out.contains(viewer->who().name + '\n' + viewer->who().session))
      viewer->send_bye("your session has ended. Log in again");
    else
      viewer->send(
          "{\"ping\":" + std::to_string(std::chrono::duration_cast<std::chrono::seconds>(now.time_since_epoch()).count()) + '}');
  }
}

}  // namespace tally
