// Days that have ended, but whose interest and fees wait for their closing marks.
//
// A day's last bar arrives after midnight, or days later after an outage. Trading does not wait for it, so the changes since the
// day's end are kept and taken out of that day's valuation. After a sleep, they may be booked before the day's deadline is.
#pragma once

#include <set>

#include "messages/accounting.hpp"
#include "messages/market.hpp"

namespace tally {

struct TreasuryState;

// Beyond these bounds, a day is valued with the current books and marks.
inline constexpr std::size_t waiting_days_max = 400;
inline constexpr std::size_t later_changes_max = 200'000;

struct LaterChange {
  Time at{};
  InvestorId investor{};
  SubscriptionId subscription{};  // empty: the investor's free cash
  ProductId product{};            // empty if no position changed
  std::string currency{};
  Quantity quantity{};
  Money cash{};
  Money unpaid{};          // receivables less payables
  bool is_charge = false;  // any other change of the free cash is a deposit or a withdrawal
};
BOOST_DESCRIBE_STRUCT(LaterChange, (), (at, investor, subscription, product, currency, quantity, cash, unpaid, is_charge))

struct WaitingDays {
  std::set<Time> ends{};
  std::vector<LaterChange> changes{};
  // Investors whose withdrawal was recorded since. It cannot be undone for the valuation, so their fees use current marks. Before
  // rules version 10, a release of capital or a roll counted too.
  std::set<InvestorId> revalued{};
  std::optional<Time> next_end{};  // of the first day whose deadline has not been handled; none before rules version 10

  bool overflowed() const { return changes.size() >= later_changes_max; }
  // Whether a day has ended by then that is not accrued yet.
  bool has_day_before(Time at) const { return ends.empty() ? next_end && at >= *next_end : at >= *ends.begin(); }
  void drop_accrued_changes();
  void note(LaterChange change) {
    if (has_day_before(change.at) && !overflowed()) changes.push_back(std::move(change));
  }
  void note_revalued(InvestorId investor) {
    if (!ends.empty()) revalued.insert(investor);
  }
};
BOOST_DESCRIBE_STRUCT(WaitingDays, (), (ends, changes, revalued, next_end))

// The books as they were at the end of a waiting day, at its closing marks.
TreasuryState books_at_close(const TreasuryState& state, const ClosingMarksRecorded& close);

Money deposits_since(const WaitingDays& waiting, InvestorId investor, Time day_end);

// Call this when the rules version or the next end of day has changed.
void track_next_day_end(TreasuryState& state);

}  // namespace tally
