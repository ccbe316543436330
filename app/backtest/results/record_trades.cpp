// The part of the backtest's Recorder that keeps each strategy's lots, round trips and chart markers. A Book is one strategy's
// position in one product.
#include <algorithm>

#include "app/backtest/results/record.hpp"

namespace tally::backtest {
namespace {

constexpr std::size_t largest_trips_max = 20;

}  // namespace

// Keeps the markers of every `stride`-th round trip, and doubles the stride whenever there are too many.
void Markers::add(const Marker& marker) {
  if (marker.trip % stride == 0) kept.push_back(marker);
  while (kept.size() > kept_max) {
    stride *= 2;
    std::erase_if(kept, [this](const Marker& old) { return old.trip % stride != 0; });
  }
}

Recorder::Book& Recorder::book_of(SignalSourceId source, ProductId product, Multiplier multiplier) {
  const auto [found, first] = books_.try_emplace(pair_of(source, product));
  Book& book = found->second;
  Trade& trade = book.trade;
  if (first) {
    book.names = found->first;
    trade.key = {std::string(account_.text()), std::string(source.text()), std::string(product.text())};
    book.product = &this->product(product);
    trade.currency = book.product->currency.empty() ? config_.profile.account.currency : book.product->currency;
    if (const auto series = series_of_.find(product); series != series_of_.end()) {
      book.series = series->second;
      book.trips = &trips_.of(trade.key, multiplier, book.series, book.product->currency);
      books_with_trips_.push_back(&book);
    }
  }
  return book;
}

// Fills in the book's current trade, without booking it yet.
Recorder::Book& Recorder::traded(SignalSourceId source, ProductId product, const LotFill& fill, std::string_view exit_reason,
                                 std::string_view order) {
  Book& book = book_of(source, product, fill.multiplier);
  Trade& trade = book.trade;
  trade.id = fill.execution;
  trade.order = order;
  trade.fill = fill.execution.text();
  trade.at = fill.at;
  trade.side = fill.quantity > Quantity{} ? Side::buy : Side::sell;
  trade.quantity.value = abs(fill.quantity);
  trade.price.value = fill.price;
  trade.fee.value = {};
  trade.exit_reason = sign(book.position) == -sign(fill.quantity) ? exit_reason : std::string_view();
  trade.multiplier = fill.multiplier;
  return book;
}

// Returns the exit reason of a strategy's share of a fill. If its subscriptions differ, any other reason outranks "signal".
std::string_view Recorder::exit_reason_in(const BatchId& batch, const std::vector<SplitRow>& rows, SignalSourceId source) const {
  if (batch.kind == BatchKind::move) return "move";
  for (const SplitRow& row : rows)
    if (const auto reason = exit_reasons_.of(batch, row.intent);
        reason != "signal" && source_of(row.intent.subscription) == source)
      return reason;
  return "signal";
}

void Recorder::book(Book& book) {
  const Trade& trade = book.trade;
  if (listeners_.trade) listeners_.trade(trade);
  const Quantity before = book.position;
  book.position += trade.side == Side::buy ? trade.quantity.value : -trade.quantity.value;
  const Booked& booked = book.lots.book(trade, ++booked_);
  if (listeners_.segment)
    for (const Segment& segment : booked.segments) listeners_.segment(trade, segment);
  if (!book.trips) return;
  const auto stop = stop_ratios_.find(book.names);
  trips_.add(*book.trips, trade, stop == stop_ratios_.end() ? 0 : stop->second, rate_of(book.product->currency));
  if (listeners_.detail == Detail::report) mark_trade(book, before);
}

// Adds entry and exit markers to the price chart if the position opened, closed or reversed.
void Recorder::mark_trade(Book& book, Quantity before) {
  const Quantity flat;
  const bool is_long = book.position > flat, is_short = book.position < flat;
  if (is_long == (before > flat) && is_short == (before < flat)) return;
  Markers& markers = markers_[book.series];
  const std::int64_t at = book.trade.at.ns;
  const double price = number_of(book.trade.price.value);
  if (before != flat) markers.add({at, price, Marker::Kind::exit, book.trip});
  if (book.position == flat) return;
  book.trip = markers.trips++;
  markers.add({at, price, is_long ? Marker::Kind::long_entry : Marker::Kind::short_entry, book.trip});
}

StopBreaches Recorder::stop_breaches() const {
  StopBreaches all = stop_breaches_;
  for (const OpenTrip& open : open_trips()) all.add(open.trip, true);
  return all;
}

std::map<std::pair<std::string, std::string>, BookResult> Recorder::books() const {
  std::map<std::pair<std::string, std::string>, BookResult> all;
  for (const auto& [names, book] : books_)
    all.try_emplace({book.trade.key.strategy, book.trade.key.symbol}, BookResult{book.lots.total(), book.meter});
  return all;
}

std::vector<OpenLot> Recorder::open_lots() const {
  std::map<std::uint64_t, OpenLot> by_number;
  for (const auto& [names, book] : books_) book.lots.list_open(book.trade.key, by_number);
  std::vector<OpenLot> all;
  for (auto& [number, lot] : by_number) all.push_back(std::move(lot));
  return all;
}

// Processes the chunk's bars up to `until`, and records the round trips that have closed.
void Recorder::pass(const MarketChunk& chunk, const strategy::Closes& closes, Time until) {
  for (std::uint32_t series = 0; series < first_.size(); ++series)
    if (const strategy::Closes::Series* unseen = first_[series] ? nullptr : closes.of(series);
        unseen && unseen->closed_at[0] <= until.ns)
      first_[series] = chunk.bars[unseen->place(0)].open;
  trips_.pass(chunk.bars, closes, until, [this](const RoundTrip& trip) {
    books_with_trips_[trip.book]->meter.add(trip);
    trades_.add(trip);
    stop_breaches_.add(trip, false);
    if (listeners_.detail == Detail::report) weigh(trip);
    if (listeners_.trip) listeners_.trip(trip);
  });
}

// Keeps the round trips with the largest absolute P&L for the report.
void Recorder::weigh(const RoundTrip& trip) {
  const auto has_larger_pnl = [](const RoundTrip& a, const RoundTrip& b) {
    if (a.rate == b.rate) return abs(a.net()) > abs(b.net());
    return number_of(abs(a.net())) * a.rate > number_of(abs(b.net())) * b.rate;
  };
  if (heaviest_.size() == largest_trips_max && !has_larger_pnl(trip, heaviest_.back())) return;
  heaviest_.insert(std::ranges::upper_bound(heaviest_, trip, has_larger_pnl), trip);
  if (heaviest_.size() > largest_trips_max) heaviest_.pop_back();
}

}  // namespace tally::backtest
