// A broker, as its adapter and the desk see each other. The desk (node/broker/) keeps the record, speaks to accounts by the venue
// protocol and judges what is said twice; an adapter turns messages into the broker's own words and back.
//
// Laws of an adapter
//  - An order is sent at most once under its id. What became of one that may have left is asked, never tried.
//  - Nothing leaves after the deadline of its placement, and each further placement needs a PlacementRequested.
//  - place() says no only where it is certain that the order did not leave, and never will.
//  - What the broker says is handed to the desk in its order, each thing as often as it comes.
//  - No call of the desk comes back into a lock of the adapter's.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "messages/codes.hpp"
#include "messages/message.hpp"
#include "messages/stop_order_id.hpp"
#include "venues/market_queries.hpp"
#include "venues/venue_traits.hpp"

namespace tally {

// An order as the desk's record has it.
struct DeskOrder {
  OrderCommanded command;  // type and limit as they are after the newest change that was made
  VenueOrderId venue_order;
  std::vector<std::string> names;  // by which the broker knows it, if by others than command.order: the newest last
  std::uint32_t changes = 0;       // that were asked for
  Quantity filled;                 // the sum of its executions
  bool closed = false;
  std::vector<Placement> placements{};  // empty if the account's journal fixes none, as with a node of an earlier release
  bool restored = false;                // it is known from the account's journal, and did not pass through this record
  bool sent_elsewhere = false;          // its newest client id may still be sent by a process on another machine

  Quantity leaves() const { return command.quantity - filled; }

  // No placement so far may leave later. ns 0 if there are none.
  Time deadline() const { return placements.empty() ? Time{} : std::ranges::max(placements, {}, &Placement::deadline).deadline; }

  PlacementRequested next_placement(std::string client_id) const {
    return {command.order, static_cast<std::uint32_t>(placements.size() + 1), std::move(client_id), command.account};
  }
};
BOOST_DESCRIBE_STRUCT(DeskOrder, (), (command, venue_order, names, changes, filled, closed, placements, restored, sent_elsewhere))

// The order id with which `name` starts; empty if it has another form. The account may know an order that the record lacks.
inline ClientOrderId own_order_id_in(std::string_view name) {
  const std::string_view id = name.substr(0, order_id_length);
  const bool is_own = id.size() == order_id_length && id.front() == 'T' &&
                      std::ranges::all_of(id.substr(is_stop_id(id) ? stop_id_prefix.size() : 0),
                                          [](char c) { return (c >= 'A' && c <= 'Z') || (c >= '2' && c <= '7'); });
  return is_own ? ClientOrderId(id) : ClientOrderId();
}

// Lets a complete state omit an unacknowledged order without proving its absence.
inline void leave_in_doubt(VenueStateReported& state, const OrderCommanded& order) {
  state.since = std::max(state.since, order.commanded_at + 1);
}

// An adapter's part of BrokerTermsReported.
struct AdapterTerms {
  std::int64_t order_window_ms = order_in_flight_ns / ns_per_ms;
  Money balance_rounding{};
  Money cash_rounding{};
  std::vector<ProductId> cash_products{};
};

struct CatchUpStep {
  std::string step{};  // "orders" or "reconciliation"; empty once the adapter has caught up
  std::int64_t done = 0;
  std::int64_t total = 0;
};
BOOST_DESCRIBE_STRUCT(CatchUpStep, (), (step, done, total))

// The positions to report if the broker does not list its own: the desk's sums of trades, plus the splits, deliveries and
// settlements that the account has booked.
inline std::vector<VenuePosition> adjusted_positions(std::vector<VenuePosition> traded, const VenueStateRequested& request) {
  for (const VenuePosition& adjustment : request.adjustments) {
    const auto position = std::ranges::find(traded, adjustment.product, &VenuePosition::product);
    if (position == traded.end())
      traded.push_back(adjustment);
    else
      position->quantity += adjustment.quantity;
  }
  std::erase_if(traded, [](const VenuePosition& position) { return position.quantity == Quantity{}; });
  return traded;
}

// How an order relates to the account's position at the broker.
struct OrderFlags {
  bool reduce_only = false;  // it can only reduce the position, even if every other open order on its side fills first
  bool short_sale = false;   // it is a sale that may open or increase a short position
  Quantity closing;          // the part of it that reduces the position
};

// The period of which a desk's record is complete.
struct RecordCoverage {
  Time began;       // when the record was created
  Time reconciled;  // when the last complete state was recorded; ns 0: never
};
BOOST_DESCRIBE_STRUCT(RecordCoverage, (), (began, reconciled))

// What an adapter says. Any thread may call; no call waits for the adapter.
class BrokerDesk {
 public:
  virtual ~BrokerDesk() = default;

  // Messages of Speaker::venue, in one entry of the record. Durable when it returns. A trade whose execution id is known changes
  // nothing. cumulative_quantity and leaves_quantity of reports are filled in where they are zero.
  virtual void say(std::vector<Message> reports) = 0;

