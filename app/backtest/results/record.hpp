// What a run leaves to look at, folded from its entries as they are appended: matches and trades by strategy, the account's and
// each investor's money, equity at the sampling times, counts of what happened. Money is exact; figures are not.
//
// Memory: open lots, one equity figure a day, and series for the report that never exceed points_max.
#pragma once

#include <boost/unordered/unordered_flat_map.hpp>
#include <functional>
#include <map>
#include <optional>
#include <unordered_map>

#include "app/backtest/results/plan_record.hpp"
#include "market/bars/session_gaps.hpp"
#include "actors/host/backtest/strategy_set.hpp"
#include "actors/rules/tables/exit_reason.hpp"
#include "app/backtest/results/benchmark.hpp"
#include "app/backtest/config/config.hpp"
#include "app/backtest/results/figures.hpp"
#include "app/backtest/results/rolls.hpp"
#include "app/backtest/results/round_trips.hpp"
#include "app/backtest/results/stop_breaches.hpp"
#include "app/backtest/output/thinned.hpp"
#include "market/lots/ledger_changes.hpp"
#include "node/account/denials.hpp"

namespace tally::backtest {

// How often what happened.
struct Happened {
  std::uint64_t bars = 0;
  std::uint64_t rows_without_price = 0;
  std::uint64_t intents = 0;
  std::uint64_t signals = 0;
  std::uint64_t orders = 0;
  std::uint64_t fills = 0;
  std::uint64_t crosses = 0;
  std::uint64_t risk_rejections = 0;
  std::uint64_t venue_rejections = 0;
  std::uint64_t releases = 0;
  std::uint64_t alerts = 0;
  std::uint64_t liquidations = 0;
  std::uint64_t events = 0;
  std::uint64_t facts = 0;
};
BOOST_DESCRIBE_STRUCT(Happened, (),
                      (bars, rows_without_price, intents, signals, orders, fills, crosses, risk_rejections, venue_rejections,
                       releases, alerts, liquidations, events, facts))

struct BookResult {
  Rollup total;
  TradeMeter meter;
};

// Balances besides cash in the account's currency, by currency. The empty name is the account's.
struct OtherBalances {
  std::map<std::string, Money> cash;
  std::map<std::string, Money> owed;  // receivables less payables
};

struct InvestorResult {
  Money deposit;
  Money cash;  // with buffers
  Money fees;
  std::map<ProductId, Quantity> position;
  OtherBalances other{};
  Money income{};  // the sum of the investor's part of Recorder::income()
};

// The first or last fill of a round trip.
struct Marker {
  enum class Kind : std::uint8_t { long_entry, short_entry, exit };
  std::int64_t at = 0;
  double price = 0;
  Kind kind = Kind::exit;
  std::uint64_t trip = 0;  // number within its series, from 0
};

// The markers of every `stride`-th round trip of a series. The stride doubles whenever there are too many to draw.
struct Markers {
  static constexpr std::size_t kept_max = 600;
  std::vector<Marker> kept;
  std::uint64_t trips = 0;
  std::uint64_t stride = 1;

  void add(const Marker& marker);
};

class Recorder {
 public:
  using OnTrade = std::function<void(const Trade&)>;
  using OnSegment = std::function<void(const Trade&, const Segment&)>;
  using OnTrip = RoundTrips::OnClosed;
  // `day`: the trading day of a sample that stands for a day or more.
  using OnEquity = std::function<void(Time, Money equity, Money cash, std::optional<std::int64_t> day)>;

  struct Listeners {
    OnTrade trade;
    OnSegment segment;
    OnTrip trip;
    OnEquity equity;
    Detail detail = Detail::report;
  };

  // The bar that a product's last fill traded in; null where there is none.
  using BarOf = std::function<const BarObserved*(ProductId)>;
  // That bar's bids and asks; null if the data has none.
  using QuotesOf = std::function<const BarQuoted*(ProductId)>;

  // The newest rate of a foreign currency; zero if it has none yet.
  using RateOf = std::function<Price(const std::string& currency)>;

  Recorder(const Config& config, Listeners listeners, BarOf bar_of = {}, QuotesOf quotes_of = {}, RateOf rate_of = {});

