// What became of each order of ours. What was written, answered, seen or found goes in with its time; what to say of it and what
// to do next comes out. Pure.
//
//   unsent ──written──> sent ──answer, event, look──> works ──> ended, and every trade of it is known: its end is said
//                         └─ no answer: in doubt. The venue is asked, at first often, until it says what became of it.
//
// Laws: nothing is placed twice under one name. An end is said when all trades that the venue adds up were said. That the venue
// does not know an order counts only when the order cannot arrive any more. A change cancels, waits for the end, and places what
// that left as another part under another name; all parts are one order.
//
// A cancel can replace an order's client id, so a part is identified by the venue's number as soon as that is known.
#pragma once

#include <map>
#include <set>

#include "venues/binance_spot/placement_result.hpp"
#include "venues/binance_spot/reports.hpp"
#include "venues/binance_spot/settings.hpp"
#include "venues/broker.hpp"

namespace tally::binance_spot {

struct Step {
  enum class Kind : std::uint8_t { place, cancel, look, trades };
  Kind kind = Kind::look;
  ClientOrderId order{};
  std::string symbol{}, name{};
  std::int64_t number = 0;  // of the venue's order; 0: not known yet
  bool renamed = false;     // place: the desk has to know the name first
  OrderCommanded terms{};   // place
  Quantity quantity{};
};
// For a person.
struct Trouble {
  ClientOrderId order;
  std::string text;
};
struct Told {
  std::vector<Message> say;
  std::vector<Step> steps;
  std::vector<Trouble> troubles;
  std::vector<std::pair<ClientOrderId, std::string>> names;  // for the desk to record, before the steps
};

class Orders {
 public:
  Orders(AccountId account, const BinanceRules& rules) : account_(account), rules_(rules) {}

  bool knows(const ClientOrderId& order) const { return orders_.contains(order); }
  // Of the order that the venue knows by this name or number; nothing: it is none of these.
  std::optional<ClientOrderId> owner(const std::string& name) const;
  std::optional<ClientOrderId> owner(const std::string& symbol, std::int64_t number) const;
  // The name under which the order was placed if it is one of these, and else its present one.
  std::string placed_as(const OrderSeen& order) const;

  void place(const OrderCommanded& command, const std::string& symbol, Time now, Told& out);
  void restore(const DeskOrder& order, const std::string& symbol, Time now);
  void resume(const ClientOrderId& order, Time now);  // its unsent part is due now
  void cancel(const ClientOrderId& order, Time now, Told& out);
  void change(const OrderChangeCommanded& change, Time now, Told& out);

  // How a step ended. A place that is not written() stays unsent, and comes again.
  void written(const std::string& name, Time now);
  void refused(const std::string& name, const std::string& text, Time now, Told& out);
  void unanswered(const std::string& name, const std::string& why, Time now, Told& out);
  void cancel_refused(const std::string& name, const std::string& text, Time now);
  void looked(const OrderSeen& seen, Time now, Told& out);
  // The venue does not list the part. Returns its order, with the part's quantity, if the grace time is over.
  std::optional<OrderCommanded> note_absence(const std::string& name, Time now);
  void not_found(const std::string& name, Time now, Told& out);  // neither do its trades and balances show it

  void seen(const OrderSeen& seen, const std::string& reason, Time now, Told& out);
  // The message is `report`; false: not of an order here.
  bool traded(const TradeSeen& trade, const Message& report, Time now, Told& out);

  void due(Time now, Told& out);   // often
  void look_at_all(Time now);      // events may have been lost
  bool unsettled(Time now) const;  // of some order it is not known what became of it, and no alert says so yet
  // Those that work, as `status` reports.
  std::vector<ExecutionReported> open(Time now) const;

 private:
  struct Part {
    enum class State : std::uint8_t { unsent, sent, works, ended };
    std::string name;
    Quantity quantity;
    State state = State::unsent;
    std::int64_t number = 0;
    Time sent_at;
    Quantity told, traded;  // what the venue adds up, and the sum of the trades
    std::set<std::int64_t> trades;
    Standing end = Standing::works;
    std::string reason;
    bool doubted = false;
    bool absent = false;  // the venue has responded that it does not know it
  };
  struct Order {
    OrderCommanded command;
    std::string symbol;
    std::vector<Part> parts;  // newest last
    bool accepted = false;
    bool alarmed = false;
    bool sent_elsewhere = false;
    bool unseen = false;  // events may have been lost since it was last looked at
    bool cancel_wanted = false;
    std::string cancel_refusal;
    Time canceled_at;  // when the newest part was last told to end
    std::optional<OrderChangeCommanded> change;
    bool rest_placed = false;  // of the change
    std::optional<OrderChangeReported> answer;
    std::optional<ExecutionReported> end;
    std::optional<Time> closed_at;
    Time look_at;
    unsigned looks = 0;  // that led nowhere

    Quantity traded() const;
  };

  Time grace_end(const Part& part) const { return part.sent_at + (rules_.recv_window_ms + rules_.believe_after_ms) * ns_per_ms; }
  void forget(const ClientOrderId& order);
  Order* order_of(const std::string& name);
  static Part& part_of(Order& order, const std::string& name);
  static void record_number(const Order& order, const Part& part, Told& out);
  void add_part(Order& order, std::string name, Quantity quantity, Time now, Told& out);
  void take(Order& order, Part& part, const OrderSeen& seen, const std::string& reason, Time now, Told& out);
  void end_cancel(Order& order, Time now, Told& out);
  void settle(Order& order, Time now, Told& out);
  void begin_change(Order& order, const OrderChangeCommanded& change, Time now, Told& out);
  void go_on_with_change(Order& order, Time now, Told& out);
  void answer_change(Order& order, bool changed, std::string text, Time now, Told& out);
  void close(Order& order, Time now, Told& out);
  void sooner(Order& order, Time at) const { order.look_at = std::min(order.look_at, at); }
  ExecutionReported report(const Order& order, ExecutionType type, Time now) const;

  AccountId account_;
  BinanceRules rules_;
  std::map<ClientOrderId, Order> orders_;  // closed ones for a day
  std::map<std::string, ClientOrderId> names_;
  std::map<std::pair<std::string, std::int64_t>, ClientOrderId> numbers_;
};

}  // namespace tally::binance_spot
