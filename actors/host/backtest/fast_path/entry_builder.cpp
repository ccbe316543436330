// Builds the journal entries that the full engine would record for an input on the backtest fast path. A "cascade" is one input
// and all events that it causes. Each `values.of_*` is the last sequence number of that entity's event stream.
#include "actors/host/backtest/fast_path/entry_builder.hpp"

#include "actors/host/backtest/fast_path/order_names.hpp"
#include "actors/risk_authority/deadlines.hpp"
#include "actors/subscription/rules.hpp"
#include "messages/formats.hpp"

namespace tally::backtest::fast_path {
namespace {

// Builds consecutive journal entries of one shard. input() and step() start an entry, and record() adds an event to it.
class CascadeLog {
 public:
  CascadeLog(std::uint64_t offset, Time now) : offset_(offset), now_(now) {}

  CascadeLog& input(const char* producer) {
    add().producer = producer;
    entries_.back().correlation = entries_.back().offset;
    return *this;
  }
  CascadeLog& step() {
    const Offset correlation = entries_.back().correlation;
    Entry& entry = add();
    entry.causation = entry.offset - 1;
    entry.correlation = correlation;
    return *this;
  }
  template <class M>
  CascadeLog& record(M body) {
    entries_.back().events.push_back({EntityRef{}, 0, std::move(body)});
    return *this;
  }
  template <class M>
  CascadeLog& record(EntityKind kind, Symbol key, std::uint64_t sequence, M body) {
    entries_.back().events.push_back({EntityRef{kind, key}, sequence, std::move(body)});
    return *this;
  }
  std::vector<Entry> entries() { return std::move(entries_); }

 private:
  Entry& add() {
    Entry& entry = entries_.emplace_back();
    entry.offset = ++offset_;
    entry.at = entry.recorded_at = now_;
    return entry;
  }

