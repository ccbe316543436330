// Tracks deposits and payouts that may not have reached or left the broker, and matches them with its cash balance. A transfer is
// "posted" once it is known to have happened. `excess` is the broker's balance minus the recorded cash. `known` is the cash
// difference when the balance was last explained, and `unbooked` is that difference less later bookings.
#include "actors/reconciliation/pending_transfers.hpp"

#include <algorithm>

#include "actors/rules/payments/recent_deposits.hpp"
#include "actors/rules/keys/transfer_keys.hpp"
#include "actors/rules/payments/transfer_match.hpp"
#include "messages/assert.hpp"

namespace tally {
namespace {

constexpr std::size_t posted_transfers_max = 256;
constexpr std::int64_t bank_return_ns = 60 * ns_per_day;  // a payer can revoke a direct debit for this long

void remember_posted(std::vector<PendingTransfer>& transfers, const PendingTransfer& posted) {
  if (transfers.size() == posted_transfers_max) transfers.erase(transfers.begin());
  transfers.push_back(posted);
}

// Whether the difference exactly undoes a posted transfer. The bank may have returned the transfer, or another payment of the
// same amount may have been mistaken for it.
bool undoes_posted_transfer(const PendingTransfer& posted, Money difference) {
  return difference == (posted.kind == PendingKind::payout ? posted.amount : -posted.amount);
}

// The values that an earlier cash difference may have now. It may have been booked, have disappeared or be unchanged.
std::vector<Money> possible_differences(const PendingTransfers& transfers, Money above_range) {
  // A surplus in a new account is capital that nobody has recorded yet.
  if (!transfers.has_balance) return {std::max(above_range, Money{})};
  std::vector<Money> differences{std::min(transfers.unbooked, Money{}), std::max(transfers.unbooked, Money{}), transfers.known};
  differences.erase(std::unique(differences.begin(), differences.end()), differences.end());
  return differences;
}

bool may_match_by_chance(const std::vector<PendingTransfer>& transfers) {
  const auto moved = std::ranges::count(transfers, true, &PendingTransfer::moved);
  return is_chance_match(transfers.size(), std::min(moved, std::ssize(transfers) - moved));
}

// Matches the pending transfers with the balance, and returns the difference that they do not explain.
Money explain_balance(const PendingTransfers& transfers, Money excess, Money tolerance, TransferMatch& result) {
  const std::vector<PendingTransfer> list = transfers.list();
  const Money low = low_end(list), high = high_end(list);
  result = match_transfers(list, excess, tolerance);
  for (const Money difference : list.empty() ? std::vector{excess} : possible_differences(transfers, excess - high)) {
    TransferMatch candidate = difference == Money{} ? result : match_transfers(list, excess - difference, tolerance);
    if (candidate.match == BalanceMatch::none) continue;
    if (abs(difference) >= tolerance && result.match != BalanceMatch::none) candidate.match = BalanceMatch::several;
    result = std::move(candidate);
    result.residual += difference;
    return difference;
  }
  return excess > high ? excess - high : -std::max(low - excess, std::min(transfers.missing, high - excess));
}

// An earlier difference may have gone or remained, so a transfer must have moved in either case.
std::vector<bool> certainly_moved(const std::vector<PendingTransfer>& transfers, Money excess, Money difference,
                                  Money tolerance) {
  std::vector<bool> moved = moved_in_every_match(transfers, excess - difference, tolerance);
  if (difference != Money{})
    std::transform(moved.begin(), moved.end(), moved_in_every_match(transfers, excess, tolerance).begin(), moved.begin(),
                   std::logical_and{});
  return moved;
}

}  // namespace

BalanceResult compare_with_range(const PendingTransfers& transfers, Money excess, Money tolerance) {
  TransferMatch found;
  Money difference = explain_balance(transfers, excess, tolerance, found);
  if (abs(difference) < tolerance) difference = {};
  if (found.match == BalanceMatch::one && may_match_by_chance(found.transfers)) found.match = BalanceMatch::several;
  const Money low = low_end(found.transfers), high = high_end(found.transfers);
  TALLY_ASSERT(low - tolerance - tolerance < excess - difference && excess - difference < high + tolerance + tolerance);

  CashCheck check;
  CashRange range{.match = found.match, .residual = found.residual};
  if (found.match == BalanceMatch::none || difference != Money{}) range.confirmed = transfers.confirmed;
  std::vector<bool> is_certain(found.transfers.size(), found.match == BalanceMatch::one);
  if (found.match == BalanceMatch::several) is_certain = certainly_moved(found.transfers, excess, difference, tolerance);
  for (std::size_t i = 0; i < found.transfers.size(); ++i) {
    const PendingTransfer& transfer = found.transfers[i];
    const bool is_posted = is_certain[i] && transfer.moved && transfer.kind != PendingKind::announcement;
    (is_posted ? range.posted : range.pending).push_back(transfer);
    if (!is_posted && transfer.kind == PendingKind::deposit)
      check.depositors.push_back({transfer.investor, transfer.amount, transfer.at});
  }
  for (const PendingTransfer& posted : transfers.recent)
    if (undoes_posted_transfer(posted, difference)) range.suspects.push_back(posted);
  check.missing = std::max(-difference, Money{});
  check.surplus = std::max(difference, Money{});
  check.deposits = pending_total(range.pending, PendingKind::deposit);
  check.withdrawals = pending_total(range.pending, PendingKind::payout);
  check.awaited = found.match == BalanceMatch::one ? check.deposits : std::clamp(difference - excess, Money{}, check.deposits);
  range.suspense = found.match == BalanceMatch::none ? std::max(high - excess, Money{}) : check.missing;
  range.absent = std::max(check.awaited - difference, Money{});
  TALLY_ASSERT(check.missing <= range.suspense);
  return {std::move(check), std::move(range)};
}

std::string assignment_obstacle(const PendingTransfers& transfers, Money difference, InvestorId assignee) {
  if (const auto waiting = transfers.unpaid.find(assignee); waiting != transfers.unpaid.end() && -difference >= waiting->second) {
    const std::string name(assignee.text());
    return name +
           " has a withdrawal that waits, and would pay twice. If you have already sent it, run `tally investor withdraw " +
           name + ' ' + waiting->second.text() + " --date DATE` with the date of the payment. Otherwise cancel it first.";
  }
  for (const PendingTransfer& payout : transfers.recent)
    if (payout.kind == PendingKind::payout && undoes_posted_transfer(payout, difference))
      return "This is the amount of transfer " + std::to_string(payout.number) + ", which the account may still owe to " +
             std::string(payout.investor.text()) +
             ". If so, send the payment. Otherwise book the money with `tally investor deposit` or `tally fact`.";
  for (const auto& [id, payout] : transfers.open) {
    if (payout.kind != PendingKind::payout || difference >= Money{}) continue;
    // A drift without an exact match assumes that the payout has left the broker. Assigning it would mark the payout as posted.
    if (payout.investor == assignee ? may_differ_by_fee(-difference, payout.amount)
                                    : abs(difference - transfers.known) >= one_cent)
      return "This amount depends on a pending payout. When the broker shows that, run `tally transfer confirm " +
             std::to_string(payout.number) + "`. Book a charge with `tally fact`.";
  }
  // A transfer without a number dates from rules version 8, which turned slow transfers into drifts.
  for (const auto& [id, transfer] : transfers.open)
    if (transfer.number == 0 && difference != Money{}) return "This may be a pending transfer. Run `tally reconcile` first.";
  return "";
}

std::vector<PendingTransfer> PendingTransfers::list() const {
  std::vector<PendingTransfer> transfers;
  for (const auto& [id, transfer] : open) transfers.push_back(transfer);
  return transfers;
}

// Records a booked deposit or withdrawal. A withdrawal that is rebooked to another investor keeps its pending transfer, but a
// rebooked deposit gets a new one.
void PendingTransfers::note_flow(const InvestorLedgerUpdated& booking) {
  const PendingKind kind = booking.reason == LedgerReason::deposit ? PendingKind::deposit : PendingKind::payout;
  if (booking.rebooked && kind == PendingKind::payout) return;
  const bool is_new_payout = kind == PendingKind::payout && !booking.reverses && !booking.value_at;
  // The balance cannot show whether this deposit is a part of the surplus, so that surplus is no longer known.
  if (!booking.rebooked && unbooked == Money{} && abs(known - booking.amount) < known) known = {};
  const Money before = unbooked;
  if (!booking.rebooked && !is_new_payout) note_booked_cash(booking.amount);
  if (booking.reverses && before < Money{}) unbooked = before;  // a pending transfer was not part of the difference
  if (booking.reverses) {                                       // numbered transfers are removed by note_step()
    const PendingTransfer reversed{booking.investor, {}, kind, abs(booking.amount), booking.value_at.value_or(*booking.reverses)};
    const auto found = std::ranges::find(open, reversed, [](const auto& line) {
      PendingTransfer transfer = line.second;
      transfer.key = {};
      return transfer;
    });
    if (found != open.end()) open.erase(found);
  } else if (kind == PendingKind::payout || transfer_of_deposit_key(booking.key) == 0) {
    open[{booking.investor, booking.key}] = {booking.investor, booking.key, kind, abs(booking.amount),
                                             booking.value_at.value_or(booking.at)};
  }
}

// Applies a change of a transfer's status.
void PendingTransfers::note_step(const TransferUpdated& updated) {
  const Transfer& transfer = updated.transfer;
  if (transfer.kind > TransferKind::withdrawal) return;
  if (transfer.status == TransferStatus::approved)
    unpaid[transfer.investor] = transfer.amount;
  else if (transfer.kind == TransferKind::withdrawal && updated.by.empty() && transfer.status != TransferStatus::confirmed)
    unpaid.erase(transfer.investor);
  if (transfer.status == TransferStatus::reversed)
    for (std::vector<PendingTransfer>* posted : {&confirmed, &recent})
      std::erase_if(*posted, [&](const PendingTransfer& other) { return other.number == transfer.number; });

  const bool is_announced = transfer.kind == TransferKind::deposit && !transfer.is_recorded_deposit();
  const std::pair id{transfer.investor, is_announced ? deposit_key_of(transfer.number, false) : transfer.key};
  if (transfer.status == TransferStatus::announced)
    open[id] = {id.first, id.second, PendingKind::announcement, transfer.amount, transfer.requested_at};
  auto found = open.find(id);
  if (found == open.end() && (transfer.status == TransferStatus::collected || transfer.status == TransferStatus::sent))
    found = std::ranges::find(open, transfer.number, [](const auto& line) { return line.second.number; });  // it was rebooked
  if (found == open.end() || (found->second.number != 0 && found->second.number != transfer.number)) return;

  PendingTransfer pending = open.extract(found).mapped();
  pending.investor = transfer.investor;
  pending.number = transfer.number;
  pending.amount = transfer.amount;
  if (transfer.is_open()) open[id] = pending;
  if (transfer.status != TransferStatus::confirmed) return;
  remember_posted(confirmed, pending);
  if (!pending.moved) remember_posted(recent, pending);  // otherwise an equal surplus is expected
}

void PendingTransfers::note_booked_cash(Money amount) {
  if (sign(amount) == sign(unbooked) && abs(amount) <= abs(unbooked)) unbooked -= amount;
  missing -= std::clamp(-amount, Money{}, missing);
}

void PendingTransfers::note_comparison(const CashCheck& check, const CashRange& range) {
  for (const PendingTransfer& posted : range.posted) {
    open.erase({posted.investor, posted.key});
    if (posted.number != 0) remember_posted(recent, posted);
  }
  std::erase_if(recent, [&](const PendingTransfer& posted) { return range.at - posted.at > bank_return_ns; });
  confirmed = range.confirmed;
  // Only the capital of a new account is recorded in parts. A later surplus may be another investor's deposit.
  const bool is_capital = !has_balance || unbooked > Money{};
  has_balance = true;
  missing = check.missing;
  if (range.match != BalanceMatch::none) known = unbooked = check.surplus - check.missing;
  if (!is_capital) unbooked = std::min(unbooked, Money{});
  residual = range.match == BalanceMatch::none ? range.residual : known;  // so that rounding differences accumulate
}

}  // namespace tally
