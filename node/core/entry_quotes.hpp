// A cache of the broker's latest quotes and fee rates, which are used to cap the size of entry orders. Thread-safe.
#pragma once

#include <map>
#include <mutex>
#include <span>

#include "messages/pending_entries.hpp"
#include "venues/market_queries.hpp"

namespace tally {

class EntryQuotes {
 public:
  // Store the broker's reply to a query for market hours or for a quote.
  void take(const HoursReply& reply);
  void take(ProductId product, const QuoteReply& reply, Time now);

  // `closures` lists the product's market closures in ascending order.
  bool needs_request(ProductId product, std::span<const MarketClosure> closures, Time now) const;
  BrokerQuote quote(ProductId product, std::span<const MarketClosure> closures, Time now) const;
  Commission commission(ProductId product) const;
  std::string queue_setting() const;  // as in HoursReply, or empty

 private:
  struct CachedProduct {
    TradingTerms terms{};
    bool has_sessions = false;
    QuoteReply reply{QueryStatus::try_again};
    Time replied_at{};
    std::optional<MinimumCommission> commission_min{};
  };
  CachedProduct cached_product(ProductId product) const;

  mutable std::mutex mutex_;
  std::map<ProductId, CachedProduct> products_;
  std::string queue_setting_;
  bool supports_queries_ = true;  // false: the broker has neither market hours nor quotes
};

}  // namespace tally
