// Identifies the investor who pays the broker's fee for a deposit or withdrawal, by matching the fee with the booked transfers.
// Broker adapters report such a fee as an account charge whose `symbol` holds the transferred amount.
#include "actors/treasury/facts/fact_transfer_fees.hpp"

namespace tally {

bool is_transfer_fee(const AccountFact& fact) {
  return fact.kind == FactKind::account_charge && fact.symbol.starts_with(transfer_fee_prefix);
}

TransferFeeOwner reported_fee_owner(const TreasuryState& state, const AccountFact& fact) {
  if (!fact.currency.empty()) return {};  // transfers are booked in the account's currency
  const Money transferred = Money::parse(fact.symbol.substr(transfer_fee_prefix.size()));
  TransferFee fee{*fact.broker_amount, fact.effective_at, sign(transferred)};
  if (transferred != Money{}) fee.transfer_amounts.push_back(transferred);
  std::vector<BookedTransfer> booked;
  for (const auto& [serial, booking] : state.bookings.kept) {
    const bool is_transfer = booking.id.kind == BookingKind::deposit || booking.id.kind == BookingKind::withdrawal;
    if (!is_transfer || booking.reversed_by || booking.rows.empty()) continue;
    const BookedRow& row = booking.rows.begin()->second;
    booked.push_back({row.investor, row.amount, booking.value_at.value_or(booking.at)});
  }
  return transfer_fee_owner(fee, booked);
}

}  // namespace tally
