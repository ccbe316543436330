// The account's side of the lockstep protocol with a simulated venue process (node/venue/lock_step.hpp).
//
// It has its own thread, because a step waits for responses that the venue connection's reader thread must deliver.
#pragma once

#include "node/account/time_steps.hpp"
#include "node/core/worker.hpp"
#include "node/venue/venue_protocol.hpp"

namespace tally {

class StepFollower {
 public:
  using Respond = std::function<void(const venue_protocol::Ready&)>;

  explicit StepFollower(TimeSteps& steps) : steps_(steps) {}
  ~StepFollower() { stop(); }
  StepFollower(const StepFollower&) = delete;
  StepFollower& operator=(const StepFollower&) = delete;

  void start(Symbol account);
  void stop();
  // Returns at once. A step that is still queued is replaced, because the venue no longer waits for it.
  void take(venue_protocol::Step step, Respond respond);

 private:
  void serve();
  venue_protocol::Ready process_step(const venue_protocol::Step& step);

  TimeSteps& steps_;
  Time close_time_{};  // close time of the most recently announced bars
  std::chrono::steady_clock::time_point venue_timeout_at_{};
  bool started_ = false;
  std::mutex mutex_;
  venue_protocol::Step step_;
  Respond respond_;  // empty if no step is queued
  Worker worker_;
};

}  // namespace tally
