#include "actors/host/backtest/engine.hpp"

#include <algorithm>
#include <ranges>
#include <stdexcept>

#include "actors/rules/entry_obstacles.hpp"
#include "actors/host/backtest/fast_path/waiting_intents.hpp"
#include "actors/host/backtest/time_step.hpp"
#include "messages/shape.hpp"
#include "strategy/engine/intent.hpp"
#include "strategy/engine/prefetch.hpp"

namespace tally::backtest {
namespace {

// The first multiple of `every` at or after `at`.
Time boundary_from(Time at, std::int64_t every) {
  const std::int64_t rest = every == ns_per_day ? at.ns % ns_per_day : at.ns % every;  // a constant needs no division
  return at + (rest > 0 ? every - rest : -rest);
}

// At a broker, such intents follow within seconds of the open, and not a bar later.
bool has_intents_behind_order(AccountPair& pair, std::span<const ProductId> products) {
  return std::ranges::any_of(products, [&](ProductId product) {
    return pair.needs_bars(product) && pair.fills_at_open(product) &&
           has_waiting_intents(pair.account(), product);
  });
}

constexpr std::size_t read_ahead = 256;  // bars: the processor foresees none beyond the page that it reads
constexpr std::size_t read_behind = 16;

// The first bar from `from` on that closes after `time`. It is near, mostly: steps are foreseen, halvings are not.
[[gnu::always_inline]] inline std::size_t first_after(std::span<const BarObserved> bars, std::size_t from, Time time) {
  if (from + 1 < bars.size() && bars[from + 1].closed_at > time) return from + (bars[from].closed_at <= time);
  const auto past = [&](std::size_t ahead) { return std::size_t{bars[from + ahead].closed_at <= time}; };
  for (const std::size_t near = std::min(from + 256, bars.size()); from + 4 <= near; from += 4)
    if (!past(3)) return from + past(0) + past(1) + past(2);
  return static_cast<std::size_t>(std::ranges::upper_bound(bars.subspan(from), time, {}, &BarObserved::closed_at) - bars.begin());
}

}  // namespace

Symbol strategies_shard() {
  static const Symbol shard("strategies");
  return shard;
}

Engine::Engine(Symbol account, Symbol venue, std::vector<ProductId> products, std::int64_t sample_every_ns, EngineHooks hooks)
    : products_(std::move(products)), sample_every_(sample_every_ns), hooks_(std::move(hooks)), newest_(products_.size()),
      shown_(products_.size(), true), found_(products_.size()), awaited_(products_.size()),
      pair_(account, venue,
            {[this](const Message& input, std::vector<Message>& captured) { capture(input, captured); }, hooks_.sink,
             [this](ProductId product) { return last_bar(series_of(product)); }, hooks_.price_source, hooks_.liquidation,
             hooks_.liquidated, hooks_.broker_terms ? nullptr : hooks_.fill, &newest_, hooks_.keeper,
             [this](std::span<const BarObserved> bars, const Message& input, std::vector<Message>& captured) {
               recall(bars, input, captured);
             },
             products_, hooks_.rate_of}) {
  for (std::uint32_t series = 0; series < products_.size(); ++series)
    if (auto& known = series_of_[products_[series].symbol()]; known == 0) known = series + 1;
  pair_.skip_idle_products(static_cast<bool>(hooks_.capture_only));
  if (hooks_.withheld) pair_.replace_risk_watch(hooks_.withheld->risk_watch);
  entry_.producer = "bars";
  entry_.events.emplace_back();
}

void Engine::add(Strategy strategy, const StrategyVersionAdopted& version, const std::vector<std::uint32_t>& series_of_role,
                 Time now, BarCombiner combine) {
  record({EntityKind::strategy, version.strategy.symbol()}, version, now);
  strategies_.add(std::move(strategy), series_of_role, std::move(combine));
}

bool Engine::take(const MarketChunk& chunk) {
  if (chunk.bars.empty()) return true;
  at_ = looked_ = 0;
  if (bars_ == 0) now_ = std::min(now_, chunk.bars.front().opened_at);  // a run may begin before 1970
  if (sample_every_ != 0 && next_sample_ == Time{}) next_sample_ = boundary_from(chunk.bars.front().closed_at, sample_every_);
  strategies_.begin(chunk);
  for (;;) {
    const std::optional<Time> spoken = strategies_.next();
    const Time to = spoken.value_or(chunk.bars.back().closed_at);
    if (const auto due = hooks_.scheduled.next ? hooks_.scheduled.next() : std::nullopt; due && *due < to) {
      if (!run_to(chunk, *due)) return false;
      now_ = std::max(now_, *due);
      hooks_.scheduled.take(now_);
      continue;
    }
    if (!run_to(chunk, to)) return false;
    if (!spoken) return true;
    const bool more_follow = (strategies_.has_simultaneous_intents() || hooks_.scheduled.signals) && gather_signals(*spoken);
    bool stopped = false;
    strategies_.speak(*spoken, [&](StrategyIntent& intent) {
      stopped = stopped || hooks_.stop();
      if (!stopped) act_on(intent);
    });
    if (stopped) return false;
    if (!gathering_.empty() && !more_follow) release_signals();
  }
}

// Returns whether scheduled signals follow those of the strategies.
bool Engine::gather_signals(Time moment) {
  SignalSenders senders = hooks_.scheduled.signals ? hooks_.scheduled.signals(moment) : SignalSenders();
  const bool more_follow = !senders.empty();
  strategies_.preview(moment, [&](const StrategyIntent& intent) { senders.emplace(intent.product, intent.strategy); });
  await_signals(senders);
  return more_follow;
}

void Engine::await_signals(const SignalSenders& senders) {
  for (const auto& [first, second] : senders | std::views::keys | std::views::pairwise)
    if (first == second && gathering_.insert(first).second) pair_.submit(SignalsAwaited{first, std::nullopt}, now_, "strategy");
}

// If an entry waits for the open, so do the other intents, which would fill there anyway.
void Engine::release_signals() {
  std::erase_if(gathering_, [this](ProductId product) {
    if (pair_.has_entries_for_open(product)) return false;
    const bool awaits_open = !opened_ && pair_.fills_at_open(product);
    pair_.submit(SignalsAwaited{product, now_, awaits_open ? std::optional(now_) : std::nullopt}, now_, "strategy");
    return true;
  });
}

void Engine::open_for_command(const MarketChunk& chunk) {
  if (opened_ || open_bars(chunk, Time{INT64_MAX})) pair_.trust_captured_prices(now_);
}

void Engine::finish() {
  if (to_sample_) sample_at(now_);
  if (hooks_.withheld) record_last_prices();
  // The entities do not replay the fast path's last inputs for this, because that would cost all the time that it has saved.
  pair_.for_each_entity([](const AnyCell& cell) {
    if (std::string broken = cell.check_invariants(); !broken.empty())
      throw std::logic_error("the backtest has no valid result. " + text_of(InvariantBroken{std::move(broken), {cell.ref()}}) +
                             " This is a bug in Tallystick. Please report it");
  });
}

void Engine::record_last_prices() {
  std::vector<Message> marks;
  for (std::size_t series = 0; series < shown_.size(); ++series) show_newest(series);
  hooks_.capture(DeadlineReached{{EntityKind::risk_authority, {}}, hooks_.withheld->last_timer, now_}, marks);
  if (!marks.empty()) pair_.submit_prices(std::move(marks), now_);
}

// Advances to whichever comes first: a timed event, a bar that an order or a price watch waits for, a sample, or `to`.
bool Engine::run_to(const MarketChunk& chunk, Time to) {
  const auto bars_left = [&] { return at_ < chunk.bars.size() && chunk.bars[at_].closed_at <= to; };
  for (;;) {
    if (hooks_.stop()) return false;
    pair_.call_in(now_);
    if (hooks_.contracts.go_on) hooks_.contracts.go_on(now_);
    Time stop = to;
    const bool trades = bars_left() && (opened_ || pair_.needs_bars());
    if (trades) stop = chunk.bars[at_].closed_at;
    if (to_sample_ || bars_left())
      if (sample_every_ != 0 && next_sample_ < stop) stop = next_sample_;
    if (hooks_.contracts.waits && bars_left() && hooks_.contracts.waits()) stop = std::min(stop, chunk.bars[at_].closed_at);
    Timed timed = next_timed(stop);
    const bool may_skip_bars = !trades && bars_left() && (!timed || chunk.bars[at_].closed_at < timed.at);
    const std::optional<Time> reached = may_skip_bars ? next_reached(chunk, timed.at) : std::nullopt;
    if (reached) stop = *reached;
    if (stop < timed.at) timed = {Timed::Kind::none, stop};
    const Time at = timed.at;
    const bool awaits_open =
        pair_.has_entries_for_open() || (hooks_.broker_terms && !opened_ && has_intents_behind_order(pair_, products_));
    if ((pair_.wants_opening() || (awaits_open && opens_for_entries(chunk, timed))) && open_bars(chunk, at)) continue;
    const std::size_t before = at_;
    pass(chunk, at);
    if (at_ > before && now_ == at) {
      if (trades || timed || reached) close_bars(chunk, trades);
      if (at < stop) continue;
    } else if (timed) {
      take(timed);
      continue;
    }
    if (sample_every_ != 0 && stop == next_sample_) {
      end_sampling_interval(chunk);
      if (sample_every_ == ns_per_day) pass_quiet_days(chunk, to);
    }
    if (stop == to) return true;
  }
}

// If events have the same time, deadlines come first and roll checks last.
[[gnu::always_inline]] inline Engine::Timed Engine::next_timed(Time to) const {
  const Time deadline = pair_.next_deadline_at();
  Timed first = deadline <= to ? Timed{Timed::Kind::deadline, deadline} : Timed{Timed::Kind::none, to};
  const auto consider = [&](Timed::Kind kind, const std::function<std::optional<Time>()>& next) {
    const std::optional<Time> at = next ? next() : std::nullopt;
    if (at && *at <= to && (!first || *at < first.at)) first = Timed{kind, *at};
  };
  consider(Timed::Kind::market, hooks_.market.next);
  consider(Timed::Kind::roll_check, hooks_.contracts.next_look);
  return first;
}

[[gnu::always_inline]] inline void Engine::take(const Timed& timed) {
  now_ = std::max(now_, timed.at);
  switch (timed.kind) {
    case Timed::Kind::none: return;
    case Timed::Kind::deadline: return pair_.take_next_deadline(now_);
    case Timed::Kind::market: return pair_.show(hooks_.market.take(), now_);
    case Timed::Kind::roll_check: return hooks_.contracts.look(now_);
  }
}

// Netting windows and groups first finish the last close, because a live account still has its prices then.
bool Engine::opens_for_entries(const MarketChunk& chunk, const Timed& next) const {
  constexpr std::int64_t closing_work_ns = 5 * ns_per_s;
  return !next || next.at - now_ > closing_work_ns || at_ == chunk.bars.size() || next.at >= chunk.bars[at_].closed_at + -1;
}

// Opens the next bars, and returns false if that is not due before this time.
bool Engine::open_bars(const MarketChunk& chunk, Time before) {
  if (at_ == chunk.bars.size()) return false;
  const std::size_t end = first_after(chunk.bars, at_, chunk.bars[at_].closed_at);
  const std::optional<Time> at = opening_time(std::span(chunk.bars).subspan(at_, end - at_), now_);
  if (!at || *at >= before) return false;
  now_ = *at;
  opened_ = true;
  priced_last_ = chunk.bars[at_].product;
  pair_.hold_prices();
  for (std::size_t i = at_; i < end; ++i) hooks_.show(opening_price(chunk.bars[i], now_));
  for (std::size_t i = at_; i < end; ++i) pair_.open(chunk.bars[i], chunk.quotes_of(i), now_);
  for (std::size_t i = at_; hooks_.broker_terms && i < end; ++i) {
    const BarObserved& bar = chunk.bars[i];
    const BarQuoted* quotes = chunk.quotes_of(i);
    opens_[bar.product] = quotes ? quotes->ask.open : bar.open + hooks_.broker_terms(bar.product).half_spread;
    pair_.retry_at_open(bar.product, now_);
  }
  release_signals();
  return true;
}

// Steps 1 to 4 of engine.hpp, for the bars that were passed last.
[[gnu::always_inline]] inline void Engine::close_bars(const MarketChunk& chunk, bool trades) {
  std::size_t first = at_;
  while (first > 0 && chunk.bars[first - 1].closed_at == now_) --first;
  opened_ = false;
  opens_.clear();
  pair_.hold_prices();
  if (trades && pair_.fills_at_next_close()) pair_.call_in_within_bars(now_);
  closing_.clear();
  for (std::size_t i = first; i < at_; ++i) {
    closing_.push_back(&chunk.bars[i]);
    if (trades && pair_.needs_bars(chunk.series[i])) pair_.show(chunk.bars[i], chunk.series[i]);
  }
  pair_.call_in_within_bars(now_);
  while (const Timed timed = next_timed(now_)) take(timed);
  pair_.see(closing_, now_);
  pair_.call_in(now_);
}

[[gnu::always_inline]] inline void Engine::pass(const MarketChunk& chunk, Time to) {
  const auto begin = chunk.bars.begin() + static_cast<std::ptrdiff_t>(at_);
  if (begin == chunk.bars.end() || to < begin->closed_at) return;
  const bool looked_so_far = looked_ > at_ && chunk.bars[looked_ - 1].closed_at <= to;
  const auto end = chunk.bars.begin() + static_cast<std::ptrdiff_t>(first_after(chunk.bars, looked_so_far ? looked_ : at_, to));
  ++newest_.changes;
  std::size_t missing = products_.size();
  for (auto bar = end; bar != begin && missing != 0;) {
    --bar;
    const auto index = static_cast<std::size_t>(bar - chunk.bars.begin());
    const std::uint32_t series = chunk.series[index];
    if (std::exchange(found_[series], newest_.changes) == newest_.changes) continue;
    --missing;
    __builtin_prefetch(&chunk.bars[index - std::min(index, read_behind)]);
    newest_.bars[series] = *bar;
    shown_[series] = false;
    if (const BarQuoted* quotes = chunk.quotes_of(index)) {
      newest_.quotes.resize(products_.size());
      newest_.quotes[series] = *quotes;
    }
  }
  bars_ += static_cast<std::uint64_t>(end - begin);
  at_ = static_cast<std::size_t>(end - chunk.bars.begin());
  now_ = (end - 1)->closed_at;
  priced_last_ = (end - 1)->product;
  to_sample_ = true;
}

// The first close up to `to` of a bar with a price that somebody may wait for.
std::optional<Time> Engine::next_reached(const MarketChunk& chunk, Time to) {
  looked_ = std::max(looked_, at_);
  if (!pair_.awaits_prices()) return std::nullopt;
  const std::uint64_t changes = pair_.quiet_changes();
  if (std::exchange(looked_as_of_, changes) != changes) looked_ = at_;  // later bars were checked against other bounds
  looked_ = first_awaited(chunk, looked_, to);
  if (looked_ == chunk.bars.size() || chunk.bars[looked_].closed_at > to) return std::nullopt;
  return chunk.bars[looked_].closed_at;
}

// The first bar from `from` on whose price somebody may wait for, or that closes after `to`.
std::size_t Engine::first_awaited(const MarketChunk& chunk, std::size_t from, Time to) {
  const std::uint64_t changes = pair_.quiet_changes();
  const BarObserved *bar = chunk.bars.data() + from, *const end = chunk.bars.data() + chunk.bars.size();
  const std::uint32_t* series = chunk.series.data() + from;
  for (Awaited* const all = awaited_.data(); bar != end && bar->closed_at.ns <= to.ns; ++bar, ++series) {
    strategy::prefetch_ahead(bar, read_ahead);
    Awaited& awaited = all[*series];
    if (awaited.as_of != changes) [[unlikely]] {
      if (pair_.is_idle(products_[*series])) continue;
      awaited = {pair_.quiet(*series), pair_.solvent(*series), changes};
    }
    if (!awaited.quiet.holds(bar->close) || bar->low < awaited.solvent.from || bar->high > awaited.solvent.to) break;
  }
  return static_cast<std::size_t>(series - chunk.series.data());
}

void Engine::sample_at(Time at) {
  if (to_sample_ && hooks_.sample) hooks_.sample(at);
  to_sample_ = false;
}

[[gnu::always_inline]] inline void Engine::end_sampling_interval(const MarketChunk& chunk) {
  sample_at(next_sample_);
  next_sample_ = next_sample_ + sample_every_;
  if (at_ < chunk.bars.size()) next_sample_ = std::max(next_sample_, boundary_from(chunk.bars[at_].closed_at, sample_every_));
}

// Each daily bar ends a day of the risk authority and a sampling interval, so run_to() would stop at every one.
void Engine::pass_quiet_days(const MarketChunk& chunk, Time before) {
  if (hooks_.market.next || hooks_.contracts.go_on || !hooks_.sample) return;
  const std::span<const BarObserved> bars = std::span(chunk.bars).subspan(at_);
  const std::size_t count = pair_.pass_quiet_days(bars, before);
  if (count == 0) return;
  if (!hooks_.sample_closes || !hooks_.sample_closes(bars.first(count - 1)))
    for (const BarObserved& bar : bars.first(count - 1)) {
      newest_.bars.front() = bar;
      hooks_.sample(now_ = bar.closed_at);
    }
  next_sample_ = bars[count - 1].closed_at;
  pass(chunk, next_sample_);
  end_sampling_interval(chunk);
}

void Engine::act_on(StrategyIntent& intent) {
  const bool of_contract = hooks_.contracts.take && hooks_.contracts.take(intent);
  Message& said = entry_.events.front().body;
  if (!std::holds_alternative<StrategyIntent>(said)) said = StrategyIntent();
  StrategyIntent& word = std::get<StrategyIntent>(said);
  // The next intent has the memory of an earlier one.
  shape::for_each_member<StrategyIntent>([&](auto member) { std::ranges::swap(word.*member.pointer, intent.*member.pointer); });
  append({EntityKind::strategy, word.strategy.symbol()}, word.anchor_closed_at);
  if (of_contract) return;
  now_ = std::max(now_, word.anchor_closed_at);  // a week ends after its last bar
  if (hooks_.before_signal) hooks_.before_signal(word.product, now_);
  const std::optional<EntryWindow> window = hooks_.entry_window ? hooks_.entry_window(word) : std::nullopt;
  if (!window) return pair_.hear(word, series_of(word.product));
  SendSignal signal = strategy::signal_of(word);
  signal.window = window;
  pair_.submit(std::move(signal), word.anchor_closed_at, "strategy");
}

// Between two bars, the simulated venue is like a broker that queues orders. The time of the next open is not known yet.
QuoteCaptured Engine::quote_of(ProductId product) const {
  const BrokerTerms terms = hooks_.broker_terms(product);
  if (!terms.has_quotes) return {product, {terms.has_sessions ? QuoteStatus::none_with_gaps : QuoteStatus::none, {}, terms.fee_rate}};
  const auto open = opens_.find(product);
  if (!pair_.fills_at_open(product) || (open != opens_.end() && open->second <= Price{}))
    return {product, {QuoteStatus::none, {}, terms.fee_rate}};
  if (open != opens_.end()) return {product, {QuoteStatus::current, open->second, terms.fee_rate}};
  return {product, {QuoteStatus::queueing, {}, terms.fee_rate, now_ + entry_wait_ms_max * ns_per_ms}};
}

// A signal needs only its own product's price, unless there are exchange rates; bars in between have shown theirs to nobody.
void Engine::capture(const Message& input, std::vector<Message>& captured) {
  if (hooks_.withheld && hooks_.withheld->needs_none(input, opened_ ? std::nullopt : std::optional(bars_))) return;
  if (hooks_.broker_terms) {
    if (const auto product = product_to_quote(input)) captured.emplace_back(quote_of(*product));
    if (std::holds_alternative<EnterLate>(input))
      for (const ProductId product : products_) captured.emplace_back(quote_of(product));
  }
  ActiveProducts* const active = pair_.active_products();
  const bool active_suffice = active && active->prepare(input, pair_.account());
  if (const auto* signal = get_if<SendSignal>(&input); signal && !hooks_.rate_of) {
    show_newest(series_of(signal->product));
  } else if (active_suffice) {
    active->activate(priced_last_);  // the risk authority learns of a new day from the newest mark, whatever its product
    for (const ProductId product : active->all()) show_newest(series_of(product));
    return hooks_.capture_only(input, active->all(), captured);
  } else {
    for (std::size_t series = 0; series < shown_.size(); ++series) show_newest(series);
  }
  hooks_.capture(input, captured);
}

void Engine::show_newest(std::size_t series) {
  if (series < shown_.size() && !std::exchange(shown_[series], true)) hooks_.show(newest_.bars[series]);
}

// What was captured then, before entities take it after all. The newest bars are shown anew with the next input.
void Engine::recall(std::span<const BarObserved> bars, const Message& input, std::vector<Message>& captured) {
  for (const BarObserved& bar : bars)
    if (bar.closed_at != Time{}) hooks_.show(bar);
  for (std::size_t series = 0; series < shown_.size(); ++series) shown_[series] = !newest_.of(series);
  hooks_.capture(input, captured);
}

void Engine::record(const EntityRef& stream, Message message, Time at) {
  entry_.events.front().body = std::move(message);
  append(stream, at);
}

void Engine::append(const EntityRef& stream, Time at) {
  auto sequence = std::find_if(sequences_.begin(), sequences_.end(), [&](const auto& known) { return known.first == stream; });
  if (sequence == sequences_.end()) sequence = sequences_.insert(sequence, {stream, 0});
  entry_.offset = entry_.correlation = ++offset_;
  entry_.at = entry_.recorded_at = at;
  entry_.events.front().stream = stream;
  entry_.events.front().stream_sequence = ++sequence->second;
  hooks_.sink(strategies_shard(), entry_);
}

}  // namespace tally::backtest