  std::uint64_t offset_;
  Time now_;
  std::vector<Entry> entries_;
};

VenueOrderId venue_order(const ClientOrderId& order) { return VenueOrderId("v-" + std::string(order.text())); }

}  // namespace

IntentReleased released_below_lot(const TradedProduct& traded_product, std::uint64_t intent) {
  return {{traded_product.subscription, intent},
          traded_product.product.product,
          {},
          rules::below_min_lot,
          "the position size is less than one lot"};
}

ExecutionReported EntryBuilder::report(const ClientOrderId& order, char execution_suffix, Side side) const {
  ExecutionReported report;
  report.order = order;
  report.venue_order = venue_order(order);
  report.execution = execution_of(order, execution_suffix);
  report.product = traded_product_.product.product;
  report.side = side;
  report.account = rules_.account;
  return report;
}

ExecutionReported EntryBuilder::acceptance(const ClientOrderId& order, Quantity ordered, Time at, Side side) const {
  ExecutionReported accepted = report(order, 'a', side);
  accepted.type = ExecutionType::accepted;
  accepted.leaves_quantity = ordered;
  accepted.at = at;
  return accepted;
}

OrderCommanded EntryBuilder::command(const ClientOrderId& order, std::uint64_t batch, Quantity ordered, Time now,
                                     Side side) const {
  OrderCommanded command;
  command.order = order;
  command.batch = {traded_product_.product.product, BatchKind::shared, batch};
  command.side = side;
  command.quantity = ordered;
  command.commanded_at = now;
  command.account = rules_.account;
  return command;
}

std::vector<Entry> EntryBuilder::of(const SignalValues& values, const Kind& kind) const {
  const ProductDefined& product = traded_product_.product;
  const ProductId id = product.product;
  const Symbol account = rules_.account.symbol(), subscription = traded_product_.subscription.symbol();
  const BatchId batch{id, BatchKind::shared, values.batch};
  const IntentId intent{traded_product_.subscription, values.intent};
  const Direction direction{static_cast<std::int8_t>(kind.direction)};
  const bool flat = kind.direction == 0, opens = !flat && !kind.below_lot;
  const std::optional<Ratio> stop = kind.has_stop ? std::optional(values.stop) : std::nullopt;
  const IdempotencyKey key(signal_key_prefix_ + std::to_string(values.now.ns));

  MidPriceCaptured top_of_book;
  top_of_book.product = id;
  top_of_book.state = kind.two_sided ? BookState::two_sided : BookState::locked;
  top_of_book.bid = values.bid;
  top_of_book.ask = values.ask;
  top_of_book.mid = values.mark;
  top_of_book.source = price_source_;
  top_of_book.book_hash = values.book_hash;
  top_of_book.at = values.now;
  CascadeLog log(values.offset, values.now);
  log.input("strategy")
      .record(MarkCaptured{id, values.mark, price_source_, values.now, {}})
      .record(std::move(top_of_book))
      .record(SendSignal{key, traded_product_.source, id, direction, stop});

  SignalReceived received;
  received.key = key;
  received.source = traded_product_.source;
  received.product = id;
  received.direction = direction;
  received.stop_loss_ratio = stop;
  received.received_at = received.mark_at = values.now;
  received.mark = values.mark;
  received.mark_source = price_source_;
  received.lot = product.lot;
  received.multiplier = product.multiplier;
  received.subscriptions = {traded_product_.subscription};
  log.step().record(EntityKind::signal, id.symbol(), values.of_signal + 1, std::move(received));

  IntentCreated created;
  created.intent = intent;
  created.investor = traded_product_.investor;
  created.source = traded_product_.source;
  created.product = id;
  created.reason = flat ? IntentReason::forced_flat : IntentReason::signal;
  created.close = values.closes;
  if (opens) created.open = created.target = values.opens;
  created.price = values.mark;
  created.price_source = price_source_;
  created.price_at = values.now;
  created.virtual_capital = values.capital;
  if (opens) created.stop_loss_ratio = stop.value_or(Ratio::whole(1));
  created.signal = key;
  log.step();
  if (flat)
    log.record(EntityKind::subscription, subscription, values.of_subscription + 1,
               SignalForcedFlatHandled{traded_product_.subscription, key, values.position,
                                       kind.trades ? std::optional(intent) : std::nullopt});
  if (flat && !kind.trades) return log.entries();
  log.record(EntityKind::subscription, subscription, values.of_subscription + (flat ? 2 : 1), std::move(created));
  if (kind.below_lot)
    log.record(EntityKind::subscription, subscription, values.of_subscription + 2,
               released_below_lot(traded_product_, values.intent));
  if (!kind.trades) {
    IntentsReturned returned{{id, BatchKind::shared, 0}, rules::below_min_lot, "less than one lot", {{intent, {}}}, values.batch};
    return log.step().record(EntityKind::netting_book, id.symbol(), values.of_book + 1, std::move(returned)).entries();
  }

  NettingBatchFormed formed{batch, values.now, values.mark, values.now, product.multiplier, {}};
  formed.rows.push_back(
      {intent, traded_product_.investor, traded_product_.source, values.closes, opens ? values.opens : Quantity{}});
  log.step().record(EntityKind::netting_book, id.symbol(), values.of_book + 1, std::move(formed));

  const bool buys = kind.side == Side::buy;
  const Quantity none;
  RiskApproved approved{batch,
                        ApprovalScope::whole,
                        buys ? values.ordered : none,
                        buys ? none : values.ordered,
                        rules_.limits_version,
                        opens ? values.expires_at : Time{}};
  approved.rules = newest_rules;
  const EntityRef risk{EntityKind::risk_authority, account};
  log.step().record(risk.kind, risk.key, values.of_risk + 1, std::move(approved));
  if (kind.sets_sweep)
    log.record(risk.kind, risk.key, values.of_risk + 2, DeadlineSet{risk, deadlines::sweep, values.expires_at});
  if (kind.sets_day)
    log.record(risk.kind, risk.key, values.of_risk + (kind.sets_sweep ? 3 : 2),
               DeadlineSet{risk, deadlines::day_begin, values.next_day});

  log.step().record(EntityKind::netting_book, id.symbol(), values.of_book + 2,
                    NetOrderRequested{batch, kind.side, values.ordered});
  log.step().record(EntityKind::broker_session, account, values.of_session + 1,
                    command(values.order, values.batch, values.ordered, values.now, kind.side));

  log.input("venue").record(acceptance(values.order, values.ordered, values.arrives_at, kind.side));
  log.step()
      .record(EntityKind::broker_session, account, values.of_session + 2, OrderSubmitted{values.order, batch})
      .record(EntityKind::broker_session, account, values.of_session + 3,
              OrderAccepted{values.order, batch, venue_order(values.order)});
  log.input("venue").record(OrderSendReported{values.order, SendOutcome::sent, ""});
  return log.entries();
}

std::vector<Entry> EntryBuilder::of(const OrderValues& values, const Kind& kind) const {
  CascadeLog log(values.offset, values.now);
  log.input("").record(command(values.order, values.batch, values.ordered, values.now, kind.side));
  log.step().record(EntityKind::simulated_exchange, venue_, values.of_exchange + 1,
                    acceptance(values.order, values.ordered, values.arrives_at, kind.side));
  return log.entries();
}

std::vector<Entry> EntryBuilder::of(const FillValues& values, const Kind& kind) const {
  const BatchId batch{traded_product_.product.product, BatchKind::shared, values.batch};
  ExecutionReported trade = report(values.order, '1', kind.side);
  trade.type = ExecutionType::trade;
  trade.last_quantity = trade.cumulative_quantity = values.ordered;
  trade.last_price = values.price;
  trade.fee = values.fee;
  trade.at = values.at;
  OrderFilled filled;
  filled.order = values.order;
  filled.batch = batch;
  filled.execution = trade.execution;
  filled.side = kind.side;
  filled.last_quantity = filled.cumulative_quantity = values.ordered;
  filled.last_price = values.price;
  filled.fee = values.fee;
  filled.at = values.at;
  FillSplit split;
  split.batch = batch;
  split.order = values.order;
  split.execution = trade.execution;
  split.price = values.price;
  split.quantity = values.change;
  split.fee = values.fee;
  split.multiplier = traded_product_.product.multiplier;
  split.sources.push_back({traded_product_.source, values.change});
  split.rows.push_back({{traded_product_.subscription, values.intent},
                        traded_product_.investor,
                        values.change,
                        values.cash,
                        values.fee,
                        values.residual});
  split.at = values.at;

  CascadeLog log(values.offset, values.now);
  log.input("venue").record(std::move(trade));
  log.step().record(EntityKind::broker_session, rules_.account.symbol(), values.of_session + 1, filled);
  log.step().record(EntityKind::netting_book, traded_product_.product.product.symbol(), values.of_book + 1, std::move(split));
  return log.entries();
}

std::vector<Entry> EntryBuilder::of(const BarValues& values, const Kind& kind) const {
  ExecutionReported trade = report(values.order, '1', kind.side);
  trade.type = ExecutionType::trade;
  trade.last_quantity = trade.cumulative_quantity = values.ordered;
  trade.last_price = values.price;
  trade.fee = values.fee;
  trade.at = values.at;
  CascadeLog log(values.offset, values.now);
  log.input("");
  if (const std::vector<Price>& q = values.quotes; kind.quoted)
    log.record(BarQuoted{traded_product_.product.product, {q[0], q[1], q[2], q[3]}, {q[4], q[5], q[6], q[7]}, values.now});
  log.record(BarObserved{traded_product_.product.product, values.open, values.high, values.low, values.close, values.volume,
                         values.opened_at, values.now});
  log.step().record(EntityKind::simulated_exchange, venue_, values.of_exchange + 1, std::move(trade));
  return log.entries();
}

// Builds the journal entries for a deadline of the risk authority.
std::vector<Entry> words_of(const DeadlineValues& values, const Kind& kind, AccountId account,
                            std::span<const ProductId> products, const std::string& price_source) {
  const EntityRef risk{EntityKind::risk_authority, account.symbol()};
  const char* const name = kind.of_day ? deadlines::day_begin : deadlines::sweep;
  CascadeLog log(values.offset, values.at);
  log.input("timer");
  for (std::size_t i = 0; i < products.size(); ++i)
    log.record(MarkCaptured{products[i], values.marks[i], price_source, values.marked_at[i], {}});
  log.record(DeadlineReached{risk, name, values.at});
  if (kind.sets_day) log.step().record(risk.kind, risk.key, values.of_risk + 1, DeadlineSet{risk, name, values.next_day});
  return log.entries();
}

}  // namespace tally::backtest::fast_path
