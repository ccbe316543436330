#include "app/backtest/prices/book_feed.hpp"

#include <algorithm>

#include "app/backtest/prices/book_generator.hpp"
#include "app/backtest/prices/market_feed.hpp"
#include "files/market/recording.hpp"

namespace tally::backtest {

struct BookFeed::Source {
  std::function<std::optional<Message>()> read;
  std::optional<Message> head;
  Time at{};
};

namespace {

using Reading = std::function<std::optional<Message>()>;

Time said_at(const Message& message) {
  return visit_message(
      []<class M>(const M& body) -> Time {
        if constexpr (requires { body.at; body.received_at; }) return body.at == Time{} ? body.received_at : body.at;
        else if constexpr (requires { body.received_at; }) return body.received_at;
        else return {};
      },
      message);
}

}  // namespace

Reading generated_messages(const Config& config, const BookSource& book) {
  const auto product = std::ranges::find(config.profile.products, book.product, &ProductDefined::product);
  const auto bars = std::ranges::find(config.bars, book.product, &BarSource::product);
  return generated_book(*product, book.seed.value_or(config.seed), generated_stream(config, *bars));
}

BookFeed::BookFeed(const Config& config) {
  const VenueId venue = config.profile.venue.venue;
  const auto add = [&](Reading read) {
    Source& source = sources_.emplace_back();
    source.read = std::move(read);
    advance(source);
  };
  for (const BookSource& book : config.books) {
    const bool negative =
        std::ranges::find(config.profile.products, book.product, &ProductDefined::product)->negative_prices;
    if (book.generated) add(generated_messages(config, book));
    if (!book.depth.empty())
      add([whole = std::make_shared<SequencedBook>(depth_recording(book.depth, venue, book.product), negative)] {
        return whole->next();
      });
    if (!book.quotes.empty()) add(tick_recording(book.quotes, venue, book.product, negative));
    if (!book.trades.empty()) add(tick_recording(book.trades, venue, book.product, negative));
  }
}

BookFeed::~BookFeed() = default;
BookFeed::BookFeed(BookFeed&&) noexcept = default;

void BookFeed::advance(Source& source) {
  source.head = source.read();
  if (source.head) source.at = std::max(source.at, said_at(*source.head));
}

std::optional<Time> BookFeed::next() const {
  std::optional<Time> first;
  for (const Source& source : sources_)
    if (source.head && (!first || source.at < *first)) first = source.at;
  return first;
}

Message BookFeed::take() {
  Source* first = nullptr;
  for (Source& source : sources_)
    if (source.head && (!first || source.at < first->at)) first = &source;
  Message message = std::move(*first->head);
  advance(*first);
  return message;
}

SequencedBook::SequencedBook(Reading recording, bool negative_prices) : recording_(std::move(recording)) {
  market::DepthLimits limits;
  limits.negative_prices = negative_prices;
  feed_ = std::make_unique<market::DepthFeed>(limits);
}

std::optional<Message> SequencedBook::next() {
  while (auto message = recording_()) {
    if (const auto* update = get_if<DepthUpdate>(&*message)) {
      const auto taken = feed_->take(*update);
      if (taken == market::DepthFeed::Taken::applied) return message;
      if (taken != market::DepthFeed::Taken::gap) continue;
      DepthSnapshot nothing;
      nothing.venue = update->venue;
      nothing.product = update->product;
      nothing.received_at = update->at == Time{} ? update->received_at : update->at;
      return nothing;
    }
    if (const auto* snapshot = get_if<DepthSnapshot>(&*message)) {
      if (feed_->take(*snapshot)) return whole_book(*snapshot);
      continue;
    }
    if (std::holds_alternative<TradeTick>(*message)) return message;
  }
  return std::nullopt;
}

// With the updates that had waited for it; nothing where one of them was missing.
DepthSnapshot SequencedBook::whole_book(const DepthSnapshot& told) const {
  DepthSnapshot whole;
  whole.venue = told.venue;
  whole.product = told.product;
  whole.received_at = told.received_at;
  whole.last_update_id = feed_->last_update_id();
  if (feed_->state() != market::FeedState::synchronized) return whole;
  const market::OrderBook& book = feed_->book();
  for (std::size_t i = 0; i < book.bids().size(); ++i) whole.bids.push_back(book.bids()[i]);
  for (std::size_t i = 0; i < book.asks().size(); ++i) whole.asks.push_back(book.asks()[i]);
  return whole;
}

}  // namespace tally::backtest
