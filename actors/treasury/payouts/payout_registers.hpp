// The parts of the treasury's state that are checked before a payout, or before a period's statements are sealed.
#pragma once

#include <map>
#include <set>

#include "actors/treasury/facts/fact_register.hpp"
#include "messages/cash_range.hpp"

namespace tally {

using InvestorAmounts = std::map<InvestorId, Money>;

// The cash that may be missing at the broker, as of the last reconciliation. Used since rules version 9 (cash_doubt.hpp).
struct CashDoubt {
  CashRange range{};        // transfers that are still pending, and the possible loss at the last exact reconciliation
  Money beside_drifts{};    // the possible loss while positions differ from the broker's
  Money income{};           // income that operators booked since the broker's balance last matched
  InvestorAmounts flows{};  // net deposits since the possible loss was first held back from withdrawals
  bool stops_payouts = false;
  bool is_worse = false;                                       // compared with the previous reconciliation
  std::optional<Time> unexplained_since{};                     // no combination of transfers has matched the balance since then
  std::set<std::pair<InvestorId, IdempotencyKey>> fundings{};  // approved withdrawals that pay a paper deposit
};
BOOST_DESCRIBE_STRUCT(CashDoubt, (), (range, beside_drifts, income, flows, stops_payouts, is_worse, unexplained_since, fundings))

// Tracks which bookings the broker's cash balance has confirmed (cash_proof.hpp). Reconciliations are numbered in request order,
// and the first four fields hold such numbers.
struct CashProof {
  std::uint64_t requested = 0;       // the latest reconciliation that was requested
  std::uint64_t answered = 0;        // the latest reconciliation that was completed
  std::uint64_t compared = 0;        // the latest reconciliation during which no cash moved
  std::uint64_t before_booking = 0;  // the latest reconciliation started before the last manual booking
  std::uint64_t reported_fact = 0;   // number of the payment or corporate action being booked, if the broker reported it
  InvestorAmounts new_income{};      // income booked after reconciliation `compared`
  InvestorAmounts doubted_income{};  // income booked earlier, which that reconciliation did not confirm
  std::optional<CashDoubt> doubt{};
  bool awaits_review = false;  // an invariant was broken, and no operator has accepted that yet
};
BOOST_DESCRIBE_STRUCT(CashProof, (),
                      (requested, answered, compared, before_booking, reported_fact, new_income, doubted_income, doubt,
                       awaits_review))

// The market value of the short positions in one product, or the debit balances in one currency. No amount is negative.
struct Borrowing {
  InvestorAmounts amounts{};
  Money gross{};  // the sum of `amounts`
  Money net{};    // the account's borrowing, net of other investors' longs or cash
  bool operator==(const Borrowing&) const = default;
};
BOOST_DESCRIBE_STRUCT(Borrowing, (), (amounts, gross, net))

// UTC days that ended with the same borrowings.
struct BorrowingSpan {
  std::int64_t from = 0;
  std::int64_t until = 0;  // exclusive
  std::map<AccrualKey, Borrowing> borrowings{};
};
BOOST_DESCRIBE_STRUCT(BorrowingSpan, (), (from, until, borrowings))

// The borrowing history, used to reserve money for interest and borrow fees that are not billed yet. Days are UTC day numbers.
struct ReserveRegister {
  bool real_broker = false;
  std::int64_t today = 0;  // `spans` covers the days in [kept_from, today); 0 if no day is recorded
  std::int64_t kept_from = 0;
  std::vector<BorrowingSpan> spans{};             // ascending
  std::map<InvestorId, std::int64_t> released{};  // an operator has released the reserve for all days before this day
};
BOOST_DESCRIBE_STRUCT(ReserveRegister, (), (real_broker, today, kept_from, spans, released))

// An investor's negative equity that was charged to other investors.
struct WriteOff {
  Time lost_at{};
  Money amount{};
  InvestorAmounts shares{};  // the amount that each investor bore
};
BOOST_DESCRIBE_STRUCT(WriteOff, (), (lost_at, amount, shares))

// Shortfalls (negative investor equity) and their write-offs.
struct ShortfallRegister {
  std::map<InvestorId, Time> since{};  // when each open shortfall began
  std::map<InvestorId, WriteOff> last_write_offs{};
  InvestorAmounts recoverable{};  // written off since the investor's last deposit. Their later income is held back for it
  InvestorId debtor{};            // the investor of the latest ShortfallWrittenOff
  std::set<InvestorId> small{};   // investors whose open shortfall was too small for a critical alert
};
BOOST_DESCRIBE_STRUCT(ShortfallRegister, (), (since, last_write_offs, recoverable, debtor, small))

// The state of a closed investor after their last payout.
struct LastPayout {
  Time at{};
  Money cash{};  // the cash left after the payout
  bool had_reserve = false;
  bool paid_nothing = false;  // a supplementary payout failed, so the next attempt waits a day
};
BOOST_DESCRIBE_STRUCT(LastPayout, (), (at, cash, had_reserve, paid_nothing))

// Supplementary payouts, which pay out money that becomes available after an investor's account is closed.
struct SupplementRegister {
  std::uint64_t count = 0;
  std::map<InvestorId, LastPayout> awaited{};  // closed investors who get supplementary payouts automatically
};
BOOST_DESCRIBE_STRUCT(SupplementRegister, (), (count, awaited))

}  // namespace tally
