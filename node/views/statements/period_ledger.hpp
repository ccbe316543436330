// All investors' books for one period, from a single pass over the account's journal since the last close before it.
//
// A journal entry belongs to the period in which it was booked, so a late dividend appears in a later statement. The exception is
// the accrual of a period's last day. It is booked just after midnight, and counts for the day that it covers. Returns follow the
// time at which an amount was earned (late_amounts.hpp).
#pragma once

#include <set>

#include "node/views/statements/corrections.hpp"
#include "node/views/statements/late_amounts.hpp"
#include "node/views/statements/period.hpp"
#include "node/views/statements/report_cache.hpp"
#include "node/views/statements/reports.hpp"

namespace tally {

// The state needed, besides equity, to apportion shortfalls (investors' negative equity) as the treasury does.
struct OpenShortfalls {
  std::set<InvestorId> insolvent;
  std::map<InvestorId, Money> flows;  // as in TreasuryState
};
BOOST_DESCRIBE_STRUCT(OpenShortfalls, (), (insolvent, flows))

enum class LedgerPurpose : std::uint8_t { returns, statements, closing };

struct PeriodRequest {
  std::string_view period;
  LedgerPurpose purpose = LedgerPurpose::statements;
  std::optional<InvestorId> only{};         // if set, only this investor's trades and daily equity are kept
  std::string note{};                       // used when closing the period
  std::uint16_t layout = statement_layout;  // ignored if the period is already closed
};

// Parses a period, and aligns its boundaries with those of adjacent closed periods.
ReportPeriod resolve_period(const AccountBooks& latest_books, std::string_view text);
Zone account_zone(const AccountBooks& latest_books);
const ClosedPeriod* find_closed(const AccountBooks& latest_books, std::string_view label);
ClosePeriod close_command_of(const ReportSource& source, const ClosedPeriod& closed);

// The time at which each entry counts. It never decreases, follows corrections of the clock, and ignores a time in the future.
class BookingClock {
 public:
  BookingClock(Time start, std::vector<ClosedPeriod> periods, std::vector<ClockCorrection> corrections = {})
      : now_(start), periods_(std::move(periods)), corrections_(std::move(corrections)) {}
  Time advance(const Entry& entry);

 private:
  Time now_;
  std::vector<ClosedPeriod> periods_;
  std::vector<ClockCorrection> corrections_;
  std::size_t passed_ = 0;

  BOOST_DESCRIBE_CLASS(BookingClock, (), (), (), (now_))
};

// The statement layout of the closed period that contains `day_end`, or else the newest layout.
std::uint16_t layout_at(std::span<const ClosedPeriod> periods, Time day_end);

struct StateAtClose;

class PeriodLedger {
 public:
  // `latest_books` is the account's books as of the end of its journal. It and `source` outlive the ledger.
  PeriodLedger(const ReportSource& source, const AccountBooks& latest_books, const PeriodRequest& request);
  PeriodLedger(const PeriodLedger&) = delete;
  PeriodLedger& operator=(const PeriodLedger&) = delete;

  std::vector<InvestorId> investors() const;  // ascending
  // Both throw NotFound for an investor who had no account by the end of the period.
  PeriodStatement statement(InvestorId investor) const;
  PeriodReturns returns(InvestorId investor) const;
  PeriodReturns account_returns() const;
  // Whether each day of the period, from the first deposit on, belongs to a closed period.
  bool are_days_closed() const;

  const AccountConfigured& account() const { return books_.account; }
  const PeriodSeal& seal() const { return seal_; }  // has a Merkle root only if the period is closed
  const std::vector<ValuationPrice>& used_bars() const { return used_bars_; }
  Time data_end() const { return data_end_; }  // the time of the last entry or bar, capped at the period's end
  // The held product or currency with the oldest price at the end of the period.
  std::optional<std::pair<std::string, Time>> oldest_price() const;

