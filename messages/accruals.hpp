// The dated ledger from which the treasury computes interest and borrow fees, and computes them again after late news.
#pragma once

#include "messages/accounting.hpp"
#include "messages/configuration.hpp"

namespace tally {

struct BorrowRate {
  ProductId product{};
  Ratio rate{};
};
BOOST_DESCRIBE_STRUCT(BorrowRate, (), (product, rate))

// Everything from which one day's accruals are computed.
struct AccruedDay {
  Time end{};
  std::vector<PeriodChange> changes{};  // since the previous day. Their day numbers are not used
  std::vector<PeriodMark> marks{};
  std::vector<InterestTerms> interest{};
  std::vector<BorrowRate> borrow_rates{};
  std::uint64_t bookings = 0;         // how many preceded it
  std::vector<FactHolder> carried{};  // as weights: corrections of the interest from before the ledger's first day
};
BOOST_DESCRIBE_STRUCT(AccruedDay, (), (end, changes, marks, interest, borrow_rates, bookings, carried))

// The days that a fact covers. It is either a month's estimate or a broker's posting, which replaces the estimate for its days.
struct AccrualSpan {
  std::uint64_t fact = 0;
  FactKind kind = FactKind::interest;
  ProductId product{};
  std::string currency{};
  Time from{};
  Time to{};
  bool posted = false;
  std::int64_t side = 0;  // of a posting; 1: credit interest, -1: debit interest or a borrow fee, 0: both
  Time dated{};           // of a posting, as it was reported
};
BOOST_DESCRIBE_STRUCT(AccrualSpan, (), (fact, kind, product, currency, from, to, posted, side, dated))

// A change of that ledger. It moves no money.
struct AccrualsRecorded {
  static constexpr About about{547, 1, Layer::system, "system.allocation", "at", all_fields, Speaker::shard, 8};
  Time at{};
  std::vector<AccruedDay> days{};    // a known day gets the further changes, and the other marks
  std::vector<AccrualSpan> spans{};  // one without a length is removed
  bool drops_future_days = false;    // the clock was set back to `at`
  bool drops_future_fees = false;
};
BOOST_DESCRIBE_STRUCT(AccrualsRecorded, (), (at, days, spans, drops_future_days, drops_future_fees))

}  // namespace tally
