// The interfaces between a broker adapter and the desk. The desk (node/broker/) is the broker-independent part of the broker
// process. It keeps a durable record of orders and fills, talks to the account over the venue protocol, and drops duplicates. An
// adapter translates between our messages and the broker's API. A placement is the account's permission to send an order under
// one client order ID until a deadline.
//
// Invariants of an adapter
// - An order is sent at most once under its ID. If it may have been sent, its status is queried. It is never resent.
// - Nothing is sent after the deadline of its placement, and each further placement needs a PlacementRequested.
// - place() returns an error only if the order was certainly not sent and never will be.
// - The broker's reports are passed to the desk in order, including duplicates.
// - A call to the desk never re-enters a lock of the adapter.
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

// An order as recorded by the desk.
struct DeskOrder {
  OrderCommanded command;  // its type and limit reflect the latest successful amendment
  VenueOrderId venue_order;
  std::vector<std::string> names;  // client order IDs used at the broker besides command.order, newest last
  std::uint32_t changes = 0;       // number of amendments requested
  Quantity filled;                 // the sum of its executions
  bool closed = false;
  std::vector<Placement> placements{};  // empty if the account's journal has none, as for an order of an earlier release
  bool restored = false;                // restored from the account's journal, rather than sent through this desk
  bool sent_elsewhere = false;          // its newest client id may still be sent by a process on another machine

  Quantity leaves() const { return command.quantity - filled; }

  // The latest deadline of all placements, or zero if there are none.
  Time deadline() const { return placements.empty() ? Time{} : std::ranges::max(placements, {}, &Placement::deadline).deadline; }

  PlacementRequested next_placement(std::string client_id) const {
    return {command.order, static_cast<std::uint32_t>(placements.size() + 1), std::move(client_id), command.account};
  }
};
BOOST_DESCRIBE_STRUCT(DeskOrder, (), (command, venue_order, names, changes, filled, closed, placements, restored, sent_elsewhere))

// Extracts our order ID from the start of a client order ID, or returns an empty ID. It checks only the format, because the
// account may know an order that the desk has not recorded.
inline ClientOrderId own_order_id_in(std::string_view name) {
  const std::string_view id = name.substr(0, order_id_length);
  return is_order_id(id) ? ClientOrderId(id) : ClientOrderId();
}

// Marks the state report as covering only orders newer than `order`. The account then does not take that unacknowledged order's
// omission as proof that the broker never received it.
inline void leave_in_doubt(VenueStateReported& state, const OrderCommanded& order) {
  state.since = std::max(state.since, order.commanded_at + 1);
}

// The broker's properties that an adapter reports to the account, in BrokerTermsReported.
struct AdapterTerms {
  std::int64_t order_window_ms = order_in_flight_ns / ns_per_ms;  // time from a placement's decision to its deadline
  Money balance_rounding{};                                       // the unit in which the broker shows balances, or 0 if exact
  Money cash_rounding{};                                          // the unit to which the broker rounds a fill's notional
  std::vector<ProductId> cash_products{};                         // products whose fills change cash by their full notional
  std::int64_t nightly_pause_ms = 0;  // how long the broker may be unreachable while its markets are closed
  std::int64_t fact_delay_ms = 0;     // how long after a payment has changed the cash the broker may report it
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

// The period for which a desk's record is complete.
struct RecordCoverage {
  Time began;       // when the record was created
  Time reconciled;  // when the last complete state was recorded; ns 0: never
};
BOOST_DESCRIBE_STRUCT(RecordCoverage, (), (began, reconciled))

// The services that an adapter calls. They are thread-safe and never wait for the adapter.
class BrokerDesk {
 public:
  virtual ~BrokerDesk() = default;

  // Records venue messages (Speaker::venue) as one entry, which is durable on return. A trade with a known execution ID is
  // ignored. A report's cumulative_quantity and leaves_quantity are filled in if they are zero.
  virtual void say(std::vector<Message> reports) = 0;

  // Finds an order by its ID or any of its other client order IDs. Returns nullopt for an external order.
  virtual std::optional<DeskOrder> find(const std::string& name) const = 0;
  virtual std::vector<DeskOrder> open_orders() const = 0;
  // Records another client order ID for the order. Call it before sending anything under that ID.
  virtual void name(const ClientOrderId& order, const std::string& name) = 0;

