#include "app/notify/triage.hpp"

#include <algorithm>

#include "node/core/alert_causes.hpp"
#include "node/core/payout_alerts.hpp"

namespace tally {
namespace {

constexpr std::int64_t ended_after_seconds = 3;  // a status may be slightly older than an alert with the same time

AlertGroups::Key group_key_of(const AlertTriggered& alert) { return {std::string(alert.rule.text()), alert.subject}; }

AlertTriggered end_of_alert(const SentAlert& alert, Time at = {}) {
  const ProblemAlert& row = row_of_code(alert.rule).problem.alert;
  if (!row.recovery_text.empty()) return {row.recovery, Severity::info, alert.subject, std::string(row.recovery_text), at};
  return {Code::ALERT_ENDED, Severity::info, alert.rule + ' ' + alert.subject, "This no longer needs your attention.", at};
}

// The node's own reports of an end are not passed on, because it forgets its problems at a restart.
bool is_recovery_alert(const AlertTriggered& alert) {
  return alert.severity == Severity::info && std::ranges::any_of(code_rows(), [&](const CodeRow& row) {
           return !row.problem.alert.recovery_text.empty() && alert.rule == row.problem.alert.recovery;
         });
}

bool is_of_interruption(const AlertTriggered& alert, const StatusWatch& status) {
  if (alert.rule == Code::BROKER_DISCONNECTED || alert.rule == Code::VENUE_UNREACHABLE) return true;
  return status.is_interrupted() &&
         row_of_code(alert.rule.text()).problem.alert.kind == ProblemAlert::Kind::tracked_after_settling;
}

}  // namespace

bool Triage::wants(const AlertTriggered& alert) const {
  // A booked withdrawal may need no payment. If it does, a phone gets WITHDRAWAL_COLLECTED or the task MONEY_TO_SEND.
  if (alert.rule == Code::WITHDRAWAL_BOOKED && destination_.investor.empty() && destination_.severity != Severity::info)
    return false;
  const bool is_marked = row_of_code(alert.rule.text()).sent_after_seconds.has_value();
  return std::max(alert.severity, is_marked ? Severity::warning : Severity::info) >= destination_.severity;
}

bool Triage::may_be_own_failure(std::string_view rule) const { return is_failing_ && rule == Code::ALERTS_UNDELIVERED; }

bool Triage::has_room_for(const AlertGroups::Key& key) const {
  const auto first = cases_.lower_bound({key.first, ""});
  const auto end = std::find_if(first, cases_.end(), [&](const auto& one) { return one.first.first != key.first; });
  return cases_.contains(key) || std::distance(first, end) < subjects_per_rule_max;
}

void Triage::add(const AlertTriggered& alert, Offset offset) {
  if (!wants(alert) || is_recovery_alert(alert)) return;
  const AlertGroups::Key key = group_key_of(alert);
  if (!has_visible_end(key.first) || !has_room_for(key)) return outbox_.add(alert, offset);
  const auto known = cases_.find(key);
  const bool waits = known == cases_.end() ? is_of_interruption(alert, status_) || may_be_own_failure(key.first)
                                           : known->second.waiting.has_value();
  if (!waits) return send(alert, offset, false);
  WaitingAlert waiting = cases_[key].waiting.value_or(WaitingAlert{alert, offset, status_.now()});
  waiting.alert = alert;
  cases_[key] = {sent_alert_of(alert), std::move(waiting)};
}

void Triage::send(const AlertTriggered& alert, Offset offset, bool is_of_status) {
  SentAlert record = sent_alert_of(alert);
  record.is_of_status = is_of_status;
  outbox_.withdraw(group_key_of(end_of_alert(record)));
  outbox_.add(alert, offset);
  Case& one = cases_[group_key_of(alert)];
  one = {.alert = std::move(record), .transfers = std::move(one.transfers)};
  if (alert.rule == Code::WITHDRAWAL_COLLECTED) one.transfers.insert(transfer_announced_by(alert));
}

// A journal's warning also covers a critical row, such as that of a manual halt. The node raises it again if it gets worse.
bool Triage::is_reported(const AlertTriggered& row) const {
  return std::ranges::any_of(cases_, [&](const auto& one) {
    const SentAlert& alert = one.second.alert;
    if (one.second.is_ending) return false;
    if (alert.is_of_status) return one.first == group_key_of(row) && alert.severity >= static_cast<int>(row.severity);
    if (alert.rule == Code::WITHDRAWAL_COLLECTED)  // each transfer needs its own payment
      return row.rule == Code::MONEY_TO_SEND && one.second.transfers.contains(row.subject);
    return shows_cause(row.rule.text(), alert.rule) &&
           alert.severity >= static_cast<int>(std::min(row.severity, Severity::warning)) &&
           (alert.subject == row.subject || row_of_code(alert.rule).cause.match != CauseCheck::Match::same);
  });
}

// Returns false once the case is closed.
bool Triage::advance(Case& one, Offset read) {
  if (one.is_ending) return outbox_.holds(group_key_of(end_of_alert(one.alert)));
  if (status_.is_complete() || status_.is_interruption_serious()) one.is_restored = false;
  if (!status_.has_ended(one.alert)) {
    one.absent_since.reset();
    if (one.waiting && may_be_own_failure(one.alert.rule))
      one.waiting->since = status_.now();
    else if (one.waiting &&
             (status_.is_interruption_serious() || status_.has_lasted(one.waiting->since, status_.brief_outage_seconds())))
      send(one.waiting->alert, one.waiting->offset, false);
    return true;
  }
  one.absent_since = one.absent_since.value_or(status_.now());
  if (!status_.has_lasted(*one.absent_since, ended_after_seconds) || outbox_.holds({one.alert.rule, one.alert.subject}))
    return true;
  if (one.waiting) return false;
  outbox_.add(end_of_alert(one.alert, status_.now().checked), read + 1);
  one.is_ending = true;
  return true;
}

void Triage::update(const AlertGroups& open, Offset read) {
  for (auto one = cases_.begin(); one != cases_.end();) one = advance(one->second, read) ? std::next(one) : cases_.erase(one);
  if (!destination_.investor.empty()) return;
  // A new destination learns of the open alerts from a reminder.
  if (status_.is_complete() || status_.is_interruption_serious())
    for (const auto& [key, group] : open.groups())
      if (has_visible_end(key.first) && has_room_for(key) && status_.is_present(sent_alert_of(group.newest)))
        cases_.try_emplace(key, Case{sent_alert_of(group.newest)});
  for (const AlertTriggered& row : status_.due_rows())
    if (wants(row) && !is_reported(row) && has_room_for(group_key_of(row))) send(row, read + 1, true);
}

AlertGroups Triage::reminders(const AlertGroups& open) const {
  AlertGroups due = open;
  std::erase_if(due.groups(), [&](const auto& group) {
    const auto found = cases_.find(group.first);
    if (found == cases_.end()) return has_visible_end(group.first.first) && has_room_for(group.first);
    return found->second.waiting || found->second.absent_since || found->second.is_restored;
  });
  return due;
}

Offset Triage::delivered_through(Offset read) const {
  for (const auto& [key, one] : cases_)
    if (one.waiting) read = std::min(read, one.waiting->offset - 1);
  return outbox_.delivered_through(read);
}

// An undelivered alert of the journal is read again after a restart. An undelivered row of the status must be found again.
std::vector<SentAlert> Triage::sent() const {
  std::vector<SentAlert> alerts;
  for (const auto& [key, one] : cases_) {
    const bool is_closed = one.is_ending && !outbox_.holds(group_key_of(end_of_alert(one.alert)));
    if (!one.waiting && !is_closed && !(one.alert.is_of_status && outbox_.holds(key))) alerts.push_back(one.alert);
  }
  return alerts;
}

void Triage::restore(const std::vector<SentAlert>& alerts) {
  outbox_.clear();
  cases_.clear();
  for (const SentAlert& alert : alerts) cases_[{alert.rule, alert.subject}] = {.alert = alert, .is_restored = true};
}

}  // namespace tally
