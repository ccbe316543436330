// An investor's newest deposits, kept to detect a payment that is credited twice: by `tally investor deposit`, and by confirming
// the investor's announcement of it.
#pragma once

#include <algorithm>
#include <vector>

#include "actors/rules/keys/key_fingerprints.hpp"
#include "actors/rules/keys/payment_keys.hpp"
#include "messages/ledger.hpp"

namespace tally {

// Before DeclarePayment, a key prefix declared that a payment is a separate one, although it resembles a recent one.
inline bool is_another_payment(const IdempotencyKey& key) { return decode_key(key).role == KeyRole::another_payment; }
inline IdempotencyKey another_payment_key(const IdempotencyKey& key) {
  if (is_another_payment(key)) return key;
  return IdempotencyKey(std::string(another_payment_key_prefix) + std::to_string(fingerprint_of(key.text())));
}

// Whether two amounts may be one payment before and after a bank's fee: up to 2 %, or a flat fee of up to 50 and 10 %.
inline bool may_differ_by_fee(Money one, Money other) {
  const Int128 larger = std::max(one, other).units();
  return abs(one - other).units() <= std::max(larger / 50, std::min(larger / 10, Money::whole(50).units()));
}

struct RecentDeposit {
  Money amount;
  Time at;
  std::uint64_t transfers = 0;  // the number of the account's newest transfer at that time

  // Only for TransfersState::recorded. Decisions use may_differ_by_fee().
  bool resembles(Money other) const { return abs(amount - other).units() <= other.units() / 50; }
  bool is_recent(Time now) const { return now - at < 3 * ns_per_day; }
  bool operator==(const RecentDeposit&) const = default;
};
BOOST_DESCRIBE_STRUCT(RecentDeposit, (), (amount, at, transfers))

using RecentDeposits = std::vector<RecentDeposit>;  // the newest first
inline constexpr std::size_t recent_deposits_max = 32;

// A negative amount is a reversal, and removes its deposit.
inline void note_recent_deposit(RecentDeposits& deposits, const InvestorLedgerUpdated& booked, std::uint64_t transfers = 0) {
  const auto is_reversed = [&](const RecentDeposit& deposit) {
    return deposit.amount == -booked.amount && deposit.at == booked.reverses.value_or(deposit.at);
  };
  if (booked.amount > Money{})
    deposits.insert(deposits.begin(), {booked.amount, booked.at, transfers});
  else if (const auto found = std::ranges::find_if(deposits, is_reversed); found != deposits.end())
    deposits.erase(found);
  if (deposits.size() > recent_deposits_max) deposits.pop_back();
}

}  // namespace tally