  void entry(Symbol shard, const Entry& entry);
  void expect_signal(const SendSignal& signal);  // one that follows from no strategy's intent
  // Equity at that time, at these marks (0 where a product has none yet).
  using Mark = std::function<Price(ProductId)>;
  void sample(Time at, const Mark& mark);
  // From now on, returns and the equity curve exclude deposits and withdrawals. `current` values the account at each of them.
  void begin_plans(Time began, Mark current);
  const std::optional<PlanRecord>& plan() const { return plan_; }
  bool sample_closes(std::span<const BarObserved> bars);  // see EngineHooks::sample_closes
  void add_to_price_curves(const strategy::Closes& closes, Time until);
  // The bars that have closed by `until`, after everything that they led to.
  void pass(const MarketChunk& chunk, const strategy::Closes& closes, Time until);
  // The same bars, for gaps() alone.
  void look_for_gaps(const MarketChunk& chunk, const strategy::Closes& closes, Time until);

  const Happened& happened() const { return happened_; }
  const Rolls& rolls() const { return rolls_; }
  const std::vector<bars::SessionGaps>& gaps() const { return gaps_; }  // by series
  const Denials& denials() const { return denials_; }
  std::vector<TradingStop> stops() const;  // openings that were halted, and what the venue closed by itself
  Happened& happened() { return happened_; }
  std::map<std::pair<std::string, std::string>, BookResult> books() const;  // by strategy and product
  const TradeMeter& trades() const { return trades_; }
  const std::vector<RoundTrip>& heaviest_trips() const { return heaviest_; }  // the largest results first, won or lost
  std::vector<OpenTrip> open_trips() const { return trips_.open_trips(); }
  StopBreaches stop_breaches() const;  // includes open positions
  std::optional<Time> last_fill() const { return last_fill_; }
  // From the first bar's opening until now.
  Conduct conduct(Time began, Time now, const Mark& mark) const;
  std::vector<OpenLot> open_lots() const;  // oldest first
  const std::map<InvestorId, InvestorResult>& investors() const { return investors_; }
  Money initial() const { return initial_; }
  Money cash() const { return cash_; }
  Money fees() const { return fees_; }
  Money turnover() const { return turnover_; }
  // Income and costs other than trading, in the account's currency at the rate of their booking. A cost is negative.
  const std::map<FactKind, Money>& income() const { return income_; }
  Benchmark& benchmark() { return benchmark_; }
  const Benchmark& benchmark() const { return benchmark_; }
  Money in_account(Money amount, std::string_view currency) const;  // at the newest rate
  // Excludes the fees that a manager or a signal provider has earned.
  Money equity(const Mark& mark) const;
  Money worth(const InvestorResult& investor, const Mark& mark) const;

  // None where there was no sample, or equity was not above zero at one.
  std::optional<EquityReport> equity_report() const;
  // The same, but also if equity reached zero. Only its drawdowns and total return are then defined.
  std::optional<EquityReport> drawdown_report() const;
  const std::string& no_statistics() const { return no_statistics_; }  // why

  const Thinned& equity_curve() const { return curve_; }
  const std::vector<Thinned>& price_curves() const { return prices_; }
  const Thinned& drawdown_curve() const { return drawdowns_; }
  const std::vector<Markers>& markers() const { return markers_; }                  // by series
  const std::vector<std::optional<Price>>& first_prices() const { return first_; }  // by series

 private:
  // A strategy's book of a product.
  struct Book {
    Trade trade;                        // the last one: what never changes stays
    TradeBook lots;
    TradeMeter meter;
    RoundTrips::Held* trips = nullptr;  // none without bars
    std::size_t series = 0;             // of its bars
    std::uint64_t trip = 0;             // Marker::trip of its newest round trip
    Quantity position;
    std::uint64_t names = 0;            // its key in books_
    const ProductDefined* product = nullptr;
  };
  struct Held {
    const ProductDefined* product = nullptr;
    bool in_book = false;  // trades in a recorded one
  };
  struct OpenPosition {
    const ProductDefined* product;
    Multiplier multiplier;
    Quantity quantity;
  };
  // A bar that the venue opened before its close.
  struct Opening {
    BarObserved bar;
    std::optional<BarQuoted> quotes;
  };
  // Somebody's part of a product.
  struct Share {
    InvestorResult* investor = nullptr;
    Quantity* position = nullptr;
  };
  template <class Name, class Value>
  using ByName = boost::unordered_flat_map<Name, Value, std::hash<Name>>;
  // Numbers of two names as one.
  template <class A, class B>
  static std::uint64_t pair_of(Id<A> a, Id<B> b) {
    return std::uint64_t{a.symbol().index()} << 32 | b.symbol().index();
  }

