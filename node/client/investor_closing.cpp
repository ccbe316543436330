// Closes an investor's account, and follows the journal until the final payout is known.
#include "actors/investor/investor.hpp"
#include "actors/transfers/transfers.hpp"
#include "actors/treasury/treasury.hpp"
#include "actors/rules/payments/unattended_withdrawals.hpp"
#include "messages/codes.hpp"
#include "node/core/command_intake.hpp"
#include "node/storage/shard_reading.hpp"
#include "node/client/investor_closing.hpp"

#include "node/client/await_event.hpp"
#include "node/client/command_result.hpp"
#include "node/core/failure.hpp"
#include "node/views/statements/period_ledger.hpp"

namespace tally {
namespace {

// Applies an event to `result`. Returns true once the investor is closed.
bool apply_investor_closing_event(const Message& event, InvestorClosingResult& result) {
  const auto is_same_investor = [&](const auto* step) { return step && step->investor == result.investor; };
  if (is_same_investor(get_if<PayoutCleared>(&event))) result.pending = "foreign cash is being converted";
  if (is_same_investor(get_if<InvestorClosingStarted>(&event))) result.pending = "positions are still open";
  if (const auto* held = get_if<PayoutHeld>(&event); is_same_investor(held)) result.pending = held->reason;
  if (const auto* cancelled = get_if<WithdrawalCancelled>(&event);
      is_same_investor(cancelled) && cancelled->withdrawal == result.key)
    throw Denied("the payout was cancelled, so the investor is not closed. Close them again with a new key");
  const auto* closed = get_if<InvestorClosed>(&event);
  if (!is_same_investor(closed)) return false;
  result.pending.clear();
  result.paid = closed->paid;
  result.remaining = closed->remaining;
  return true;
}

std::string period_since_last_close(const AccountBooks& books) {
  if (books.periods.empty()) return "all";
  const Zone zone = account_zone(books);
  return zone.date(books.periods.back().closed.seal.to.ns) + ".." + zone.date(books.at.ns);
}

struct AutomaticPayout {
  IdempotencyKey key;        // empty if there was no payout
  bool is_reported = false;  // a later CloseInvestor command has already reported it
};

// Returns the investor's last automatic payout up to the entry `last`.
AutomaticPayout last_automatic_payout(NodeAccess& node, const CloseInvestor& command, Offset last) {
  AutomaticPayout payout;
  for_each_entry(*node.journal(), node.account(), 1, last, [&](const Entry& entry) {
    for (const Event& event : entry.events) {
      if (const auto* due = get_if<LeaverPayoutDue>(&event.body); due && due->investor == command.investor) payout = {due->key};
      const auto* other = get_if<CloseInvestor>(&event.body);
      if (other && other->investor == command.investor && other->key != command.key) payout.is_reported = true;
    }
  });
  return payout;
}

// Whether the command was denied only because the investor's remaining balance has been, or is being, paid out automatically.
bool is_superseded_by_automatic_payout(NodeAccess& node, const CloseInvestor& command, Offset entry, RuleId denial) {
  if (denial != Code::UNKNOWN_INVESTOR && denial != Code::WITHDRAWAL_IN_PROGRESS) return false;
  const auto journal = node.journal();
  ShardReading reading(*journal, node.account());
  const auto& withdrawal = reading.state<Investor>(command.investor.symbol()).withdrawal;
  if (withdrawal) return is_supplementary_payout(withdrawal->key);
  return reading.state<Treasury>(node.account()).leavers.contains(command.investor) &&
         !last_automatic_payout(node, command, entry).key.empty();
}

// Adds the automatic payouts that have yet to be wired. If the command itself paid nothing, the latest payout is reported as its
// payment, unless another command has already reported it.
void add_unsent_payouts(NodeAccess& node, const CloseInvestor& command, Offset entry, InvestorClosingResult& result) {
  const auto journal = node.journal();
  ShardReading reading(*journal, node.account());
  for (const auto& [number, payout] : reading.state<Transfers>(node.account()).open) {
    if (payout.investor != result.investor || payout.status != TransferStatus::collected ||
        !is_supplementary_payout(payout.key) || number == result.transfer)
      continue;
    const AutomaticPayout last = result.paid == Money{} ? last_automatic_payout(node, command, entry) : AutomaticPayout{};
    if (payout.key == last.key && !last.is_reported) {
      result.paid = payout.amount;
      result.transfer = number;
    } else {
      result.unsent.push_back({number, payout.amount});
    }
  }
}

}  // namespace

InvestorClosingResult close_investor(NodeAccess& node, const CloseInvestor& command, const std::string& producer,
                                     std::chrono::milliseconds timeout) {
  const CommandAnswer answer = submit_once(node, command, producer).answer;
  const Offset from = answer.cascade.front()->offset;
  const auto denied = denial_in(answer.cascade, command.key);
  if (!denied || !is_superseded_by_automatic_payout(node, command, from, denied->rule)) require_booked(answer, command);
  InvestorClosingResult result{command.key, command.investor, denied && denied->rule == Code::UNKNOWN_INVESTOR};
  if (!result.closed) result.pending = denied ? "a later payout is under way" : "positions are still open";
  try {
    IdempotencyKey payout_key = command.key;  // replaced below if a later command completes the closing
    if (!result.closed)
      result.closed = await_event(node, from, timeout, [&](const Message& event) {
        if (!apply_investor_closing_event(event, result)) return false;
        payout_key = std::get<InvestorClosed>(event).key;
        return true;
      });
    await_event(node, from, {}, [&](const Message& event) {
      const auto* updated = get_if<TransferUpdated>(&event);
      if (updated && updated->investor == command.investor && updated->transfer.key == payout_key)
        result.transfer = updated->transfer.number;
      return result.transfer != 0;
    });
    if (result.closed) add_unsent_payouts(node, command, from, result);
    const AccountBooks books = account_books(*node.journal(), node.account(), {});
    result.currency = books.account.currency;
    result.minimum_unit = books.account.minimum_unit;
    if (books.started_at != Time{}) result.period = period_since_last_close(books);
  } catch (const Unreachable& unreachable) {
    throw OutcomeUnknown(std::string(unreachable.what()) +
                         ". The closing is recorded. Retry with the same key: " + std::string(command.key.text()));
  }
  return result;
}

}  // namespace tally
