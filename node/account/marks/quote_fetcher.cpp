// A worker that fetches quotes and market hours from the broker, within its rate limit. A request's PriceNeed is the purpose of
// the price, which determines how old it may be.
#include "node/account/marks/quote_fetcher.hpp"

#include <spdlog/spdlog.h>

#include <utility>

#include "actors/treasury/books.hpp"
#include "node/core/fresh_key.hpp"
#include "node/account/marks/broker_prices.hpp"

namespace tally {
namespace {

constexpr std::int64_t valuation_age_ns_max = 120 * ns_per_s;
// The maximum age of a price that the node watches for a stop or limit. It is independent of the mark age limit for entries,
// because an exit may depend on the price.
constexpr std::int64_t watch_age_ns_max = 90 * ns_per_s;
constexpr std::int64_t hours_valid_ns = 3'600 * ns_per_s;
constexpr std::int64_t quote_pause_ns = ns_per_s;  // between two requests for one product
constexpr std::int64_t watch_pause_ns = 20 * ns_per_s;
constexpr std::int64_t rate_limit_pause_ms_max = 600'000;
constexpr int hours_backoff_steps = 6;
constexpr Ratio split_factor_min = Ratio::from_units(1'200'000'000);

bool is_read_only(PriceNeed need) { return need == PriceNeed::valuation || need == PriceNeed::display; }

}  // namespace

QuoteFetcher::QuoteFetcher(const MarkPorts& ports) : ports_(ports), queries_(ports.profile.venue_reach.address) {
  supported_ = ports.venue_is_remote();
  if (!supported_) return;
  for (const ProductDefined& product : ports.profile.products) products_[product.product] = &product;
}

void QuoteFetcher::start(std::map<ProductId, Commission> recorded_commissions) {
  recorded_commissions_ = std::move(recorded_commissions);
  if (!ports_.venue_is_remote()) return;
  worker_.start({.name = "quotes",
                 .account = std::string(ports_.account().text()),
                 .step = [this] { step(); },
                 .interval = std::chrono::seconds(10),
                 .silence_limit = std::chrono::minutes(2),  // a query may wait for a frozen adapter
                 .consequence = "market hours and the prices of products without recent bars are not updated",
                 .critical = true});
}

void QuoteFetcher::stop() {
  worker_.request_stop();
  {
    const std::lock_guard lock(mutex_);
    idle_.notify_all();
  }
  queries_.stop();
  worker_.stop();
}

void QuoteFetcher::set_mark_age_max(std::int64_t ms) {
  mark_age_ns_max_ = std::min(ms, 3'650 * ns_per_day / ns_per_ms) * ns_per_ms;
}

void QuoteFetcher::expire_hours() {
  const std::lock_guard lock(mutex_);
  hours_due_ = {};
  worker_.wake();
}

MarketClosure QuoteFetcher::last_closure(ProductId product) const {
  const std::vector<MarketClosure> closures = ports_.market.closures(product);
  return closures.empty() ? MarketClosure{} : closures.back();
}

bool QuoteFetcher::is_stale(ProductId product, PriceNeed need) const {
  const auto defined = products_.find(product);
  if (defined == products_.end()) return false;
  if (need == PriceNeed::entry_size_cap)
    return entry_quotes_.needs_request(product, ports_.market.closures(product), ports_.now());
  const auto mark = ports_.market.mark(product);
  if (!mark || need == PriceNeed::immediate || need == PriceNeed::cross) return true;
  const Time now = ports_.now();
  const MarketClosure closure = last_closure(product);
  if (need == PriceNeed::valuation)
    return open_time_between(mark->at, now, is_closed(closure, now) ? closure : MarketClosure{}) > valuation_age_ns_max;
  if (need == PriceNeed::watch && open_time_between(mark->at, now, closure) > watch_age_ns_max) return true;
  // The price must still be fresh when it is used.
  const std::int64_t margin = need == PriceNeed::watch ? mark_age_ns_max_ / 4 : ns_per_s;
  return open_time_between(mark->at, now, closure) > mark_age_ns_max_ - margin;
}

bool QuoteFetcher::has_current_price(ProductId product) const {
  if (!is_stale(product, PriceNeed::valuation)) return true;
  const std::lock_guard lock(mutex_);
  const auto attempt = attempts_.find(product);
  return attempt != attempts_.end() && !attempt->second.failed && ports_.now() - attempt->second.at <= valuation_age_ns_max;
}

bool QuoteFetcher::is_unpriced(ProductId product) const {
  return supported_ && is_stale(product, PriceNeed::entry) && !has_current_price(product);
}

// Whether too many quote requests have failed. The error count decides, because the age of a price does not distinguish failed
// requests from a product that rarely trades.
bool QuoteFetcher::lacks_quotes(ProductId product) const {
  constexpr std::uint32_t errors_min = 120 * ns_per_s / watch_pause_ns;
  if (!is_stale(product, PriceNeed::watch) || is_closed(last_closure(product), ports_.now())) return false;
  const std::lock_guard lock(mutex_);
  const auto attempt = attempts_.find(product);
  return attempt != attempts_.end() && attempt->second.errors >= errors_min;
}

QuoteCaptured QuoteFetcher::entry_quote(ProductId product) const {
  return {product, entry_quotes_.quote(product, ports_.market.closures(product), ports_.now())};
}

// The caller must hold mutex_, here and for hours_are_due().
void QuoteFetcher::enqueue(const Request& request, std::int64_t pause_ns) {
  if (!is_stale(request.product, request.need) || std::ranges::find(queue_, request) != queue_.end()) return;
  const auto attempt = attempts_.find(request.product);
  if (attempt == attempts_.end() || ports_.now() - attempt->second.at >= pause_ns) queue_.push_back(request);
}

bool QuoteFetcher::hours_are_due() const { return ports_.now() >= hours_due_; }

void QuoteFetcher::refresh(const std::vector<ProductId>& products, PriceNeed need, std::chrono::milliseconds timeout) {
  if (!supported_ || !ports_.connected()) return;
  std::unique_lock lock(mutex_);
  reset_timers_if_clock_went_back();
  const std::int64_t pause_ns = need == PriceNeed::watch ? watch_pause_ns : quote_pause_ns;
  for (const ProductId product : products) {
    enqueue({product, need}, need == PriceNeed::immediate || need == PriceNeed::entry_size_cap ? 0 : pause_ns);
    if (const auto defined = products_.find(product); defined != products_.end())
      for (const ProductId rate : {defined->second->rate_product, defined->second->conversion_pair})
        enqueue({rate, is_read_only(need) ? need : PriceNeed::entry}, pause_ns);
  }
  if (hours_are_due() || !queue_.empty()) worker_.wake();
  if (has_work() && !busy_since_) busy_since_ = std::chrono::steady_clock::now();
  if (timeout.count() == 0 || !busy_since_) return;
  // The timeout runs from when the worker became busy, so that a slow broker or a hung worker delays a burst of signals only
  // once.
  idle_.wait_until(lock, *busy_since_ + timeout,
                   [this] { return worker_.stopping() || ports_.now() < paused_until_ || !busy_since_; });
}

// Resets the rate limit and backoff timers if the clock was set back. They would otherwise last until the clock had caught up.
void QuoteFetcher::reset_timers_if_clock_went_back() {
  if (const Time now = ports_.now(); std::exchange(clock_seen_, now) - now <= ns_per_s) return;
  hours_due_ = paused_until_ = {};
  attempts_.clear();
  worker_.post([this] { unsupported_intervals_.clear(); });
}

bool QuoteFetcher::has_work() const {
  return ports_.connected() && ports_.now() >= paused_until_ && (hours_are_due() || !queue_.empty());
}

// Serves one request.
void QuoteFetcher::step() {
  std::unique_lock lock(mutex_);
  reset_timers_if_clock_went_back();
  if (!has_work()) {
    busy_since_.reset();
    idle_.notify_all();
    const std::int64_t until_due = std::max(paused_until_, queue_.empty() ? hours_due_ : Time{}) - ports_.now();
    return worker_.wake_after(std::chrono::nanoseconds(until_due > 0 ? until_due : ns_per_s));
  }
  worker_.wake();
  if (!busy_since_) busy_since_ = std::chrono::steady_clock::now();
  if (hours_are_due()) {
    hours_due_ = ports_.now() + hours_valid_ns;
    lock.unlock();
    return fetch_hours();
  }
  const Request request = queue_.front();
  queue_.pop_front();
  lock.unlock();
  try {
    if (is_stale(request.product, request.need)) fetch_price(request);
  } catch (const std::exception& error) {  // one product's absurd quote must not delay the others
    if (std::exchange(last_logged_error_, error.what()) != error.what())
      spdlog::warn("cannot use the broker's prices: {}", last_logged_error_);
  }
}

void QuoteFetcher::fetch_hours() {
  const HoursReply reply = queries_.hours();
  entry_quotes_.take(reply);
  if (reply.status != QueryStatus::try_again) record_commissions();
  supported_ = reply.status != QueryStatus::unsupported;
  bool complete = reply.status != QueryStatus::try_again;
  Time due{INT64_MAX};
  for (const MarketSession& session : reply.sessions) {
    if (!products_.contains(session.product)) continue;
    if (!update_market_hours(session)) complete = false;
    if (!session.next_change) continue;
    if (*session.next_change > ports_.now())
      due = std::min(due, *session.next_change);
    else
      complete = false;  // the broker's clock is behind
  }
  const std::lock_guard lock(mutex_);
  if (ports_.now() < paused_until_) hours_failures_ = 0;  // the broker's rate limit replaces our backoff
  const std::int64_t pause =
      std::max(ns_per_s << hours_failures_, std::min(reply.retry_after_ms, rate_limit_pause_ms_max) * ns_per_ms);
  hours_failures_ = complete ? 0 : std::min(hours_failures_ + 1, hours_backoff_steps);
  hours_due_ = std::min({hours_due_, due, complete ? due : ports_.now() + pause});
}

void QuoteFetcher::record_commissions() {
  CommissionsReported changed{{}, ports_.now()};
  for (const auto& [product, defined] : products_) {
    Commission commission = entry_quotes_.commission(product);
    if (const Money minimum = ports_.profile.venue.per_order_min; ports_.profile.service.simulated_broker && minimum > Money{})
      commission.minimum = minimum;
    Commission& recorded = recorded_commissions_[product];
    recorded.product = product;
    if (std::exchange(recorded, commission) != commission) changed.rows.push_back(commission);
  }
  if (!changed.rows.empty()) ports_.record(std::move(changed), nullptr);
}

// Updates a product's market hours. Returns false if they must be fetched again.
bool QuoteFetcher::update_market_hours(MarketSession session) {
  const ProductId product = session.product;
  const MarketClosure last_known_closure = last_closure(product);
  const bool was_closed = is_closed(last_known_closure, ports_.now());
  const bool is_new = session.open && session.next_change &&
                      std::exchange(announced_closes_[product], *session.next_change) != *session.next_change;
  if (const Time now = ports_.now(); is_new && !session.last_open && now - last_known_closure.opens_at > hours_valid_ns) {
    // The market may have been closed until now. A zero-length closure does not affect the age of prices, but it keeps earlier
    // bars from counting as overdue.
    ports_.market.set(MarketHoursReported{product, {now, now}, now});
    return true;
  }
  if (session.open && was_closed) {  // the market opened earlier than announced
    session.last_close = last_known_closure.closed_at;
    session.last_open = ports_.now();
  } else if (!session.open && !session.last_close) {
    session.last_close = was_closed || session.next_change == last_known_closure.opens_at ? last_known_closure.closed_at
                                                                                          : infer_last_close(product);
    if (!session.last_close) return false;
  }
  const std::optional<MarketClosure> closure = closure_of(session, ports_.now());
  if (!closure || *closure == last_known_closure) return true;
  const MarketHoursReported hours{product, *closure, ports_.now()};
  ports_.record(hours, nullptr);
  ports_.market.set(hours);
  return true;
}

// Returns the time at which the market closed, which is the time of the broker's newest price.
std::optional<Time> QuoteFetcher::infer_last_close(ProductId product) {
  const Time now = ports_.now();
  const Time announced = announced_closes_[product] <= now ? announced_closes_[product] : Time{};
  if (now - announced < valuation_age_ns_max) return announced;
  if (const std::lock_guard lock(mutex_); now < paused_until_) return std::nullopt;
  const std::optional<Time> newest = fetch_price({product, PriceNeed::valuation});
  if (!newest) return std::nullopt;
  const Time close = std::max(announced, *newest);
  return close == Time{} ? now : close;
}

void QuoteFetcher::on_corporate_action(const PositionsConverted& converted) {
  const std::lock_guard lock(mutex_);
  converted_at_[converted.product] = converted.effective_at;
}

void QuoteFetcher::on_reconciled() {
  const std::lock_guard lock(mutex_);
  for (auto& [product, jump] : jumps_)
    if (!std::exchange(jump.reconciled, true)) enqueue(jump.request, 0);
  worker_.wake();
}

// Whether to withhold a quote because it may reflect a split that is not booked yet. PriceNeed::immediate does not wait for the
// catch-up after an outage, because a rotation's sale can be booked meanwhile, and its purchase must follow at once.
bool QuoteFetcher::may_precede_split(const Request& request, const MarkCaptured& last_mark, Price quoted) {
  if (request.need != PriceNeed::immediate && ports_.tape->progress().phase == BarPhase::awaiting_facts) return true;
  if (!is_price_jump(last_mark.price, quoted, split_factor_min)) return false;
  {
    const std::lock_guard lock(mutex_);
    if (converted_at_[request.product] >= last_mark.at) return false;
    PriceJump& jump = jumps_[request.product];
    if (jump.from == last_mark.at) return !jump.reconciled;
    jump = {request, last_mark.at};
  }
  ports_.record(RequestReconciliation{fresh_key(), "price jump"}, nullptr);
  return true;
}

// Remembers the bar intervals that the broker does not support. Callers try intervals from the shortest up, and under a tight
// rate limit they would never finish if they repeated the refused requests.
HistoryReply QuoteFetcher::fetch_history(const BarQuery& query) {
  const Time now = ports_.now();
  auto &unsupported_for_product = unsupported_intervals_[query.product],
       &unsupported_for_all = unsupported_intervals_[ProductId{}];
  if (now < std::max(unsupported_for_product[query.interval], unsupported_for_all[query.interval])) return {};
  HistoryReply reply = queries_.history(query);
  worker_.beat();
  if (reply.status == QueryStatus::unsupported) unsupported_for_product[query.interval] = now + hours_valid_ns;
  if (reply.status == QueryStatus::ok)  // the product is valid, so the refused intervals are unsupported for all products
    for (const auto& [interval, until] : unsupported_for_product)
      unsupported_for_all[interval] = std::max(unsupported_for_all[interval], until);
  return reply;
}

QuoteReply QuoteFetcher::fetch_quote(ProductId product) {
  QuoteReply quote = queries_.quote(product);
  worker_.beat();
  entry_quotes_.take(product, quote, ports_.now());
  const std::lock_guard lock(mutex_);
  paused_until_ = ports_.now() + std::min(quote.retry_after_ms, rate_limit_pause_ms_max) * ns_per_ms;
  return quote;
}

// Returns the time of the broker's newest price, zero if that cannot be known, or nullopt after a temporary failure.
std::optional<Time> QuoteFetcher::fetch_price(const Request& request) {
  const ProductId product = request.product;
  const auto last_mark = ports_.market.mark(product);
  const Time known_at = last_mark ? last_mark->at : Time{};
  const auto history = [this](const BarQuery& query) { return fetch_history(query); };
  QuoteReply quote = fetch_quote(product);
  if (request.need == PriceNeed::entry_size_cap) return std::nullopt;
  if (quote.status == QueryStatus::unsupported) quote = quote_from_history(history, product, known_at, ports_.now());
  const MarketClosure closure = last_closure(product);
  quote = regular_session_quote(history, product, std::move(quote), closure, known_at);
  const Time now = ports_.now();
  const bool is_newer = quote.status == QueryStatus::ok && quote.at > known_at;
  const bool withheld = is_newer && last_mark && may_precede_split(request, *last_mark, quote.price);
  if (quote.status == QueryStatus::ok && quote.at != Time{} && !withheld) {
    if (is_closed(closure, now)) quote.bid.reset();  // the book of a closed market is thin or empty
    const Time at = quote_time(quote.at, now, closure, ports_.market.last_bar(product), mark_age_ns_max_);
    const MarkCaptured mark{product, quote.price, "venue:quote", at, {}};
    const Price half_spread = Price::from_units(products_.at(product)->tick.units() * ports_.profile.venue.half_spread_ticks);
    // If a bar arrived during the request, its signals must be sized on its close and not on this quote.
    const bool is_superseded =
        (request.need == PriceNeed::watch || request.need == PriceNeed::entry) && !is_stale(product, request.need);
    if (at > known_at && !is_superseded)
      ports_.publish_price(mark, top_of_quote(mark, quote, half_spread), !is_read_only(request.need));
  } else if (quote.status != QueryStatus::ok && std::exchange(last_logged_error_, quote.error) != quote.error) {
    spdlog::warn("cannot get the current price of {}: {}", product.text(), quote.error);
  }
  const std::lock_guard lock(mutex_);
  const std::uint32_t errors = quote.status == QueryStatus::try_again ? attempts_[product].errors + 1 : 0;
  attempts_[product] = {now, withheld || errors > 0, errors};
  paused_until_ = now + std::min(quote.retry_after_ms, rate_limit_pause_ms_max) * ns_per_ms;
  if (quote.status == QueryStatus::try_again) return std::nullopt;
  return quote.status == QueryStatus::ok ? std::max(known_at, std::min(quote.at, now)) : Time{};
}

}  // namespace tally
