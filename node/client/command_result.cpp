// Submits a command and finds its result, which is the list of journal entries that it caused (its cascade). A retry returns the
// result of the original submission.
#include "node/client/command_result.hpp"

#include <algorithm>
#include <set>

#include "actors/signal/signal.hpp"
#include "actors/rules/payments/unattended_withdrawals.hpp"
#include "messages/catalog.hpp"
#include "messages/codes.hpp"
#include "node/client/await_event.hpp"
#include "node/client/second_payment.hpp"
#include "node/client/state_after.hpp"
#include "node/core/command_intake.hpp"
#include "node/core/failure.hpp"
#include "node/core/fresh_key.hpp"
#include "node/storage/shard_reading.hpp"
#include "node/account/denials.hpp"
#include "node/client/cascade_events.hpp"

namespace tally {
namespace {

// Visits the entries in [from, to]. Stops early if `visit` returns false.
template <class Visit>
void for_each_entry_pointer(const Journal& journal, Symbol account, Offset from, Offset to, Visit visit) {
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

EntryPtr entry_without_events(const Entry& entry, const auto& should_remove) {
  const auto rest = std::make_shared<Entry>(entry);
  std::erase_if(rest->events, should_remove);
  return rest;
}

// Appends the later events that have the same investor and idempotency key as `message`. Results can arrive late, because a
// withdrawal is paid only after its cash is raised, and a stopped entity processes a command only after it resumes.
void append_later_events(std::vector<EntryPtr>& entries, const Journal& journal, Symbol account, const Message& message,
                         Offset before) {
  if (!whose_money(message)) return;
  const auto key_without_type = [](const Message& body) { return idempotency_key(body).substr(row_of(body).name.size()); };
  const IdempotencyKey key = key_of(message);
  const auto is_unrelated = [&](const Event& event) {
    const auto* cancelled = get_if<WithdrawalCancelled>(&event.body);
    if (cancelled && cancelled->withdrawal == key && cancelled->investor == whose_money(message)) return false;
    const auto* updated = get_if<TransferUpdated>(&event.body);
    if (updated && updated->transfer.key == key && updated->investor == whose_money(message)) return false;
    return event.stream.kind == EntityKind::none || key_of(event.body) != key ||
           row_of(event.body).about.key != row_of(message).about.key || key_without_type(event.body) != key_without_type(message);
  };
  for_each_entry_pointer(journal, account, entries.back()->offset + 1, before - 1, [&](const EntryPtr& entry) {
    if (!std::ranges::all_of(entry->events, is_unrelated)) entries.push_back(entry_without_events(*entry, is_unrelated));
  });
}

// Removes the EntityStopped events of entities that have since resumed.
void drop_resumed_entities(std::vector<EntryPtr>& entries, const Journal& journal, Symbol account, Offset before) {
  if (!any_event(entries, is_a<EntityStopped>)) return;
  std::set<EntityRef> resumed;
  for_each_entry_pointer(journal, account, entries.back()->offset + 1, before - 1, [&](const EntryPtr& entry) {
    for (const Event& event : entry->events)
      if (const auto* resumption = get_if<EntityResumed>(&event.body)) resumed.insert(resumption->entity);
  });
  const auto has_resumed = [&](const Event& event) {
    const auto* stopped = get_if<EntityStopped>(&event.body);
    return stopped && resumed.contains(stopped->entity);
  };
  for (EntryPtr& entry : entries)
    if (std::ranges::any_of(entry->events, has_resumed)) entry = entry_without_events(*entry, has_resumed);
}

// Returns the entries that the first submission of `message` caused (its cascade), and their later results. The list is empty if
// the message is new. The search runs backwards, because most retries follow soon.
std::vector<EntryPtr> original_result_entries(const Journal& journal, Symbol account, const Message& message, Offset before) {
  constexpr Offset chunk_entries = 256;
  const std::string key = idempotency_key(message);
  const auto is_same_command = [&](const Event& event) {
    if (event.body.index() != message.index() || idempotency_key(event.body) != key) return false;
    if (const auto* withdrawal = get_if<WithdrawFunds>(&event.body)) return !is_left_unattended(*withdrawal);
    const auto* signal = get_if<SendSignal>(&message);  // signal keys are also scoped by product
    return !signal || signal->product == std::get<SendSignal>(event.body).product;
  };
  std::vector<EntryPtr> undecided;  // the oldest submission that had no immediate result
  for (Offset to = before - 1; to > 0;) {
    const Offset from = to > chunk_entries ? to - chunk_entries + 1 : 1;
    std::vector<EntryPtr> submissions;
    for_each_entry_pointer(journal, account, from, to, [&](const EntryPtr& entry) {
      if (entry->is_input() && std::any_of(entry->events.begin(), entry->events.end(), is_same_command))
        submissions.push_back(entry);
    });
    for (; !submissions.empty(); submissions.pop_back()) {
      std::vector<EntryPtr> cascade{submissions.back()};
      for_each_entry_pointer(journal, account, cascade.front()->offset + 1, before - 1, [&](const EntryPtr& entry) {
        const bool is_same_cascade = entry->correlation == cascade.front()->offset;
        if (is_same_cascade) cascade.push_back(entry);
        return is_same_cascade;
      });
      if (denial_in(cascade, key_of(message))) continue;  // the key was reused with different content
      const auto stopped_by_command = [&](const Event& event) {
        const auto* stopped = get_if<EntityStopped>(&event.body);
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
void await_payout_result(std::vector<EntryPtr>& entries, NodeAccess& node) try {
  constexpr std::chrono::seconds timeout{5};
  std::optional<PayoutRequested> payout_request;
  const auto is_payout_result = [&](const Message& event) {
    if (const auto* request = get_if<PayoutRequested>(&event); request && request->raised && !payout_request)
      payout_request = *request;
    const auto is_same_investor = [&](const auto* step) {
      return payout_request && step && step->investor == payout_request->investor;
    };
    const auto* held = get_if<PayoutHeld>(&event);
    return (is_same_investor(held) && held->rule != Code::RECONCILIATION_PENDING && held->rule != Code::FEES_PENDING) ||
           is_same_investor(get_if<WithdrawalSettled>(&event)) || is_same_investor(get_if<WithdrawalRequested>(&event));
  };
  if (any_event(entries, [&](const Event& event) { return is_payout_result(event.body); }) || !payout_request) return;
  const Offset from = entries.back()->offset + 1;
  if (!await_event(node, from, timeout, is_payout_result)) return;
  // If a transfer tracks the withdrawal, its update is in the journal entry after the payment.
  const auto is_transfer_step = [&](const Message& event) {
    const auto* updated = get_if<TransferUpdated>(&event);
    return updated && updated->transfer.key == payout_request->key;
  };
  if (any_event(entries, is_a<TransferUpdated>)) await_event(node, from, std::chrono::milliseconds(500), is_transfer_step);
  WithdrawFunds withdrawal;
  withdrawal.key = payout_request->key;
  withdrawal.investor = payout_request->investor;
  const auto journal = node.journal();
  append_later_events(entries, *journal, node.account(), withdrawal, journal->committed(node.account()) + 1);
} catch (const Unreachable&) {
  return;  // the result already reports the payout as pending
}

// Turns a withdrawal that still waits for the broker or a hold into a tracked transfer, so that its payment is not overlooked. If
// it has been paid meanwhile, the result reports the payment instead.
void track_waiting_payout(std::vector<EntryPtr>& entries, NodeAccess& node, const WithdrawFunds& withdrawal,
                          const std::string& producer) try {
  const auto is_payout_delayed = [&](const Event& event) {
    const auto* cleared = get_if<PayoutCleared>(&event.body);
    return (is_a<PayoutHeld>(event) || (cleared && cleared->sales_only)) && key_of(event.body) == withdrawal.key;
  };
  const auto needs_no_transfer = [&](const Event& event) {
    return (is_a<WithdrawalSettled>(event) || is_a<TransferUpdated>(event)) && key_of(event.body) == withdrawal.key;
  };
  if (!any_event(entries, is_payout_delayed) || any_event(entries, needs_no_transfer) || denial_in(entries, withdrawal.key))
    return;
  const Offset end = node.submit(as_unattended_withdrawal(withdrawal), producer).cascade.back()->offset;
  append_later_events(entries, *node.journal(), node.account(), withdrawal, end + 1);
} catch (const Failure&) {
  return;  // the withdrawal is recorded, and the treasury creates the transfer after a minute
}

// Whether the signal is not a retry, and reverses its source's previous direction.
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
CommandAnswer submit_with_exit_fallback(NodeAccess& node, const Message& message, const std::string& producer) try {
  return node.submit(message, producer);
} catch (const Refused& refusal) {
  const auto* signal = get_if<SendSignal>(&message);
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
      if (const auto* stopped = get_if<EntityStopped>(&event.body)) waits.push_back({stopped->entity, stopped->input});
  return waits;
}

CommandResult submit_once(NodeAccess& node, const Message& message, const std::string& producer) {
  CommandResult result{submit_with_exit_fallback(node, message, producer)};
  const std::optional<Message> second_payment = as_another_payment(message);
  if (const auto denied = second_payment ? denial_in(result.answer.cascade, key_of(message)) : std::nullopt;
      denied && denied->rule == Code::DEPOSIT_DUPLICATE && balance_shows_second_payment(node, message, producer))
    return submit_once(node, *second_payment, producer);
  if (std::holds_alternative<WithdrawFunds>(message) || std::holds_alternative<AdvanceTransfer>(message))
    await_payout_result(result.answer.cascade, node);
  if (const auto* withdrawal = get_if<WithdrawFunds>(&message))
    track_waiting_payout(result.answer.cascade, node, *withdrawal, producer);
  const std::vector<EntryPtr>& cascade = result.answer.cascade;
  const bool repeats_request = cascade.size() == 2 && any_event(cascade, is_a<ApprovalRequested>);
  if ((cascade.size() > 1 && !repeats_request) || !result.answer.waits.empty()) return result;
  std::vector<EntryPtr> original;
  try {
    original = original_result_entries(*node.journal(), node.account(), message, result.answer.cascade.front()->offset);
    if (original.empty() && second_payment)
      original = original_result_entries(*node.journal(), node.account(), *second_payment, cascade.front()->offset);
  } catch (const Unreachable& unreachable) {  // the command was recorded nevertheless
    throw OutcomeUnknown(std::string(unreachable.what()) + ". Retry with the same key: " + std::string(key_of(message).text()));
  }
  result.repeated = !original.empty();
  if (result.repeated) result.answer.cascade = std::move(original);
  return result;
}

void require_booked(const CommandAnswer& answer, const Message& message) {
  if (const auto denied = denial_in(answer.cascade, key_of(message)))
    throw Denied("denied " + std::string(denied->rule.text()) + ": " + denied->reason);
  for (const EntryPtr& entry : answer.cascade)
    for (const Event& event : entry->events)
      if (const auto* denied = get_if<CommandDenied>(&event.body); denied && std::holds_alternative<AdvanceTransfer>(message))
        throw Denied("the request was approved, but is no longer valid. It was denied " + std::string(denied->rule.text()) +
                     ": " + denied->reason);
  for (const Waiting& waiting : waits_in(answer))
    if (waiting.entry == answer.cascade.front()->offset)
      throw Failure("WAITS: the command is recorded but not booked, because " + text_of(waiting.entity) +
                    " is stopped. It will be processed after you run tally entity resume " + text_of(waiting.entity));
}

}  // namespace tally
