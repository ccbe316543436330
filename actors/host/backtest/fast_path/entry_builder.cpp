#include "actors/host/backtest/fast_path/entry_builder.hpp"

#include "actors/host/backtest/fast_path/order_names.hpp"
#include "actors/risk_authority/deadlines.hpp"
#include "actors/subscription/rules.hpp"
#include "messages/formats.hpp"

namespace tally::backtest::fast_path {
namespace {

// Entries of one shard, one after another.
class Log {
 public:
  Log(std::uint64_t offset, Time now) : offset_(offset), now_(now) {}

  Log& input(const char* producer) {
    add().producer = producer;
    entries_.back().correlation = entries_.back().offset;
    return *this;
  }
  Log& step() {
    const Offset correlation = entries_.back().correlation;
    Entry& entry = add();
    entry.causation = entry.offset - 1;
    entry.correlation = correlation;
    return *this;
  }
  template <class M>
  Log& say(M body) {
    entries_.back().events.push_back({EntityRef{}, 0, std::move(body)});
    return *this;
  }
  template <class M>
  Log& say(EntityKind kind, Symbol key, std::uint64_t sequence, M body) {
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

IntentReleased released_below_lot(const TradedProduct& place, std::uint64_t intent) {
  return {
      {place.subscription, intent}, place.product.product, {}, rules::below_min_lot, "the position size is less than one lot"};
}

ExecutionReported EntryBuilder::report(const ClientOrderId& order, char which, Side side) const {
  ExecutionReported report;
  report.order = order;
  report.venue_order = venue_order(order);
  report.execution = execution_of(order, which);
  report.product = place_.product.product;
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
  command.batch = {place_.product.product, BatchKind::shared, batch};
  command.side = side;
  command.quantity = ordered;
  command.commanded_at = now;
  command.account = rules_.account;
  return command;
}

std::vector<Entry> EntryBuilder::of(const SignalValues& said, const Kind& kind) const {
  const ProductDefined& product = place_.product;
  const ProductId id = product.product;
  const Symbol account = rules_.account.symbol(), subscription = place_.subscription.symbol();
  const BatchId batch{id, BatchKind::shared, said.batch};
  const IntentId intent{place_.subscription, said.intent};
  const Direction direction{static_cast<std::int8_t>(kind.direction)};
  const bool flat = kind.direction == 0, opens = !flat && !kind.below_lot;
  const std::optional<Ratio> stop = kind.has_stop ? std::optional(said.stop) : std::nullopt;
  const IdempotencyKey key(key_ + std::to_string(said.now.ns));

  MidPriceCaptured top;
  top.product = id;
  top.state = kind.two_sided ? BookState::two_sided : BookState::locked;
  top.bid = said.bid;
  top.ask = said.ask;
  top.mid = said.mark;
  top.source = price_source_;
  top.book_hash = said.book_hash;
  top.at = said.now;
  Log log(said.offset, said.now);
  log.input("strategy")
      .say(MarkCaptured{id, said.mark, price_source_, said.now, {}})
      .say(std::move(top))
      .say(SendSignal{key, place_.source, id, direction, stop});

  SignalReceived received;
  received.key = key;
  received.source = place_.source;
  received.product = id;
  received.direction = direction;
  received.stop_loss_ratio = stop;
  received.received_at = received.mark_at = said.now;
  received.mark = said.mark;
  received.mark_source = price_source_;
  received.lot = product.lot;
  received.multiplier = product.multiplier;
  received.subscriptions = {place_.subscription};
  log.step().say(EntityKind::signal, id.symbol(), said.of_signal + 1, std::move(received));

  IntentCreated wish;
  wish.intent = intent;
  wish.investor = place_.investor;
  wish.source = place_.source;
  wish.product = id;
  wish.reason = flat ? IntentReason::forced_flat : IntentReason::signal;
  wish.close = said.closes;
  if (opens) wish.open = wish.target = said.opens;
  wish.price = said.mark;
  wish.price_source = price_source_;
  wish.price_at = said.now;
  wish.virtual_capital = said.capital;
  if (opens) wish.stop_loss_ratio = stop.value_or(Ratio::whole(1));
  wish.signal = key;
  log.step();
  if (flat)
    log.say(EntityKind::subscription, subscription, said.of_subscription + 1,
            SignalForcedFlatHandled{place_.subscription, key, said.position, kind.trades ? std::optional(intent) : std::nullopt});
  if (flat && !kind.trades) return log.entries();
  log.say(EntityKind::subscription, subscription, said.of_subscription + (flat ? 2 : 1), std::move(wish));
  if (kind.below_lot)
    log.say(EntityKind::subscription, subscription, said.of_subscription + 2, released_below_lot(place_, said.intent));
  if (!kind.trades) {
    IntentsReturned returned{{id, BatchKind::shared, 0}, rules::below_min_lot, "less than one lot", {{intent, {}}}, said.batch};
    return log.step().say(EntityKind::netting_book, id.symbol(), said.of_book + 1, std::move(returned)).entries();
  }

  NettingBatchFormed formed{batch, said.now, said.mark, said.now, product.multiplier, {}};
  formed.rows.push_back({intent, place_.investor, place_.source, said.closes, opens ? said.opens : Quantity{}});
  log.step().say(EntityKind::netting_book, id.symbol(), said.of_book + 1, std::move(formed));

  const bool buys = kind.side == Side::buy;
  const Quantity none;
  RiskApproved approved{batch,
                        ApprovalScope::whole,
                        buys ? said.ordered : none,
                        buys ? none : said.ordered,
                        rules_.limits_version,
                        opens ? said.expires_at : Time{}};
  approved.rules = newest_rules;
  const EntityRef risk{EntityKind::risk_authority, account};
  log.step().say(risk.kind, risk.key, said.of_risk + 1, std::move(approved));
  if (kind.sets_sweep) log.say(risk.kind, risk.key, said.of_risk + 2, DeadlineSet{risk, deadlines::sweep, said.expires_at});
  if (kind.sets_day)
    log.say(risk.kind, risk.key, said.of_risk + (kind.sets_sweep ? 3 : 2),
            DeadlineSet{risk, deadlines::day_begin, said.next_day});

  log.step().say(EntityKind::netting_book, id.symbol(), said.of_book + 2, NetOrderRequested{batch, kind.side, said.ordered});
  log.step().say(EntityKind::broker_session, account, said.of_session + 1,
                 command(said.order, said.batch, said.ordered, said.now, kind.side));

  log.input("venue").say(acceptance(said.order, said.ordered, said.arrives_at, kind.side));
  log.step()
      .say(EntityKind::broker_session, account, said.of_session + 2, OrderSubmitted{said.order, batch})
      .say(EntityKind::broker_session, account, said.of_session + 3, OrderAccepted{said.order, batch, venue_order(said.order)});
  log.input("venue").say(OrderSendReported{said.order, SendOutcome::sent, ""});
  return log.entries();
}

std::vector<Entry> EntryBuilder::of(const OrderValues& said, const Kind& kind) const {
  Log log(said.offset, said.now);
  log.input("").say(command(said.order, said.batch, said.ordered, said.now, kind.side));
  log.step().say(EntityKind::simulated_exchange, venue_, said.of_exchange + 1,
                 acceptance(said.order, said.ordered, said.arrives_at, kind.side));
  return log.entries();
}

std::vector<Entry> EntryBuilder::of(const FillValues& said, const Kind& kind) const {
  const BatchId batch{place_.product.product, BatchKind::shared, said.batch};
  ExecutionReported trade = report(said.order, '1', kind.side);
  trade.type = ExecutionType::trade;
  trade.last_quantity = trade.cumulative_quantity = said.ordered;
  trade.last_price = said.price;
  trade.fee = said.fee;
  trade.at = said.at;
  OrderFilled filled;
  filled.order = said.order;
  filled.batch = batch;
  filled.execution = trade.execution;
  filled.side = kind.side;
  filled.last_quantity = filled.cumulative_quantity = said.ordered;
  filled.last_price = said.price;
  filled.fee = said.fee;
  filled.at = said.at;
  FillSplit split;
  split.batch = batch;
  split.order = said.order;
  split.execution = trade.execution;
  split.price = said.price;
  split.quantity = said.change;
  split.fee = said.fee;
  split.multiplier = place_.product.multiplier;
  split.sources.push_back({place_.source, said.change});
  split.rows.push_back({{place_.subscription, said.intent}, place_.investor, said.change, said.cash, said.fee, said.residual});
  split.at = said.at;

  Log log(said.offset, said.now);
  log.input("venue").say(std::move(trade));
  log.step().say(EntityKind::broker_session, rules_.account.symbol(), said.of_session + 1, filled);
  log.step().say(EntityKind::netting_book, place_.product.product.symbol(), said.of_book + 1, std::move(split));
  return log.entries();
}

std::vector<Entry> EntryBuilder::of(const BarValues& said, const Kind& kind) const {
  ExecutionReported trade = report(said.order, '1', kind.side);
  trade.type = ExecutionType::trade;
  trade.last_quantity = trade.cumulative_quantity = said.ordered;
  trade.last_price = said.price;
  trade.fee = said.fee;
  trade.at = said.at;
  Log log(said.offset, said.now);
  log.input("");
  if (const std::vector<Price>& q = said.quotes; kind.quoted)
    log.say(BarQuoted{place_.product.product, {q[0], q[1], q[2], q[3]}, {q[4], q[5], q[6], q[7]}, said.now});
  log.say(BarObserved{place_.product.product, said.open, said.high, said.low, said.close, said.volume, said.opened_at, said.now});
  log.step().say(EntityKind::simulated_exchange, venue_, said.of_exchange + 1, std::move(trade));
  return log.entries();
}

std::vector<Entry> words_of(const DeadlineValues& said, const Kind& kind, AccountId account, std::span<const ProductId> products,
                            const std::string& price_source) {
  const EntityRef risk{EntityKind::risk_authority, account.symbol()};
  const char* const name = kind.of_day ? deadlines::day_begin : deadlines::sweep;
  Log log(said.offset, said.at);
  log.input("timer");
  for (std::size_t i = 0; i < products.size(); ++i)
    log.say(MarkCaptured{products[i], said.marks[i], price_source, said.marked_at[i], {}});
  log.say(DeadlineReached{risk, name, said.at});
  if (kind.sets_day) log.step().say(risk.kind, risk.key, said.of_risk + 1, DeadlineSet{risk, name, said.next_day});
  return log.entries();
}

}  // namespace tally::backtest::fast_path
