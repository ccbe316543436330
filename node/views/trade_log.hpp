// The closed trades of each investor and each signal source. The figures are for display, and no ledger reads them.
//
// As in a backtest, a trade runs from flat to flat, a reversal begins a new one, and the profit includes commissions and income.
// A source's trade is the sum of its followers' trades, and lasts until the last of them has left. Less than one lot counts as
// flat. A lot that moves between an investor's subscriptions takes its share of her trade along. For the sources, it is traded at
// the mark.
#pragma once

#include <deque>

#include "market/lots/ledger_changes.hpp"
#include "node/views/account_books.hpp"
#include "strategy/statistics/trade_totals.hpp"

namespace tally {

// The fills on one side of a trade, in units of Quantity and Price.
struct AverageFill {
  double quantity = 0;
  double price = 0;

  void add(Quantity filled, Price fill_price);
  void add(AverageFill other);
};
BOOST_DESCRIBE_STRUCT(AverageFill, (), (quantity, price))

struct LoggedTrade {
  SubscriptionId subscription{};  // empty in a source's trade
  SignalSourceId source{};
  ProductId product{};
  bool is_long = false;
  Time opened_at{};
  Time closed_at{};     // while the trade is open, the time of its last partial exit
  AverageFill entry{};  // adjusted for stock splits during the trade, as is `exit`
  AverageFill exit{};
  Money invested{};  // the value of the entry fills. Like `profit`, it is in the account's currency
  Money profit{};
  Symbol exit_reason{};
  Offset closed_in = 0;  // the journal entry that closed the trade
};
BOOST_DESCRIBE_STRUCT(LoggedTrade, (),
                      (subscription, source, product, is_long, opened_at, closed_at, entry, exit, invested, profit, exit_reason,
                       closed_in))

struct ClosedTrades {
  std::deque<LoggedTrade> newest{};   // oldest first
  statistics::TradeTotals dropped{};  // totals of the older trades that no longer fit in `newest`

  // The totals of the trades closed up to journal entry `through`. Returns nullopt if later trades may already be merged into
  // `dropped`.
  std::optional<statistics::TradeTotals> totals(Offset through) const;
};
BOOST_DESCRIBE_STRUCT(ClosedTrades, (), (newest, dropped))

class TradeLog {
 public:
  static constexpr std::size_t per_source_max = 1'000, per_investor_max = 100;

  // Call begin_event() for each event, and then apply_change() for each of its ledger changes. `books` already include the event.
  void begin_event(const Message& event, const AccountBooks& books);
  void apply_change(const LedgerChange& change, const AccountBooks& books);

  const std::map<SignalSourceId, ClosedTrades>& by_source() const { return by_source_; }
  const std::map<InvestorId, ClosedTrades>& by_investor() const { return by_investor_; }

 private:
  struct Open {
    LoggedTrade trade{};
    Quantity position{};
    Money cash{};  // net cash from the trade's fills, in the product's currency
    BOOST_DESCRIBE_CLASS(Open, (), (trade, position, cash), (), ())
  };
  struct Holding {
    Quantity position{};  // including any remainder below one lot
    Open open{};
    BOOST_DESCRIBE_CLASS(Holding, (), (position, open), (), ())
  };
  struct Follower {
    SignalSourceId source{};
    Symbol exit_reason{};  // the reason for the latest exit
    IdempotencyKey exit_cause{};
    BOOST_DESCRIBE_CLASS(Follower, (), (source, exit_reason, exit_cause), (), ())
  };
  using SourceProduct = std::pair<SignalSourceId, ProductId>;

  void record_exit_reason(const IntentCreated& intent);
  Symbol exit_reason(const LedgerChange& change) const;
  void apply_leg(Open& follower_trade, const LedgerChange& part, const AccountBooks& books);
  void reopen(Open& open, ClosedTrades& closed, const LedgerChange& split) const;
  void take_moved_share(const InternalNettingSettled& move);
  void pass_on_trade(Open& follower_trade, const LedgerChange& leg, bool is_long);
  void add_profit(const LedgerChange& change, Money amount);

  std::map<SubscriptionId, Follower> followers_;
  std::map<std::pair<SubscriptionId, ProductId>, Holding> holdings_;
  std::map<std::pair<SourceProduct, bool>, Open> open_by_source_;  // the bool is true for long
  std::map<SourceProduct, std::string> last_rules_;                // the rule behind each strategy's last intent
  std::map<SignalSourceId, ClosedTrades> by_source_;
  std::map<InvestorId, ClosedTrades> by_investor_;

  // Details of the current event.
  bool is_stop_fill_ = false;
  BookedSplit split_{};
  Open moved_;  // the share of a trade that a move passes on
  Price delivery_price_;
  Multiplier delivery_multiplier_ = 1;

  BOOST_DESCRIBE_CLASS(TradeLog, (), (), (), (followers_, holdings_, open_by_source_, last_rules_, by_source_, by_investor_))
};

}  // namespace tally
