// A cache of the broker's latest quotes and fee rates, used to cap the size of entry orders. take() stores a broker's reply.
#include "node/core/entry_quotes.hpp"

#include "market/market_data/market_hours.hpp"

namespace tally {
namespace {

constexpr std::int64_t entry_quote_valid_ns = 10 * ns_per_s;
constexpr std::int64_t entry_quote_refresh_ns = ns_per_s / 2;  // a burst of signals needs one request
constexpr Money commission_min_max = Money::whole(1'000'000);  // more is a mistake, and could overflow

}  // namespace

void EntryQuotes::take(const HoursReply& reply) {
  const std::lock_guard lock(mutex_);
  if (reply.status != QueryStatus::try_again) supports_queries_ = reply.status == QueryStatus::ok;
  for (const MarketSession& session : reply.sessions) products_[session.product].has_sessions = session.next_change.has_value();
  if (!reply.terms) return;
  for (const TradingTerms& terms : *reply.terms) {
    products_[terms.product].terms = terms;
    products_[terms.product].commission_min.reset();
  }
  const auto is_plausible = [](Money amount) { return amount >= Money{} && amount <= commission_min_max; };
  for (const MinimumCommission& row : reply.minimum_commissions.value_or(std::vector<MinimumCommission>()))
    if (is_plausible(row.amount) && is_plausible(row.purchase_min)) products_[row.product].commission_min = row;
  queue_setting_ = reply.queue_setting.value_or("");
}

void EntryQuotes::take(ProductId product, const QuoteReply& reply, Time now) {
  if (reply.status == QueryStatus::try_again) return;
  const std::lock_guard lock(mutex_);
  products_[product].reply = reply;
  products_[product].replied_at = now;
}

EntryQuotes::CachedProduct EntryQuotes::cached_product(ProductId product) const {
  const std::lock_guard lock(mutex_);
  const auto found = products_.find(product);
  CachedProduct result = found == products_.end() ? CachedProduct{} : found->second;
  if (!supports_queries_) result.reply.status = QueryStatus::unsupported;
  return result;
}

// While the market is closed, a request is needed only to learn whether the broker provides quotes at all.
bool EntryQuotes::needs_request(ProductId product, std::span<const MarketClosure> closures, Time now) const {
  const Time replied_at = cached_product(product).replied_at;
  const bool has_quoted = cached_product(product).reply.status == QueryStatus::ok;  // after a refusal, keep retrying
  if (has_quoted && !closures.empty() && is_closed(closures.back(), now)) return false;
  return now < replied_at || now - replied_at >= entry_quote_refresh_ns;
}

Commission EntryQuotes::commission(ProductId product) const {
  const CachedProduct cached = cached_product(product);
  Commission result{product};
  if (cached.commission_min) result = {product, {}, cached.commission_min->amount, cached.commission_min->purchase_min};
  if (const auto rate = cached.terms.fee_rate; rate && *rate < Ratio::whole(1)) result.rate = std::max(*rate, Ratio{});
  return result;
}

std::string EntryQuotes::queue_setting() const {
  const std::lock_guard lock(mutex_);
  return queue_setting_;
}

BrokerQuote EntryQuotes::quote(ProductId product, std::span<const MarketClosure> closures, Time now) const {
  const auto [terms, has_sessions, reply, replied_at, commission_min] = cached_product(product);
  const MarketClosure closure = closures.empty() ? MarketClosure{} : closures.back();
  BrokerQuote result{QuoteStatus::missing, {}, commission(product).rate};
  if (reply.status == QueryStatus::unsupported) {
    result.status = has_sessions ? QuoteStatus::none_with_gaps : QuoteStatus::none;
  } else if (is_closed(closure, now)) {
    result.status = terms.queues_orders ? QuoteStatus::queueing : QuoteStatus::closed;
    result.opens_at = closure.opens_at;
  } else if (reply.price > Price{} && now - replied_at <= entry_quote_valid_ns) {
    result.price = reply.ask > Price{} && reply.ask >= reply.bid ? *reply.ask : reply.price;
    const bool precedes_open = closure.closed_at < closure.opens_at && reply.at < closure.opens_at;
    if (!precedes_open) result.status = QuoteStatus::current;
    if (reply.delayed) result.status = QuoteStatus::none_with_gaps;  // waiting would bring no better one
  }
  return result;
}

}  // namespace tally
