// Finds the investor who owes a broker's deposit or withdrawal fee, by matching booked transfers by date and amount. `fee.beside`
// holds the amounts of the broker's transfers that may have caused the fee.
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
  std::vector<Money> unmatched = fee.beside;
  bool may_owe = false;
  for (const BookedTransfer& transfer : booked) {
    if (transfer.at < fee.at + -booked_before_fee_max_ns || transfer.at > fee.at + booked_after_fee_max_ns) continue;
    const bool excludes_fee = fee.beside.empty() || std::ranges::count(fee.beside, transfer.amount) > 0;
    const bool includes_fee = std::ranges::count(fee.beside, transfer.amount - fee.amount) > 0;
    if (sign(transfer.amount) == -fee.direction || !(excludes_fee || includes_fee)) continue;
    std::erase(unmatched, excludes_fee ? transfer.amount : transfer.amount - fee.amount);
    owner.candidates.insert(transfer.investor);
    (excludes_fee ? may_owe : owner.has_paid) = true;
  }
  // A refund belongs to an earlier fee, and not to the transfers of its day.
  const bool is_certain = fee.amount < Money{} && unmatched.empty() && may_owe != owner.has_paid;
  owner.has_paid = owner.has_paid && is_certain;
  if (is_certain && owner.candidates.size() == 1) owner.investor = *owner.candidates.begin();
  return owner;
}

}  // namespace tally
