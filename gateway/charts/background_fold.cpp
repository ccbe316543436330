#include "gateway/charts/background_fold.hpp"

#include <utility>

#include "node/core/failure.hpp"
#include "node/venue/bar_tape.hpp"

namespace tally {
namespace {

constexpr std::chrono::seconds fold_timeout{2};
constexpr const char* chart_is_loading = "the chart is still being computed from the history. Try again in a moment";

}  // namespace

void BackgroundFold::with(Update update, const std::function<void(bool stale)>& read) {
  const Clock::time_point start = Clock::now(), deadline = start + fold_timeout;
  const std::unique_lock lock(turn_, deadline);
  if (!lock) throw TryAgain(chart_is_loading);
  if (job_.valid()) {
    const bool succeeded = finish(deadline);
    // If every update is slower than the timeout, only this result can ever be served.
    if (finished_at_ + fold_timeout > start) return read(!succeeded);
  }
  running_ = true;
  job_ = std::async(std::launch::async, [this, update = std::move(update)] {
    std::exception_ptr failure;
    try {
      update(cancelled_);
    } catch (...) {
      failure = std::current_exception();
    }
    finished_at_ = Clock::now();
    running_ = false;
    if (failure) std::rethrow_exception(failure);
  });
  read(!finish(deadline));
}

// Returns false if the node or the venue was unreachable.
bool BackgroundFold::finish(Clock::time_point deadline) {
  if (job_.wait_until(deadline) != std::future_status::ready) throw TryAgain(chart_is_loading);
  try {
    job_.get();
    loaded_ = true;
    return true;
  } catch (const Unreachable&) {
    if (!loaded_) throw;
  } catch (const TapeUnavailable& error) {
    if (!loaded_) throw Unreachable(std::string("cannot read the venue's bars: ") + error.what());
  }
  return false;
}

}  // namespace tally
