// A backtest's order of events, over the entities and the topology that live trading uses. Pure: bars come in, entries go out.
//
// Events are processed in time order. Timers, recorded book messages and order arrivals are taken at their own time, at the
// prices of the bars that have closed by then. When bars close:
//   1. the venue matches its orders in these bars, in order of arrival, and each fill is fully processed
//   2. the venue liquidates the account if equity got too low on the way through the bars' highs and lows
//   3. timers and book messages of this very time are taken
//   4. entities that watch a price are notified of the closes
//   5. the strategies are evaluated in their order, and each intent becomes a signal that is fully processed
//   6. roles that trade contracts take their next steps
//   7. scheduled inputs of this very time are taken, such as dividends, splits and signals from a file
// If several sources signal in a product in steps 5 and 7, its batch forms after the last of them.
// For a same-open group, a cross, a plan's command and an entry that waits for its quote, step 1 begins at the bars' open (time_step.hpp).
// Bars that nothing waits for are skipped: the venue sees only bars of products with open orders, and the account only prices
// that leave its entities' bounds. That changes no event of any entity, only which bars the venue's journal holds.
//
// Invariants: the chunk size changes no entry, and the same bars and settings give the same entries.
#pragma once

#include <map>

#include "actors/host/backtest/account_pair.hpp"
#include "actors/host/backtest/newest_bars.hpp"
#include "actors/host/backtest/strategy_set.hpp"

namespace tally::backtest {

// A strategy's shard: its versions and intents, an entry each.
Symbol strategies_shard();

// Messages of the real market in order of time: DepthSnapshot, DepthUpdate, TradeTick, QuoteTick.
struct RecordedMarket {
  std::function<std::optional<Time>()> next;  // when the next one was said; none after the last
  std::function<Message()> take;
};

// Roles whose orders go to a contract of what they are bound to. All or none of it is there.
struct ContractHooks {
  std::function<bool(const StrategyIntent&)> take;  // an intent that was recorded; true: no signal follows from it here
  std::function<void(Time)> go_on;                  // does what can be done now
  std::function<bool()> waits;                      // for the next moment: a price, or subscribers that are not flat
  std::function<std::optional<Time>()> next_look;   // a time at which something must be decided
  std::function<void(Time)> look;                   // then
};

using SignalSenders = std::set<std::pair<ProductId, SignalSourceId>>;

// Inputs that are known before the run, in time order. One is taken only if a later bar follows it.
struct ScheduledInputs {
  std::function<std::optional<Time>()> next;  // none after the last
  std::function<void(Time)> take;             // all that are due by then
  std::function<SignalSenders(Time)> signals{};  // among those; may be empty
};

// A broker's terms for one product. Entries are then capped by their cash, at the price of the bar's open.
struct BrokerTerms {
  std::optional<Ratio> fee_rate{};  // none: the broker does not report it
  bool has_quotes = true;
  bool has_sessions = false;  // the market closes
  Price half_spread{};        // by which the ask exceeds the bar's price
};

// For a run in which no risk limit depends on prices, and every input that may trade carries all prices.
struct WithheldPrices {
  DeterministicHost::Watch risk_watch;  // replaces the risk authority's
  // Whether an input gets no prices. `bars` counts those that have closed, and is empty while the next ones are open.
  std::function<bool(const Message& input, std::optional<std::uint64_t> bars)> needs_none;
  std::string last_timer;  // the run ends by recording the prices that this timer of the risk authority would get
};

struct EngineHooks {
  AccountPair::Capture capture;                  // the prices beside an input, of what was shown last
  std::function<void(const BarObserved&)> show;  // what prices are from here on
  AccountPair::Sink sink;                        // every entry of all three shards
  std::function<void(Time)> sample;              // the end of each sampling interval that had a bar; may be empty
  std::function<bool()> stop;                    // asked between cascades: true ends the run there
  RecordedMarket market;                         // may be empty
  std::string price_source = "bars";             // as the captured prices name it
  std::optional<Ratio> liquidation{};            // the share of its positions' worth that equity must keep; none: whatever comes
  std::function<void(Time)> liquidated{};        // when the venue has closed what could no longer be paid for; may be empty
  ContractHooks contracts{};                     // may be empty
  fast_path::FastPath::OnFill fill{};                  // of what goes the usual way, for which `sink` hears no entry; empty: it hears all
  fast_path::Keeper keeper{};                     // where these entries are kept all the same; may be empty
  ScheduledInputs scheduled{};    // may be empty
  AccountPair::RateOf rate_of{};  // empty if all products are in the account's currency
  std::function<std::optional<EntryWindow>(const StrategyIntent&)> entry_window{};  // of its signal; may be empty
  std::function<void(ProductId, Time)> before_signal{};                             // may be empty
  // Like `capture`, but limited to these products. If it is set, idle products are skipped (active_products.hpp).
  std::function<void(const Message&, const std::vector<ProductId>&, std::vector<Message>&)> capture_only{};
  std::function<BrokerTerms(ProductId)> broker_terms{};  // may be empty. If it is set, the fast path is not used
  // Like `sample` at each close of these bars of the only product, during which the account does not change. May be empty.
  // If it returns false, it has taken no sample.
  std::function<bool(std::span<const BarObserved>)> sample_closes{};
  std::optional<WithheldPrices> withheld{};
};

class Engine {
 public:
  // `products` in the order of series. `sample_every_ns`: 0 samples nothing.
  Engine(Symbol account, Symbol venue, std::vector<ProductId> products, std::int64_t sample_every_ns, EngineHooks hooks);

