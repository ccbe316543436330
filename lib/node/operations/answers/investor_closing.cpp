#include "node/operations/answers/investor_closing.hpp"

#include "node/operations/answers/await_event.hpp"
#include "node/operations/answers/command_result.hpp"
#include "node/core/failure.hpp"
#include "node/views/statements/period_ledger.hpp"

namespace tally {
namespace {

// Returns true if the closing has ended.
bool follow_closing(const Message& event, InvestorClosingResult& result) {
  const auto is_ours = [&](const auto* step) { return step && step->investor == result.investor; };
  if (is_ours(std::get_if<PayoutCleared>(&event))) result.pending = "foreign cash is being converted";
  if (is_ours(std::get_if<InvestorClosingStarted>(&event))) result.pending = "positions are still open";
  if (const auto* held = std::get_if<PayoutHeld>(&event); is_ours(held)) result.pending = held->reason;
  if (const auto* cancelled = std::get_if<WithdrawalCancelled>(&event); is_ours(cancelled) && cancelled->withdrawal == result.key)
    throw Denied("the payout was cancelled, so the investor is not closed. Close them again with a new key");
  const auto* closed = std::get_if<InvestorClosed>(&event);
  if (!is_ours(closed)) return false;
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

}  // namespace

InvestorClosingResult close_investor(NodeAccess& node, const CloseInvestor& command, const std::string& producer,
                                     std::chrono::milliseconds timeout) {
  const CommandAnswer answer = submit_once(node, command, producer).answer;
  require_booked(answer, command);
  InvestorClosingResult result{command.key, command.investor, false, "positions are still open"};
  const Offset from = answer.cascade.front()->offset;
  try {
    IdempotencyKey payout = command.key;  // or that of a later command, which took the closing over
    result.closed = await_event(node, from, timeout, [&](const Message& event) {
      if (!follow_closing(event, result)) return false;
      payout = std::get<InvestorClosed>(event).key;
      return true;
    });
    await_event(node, from, {}, [&](const Message& event) {
      const auto* updated = std::get_if<TransferUpdated>(&event);
      if (updated && updated->investor == command.investor && updated->transfer.key == payout)
        result.transfer = updated->transfer.number;
      return result.transfer != 0;
    });
    const AccountBooks books = account_books(*node.journal(), node.account(), {});
    result.currency = books.account.currency;
    result.minimum_unit = books.account.minimum_unit;
    if (books.started_at != Time{}) result.period = period_since_last_close(books);
  } catch (const Unreachable& gone) {
    throw OutcomeUnknown(std::string(gone.what()) +
                         ". The closing is recorded. Retry with the same key: " + std::string(command.key.text()));
  }
  return result;
}

}  // namespace tally
