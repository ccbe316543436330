// The most that the account may hold back from an investor's withdrawal, by the rules of docs/reference/transfers.md. Each kind
// of history supplies the causes from its own bank, broker and oracle. Without a cause, nothing may be held back.
#pragma once

#include <map>

#include "tests/system/account_simulation/scenario.hpp"

namespace tally::account_simulation {

struct HoldCauses {
  struct OfInvestor {
    Money equity{};
    Money own{};  // pending deposits, reserves and written-off debts
  };
  std::map<InvestorId, OfInvestor> investors{};
  Money shared{};  // cash that may be missing, and unassigned costs

  // The investor's own amounts, the shared ones, and whatever the others cannot cover, which includes their negative equity. One
  // investor may have to bear all of a shared amount, because the shares depend on who has withdrawn since the hold began.
  Money held_back_max(InvestorId investor) const;
  void check(InvestorId investor, Money held_back) const;
};

// The value of an investor's short positions and debit balances.
struct Borrowed {
  Money dollars{};
  Money euros{};
};

// The reserves for borrow fees and debit interest that the broker has not posted yet.
class ReserveBounds {
 public:
  void on_event(const Message& event);
  void end_day(InvestorId investor, Borrowed borrowed);  // call at each midnight
  Money reserve_max(InvestorId investor, Price euro_rate = {}) const;

 private:
  struct Borrowing {
    Borrowed daily_sum{};
    int days_since = 0;
  };

  std::map<InvestorId, Borrowing> borrowings_;
  bool has_posting_ = false;
};

}  // namespace tally::account_simulation
