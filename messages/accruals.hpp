// The daily ledger from which the treasury (the entity that books non-trade cash flows) accrues interest and borrow fees. It
// allows them to be recomputed after a late or backdated booking.
#pragma once

#include "messages/accounting.hpp"
#include "messages/configuration.hpp"

namespace tally {

struct BorrowRate {
  ProductId product{};
  Ratio rate{};
};
BOOST_DESCRIBE_STRUCT(BorrowRate, (), (product, rate))

// The inputs for one day's accruals.
struct AccruedDay {
  Time end{};
  std::vector<PeriodChange> changes{};  // balance changes since the previous day. Their day numbers are unused
  std::vector<PeriodMark> marks{};
  std::vector<InterestTerms> interest{};
  std::vector<BorrowRate> borrow_rates{};
  std::uint64_t bookings = 0;         // number of bookings made before this day was accrued
  std::vector<FactHolder> carried{};  // corrections to interest from before the ledger's first day, stored in `weight`
};
BOOST_DESCRIBE_STRUCT(AccruedDay, (), (end, changes, marks, interest, borrow_rates, bookings, carried))

// The days covered by an interest or borrow fee booking (a "fact"). The booking is either our monthly estimate or the broker's
// posting, which replaces the estimate for those days.
struct AccrualSpan {
  std::uint64_t fact = 0;
  FactKind kind = FactKind::interest;
  ProductId product{};
  std::string currency{};
  Time from{};
  Time to{};
  bool posted = false;
  std::int64_t side = 0;  // postings only. 1: credit interest, -1: debit interest or a borrow fee, 0: both
  Time dated{};           // postings only: the date as reported
};
BOOST_DESCRIBE_STRUCT(AccrualSpan, (), (fact, kind, product, currency, from, to, posted, side, dated))

// An update to the accrual ledger. It moves no money.
struct AccrualsRecorded {
  static constexpr About about{547, 1, Layer::system, "system.allocation", "at", all_fields, Speaker::shard, 8};
  Time at{};
  std::vector<AccruedDay> days{};    // for an existing day, the changes are added and the marks are replaced
  std::vector<AccrualSpan> spans{};  // a zero-length span removes the existing one
  bool drops_future_days = false;    // the clock was set back to `at`
  bool drops_future_fees = false;
};
BOOST_DESCRIBE_STRUCT(AccrualsRecorded, (), (at, days, spans, drops_future_days, drops_future_fees))

}  // namespace tally
