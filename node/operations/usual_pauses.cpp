// Infers regular market closures (nights and weekends) from the bars of the previous two weeks, if the broker reports no trading
// hours. The health check then does not mistake a closure for a stalled feed.
#include "node/operations/usual_pauses.hpp"

#include "actors/host/live/time_authority.hpp"
#include "node/operations/declared_hours.hpp"
#include "node/venue/tape_search.hpp"

namespace tally {
namespace {

constexpr std::int64_t closure_week_ns = 7 * ns_per_day;
constexpr std::int64_t usual_pause_ns_max = 5 * ns_per_day;
constexpr std::int64_t pause_retry_ns = 30 * ns_per_s;
constexpr int empty_history_pages_max = 20;

bool is_nonempty_closure(const MarketClosure& closure) { return closure.closed_at < closure.opens_at; }

// Returns the first page that has a bar, or else the last page fetched.
HistoryReply first_history_page(BarTape& tape, ProductId product, Time from) {
  BarQuery query{product, "", from, from + usual_pause_ns_max};
  HistoryReply page = tape.history(query);
  for (int pages = 1; page.bars.empty() && page.next && pages < empty_history_pages_max; ++pages) {
    query.from = *page.next;
    page = tape.history(query);
  }
  return page;
}

void apply_calendar(const StrategyProgress& strategy, const MarketView& market, std::map<ProductId, MarketClosure>& pauses) {
  if (pauses.empty() || !strategy.program || strategy.program->extensions.calendar.empty()) return;
  const DeclaredHours hours(*strategy.program);
  for (const StrategyProgress::Product& bound : strategy.products)
    if (const auto pause = pauses.find(bound.product); pause != pauses.end())
      pause->second.opens_at = hours.next_open(market.last_bar(bound.product), pause->second.opens_at);
}

std::chrono::steady_clock::time_point history_deadline(const HealthObservations& observed) {
  if (observed.broker.connection != "connected" || observed.bars.phase != BarPhase::live) return {};
  return std::chrono::steady_clock::now() + std::chrono::seconds(1);
}

}  // namespace

// Returns the regular closure that each product with a late bar is currently in.
std::map<ProductId, MarketClosure> RecurringClosures::current_closures(BarTape& tape, const HealthObservations& observed) {
  const Deadline deadline = history_deadline(observed);
  std::set<ProductId> products = observed.account.traded;
  for (const StrategyProgress& strategy : observed.strategies)
    for (const StrategyProgress::Product& bound : strategy.products) products.insert(bound.product);
  std::map<ProductId, MarketClosure> pauses;
  for (const ProductId product : products) {
    const LastBar last = observed.market.last_bar(product);
    if (!is_bar_due(last, observed.now + -pause_retry_ns, {}) ||
        std::ranges::any_of(observed.market.closures(product), is_nonempty_closure))
      continue;
    pauses[product] = {last.closed_at, next_open(tape, product, last, observed.now, deadline, pauses_[product])};
  }
  for (const StrategyProgress& strategy : observed.strategies) apply_calendar(strategy, observed.market, pauses);
  std::erase_if(pauses, [&](const auto& pause) { return !is_nonempty_closure(pause.second); });
  return pauses;
}

// Returns the products with a waiting order whose daily bars conceal trading sessions. A weekend gap reveals such a market.
std::set<ProductId> RecurringClosures::with_hidden_sessions(BarTape& tape, const HealthObservations& observed) {
  constexpr std::int64_t first_saturday_noon_ns = 5 * ns_per_day / 2;
  const Time saturday = observed.now + -((observed.now.ns - first_saturday_noon_ns) % closure_week_ns);
  const Deadline deadline = history_deadline(observed);
  std::set<ProductId> products;
  for (const PositionGap& gap : observed.account.gaps) {
    const ProductId product = gap.row.product;
    if (gap.kind == GapKind::missed_entry || observed.market.last_bar(product).length_ns < ns_per_day ||
        std::ranges::any_of(observed.market.closures(product), is_nonempty_closure))
      continue;
    if (next_open(tape, product, {saturday}, observed.now, deadline, weekends_[product]) - saturday >= ns_per_day)
      products.insert(product);
  }
  return products;
}

// Predicts when the bar after `last` opens, using the shorter of the gaps at the same time in the two previous weeks.
Time RecurringClosures::next_open(BarTape& tape, ProductId product, const LastBar& last, Time now, Deadline deadline,
                                  Pause& pause) {
  if (pause.from == last.closed_at && now < pause.valid_until) return pause.until;
  if (std::chrono::steady_clock::now() > deadline) return last.closed_at;
  pause = {last.closed_at, last.closed_at, now + pause_retry_ns};
  std::int64_t length = usual_pause_ns_max;
  try {
    for (int weeks = 1; weeks <= 2 && length > 0; ++weeks) {
      const Time from = last.closed_at + -weeks * closure_week_ns;
      const HistoryReply page = first_history_page(tape, product, from);
      if (page.status == QueryStatus::try_again) return pause.until;
      if (page.status == QueryStatus::unsupported && !load_bar_spans(tape, deadline)) {
        pause.valid_until = now;
        return pause.until;
      }
      const auto opened = page.bars.empty() ? first_recorded_open(product, from) : page.bars.front().opened_at;
      length = opened && *opened - from < usual_pause_ns_max ? std::clamp<std::int64_t>(*opened - from, 0, length) : 0;
    }
  } catch (const TapeUnavailable&) {
    return pause.until;
  }
  pause = {last.closed_at, last.closed_at + length, Time{INT64_MAX}};
  return pause.until;
}

bool RecurringClosures::load_bar_spans(BarTape& tape, Deadline deadline) {
  if (std::exchange(generation_, tape.generation()) != tape.generation()) {
    bar_spans_.clear();
    read_through_ = 0;
  }
  const std::optional<Offset> end = tape.end();
  if (end && read_through_ == 0) read_through_ = tape_offset_at(tape, wall_clock() + -4 * closure_week_ns, *end) - 1;
  while (end && read_through_ < *end && std::chrono::steady_clock::now() <= deadline) {
    const BarTape::Piece piece = tape.read(read_through_ + 1);
    if (std::exchange(read_through_, piece.through) == piece.through) return true;
    for (const EntryPtr& entry : piece.entries)
      for (const Event& event : entry->events) {
        const auto* bar = get_if<BarObserved>(&event.body);
        if (!bar) continue;
        std::deque<BarSpan>& spans = bar_spans_[bar->product];
        if (spans.empty() || spans.back().to < bar->opened_at) spans.push_back({bar->opened_at, bar->closed_at});
        spans.back().to = std::max(spans.back().to, bar->closed_at);
        while (spans.back().to - spans.front().to > 3 * closure_week_ns) spans.pop_front();
      }
  }
  return end && read_through_ >= *end;
}

std::optional<Time> RecurringClosures::first_recorded_open(ProductId product, Time from) const {
  const auto spans = bar_spans_.find(product);
  if (spans == bar_spans_.end()) return std::nullopt;
  const auto span = std::ranges::upper_bound(spans->second, from, {}, &BarSpan::to);
  return span == spans->second.end() ? std::nullopt : std::optional(span->from);
}

}  // namespace tally
