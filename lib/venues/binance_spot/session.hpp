// Protocol state machine for one Binance spot account. It schedules requests and handles responses and account events. It has no
// socket, clock, thread or random source: timestamped input goes in, and I/O commands come out through take_actions(). All calls
// come from one thread, on which it also calls the BrokerDesk. It holds no lock.
//
// On connect, it synchronizes the clock and sends session.logon and userDataStream.subscribe. It then queries every open order,
// because Binance does not replay missed events.
//
// For reconciliation (VenueStateRequested), it takes a snapshot of the account. It reads the open orders and new trades, then the
// balances, then the trades again. The last two steps repeat until no trade has happened between them.
//
// Binance cannot safely replace an order in one step. A change cancels it, waits for all its trades, and places the remainder
// under a new id (`ID_2`).
#pragma once

#include <deque>

#include "venues/binance_spot/instrument.hpp"
#include "venues/binance_spot/links.hpp"
#include "venues/binance_spot/orders.hpp"
#include "venues/binance_spot/weight_limiter.hpp"
#include "venues/binance_spot/requests.hpp"
#include "venues/doubtful_fills.hpp"
#include "venues/manual_trade_guard.hpp"

namespace tally::binance_spot {

class Session : public ProtocolHandler {
 public:
  Session(const BinanceSettings& settings, ApiKey key, BrokerDesk& desk, std::uint64_t seed);

  // ---- commands from the account ----
  void start(Time now);
  void place(const OrderCommanded& order, Time now);
  void cancel(const OrderCancelCommanded& cancel, const DeskOrder& order, Time now);
  void change(const OrderChangeCommanded& change, const DeskOrder& order, Time now);
  void proceed(const PlacementDecided& decided, Time now);
  void restore(Time now);  // tracks the orders that the desk restored from the account's journal
  void ask(const VenueStateRequested& query, Time now);

  // Receives each product's fee rate, or none if the venue does not report it. Set it before start().
  std::function<void(ProductId, std::optional<Ratio>)> on_fee_rate;

  // ---- socket events ----
  void tick(Time now) override;
  void opened(unsigned link, Time now) override;
  void heard(unsigned link, Time now) override { links_.on_frame(link, now); }
  void text(unsigned link, std::string_view payload, Time now) override;
  void lost(unsigned link, const std::string& why, Time now) override;
  void fetched(std::uint64_t id, const HttpAnswer& answer, Time now) override;
  std::vector<Action> take_actions() override { return std::exchange(actions_, {}); }

 private:
  enum class Purpose : std::uint8_t {
    clock,
    handshake_clock,
    logon,
    subscribe,
    instrument,
    place,
    cancel,
    order_status,
    trades_of_order,
    order_of_trade,  // identifies the order behind an unknown trade
    open_orders,
    trades,
    balances,
    commission,
    absence_trades,  // these two check for a fill of an order that the venue does not list
    absence_balances
  };
  struct Query {
    Purpose purpose = Purpose::clock;
    Request request{};
    std::size_t market = 0;
    std::string client_id{};
    std::int64_t venue_id = 0;  // the venue's order ID
    bool for_snapshot = false;
    unsigned tries = 0;
    unsigned link = 0;  // the WebSocket connection, or 0 for REST
    Time not_before{};
    Time sent_at{}, timeout_at{};
    Time deadline{};  // latest time to send an order, if the journal specifies one
  };
  struct Trades {  // trade tracking for one market
    std::set<std::int64_t> reported;
    // Trade ID at which the next query starts. All earlier trades are reported. Empty until a starting point is known.
    std::optional<std::int64_t> next_query_id;
    std::map<std::int64_t, std::vector<TradeSeen>> unidentified;  // trades of unidentified orders, by venue order ID
  };
  enum class Stage : std::uint8_t { orders, balances, late_trades };
  struct AccountSnapshot {
    VenueStateRequested query;
    Time timeout_at;
    Stage stage = Stage::orders;
    std::size_t pending_queries = 0;
    bool failed = false;
    std::uint64_t trades_seen_before = 0;
    std::vector<OrderSeen> external_orders;
    std::vector<Balance> balances;
  };

  Stamp stamp(Time now) const { return {now.ns / ns_per_ms + clock_ahead_ms_, settings_.rules.recv_window_ms}; }
  std::optional<std::size_t> market_of(const std::string& symbol) const;
  std::optional<std::size_t> market_of(ProductId product) const;

  // enqueue() is for queries, which wait for the rate limiter. Handshakes, orders and cancels are sent immediately.
  void enqueue(Query query);
  void send_now(Query query, unsigned link, Time now);
  void write(Query query, unsigned link, std::string text, std::uint64_t id, Time now);
  void send_queued(Time now);
  void expire_requests(Time now);

  void handle_reply(const Query& query, Reply reply, Time now);
  void handle_success(const Query& query, const Reply& reply, Time now);
  void handle_failure(const Query& query, const Reply& reply, Time now);
  void continue_handshake(const Query& query, const Reply& reply, Time now);
  void set_clock(const Query& query, const Reply& reply, Time now);
  void handle_instrument(const Query& query, const Reply& reply, Time now);
  void handle_order_error(const Query& query, const Reply& reply, Time now);

  void handle_order_event(const OrderEvent& event, Time now);
  void report_external_order(const OrderEvent& event, std::size_t market, Time now);
  void report_trade(const TradeSeen& trade, const std::string& client_id, Time now, OrderEffects& output);
  void dispatch(OrderEffects output, Time now);
  void dispatch(const Step& step, Time now);
  void send_order(const Step& step, Query query, Time now);
  std::optional<std::string> exit_refusal(const OrderCommanded& order, Time now);
  void report_to_account(std::vector<Message> reports);
  void report_connection(const std::string& why);

  // Whether the venue has reported that the symbol does not exist.
  bool is_unlisted_symbol(std::size_t market) const { return instruments_[market] && markets_[market].base.empty(); }
  void begin_snapshot(Time now);
  void continue_snapshot(Time now);
  void query_trades(std::size_t market, bool for_snapshot);
  void handle_trades(const Query& query, const Reply& reply, Time now);
  void handle_order_of_trade(const Query& query, const OrderSeen& order, Time now);
  void handle_absence_check(const Query& query, const Reply& reply, Time now);
  Quantity position_in(const std::vector<Balance>& balances, std::size_t market) const;
  void finish_snapshot(bool complete, Time now);
  void load_recorded_trades(Time now);

  BinanceSettings settings_;
  ApiKey key_;
  BrokerDesk& desk_;
  AccountId account_;
  Links links_;
  WeightLimiter limiter_;
  Orders orders_;
  std::vector<Market> markets_;
  std::vector<std::optional<InstrumentReported>> instruments_;
  std::vector<Trades> trades_;
  std::int64_t clock_ahead_ms_ = 0;  // the venue's clock minus ours
  std::int64_t clock_error_ms_ = 0;  // half the round trip of that measurement
  Time clock_at_, instruments_at_;
  std::uint64_t last_request_id_ = 0;
  std::map<std::uint64_t, Query> in_flight_;
  std::deque<Query> waiting_;
  std::deque<VenueStateRequested> state_requests_;
  std::optional<AccountSnapshot> snapshot_;
  std::uint64_t trades_seen_ = 0;  // counts newly seen trades, so that a snapshot can detect concurrent trading
  bool connected_ = false;
  bool may_lack_trades_ = true;  // from a gap in the account events until the next complete snapshot
  ManualTradeGuard manual_trades_;
  std::string key_error_;  // the last API key error, to avoid repeating its alert
  std::vector<Action> actions_;
};

}  // namespace tally::binance_spot
