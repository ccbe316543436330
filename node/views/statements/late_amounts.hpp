// Restatement of past valuations for amounts that are booked late. It determines when each ledger change was earned, and its
// value in each valuation since then. Returns and track records use these times:
//
//   a dividend and its tax          the ex-date
//   interest or a charge            over its period
//   a split or a settlement         its effective time
//   a bust or a corrected price     the fill
//   an assigned drift (break)       the broker's reports. For cash, at most the investor's last exit if they withdrew since
//   a reversal                      the time of the reversed booking
//   a deposit or a withdrawal       its value date
//   a write-off                     the start of the shortfall, or the deposit that covers the investor's share
//   corrected daily accruals        the days that the treasury has computed again
//   a corrected fee                 the assessment that the treasury has computed again
#pragma once

#include <set>

#include "actors/rules/accounting/drift_dates.hpp"
#include "actors/treasury/fees/fee_formula.hpp"
#include "node/views/statements/past_prices.hpp"
#include "node/views/statements/period_book.hpp"

namespace tally {

struct FirstBooking {
  Offset entry = 0;
  Time earned_by{INT64_MAX};
  bool accrued = false;  // the booking covers days that the treasury had already accrued
};
BOOST_DESCRIBE_STRUCT(FirstBooking, (), (entry, earned_by, accrued))

using FirstBookings = std::map<std::uint64_t, FirstBooking>;  // the newest ones, by number

struct DebtorDates {
  Time short_since{};
  std::map<InvestorId, EarningTime> written_off{};  // when each investor's share of the last write-off counts
};
BOOST_DESCRIBE_STRUCT(DebtorDates, (), (short_since, written_off))

// A ledger change or a part of it, before fees. `value` may be called only while the change's event is being processed.
struct LateGain {
  EarningTime earned;
  ValueAt value;
};

struct LateAmountsState {
  std::map<ProductId, PastPriceSeries> prices{};
  std::map<std::string, PastPriceSeries> rates{};
  std::set<ProductId> disputable{};  // products that need past prices, because a break or a reversal may show that they were held
  accounting::DriftDates drift_dates{};
  FirstBookings facts{};
  FirstBookings drifts{};
  FirstBookings assessments{};
  Time mistake_at{};  // when the most recently reversed booking was made
  Time reversed_at{};
  Time accrued_until{INT64_MIN};  // the end of the last day in the treasury's dated ledger
  std::map<InvestorId, DebtorDates> debtors{};
};
BOOST_DESCRIBE_STRUCT(LateAmountsState, (),
                      (prices, rates, disputable, drift_dates, facts, drifts, assessments, mistake_at, reversed_at, accrued_until,
                       debtors))

// Visits the value dates in [from, to) that occur in entries up to `through`, oldest first. A date before the account's `start`
// counts as `start`.
void for_each_value_date(const ValueDates& dates, Offset through, Time start, Time from, Time to,
                         const std::function<void(Time, InvestorId)>& visit);

// How the fees that a manager or a provider receives count in their returns. They were a gain before statement layout 4.
enum class FeeIncome : std::uint8_t { cash_flow, gain };

class LateAmounts {
 public:
  using FindBook = std::function<PeriodBook*(InvestorId)>;  // returns null if the investor has no book

  // `books` and `prices` must outlive this object. `books` must contain each fact (corporate action or payment) before
  // apply_change() receives its changes.
  LateAmounts(const AccountBooks& books, const ValuationPrices& prices, FindBook find_book,
              FeeIncome fee_income = FeeIncome::cash_flow)
      : books_(books), prices_(prices), find_book_(std::move(find_book)), fee_income_(fee_income) {}

  // Records the current prices. Call it at each valuation, in time order. `at_bound` marks a period boundary.
  void record_valuation_prices(Time at, bool at_bound = false);

  // For each event, call begin(), then apply_change() before each of its changes is booked, then finish(). apply_change()
  // restates the investor, and returns the gains for any other book that holds the change.
  void begin(const Message& event, Offset entry);
  std::vector<LateGain> apply_change(const LedgerChange& change, Multiplier multiplier, PeriodBook& investor);
  void finish(PeriodBook& account);

  const LateAmountsState& state() const { return state_; }
  void restore(LateAmountsState state) { state_ = std::move(state); }

 private:
  struct Amounts {
    EarningTime earned{};
    std::string currency{};
    ProductId product{};
    Multiplier multiplier = 1;
    Money cash{};
    Quantity quantity{};
    Quantity split{};  // the position before a split
  };

  std::optional<EarningTime> earning_time(const LedgerChange& change);
  void restate_write_off(const LedgerChange& change, PeriodBook& investor);
  std::vector<LateGain> restate_drift(const DriftResolved& drift, Amounts amounts, PeriodBook& investor);
  void record_accrued_days(const AccrualsRecorded& recorded);
  bool corrects_accrued_days() const;
  void add_daily_accrual(const CashRow& row, PeriodBook& book) const;
  void restate_corrected_fees(const FeeBasisRecorded& basis);
  void estimate_added_fee(const FeeBasisRecorded& basis, const FeeBasis& row);
  void add_to_account(const Amounts& amounts);
  LateGain restate(const Amounts& amounts, bool belongs_to_subscription, PeriodBook& investor);
  Money value_at(const Amounts& amounts, Time at) const;

  const AccountBooks& books_;
  const ValuationPrices& prices_;
  FindBook find_book_;
  FeeIncome fee_income_;
  LateAmountsState state_;
  RestatedFeeCosts fee_costs_;
  std::map<InvestorId, std::pair<Time, Money>> added_fees_;  // the last accrual that the present entry has added
  std::optional<Time> reaccrued_from_;  // the start of the first day that the present entry has computed again
  bool entry_has_amendment_ = false;    // the present entry contains a BooksAmended
  InvestorId debtor_;                   // the debtor in the present entry's write-off

  // These describe the event that is being processed.
  const Message* event_ = nullptr;
  Offset entry_ = 0;
  PastPriceSeries before_split_;
  std::vector<Amounts> account_totals_;
};

}  // namespace tally