  // Positions summed from the recorded executions, for brokers that do not report positions.
  virtual std::vector<VenuePosition> positions() const = 0;
  virtual std::vector<ExecutionReported> executions(Time from) const = 0;
  // The flags for the unfilled part of `order`. The position is the last one reported in a complete state, plus later fills.
  virtual OrderFlags flags(const OrderCommanded& /*order*/) const { return {}; }

  // Reports the connection status. While disconnected, orders are refused as NOT_CONNECTED. Open orders are queried after
  // reconnecting.
  virtual void connected(bool is_connected, const std::string& why) = 0;

  // Writes an operator alert to the record and the log.
  virtual void note(std::string_view rule, Severity severity, std::string subject, std::string text) = 0;
  void note(Code code, Severity severity, std::string subject, std::string text) {
    note(text_of(code), severity, std::move(subject), std::move(text));
  }

  virtual void show(std::vector<BarObserved> bars) = 0;  // publishes closed bars
  virtual void report_bars(const BarProgress&) {}        // progress up to the last call of show()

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
  virtual Time account_created() const { return {}; }  // zero until the account has logged in
};

// One line of `tally broker check`.
struct BrokerCheck {
  enum class Verdict : std::uint8_t { good, warning, missing };
  std::string what;  // "clock", "key", "BTC-USDT"
  Verdict verdict = Verdict::good;
  std::string text;  // the finding and, for a problem, its remedy
};

class BrokerAdapter {
 public:
  virtual ~BrokerAdapter() = default;

  // Connects on the adapter's own threads and keeps reconnecting until stop(). `desk` must stay valid until then.
  virtual void start(BrokerDesk& desk) = 0;
  virtual void stop() = 0;

  // For a dry run: the request that would be sent, in the broker's format and without secrets.
  virtual std::string preview(const OrderCommanded& order) const = 0;

  // Returns nullopt if the order was or may have been sent. Otherwise returns why it will never be sent.
  virtual std::optional<std::string> place(const OrderCommanded& order) = 0;
  virtual void cancel(const OrderCancelCommanded& cancel, const DeskOrder& order) = 0;
  // Amends an order and responds with OrderChangeReported. If the broker cannot amend atomically, the adapter cancels, waits
  // until the order is closed, and places the remainder under a new client order ID. A repeated change number gets the same
  // response again.
  virtual void change(const OrderChangeCommanded& change, const DeskOrder& order) = 0;
  // Queries the account state and responds with one VenueStateReported for this request. Any missed reports are sent first.
  // `complete` is false if part of the state could not be read.
  virtual void ask(const VenueStateRequested& question) = 0;

  // Any thread may call these three, and they may wait for the broker.
  virtual HistoryReply history(const BarQuery&) { return {}; }
  virtual QuoteReply quote(ProductId) { return {}; }
  virtual HoursReply hours() { return {}; }

  // Runs the pre-flight checks on a temporary connection, without side effects. Call it only before start().
  virtual std::vector<BrokerCheck> check() = 0;

  // Whether the money is real, and whether shorts and credit exist. Constant, and known without a connection.
  virtual VenueTraits traits() const { return {}; }
  virtual AdapterTerms terms() const { return {}; }  // constant after start()

  // Called when the desk has loaded the last page of an extract of the account's journal. The desk may now have orders and client
  // order IDs that the adapter has not seen. The adapter must query them, and the fills and corporate actions since
  // `reconciled_at`, before it reports the next complete state.
  virtual void restore(const JournalExtracted&) {}
  // Called when the desk has recorded the response to a PlacementRequested. The deadline is zero unless this process may send the
  // order.
  virtual void proceed(const PlacementDecided&) {}
  // For how long all queries have failed, or 0. Any thread may call it after start(), and it does not wait.
  virtual std::int64_t failing_ms() const { return 0; }
  // Whether reports are late because a query has no response yet. Thread-safe and non-blocking, like failing_ms().
  virtual bool is_delayed() const { return false; }
  // Whether protective stops can rest at the broker. Constant after start().
  virtual bool takes_stops() const { return false; }
};

}  // namespace tally
