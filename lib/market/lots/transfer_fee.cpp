// Finds the investor who owes a broker's deposit or withdrawal fee. The broker's transfers near the fee are matched with the
// investors' booked transfers, by date and amount.
//
// If a booked amount equals the broker's amount, the investor still owes the fee. If it differs by exactly the fee, the investor
// has already paid it.
#include "market/lots/transfer_fee.hpp"

#include <algorithm>

namespace tally {
namespace {

// A payout may be sent weeks after its booking, and a deposit may be booked days after its arrival.
constexpr std::int64_t booked_before_fee_max_ns = 30 * ns_per_day;
constexpr std::int64_t booked_after_fee_max_ns = 7 * ns_per_day;

}  // namespace

TransferFeeOwner transfer_fee_owner(const TransferFee& fee, std::span<const BookedTransfer> booked) {
  TransferFeeOwner owner;
  std::vector<Money> unmatched_amounts = fee.transfer_amounts;
  bool has_unpaid_match = false;
  for (const BookedTransfer& transfer : booked) {
    if (transfer.at < fee.at + -booked_before_fee_max_ns || transfer.at > fee.at + booked_after_fee_max_ns) continue;
    const bool booked_without_fee = fee.transfer_amounts.empty() || std::ranges::count(fee.transfer_amounts, transfer.amount) > 0;
    const bool booked_with_fee = std::ranges::count(fee.transfer_amounts, transfer.amount - fee.amount) > 0;
    if (sign(transfer.amount) == -fee.direction || !(booked_without_fee || booked_with_fee)) continue;
    std::erase(unmatched_amounts, booked_without_fee ? transfer.amount : transfer.amount - fee.amount);
    owner.candidates.insert(transfer.investor);
    (booked_without_fee ? has_unpaid_match : owner.has_paid) = true;
  }
  // The result is certain only if every broker transfer was matched, and all matches agree on whether the fee is paid. A refund
  // (a positive amount) is never certain, because it belongs to an earlier fee rather than to the transfers of its day.
  const bool is_certain = fee.amount < Money{} && unmatched_amounts.empty() && has_unpaid_match != owner.has_paid;
  owner.has_paid = owner.has_paid && is_certain;
  if (is_certain && owner.candidates.size() == 1) owner.investor = *owner.candidates.begin();
  return owner;
}

}  // namespace tally
