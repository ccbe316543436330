#include "node/account/step_follower.hpp"

#include <spdlog/spdlog.h>

namespace tally {

void StepFollower::start() {
  thread_ = std::thread([this] { run(); });
}

void StepFollower::stop() {
  if (!thread_.joinable()) return;
  steps_.stop();
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  wake_.notify_one();
  thread_.join();
}

void StepFollower::take(venue_protocol::Step step, Respond respond) {
  const std::lock_guard lock(mutex_);
  step_ = std::move(step);
  respond_ = std::move(respond);
  wake_.notify_one();
}

// If the venue falls silent within a step, an empty step closes it, so that timers and stop-losses go on.
void StepFollower::run() {
  for (bool last = false; !last;) {
    std::unique_lock lock(mutex_);
    wake_.wait_for(lock, std::chrono::seconds(2 * venue_protocol::silence_seconds), [this] { return stopping_ || respond_; });
    last = stopping_;
    const venue_protocol::Step step = last ? venue_protocol::Step{} : std::exchange(step_, {});
    const Respond respond = std::exchange(respond_, nullptr);
    lock.unlock();
    venue_protocol::Ready ready{step.number};
    try {
      ready = follow(step);
    } catch (const std::exception& error) {
      spdlog::error("cannot follow the venue's time step: {}", error.what());
    }
    if (respond) respond(ready);
  }
}

venue_protocol::Ready StepFollower::follow(const venue_protocol::Step& step) {
  const Time close_time = step.bars.empty() ? Time{} : step.bars.front().closed_at;
  if (std::exchange(close_time_, close_time) != close_time) steps_.close();
  if (step.bars.empty()) return {step.number};
  const std::optional<Time> opening = steps_.approach(step.bars);
  if (!opening) steps_.hold(step.bars);
  return {step.number, opening};
}

}  // namespace tally
