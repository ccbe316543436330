// An account with protective stops, at a broker that triggers them by itself. Requests and reports wait in queues, so a test
// can order them freely. The invariants of stops are checked at every order and fill.
#pragma once

#include "actors/netting_book/protection.hpp"
#include "tests/actors/account/pooled_account.hpp"

namespace tally::account {

class ProtectedAccount {
 public:
  PooledAccount pool;
  scenario::Stage& rig = pool.rig;
  ProductId product = pool.product;
  std::deque<Message> reports;
  std::string rejects_stops, rejects_orders;  // rejection messages. If empty, the broker accepts the orders
  std::optional<Quantity> stop_size_max;
  bool ignores_cancels = false;
  // If true, the broker allows no order on the side opposite to an open stop.
  bool blocks_opposite = false;
  bool holds_orders = false;  // if true, the broker leaves market orders unfilled

  ProtectedAccount() { rig.venue = scenario::HandVenue(400); }

  // Adds a subscription with enough capital for `shares` at a price of 100. Its signal source is the first letter of `name`.
  void join(const std::string& name, std::int64_t shares, std::optional<EntryTerms> entry = {}) {
    AddSubscription add = pool.subscription(name.c_str(), shares * 100);
    add.source = SignalSourceId(name.substr(0, 1));
    add.terms.stop_required = false;
    add.entry = entry;
    submit(DepositFunds{pool.key(), add.investor, add.capital});
    submit(add);
  }
  SetInstructions instruction(const char* source, const char* multiple) {
    return {pool.key(), OperatorId("maria"), {{SignalSourceId(source), Ratio::parse(multiple)}}};
  }
  void protect(const char* source, const char* multiple = "1") { submit(instruction(source, multiple)); }
  SendSignal signal_of(const char* source, int direction, const char* ratio = "0.05") {
    return {pool.key(), SignalSourceId(source), product, {static_cast<std::int8_t>(direction)}, Ratio::parse(ratio)};
  }
  void signal(const char* source, int direction, const char* ratio = "0.05") { submit(signal_of(source, direction, ratio)); }
  // Reports the terms of a real broker, so that orders have deadlines and can stall, unlike at a simulated venue.
  void report_broker_terms() { submit(BrokerTermsReported{.sender = "broker", .order_window_ms = 5'000, .at = rig.now}); }
  void report_instrument(std::int64_t stop_lot) {
    InstrumentReported instrument;
    instrument.product = product;
    instrument.at = rig.now;
    instrument.stop_lot = Quantity::whole(stop_lot);
    instrument.stop_blocks_opposite = blocks_opposite;
    submit(instrument);
  }

  void close_market(std::int64_t seconds) {
    submit(MarketHoursReported{product, {rig.now, rig.now + seconds * ns_per_s}, rig.now});
  }

  // Submits one input to the node without running the broker.
  void input(Message message) {
    rig.submit(std::move(message));
    run_node();
  }
  void submit(Message message) {
    input(std::move(message));
    settle();
  }
  void settle() {
    int steps = 0;
    for (run_node(); take_request() || deliver_report() || fill_orders();)
      if (++steps > 1'000) FAIL("the account does not come to rest");
  }
  void wait(int seconds) {
    for (const Time until = rig.now + seconds * ns_per_s; rig.now < until; settle()) {
      const auto next = rig.host().core().next_deadline();
      rig.advance(std::max(std::min(until, next ? next->at : until) - rig.now, ns_per_ms));
    }
  }

  // Moves the broker's price. Each triggered stop fills `percent` of its remaining quantity.
  void move_market(Price price, int percent = 100) {
    rig.now = rig.now + ns_per_s;
    rig.market[product] = {price, Price::parse("0.01")};
    for (const OrderCommanded& stop : stops())
      if (stop.side == Side::sell ? price <= stop.stop : price >= stop.stop) fill(stop.order, percent);
  }
  // Delivers the broker's current price to the node.
  void show_price() {
    const MarkCaptured mark{product, rig.market[product].mark, "test", rig.now, {}};
    rig.host().watches().see({&mark, 1});
    run_node();
  }
  void price(const char* text, int percent = 100) {
    move_market(Price::parse(text), percent);
    show_price();
    settle();
  }
  void split(std::int64_t new_shares, std::int64_t old_shares) {
    rig.now = rig.now + ns_per_s;
    input(BookFact{pool.key(), OperatorId("ada"),
                   AccountFact{.kind = FactKind::split,
                               .effective_at = rig.now,
                               .product = product,
                               .price = rig.market[product].mark,
                               .new_shares = new_shares,
                               .old_shares = old_shares}});
    rig.market[product].mark = price_after_split(rig.market[product].mark, new_shares, old_shares);
  }
  // Restarts the node and drops the messages in flight. With `backup`, also truncates the journal at that offset.
  void restart(std::optional<Offset> backup = {}) {
    reports.clear();
    if (backup) {
      rig.restore(*backup);
      checked_ = *backup;
    } else {
      rig.restart();
    }
    rig.host().watch_prices();
    show_price();
  }

  // The broker processes the oldest request. This and the next two functions return false if they had nothing to do.
  bool take_request() {
    if (rig.to_venue.empty()) return false;
    const Message request = std::move(rig.to_venue.front());
    rig.to_venue.pop_front();
    if (const auto* order = get_if<OrderCommanded>(&request)) place(*order);
    if (const auto* state = get_if<VenueStateRequested>(&request)) reports.emplace_back(rig.venue.state(*state, rig.now));
    const auto* cancel = get_if<OrderCancelCommanded>(&request);
    if (cancel && !ignores_cancels && accepted_.contains(cancel->order) &&
        rig.venue.orders().at(cancel->order).leaves() > Quantity{})
      reports.emplace_back(rig.venue.cancel(cancel->order, rig.now));
    return true;
  }
  bool deliver_report() {
    if (reports.empty()) return false;
    Message report = std::move(reports.front());
    reports.pop_front();
    input(std::move(report));
    return true;
  }
  bool fill_orders(int percent = 100) {
    const std::size_t before = reports.size();
    for (const ClientOrderId& id : rig.venue.open_orders())
      if (!holds_orders && rig.venue.orders().at(id).command.type == OrderType::market) fill(id, percent);
    return reports.size() > before;
  }

  // The broker's open stops, with their unfilled quantities.
  std::vector<OrderCommanded> stops() const {
    std::vector<OrderCommanded> open;
    for (const auto& [id, order] : rig.venue.orders())
      if (order.open && order.command.batch.kind == BatchKind::stop) open.emplace_back(order.command).quantity = order.leaves();
    std::ranges::sort(open, {}, &OrderCommanded::stop);
    return open;
  }
  // Describes the open stops, for example "sell 30 at 90, sell 100 at 95".
  std::string resting() const {
    std::string text;
    for (const OrderCommanded& stop : stops())
      text.append(text.empty() ? "" : ", ")
          .append(stop.side == Side::sell ? "sell " : "buy ")
          .append(stop.quantity.text())
          .append(" at ")
          .append(stop.stop.text());
    return text;
  }
  std::string position(const char* name) { return pool.of(name).position.text(); }
  Quantity at_broker() { return rig.venue.position(product) + converted_; }
  std::vector<ProtectedPosition> rows() { return protected_positions(rig.state<NettingBook>(product.text())); }
  std::ptrdiff_t released(const char* rule) const {
    return std::ranges::count(rig.all<IntentReleased>(), RuleId(rule), &IntentReleased::rule);
  }

 private:
  void run_node() {
    for (int round = 0;; ++round) {
      if (round > 100) FAIL("price watches keep firing");
      rig.advance(0);
      std::vector<Message> reached = rig.host().reached();
      if (reached.empty()) break;
      for (Message& message : reached) rig.submit(std::move(message));
    }
    for_each_entry(rig.journal(), rig.shard(), checked_ + 1, rig.journal().end(rig.shard()), [&](const Entry& entry) {
      checked_ = entry.offset;
      for (const Event& event : entry.events) check(event.body);
    });
  }

  void fill(const ClientOrderId& id, int percent) {
    const Quantity one = Quantity::whole(1);
    const Quantity part = quantity_of((whole_lots(rig.venue.orders().at(id).leaves(), one) * percent + 99) / 100, one);
    if (part > Quantity{}) reports.emplace_back(rig.venue.fill(id, part, rig.market[product].mark, 1, rig.now));
  }

  void place(const OrderCommanded& order) {
    rig.venue.take(order);
    std::string rejection = order.batch.kind == BatchKind::stop ? rejects_stops : rejects_orders;
    if (order.batch.kind == BatchKind::stop && stop_size_max && order.quantity > *stop_size_max) rejection = "too many shares";
    reports.emplace_back(rejection.empty() ? rig.venue.accept(order.order, rig.now)
                                           : rig.venue.reject(order.order, rig.now, rejection));
    if (rejection.empty()) accepted_.insert(order.order);
    const std::vector<OrderCommanded> open = stops();
    if (open.empty() || !rejection.empty()) return;
    const Side side = open.front().side;
    Quantity committed;
    for (const auto& [id, other] : rig.venue.orders())
      if (other.open && other.command.side == side) committed += other.leaves();
    if (order.side == side && committed > (side == Side::sell ? at_broker() : -at_broker()))
      FAIL("orders for " << committed.text() << " exceed the position of " << at_broker().text() << " with " << resting());
    if (blocks_opposite && order.side != side && !was_in_doubt_) FAIL("an order opposes " << resting());
  }

  void book(const std::vector<SplitRow>& shares) {
    for (const SplitRow& row : shares) {
      const Quantity after = held_[row.intent.subscription] += row.quantity;
      const Quantity position_limit = row.intent.number == 0 ? Quantity{} : abs(targets_.at(row.intent));
      if (row.quantity != Quantity{} && sign(after) == sign(row.quantity) && abs(after) > position_limit)
        FAIL(text_of(row.intent) << " has traded " << row.quantity.text() << ", which leaves " << after.text());
    }
  }

  // After each fill, every owner is within one share of their part of the stop.
  void check_allocation(const FillSplit& fill) {
    auto& [plan, allocated] = plans_.at(fill.batch);
    Int128 planned = 0, filled = 0;
    for (const SplitRow& row : fill.rows) allocated[row.intent] += row.quantity;
    for (const BatchRow& row : plan) planned += row.close.units();
    for (const auto& [owner, quantity] : allocated) filled += quantity.units();
    for (const BatchRow& row : plan)
      if (abs(allocated[row.intent] - Quantity::from_units(filled * row.close.units() / planned)) >= Quantity::whole(1))
        FAIL(text_of(row.intent) << " has the wrong share of " << text_of(fill.batch));
  }

  void check(const Message& event) {
    was_in_doubt_ = was_in_doubt_ || std::holds_alternative<OrderStalled>(event) || std::holds_alternative<OrderInDoubt>(event);
    if (const auto* stopped = get_if<EntityStopped>(&event)) FAIL(text_of(stopped->entity) << " has stopped");
    if (const auto* intent = get_if<IntentCreated>(&event))
      targets_[intent->intent] = intent->open == Quantity{} ? Quantity{} : intent->target;
    if (const auto* plan = get_if<StopOrderPlanned>(&event)) plans_[plan->batch] = {plan->rows, {}};
    if (const auto* cross = get_if<InternalNettingSettled>(&event)) book(cross->rows);
    if (const auto* fill = get_if<FillSplit>(&event)) {
      book(fill->rows);
      if (fill->batch.kind == BatchKind::stop) check_allocation(*fill);
    }
    if (const auto* converted = get_if<PositionsConverted>(&event); converted && converted->product == product)
      for (const ConvertedRow& row : converted->rows) {
        held_[row.subscription] = row.after;
        converted_ += row.after - row.before;
      }
  }

  std::set<ClientOrderId> accepted_;
  Offset checked_ = 0;
  // The net change of the position through stock splits and other conversions.
  Quantity converted_;
  bool was_in_doubt_ = false;  // if true, an exit opposite to a stop is allowed
  std::map<SubscriptionId, Quantity> held_;
  std::map<IntentId, Quantity> targets_;  // zero for an exit
  // For each stop order: its planned rows, and the quantity allocated to each owner so far.
  std::map<BatchId, std::pair<std::vector<BatchRow>, std::map<IntentId, Quantity>>> plans_;
};

}  // namespace tally::account
