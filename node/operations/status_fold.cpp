// Accumulates the journal-derived parts of the status report, one entry at a time. The state is cached between runs.
#include "node/operations/status_fold.hpp"

#include "actors/subscription/rules.hpp"
#include "market/boundary/possible.hpp"
#include "messages/codes.hpp"
#include "node/storage/cached_fold.hpp"

namespace tally {

struct CachedStatusFold {
  Offset read = 0;
  StatusFacts facts{};
  std::vector<AlertTriggered> alerts{};
};
BOOST_DESCRIBE_STRUCT(CachedStatusFold, (), (read, facts, alerts))

void StatusProjection::advance(const Journal& journal, Symbol account) {
  const auto apply_entry = [this](const Entry& entry) { fold(entry); };
  if (read_ > 0) return for_each_entry(journal, account, read_ + 1, journal.committed(account), apply_entry);
  const auto restore = [this](const CachedStatusFold& cached) {
    read_ = cached.read;
    facts_ = cached.facts;
    for (const AlertTriggered& alert : cached.alerts) alerts_.add(alert, read_);
  };
  fold_on<CachedStatusFold>(journal, account, "status/9", restore, apply_entry, [this] {
    CachedStatusFold cached{read_, facts_};
    for (const auto& [key, group] : alerts_.groups()) cached.alerts.push_back(group.newest);
    return cached;
  });
}

void StatusProjection::fold(const Entry& entry) {
  facts_.sessions.fold(entry);
  for (const Event& event : entry.events) {
    fold_open_alerts(alerts_, event.body, entry.offset);
    facts_.attempts.fold(event.body, entry.at);
    facts_.idle_deposits.fold(event.body);
    if (const auto* connected = get_if<VenueConnected>(&event.body)) facts_.simulated = connected->simulated;
    if (const auto* alert = get_if<AlertTriggered>(&event.body)) {
      facts_.newest_alert_at = std::max(facts_.newest_alert_at, alert->at);
      if (alert->rule == Code::VENUE_UNREACHABLE) facts_.venue_unreachable = true;
      if (alert->rule == Code::SIGNALS_MAY_BE_LOST) facts_.outages.try_emplace(SignalSourceId(alert->subject), *alert);
      if (alert->rule == Code::FEES_DEFERRED) facts_.fees_deferred = true;
      if (alert->rule == Code::WITHDRAWAL_REDUCED && alert->severity != Severity::info)
        facts_.reduced_withdrawals.insert_or_assign(InvestorId(alert->subject), *alert);
      if (alert->rule == rules::stop_loss_crossed) {
        facts_.stop_crossings.erase(SubscriptionId(alert->subject));
        if (alert->severity == Severity::info) facts_.stop_crossings.emplace(SubscriptionId(alert->subject), alert->at);
      }
    }
    if (const auto* signal = get_if<SignalReceived>(&event.body)) facts_.outages.erase(signal->source);
    if (const auto* acknowledged = get_if<AlertAcknowledged>(&event.body))
      std::erase_if(facts_.outages, [&](const auto& outage) { return acknowledged->covers(outage.second); });
    if (const auto* settled = get_if<WithdrawalSettled>(&event.body)) {  // it follows its own alert
      const auto alert = facts_.reduced_withdrawals.find(settled->investor);
      if (alert != facts_.reduced_withdrawals.end() && (settled->paid == settled->asked || alert->second.at != settled->at))
        facts_.reduced_withdrawals.erase(alert);
    }
    if (std::holds_alternative<ReconciliationCompleted>(event.body)) facts_.venue_unreachable = false;
    if (const auto* fees = get_if<FeesAssessed>(&event.body); fees && fees->occasion == FeeOccasion::day_end)
      facts_.fees_deferred = fees->deferred;
    if (const auto* applied = get_if<TransferPolicyApplied>(&event.body))
      facts_.second_approval = applied->policy.control() == TransferControl::second_approval;
    if (std::holds_alternative<InvestorLedgerUpdated>(event.body)) facts_.funded = true;
    if (const auto* closed = get_if<PeriodClosed>(&event.body)) {
      facts_.last_closed_period = closed->seal.period;
      facts_.period_open_since = closed->seal.to;
    }
  }
  // If bars drive the account's clock, the clock is zero until the first bar.
  if (facts_.funded && facts_.period_open_since == Time{} && !boundary::is_future(entry.at, entry.recorded_at))
    facts_.period_open_since = entry.at;
  read_ = entry.offset;
}

}  // namespace tally