 private:
  bool is_first_layout() const { return seal_.layout == 1; }
  void start_from_last_close();
  // Caching of the state at a period close (period_cache.cpp). `number` is an index into `closed_periods_`.
  bool resume_from(std::size_t number);
  void cache_close(std::size_t number);
  std::string cache_version(Time until) const;
  StateAtClose state() const;
  void restore(StateAtClose&& state);
  // Caching of the state at the journal's end, for returns since inception. The cache name is empty for any other report.
  std::string running_cache_name() const;
  bool resume_running();
  bool restore_running(const kept_fold::Row& row);
  void cache_running();
  void cache_checkpoint(Time next);
  void save_running(const ReportSlots& slots);
  void read_journal();
  void fold_entry(const Entry& entry);
  void read_later_bookings();
  void share_shortfalls();
  bool cross_boundaries(Time until);
  void value_backdated_flows(Time until);
  void finish();
  Time boundary_after(Time at) const;
  bool is_closed_end(Time at) const;
  void cross_boundary(Time at);  // values all investors at a day, month or period boundary
  Offset horizon_at(Time at) const;
  void apply_accruals_early(Time at);
  void update_prices(Time at, bool essential);
  void add_curve_points(Time at);
  // These apply (fold) journal events to the books. See period_folds.cpp.
  void fold(const Message& event);
  void apply_assessment(const FeesAssessed& assessed);
  void revalue_flows();
  void add_fee_flows();
  void apply_flow(const InvestorLedgerUpdated& flow);
  void apply_shortfall(const ShortfallUpdated& shortfall);
  void apply_change(const LedgerChange& change);
  void add_details(PeriodBook& book, const LedgerChange& change);
  bool collects_details(InvestorId investor) const;
  const PeriodBook& book_of(InvestorId investor) const;
  PeriodReturns returns_since(const PeriodBook& book, const PeriodBound& start, Time from) const;
  void add_positions(PeriodStatement& statement, const PeriodBook& book) const;
  void add_fees(PeriodStatement& statement, const PeriodBook& book) const;

  const ReportSource& source_;
  const AccountBooks& latest_books_;
  PeriodRequest request_;
  const ClosedPeriod* closed_period_;         // null unless the requested period is closed
  std::vector<ClosedPeriod> closed_periods_;  // the closed periods whose bounds and prices apply
  std::map<Time, Offset> read_through_;       // the last entry that each close read, by period end
  Offset last_entry_to_read_;                 // the last journal entry to read
  PeriodSeal seal_;                           // the period's bounds, last journal entry and statement format version (layout)
  Zone zone_;
  Time start_;  // the account's start

  AccountBooks books_;
  ValuationPrices prices_;
  LotLedger lots_;
  LateAmounts late_;
  std::unordered_map<InvestorId, PeriodBook> investors_;
  PeriodBook account_;
  std::map<ProductId, int> open_position_counts_;  // the number of open positions
  OpenShortfalls shortfalls_;
  std::map<InvestorId, Money> held_back_;  // each investor's share of shortfalls at the period's end
  IdempotencyKey import_key_;              // the key of the newest import of opening balances
  CorrectionLog corrections_;
  bool paper_ = false;

  std::size_t settled_ = 0;       // the number of leading periods in `closed_periods_` that need no details
  Time settled_end_{INT64_MIN};   // the end of the last of them
  Time cached_end_;               // the end of the closed period that was fully restored from the cache
  Offset resumed_at_ = 0;         // the entries and bars that the running cache covers
  bool awaits_accruals_ = false;  // a valuation may lack accruals that are still to be booked

  Time now_;
  Time next_boundary_;
  Time year_from_;
  Time priced_at_;
  Time data_end_;
  Offset next_entry_ = 1;
  bool in_period_ = false;                                  // the pass has reached the start of the period
  std::set<std::pair<Offset, std::size_t>> applied_early_;  // events that were folded ahead of their entry
  std::vector<PeriodBook*> assessed_flows_;                 // books whose cash flow had a fee assessed in the current entry
  std::vector<PeriodBook*> fee_recipients_;                 // books that earned a fee in the current entry
  std::vector<ValuationPrice> used_bars_;
};

}  // namespace tally
