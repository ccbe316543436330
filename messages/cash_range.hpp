// The result of comparing the broker's balance with the books and the pending transfers.
//
// A pending transfer may or may not have moved, so the expected balance is a range. Its low end is the books less the recorded
// deposits. Its high end is the books plus the payouts and the announced deposits.
#pragma once

#include "messages/ledger.hpp"

namespace tally {

// Deposits and payouts are already in the books while they are pending. An announced deposit is not.
enum class PendingKind : std::uint8_t { deposit, announcement, payout };
BOOST_DESCRIBE_ENUM(PendingKind, deposit, announcement, payout)

struct PendingTransfer {
  InvestorId investor;
  IdempotencyKey key;  // key of the command that booked it
  PendingKind kind = PendingKind::deposit;
  Money amount;              // > 0
  Time at;                   // its value date, or else when it was recorded
  std::uint64_t number = 0;  // the transfer's number, or 0 if not assigned yet
  bool moved = false;        // the cash has moved, in the combination of transfers that best explains the balance
  bool operator==(const PendingTransfer&) const = default;
};
BOOST_DESCRIBE_STRUCT(PendingTransfer, (), (investor, key, kind, amount, at, number, moved))

// How many combinations of pending transfers explain the balance.
enum class BalanceMatch : std::uint8_t { none, one, several };
BOOST_DESCRIBE_ENUM(BalanceMatch, none, one, several)

struct CashRange {
  std::vector<PendingTransfer> pending{};
  std::vector<PendingTransfer> posted{};     // transfers that this comparison found to have settled
  std::vector<PendingTransfer> confirmed{};  // transfers confirmed by an operator since the balance last matched
  std::vector<PendingTransfer> suspects{};   // recently settled transfers whose return would explain the difference exactly
  BalanceMatch match = BalanceMatch::none;
  Money residual{};      // the balance less the closest combination
  Money suspense{};      // worst-case loss. While positions differ, it includes trades whose price is unknown
  Money absent{};        // the part of the books' cash that the broker certainly lacks
  Money accrued_fees{};  // fees that the broker has accrued, but not charged yet
  Time at{};
  bool operator==(const CashRange&) const = default;
};
BOOST_DESCRIBE_STRUCT(CashRange, (), (pending, posted, confirmed, suspects, match, residual, suspense, absent, accrued_fees, at))

}  // namespace tally
