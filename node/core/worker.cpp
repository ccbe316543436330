// A supervised background worker, implemented as a CAF actor. It runs a recurring function (the step) and one-off tasks. One
// supervisor thread per process runs the timers, and detects workers that stop sending heartbeats (silent workers).
#include "node/core/worker.hpp"

#include <pthread.h>
#include <spdlog/spdlog.h>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/logger.hpp>
#include <caf/send.hpp>
#include <condition_variable>
#include <csignal>
#include <deque>
#include <thread>
#include <utility>

#include "actors/host/live/node.hpp"
#include "actors/host/live/shifted_clock.hpp"
#include "messages/codes.hpp"
#include "messages/utf8.hpp"
#include "node/core/worker_faults.hpp"
#include "node/core/worker_supervision.hpp"

namespace tally {
namespace worker_runtime {

using Clock = std::chrono::steady_clock;
using Lock = std::unique_lock<std::mutex>;
using RunPending = caf::atom_constant<caf::atom("turn")>;

constexpr SupervisionPolicy policy;
constexpr std::chrono::seconds injected_silence_limit{1};
constexpr std::chrono::milliseconds fault_read_interval{100};
constexpr std::uint32_t intermittent_failures_max = 5;
// A CPU-bound worker may go this many times longer without a heartbeat, so that a long replay is not restarted forever.
constexpr int cpu_bound_silence_factor = 20;
constexpr int cpu_bound_stop_seconds_max = 45, stop_seconds_max = 15, silent_stop_seconds_max = 3;

class Supervisor;

// All workers of the process. The mutex also guards every Worker::Body, and is never held while a step or task runs.
struct Registry {
  std::mutex mutex;
  std::vector<Worker::Body*> started;
  std::weak_ptr<Supervisor> supervisor;  // exists while a worker does
  std::condition_variable timers_changed;
  Clock::time_point next_tick;
  std::string faults;
  std::function<void(const std::string&)> escalate;
};

Registry& registry() {
  static auto* const workers = new Registry;  // never destroyed, because a static object may own a worker
  return *workers;
}

// Timers fall on multiples of their interval, so that the processor wakes once for all of them.
Clock::time_point next_multiple(Clock::time_point now, Clock::duration interval) {
  return now + interval - now.time_since_epoch() % interval;
}

}  // namespace worker_runtime

struct Worker::Body {
  using Clock = worker_runtime::Clock;

  bool is_silent() const {
    return silence >= (in_injected_hang ? worker_runtime::injected_silence_limit : options.silence_limit);
  }
  bool is_failing() const {
    return std::max(step_failures, task_failures) >= worker_runtime::policy.attempts_max ||
           intermittent_failures >= worker_runtime::intermittent_failures_max;
  }
  bool step_is_due() const { return step_requested && !in_backoff; }
  std::string title() const { return options.account.empty() ? options.name : options.name + " of " + options.account; }

  // Returns true if work is due and no run is scheduled yet. The caller must then send RunPending to the actor.
  bool try_mark_scheduled() {
    return actor && !stop.stop_requested() && (step_is_due() || !tasks.empty()) && !std::exchange(scheduled, true);
  }

  void schedule() {
    if (try_mark_scheduled()) caf::anon_send(actor, worker_runtime::RunPending::value);
  }

  void wake() {
    step_requested = true;
    schedule();
  }

  void set_timer(Clock::time_point steady, Time wall) {
    due = std::min(due, steady);
    wall_due = std::min(wall_due, wall);
    worker_runtime::Registry& workers = worker_runtime::registry();
    if (due >= workers.next_tick) return;
    workers.next_tick = due;
    workers.timers_changed.notify_all();
  }

  void clear_timer() {
    due = Clock::time_point::max();
    wall_due = Time{INT64_MAX};
  }

  void beat() {
    ++beats;
    silence = {};
  }

