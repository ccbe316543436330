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

constexpr std::chrono::milliseconds between_looks{10};
constexpr std::chrono::milliseconds between_tries{500};  // while no node answers
constexpr std::chrono::milliseconds between_statuses{100};
constexpr std::chrono::milliseconds rest_after{1'000}, between_resting_looks{10'000}, waking_timeout{500};
constexpr std::chrono::minutes console_read_limit{15};  // a read of the past may rebuild an index
constexpr std::chrono::seconds between_pings{5};
constexpr std::chrono::seconds kept{60};  // a read that nobody watches: who was cut off comes back

std::string text_of(const WatchedRows::Place& place) { return std::to_string(place.epoch) + '.' + std::to_string(place.version); }

std::optional<WatchedRows::Place> place_of(std::string_view text) {
  WatchedRows::Place place;
  const std::size_t point = text.find('.');
  if (point == std::string_view::npos) return std::nullopt;
  const auto read = [&](std::string_view part, std::uint64_t& number) {
    return std::from_chars(part.data(), part.data() + part.size(), number).ptr == part.data() + part.size() && !part.empty();
  };
  if (!read(text.substr(0, point), place.epoch) || !read(text.substr(point + 1), place.version)) return std::nullopt;
  return place;
}

json::object watch_problem(const Principal& who, const std::exception& error) {
  Problem problem = problem_of(error);
  if (!sees_everything(who)) problem.detail = without_command_advice(problem.detail);
  return problem.json();
}

}  // namespace

struct Watches::Watch {
  Watch(Target what, std::uint64_t epoch) : target(std::move(what)), rows(epoch) {}

  const Target target;
  WatchedRows rows;
  Offset offset = 0;
  Time at;
  std::string next;     // the cursor of the next page
  bool read = false;    // once at least
  std::string problem;  // why it cannot be, as JSON
  std::size_t viewers = 0;
  Clock::time_point left{};  // by the last of them
  Clock::time_point looked{};
  bool moved = true;  // since it was read
};

class Watches::Viewer final : public WebSocketHandler {
 public:
  Viewer(Watches& all, Principal who, HttpServer::Wake wake) : all_(all), who_(std::move(who)), wake_(std::move(wake)) {
    std::lock_guard lock(all_.mutex_);
    all_.viewers_.insert(this);
    all_.status_reporter_.wake();
    if (!all_.connected_) others_.push_back(all_.node_text());
    status_.offer(status_frame(all_.mirrors_, who_));
  }
  ~Viewer() override {
    std::lock_guard lock(all_.mutex_);
    all_.viewers_.erase(this);
    for (auto& [id, seen] : seen_) leave(*seen.watch);
  }

  void hear(std::string text) override {
    try {
      const json::value value = parse_json_text(text);
      if (!value.is_object()) throw BadRequest("expected a JSON object with the field watch or unwatch");
      const json::object& message = value.get_object();
      if (const json::value* ids = message.if_contains("unwatch"))
        for (const json::value& id : ids->as_array()) unwatch(id.to_number<std::int64_t>());
      if (const json::value* wanted = message.if_contains("watch"))
        for (const json::value& one : wanted->as_array()) watch(one.as_object());
    } catch (const std::exception& error) {
      end(std::string("invalid message: ") + error.what());
    }
  }

  std::optional<std::string> next() override {
    std::lock_guard lock(all_.mutex_);
    if (!others_.empty()) {
      std::string text = std::move(others_.front());
      others_.pop_front();
      return text;
    }
    if (over_) return std::nullopt;
    if (auto status = status_.take()) return status;
    // One after the other, so that a large one keeps no other back.
    for (std::size_t i = 0; i < seen_.size(); ++i) {
      auto one = seen_.upper_bound(served_);
      if (one == seen_.end()) one = seen_.begin();
      served_ = one->first;
      if (auto frame = frame_of(one)) return frame;
    }
    return std::nullopt;
  }

  bool over() const override { return over_; }

