// A strategy's account on paper: "paper:NAME". The same entities as a live account and the same simulated venue, on one thread,
// with the signals that the strategy sent and the bars that the venue showed; its positions are capped by nothing but its own
// sizing. Nothing that happens here reaches a live account.
//
// Each product of the strategy is one subscription with the settings' capital, paid in at its first signal. Signals, bars and
// configuration come in the order in which they were recorded. The live account's dividends, funding, splits and settlements are
// booked on the paper positions too, without the broker's amounts. Interest, charges and fees are not.
#pragma once

#include <map>
#include <set>

#include "actors/host/backtest/account_pair.hpp"
#include "actors/rules/tables/lot_ledger.hpp"
#include "node/core/market_view.hpp"
#include "node/config/paper_settings.hpp"
#include "node/views/paper/paper_days.hpp"

namespace tally {

struct PositionHistory;

class PaperAccount {
 public:
  struct Market {
    AccountConfigured account;      // the live one: its currency and unit are paper's, too
    VenueConfigured venue;
    std::optional<VenueModelsConfigured> venue_models;
    std::optional<ShardStarted> venue_started;
    std::map<ProductId, ProductDefined> products;
  };

  struct Closed {
    std::uint64_t number = 0;       // 1, 2, ... of the account
    ProductId product;
    TradeMatch match;
    ClientOrderId opening_order{};
    ClientOrderId closing_order{};
  };
  struct Move {
    Time at;
    SubscriptionId subscription;
    Quantity quantity;
  };
  struct State {
    Money minimum_unit;
    std::map<ProductId, BarObserved> bars;
    std::map<ProductId, ProductDefined> products;
    LotLedger::State lots;
    std::set<ProductId> opened;
    std::uint64_t closings = 0;
    std::int64_t half_spread_ticks = 0;
    Money paid_in, fees;
    std::uint64_t fills = 0, keys = 0;
    std::map<ExecutionId, ClientOrderId> orders{};   // that opened the lots
    std::map<std::uint64_t, std::uint64_t> facts{};  // the newest live facts, each with its number here
    std::map<ProductId, std::vector<Move>> moves{};  // of positions, for the holders of a late fact
    std::vector<PaperDay> days{};
    bool restated = false;                           // one of them, since the last close
  };
  // Where it stands, when what was closed has been taken.
  struct Known {
    VenueId venue;
    std::vector<MarkCaptured> marks;
    std::vector<MidPriceCaptured> tops;
    State state;
    backtest::AccountPair::Known pair;
  };

  PaperAccount(SignalSourceId strategy, const PaperSettings& settings, const Market& market, Time now);
  // Goes on from where another one of the same strategy and settings stood. Throws StoredError where this program's entities are
  // others.
  PaperAccount(SignalSourceId strategy, const PaperSettings& settings, Known known);
  PaperAccount(const PaperAccount&) = delete;
  Known known();

  void define(const ProductDefined& product, Time now);
  void define(const VenueConfigured& venue, Time now);
  void define(const VenueModelsConfigured& models, Time now) { pair_.configure_venue(models, now); }
  void define(const ShardStarted& venue_started, Time now) { pair_.configure_venue(venue_started, now); }
  // Deadlines up to its close, then what the venue does in it.
  void show(const BarObserved& bar);
  void signal(const SignalReceived& signal, Time now);
  void follow(const FactRecorded& live, Time now);

  AccountId account() const { return account_; }
  Money paid_in() const { return state_.paid_in; }
  Money fees() const { return state_.fees; }
  std::uint64_t fills() const { return state_.fills; }
  Money equity() const;             // cash, receivables and positions at the last closes
  // Keeps the close of a day. If a fact has changed earlier ones since the last call, it returns all of those.
  std::vector<PaperDay> close_day(Time end, Money closing_equity);
  // What was closed since this was called last, oldest first.
  std::vector<Closed> take_closed() { return std::exchange(closed_, {}); }

 private:
  PaperAccount(SignalSourceId strategy, const PaperSettings& settings, VenueId venue);
  void take_deadlines(Time before);
  void capture(const Message& input, std::vector<Message>& captured) const { view_.capture(input, captured); }
  void hear(const Entry& entry);
  void book(const Message& event, const LedgerChange& change, Time now);
  void match(const LedgerChange& trade, const ClientOrderId& order);
  void command(Message message, Time now);
  PositionHistory history_of(ProductId product) const;
  void open(ProductId product, Time now);
  IdempotencyKey next_key();

  const AccountId account_;
  const SignalSourceId strategy_;
  const PaperSettings settings_;
  const VenueId venue_;
  MarketView view_;
  State state_;
  LotLedger lots_{LotMatching::round_trips};
  std::vector<Closed> closed_;
  std::uint64_t recorded_fact_ = 0;  // the number that the last fact got
  mutable backtest::AccountPair pair_;      // last: its hooks use the others
};

BOOST_DESCRIBE_STRUCT(PaperAccount::Market, (), (account, venue, venue_models, venue_started, products))
BOOST_DESCRIBE_STRUCT(PaperAccount::State, (),
                      (minimum_unit, bars, products, lots, opened, closings, half_spread_ticks, paid_in, fees, fills, keys, orders,
                       facts, moves, days, restated))
BOOST_DESCRIBE_STRUCT(PaperAccount::Move, (), (at, subscription, quantity))
BOOST_DESCRIBE_STRUCT(PaperAccount::Known, (), (venue, marks, tops, state, pair))

}  // namespace tally
