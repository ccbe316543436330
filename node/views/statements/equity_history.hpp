// Equity and time-weighted return over time, of each investor, each signal source and the account. It follows the journal
// incrementally, with the books, prices and return formula of period statements. Its memory depends on the investors and the
// months, not on the length of the journal.
//
// A late booking or a reversal restates the past returns. Past equity stays as it was booked.
//
// One thread at a time.
#pragma once

#include <atomic>

#include "node/views/statements/equity_samples.hpp"
#include "node/views/statements/period_ledger.hpp"
#include "node/views/statements/accrual_window.hpp"
#include "node/views/trade_log.hpp"

namespace tally {

struct EquityChartPoint {
  Time at;
  Money equity;
  Money net_deposits;
  std::optional<Ratio> time_weighted;  // since the first point; none: equity was negative
  std::optional<Ratio> benchmark;      // the product's price return since the first point that has its price
};
BOOST_DESCRIBE_STRUCT(EquityChartPoint, (), (at, equity, net_deposits, time_weighted, benchmark))

// The maximum drawdown of the time-weighted return, <= 0. None without points.
std::optional<Ratio> drawdown_of_returns(const std::vector<EquityChartPoint>& points);

struct EquityQuery {
  std::optional<InvestorId> investor{};  // none: the whole account
  std::optional<Time> from{};
  std::optional<Time> to{};
  std::optional<ProductId> benchmark{};
  std::optional<SignalSourceId> source{};  // instead of an investor
};

struct PeriodPerformance {
  std::string period;                    // "all", a month or a day, in the account's time zone
  std::optional<Ratio> time_weighted{};  // none: nothing was invested, or equity was negative
  std::optional<Money> profit{};         // as booked. None for a source, because its provider must not see the capital
};
BOOST_DESCRIBE_STRUCT(PeriodPerformance, (), (period, time_weighted, profit))

struct PerformanceReport {
  std::optional<Time> at{};  // the valuation time, or none if there is no history yet
  std::optional<Time> since{};
  PeriodPerformance total{"all"};
  std::optional<PeriodPerformance> today{};  // the day that contains `at`, or ends with it
  std::vector<PeriodPerformance> months{};   // oldest first
};
BOOST_DESCRIBE_STRUCT(PerformanceReport, (), (at, since, total, today, months))

struct InvestorReturn {
  InvestorId investor;
  std::optional<Ratio> time_weighted;  // since inception
};
BOOST_DESCRIBE_STRUCT(InvestorReturn, (), (investor, time_weighted))

struct SourceReturn {
  static constexpr std::size_t curve_points_max = 40;

  SignalSourceId source;
  std::optional<Ratio> time_weighted{};  // since inception
  std::optional<Ratio> max_drawdown{};   // <= 0
  std::vector<Ratio> curve{};            // the return at even intervals, oldest first
};
BOOST_DESCRIBE_STRUCT(SourceReturn, (), (source, time_weighted, max_drawdown, curve))

class EquityHistory {
 public:
  static constexpr std::size_t open_flows_max = 256;  // cash flows per book that a late booking can still restate

  EquityHistory();
  EquityHistory(const EquityHistory&) = delete;
  EquityHistory& operator=(const EquityHistory&) = delete;

  // Reads the entries and bars that are new. If it throws or is cancelled, the next call continues from there.
  // The first call starts from the journal's cache, and updates it.
  void follow(const ReportSource& source, const std::atomic<bool>& cancelled);
  // Whether this history must be rebuilt, because the journal was restored, its clock was corrected or a cash flow was backdated.
  bool is_outdated(const ReportSource& source);

  // Oldest first, beginning with the last point at or before `from`. Amounts are rounded to the currency's minimum unit.
  std::vector<EquityChartPoint> points(const EquityQuery& query) const;
  // These three use the last valuation at or before `to`. A closed month keeps the return of its statement.
  PerformanceReport performance(const EquityQuery& query) const;
  std::vector<InvestorReturn> investor_returns(std::optional<Time> to) const;
  std::vector<SourceReturn> source_returns(std::optional<Time> to) const;
  // The return of these investors together: between two samples, each counts with their equity at the first (a composite).
  std::optional<Ratio> composite_return(const std::vector<InvestorId>& investors, std::optional<Time> to) const;
  bool knows(const EquityQuery& query) const { return index_of(query).has_value(); }
  const AccountBooks& books() const { return books_; }
  const TradeLog& trades() const { return trades_; }
  // The newest version of each strategy.
  const std::map<SignalSourceId, StrategyVersionAdopted>& strategies() const { return strategies_; }