  // The account's order by its own id, or by another of its names. Nothing: it is none of ours.
  virtual std::optional<DeskOrder> find(const std::string& name) const = 0;
  virtual std::vector<DeskOrder> open_orders() const = 0;
  // The broker will know the order by this name, too: kept before anything is sent under it.
  virtual void name(const ClientOrderId& order, const std::string& name) = 0;

  // What it holds as the sum of the recorded executions, for brokers that do not say it themselves, and the executions.
  virtual std::vector<VenuePosition> positions() const = 0;
  virtual std::vector<ExecutionReported> executions(Time from) const = 0;
  // The flags for the unfilled part of `order`. The position is the last one reported in a complete state, plus later fills.
  virtual OrderFlags flags(const OrderCommanded& /*order*/) const { return {}; }

  // Whether the broker answers. While it does not, orders are refused as NOT_CONNECTED; what was open is asked about afterwards.
  virtual void connected(bool yes, const std::string& why) = 0;

  // For an operator: into the record and the log.
  virtual void note(std::string_view rule, Severity severity, std::string subject, std::string text) = 0;
  void note(Code code, Severity severity, std::string subject, std::string text) {
    note(text_of(code), severity, std::move(subject), std::move(text));
  }

  virtual void show(std::vector<BarObserved> bars) = 0;  // closed ones
  virtual void report_bars(const BarProgress&) {}        // covers the bars shown so far

  virtual Time now() const = 0;
  virtual AccountId account() const = 0;
  virtual const std::vector<ProductDefined>& products() const = 0;

  // The order to which the broker gave this id in any report.
  virtual std::optional<DeskOrder> find_by_venue_order(ProductId, const VenueOrderId&) const { return std::nullopt; }
  virtual RecordCoverage coverage() const { return {}; }
  virtual std::vector<BarObserved> newest_bars() const { return {}; }  // one for each product
  virtual void request_reconciliation() {}                             // after positions changed without an order
  virtual void report_catch_up(const CatchUpStep&) {}
  // The position of the last complete state, plus the fills that were recorded since.
  virtual std::optional<Quantity> expected_position(ProductId) const { return std::nullopt; }
};

// One line of `tally broker check`.
struct BrokerCheck {
  enum class Verdict : std::uint8_t { good, warning, missing };
  std::string what;  // "clock", "key", "BTC-USDT"
  Verdict verdict = Verdict::good;
  std::string text;  // what was found and, where it is not good, what to do
};

class BrokerAdapter {
 public:
  virtual ~BrokerAdapter() = default;

  // Connects, on threads of its own, and goes on trying until stop(). `desk` outlives that.
  virtual void start(BrokerDesk& desk) = 0;
  virtual void stop() = 0;

  // What would be sent, in the broker's words and without secrets: for a dry run.
  virtual std::string preview(const OrderCommanded& order) const = 0;

  // Nothing: it left, or may have. Else why it never will.
  virtual std::optional<std::string> place(const OrderCommanded& order) = 0;
  virtual void cancel(const OrderCancelCommanded& cancel, const DeskOrder& order) = 0;
  // Answers with OrderChangeReported. Where the broker cannot do it in one step: cancels, waits for the order's end, and places
  // what that left under another name(); a change whose number was answered before is answered again.
  virtual void change(const OrderChangeCommanded& change, const DeskOrder& order) = 0;
  // Answers with VenueStateReported of the same request, once; what it found missing is said before. complete = false where the
  // broker could not be asked for all of it.
  virtual void ask(const VenueStateRequested& question) = 0;

  // Any thread may call these three, and they may wait for the broker.
  virtual HistoryReply history(const BarQuery&) { return {}; }
  virtual QuoteReply quote(ProductId) { return {}; }
  virtual HoursReply hours() { return {}; }

  // Connects by itself, looks, and leaves nothing behind. Before start() only.
  virtual std::vector<BrokerCheck> check() = 0;

  // Whether the money is real, and whether shorts and credit exist. Constant, and known without a connection.
  virtual VenueTraits traits() const { return {}; }
  virtual AdapterTerms terms() const { return {}; }  // constant after start()

  // The desk has taken the last page of an extract, and may now have orders and names that the adapter has not seen. They must be
  // looked up before the next complete state. The same holds for fills and facts since `reconciled_at`.
  virtual void restore(const JournalExtracted&) {}
  // The desk has recorded the response to a PlacementRequested. The deadline is ns 0 unless this process may send it.
  virtual void proceed(const PlacementDecided&) {}
  // For how long all queries have failed, or 0. Any thread may call it after start(), and it does not wait.
  virtual std::int64_t failing_ms() const { return 0; }
  // Whether reports are late because a query has no response yet. The same rules apply.
  virtual bool is_delayed() const { return false; }
  // Whether protective stops can rest at the broker. Constant after start().
  virtual bool takes_stops() const { return false; }
};

}  // namespace tally
