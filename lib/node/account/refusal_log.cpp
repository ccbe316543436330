#include "node/account/refusal_log.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>

namespace tally {

std::optional<AlertTriggered> RefusalLog::take(const boundary::Refusal& refusal, Time machine, Time now) {
  std::lock_guard lock(mutex_);
  Said& said = said_[refusal.rule];
  ++said.count;
  const std::int64_t quiet = machine - said.last;
  if (said.count > 1 && quiet >= 0 && quiet < said.pause_ns) return std::nullopt;
  const bool goes_on = said.count > 1 && quiet < 2 * said.pause_ns;
  said.pause_ns = goes_on ? std::min(2 * said.pause_ns, pause_last_ns) : pause_first_ns;
  said.last = machine;
  AlertTriggered alert{refusal.rule, Severity::critical, refusal.subject, "refused: " + refusal.reason, now};
  if (said.count > 1) alert.text += " (" + std::to_string(said.count) + " refusals of this kind since the node started)";
  spdlog::error("{} {}: {}", alert.rule.text(), alert.subject, alert.text);
  return alert;
}

bool RefusalLog::may_ask(Time machine) {
  std::lock_guard lock(mutex_);
  const Time least = machine + -questions_max * question_every_ns;
  asked_until_ = std::max(asked_until_, least);
  if (asked_until_ > machine + -question_every_ns) return false;
  asked_until_ = asked_until_ + question_every_ns;
  return true;
}

bool RefusalLog::is_first(const ExecutionId& word) {
  std::lock_guard lock(mutex_);
  if (std::ranges::find(words_, word) != words_.end()) return false;
  words_.push_back(word);
  if (words_.size() > words_max) words_.pop_front();
  return true;
}

}  // namespace tally
