// The remarks that explain a command's result to the user: payouts, denials and pending steps. They are derived from the
// command's cascade, which is the list of journal entries that it caused.
#include <algorithm>
#include <map>
#include <set>

#include "actors/signal/stop_ratio.hpp"
#include "messages/codes.hpp"
#include "messages/money_text.hpp"
#include "node/account/denials.hpp"
#include "node/operations/answers/cascade_events.hpp"
#include "node/operations/answers/command_result.hpp"
#include "node/operations/answers/state_after.hpp"
#include "node/operations/answers/unreadable_ratio.hpp"

namespace tally {
namespace {

bool is_requested_transfer(const Event& event) {
  const auto* updated = std::get_if<TransferUpdated>(&event.body);
  return updated && !updated->transfer.is_automatic();
}

// Returns the signal's intents that have not been risk-checked yet. They wait for the netting window or for an earlier order.
std::set<IntentId> intents_awaiting_risk_check(const CommandAnswer& answer) {
  std::set<IntentId> waiting;
  if (!any_event({answer.cascade.front()}, is_a<SendSignal>) || !waits_in(answer).empty()) return waiting;
  for (const EntryPtr& entry : answer.cascade)
    for (const Event& event : entry->events) {
      if (const auto* created = std::get_if<IntentCreated>(&event.body)) waiting.insert(created->intent);
      if (const auto* released = std::get_if<IntentReleased>(&event.body)) waiting.erase(released->intent);
      if (const auto* batch = std::get_if<NettingBatchFormed>(&event.body))
        for (const auto& row : batch->rows) waiting.erase(row.intent);
    }
  return waiting;
}

// Whether a reversal was split: its entry was denied and its exit was approved.
bool exit_outlives_denied_entry(const CommandAnswer& answer) {
  std::set<IntentId> exits;
  std::set<BatchId> denied, approved;
  for (const EntryPtr& entry : answer.cascade)
    for (const Event& event : entry->events) {
      if (const auto* created = std::get_if<IntentCreated>(&event.body); created && created->close != Quantity{})
        exits.insert(created->intent);
      if (const auto* denial = std::get_if<RiskRejected>(&event.body))
        if (std::ranges::any_of(denial->intents, [&](const IntentId& intent) { return exits.contains(intent); }))
          denied.insert(denial->batch);
      if (const auto* approval = std::get_if<RiskApproved>(&event.body)) approved.insert(approval->batch);
    }
  return std::ranges::any_of(denied, [&](const BatchId& batch) { return approved.contains(batch); });
}

// Adds remarks on cancelled pending entries, and on the open entry orders that a withdrawal cancels.
void add_cancelled_entries(const CommandAnswer& answer, std::vector<std::string>& remarks) {
  constexpr std::size_t listed_max = 8;
  std::size_t count = 0;
  const auto add = [&](const char* action, SubscriptionId subscription, ProductId product) {
    if (++count <= listed_max)
      remarks.push_back(action + std::string(subscription.text()) + " in " + std::string(product.text()));
  };
  for (const EntryPtr& entry : answer.cascade)
    for (const Event& event : entry->events) {
      if (const auto* pending = std::get_if<PendingEntryCancelled>(&event.body))
        add("cancelled the pending entry of ", pending->subscription, pending->product);
      if (const auto* open = std::get_if<IntentCancelRequested>(&event.body); open && open->withdrawal_at)
        add("asked to cancel the unfilled entry of ", open->intent.subscription, open->product);
    }
  if (count > listed_max)
    remarks.push_back("and " + std::to_string(count - listed_max) + " more entries. See tally subscription mismatches");
}

}  // namespace

bool ignored_stop_ratio(const CommandAnswer& answer) {
  const auto is_flat_with_bad_ratio = [](const Event& event) {
    const auto* signal = std::get_if<SendSignal>(&event.body);
    return signal && signal->direction.value == 0 && !is_stop_loss_ratio(signal->stop_loss_ratio);
  };
  return any_event(answer.cascade, is_flat_with_bad_ratio) && any_event(answer.cascade, is_a<SignalReceived>);
}

std::vector<std::string> remarks_on(const CommandAnswer& answer) {
  std::vector<std::string> remarks;
  Denials denials;
  std::set<RuleId> command_denial_rules;  // denials of the command itself, which are reported as its error instead
  std::optional<WithdrawalRequested> collecting;
  std::map<InvestorId, PayoutHeld> waiting_payouts;
  std::set<IdempotencyKey> cancelled;
  std::map<InvestorId, Money> held_back;
  const char* const paid = any_event(answer.cascade, is_requested_transfer) ? "set aside " : "paid ";
  const auto withdrawal_prefix = [&](const auto& withdrawal) {  // empty for the command's own withdrawal
    for (const Event& event : answer.cascade.front()->events)
      if (const auto* own = std::get_if<WithdrawFunds>(&event.body); own && own->key == withdrawal.key) return std::string();
    return "withdrawal for " + std::string(withdrawal.investor.text()) + ": ";
  };
  for (const EntryPtr& entry : answer.cascade) {
    denials.fold(*entry);
    for (const Event& event : entry->events) {
      if (const auto* requested = std::get_if<WithdrawalRequested>(&event.body)) collecting = *requested;
      if (const auto* denied = std::get_if<CommandDenied>(&event.body)) command_denial_rules.insert(denied->rule);
      if (const auto* cancel = std::get_if<WithdrawalCancelled>(&event.body)) cancelled.insert(cancel->withdrawal);
      if (const auto* held = std::get_if<PayoutHeld>(&event.body); held && held->action != PayoutHoldAction::deny) {
        waiting_payouts.insert_or_assign(held->investor, *held);
        collecting.reset();
      }
      if (const auto* cleared = std::get_if<PayoutCleared>(&event.body)) {
        waiting_payouts.erase(cleared->investor);
        held_back[cleared->investor] = cleared->held_back;
      }
      if (const auto* alert = std::get_if<AlertTriggered>(&event.body);
          alert && (alert->rule == Code::DEPOSIT_DUPLICATE || alert->rule == Code::WITHDRAWAL_DUPLICATE))
        remarks.push_back(alert->text);
      if (const auto* released = std::get_if<ReserveReleased>(&event.body))
        remarks.push_back("released a reserve of " + money_for_people(released->amount));
      if (const auto* cash = std::get_if<CashAttributed>(&event.body); cash && cash->kind == FactKind::write_off)
        for (const CashRow& row : cash->rows)
          remarks.push_back(std::string(row.investor.text()) + (row.amount() < Money{} ? " bears " : " receives ") +
                            money_text(abs(row.amount())));
      const auto* settled = std::get_if<WithdrawalSettled>(&event.body);
      if (!settled) continue;
      collecting.reset();
      waiting_payouts.erase(settled->investor);
      if (cancelled.contains(settled->key)) {
        if (withdrawal_prefix(*settled).empty()) remarks.emplace_back("cancelled. Nothing was paid");
        continue;
      }
      const char* cause =
          held_back[settled->investor] > Money{} ? " is held back or could not be released" : " could not be released";
      const Money missing = settled->asked - settled->paid;
      remarks.push_back(withdrawal_prefix(*settled) + paid + money_for_people(settled->paid) +
                        (missing == Money{} ? ""
                                            : " of " + money_for_people(settled->asked) + " requested. The remaining " +
                                                  money_for_people(missing) + cause));
    }
  }
  for (const auto& [investor, held] : waiting_payouts)
    remarks.push_back(withdrawal_prefix(held) + "not paid yet (" + std::string(held.rule.text()) + "): " + held.reason +
                      ". It continues by itself, and the statement shows the result");
  if (collecting)
    remarks.push_back(withdrawal_prefix(*collecting) +
                      "payment is pending while cash is released from the investor's subscriptions. " +
                      "If the investor's equity is less than the " + money_for_people(collecting->amount) +
                      " requested, only the equity is paid. The statement shows the result");
  const bool defers_sales =
      (any_event(answer.cascade, is_a<RebalanceInvestors>) || any_event(answer.cascade, is_a<CollectFees>)) &&
      any_event(answer.cascade, is_a<ResizeDeferred>);
  for (const DenialsOfRule& denied : denials.by_rule())
    if (defers_sales && denied.rule == Code::NOT_TRADING)
      remarks.push_back("the sales wait, because " + denied.reason + ". They continue by themselves");
    else if (!command_denial_rules.contains(denied.rule))
      remarks.push_back("denied " + text_of(denied));
  add_cancelled_entries(answer, remarks);
  if (ignored_stop_ratio(answer)) remarks.emplace_back(stop_ratio_ignored);
  if (waiting_payouts.empty() && any_event(answer.cascade, is_a<EntryDeferred>))
    remarks.emplace_back("the trade is pending and will be retried. See tally subscription mismatches");
  if (exit_outlives_denied_entry(answer))
    remarks.emplace_back("only the new position was denied. The exit from the current position goes ahead");
  std::set<EntityRef> stopped;  // report each entity once
  for (const Waiting& waiting : waits_in(answer))
    if (stopped.insert(waiting.entity).second)
      remarks.push_back(text_of(waiting.entity) +
                        " is stopped. Its part of the command is queued until you run tally entity resume " +
                        text_of(waiting.entity));
  for (const IntentId& intent : intents_awaiting_risk_check(answer))
    remarks.push_back(text_of(intent) +
                      " is waiting to be netted and has not been risk-checked yet. To see the result, run tally trace " +
                      text_of(intent));
  remarks.insert(remarks.end(), answer.notes.begin(), answer.notes.end());
  return remarks;
}

}  // namespace tally