 private:
  struct Book {
    PeriodBook period;  // keeps only its newest flows, which a late booking may still change
    GrowthChain chain;  // the compounded growth over the older flows
    Money net_deposits;
    CashFlow first_flow;
    std::vector<double> first_prices;  // the first few products' prices at the first deposit, as a base for benchmarks
    std::map<std::string, PeriodPerformance> closed_months;
    BOOST_DESCRIBE_CLASS(Book, (), (period, chain, net_deposits, first_flow, first_prices, closed_months), (), ())
  };
  struct Follower {
    InvestorId investor;
    std::size_t book = 0;  // index of its source's book
    Quantity position{};
    Time entered_at{};  // the most recent entry
    Time exited_at{};
    BOOST_DESCRIBE_CLASS(Follower, (), (investor, book, position, entered_at, exited_at), (), ())
  };

  // The index of the queried account, investor or source in EquitySample::books.
  std::optional<std::size_t> index_of(const EquityQuery& query) const;
  const EquitySample* last_sample(std::optional<Time> to) const;
  void apply_day_end_accrual(const Message& event);
  void add_last_fill(const LedgerChange& fill, EquitySample& day_end);
  void close_month(const PeriodSeal& seal);
  void resume(const ReportSource& source);  // these two are in equity_cache.cpp
  void save(const ReportSource& source, const ReportSlots& slots) const;

  // In source_books.cpp. The ledger changes of an event come before the event itself.
  void apply_source_change(const LedgerChange& change, Multiplier multiplier, std::span<const LateGain> gains);
  void update_source_books(const Message& event);
  void move_capital(InvestorId investor, SubscriptionId subscription, Money amount);

  void fold(const Entry& entry);
  void sample_until(Time at);
  void fold(const Message& event);
  void apply_change(const LedgerChange& change);
  void add_flow(Book& book, const InvestorLedgerUpdated& flow);
  void add_to_net_deposits(Book& book, Money amount) const;
  void compact_old_flows(Book& book) const;
  void open_book();
  void subscribe_to_restatements(std::size_t index);
  void restate_samples(std::size_t index, const EarningTime& earned, const ValueAt& change);
  void restate_growth(std::size_t index, Time since);
  Book& book_of(InvestorId investor);
  void follow_bars(BarTape* tape);
  void update_prices(ValuationPrices& prices, Time at) const;
  std::vector<double> product_prices(const ValuationPrices& prices, std::size_t count_max) const;
  EquitySample sample(ValuationPrices& prices, Time at) const;

  AccountBooks books_;
  ValuationPrices prices_;  // as of the last entry
  LotLedger lots_;
  LateAmounts late_;
  TradeLog trades_;
  std::vector<AccrualWindow> accruing_;
  BookingClock clock_{{}, {}};
  ClockHistory clock_history_;
  ValueDates value_dates_;
  std::vector<ClosedPeriod> closed_periods_;  // as of the first call to follow()
  Offset clock_read_ = 0;
  std::deque<Book> all_;  // index 0 is the whole account
  std::unordered_map<InvestorId, std::size_t> book_index_;
  std::map<SignalSourceId, std::size_t> source_index_;
  std::unordered_map<SubscriptionId, Follower> followers_;
  std::map<std::size_t, Money> source_flows_;  // capital flows of the current event, by book
  std::vector<ProductId> products_;
  std::vector<Book*> assessed_flows_;     // books whose cash flow had a fee assessed in the current entry
  std::vector<Book*> fee_recipients_;     // books that earned a fee in the current entry
  std::map<std::size_t, Time> restated_;  // the books that the current entry restated, and from when
  std::map<SignalSourceId, StrategyVersionAdopted> strategies_;

  Time now_;         // the time of the last entry, or zero until the account has a clock
  Time started_at_;  // the first nonzero `now_`
  Time newest_;      // the latest time in the journal or the bars
  EquitySamples samples_;
  // Prices from bars after the last entry. Their samples are provisional, because an entry with an earlier time may still arrive.
  std::optional<ValuationPrices> provisional_prices_;
  Time sampled_through_;
  std::optional<EquitySample> latest_;

  // The cache stores these members, and the states of prices_, lots_ and late_.
  BOOST_DESCRIBE_CLASS(EquityHistory, (), (), (),
                       (books_, accruing_, clock_, all_, book_index_, source_index_, followers_, products_, strategies_, now_,
                        started_at_, samples_, sampled_through_, trades_))
};

}  // namespace tally