  // The following are called with the lock held.
  const Principal& who() const { return who_; }
  void say(std::string text) {
    if (others_.size() < 16) others_.push_back(std::move(text));
    wake_();
  }
  void say_bye(const std::string& why) {
    others_.push_back(json::serialize(json::object{{"bye", why}}));
    over_ = true;
    wake_();
  }
  void offer_status(const StatusFrame& frame) {
    if (status_.offer(frame)) wake_();
  }
  void look(const Watch& watch) {
    if (std::ranges::any_of(seen_, [&](const auto& one) { return one.second.watch.get() == &watch; })) wake_();
  }

 private:
  struct Seen {
    std::shared_ptr<Watch> watch;
    std::uint64_t version = 0;
    bool begins = true;
    bool told = false;  // reached the end once
    std::string next{};
  };

  static void leave(Watch& watch) {
    if (--watch.viewers == 0) watch.left = Clock::now();
  }

  void end(const std::string& why) {
    std::lock_guard lock(all_.mutex_);
    say_bye(why);
  }

  void unwatch(std::int64_t id) {
    std::lock_guard lock(all_.mutex_);
    const auto one = seen_.find(id);
    if (one == seen_.end()) return;
    leave(*one->second.watch);
    seen_.erase(one);
  }

  void watch(const json::object& wanted) {
    const auto id = wanted.at("id").to_number<std::int64_t>();
    unwatch(id);
    try {
      const std::string path(wanted.at("path").as_string());
      const std::size_t mark = std::min(path.find('?'), path.size());
      Target target = target_of(path.substr(0, mark), path.substr(std::min(mark + 1, path.size())), who_, all_.mirrors_);
      std::lock_guard lock(all_.mutex_);
      if (seen_.size() >= watches_max)
        throw BadRequest("too many watches on this connection (the maximum is " + std::to_string(watches_max) +
                         "). Unwatch one, or open another connection");
      Seen seen{all_.watch_of(std::move(target))};
      if (const json::value* since = wanted.if_contains("since"); since && since->is_string())
        if (const auto place = place_of(std::string_view(since->get_string())); place && seen.watch->rows.knows(*place)) {
          seen.version = place->version;
          seen.begins = false;
        }
      ++seen.watch->viewers;
      seen_[id] = std::move(seen);
      all_.present_reader_.wake();
    } catch (const Failure& failure) {
      std::lock_guard lock(all_.mutex_);
      say(json::serialize(json::object{{"id", id}, {"problem", watch_problem(who_, failure)}}));
    }
  }

  std::optional<std::string> frame_of(std::map<std::int64_t, Seen>::iterator one) {
    const std::int64_t id = one->first;
    Seen& seen = one->second;
    const Watch& watch = *seen.watch;
    if (!watch.problem.empty()) {
      std::string text = "{\"id\":" + std::to_string(id) + ",\"problem\":" + watch.problem + '}';
      leave(*seen.watch);
      seen_.erase(one);
      return text;
    }
    if (!watch.read) return std::nullopt;
    if (seen.begins) {
      seen.begins = false;
      seen.version = 0;
      return "{\"id\":" + std::to_string(id) + ",\"begin\":true}";
    }
    auto change = watch.rows.after(seen.version);
    if (!change && seen.told && seen.next == watch.next) return std::nullopt;
    seen.next = watch.next;
    std::string rows, gone;
    while (change && rows.size() + gone.size() < frame_bytes) {
      std::string& into = change->row ? rows : gone;
      if (!into.empty()) into += ',';
      const std::string key = json::serialize(json::value(*change->key));
      into += change->row ? '[' + key + ',' + *change->row + ']' : key;
      seen.version = change->version;
      change = watch.rows.after(seen.version);
    }
    seen.told = !change;
    return "{\"id\":" + std::to_string(id) + ",\"rows\":[" + rows + "],\"gone\":[" + gone + "],\"offset\":\"" +
           std::to_string(watch.offset) + "\",\"at\":\"" + exact_iso_time(watch.at) + "\",\"place\":\"" +
           text_of({watch.rows.place().epoch, change ? seen.version : watch.rows.place().version}) +
           (watch.next.empty() ? "" : "\",\"next\":\"" + watch.next) + "\",\"reached\":" + (change ? "false}" : "true}");
  }

