// An account at Binance spot: what is said on which connection, what each answer and event leads to, and when the venue is asked.
// No socket, no clock, no thread, no randomness of its own: what came goes in with its time, what to do comes out by
// take_actions(). All calls come from one thread; it speaks to the desk from there and holds no lock.
//
//   connect: clock -> session.logon -> userDataStream.subscribe; then every open order is looked at, since events are not
//   replayed a question about the account (VenueStateRequested):
//     open orders, and trades since the last question -> balances -> trades again, until none fell between -> the answer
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

class Session : public Speaker {
 public:
  Session(const BinanceSettings& settings, ApiKey key, BrokerDesk& desk, std::uint64_t seed);

  // ---- what the account wants ----
  void start(Time now);
  void place(const OrderCommanded& order, Time now);
  void cancel(const OrderCancelCommanded& cancel, const DeskOrder& order, Time now);
  void change(const OrderChangeCommanded& change, const DeskOrder& order, Time now);
  void proceed(const PlacementDecided& decided, Time now);
  void restore(Time now);  // adopts what the desk has taken from an extract
  void ask(const VenueStateRequested& question, Time now);

  // Receives each product's fee rate, or none if the venue does not report it. Set it before start().
  std::function<void(ProductId, std::optional<Ratio>)> on_fee_rate;

  // ---- what the sockets say ----
  void tick(Time now) override;
  void opened(unsigned link, Time now) override;
  void heard(unsigned link, Time now) override { links_.heard(link, now); }
  void text(unsigned link, std::string_view frame, Time now) override;
  void lost(unsigned link, const std::string& why, Time now) override;
  void fetched(std::uint64_t id, const HttpAnswer& answer, Time now) override;
  std::vector<Action> take_actions() override { return std::exchange(actions_, {}); }

 private:
  enum class About : std::uint8_t {
    clock,
    greeting_clock,
    logon,
    subscribe,
    instrument,
    place,
    cancel,
    look,
    trades_of_order,
    owner,
    open_orders,
    trades,
    balances,
    commission,
    absence_trades,
    absence_balances
  };
  struct Question {
    About about = About::clock;
    Request request{};
    std::size_t market = 0;
    std::string name{};       // the order's
    std::int64_t number = 0;  // the order's, the venue's word
    bool of_survey = false;
    unsigned tries = 0;
    unsigned link = 0;  // 0: REST
    Time from{};        // not before
    Time asked_at{}, until{};
    Time deadline{};  // of an order, if the journal has fixed one
  };
  struct Trades {  // of one market
    std::set<std::int64_t> said;
    std::optional<std::int64_t> from;                          // those before it are all said; none: nobody knows where to begin
    std::map<std::int64_t, std::vector<TradeSeen>> ownerless;  // by the order's number
  };
  enum class Stage : std::uint8_t { orders, balances, late_trades };
  struct Survey {
    VenueStateRequested question;
    Time until;
    Stage stage = Stage::orders;
    std::size_t open = 0;  // questions without an answer
    bool failed = false;
    std::uint64_t news_before = 0;
    std::vector<OrderSeen> strangers;
    std::vector<Balance> balances;
  };

  Stamp stamp(Time now) const { return {now.ns / ns_per_ms + clock_ahead_ms_, settings_.rules.recv_window_ms}; }
  std::optional<std::size_t> market_of(const std::string& symbol) const;
  std::optional<std::size_t> market_of(ProductId product) const;

  // Questions wait for their turn; greetings, orders and cancels do not.
  void want(Question question);
  void put(Question question, unsigned link, Time now);
  void write(Question question, unsigned link, std::string text, std::uint64_t id, Time now);
  void flush(Time now);
  void time_out(Time now);

  void take(const Question& question, Reply reply, Time now);
  void take_good(const Question& question, const Reply& reply, Time now);
  void take_bad(const Question& question, const Reply& reply, Time now);
  void greet(const Question& question, const Reply& reply, Time now);
  void set_clock(const Question& question, const Reply& reply, Time now);
  void take_instrument(const Question& question, const Reply& reply, Time now);
  void take_refused_order(const Question& question, const Reply& reply, Time now);

  void event(const OrderEvent& event, Time now);
  void stranger(const OrderEvent& event, std::size_t market, Time now);
  void trade(const TradeSeen& trade, const std::string& name, Time now, Told& told);
  void carry_out(Told told, Time now);
  void carry_out(const Step& step, Time now);
  void send_order(const Step& step, Question question, Time now);
  std::optional<std::string> exit_refusal(const OrderCommanded& order, Time now);
  void say(std::vector<Message> reports);
  void tell_connected(const std::string& why);

  // The venue has said that there is no such symbol.
  bool is_unknown(std::size_t market) const { return instruments_[market] && markets_[market].base.empty(); }
  void begin_survey(Time now);
  void go_on_with_survey(Time now);
  void ask_trades(std::size_t market, bool of_survey);
  void take_trades(const Question& question, const Reply& reply, Time now);
  void take_owner(const Question& question, const OrderSeen& order, Time now);
  void take_absence_check(const Question& question, const Reply& reply, Time now);
  Quantity position_in(const std::vector<Balance>& balances, std::size_t market) const;
  void answer_survey(bool complete, Time now);
  void read_record(Time now);

  BinanceSettings settings_;
  ApiKey key_;
  BrokerDesk& desk_;
  AccountId account_;
  Links links_;
  WeightLimiter pace_;
  Orders orders_;
  std::vector<Market> markets_;
  std::vector<std::optional<InstrumentReported>> instruments_;
  std::vector<Trades> trades_;
  std::int64_t clock_ahead_ms_ = 0;  // the venue's
  std::int64_t clock_error_ms_ = 0;  // half the round trip of that measurement
  Time clock_at_, instruments_at_;
  std::uint64_t ids_ = 0;
  std::map<std::uint64_t, Question> asked_;
  std::deque<Question> waiting_;
  std::deque<VenueStateRequested> questions_;
  std::optional<Survey> survey_;
  std::uint64_t news_ = 0;  // trades that were said and are not in the desk's record
  bool connected_ = false;
  bool may_lack_trades_ = true;  // from a gap in the account events until the next complete survey
  ManualTradeGuard manual_trades_;
  std::string trouble_;  // the last one that was noted about the key
  std::vector<Action> actions_;
};

}  // namespace tally::binance_spot
