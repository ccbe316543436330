// The parts of the treasury's state that guard a payout or a seal.
#pragma once

#include <map>
#include <set>

#include "actors/treasury/fact_register.hpp"
#include "messages/cash_range.hpp"

namespace tally {

using InvestorAmounts = std::map<InvestorId, Money>;

// The doubts that the last comparison has left about the account's cash, from rules 9 on (cash_doubt.hpp).
struct CashDoubt {
  CashRange range{};        // without the transfers that have ended since. Its suspense is that of the last exact comparison
  Money beside_drifts{};    // the suspense while positions differ
  Money income{};           // booked by operators since the balance last agreed
  InvestorAmounts flows{};  // deposits less withdrawals since everybody began to share a hold
  bool stops_payouts = false;
  bool is_worse = false;  // than after the comparison before
};
BOOST_DESCRIBE_STRUCT(CashDoubt, (), (range, beside_drifts, income, flows, stops_payouts, is_worse))

// How far the broker's balance has confirmed the books (cash_proof.hpp). The first four are numbers of reconciliations.
struct CashProof {
  std::uint64_t requested = 0;
  std::uint64_t answered = 0;
  std::uint64_t compared = 0;        // the newest during which no cash moved
  std::uint64_t before_booking = 0;  // the newest that began before the last manual booking
  std::uint64_t reported_fact = 0;   // the fact that is being booked, if it came from the broker
  InvestorAmounts new_income{};      // booked since `compared`
  InvestorAmounts doubted_income{};  // booked before it, and not confirmed by it
  std::optional<CashDoubt> doubt{};
};
BOOST_DESCRIBE_STRUCT(CashProof, (),
                      (requested, answered, compared, before_booking, reported_fact, new_income, doubted_income, doubt))

// The market value of the short positions in one product, or the debit balances in one currency. No amount is negative.
struct Borrowing {
  InvestorAmounts amounts{};
  Money gross{};  // their sum
  Money net{};    // the account's, after the other investors' longs or cash
  bool operator==(const Borrowing&) const = default;
};
BOOST_DESCRIBE_STRUCT(Borrowing, (), (amounts, gross, net))

// UTC days that ended with the same borrowings.
struct BorrowingSpan {
  std::int64_t from = 0;
  std::int64_t until = 0;  // the first day after them
  std::map<AccrualKey, Borrowing> borrowings{};
};
BOOST_DESCRIBE_STRUCT(BorrowingSpan, (), (from, until, borrowings))

struct ReserveRegister {
  bool real_broker = false;
  std::int64_t today = 0;  // `spans` covers the days from `kept_from` until before this one; 0: none
  std::int64_t kept_from = 0;
  std::vector<BorrowingSpan> spans{};             // ascending
  std::map<InvestorId, std::int64_t> released{};  // the first day that an operator has not released
};
BOOST_DESCRIBE_STRUCT(ReserveRegister, (), (real_broker, today, kept_from, spans, released))

struct WriteOff {
  Time lost_at{};
  Money amount{};
  InvestorAmounts shares{};  // of those who bore it
};
BOOST_DESCRIBE_STRUCT(WriteOff, (), (lost_at, amount, shares))

struct ShortfallRegister {
  std::map<InvestorId, Time> since{};  // of the open shortfalls
  std::map<InvestorId, WriteOff> last_write_offs{};
  InvestorAmounts recoverable{};  // written off since the investor's last deposit. Their later income is held back for it
  InvestorId debtor{};            // of the newest ShortfallWrittenOff
  std::set<InvestorId> small{};   // whose open shortfall raised no critical alert
};
BOOST_DESCRIBE_STRUCT(ShortfallRegister, (), (since, last_write_offs, recoverable, debtor, small))

// A closed investor at the end of their last payout.
struct LastPayout {
  Time at{};
  Money cash{};  // that remained
  bool had_reserve = false;
  bool paid_nothing = false;  // it was a supplement that failed, so the next attempt waits a day
};
BOOST_DESCRIBE_STRUCT(LastPayout, (), (at, cash, had_reserve, paid_nothing))

struct SupplementRegister {
  std::uint64_t count = 0;
  std::map<InvestorId, LastPayout> awaited{};  // the leavers whom the account pays by itself
};
BOOST_DESCRIBE_STRUCT(SupplementRegister, (), (count, awaited))

}  // namespace tally
