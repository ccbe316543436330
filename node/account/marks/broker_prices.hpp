// Conversions of a broker's quotes, history and market hours into marks and closures. They do no I/O of their own.
#pragma once

#include <functional>

#include "market/market_data/market_hours.hpp"
#include "venues/market_queries.hpp"

namespace tally {

// A substitute for a quote: the close of the newest bar after `newer_than`, in the first of `intervals` that the broker serves.
// An empty interval means the interval of the live bars. If the status is ok and `at` is zero, the broker has no such bar.
QuoteReply quote_from_history(const std::function<HistoryReply(const BarQuery&)>& history, ProductId product, Time newer_than,
                              Time now, std::initializer_list<const char*> intervals = {"1m", "5m", "15m", "1h", "", "1d"});

// Replaces an after-hours or pre-market quote by the session's close, if the broker's history has it. `at` is zero if the mark of
// `known_at` is that close already.
QuoteReply regular_session_quote(const std::function<HistoryReply(const BarQuery&)>& history, ProductId product, QuoteReply quote,
                                 const MarketClosure& closure, Time known_at);

// The time under which a quote is recorded. It never postdates a bar that is about to arrive, because strategies must be sized on
// that bar's close.
Time quote_time(Time traded_at, Time now, const MarketClosure& closure, const LastBar& last, std::int64_t mark_age_ns_max);

// Returns the quote's top of book. If the broker gives no usable bid and ask, they are set to the price +/- `half_spread`.
MidPriceCaptured top_of_quote(const MarkCaptured& mark, const QuoteReply& quote, Price half_spread);

// Returns the current or most recent market closure, or nullopt if its start or end is missing or implausible.
std::optional<MarketClosure> closure_of(const MarketSession& session, Time now);

}  // namespace tally
