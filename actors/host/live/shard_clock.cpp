// The part of ShardActor that follows the clock: its timer, the check of the clock, and corrections.
#include <spdlog/spdlog.h>

#include <algorithm>
#include <cstdlib>

#include "actors/host/live/shard_actor.hpp"
#include "actors/host/live/shifted_clock.hpp"
#include "market/boundary/possible.hpp"

namespace tally::live {

// Reads the time and the clock status as a consistent pair. It retries if a clock check begins or ends in between.
void ShardActor::read_clock() {
  for (;;) {
    now_ = services_.time->now();
    if (!options_.clock_status) return;
    const ClockVerdict before = clock_.verdict;
    clock_ = options_.clock_status();
    if (clock_.verdict == before) return;
  }
}

// Whether the shard's time must be set back. Never true during a clock check, because the journal's time may prove right.
bool ShardActor::must_turn_back() const {
  if (clock_.verdict == ClockVerdict::checking || core_.state().now - now_ < ClockDiscipline::correction_ns) return false;
  return start_.live_clock || boundary::is_future(core_.state().now, wall_clock());
}

// Records a clock correction or a changed result of the clock check as an input. Returns whether it recorded one.
bool ShardActor::take_clock_change() {
  if (!recorded_clock_ || services_.time->mode() != TimeAuthority::Mode::live) return false;
  if (must_turn_back()) {
    sequence(own_input(start_, "clock"));
    return true;
  }
  const bool moved = std::abs(clock_.ahead_ms - recorded_clock_->ahead_ms) * ns_per_ms >= ClockCheck::tolerance_ns;
  if (!start_.live_clock || (clock_.verdict == recorded_clock_->verdict && !moved)) return false;
  recorded_clock_ = clock_;
  sequence(own_input(ClockChecked{services_.node, clock_.verdict, clock_.source, clock_.ahead_ms, now_}, "clock"));
  return true;
}

// Sets the timestamp of a ShardStarted input. If the journal ends in the future, the shard's time is set back.
void ShardActor::date_start(ShardStarted& started) {
  recorded_clock_.emplace();
  const Time last = core_.state().now;
  started.at = must_turn_back() || core_.state().end == 0 ? now_ : std::max(now_, last);
  if (started.at >= last) return;
  spdlog::warn("{}: the journal ends with a timestamp in the future. Its time is set back by {} s", core_.shard().text(),
               (last - now_) / ns_per_s);
  watches_.forget_after(now_);
  timer_at_ = {};
  if (started.live_clock)
    started.set_back_ns = last - now_;
  else
    core_.turn_back(now_, boundary::woken_instead(now_));
}

// Whether a calendar deadline must wait for the clock check. If it is over a year overdue, it waits even after the check has
// timed out, because the treasury would then charge fees without waiting for closing marks.
bool ShardActor::awaits_clock(const Deadline& deadline) const {
  if (!follows_calendar(deadline)) return false;
  return clock_.verdict == ClockVerdict::checking ||
         (clock_.verdict == ClockVerdict::unanswered && now_ - deadline.at > 366 * ns_per_day);
}

// A distant deadline is approached in short waits, so that it fires on time after a wake from sleep or the end of a check.
void ShardActor::arm_timer() {
  if (services_.time->mode() != TimeAuthority::Mode::live || step_) return;
  const auto& deadlines = core_.state().deadlines;
  if (deadlines.empty() && clock_.verdict != ClockVerdict::checking) return;
  const auto next = std::ranges::find_if(deadlines, [this](const Deadline& one) { return !awaits_clock(one); });
  if (timer_at_ != Time{} && (next == deadlines.end() || timer_at_ <= next->at)) return;
  const Time now = services_.time->now();
  timer_at_ = now + clock_check_interval().count();
  if (next != deadlines.end()) timer_at_ = std::min(timer_at_, next->at);
  delayed_send(this, std::chrono::nanoseconds(std::max<std::int64_t>(timer_at_ - now, 0)), LookAtClock{timer_at_});
}

}  // namespace tally::live
