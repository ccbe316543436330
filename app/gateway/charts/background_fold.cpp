// Updates a chart's state from the journal on a background thread, so that the update can outlast a request.
#include "app/gateway/charts/background_fold.hpp"

#include <utility>

#include "node/core/failure.hpp"
#include "node/venue/bar_tape.hpp"

namespace tally {
namespace {

constexpr std::chrono::seconds chart_update_timeout{2};
constexpr std::chrono::milliseconds chart_poll_timeout{50}, chart_poll_age_max{500};
constexpr const char* chart_is_loading = "the chart is still being computed from the history. Try again in a moment";

}  // namespace

// Starts or joins an update, waits briefly, and then calls `read` or throws TryAgain. Polling callers clear `may_wait`.
void BackgroundUpdater::with(Update update, const std::function<void(bool stale)>& read, bool may_wait) {
  const Clock::time_point start = Clock::now(), deadline = may_wait ? start + chart_update_timeout : start + chart_poll_timeout;
  const std::unique_lock lock(mutex_, deadline);
  if (!lock) throw TryAgain(chart_is_loading);
  if (job_.valid()) {
    stale_ = !await_update(deadline);
    served_at_ = Clock::now();
    // Serve the update that has just finished. If every update outlasts the timeout, starting another would never give a result.
    if (finished_at_ + chart_update_timeout > start && (!may_wait || job_was_awaited_)) return read(stale_);
  } else if (!may_wait && loaded_ && served_at_ + chart_poll_age_max > start) {
    return read(stale_);
  }
  job_was_awaited_ = may_wait;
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
  stale_ = !await_update(deadline);
  served_at_ = Clock::now();
  read(stale_);
}

// Returns false if the node or the venue was unreachable.
bool BackgroundUpdater::await_update(Clock::time_point deadline) {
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