  Watches& all_;
  const std::shared_ptr<void> in_use_ = all_.use();
  const Principal who_;
  const HttpServer::Wake wake_;
  std::map<std::int64_t, Seen> seen_;
  std::int64_t served_ = INT64_MIN;
  std::deque<std::string> others_;
  StatusOutbox status_;
  bool over_ = false;
};

Watches::Watches(Mirrors& mirrors, std::function<bool(const Principal&)> still_in)
    : mirrors_(mirrors),
      still_in_(std::move(still_in)),
      epochs_(static_cast<std::uint64_t>(std::chrono::system_clock::now().time_since_epoch().count()) >> 10) {
  const auto start = [](Worker& worker, const char* name, std::function<void()> step) {
    worker.start({.name = name,
                  .step = std::move(step),
                  .silence_limit = console_read_limit,
                  .consequence = "the console is out of date"});
  };
  mirrors_.on_request(follower_.waker());
  start(past_reader_, "past-reads", {});
  start(present_reader_, "live-reads", [this] { read_present(); });
  start(status_reporter_, "status-frames", [this] { report_status(); });
  start(follower_, "mirror", [this] { follow(); });
}

Watches::~Watches() { stop(); }

void Watches::stop() {
  const auto all = {&follower_, &status_reporter_, &present_reader_, &past_reader_};
  for (Worker* worker : all) worker->request_stop();
  for (Worker* worker : all) worker->stop();
}

std::shared_ptr<void> Watches::use() {
  const std::lock_guard waking(waking_);
  std::unique_lock lock(use_mutex_);
  ++users_;
  if (std::exchange(rests_, false)) {
    lock.unlock();
    mirrors_.node().resume(waking_timeout);
    follower_.flush(waking_timeout);
  }
  return {nullptr, [this](void*) {
            const std::lock_guard leaving(use_mutex_);
            --users_;
            used_at_ = Clock::now();
          }};
}

bool Watches::is_in_use() {
  const std::lock_guard lock(use_mutex_);
  rests_ = users_ == 0 && Clock::now() - used_at_ > rest_after;
  if (rests_) mirrors_.node().rest();
  return !rests_;
}

std::shared_ptr<WebSocketHandler> Watches::begin(const Principal& who, HttpServer::Wake wake) {
  return std::make_shared<Viewer>(*this, who, std::move(wake));
}

// With the lock held.
std::shared_ptr<Watches::Watch> Watches::watch_of(Target target) {
  std::shared_ptr<Watch>& watch = watches_[target.text()];
  if (watch) return watch;
  watch = std::make_shared<Watch>(std::move(target), ++epochs_);
  if (!watch->target.moment.now()) past_reader_.post([this, past = watch] { read_past(past); });
  return watch;
}

void Watches::follow() {
  const auto began = Clock::now();
  std::vector<Symbol> moved;
  try {
    moved = mirrors_.follow();
  } catch (const std::exception& error) {
    say_connected(false, error.what());
    return follower_.wake_after(between_tries);
  }
  say_connected(true, "");
  const bool is_loading =
      !std::ranges::all_of(mirrors_.accounts(), [this](Symbol account) { return mirrors_.caught_up(account); });
  // While the account is busy, no backlog may build up that a webhook would have to wait for.
  const bool is_busy = mirrors_.had_entries() && Clock::now() - began > 5 * between_looks;
  follower_.wake_after(is_in_use() || is_loading ? between_looks : is_busy ? between_tries : between_resting_looks);
  std::lock_guard lock(mutex_);
  moved_.insert(moved.begin(), moved.end());
  if (!moved.empty() && !watches_.empty()) present_reader_.wake();
}

void Watches::read_present() {
  std::unique_lock lock(mutex_);
  const std::set<Symbol> moved = std::exchange(moved_, {});
  if (!watches_.empty()) present_reader_.wake_after(viewers_.empty() ? kept : between_statuses / 2);
  lock.unlock();
  look(moved);
}