  AccountPair& pair() { return pair_; }
  const StrategySet& strategies() const { return strategies_; }

  // Before the first bar: records its version.
  void add(Strategy strategy, const StrategyVersionAdopted& version, const std::vector<std::uint32_t>& series_of_role,
           Time now, BarCombiner combine = {});

  // A fact about the strategies, of the stream of one of them.
  void note(SignalSourceId strategy, Message fact, Time at) {
    record({EntityKind::strategy, strategy.symbol()}, std::move(fact), at);
  }

  // False where it was stopped; the cascade under way has run to its end.
  bool take(const MarketChunk& chunk);
  // For a scheduled input: opens the next bars of the chunk that is being taken, so that its orders are sized and filled at
  // their opening prices. The caller must have current prices shown for all other products.
  void open_for_command(const MarketChunk& chunk);
  // These two enclose the signals of one instant, so that those in the same product are netted.
  void await_signals(const SignalSenders& senders);
  void release_signals();
  // Takes the last sample, and records the last prices if they were withheld.
  void finish();

  Time now() const { return now_; }                       // the last moment that was begun
  std::uint64_t bars() const { return bars_; }            // passed
  const BarObserved* last_bar(std::size_t series) const { return newest_.of(series); }  // null before the first
  // The number of series if it has none.
  std::size_t series_of(ProductId product) const {
    const std::uint32_t number = series_of_.value_or_default(product.symbol());
    return number != 0 ? number - 1 : products_.size();
  }
  const BarQuoted* last_quotes(ProductId product) const { return newest_.quotes_of(series_of(product)); }  // of its last bar

 private:
  // An event that has a time of its own.
  struct Timed {
    enum class Kind : std::uint8_t { none, deadline, market, roll_check };
    Kind kind;
    Time at;

    explicit operator bool() const { return kind != Kind::none; }
  };

  bool run_to(const MarketChunk& chunk, Time to);
  Timed next_timed(Time to) const;  // Kind::none at `to` if there is no event by then
  void take(const Timed& timed);
  bool open_bars(const MarketChunk& chunk, Time before);
  void close_bars(const MarketChunk& chunk, bool trades);
  void pass(const MarketChunk& chunk, Time to);  // bars that closed no later
  std::optional<Time> next_reached(const MarketChunk& chunk, Time to);
  std::size_t first_awaited(const MarketChunk& chunk, std::size_t from, Time to);
  void pass_quiet_days(const MarketChunk& chunk, Time before);
  void sample_at(Time at);
  void record_last_prices();
  void end_sampling_interval(const MarketChunk& chunk);
  bool gather_signals(Time moment);
  void act_on(StrategyIntent& intent);
  void capture(const Message& input, std::vector<Message>& captured);
  QuoteCaptured quote_of(ProductId product) const;
  bool opens_for_entries(const MarketChunk& chunk, const Timed& next) const;
  void show_newest(std::size_t series);
  void recall(std::span<const BarObserved> bars, const Message& input, std::vector<Message>& captured);
  void record(const EntityRef& stream, Message message, Time at);
  void append(const EntityRef& stream, Time at);

  std::vector<ProductId> products_;
  std::int64_t sample_every_;
  EngineHooks hooks_;
  NewestBars newest_;
  ProductId priced_last_;    // no product has a newer price
  std::vector<char> shown_;  // by series: whether its newest bar was
  std::vector<std::uint64_t> found_;  // by series: NewestBars::changes when its newest bar was
  BySymbol<std::uint32_t> series_of_;  // the series plus one; 0: none
  struct Awaited {
    PriceWatches::Quiet quiet;               // prices between which nobody waits
    PriceWatches::Quiet solvent;             // for highs and lows
    std::uint64_t as_of = ~std::uint64_t{};  // PriceWatches::changes()
  };
  std::vector<Awaited> awaited_;             // by series
  std::size_t looked_ = 0;   // bars of the chunk whose prices were quiet, or told
  std::uint64_t looked_as_of_ = 0;  // PriceWatches::changes()
  AccountPair pair_;
  StrategySet strategies_;
  std::size_t at_ = 0;  // bars of the chunk that are past
  std::uint64_t bars_ = 0;
  Time now_;
  bool opened_ = false;  // the next bars are open
  std::map<ProductId, Price> opens_;  // of these bars, if there are broker terms
  std::set<ProductId> gathering_;     // whose netting books await signals
  Time next_sample_;
  bool to_sample_ = false;                                      // a bar came since the last sample
  Offset offset_ = 0;                                           // of the strategies' shard
  std::vector<std::pair<EntityRef, std::uint64_t>> sequences_;  // of its streams
  Entry entry_;  // of one event, whose memory serves the next one
  std::vector<const BarObserved*> closing_;  // the bars that close now
};

}  // namespace tally::backtest
