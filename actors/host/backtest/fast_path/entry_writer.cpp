// Writes the backtest fast path's journal entries. A cascade (one input and all events that it causes) is written as a Row of
// values for a byte template (Form) if possible. Journal offsets and stream sequence numbers (`of_*`) then advance by the number
// of entries and events that EntryBuilder produces for the cascade.
#include "actors/host/backtest/fast_path/entry_writer.hpp"

#include <algorithm>
#include <random>

#include "market/market_data/book_hash.hpp"
#include "strategy/engine/intent.hpp"
#include "messages/stored.hpp"

namespace tally::backtest::fast_path {
namespace {

// Generates the values of sample entries. They are long, unique markers, or realistic values if `realistic` is set.
struct SampleGenerator {
  std::mt19937_64 random;
  bool realistic;

  std::uint64_t bits() {
    return realistic ? random() >> (8 + random() % 50) : (random() | std::uint64_t{3} << 60) & ~(std::uint64_t{1} << 63);
  }
  void make(std::uint64_t& value) { value = realistic ? bits() : bits() & ~std::uint64_t{127}; }
  void make(Time& value) {  // 19 digits, like a present-day timestamp
    value.ns = static_cast<std::int64_t>(realistic ? 1'600'000'000'000'000'000 + random() % 400'000'000'000'000'000 : bits());
  }
  template <class Tag, class Rep, int Scale>
  void make(Decimal<Tag, Rep, Scale>& value) {
    Rep units = static_cast<Rep>(bits());
    if (sizeof(Rep) > 8 && !realistic) units = units << 50 | static_cast<Rep>(bits() >> 12);
    value = Decimal<Tag, Rep, Scale>::from_units(realistic && random() % 2 ? -units : units);
  }
  template <class Tag, std::size_t Capacity>
  void make(Token<Tag, Capacity>& value) {
    std::string text(25, 'T');
    for (char& c : text) c = static_cast<char>('A' + random() % 26);
    value = Token<Tag, Capacity>(text);
  }
  template <class T>
  void make(std::vector<T>& items) {
    for (T& value : items) make(value);
  }
};

template <class Values>
Values sample_values(Values values, std::uint64_t seed, bool realistic) {
  SampleGenerator make{std::mt19937_64(seed), realistic};
  shape::for_each_member<Values>([&](auto member) { make.make(values.*(member.pointer)); });
  return values;
}

// Derives a template from marker values and verifies it on two random samples. Returns nullopt if the bytes differ.
template <class Values, class EntriesOf>
std::optional<Form> derive_verified_form(const Values& prototype, const EntriesOf& entries_of) {
  const Values markers = sample_values(prototype, 1, false);
  Form form(entries_of(markers), Row(markers));
  for (const std::uint64_t seed : {2, 3}) {
    const Values other = sample_values(prototype, seed, true);
    std::vector<std::byte> stored;
    for (const Entry& entry : entries_of(other)) store_entry(entry, stored);
    if (!std::ranges::equal(form.fill(Row(other)), stored)) return std::nullopt;
  }
  return form;
}

}  // namespace

EntryWriter::EntryWriter(const Account& account, DeterministicHost& account_host, DeterministicHost& venue_host, Keeper keeper,
                         std::string price_source)
    : account_(account),
      shard_(account_host.core().shard()),
      venue_(venue_host.core().shard()),
      keeper_(std::move(keeper)),
      price_source_(std::move(price_source)),
      account_offset_(account_host.core().state().end),
      venue_offset_(venue_host.core().state().end) {
  const auto sequence = [](DeterministicHost& host, EntityKind kind, Symbol key) { return host.cell({kind, key}).sequence(); };
  risk_sequence_ = sequence(account_host, EntityKind::risk_authority, shard_);
  session_sequence_ = sequence(account_host, EntityKind::broker_session, shard_);
  exchange_sequence_ = sequence(venue_host, EntityKind::simulated_exchange, venue_);
  for (const TradedProduct& place : account_.places()) {
    const Symbol product = place.product.product.symbol();
    ProductStreams& streams = streams_.emplace_back(OrderNames(account_.rules().account, place.product.product));
    streams.of_signal = sequence(account_host, EntityKind::signal, product);
    streams.of_book = sequence(account_host, EntityKind::netting_book, product);
    if (!place.subscription.empty())
      streams.of_subscription = sequence(account_host, EntityKind::subscription, place.subscription.symbol());
  }
}

template <class Values, class EntriesOf>
void EntryWriter::write_entries(Symbol shard, Forms& forms, const Kind& kind, const Values& values, const EntriesOf& entries_of) {
  auto cached = std::ranges::find(forms, kind, [](const auto& form) { return form.first; });
  if (cached == forms.end()) cached = forms.insert(forms.end(), {kind, derive_verified_form(values, entries_of)});
  if (const Row row(values); cached->second && cached->second->fits(row)) return keeper_.row(shard, *cached->second, row);
  for (const Entry& entry : entries_of(values)) keeper_.entry(shard, entry);
}

template <class Values>
void EntryWriter::write_cascade(Symbol shard, Forms& forms, std::size_t place, const Kind& kind, const Values& values) {
  write_entries(shard, forms, kind, values, [&](const Values& sample) {
    return EntryBuilder(account_.rules(), account_.places()[place], venue_, price_source_, streams_[place].key).of(sample, kind);
  });
}

void EntryWriter::signal(std::size_t product_index, const SizedIntent& sized, const StrategyIntent& intent,
                         Quantity position_before) {
  const TradedProduct& place = account_.places()[product_index];
  ProductStreams& streams = streams_[product_index];
  const VenueConfigured& venue = account_.rules().venue;
  if (streams.key.empty()) {
    const IdempotencyKey whole = strategy::signal_key_of(intent);
    streams.key = whole.text().substr(0, whole.text().size() - std::to_string(intent.anchor_closed_at.ns).size());
  }
  streams.order = streams.names.of(place.batches);

  const Price half_spread = Price::from_units(place.product.tick.units() * venue.half_spread_ticks);
  const Order order = place.order.value_or(Order{});
  Kind kind{intent.direction.value, order.side,     intent.stop_loss_ratio.has_value(),
            sized.sets_sweep,       sized.sets_day, half_spread != Price{}};
  kind.below_lot = sized.below_lot;
  kind.trades = sized.trades();
  SignalValues values;
  values.offset = account_offset_;
  values.of_signal = streams.of_signal;
  values.of_subscription = streams.of_subscription;
  values.of_book = streams.of_book;
  values.of_risk = risk_sequence_;
  values.of_session = session_sequence_;
  values.intent = place.intents;
  values.batch = kind.trades ? place.batches : place.returns;
  values.now = intent.anchor_closed_at;
  values.mark = place.price;
  values.bid = place.price - half_spread;
  values.ask = place.price + half_spread;
  values.book_hash = book_hash_of(values.bid, values.ask);
  values.stop = intent.stop_loss_ratio.value_or(Ratio{});
  values.position = position_before;
  values.closes = sized.closes;
  values.opens = sized.opens;
  values.ordered = order.quantity;
  values.capital = sized.capital;
  values.expires_at = sized.expires_at;
  values.next_day = account_.risk().day_at;
  values.arrives_at = order.arrives_at;
  values.order = streams.order;
  write_cascade(shard_, streams.signals, product_index, kind, values);
  ++streams.of_signal;
  if (!sized.exists()) {
    account_offset_ += 3;
    ++streams.of_subscription;
    return;
  }
  streams.of_subscription += sized.opens != Quantity{} ? 1 : 2;
  if (!kind.trades) {
    account_offset_ += 4;
    ++streams.of_book;
    return;
  }
  const Kind order_kind{0, kind.side};
  write_cascade(
      venue_, streams.orders, product_index, order_kind,
      OrderValues{venue_offset_, exchange_sequence_, place.batches, values.now, values.arrives_at, values.ordered, values.order});

  account_offset_ += 10;
  venue_offset_ += 2;
  streams.of_book += 2;
  risk_sequence_ += 1 + kind.sets_sweep + kind.sets_day;
  session_sequence_ += 3;
  ++exchange_sequence_;
}

void EntryWriter::trade(std::size_t product_index, const Traded& traded, const BarObserved& bar, const BarQuoted* quotes) {
  const TradedProduct& place = account_.places()[product_index];
  ProductStreams& streams = streams_[product_index];
  const Quantity ordered = abs(traded.quantity);
  const Kind kind{0, traded.quantity > Quantity{} ? Side::buy : Side::sell};
  BarValues values{venue_offset_, exchange_sequence_, bar.open,  bar.high,     bar.low, bar.close,  bar.volume,
                   bar.opened_at, bar.closed_at,      traded.at, traded.price, ordered, traded.fee, streams.order};
  Kind bar_kind = kind;
  bar_kind.quoted = quotes != nullptr;
  if (quotes) {
    const QuoteBar &bid = quotes->bid, &ask = quotes->ask;
    values.quotes = {bid.open, bid.high, bid.low, bid.close, ask.open, ask.high, ask.low, ask.close};
  }
  write_cascade(venue_, streams.bars, product_index, bar_kind, values);
  write_cascade(
      shard_, streams.fills, product_index, kind,
      FillValues{account_offset_, streams.of_book, session_sequence_, place.intents, place.batches, bar.closed_at, traded.at,
                 traded.price, ordered, traded.quantity, traded.fee, traded.cash, traded.residual, streams.order});
  account_offset_ += 3;
  venue_offset_ += 2;
  ++streams.of_book;
  ++session_sequence_;
  ++exchange_sequence_;
}

void EntryWriter::deadline(bool of_day, bool sets_next_day, std::span<const ProductId> products, DeadlineValues& values) {
  values.offset = account_offset_;
  values.of_risk = risk_sequence_;
  Kind kind{static_cast<int>(products.size())};
  kind.of_day = of_day;
  kind.sets_day = sets_next_day;
  const auto entries_of = [&](const DeadlineValues& sample) {
    return words_of(sample, kind, account_.rules().account, products, price_source_);
  };
  constexpr std::size_t products_max = (Row::values_max - 4) / 2;
  if (products.size() <= products_max)
    write_entries(shard_, deadlines_, kind, values, entries_of);
  else
    for (const Entry& entry : entries_of(values)) keeper_.entry(shard_, entry);
  account_offset_ += 1 + sets_next_day;
  risk_sequence_ += sets_next_day;
}

void EntryWriter::input(Time now, const char* producer, std::vector<Message> messages) {
  entry_.events.clear();
  for (Message& message : messages) entry_.events.push_back({EntityRef{}, 0, std::move(message)});
  entry_.offset = entry_.correlation = ++account_offset_;
  entry_.causation = 0;
  entry_.at = entry_.recorded_at = now;
  entry_.producer = producer;
  keeper_.entry(shard_, entry_);
}

void EntryWriter::follow(EntityKind kind, std::size_t place, Message message) {
  const bool is_subscription = kind == EntityKind::subscription;
  const Symbol key = is_subscription ? account_.places()[place].subscription.symbol() : shard_;
  std::uint64_t& sequence = is_subscription ? streams_[place].of_subscription : risk_sequence_;
  entry_.events.clear();
  entry_.events.push_back({EntityRef{kind, key}, ++sequence, std::move(message)});
  entry_.causation = account_offset_;
  entry_.offset = ++account_offset_;
  entry_.producer.clear();
  keeper_.entry(shard_, entry_);
}

}  // namespace tally::backtest::fast_path
