#include "actors/host/backtest/fast_path/entry_writer.hpp"

#include <algorithm>
#include <random>

#include "market/market_data/book_hash.hpp"
#include "strategy/engine/intent.hpp"
#include "messages/stored.hpp"

namespace tally::backtest::fast_path {
namespace {

// Generator of unique marker values or, with `common`, of typical values.
struct MadeUp {
  std::mt19937_64 random;
  bool common;

  std::uint64_t bits() {
    return common ? random() >> (8 + random() % 50) : (random() | std::uint64_t{3} << 60) & ~(std::uint64_t{1} << 63);
  }
  void make(std::uint64_t& value) { value = common ? bits() : bits() & ~std::uint64_t{127}; }
  void make(Time& value) {  // as many digits as a time has
    value.ns = static_cast<std::int64_t>(common ? 1'600'000'000'000'000'000 + random() % 400'000'000'000'000'000 : bits());
  }
  template <class Tag, class Rep, int Scale>
  void make(Decimal<Tag, Rep, Scale>& value) {
    Rep units = static_cast<Rep>(bits());
    if (sizeof(Rep) > 8 && !common) units = units << 50 | static_cast<Rep>(bits() >> 12);
    value = Decimal<Tag, Rep, Scale>::from_units(common && random() % 2 ? -units : units);
  }
  template <class Tag, std::size_t Capacity>
  void make(Token<Tag, Capacity>& value) {
    std::string text(25, 'T');
    for (char& c : text) c = static_cast<char>('A' + random() % 26);
    value = Token<Tag, Capacity>(text);
  }
  template <class T>
  void make(std::vector<T>& values) {
    for (T& value : values) make(value);
  }
};

template <class Said>
Said made_up(Said said, std::uint64_t seed, bool common) {
  MadeUp make{std::mt19937_64(seed), common};
  shape::for_each_member<Said>([&](auto member) { make.make(said.*(member.pointer)); });
  return said;
}

// Returns none if the stored bytes do not fit a template.
template <class Said, class EntriesOf>
std::optional<Form> form_of(const Said& like, const EntriesOf& entries_of) {
  const Said trial = made_up(like, 1, false);
  Form form(entries_of(trial), Row(trial));
  for (const std::uint64_t seed : {2, 3}) {
    const Said other = made_up(like, seed, true);
    std::vector<std::byte> stored;
    for (const Entry& entry : entries_of(other)) store_entry(entry, stored);
    if (!std::ranges::equal(form.fill(Row(other)), stored)) return std::nullopt;
  }
  return form;
}

}  // namespace

EntryWriter::EntryWriter(const Account& account, DeterministicHost& of_account, DeterministicHost& of_venue, Keeper keeper,
                         std::string price_source)
    : account_(account),
      shard_(of_account.core().shard()),
      venue_(of_venue.core().shard()),
      keeper_(std::move(keeper)),
      price_source_(std::move(price_source)),
      of_account_(of_account.core().state().end),
      of_venue_(of_venue.core().state().end) {
  const auto sequence = [](DeterministicHost& host, EntityKind kind, Symbol key) { return host.cell({kind, key}).sequence(); };
  of_risk_ = sequence(of_account, EntityKind::risk_authority, shard_);
  of_session_ = sequence(of_account, EntityKind::broker_session, shard_);
  of_exchange_ = sequence(of_venue, EntityKind::simulated_exchange, venue_);
  for (const TradedProduct& place : account_.places()) {
    const Symbol product = place.product.product.symbol();
    Lane& lane = lanes_.emplace_back(OrderNames(account_.rules().account, place.product.product));
    lane.of_signal = sequence(of_account, EntityKind::signal, product);
    lane.of_book = sequence(of_account, EntityKind::netting_book, product);
    if (!place.subscription.empty())
      lane.of_subscription = sequence(of_account, EntityKind::subscription, place.subscription.symbol());
  }
}

template <class Said, class EntriesOf>
void EntryWriter::keep(Symbol shard, Forms& forms, const Kind& kind, const Said& said, const EntriesOf& entries_of) {
  auto known = std::ranges::find(forms, kind, [](const auto& form) { return form.first; });
  if (known == forms.end()) known = forms.insert(forms.end(), {kind, form_of(said, entries_of)});
  if (const Row row(said); known->second && known->second->fits(row)) return keeper_.row(shard, *known->second, row);
  for (const Entry& entry : entries_of(said)) keeper_.entry(shard, entry);
}

template <class Said>
void EntryWriter::say(Symbol shard, Forms& forms, std::size_t place, const Kind& kind, const Said& said) {
  keep(shard, forms, kind, said, [&](const Said& any) {
    return EntryBuilder(account_.rules(), account_.places()[place], venue_, price_source_, lanes_[place].key).of(any, kind);
  });
}

void EntryWriter::signal(std::size_t which, const SizedIntent& wished, const StrategyIntent& intent, Quantity held) {
  const TradedProduct& place = account_.places()[which];
  Lane& lane = lanes_[which];
  const VenueConfigured& venue = account_.rules().venue;
  if (lane.key.empty()) {
    const IdempotencyKey whole = strategy::signal_key_of(intent);
    lane.key = whole.text().substr(0, whole.text().size() - std::to_string(intent.anchor_closed_at.ns).size());
  }
  lane.order = lane.names.of(place.batches);

  const Price half = Price::from_units(place.product.tick.units() * venue.half_spread_ticks);
  const Order order = place.order.value_or(Order{});
  Kind kind{intent.direction.value, order.side,      intent.stop_loss_ratio.has_value(),
            wished.sets_sweep,      wished.sets_day, half != Price{}};
  kind.below_lot = wished.below_lot;
  kind.trades = wished.trades();
  SignalValues said;
  said.offset = of_account_;
  said.of_signal = lane.of_signal;
  said.of_subscription = lane.of_subscription;
  said.of_book = lane.of_book;
  said.of_risk = of_risk_;
  said.of_session = of_session_;
  said.intent = place.intents;
  said.batch = kind.trades ? place.batches : place.returns;
  said.now = intent.anchor_closed_at;
  said.mark = place.price;
  said.bid = place.price - half;
  said.ask = place.price + half;
  said.book_hash = book_hash_of(said.bid, said.ask);
  said.stop = intent.stop_loss_ratio.value_or(Ratio{});
  said.position = held;
  said.closes = wished.closes;
  said.opens = wished.opens;
  said.ordered = order.quantity;
  said.capital = wished.capital;
  said.expires_at = wished.expires_at;
  said.next_day = account_.risk().day_at;
  said.arrives_at = order.arrives_at;
  said.order = lane.order;
  say(shard_, lane.signals, which, kind, said);
  ++lane.of_signal;
  if (!wished.exists()) {
    of_account_ += 3;
    ++lane.of_subscription;
    return;
  }
  lane.of_subscription += wished.opens != Quantity{} ? 1 : 2;
  if (!kind.trades) {
    of_account_ += 4;
    ++lane.of_book;
    return;
  }
  const Kind of_venue{0, kind.side};
  say(venue_, lane.orders, which, of_venue,
      OrderValues{of_venue_, of_exchange_, place.batches, said.now, said.arrives_at, said.ordered, said.order});

  of_account_ += 10;
  of_venue_ += 2;
  lane.of_book += 2;
  of_risk_ += 1 + kind.sets_sweep + kind.sets_day;
  of_session_ += 3;
  ++of_exchange_;
}

void EntryWriter::trade(std::size_t which, const Traded& traded, const BarObserved& bar, const BarQuoted* quotes) {
  const TradedProduct& place = account_.places()[which];
  Lane& lane = lanes_[which];
  const Quantity ordered = abs(traded.quantity);
  const Kind kind{0, traded.quantity > Quantity{} ? Side::buy : Side::sell};
  BarValues values{of_venue_,     of_exchange_,  bar.open,  bar.high,     bar.low, bar.close,  bar.volume,
                   bar.opened_at, bar.closed_at, traded.at, traded.price, ordered, traded.fee, lane.order};
  Kind of_bar = kind;
  of_bar.quoted = quotes != nullptr;
  if (quotes) {
    const QuoteBar &bid = quotes->bid, &ask = quotes->ask;
    values.quotes = {bid.open, bid.high, bid.low, bid.close, ask.open, ask.high, ask.low, ask.close};
  }
  say(venue_, lane.bars, which, of_bar, values);
  say(shard_, lane.fills, which, kind,
      FillValues{of_account_, lane.of_book, of_session_, place.intents, place.batches, bar.closed_at, traded.at, traded.price,
                 ordered, traded.quantity, traded.fee, traded.cash, traded.residual, lane.order});
  of_account_ += 3;
  of_venue_ += 2;
  ++lane.of_book;
  ++of_session_;
  ++of_exchange_;
}

void EntryWriter::deadline(bool of_day, bool next, std::span<const ProductId> products, DeadlineValues& said) {
  said.offset = of_account_;
  said.of_risk = of_risk_;
  Kind kind{static_cast<int>(products.size())};
  kind.of_day = of_day;
  kind.sets_day = next;
  const auto entries_of = [&](const DeadlineValues& any) {
    return words_of(any, kind, account_.rules().account, products, price_source_);
  };
  constexpr std::size_t products_max = (Row::values_max - 4) / 2;
  if (products.size() <= products_max)
    keep(shard_, deadlines_, kind, said, entries_of);
  else
    for (const Entry& entry : entries_of(said)) keeper_.entry(shard_, entry);
  of_account_ += 1 + next;
  of_risk_ += next;
}

void EntryWriter::input(Time now, const char* producer, std::vector<Message> messages) {
  entry_.events.clear();
  for (Message& message : messages) entry_.events.push_back({EntityRef{}, 0, std::move(message)});
  entry_.offset = entry_.correlation = ++of_account_;
  entry_.causation = 0;
  entry_.at = entry_.recorded_at = now;
  entry_.producer = producer;
  keeper_.entry(shard_, entry_);
}

void EntryWriter::follow(EntityKind kind, std::size_t place, Message message) {
  const bool of_subscription = kind == EntityKind::subscription;
  const Symbol key = of_subscription ? account_.places()[place].subscription.symbol() : shard_;
  std::uint64_t& sequence = of_subscription ? lanes_[place].of_subscription : of_risk_;
  entry_.events.clear();
  entry_.events.push_back({EntityRef{kind, key}, ++sequence, std::move(message)});
  entry_.causation = of_account_;
  entry_.offset = ++of_account_;
  entry_.producer.clear();
  keeper_.entry(shard_, entry_);
}

}  // namespace tally::backtest::fast_path