  // Runs at most one task and one step, so that neither starves the other.
  void run_pending() {
    worker_runtime::Lock lock(worker_runtime::registry().mutex);
    ::pthread_getcpuclockid(::pthread_self(), &cpu_clock);
    running = true;
    if (!stop.stop_requested() && !tasks.empty()) run_task(lock);
    if (!stop.stop_requested() && step_is_due()) run_step(lock);
    running = scheduled = false;
    schedule();
    changed.notify_all();
  }

  void run_task(worker_runtime::Lock& lock) {
    std::function<void()> task = std::move(tasks.front());
    tasks.pop_front();
    task_failures = attempt(lock, task, false) ? 0 : task_failures + 1;
    lock.unlock();
    task = nullptr;
    lock.lock();
  }

  void run_step(worker_runtime::Lock& lock) {
    step_requested = false;
    clear_timer();
    ++steps_begun;
    const Time began = wall_clock();
    const bool succeeded = attempt(lock, options.step, fault == WorkerFault::crash);
    ++steps_ended;
    in_backoff = !succeeded;
    if (in_backoff) {
      if (step_failures == 0 && fault != WorkerFault::crash) ++intermittent_failures;
      const auto pause =
          std::min(worker_runtime::policy.backoff_ms << std::min(step_failures++, 16U), worker_runtime::policy.backoff_ms_max);
      clear_timer();
      return set_timer(Clock::now() + std::chrono::milliseconds(pause), Time{INT64_MAX});
    }
    step_failures = 0;
    if (options.interval.count() > 0)
      set_timer(worker_runtime::next_multiple(Clock::now(), options.interval), began + options.interval.count() * ns_per_ms);
  }

  bool attempt(worker_runtime::Lock& lock, const std::function<void()>& work, bool inject_crash) {
    in_injected_hang = true;
    changed.wait(lock,
                 [this] { return fault != WorkerFault::deadlock && (fault != WorkerFault::hang || stop.stop_requested()); });
    in_injected_hang = false;
    beat();
    if (stop.stop_requested()) return true;
    const bool is_repeated = step_failures + task_failures > 0;
    lock.unlock();
    const std::optional<std::string> error = run_and_catch(work, inject_crash);
    if (error && !stop.stop_requested() && (!is_repeated || *error != last_failure))
      spdlog::warn("restarting the worker {} after a failure: {}", title(), *error);
    lock.lock();
    beat();
    needs_restart = error.has_value();
    if (!error) return true;
    ++restarts;
    last_failure = *error;
    failed_at = Clock::now();
    step_requested = true;
    return false;
  }

  std::optional<std::string> run_and_catch(const std::function<void()>& work, bool inject_crash) const {
    try {
      if (needs_restart && options.restart) options.restart();
      if (inject_crash) throw std::runtime_error("the rehearsal injected a fault");
      if (work) work();
      return std::nullopt;
    } catch (const std::exception& error) {
      return as_utf8(std::string(error.what()).substr(0, 500));
    } catch (...) {
      return "an exception of unknown type";
    }
  }

  // A thread counts as CPU-bound if it uses more than 2 % of a core. A thread that only polls uses far less.
  void count_silence(Clock::duration elapsed) {
    timespec spec{};
    ::clock_gettime(cpu_clock, &spec);
    const Clock::duration used = std::chrono::seconds(spec.tv_sec) + std::chrono::nanoseconds(spec.tv_nsec);
    is_cpu_bound = used - std::exchange(cpu_used, used) > elapsed / 50;
    silence += is_cpu_bound ? elapsed / worker_runtime::cpu_bound_silence_factor : elapsed;
  }

  void supervise(Clock::time_point now, Time wall, Clock::duration elapsed) {
    if (std::exchange(beats_seen, beats) == beats && running) count_silence(elapsed);
    if (!running) silence = {};
    if (now - failed_at > std::chrono::milliseconds(worker_runtime::policy.window_ms)) task_failures = intermittent_failures = 0;
    if (now < due && wall < wall_due) return;
    clear_timer();
    in_backoff = false;
    step_requested = true;
  }

