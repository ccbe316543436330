// Market data that an account requests from its venue, and the venue's report on its live bars.
#pragma once

#include <string>
#include <vector>

#include "messages/market.hpp"

namespace tally {

enum class QueryStatus : std::uint8_t {
  ok,
  try_again,    // disconnected, rate-limited or timed out
  unsupported,  // the venue cannot serve this request, now or later
};
BOOST_DESCRIBE_ENUM(QueryStatus, ok, try_again, unsupported)

// The closed bars of a product that open in [from, to).
struct BarQuery {
  ProductId product{};
  std::string interval{};  // such as 1m, 4h or 1d. Empty means the interval of the venue's live bars
  Time from{};
  Time to{};
  bool adjusted = false;  // request split-adjusted prices, if the broker supports them
};
BOOST_DESCRIBE_STRUCT(BarQuery, (), (product, interval, from, to, adjusted))

// One page of history.
struct HistoryReply {
  QueryStatus status = QueryStatus::unsupported;
  std::string error = "the venue has no price history";  // if the status is ok, describes any repaired or skipped bars
  std::int64_t retry_after_ms = 0;                       // set if the broker's rate limit was reached
  std::vector<BarObserved> bars{};                       // ascending
  std::optional<Time> next{};                            // the `from` of the next page
  bool adjusted = false;
};
BOOST_DESCRIBE_STRUCT(HistoryReply, (), (status, error, retry_after_ms, bars, next, adjusted))

struct QuoteReply {
  QueryStatus status = QueryStatus::unsupported;
  std::string error = "the venue has no quotes";
  std::int64_t retry_after_ms = 0;
  Price price{};
  Time at{};
  std::optional<Price> bid{};
  std::optional<Price> ask{};
  bool delayed = false;  // the broker has newer prices, but withholds them
};
BOOST_DESCRIBE_STRUCT(QuoteReply, (), (status, error, retry_after_ms, price, at, bid, ask, delayed))

// A product's market hours. The times are absent if the market never closes, or the broker does not report them.
struct MarketSession {
  ProductId product{};
  bool open = true;
  std::optional<Time> next_change{};
  std::optional<Time> last_open{};
  std::optional<Time> last_close{};
};
BOOST_DESCRIBE_STRUCT(MarketSession, (), (product, open, next_change, last_open, last_close))

// The broker's terms for an entry in a product.
struct TradingTerms {
  ProductId product{};
  std::optional<Ratio> fee_rate{};  // of a market order
  bool queues_orders = false;       // the market is closed, but the broker accepts orders
};
BOOST_DESCRIBE_STRUCT(TradingTerms, (), (product, fee_rate, queues_orders))

struct MinimumCommission {
  ProductId product{};
  Money amount{};        // per order, in the product's currency
  Money purchase_min{};  // as in Commission
};
BOOST_DESCRIBE_STRUCT(MinimumCommission, (), (product, amount, purchase_min))

struct HoursReply {
  QueryStatus status = QueryStatus::unsupported;
  std::string error = "the venue does not report market hours";
  std::int64_t retry_after_ms = 0;
  std::vector<MarketSession> sessions{};
  std::optional<std::vector<TradingTerms>> terms{};
  std::optional<std::vector<MinimumCommission>> minimum_commissions{};
  std::optional<std::string> queue_setting{};  // the adapter's setting that would let the broker hold orders for the open
};
BOOST_DESCRIBE_STRUCT(HoursReply, (), (status, error, retry_after_ms, sessions, terms, minimum_commissions, queue_setting))

// A product whose missing bars cannot be fetched. Time steps go on without it.
struct StuckProduct {
  ProductId product{};
  std::string reason{};
  bool operator==(const StuckProduct&) const = default;
};
BOOST_DESCRIBE_STRUCT(StuckProduct, (), (product, reason))

enum class BarPhase : std::uint8_t {
  live,
  awaiting_facts,  // missed bars wait for the fills, splits and dividends of the same period
  fetching,        // missed bars are being fetched
};
BOOST_DESCRIBE_ENUM(BarPhase, live, awaiting_facts, fetching)

struct BarProgress {
  BarPhase phase = BarPhase::live;
  std::string interval{};  // of the live bars; empty if the venue does not fetch bars itself
  std::uint32_t products = 0;
  std::uint32_t products_done = 0;  // those that have no bars left to fetch
  Time closed_through{};            // every time step up to this one is complete
  std::uint64_t offset = 0;         // the venue's journal holds those steps once it has reached this offset
  std::vector<StuckProduct> stuck{};
  bool operator==(const BarProgress&) const = default;
};
BOOST_DESCRIBE_STRUCT(BarProgress, (), (phase, interval, products, products_done, closed_through, offset, stuck))

}  // namespace tally
