// The remarks that explain a command's result to the user: payouts, denials and pending steps. They are derived from the
// command's cascade, which is the list of journal entries that it caused.
#include <algorithm>
#include <map>
#include <set>

#include "actors/signal/stop_ratio.hpp"
#include "messages/codes.hpp"
#include "messages/money_text.hpp"
#include "node/account/denials.hpp"
#include "node/client/cascade_events.hpp"
#include "node/client/command_result.hpp"
#include "node/client/state_after.hpp"
#include "node/client/unreadable_ratio.hpp"

namespace tally {
namespace {

bool is_requested_transfer(const Event& event) {
  const auto* updated = get_if<TransferUpdated>(&event.body);
  return updated && !updated->transfer.is_automatic();
}

// Returns the signal's intents that have not been risk-checked yet. They wait for the netting window or for an earlier order.
std::set<IntentId> intents_awaiting_risk_check(const CommandAnswer& answer) {
  std::set<IntentId> waiting;
  if (!any_event({answer.cascade.front()}, is_a<SendSignal>) || !waits_in(answer).empty()) return waiting;
  for (const EntryPtr& entry : answer.cascade)
    for (const Event& event : entry->events) {
      if (const auto* created = get_if<IntentCreated>(&event.body)) waiting.insert(created->intent);
      if (const auto* released = get_if<IntentReleased>(&event.body)) waiting.erase(released->intent);
      if (const auto* batch = get_if<NettingBatchFormed>(&event.body))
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
      if (const auto* created = get_if<IntentCreated>(&event.body); created && created->close != Quantity{})
        exits.insert(created->intent);
      if (const auto* denial = get_if<RiskRejected>(&event.body))
        if (std::ranges::any_of(denial->intents, [&](const IntentId& intent) { return exits.contains(intent); }))
          denied.insert(denial->batch);
      if (const auto* approval = get_if<RiskApproved>(&event.body)) approved.insert(approval->batch);
    }
  return std::ranges::any_of(denied, [&](const BatchId& batch) { return approved.contains(batch); });
}

// Adds remarks on cancelled pending entries, and on the open entry orders that a withdrawal cancels.
void add_cancelled_entries(const CommandAnswer& answer, std::vector<Phrase>& remarks) {
  constexpr std::size_t listed_max = 8;
  std::size_t count = 0;
  const auto add = [&](const char* action, SubscriptionId subscription, ProductId product) {
    if (++count <= listed_max)
      remarks.push_back(as_detail(phrase("{}{}{}", action, subscription, in_terminal(phrase(" in {}", product)))));
  };
  for (const EntryPtr& entry : answer.cascade)
    for (const Event& event : entry->events) {
      if (const auto* pending = get_if<PendingEntryCancelled>(&event.body))
        add("cancelled the pending entry of ", pending->subscription, pending->product);
      if (const auto* open = get_if<IntentCancelRequested>(&event.body); open && open->withdrawal_at)
        add("asked to cancel the unfilled entry of ", open->intent.subscription, open->product);
    }
  if (count > listed_max)
    remarks.push_back(
        as_detail(phrase("and {} more entries{}", count - listed_max, in_terminal(". See tally subscription mismatches"))));
}

// The line of a transfer, if there is one, already states a withdrawal that was paid in full.
Phrase settlement_remark(const WithdrawalSettled& settled, bool is_transfer, bool is_held_back) {
  const std::string paid = money_for_people(settled.paid);
  const Money missing = settled.asked - settled.paid;
  const Phrase amount = either((is_transfer ? "set aside " : "paid ") + paid, "The withdrawal takes " + paid);
  if (missing == Money{})
    return either(amount, is_transfer ? "" : phrase("The withdrawal of {} by {} is booked", paid, settled.investor));
  return as_warning(phrase("{} of {} requested. The remaining {} {}could not be released", amount,
                           money_for_people(settled.asked), money_for_people(missing), is_held_back ? "is held back or " : ""));
}

}  // namespace

bool ignored_stop_ratio(const CommandAnswer& answer) {
  const auto is_flat_with_bad_ratio = [](const Event& event) {
    const auto* signal = get_if<SendSignal>(&event.body);
    return signal && signal->direction.value == 0 && !is_stop_loss_ratio(signal->stop_loss_ratio);
  };
  return any_event(answer.cascade, is_flat_with_bad_ratio) && any_event(answer.cascade, is_a<SignalReceived>);
}

std::vector<Phrase> remark_phrases(const CommandAnswer& answer) {
  std::vector<Phrase> remarks;
  Denials denials;
  std::set<RuleId> command_denial_rules;  // denials of the command itself, which are reported as its error instead
  std::optional<WithdrawalRequested> collecting;
  std::map<InvestorId, PayoutHeld> waiting_payouts;
  std::set<IdempotencyKey> cancelled;
  std::map<InvestorId, Money> held_back;
  const bool is_transfer = any_event(answer.cascade, is_requested_transfer);
  const auto withdrawal_prefix = [&](const auto& withdrawal) {  // empty for the command's own withdrawal
    for (const Event& event : answer.cascade.front()->events)
      if (const auto* own = get_if<WithdrawFunds>(&event.body); own && own->key == withdrawal.key) return Phrase();
    return in_terminal(phrase("withdrawal for {}: ", withdrawal.investor));
  };
  for (const EntryPtr& entry : answer.cascade) {
    denials.fold(*entry);
    for (const Event& event : entry->events) {
      if (const auto* requested = get_if<WithdrawalRequested>(&event.body)) collecting = *requested;
      if (const auto* denied = get_if<CommandDenied>(&event.body)) command_denial_rules.insert(denied->rule);
      if (const auto* cancel = get_if<WithdrawalCancelled>(&event.body)) cancelled.insert(cancel->withdrawal);
      if (const auto* held = get_if<PayoutHeld>(&event.body); held && held->action != PayoutHoldAction::deny) {
        waiting_payouts.insert_or_assign(held->investor, *held);
        collecting.reset();
      }
      if (const auto* cleared = get_if<PayoutCleared>(&event.body)) {
        waiting_payouts.erase(cleared->investor);
        held_back[cleared->investor] = cleared->held_back;
      }
      if (const auto* alert = get_if<AlertTriggered>(&event.body);
          alert && (alert->rule == Code::DEPOSIT_DUPLICATE || alert->rule == Code::WITHDRAWAL_DUPLICATE))
        remarks.push_back(as_warning(alert->text));
      if (const auto* released = get_if<ReserveReleased>(&event.body))
        remarks.emplace_back("released a reserve of " + money_for_people(released->amount));
      if (const auto* cash = get_if<CashAttributed>(&event.body); cash && cash->kind == FactKind::write_off)
        for (const CashRow& row : cash->rows)
          remarks.push_back(
              phrase("{} {} {}", row.investor, row.amount() < Money{} ? "bears" : "receives", money_text(abs(row.amount()))));
      const auto* settled = get_if<WithdrawalSettled>(&event.body);
      if (!settled) continue;
      collecting.reset();
      waiting_payouts.erase(settled->investor);
      if (cancelled.contains(settled->key)) {
        if (withdrawal_prefix(*settled).empty()) remarks.push_back(in_terminal("cancelled. ") + "Nothing was paid");
        continue;
      }
      Phrase remark = settlement_remark(*settled, is_transfer, held_back[settled->investor] > Money{});
      remark.terminal.insert(0, withdrawal_prefix(*settled).terminal);
      remarks.push_back(std::move(remark));
    }
  }
  for (const auto& [investor, held] : waiting_payouts)
    remarks.push_back(withdrawal_prefix(held) + phrase("{}: {}. It continues by itself, and the statement shows the result",
                                                       either(phrase("not paid yet ({})", held.rule), "It is not paid yet"),
                                                       held.reason));
  if (collecting) {
    const std::string amount = money_for_people(collecting->amount);
    remarks.push_back(withdrawal_prefix(*collecting) +
                      either(phrase("payment is pending while cash is released from the investor's subscriptions. If the "
                                    "investor's equity is less than the {} requested, only the equity is paid. The statement "
                                    "shows the result",
                                    amount),
                             phrase("It is paid when its sales are filled, in full unless the equity is less than {}", amount)));
  }
  const bool defers_sales =
      (any_event(answer.cascade, is_a<RebalanceInvestors>) || any_event(answer.cascade, is_a<CollectFees>)) &&
      any_event(answer.cascade, is_a<ResizeDeferred>);
  for (const DenialsOfRule& denied : denials.by_rule())
    if (defers_sales && denied.rule == Code::NOT_TRADING)
      remarks.emplace_back("the sales wait, because " + denied.reason + ". They continue by themselves");
    else if (!command_denial_rules.contains(denied.rule))
      remarks.push_back(as_warning(either("denied " + text_of(denied), "A trade was denied: " + denied.reason)));
  add_cancelled_entries(answer, remarks);
  if (ignored_stop_ratio(answer)) remarks.push_back(as_warning(stop_ratio_ignored));
  if (waiting_payouts.empty() && any_event(answer.cascade, is_a<EntryDeferred>))
    remarks.push_back("the trade is pending and will be retried" + in_terminal(". See tally subscription mismatches"));
  if (exit_outlives_denied_entry(answer))
    remarks.push_back(as_warning("only the new position was denied. The exit from the current position goes ahead"));
  std::set<EntityRef> stopped;  // report each entity once
  for (const Waiting& waiting : waits_in(answer))
    if (stopped.insert(waiting.entity).second)
      remarks.push_back(as_warning(phrase("{} is stopped. Its part of the command is queued until you {}",
                                          either(text_of(waiting.entity), "An actor"),
                                          either("run tally entity resume " + text_of(waiting.entity),
                                                 mention(ActionKind::RESUME_ACTOR, text_of(waiting.entity))))));
  for (const IntentId& intent : intents_awaiting_risk_check(answer))
    remarks.push_back(as_detail(phrase("{} is waiting to be netted and has not been risk-checked yet{}",
                                       either(text_of(intent), phrase("The trade in {}", intent.subscription)),
                                       in_terminal(". To see the result, run tally trace " + text_of(intent)))));
  for (const std::string& note : answer.notes) remarks.push_back(as_warning(note));
  return remarks;
}

std::vector<std::string> remarks_on(const CommandAnswer& answer) { return terminal_lines(remark_phrases(answer)); }

}  // namespace tally