  void apply_injected_faults(const std::string& faults) {
    const WorkerFault injected = worker_fault_in(faults, options.name);
    if (std::exchange(fault, injected) == injected) return;
    changed.notify_all();
    in_backoff = false;
    wake();
  }

  WorkerHealth status() const {
    const char* state = is_silent() ? "silent" : is_failing() ? "failing" : needs_restart ? "restarting" : "running";
    return {.account = options.account,
            .name = options.name,
            .state = state,
            .detail = is_failing() || needs_restart ? last_failure : "",
            .restarts = restarts,
            .mailbox = tasks.size(),
            .consequence = is_silent() || is_failing() ? options.consequence : "",
            .critical = options.critical};
  }

  WorkerOptions options{};  // constant between the start and the stop
  std::shared_ptr<worker_runtime::Supervisor> supervisor;
  caf::actor actor;
  std::stop_source stop;
  std::condition_variable changed;

  std::deque<std::function<void()>> tasks;
  bool step_requested = true;
  bool scheduled = false;  // a RunPending message is queued or being handled
  bool running = false;
  Clock::time_point due = Clock::time_point::max();
  Time wall_due{INT64_MAX};
  std::uint64_t steps_begun = 0, steps_ended = 0;

  std::uint64_t beats = 0, beats_seen = 0;
  Clock::duration silence{};
  clockid_t cpu_clock{};
  Clock::duration cpu_used{};
  bool is_cpu_bound = false;
  std::uint32_t step_failures = 0, task_failures = 0;  // in a row
  std::uint32_t intermittent_failures = 0;             // recent failures that followed a success
  std::uint64_t restarts = 0;
  std::string last_failure;
  Clock::time_point failed_at;
  bool needs_restart = false;
  bool in_backoff = false;
  WorkerFault fault = WorkerFault::none;
  bool in_injected_hang = false;
};

namespace worker_runtime {

class Supervisor {
 public:
  Supervisor() : system_(configuration_), thread_([this] { run(); }) {}
  ~Supervisor() {
    {
      const Lock lock(registry().mutex);
      ending_ = true;
    }
    registry().timers_changed.notify_all();
    thread_.join();
  }
  Supervisor(const Supervisor&) = delete;
  Supervisor& operator=(const Supervisor&) = delete;

  caf::actor spawn(const std::shared_ptr<Worker::Body>& body) { return system_.spawn<Actor, caf::detached>(body); }

 private:
  struct Configuration : caf::actor_system_config {
    Configuration() {
      set("scheduler.policy", caf::atom("sharing"));  // the work-stealing policy would poll while idle
      set("scheduler.max-threads", std::size_t{1});
    }
  };

  class Actor : public caf::event_based_actor {
   public:
    Actor(caf::actor_config& config, std::shared_ptr<Worker::Body> body) : event_based_actor(config), body_(std::move(body)) {}

    caf::behavior make_behavior() override {
      ::pthread_setname_np(::pthread_self(), body_->options.name.substr(0, 15).c_str());
      return {[this](RunPending) { body_->run_pending(); }};
    }

   private:
    const std::shared_ptr<Worker::Body> body_;
  };

  void run() {
    ::pthread_setname_np(::pthread_self(), "supervisor");
    Registry& workers = registry();
    Clock::time_point previous = Clock::now();
    for (Lock lock(workers.mutex); !ending_;) {
      const Clock::time_point now = Clock::now();
      if (clock_is_shifted() && now >= next_multiple(previous, fault_read_interval)) inject_faults();
      // A longer gap means that the process was suspended, and its workers with it.
      const Clock::duration elapsed = std::min<Clock::duration>(now - std::exchange(previous, now), 2 * tick_interval_);
      const Time wall = wall_clock();
      workers.next_tick = next_multiple(now, tick_interval_);
      std::vector<caf::actor> ready;
      for (Worker::Body* body : workers.started) {
        body->supervise(now, wall, elapsed);
        if (body->try_mark_scheduled()) ready.push_back(body->actor);
        workers.next_tick = std::min(workers.next_tick, body->due);
      }
      lock.unlock();  // otherwise each woken worker would immediately block on the mutex
      for (const caf::actor& actor : std::exchange(ready, {})) caf::anon_send(actor, RunPending::value);
      lock.lock();
      if (const Clock::time_point next = workers.next_tick; !ending_) workers.timers_changed.wait_until(lock, next);
    }
  }

