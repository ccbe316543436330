#include "venues/binance/feed.hpp"

#include <set>
#include <stdexcept>

namespace tally::binance {

using market::DepthFeed;
using market::FeedState;

namespace {

constexpr std::size_t held_max = 10'000;                          // of a stream behind a gap
constexpr std::int64_t backfill_bars_max = 100'000;               // of one gap; older ones stay missing
constexpr std::int64_t first_update_within_ns = 3 * ns_per_s;

market::DepthLimits depth_limits(const FeedRules& rules) {
  market::DepthLimits limits;
  limits.stale_after_ns = rules.depth_stale_ms * ns_per_ms;
  return limits;
}

std::string refusal(const std::vector<ProductStreams>& products, const FeedRules& rules) {
  if (products.empty()) return "no products are configured";
  std::set<std::string> symbols;
  std::set<ProductId> names;
  for (const ProductStreams& product : products) {
    if (product.symbol.empty() || product.symbol.size() > 64) return "a symbol is empty or longer than 64 bytes";
    for (const char c : product.symbol)  // the venue has some in other scripts
      if ((c < 'A' || c > 'Z') && (c < '0' || c > '9') && static_cast<unsigned char>(c) < 0x80)
        return "symbol '" + product.symbol + "' contains invalid characters. Use upper-case letters and digits, e.g. BTCUSDT";
    if (!product.bars.empty() && !is_interval(product.bars))
      return "'" + product.bars + "' is not a bar interval that the venue supports (1s, 1m, 3m, 5m, 15m, 30m, 1h ... 1M)";
    if (!symbols.insert(product.symbol).second) return "symbol " + product.symbol + " is listed twice";
    if (!names.insert(product.product).second) return "product " + std::string(product.product.text()) + " is listed twice";
    if (stream_count({&product, 1}) == 0) return "no streams are configured for " + product.symbol;
  }
  if (stream_count(products) > streams_max) return "one connection supports at most " + std::to_string(streams_max) + " streams";
  if (rules.backoff_ms < 1 || rules.backoff_ms_max < rules.backoff_ms) return "backoffMs must be between 1 and backoffMsMax";
  if (rules.snapshots_per_minute < 1 || rules.snapshot_levels < 1)
    return "snapshotsPerMinute and snapshotLevels must be at least 1";
  for (const std::int64_t ms : {rules.stable_after_ms, rules.connect_within_ms, rules.ping_after_ms, rules.pong_within_ms,
                                rules.connection_age_ms_max, rules.depth_stale_ms, rules.tick_stale_ms, rules.snapshot_within_ms,
                                rules.snapshot_every_ms, rules.backoff_ms_max})
    if (ms < 1 || ms > 1'000'000'000) return "every duration must be between 1 ms and 11 days";
  if (rules.frame_bytes_max < 1'024 || rules.snapshot_bytes_max < 1'024)
    return "the size limits for frames and snapshots must be at least 1024 bytes";
  if (rules.malformed_max < 1) return "malformedMax must be at least 1";
  return {};
}

}  // namespace

Feed::Feed(VenueId venue, std::vector<ProductStreams> products, const FeedRules& rules, std::uint64_t seed)
    : venue_(venue),
      products_(std::move(products)),
      rules_(rules),
      backoff_(rules.backoff_ms, rules.backoff_ms_max, seed),
      budget_(rules.snapshots_per_minute) {
  const std::string why = refusal(products_, rules_);
  if (!why.empty()) throw std::invalid_argument(why);
  const std::int64_t ticks_stale = rules_.tick_stale_ms * ns_per_ms, depth_stale = rules_.depth_stale_ms * ns_per_ms;
  for (const ProductStreams& product : products_)
    states_.push_back({DepthFeed(depth_limits(rules_)),
                       market::TickFeed(ticks_stale),
                       {Stream{"trade", product.trades, ticks_stale, {}, false},
                        Stream{"quote", product.quotes, ticks_stale, {}, false},
                        Stream{"depth", product.depth, depth_stale, {}, false},
                        Stream{"bar", !product.bars.empty(), ticks_stale, {}, false}},
                       false,
                       Backoff(rules_.backoff_ms, rules_.backoff_ms_max, seed + states_.size() + 1),
                       Time{INT64_MIN},
                       Time{INT64_MAX},
                       {},
                       {},
                       {},
                       {}});
}

void Feed::start(Time now, Output& out) {
  started_ = true;
  connect_from_ = now;
  for (ProductState& state : states_)
    for (Stream& stream : state.streams) stream.last = now;
  report(FeedEvent::started, {}, {}, 0, {}, now, out);
  tick(now, out);
}

void Feed::stop(Time now, Output& out) {
  report(FeedEvent::stopped, {}, {}, 0, {}, now, out);
  started_ = false;
}

void Feed::tick(Time now, Output& out) {
  if (!started_) return;
  if (link_ == LinkState::waiting && now >= connect_from_) {
    link_ = LinkState::connecting;
    connecting_since_ = now;
    closing_ = false;
    out.actions.push_back(Connect{});
  }
  keep_alive(now, out);
  for (std::size_t product = 0; product < states_.size(); ++product)
    for (Waiting* stream : {&states_[product].trades, &states_[product].bars})
      if (stream->request != 0 && now - stream->since > 2 * rules_.snapshot_within_ms * ns_per_ms)
        go_on(product, *stream, now, out);
  watch_silence(now, out);
  ask_snapshots(now, out);
}

void Feed::connected(Time now, Output& out) {
  link_ = LinkState::connected;
  connected_at_ = heard_at_ = now;
  pinged_at_.reset();
  malformed_in_a_row_ = 0;
  asked_.reset();
  ++counters_.connects;
  report(FeedEvent::connected, {}, {}, 0, {}, now, out);
}

void Feed::lost(std::string_view why, Time now, Output& out) {
  if (link_ == LinkState::waiting) return;
  if (link_ == LinkState::connected) {
    ++counters_.disconnects;
    report(FeedEvent::disconnected, {}, {}, 0, std::string(why), now, out);
    if (now - connected_at_ >= rules_.stable_after_ms * ns_per_ms) backoff_.reset();
  } else {
    ++counters_.connect_failures;
  }
  link_ = LinkState::waiting;
  asked_.reset();
  for (std::size_t product = 0; product < states_.size(); ++product) {
    go_on(product, states_[product].trades, now, out);
    go_on(product, states_[product].bars, now, out);
  }
  for (ProductState& state : states_) {  // what stood is not known to stand
    state.compared_by.reset();
    state.depth.restart();
    state.ticks.restart();
    state.had_update = false;
  }
  connect_from_ = now + backoff_.next_ms() * ns_per_ms;
}

void Feed::heard(Time now) {
  heard_at_ = now;
  pinged_at_.reset();
}

void Feed::text(std::string_view frame, Time now, Output& out) {
  heard(now);
  ++counters_.messages;
  counters_.bytes += frame.size();
  auto parsed = parse_stream(frame, products_, venue_, now);
  if (const Nothing* nothing = std::get_if<Nothing>(&parsed)) {
    if (*nothing == Nothing::answer) ++counters_.answers;
    if (*nothing == Nothing::unknown) ++counters_.unknown;
    if (*nothing == Nothing::unreadable) ++counters_.unreadable;
    if (*nothing == Nothing::shutdown) close("the venue announced that it will close the connection", out);
    if (*nothing != Nothing::malformed) {
      malformed_in_a_row_ = 0;
      return;
    }
    ++counters_.malformed;
    if (++malformed_in_a_row_ >= rules_.malformed_max) close("too many consecutive malformed messages", out);
    return;
  }
  malformed_in_a_row_ = 0;
  Said& said = std::get<Said>(parsed);
  std::visit([&](auto& content) { take(said.product, content, now, out); }, said.content);
}

// Ids may begin anew after a connection was lost: then nothing is missing.
void Feed::take(std::size_t product, TradeTick& tick, Time now, Output& out) {
  ProductState& state = states_[product];
  const std::uint64_t last = state.ticks.last_trade_id();
  const bool gap = last != 0 && tick.id > last + 1;
  if (state.trades.request == 0 && !(gap && ask_missing(product, state.trades, trades_target(products_[product]), now, out)))
    return publish(product, tick, now, out);
  state.trades.held.emplace_back(std::move(tick));
  if (state.trades.held.size() >= held_max) go_on(product, state.trades, now, out);
}

void Feed::publish(std::size_t product, TradeTick& tick, Time now, Output& out) {
  ++counters_.trades;
  market::TickFeed& ticks = states_[product].ticks;
  const std::uint64_t missed = ticks.counters().missed;
  if (ticks.take(tick)) seen(product, trade, now, out);
  if (const std::uint64_t left_out = ticks.counters().missed - missed; left_out > 0) {
    ++counters_.gaps;
    report(FeedEvent::gap, product, "trade", left_out, {}, now, out);
  }
  out.messages.push_back(std::move(tick));
}

void Feed::take(std::size_t product, QuoteTick& tick, Time now, Output& out) {
  ++counters_.quotes;
  if (states_[product].ticks.take(tick)) seen(product, quote, now, out);
  out.messages.push_back(std::move(tick));
}

void Feed::take(std::size_t product, DepthUpdate& update, Time now, Output& out) {
  ++counters_.depth_updates;
  ProductState& state = states_[product];
  const std::uint64_t last = state.depth.last_update_id();
  const auto taken = state.depth.take(update);
  const bool speaks = taken == DepthFeed::Taken::dropped && state.compared_by;  // of what a snapshot has told already
  if (taken == DepthFeed::Taken::applied || taken == DepthFeed::Taken::kept || speaks) seen(product, depth, now, out);
  if (taken == DepthFeed::Taken::kept) state.had_update = true;
  if (taken == DepthFeed::Taken::gap) {
    state.had_update = true;
    ++counters_.gaps;
    report(FeedEvent::gap, product, "depth", update.first_update_id - last - 1, {}, now, out);
  }
  out.messages.push_back(std::move(update));
  ask_snapshots(now, out);
}

// Each interval has a bar, whether anything traded or not.
void Feed::take(std::size_t product, MarketBar& taken, Time now, Output& out) {
  ProductState& state = states_[product];
  if (state.bars_until == Time{}) state.bars_until = taken.opened_at;
  if (state.bars.request == 0 && !ask_bars(product, taken, now, out)) return publish(product, taken, now, out);
  state.bars.held.emplace_back(std::move(taken));
  if (state.bars.held.size() >= held_max) go_on(product, state.bars, now, out);
}

void Feed::publish(std::size_t product, MarketBar& taken, Time now, Output& out) {
  ++counters_.bars;
  seen(product, bar, now, out);
  if (taken.final) {
    const std::int64_t length_ns = std::max<std::int64_t>(taken.closed_at - taken.opened_at, 1);
    if (const std::int64_t missed = (taken.opened_at - states_[product].bars_until) / length_ns; missed > 0) {
      ++counters_.gaps;
      report(FeedEvent::gap, product, "bar", static_cast<std::uint64_t>(missed), {}, now, out);
    }
    states_[product].bars_until = std::max(states_[product].bars_until, taken.closed_at);
    ++counters_.final_bars;
    counters_.final_bar_late_ns_max = std::max(counters_.final_bar_late_ns_max, now - taken.closed_at);
  }
  out.messages.push_back(std::move(taken));
}

// ---- what fell into a gap ----
bool Feed::ask_missing(std::size_t product, Waiting& stream, std::string target, Time now, Output& out) {
  if (link_ != LinkState::connected || now < budget_.forbidden_until()) return false;
  stream.request = ++missing_requests_;
  stream.since = now;
  ++counters_.missing_requests;
  out.actions.push_back(AskMissing{product, stream.request, std::move(target)});
  return true;
}

// Requests the first page of the bars that are missing before `next`. Returns false if there are none, or they cannot be fetched.
bool Feed::ask_bars(std::size_t product, const MarketBar& next, Time now, Output& out) {
  ProductState& state = states_[product];
  if (next.opened_at <= state.bars_until) return false;
  const std::int64_t length_ns = std::max<std::int64_t>(next.closed_at - next.opened_at, 1);
  const bool too_many = (next.opened_at - state.bars_until) / length_ns > backfill_bars_max;
  const Time from = too_many ? next.opened_at + -backfill_bars_max * length_ns : state.bars_until;
  return ask_missing(product, state.bars, bars_target(products_[product], from, next.opened_at), now, out);
}

void Feed::missing(std::uint64_t request, std::string_view body, Time now, Output& out) {
  for (std::size_t product = 0; product < states_.size(); ++product) {
    ProductState& state = states_[product];
    if (state.trades.request == request) {
      const std::uint64_t before = std::get<TradeTick>(state.trades.held.front()).id;
      auto trades = parse_trades(body, products_[product], venue_, now);
      if (!trades) return missing_failed(request, 200, 0, now, out);
      for (TradeTick& one : *trades) {
        if (one.id <= state.ticks.last_trade_id() || one.id >= before) continue;
        ++counters_.fetched_trades;
        publish(product, one, now, out);
      }
      return go_on(product, state.trades, now, out);
    }
    if (state.bars.request == request) {
      const MarketBar& next = std::get<MarketBar>(state.bars.held.front());
      const Time had = state.bars_until;
      auto bars = parse_bars(body, products_[product], venue_, now);
      if (!bars) return missing_failed(request, 200, 0, now, out);
      for (MarketBar& one : *bars) {
        if (one.opened_at < state.bars_until || one.closed_at > next.opened_at) continue;
        ++counters_.fetched_bars;
        publish(product, one, now, out);
      }
      if (state.bars_until > had && ask_bars(product, next, now, out)) return;
      return go_on(product, state.bars, now, out);
    }
  }
}

void Feed::missing_failed(std::uint64_t request, unsigned status, std::int64_t retry_after_s, Time now, Output& out) {
  heed(status, retry_after_s, now);
  for (std::size_t product = 0; product < states_.size(); ++product)
    for (Waiting* stream : {&states_[product].trades, &states_[product].bars}) {
      if (stream->request != request) continue;
      ++counters_.missing_failures;
      go_on(product, *stream, now, out);
    }
}

// What is still missing is a gap for whoever reads on.
void Feed::go_on(std::size_t product, Waiting& stream, Time now, Output& out) {
  stream.request = 0;
  for (Content& content : std::exchange(stream.held, {})) {
    if (auto* tick = get_if<TradeTick>(&content)) publish(product, *tick, now, out);
    else if (auto* taken = get_if<MarketBar>(&content)) publish(product, *taken, now, out);
  }
}

void Feed::snapshot(std::uint64_t request, std::string_view body, Time now, Output& out) {
  if (!asked_ || request != requests_) return;  // of a connection that is gone
  const std::size_t product = *asked_;
  auto parsed = parse_snapshot(body, products_[product], venue_, now);
  if (!parsed) return snapshot_failed(request, 200, 0, now);
  asked_.reset();
  ++counters_.snapshots;
  ProductState& state = states_[product];
  const std::uint64_t gaps = state.depth.counters().gaps;
  const bool was_whole = state.depth.state() == FeedState::synchronized;
  if (was_whole && state.compared_by && parsed->last_update_id == state.depth.last_update_id()) {
    ++counters_.quiet_books;
    Stream& stream = state.streams[depth];
    const std::int64_t patience = std::min(2 * stream.stale_ns, rules_.snapshot_every_ms * ns_per_ms);
    seen(product, depth, now, out);
    stream.stale_ns = std::max(patience, stream.stale_ns);  // who is quiet is asked less often
  }
  state.depth.take(*parsed);
  out.messages.push_back(std::move(*parsed));
  if (state.depth.state() == FeedState::synchronized) {
    state.retry.reset();
    state.snapshot_again = now + rules_.snapshot_every_ms * ns_per_ms;
    if (was_whole) return;
    ++counters_.synchronized;
    report(FeedEvent::synchronized, product, "depth", 0, {}, now, out);
    return;
  }
  // Older than the first update that was kept: what lies between the two is not known.
  counters_.gaps += state.depth.counters().gaps - gaps;
  postpone(product, now);
}

void Feed::snapshot_failed(std::uint64_t request, unsigned status, std::int64_t retry_after_s, Time now) {
  if (!asked_ || request != requests_) return;
  const std::size_t product = *asked_;
  asked_.reset();
  ++counters_.snapshot_failures;
  heed(status, retry_after_s, now);
  postpone(product, now);
}

void Feed::heed(unsigned status, std::int64_t retry_after_s, Time now) {
  if (status != 429 && status != 418 && status != 403) return;
  ++counters_.rate_limited;
  constexpr std::int64_t without_header_s = 60, most_s = 4 * 86'400;  // the venue's longest ban has three days
  const std::int64_t wait = retry_after_s > 0 ? std::min(retry_after_s, most_s) : without_header_s;
  budget_.forbid(now + wait * ns_per_s);
}

std::size_t Feed::stale_streams() const {
  std::size_t count = 0;
  for (const ProductState& state : states_)
    for (const Stream& stream : state.streams) count += stream.stale;
  return count;
}

void Feed::report(FeedEvent event, std::optional<std::size_t> product, std::string_view stream, std::uint64_t count,
                  std::string detail, Time now, Output& out) {
  FeedReported report;
  report.venue = venue_;
  if (product) report.product = products_[*product].product;
  report.stream = stream;
  report.received_at = now;
  report.event = event;
  report.count = count;
  report.detail = std::move(detail);
  out.messages.push_back(std::move(report));
}

void Feed::close(std::string why, Output& out) {
  if (std::exchange(closing_, true)) return;
  out.actions.push_back(Close{std::move(why)});
}

void Feed::seen(std::size_t product, StreamKind kind, Time now, Output& out) {
  Stream& stream = states_[product].streams[kind];
  if (stream.stale) report(FeedEvent::resumed, product, stream.name, 0, {}, now, out);
  stream.stale = false;
  stream.last = now;
  if (kind != depth) return;
  states_[product].compared_by.reset();
  stream.stale_ns = rules_.depth_stale_ms * ns_per_ms;
}

void Feed::keep_alive(Time now, Output& out) {
  const auto ms = [&](Time since) { return (now - since) / ns_per_ms; };
  if (link_ == LinkState::connecting && ms(connecting_since_) > rules_.connect_within_ms)
    close("timed out while connecting", out);
  if (link_ != LinkState::connected) return;
  if (ms(connected_at_) > rules_.connection_age_ms_max) return close("reconnecting before the venue's connection age limit", out);
  if (pinged_at_) {
    if (ms(*pinged_at_) > rules_.pong_within_ms) close("ping timed out", out);
  } else if (ms(heard_at_) > rules_.ping_after_ms) {
    pinged_at_ = now;
    ++counters_.pings;
    out.actions.push_back(Ping{});
  }
}

// The alarm where nothing comes that could be counted, lost connections included.
void Feed::watch_silence(Time now, Output& out) {
  for (std::size_t product = 0; product < states_.size(); ++product)
    for (Stream& stream : states_[product].streams) {
      if (!stream.wanted || stream.stale || now - stream.last <= stream.stale_ns) continue;
      if (&stream == &states_[product].streams[depth] && is_quiet(states_[product], now)) continue;
      stream.stale = true;
      ++counters_.stale_alarms;
      const std::string detail = "no data for " + std::to_string((now - stream.last) / ns_per_ms) + " ms";
      report(FeedEvent::stale, product, stream.name, 0, detail, now, out);
    }
}

// A book in which nothing changes is silent, and valid: the venue's own says so.
bool Feed::is_quiet(ProductState& state, Time now) {
  if (link_ != LinkState::connected || state.depth.state() != FeedState::synchronized) return false;
  if (!state.compared_by) {
    state.compared_by = now + 3 * rules_.snapshot_within_ms * ns_per_ms;
    state.snapshot_again = now;
  }
  return now <= *state.compared_by;
}

// One at a time, in the order of products; one that failed waits, so that the others have their turn.
void Feed::ask_snapshots(Time now, Output& out) {
  if (link_ != LinkState::connected) return;
  if (asked_ && now - asked_at_ > 2 * rules_.snapshot_within_ms * ns_per_ms) snapshot_failed(requests_, 0, 0, now);
  for (std::size_t product = 0; product < states_.size() && !asked_; ++product) {
    ProductState& state = states_[product];
    const bool speaks = state.had_update || now - connected_at_ > first_update_within_ns;  // a quiet one says nothing
    if (!products_[product].depth || !speaks || now < state.snapshot_from) continue;
    if (state.depth.state() == FeedState::synchronized && now < state.snapshot_again) continue;
    if (!budget_.take(now)) {
      ++counters_.snapshots_delayed;
      return;
    }
    asked_ = product;
    asked_at_ = now;
    ++counters_.snapshot_requests;
    out.actions.push_back(AskSnapshot{product, ++requests_});
  }
}

void Feed::postpone(std::size_t product, Time now) {
  ProductState& state = states_[product];
  state.snapshot_from = now + state.retry.next_ms() * ns_per_ms;
}

}  // namespace tally::binance