void Watches::report_status() {
  tick();
  std::lock_guard lock(mutex_);
  std::map<std::string, StatusFrame> frames;  // by role and owner
  for (Viewer* viewer : viewers_) {
    const auto [frame, added] = frames.try_emplace(text_of(viewer->who().role, viewer->who().of) + ' ' + viewer->who().account);
    if (added) frame->second = status_frame(mirrors_, viewer->who());
    viewer->offer_status(frame->second);
  }
  if (!viewers_.empty()) status_reporter_.wake_after(between_statuses);
}

void Watches::look(const std::set<Symbol>& moved) {
  const auto now = Clock::now();
  std::vector<std::shared_ptr<Watch>> due;
  {
    std::lock_guard lock(mutex_);
    for (auto watch = watches_.begin(); watch != watches_.end();) {
      Watch& one = *watch->second;
      if (one.viewers == 0 && now - one.left > kept) {
        watch = watches_.erase(watch);
        continue;
      }
      if (one.target.moment.now()) {
        one.moved = one.moved || one.target.read->now_only || one.target.read->polled || moved.contains(one.target.account);
        // A mirror that is behind would present old figures as live.
        if (one.viewers > 0 && one.moved && mirrors_.caught_up(one.target.account) &&
            now - one.looked >= std::chrono::milliseconds(one.target.read->pause_ms)) {
          one.looked = now;
          one.moved = false;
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
    const QueryResult told = read_now(watch.target, mirrors_, !watch.target.moment.now());
    std::lock_guard lock(mutex_);
    const bool changed = watch.rows.take(told.rows) || !watch.read || watch.next != told.next;
    watch.next = told.next;
    watch.offset = told.offset;
    watch.at = told.at;
    watch.read = true;
    if (changed)
      for (Viewer* viewer : viewers_) viewer->look(watch);
  } catch (const Unreachable& gone) {  // what was told stays what is known
    std::lock_guard lock(mutex_);
    watch.moved = true;
  } catch (const std::exception& error) {
    std::lock_guard lock(mutex_);
    if (watch.target.moment.now() && (dynamic_cast<const TryAgain*>(&error) || dynamic_cast<const OutcomeUnknown*>(&error))) {
      watch.moved = true;
      watch.looked = Clock::now() + between_tries;
      return;
    }
    watch.problem = json::serialize(watch_problem(watch.target.who, error));
    watches_.erase(watch.target.text());  // whoever asks again may be luckier
    for (Viewer* viewer : viewers_) viewer->look(watch);
  }
}

void Watches::read_past(const std::shared_ptr<Watch>& watch) {
  if (std::lock_guard lock(mutex_); watch->viewers == 0 && watch.use_count() < 3) {  // somebody moved on through time
    std::erase_if(watches_, [&](const auto& one) { return one.second == watch; });
    return;
  }
  read(*watch);
}

std::string Watches::node_text() const {
  json::object node{{"connected", connected_}};
  if (!connected_) node["why"] = why_not_;
  return json::serialize(json::object{{"node", std::move(node)}});
}

void Watches::say_connected(bool connected, const std::string& why) {
  std::lock_guard lock(mutex_);
  if (connected == connected_) return;
  connected_ = connected;
  why_not_ = why;
  for (Viewer* viewer : viewers_) viewer->say(node_text());
}

void Watches::tick() {
  const auto now = Clock::now();
  if (now - ticked_ < between_pings) return;
  ticked_ = now;
  std::map<std::string, Principal> all;
  {
    std::lock_guard lock(mutex_);
    for (const Viewer* viewer : viewers_) all.emplace(viewer->who().name + '\n' + viewer->who().session, viewer->who());
  }
  std::set<std::string> out;
  for (const auto& [name, who] : all)
    if (!still_in_(who)) out.insert(name);
  std::lock_guard lock(mutex_);
  for (Viewer* viewer : viewers_) {
    if (out.contains(viewer->who().name + '\n' + viewer->who().session))
      viewer->say_bye("your session has ended. Log in again");
    else
      viewer->say(
          "{\"ping\":" + std::to_string(std::chrono::duration_cast<std::chrono::seconds>(now.time_since_epoch()).count()) + '}');
  }
}

}  // namespace tally