  static void inject_faults() {
    const std::string faults = read_worker_faults();
    if (std::exchange(registry().faults, faults) == faults) return;
    for (Worker::Body* body : registry().started) body->apply_injected_faults(faults);
  }

  const Clock::duration tick_interval_ = clock_check_interval();
  Configuration configuration_;
  caf::actor_system system_;
  bool ending_ = false;
  std::thread thread_;
};

// New threads inherit the signal mask, and must leave these signals to the main thread.
class SpawnSignalGuard {
 public:
  SpawnSignalGuard() {
    sigset_t blocked;
    sigemptyset(&blocked);
    for (const int number : {SIGINT, SIGTERM}) sigaddset(&blocked, number);
    ::pthread_sigmask(SIG_BLOCK, &blocked, &previous_);
  }
  ~SpawnSignalGuard() {
    ::pthread_sigmask(SIG_SETMASK, &previous_, nullptr);
    caf::logger::set_current_actor_system(nullptr);  // or else the actor system could not end before this thread
  }
  SpawnSignalGuard(const SpawnSignalGuard&) = delete;
  SpawnSignalGuard& operator=(const SpawnSignalGuard&) = delete;

 private:
  sigset_t previous_{};
};

// Waits for the running step or task, and escalates if it hangs. It counts one-second waits instead of reading a clock, which
// excludes time in which the process was suspended.
void wait_until_idle(Worker::Body& body, Lock& lock) {
  std::uint64_t beats = body.beats;
  for (int seconds = 0; !body.changed.wait_for(lock, std::chrono::seconds(1), [&] { return !body.running; });) {
    seconds = std::exchange(beats, body.beats) == body.beats ? seconds + 1 : 0;
    if (seconds < (body.is_silent()    ? silent_stop_seconds_max
                   : body.is_cpu_bound ? cpu_bound_stop_seconds_max
                                       : stop_seconds_max))
      continue;
    seconds = 0;
    lock.unlock();
    escalate_hung_worker(body.title());
    lock.lock();
  }
}

}  // namespace worker_runtime

Worker::Worker() : body_(std::make_shared<Body>()) {}

void Worker::start(WorkerOptions options) {
  worker_runtime::Registry& workers = worker_runtime::registry();
  const worker_runtime::Lock lock(workers.mutex);
  if (stopping() || body_->supervisor) return;
  const worker_runtime::SpawnSignalGuard spawning;
  body_->options = std::move(options);
  body_->supervisor = workers.supervisor.lock();
  if (!body_->supervisor) workers.supervisor = body_->supervisor = std::make_shared<worker_runtime::Supervisor>();
  body_->actor = body_->supervisor->spawn(body_);
  workers.started.push_back(body_.get());
  workers.timers_changed.notify_all();
  body_->apply_injected_faults(workers.faults);
  body_->schedule();
}

void Worker::request_stop() {
  body_->stop.request_stop();
  const worker_runtime::Lock lock(worker_runtime::registry().mutex);
  body_->changed.notify_all();
}

void Worker::stop() {
  request_stop();
  worker_runtime::Lock lock(worker_runtime::registry().mutex);
  worker_runtime::wait_until_idle(*body_, lock);
  std::erase(worker_runtime::registry().started, body_.get());
  // These are destroyed without the lock, and the supervisor last.
  const auto supervisor = std::exchange(body_->supervisor, nullptr);
  const caf::actor actor = std::exchange(body_->actor, nullptr);
  auto functions = std::exchange(body_->tasks, {});
  functions.push_back(std::exchange(body_->options.step, nullptr));
  functions.push_back(std::exchange(body_->options.restart, nullptr));
  lock.unlock();
  if (actor) caf::anon_send_exit(actor, caf::exit_reason::user_shutdown);
}

bool Worker::stopping() const { return body_->stop.stop_requested(); }

std::stop_token Worker::stop_token() const { return body_->stop.get_token(); }

void Worker::wake() {
  const worker_runtime::Lock lock(worker_runtime::registry().mutex);
  body_->wake();
}

void Worker::wake_after(std::chrono::nanoseconds delay) {
  if (delay.count() <= 0) return wake();
  delay = std::min<std::chrono::nanoseconds>(delay, std::chrono::years(1));
  const worker_runtime::Lock lock(worker_runtime::registry().mutex);
  body_->set_timer(worker_runtime::Clock::now() + delay, wall_clock() + delay.count());
}

void Worker::post(std::function<void()> task) {
  const worker_runtime::Lock lock(worker_runtime::registry().mutex);
  if (stopping()) return;
  body_->tasks.push_back(std::move(task));
  body_->schedule();
}

void Worker::beat() {
  const worker_runtime::Lock lock(worker_runtime::registry().mutex);
  body_->beat();
}

std::function<void()> Worker::waker() const {
  return [body = body_] {
    const worker_runtime::Lock lock(worker_runtime::registry().mutex);
    body->wake();
  };
}

bool Worker::flush(std::chrono::milliseconds timeout) {
  worker_runtime::Lock lock(worker_runtime::registry().mutex);
  const std::uint64_t step = body_->steps_begun + 1;
  body_->wake();
  body_->changed.wait_for(lock, timeout,
                          [&] { return body_->steps_ended >= step || stopping() || body_->is_silent() || body_->is_failing(); });
  return body_->steps_ended >= step && !stopping();
}

std::vector<WorkerHealth> worker_statuses() {
  std::vector<WorkerHealth> statuses;
  worker_runtime::Lock lock(worker_runtime::registry().mutex);
  for (const Worker::Body* body : worker_runtime::registry().started) statuses.push_back(body->status());
  lock.unlock();
  std::ranges::sort(statuses, {}, [](const WorkerHealth& worker) { return std::tie(worker.account, worker.name); });
  return statuses;
}

// The remedy includes the worker's name, because alerts are deduplicated by their remedy.
std::optional<HealthProblem> problem_of_worker(const WorkerHealth& worker) {
  const bool is_silent = worker.state == "silent";
  if (!is_silent && worker.state != "failing") return std::nullopt;
  const std::string text =
      fmt::format("The worker {}{} {}{}{}", worker.name, worker.account.empty() ? "" : " of " + worker.account,
                  is_silent ? "does not respond" : "has failed repeatedly",
                  worker.consequence.empty() ? "" : ", so " + worker.consequence, is_silent ? "." : ": " + worker.detail);
  const std::string remedy =
      is_silent ? "Check that machine's disk and load. If " + worker.name + " stays silent in `tally tree`, restart tallyd there."
                : "Read that node's log, and fix the cause. tallyd keeps restarting " + worker.name + ".";
  return problem_of(is_silent ? ProblemCode(Code::WORKER_SILENT) : ProblemCode(Code::WORKER_FAILING),
                    critical_if(worker.critical), text, "", remedy);
}

void wake_workers(std::string_view name) {
  const worker_runtime::Lock lock(worker_runtime::registry().mutex);
  for (Worker::Body* body : worker_runtime::registry().started)
    if (body->options.name == name) body->wake();
}

void escalate_hung_worker(const std::string& name) {
  worker_runtime::Lock lock(worker_runtime::registry().mutex);
  const auto escalate = worker_runtime::registry().escalate;
  lock.unlock();
  if (escalate) escalate(name);
}

void on_unstoppable_worker(std::function<void(const std::string& name)> escalate) {
  const worker_runtime::Lock lock(worker_runtime::registry().mutex);
  worker_runtime::registry().escalate = std::move(escalate);
}

}  // namespace tally
