// Equity and time-weighted return over time, of each investor and of the account. It follows the journal incrementally, with the
// books, prices and return formula of period statements. Its memory depends on the investors, not on the length of the journal.
//
// A late booking or a reversal restates the past returns. Past equity stays as it was booked.
//
// One thread at a time.
#pragma once

#include <atomic>

#include "node/statements/equity_samples.hpp"
#include "node/statements/period_ledger.hpp"

namespace tally {

struct EquityChartPoint {
  Time at;
  Money equity;
  Money net_deposits;
  std::optional<Ratio> time_weighted;  // since the first point; none: equity was negative
  std::optional<Ratio> benchmark;      // the product's price return since the first point that has its price
};
BOOST_DESCRIBE_STRUCT(EquityChartPoint, (), (at, equity, net_deposits, time_weighted, benchmark))

struct EquityQuery {
  std::optional<InvestorId> investor{};  // none: the whole account
  std::optional<Time> from{};
  std::optional<Time> to{};
  std::optional<ProductId> benchmark{};
};

class EquityHistory {
 public:
  EquityHistory();
  EquityHistory(const EquityHistory&) = delete;
  EquityHistory& operator=(const EquityHistory&) = delete;

  // Reads the entries and bars that are new. If it throws or is cancelled, the next call continues from there.
  void follow(const ReportSource& source, const std::atomic<bool>& cancelled);

  // Oldest first, beginning with the last point at or before `from`. Amounts are rounded to the currency's minimum unit.
  std::vector<EquityChartPoint> points(const EquityQuery& query) const;
  const AccountBooks& books() const { return books_; }
  // The newest version of each strategy.
  const std::map<SignalSourceId, StrategyVersionAdopted>& strategies() const { return strategies_; }

 private:
  struct Book {
    PeriodBook period;  // keeps only its newest flows, which a late booking may still change
    GrowthChain chain;  // of the flows before those
    Money net_deposits;
    CashFlow first_flow;
    std::vector<double> first_prices;  // of the first few products, which start a benchmark at the first deposit
  };

  void fold(const Entry& entry);
  void fold(const Message& event);
  void fold_change(const LedgerChange& change);
  void add_flow(Book& book, const InvestorLedgerUpdated& flow);
  void close_flows(Book& book) const;
  void open_book();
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
  BookingClock clock_{{}, {}};
  std::deque<Book> all_;  // the account's is the first
  std::unordered_map<InvestorId, std::size_t> book_index_;
  std::vector<ProductId> products_;
  std::vector<Book*> assessed_flows_;     // in the present entry
  std::map<std::size_t, Time> restated_;  // the books that it has restated, and since when
  std::map<SignalSourceId, StrategyVersionAdopted> strategies_;

  Time now_;         // of the last entry; zero until the account has a clock
  Time started_at_;  // the first such time
  Time newest_;      // of the journal and the bars
  EquitySamples samples_;
  // Bars go on after the last entry. Their samples are provisional, because an entry of an earlier time may still arrive.
  std::optional<ValuationPrices> later_prices_;
  Time sampled_through_;
  std::optional<EquitySample> latest_;
};

}  // namespace tally
