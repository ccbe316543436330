// A market that a test makes up: snapshots, updates, trades and quotes of one product.
#pragma once

#include "tests/actors/simulated_exchange/exchange.hpp"

namespace tally::exchange_test {

using LevelTexts = std::vector<std::pair<const char*, const char*>>;  // price and quantity

inline std::vector<PriceLevel> levels(const LevelTexts& texts) {
  std::vector<PriceLevel> all;
  for (const auto& [at, quantity] : texts) all.push_back({price(at), qty(quantity)});
  return all;
}

inline DepthSnapshot snapshot(const LevelTexts& bids, const LevelTexts& asks) {
  DepthSnapshot book;
  book.product = btc;
  book.bids = levels(bids);
  book.asks = levels(asks);
  return book;
}

inline DepthUpdate update(const LevelTexts& bids, const LevelTexts& asks) {
  DepthUpdate change;
  change.product = btc;
  change.bids = levels(bids);
  change.asks = levels(asks);
  return change;
}

inline TradeTick traded(const char* at, const char* size, Taker taker = Taker::unknown, Time time = start) {
  TradeTick trade;
  trade.product = btc;
  trade.at = time;
  trade.price = price(at);
  trade.size = qty(size);
  trade.taker = taker;
  return trade;
}

inline QuoteTick quoted(std::optional<PriceLevel> bid, std::optional<PriceLevel> ask) {
  QuoteTick quote;
  quote.product = btc;
  quote.bid = bid;
  quote.ask = ask;
  return quote;
}

inline VenueModelsConfigured in_book(QueueModel queue = QueueModel::risk_averse, std::uint32_t power = 1) {
  VenueModelsConfigured models;
  models.books = {btc};
  models.queue = queue;
  models.queue_power = power;
  return models;
}

inline const QueuePosition& queue_of(const Exchange& exchange, std::string_view order) {
  for (const BookOrder& present : exchange.state().books.at(btc).orders)
    if (present.order.text() == order) return present.queue;
  throw std::out_of_range("no such order in the book");
}

// "1@100 0.5@101"
inline std::string fills(const Reports& reports) {
  std::string text;
  for (const ExecutionReported& trade : only(reports, ExecutionType::trade))
    text += (text.empty() ? "" : " ") + trade.last_quantity.text() + "@" + trade.last_price.text();
  return text;
}

}  // namespace tally::exchange_test