  void take_word(const Message& word);
  void take(const FillSplit& split);
  void take(const SubscriptionUpdated& updated);
  void take(const InternalNettingSettled& cross, Time at);
  void take(const VenueFactReported& closed);
  void take(const CashAttributed& fact);
  void take(const PositionsConverted& fact);
  void take(const PositionsSettled& fact);
  void convert_book(SignalSourceId source, const PositionsConverted& fact, const ConvertedRow& sum);
  void post_changes(const Message& event);
  void post_to_account(const LedgerChange& change);
  void post_to_investor(const LedgerChange& change);
  void post_payment(const LedgerChange& change);
  std::vector<Money> market_values(const Mark& mark) const;  // by series
  void post_income(const LedgerChange& change);
  bool counts(const CashRow& row) const;
  double rate_of(const std::string& currency) const;
  Money value_of(Money cash, const OtherBalances& other, std::map<std::string, Money> positions) const;
  Book& book_of(SignalSourceId source, ProductId product, Multiplier multiplier);
  // What a strategy had of something that was traded; its trade is filled in but for its fee.
  Book& traded(SignalSourceId source, ProductId product, const LotFill& part, std::string_view exit_reason, std::string_view order = {});
  std::string_view exit_reason_in(const BatchId& batch, const std::vector<SplitRow>& rows, SignalSourceId source) const;
  void book(Book& book);
  void mark_trade(Book& book, Quantity before);
  void advance_sample_day();
  Money gross_exposure(const Mark& mark) const;
  Money equity_in_currencies(const Mark& mark) const;
  void add_to_statistics(Time at, Money equity);
  void add_to_curves(Time at, Money equity);
  void add_costs(const FillSplit& split);
  // Of that part of a fill; none where they cannot be told.
  void note_opening(const Entry& of_venue);
  std::optional<PriceCosts> costs_of(const FillSplit& split, Quantity quantity) const;
  void weigh(const RoundTrip& trip);
  SignalSourceId source_of(SubscriptionId subscription) const;
  Held& held(ProductId id);
  const ProductDefined& product(ProductId id) const;

  const Config& config_;
  Listeners listeners_;
  BarOf bar_of_;
  QuotesOf quotes_of_;
  ByName<ProductId, Opening> openings_;  // the last of each product
  RateOf rate_of_;
  Symbol account_;
  ByName<SubscriptionId, SignalSourceId> source_of_;
  ByName<ProductId, std::size_t> series_of_;
  std::unordered_map<std::uint64_t, Book> books_;  // by strategy and product
  std::vector<Book*> books_with_trips_;            // by RoundTrip::book
  std::uint64_t booked_ = 0;
  TradeMeter trades_;
  RoundTrips trips_;
  Rolls rolls_;
  std::vector<RoundTrip> heaviest_;
  std::vector<std::optional<Price>> first_;  // by series, the first bar's opening price
  std::vector<bars::SessionGaps> gaps_;
  ExposureMeter exposure_;
  Money spread_, slippage_;
  bool costs_known_ = true;
  std::optional<Time> last_fill_;
  std::map<InvestorId, InvestorResult> investors_;
  boost::unordered_flat_map<std::uint64_t, Share> shares_;  // by investor and product
  ByName<ProductId, Held> held_;
  std::vector<OpenPosition> open_;  // of the whole account; every equity sample values them
  Money initial_, cash_, fees_, turnover_;
  OtherBalances other_;
  std::map<FactKind, Money> income_;
  Benchmark benchmark_;
  std::optional<EquityRecord> equity_;
  std::string no_statistics_ = "no bars were processed";
  Thinned curve_;
  std::vector<Thinned> prices_;
  std::vector<Markers> markers_;
  Thinned drawdowns_;
  double peak_equity_ = 0;
  std::optional<std::int64_t> sample_day_;
  boost::unordered_flat_map<std::uint64_t, double> stop_ratios_;  // of the newest entry signal, by strategy and product
  StopBreaches stop_breaches_;                                    // of closed round trips
  ExitReasons exit_reasons_;
  boost::unordered_flat_map<std::uint64_t, Price> stop_levels_;  // of the newest stop order, by strategy and product
  Happened happened_;
  Denials denials_;
  std::optional<PlanRecord> plan_;
  Mark current_price_;
  struct Liquidation {
    Time at;
    Money left;        // of the account's equity
    std::string what;  // was closed, and at which prices
  };
  std::vector<Liquidation> liquidations_;
};

}  // namespace tally::backtest
