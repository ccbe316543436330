#include "gateway/people/recorder.hpp"

#include <spdlog/spdlog.h>

namespace tally {

Recorder::Recorder(Record record, std::chrono::milliseconds pause) : record_(std::move(record)), pause_(pause) {
  if (record_) thread_ = std::jthread([this](const std::stop_token& stopping) { run(stopping); });
}

void Recorder::tell(AlertTriggered what) {
  const std::scoped_lock lock(mutex_);
  waiting_.push_back(std::move(what));
  if (waiting_.size() > waiting_max) {
    spdlog::warn("audit event dropped because too many are waiting to be recorded: {}", waiting_.front().text);
    waiting_.pop_front();
  }
  changed_.notify_one();
}

bool Recorder::taken(const AlertTriggered& what) const {
  try {
    record_(what);
    return true;
  } catch (const std::exception& error) {
    spdlog::warn("cannot record an audit event yet, will retry: {} ({})", what.text, error.what());
    return false;
  }
}

void Recorder::run(const std::stop_token& stopping) {
  std::unique_lock lock(mutex_);
  while (changed_.wait(lock, stopping, [this] { return !waiting_.empty(); }) && !stopping.stop_requested()) {
    const AlertTriggered next = std::move(waiting_.front());
    waiting_.pop_front();
    lock.unlock();
    const bool done = taken(next);
    lock.lock();
    if (done) continue;
    waiting_.push_front(next);
    changed_.wait_for(lock, stopping, pause_, [] { return false; });
  }
}

std::deque<AlertTriggered> Recorder::stop() {
  if (!record_) return {};
  thread_.request_stop();
  thread_.join();
  while (!waiting_.empty() && taken(waiting_.front())) waiting_.pop_front();
  return std::move(waiting_);
}

}  // namespace tally
