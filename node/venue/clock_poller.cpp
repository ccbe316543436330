// Polls the broker's time in order to verify this process's clock.
#include "node/venue/clock_poller.hpp"

#include "actors/host/live/time_authority.hpp"

namespace tally {

ClockPoller::ClockPoller(std::string account, Request request, std::chrono::seconds interval)
    : request_(std::move(request)),
      interval_(interval),
      reference_(std::in_place, ClockSource::broker),
      enabled_(static_cast<bool>(*reference_)) {
  if (!enabled_) return;
  worker_.start({.name = "clock",
                 .account = std::move(account),
                 .step = [this] { step(); },
                 .interval = std::chrono::seconds(2),
                 .consequence = "the clock is not checked against the broker"});
}

ClockPoller::ClockPoller(std::string account, const std::string& address)
    : ClockPoller(
          std::move(account),
          [address](const std::stop_token& stop) {
            VenueQueries queries(address);
            const std::stop_callback cancel(stop, [&] { queries.stop(); });
            return queries.clock();
          },
          std::chrono::seconds(10)) {}

void ClockPoller::step() {
  std::unique_lock lock(mutex_);
  if (!reference_ || (!reference_->is_due(requested_ns_) && boot_clock_ns() - requested_ns_ < interval_.count())) return;
  lock.unlock();
  ask();
  if (clock_status().verdict == ClockVerdict::checking) worker_.wake_after(std::chrono::milliseconds(250));
}

// Takes up to two samples, because a clock correction needs a second one as confirmation.
void ClockPoller::ask() {
  for (int samples = 0; enabled_ && samples < 2; ++samples) {
    const std::int64_t requested_ns = boot_clock_ns();
    const ClockReply reply = request_(worker_.stop_token());
    const std::lock_guard lock(mutex_);
    requested_ns_ = requested_ns;
    if (reply.status == QueryStatus::unsupported) reference_.reset();
    if (reply.status != QueryStatus::ok) return;
    if (!reference_) reference_.emplace(ClockSource::broker);
    reference_->take({reply.time, requested_ns});
    if (!reference_->is_due(requested_ns)) return;
  }
}

void ClockPoller::sync_if_unverified() {
  const ClockVerdict verdict = clock_status().verdict;
  if (verdict == ClockVerdict::checking || verdict == ClockVerdict::unanswered) ask();
}

ClockReply own_clock_reply() {
  const ClockVerdict verdict = clock_status().verdict;
  if (is_verified(verdict)) return {QueryStatus::ok, "", wall_clock()};
  if (verdict == ClockVerdict::unchecked) return {QueryStatus::unsupported, "the venue has no clock of its own"};
  return {QueryStatus::try_again, "the broker has not reported its time yet"};
}

}  // namespace tally
