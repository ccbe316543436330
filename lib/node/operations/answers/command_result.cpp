#include "node/operations/answers/command_result.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "actors/signal/signal.hpp"
#include "actors/signal/stop_ratio.hpp"
#include "actors/unattended_withdrawals.hpp"
#include "messages/catalog.hpp"
#include "messages/codes.hpp"
#include "messages/money_text.hpp"
#include "node/operations/answers/await_event.hpp"
#include "node/operations/answers/second_payment.hpp"
#include "node/operations/answers/state_after.hpp"
#include "node/operations/answers/unreadable_ratio.hpp"
#include "node/core/command_intake.hpp"
#include "node/core/failure.hpp"
#include "node/core/fresh_key.hpp"
#include "node/storage/shard_reading.hpp"
#include "node/account/denials.hpp"

namespace tally {
namespace {

// Visits the entries in [from, to]. Stops early if `visit` returns false.
template <class Visit>
void for_each_shared(const Journal& journal, Symbol account, Offset from, Offset to, Visit visit) {
  while (from <= to) {
    const auto entries = journal.read(account, from, static_cast<std::size_t>(std::min<Offset>(to - from + 1, 256)));
    if (entries.empty()) return;
    for (const EntryPtr& entry : entries) {
      if (entry->offset > to) return;
      if constexpr (std::same_as<decltype(visit(entry)), bool>) {
        if (!visit(entry)) return;
      } else
        visit(entry);
    }
    from = entries.back()->offset + 1;
  }
}

bool any_event(const std::vector<EntryPtr>& cascade, const auto& predicate) {
  return std::ranges::any_of(cascade, [&](const EntryPtr& entry) { return std::ranges::any_of(entry->events, predicate); });
}
template <class M>
bool is_a(const Event& event) {
  return std::holds_alternative<M>(event.body);
}

bool is_requested_transfer(const Event& event) {
  const auto* updated = std::get_if<TransferUpdated>(&event.body);
  return updated && !updated->transfer.is_automatic();
}

EntryPtr without(const Entry& entry, const auto& others) {
  const auto rest = std::make_shared<Entry>(entry);
  std::erase_if(rest->events, others);
  return rest;
}

// Appends the later events that have the same investor and idempotency key as `message`, without the other events of their
// entries. A withdrawal is paid only once its cash is collected, and a command for a stopped entity is booked when that resumes.
void append_later_events(std::vector<EntryPtr>& answer, const Journal& journal, Symbol account, const Message& message,
                         Offset before) {
  if (!whose_money(message)) return;
  const auto key_without_type = [](const Message& body) { return idempotency_key(body).substr(row_of(body).name.size()); };
  const IdempotencyKey key = key_of(message);
  const auto other = [&](const Event& event) {
    const auto* cancelled = std::get_if<WithdrawalCancelled>(&event.body);
    if (cancelled && cancelled->withdrawal == key && cancelled->investor == whose_money(message)) return false;
    const auto* updated = std::get_if<TransferUpdated>(&event.body);
    if (updated && updated->transfer.key == key && updated->investor == whose_money(message)) return false;
    return event.stream.kind == EntityKind::none || key_of(event.body) != key ||
           row_of(event.body).about.key != row_of(message).about.key || key_without_type(event.body) != key_without_type(message);
  };
  for_each_shared(journal, account, answer.back()->offset + 1, before - 1, [&](const EntryPtr& entry) {
    if (!std::ranges::all_of(entry->events, other)) answer.push_back(without(*entry, other));
  });
}

// Removes the EntityStopped events of entities that have since resumed.
void drop_resumed_entities(std::vector<EntryPtr>& answer, const Journal& journal, Symbol account, Offset before) {
  if (!any_event(answer, is_a<EntityStopped>)) return;
  std::set<EntityRef> resumed;
  for_each_shared(journal, account, answer.back()->offset + 1, before - 1, [&](const EntryPtr& entry) {
    for (const Event& event : entry->events)
      if (const auto* resumption = std::get_if<EntityResumed>(&event.body)) resumed.insert(resumption->entity);
  });
  const auto has_resumed = [&](const Event& event) {
    const auto* stopped = std::get_if<EntityStopped>(&event.body);
    return stopped && resumed.contains(stopped->entity);
  };
  for (EntryPtr& entry : answer)
    if (std::ranges::any_of(entry->events, has_resumed)) entry = without(*entry, has_resumed);
}

// Returns the entries that the first submission of `message` caused (its cascade), and their later results. The list is empty if
// the message is new. The search runs backwards, because most retries follow soon.
std::vector<EntryPtr> original_result_entries(const Journal& journal, Symbol account, const Message& message, Offset before) {
  constexpr Offset chunk_entries = 256;
  const std::string key = idempotency_key(message);
  const auto is_same_command = [&](const Event& event) {
    if (event.body.index() != message.index() || idempotency_key(event.body) != key) return false;
    if (const auto* withdrawal = std::get_if<WithdrawFunds>(&event.body)) return !is_left_unattended(*withdrawal);
    const auto* signal = std::get_if<SendSignal>(&message);  // signal keys are also scoped by product
    return !signal || signal->product == std::get<SendSignal>(event.body).product;
  };
  std::vector<EntryPtr> undecided;  // the oldest submission that had no immediate result
  for (Offset to = before - 1; to > 0;) {
    const Offset from = to > chunk_entries ? to - chunk_entries + 1 : 1;
    std::vector<EntryPtr> submissions;
    for_each_shared(journal, account, from, to, [&](const EntryPtr& entry) {
      if (entry->is_input() && std::any_of(entry->events.begin(), entry->events.end(), is_same_command))
        submissions.push_back(entry);
    });
    for (; !submissions.empty(); submissions.pop_back()) {
      std::vector<EntryPtr> cascade{submissions.back()};
      for_each_shared(journal, account, cascade.front()->offset + 1, before - 1, [&](const EntryPtr& entry) {
        const bool part = entry->correlation == cascade.front()->offset;
        if (part) cascade.push_back(entry);
        return part;
      });
      if (denial_in(cascade, key_of(message))) continue;  // the key was reused with different content
      const auto stopped_by_command = [&](const Event& event) {
        const auto* stopped = std::get_if<EntityStopped>(&event.body);
        return stopped && stopped->input == cascade.front()->offset;
      };
      if (cascade.size() > 1 && !any_event(cascade, stopped_by_command)) {
        drop_resumed_entities(cascade, journal, account, before);
        if (cascade.size() == 2 && any_event(cascade, is_a<ApprovalRequested>)) continue;  // a retry of the request
        if ((any_event(cascade, is_a<WithdrawalRequested>) || any_event(cascade, is_a<PayoutRequested>) ||
             any_event(cascade, is_a<ApprovalRequested>)) &&
            !any_event(cascade, is_a<WithdrawalSettled>))
          append_later_events(cascade, journal, account, message, before);
        return cascade;
      }
      undecided = {cascade.front()};  // it was a retry, or it waited for a stopped entity
    }
    to = from - 1;
  }
  if (!undecided.empty()) append_later_events(undecided, journal, account, message, before);
  return undecided.size() > 1 ? undecided : std::vector<EntryPtr>();
}

// Waits briefly for the broker to confirm its cash, so that the result of a withdrawal usually includes the payment.
void add_checked_payout(std::vector<EntryPtr>& answer, NodeAccess& node) try {
  constexpr std::chrono::seconds timeout{5};
  std::optional<PayoutRequested> raised;
  const auto has_ended = [&](const Message& event) {
    if (const auto* request = std::get_if<PayoutRequested>(&event); request && request->raised && !raised) raised = *request;
    const auto is_same_investor = [&](const auto* step) { return raised && step && step->investor == raised->investor; };
    const auto* held = std::get_if<PayoutHeld>(&event);
    return (is_same_investor(held) && held->rule != Code::RECONCILIATION_PENDING) ||
           is_same_investor(std::get_if<WithdrawalSettled>(&event)) || is_same_investor(std::get_if<WithdrawalRequested>(&event));
  };
  if (any_event(answer, [&](const Event& event) { return has_ended(event.body); }) || !raised) return;
  const Offset from = answer.back()->offset + 1;
  if (!await_event(node, from, timeout, has_ended)) return;
  // A tracked withdrawal is collected in the entry after its payment.
  const auto is_transfer_step = [&](const Message& event) {
    const auto* updated = std::get_if<TransferUpdated>(&event);
    return updated && updated->transfer.key == raised->key;
  };
  if (any_event(answer, is_a<TransferUpdated>)) await_event(node, from, std::chrono::milliseconds(500), is_transfer_step);
  WithdrawFunds withdrawal;
  withdrawal.key = raised->key;
  withdrawal.investor = raised->investor;
  const auto journal = node.journal();
  append_later_events(answer, *journal, node.account(), withdrawal, journal->committed(node.account()) + 1);
} catch (const Unreachable&) {
  return;  // the result already reports the payout as pending
}

// Turns a withdrawal that still waits for the broker or a hold into a tracked transfer, so that its payment is not overlooked. If
// it has been paid meanwhile, the result reports the payment instead.
void track_waiting_payout(std::vector<EntryPtr>& answer, NodeAccess& node, const WithdrawFunds& withdrawal,
                          const std::string& producer) try {
  const auto waits = [&](const Event& event) {
    const auto* cleared = std::get_if<PayoutCleared>(&event.body);
    return (is_a<PayoutHeld>(event) || (cleared && cleared->sales_only)) && key_of(event.body) == withdrawal.key;
  };
  const auto needs_no_transfer = [&](const Event& event) {
    return (is_a<WithdrawalSettled>(event) || is_a<TransferUpdated>(event)) && key_of(event.body) == withdrawal.key;
  };
  if (!any_event(answer, waits) || any_event(answer, needs_no_transfer) || denial_in(answer, withdrawal.key)) return;
  const Offset end = node.submit(left_unattended(withdrawal), producer).cascade.back()->offset;
  append_later_events(answer, *node.journal(), node.account(), withdrawal, end + 1);
} catch (const Failure&) {
  return;  // the withdrawal itself is recorded, and the treasury does the same after a minute
}

// Whether the signal is new, and its source holds the other side.
bool is_new_reversal(NodeAccess& node, const SendSignal& signal) {
  const auto journal = node.journal();
  ShardReading reading(*journal, node.account());
  const Signal::State& state = reading.state<Signal>(signal.product.symbol());
  const auto last = state.directions.find(signal.source);
  return last != state.directions.end() && last->second.direction.value == -signal.direction.value &&
         !state.answered.find(ScopedKey{signal.source.symbol(), signal.key});
}

// With a nearly full disk, an account accepts only flat signals. The exit of a refused reversal is therefore submitted under a
// new key, so that a retry of the original signal can still enter.
CommandAnswer submit_or_exit(NodeAccess& node, const Message& message, const std::string& producer) try {
  return node.submit(message, producer);
} catch (const Refused& refusal) {
  const auto* signal = std::get_if<SendSignal>(&message);
  const std::string reason = refusal.what();
  if (!signal || reason.find("DISK_RESERVE:") == std::string::npos || !is_new_reversal(node, *signal)) throw;
  const SendSignal exit{fresh_key(), signal->source, signal->product, {}, {}};
  require_booked(node.submit(exit, producer), exit);
  throw Refused(reason + ". Only the entry was refused, and the exit goes ahead", refusal.code);
}

}  // namespace

std::vector<Waiting> waits_in(const CommandAnswer& answer) {
  std::vector<Waiting> waits = answer.waits;
  for (const EntryPtr& entry : answer.cascade)
    for (const Event& event : entry->events)
      if (const auto* stopped = std::get_if<EntityStopped>(&event.body)) waits.push_back({stopped->entity, stopped->input});
  return waits;
}

CommandResult submit_once(NodeAccess& node, const Message& message, const std::string& producer) {
  CommandResult result{submit_or_exit(node, message, producer)};
  const std::optional<Message> another = as_another_payment(message);
  if (const auto denied = another ? denial_in(result.answer.cascade, key_of(message)) : std::nullopt;
      denied && denied->rule == Code::DEPOSIT_DUPLICATE && balance_shows_second_payment(node, message, producer))
    return submit_once(node, *another, producer);
  if (std::holds_alternative<WithdrawFunds>(message) || std::holds_alternative<AdvanceTransfer>(message))
    add_checked_payout(result.answer.cascade, node);
  if (const auto* withdrawal = std::get_if<WithdrawFunds>(&message))
    track_waiting_payout(result.answer.cascade, node, *withdrawal, producer);
  const std::vector<EntryPtr>& cascade = result.answer.cascade;
  const bool repeats_request = cascade.size() == 2 && any_event(cascade, is_a<ApprovalRequested>);
  if ((cascade.size() > 1 && !repeats_request) || !result.answer.waits.empty()) return result;
  std::vector<EntryPtr> first;
  try {
    first = original_result_entries(*node.journal(), node.account(), message, result.answer.cascade.front()->offset);
    if (first.empty() && another)
      first = original_result_entries(*node.journal(), node.account(), *another, cascade.front()->offset);
  } catch (const Unreachable& unreachable) {  // the command was recorded nevertheless
    throw OutcomeUnknown(std::string(unreachable.what()) + ". Retry with the same key: " + std::string(key_of(message).text()));
  }
  result.repeated = !first.empty();
  if (result.repeated) result.answer.cascade = std::move(first);
  return result;
}

namespace {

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
  std::set<RuleId> commands;  // denials of the command itself, which are reported as its error instead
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
      if (const auto* denied = std::get_if<CommandDenied>(&event.body)) commands.insert(denied->rule);
      if (const auto* cancel = std::get_if<WithdrawalCancelled>(&event.body)) cancelled.insert(cancel->withdrawal);
      if (const auto* held = std::get_if<PayoutHeld>(&event.body); held && held->action != PayoutHoldAction::deny) {
        waiting_payouts.insert_or_assign(held->investor, *held);
        collecting.reset();
      }
      if (const auto* cleared = std::get_if<PayoutCleared>(&event.body)) {
        waiting_payouts.erase(cleared->investor);
        held_back[cleared->investor] = cleared->held_back;
      }
      if (const auto* alert = std::get_if<AlertTriggered>(&event.body); alert && alert->rule == Code::DEPOSIT_DUPLICATE)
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
  for (const DenialsOfRule& denied : denials.by_rule())
    if (!commands.contains(denied.rule)) remarks.push_back("denied " + text_of(denied));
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

void require_booked(const CommandAnswer& answer, const Message& message) {
  if (const auto denied = denial_in(answer.cascade, key_of(message)))
    throw Denied("denied " + std::string(denied->rule.text()) + ": " + denied->reason);
  for (const EntryPtr& entry : answer.cascade)
    for (const Event& event : entry->events)
      if (const auto* denied = std::get_if<CommandDenied>(&event.body);
          denied && std::holds_alternative<AdvanceTransfer>(message))
        throw Denied("the request was approved, but is no longer valid. It was denied " + std::string(denied->rule.text()) +
                     ": " + denied->reason);
  for (const Waiting& waiting : waits_in(answer))
    if (waiting.entry == answer.cascade.front()->offset)
      throw Failure("WAITS: the command is recorded but not booked, because " + text_of(waiting.entity) +
                    " is stopped. It will be processed after you run tally entity resume " + text_of(waiting.entity));
}

}  // namespace tally
