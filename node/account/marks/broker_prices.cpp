// Converts a broker's quotes, bar history and market hours into valuation prices (marks) and market closures.
#include "node/account/marks/broker_prices.hpp"

#include "market/market_data/book_hash.hpp"

namespace tally {
namespace {

constexpr std::int64_t one_minute_ns = 60 * ns_per_s;
constexpr std::int64_t closure_ns_max = 30 * ns_per_day;
constexpr std::int64_t closing_period_ns = 60 * one_minute_ns;  // the last trade within it counts as the close
constexpr int quote_pages_max = 20;

bool is_outside_session(Time at, const MarketClosure& closure) { return at != closure.closed_at && is_closed(closure, at); }

QuoteReply last_close_in(const std::function<HistoryReply(const BarQuery&)>& history, BarQuery query) {
  QuoteReply quote{QueryStatus::ok, {}};
  for (int pages = 0; pages < quote_pages_max; ++pages) {
    const HistoryReply page = history(query);
    if (page.status != QueryStatus::ok) return {page.status, page.error, page.retry_after_ms};
    for (const BarObserved& bar : page.bars) {
      if (bar.closed_at > query.to) break;
      quote.price = bar.close;
      quote.at = bar.closed_at;
    }
    if (!page.next) return quote;
    query.from = *page.next;
  }
  return {QueryStatus::unsupported, "the broker's history has too many pages"};
}

}  // namespace

QuoteReply quote_from_history(const std::function<HistoryReply(const BarQuery&)>& history, ProductId product, Time newer_than,
                              Time now, std::initializer_list<const char*> intervals) {
  QuoteReply quote;
  for (const char* interval : intervals) {
    for (const std::int64_t window : {30 * one_minute_ns, ns_per_day, 6 * ns_per_day}) {
      const Time from = now + -window;
      quote = last_close_in(history, {product, interval, from, now});
      if (quote.status != QueryStatus::ok || quote.at != Time{} || from <= newer_than) break;
    }
    if (quote.status != QueryStatus::unsupported) break;
  }
  if (quote.at <= newer_than) quote.at = {};
  return quote;
}

QuoteReply regular_session_quote(const std::function<HistoryReply(const BarQuery&)>& history, ProductId product, QuoteReply quote,
                                 const MarketClosure& closure, Time known_at) {
  if (quote.status != QueryStatus::ok || !is_outside_session(quote.at, closure)) return quote;
  if (known_at == closure.closed_at) return {QueryStatus::ok, {}};
  if (known_at > closure.closed_at) return quote;
  const Time from = std::max(known_at + -1, closure.closed_at + -closing_period_ns);
  QuoteReply close = quote_from_history(history, product, from, closure.closed_at, {"1m", "5m", "15m", "1h", ""});
  if (close.status == QueryStatus::try_again && close.retry_after_ms > 0) return close;
  return close.status == QueryStatus::ok && close.at != Time{} ? close : quote;
}

Time quote_time(Time traded_at, Time now, const MarketClosure& closure, const LastBar& last, std::int64_t mark_age_ns_max) {
  Time at = std::min(traded_at, now);
  if (is_outside_session(at, closure)) return after_hours_stamp(closure);
  if (is_closed(closure, now) && closure.closed_at - at <= closing_period_ns) at = closure.closed_at;
  const Time next_bar = last.closed_at + last.length_ns;
  const bool bar_is_near = next_bar <= at && now - next_bar < std::min(mark_age_ns_max * 3 / 4, 2 * one_minute_ns);
  return bar_is_near ? next_bar + -1 : at;
}

MidPriceCaptured top_of_quote(const MarkCaptured& mark, const QuoteReply& quote, Price half_spread) {
  const bool has_book = quote.bid && quote.ask && Price{} < *quote.bid && *quote.bid < *quote.ask;
  const Price bid = has_book ? *quote.bid : mark.price - half_spread, ask = has_book ? *quote.ask : mark.price + half_spread;
  const Price mid = bid + Price::from_units((ask - bid).units() / 2);
  return {mark.product, bid < ask ? BookState::two_sided : BookState::locked, bid, ask, mid, mark.source, book_hash_of(bid, ask),
          mark.at};
}

std::optional<MarketClosure> closure_of(const MarketSession& session, Time now) {
  const std::optional<Time>& opens_at = session.open ? session.last_open : session.next_change;
  if (!session.last_close || !opens_at) return std::nullopt;
  const MarketClosure closure{std::min(*session.last_close, now), session.open ? std::min(*opens_at, now) : *opens_at};
  const bool possible = closure.closed_at < closure.opens_at && closure.opens_at <= closure.closed_at + closure_ns_max;
  return possible ? std::optional(closure) : std::nullopt;
}

}  // namespace tally
