// The account's side of the lockstep protocol with a simulated venue process. The venue announces each step (the bars of one
// close time), and waits for the account's Ready response.
#include "node/account/step_follower.hpp"

#include <spdlog/spdlog.h>

namespace tally {

void StepFollower::start(Symbol account) {
  started_ = true;
  worker_.start({.name = "time-steps",
                 .account = std::string(account.text()),
                 .step = [this] { serve(); },
                 .silence_limit = std::chrono::minutes(2),  // a step waits for all strategies
                 .consequence = "the account does not keep step with a simulated venue"});
}

void StepFollower::stop() {
  if (!std::exchange(started_, false)) return;
  steps_.stop();
  worker_.stop();
  try {
    serve();
  } catch (const std::exception& error) {
    spdlog::error("cannot close the venue's last time step: {}", error.what());
  }
}

void StepFollower::take(venue_protocol::Step step, Respond respond) {
  const std::lock_guard lock(mutex_);
  step_ = std::move(step);
  respond_ = std::move(respond);
  worker_.wake();
}

// If the venue stops responding in the middle of a step, an empty step closes it, so that timers and stop-losses keep working.
void StepFollower::serve() {
  std::unique_lock lock(mutex_);
  const venue_protocol::Step step = worker_.stopping() ? venue_protocol::Step{} : std::exchange(step_, {});
  const Respond respond = std::exchange(respond_, nullptr);
  lock.unlock();
  const auto now = std::chrono::steady_clock::now();
  if (!respond && !worker_.stopping() && now < venue_timeout_at_) return worker_.wake_after(venue_timeout_at_ - now);
  venue_protocol::Ready ready{step.number};
  try {
    ready = process_step(step);
  } catch (const std::exception&) {
    if (respond) respond(ready);
    throw;
  }
  if (!respond) return;
  constexpr std::chrono::seconds silence_max{2 * venue_protocol::silence_seconds};
  venue_timeout_at_ = std::chrono::steady_clock::now() + silence_max;
  worker_.wake_after(silence_max);
  respond(ready);
}

venue_protocol::Ready StepFollower::process_step(const venue_protocol::Step& step) {
  const Time close_time = step.bars.empty() ? Time{} : step.bars.front().closed_at;
  if (std::exchange(close_time_, close_time) != close_time) steps_.finish_step();
  if (step.bars.empty()) return {step.number};
  const std::optional<Time> open_time = steps_.advance_to_bars(step.bars);
  if (!open_time) steps_.begin_matching(step.bars);
  return {step.number, open_time};
}

}  // namespace tally
