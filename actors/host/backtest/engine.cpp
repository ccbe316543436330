#include "actors/host/backtest/engine.hpp"

#include <algorithm>

#include "messages/shape.hpp"

namespace tally::backtest {
namespace {

// The first multiple of `every` at or after `at`.
Time boundary_from(Time at, std::int64_t every) {
  const std::int64_t rest = ((at.ns % every) + every) % every;
  return rest == 0 ? at : at + (every - rest);
}

constexpr std::size_t read_ahead = 256;  // bars: the processor foresees none beyond the page that it reads

// The first bar from `from` on that closes after `time`. It is near, mostly: steps are foreseen, halvings are not.
std::size_t first_after(std::span<const BarObserved> bars, std::size_t from, Time time) {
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
             hooks_.liquidated, hooks_.fill, &newest_, hooks_.keeper,
             [this](std::span<const BarObserved> bars, const Message& input, std::vector<Message>& captured) {
               recall(bars, input, captured);
             },
             products_}) {
  for (std::size_t series = 0; series < products_.size(); ++series) series_of_.try_emplace(products_[series], series);
  entry_.producer = "bars";
  entry_.events.emplace_back();
}

void Engine::add(Strategy strategy, const StrategyVersionAdopted& version, const std::vector<std::uint32_t>& series_of_role,
                 Time now) {
  record({EntityKind::strategy, version.strategy.symbol()}, version, now);
  strategies_.add(std::move(strategy), series_of_role);
}

bool Engine::take(const MarketChunk& chunk) {
  if (chunk.bars.empty()) return true;
  at_ = looked_ = 0;
  if (sample_every_ != 0 && next_sample_ == Time{}) next_sample_ = boundary_from(chunk.bars.front().closed_at, sample_every_);
  strategies_.begin(chunk);
  for (;;) {
    const std::optional<Time> spoken = strategies_.next();
    if (!run_to(chunk, spoken.value_or(chunk.bars.back().closed_at))) return false;
    if (!spoken) return true;
    bool stopped = false;
    strategies_.speak(*spoken, [&](StrategyIntent& intent) {
      stopped = stopped || hooks_.stop();
      if (!stopped) act_on(intent);
    });
    if (stopped) return false;
  }
}

void Engine::finish() {
  if (to_sample_) sample_at(now_);
}

// What comes first of: a deadline, what the recorded market said, a price or a bar that somebody waits for, a sample, `to`. A
// deadline sees the prices of bars that close at its very moment, before the venue trades in them.
bool Engine::run_to(const MarketChunk& chunk, Time to) {
  std::optional<std::size_t> waiting;  // the first bar of a moment whose deadlines are being taken, where orders wait for it
  const auto bars_left = [&] { return at_ < chunk.bars.size() && chunk.bars[at_].closed_at <= to; };
  for (;;) {
    if (hooks_.stop()) return false;
    if (!waiting) pair_.call_in(now_);
    if (!waiting && hooks_.contracts.go_on) hooks_.contracts.go_on(now_);
    Time stop = to;
    const bool trades = waiting || (bars_left() && pair_.needs_bars());
    if (trades) stop = chunk.bars[waiting.value_or(at_)].closed_at;
    if (to_sample_ || bars_left())
      if (sample_every_ != 0 && next_sample_ < stop) stop = next_sample_;
    if (hooks_.contracts.waits && bars_left() && hooks_.contracts.waits()) stop = std::min(stop, chunk.bars[at_].closed_at);
    if (const auto reached = next_reached(chunk, stop)) stop = *reached;
    const auto look = hooks_.contracts.next_look ? hooks_.contracts.next_look() : std::nullopt;
    const auto deadline = pair_.has_deadline_by(stop) ? pair_.next_deadline() : std::nullopt;
    const auto said = hooks_.market.next ? hooks_.market.next() : std::nullopt;
    const bool deadline_first = deadline && !(said && *said < deadline->at);
    const bool look_first = look && *look <= stop && !(deadline && deadline->at <= *look) && !(said && *said <= *look);
    if (look_first || deadline_first || (said && *said <= stop)) {
      const Time at = look_first ? *look : deadline_first ? deadline->at : *said;
      if (trades && !waiting && chunk.bars[at_].closed_at == at) waiting = at_;
      pass(chunk, at);
      now_ = std::max(now_, at);
      if (look_first) hooks_.contracts.look(now_);
      else if (deadline_first) pair_.take(*deadline);
      else pair_.show(hooks_.market.take(), now_);
      continue;
    }
    const std::size_t before = waiting.value_or(at_);
    pass(chunk, stop);
    tell(chunk);
    if (trades) trade(chunk, before);
    pair_.call_in(now_);
    waiting.reset();
    if (sample_every_ != 0 && stop == next_sample_) {
      sample_at(stop);
      next_sample_ = stop + sample_every_;
      if (at_ < chunk.bars.size()) next_sample_ = std::max(next_sample_, boundary_from(chunk.bars[at_].closed_at, sample_every_));
    }
    if (stop == to) return true;
  }
}

void Engine::pass(const MarketChunk& chunk, Time to) {
  const auto begin = chunk.bars.begin() + static_cast<std::ptrdiff_t>(at_);
  if (begin == chunk.bars.end() || to < begin->closed_at) return;
  const bool looked_so_far = looked_ > at_ && chunk.bars[looked_ - 1].closed_at <= to;
  const auto end = chunk.bars.begin() + static_cast<std::ptrdiff_t>(first_after(chunk.bars, looked_so_far ? looked_ : at_, to));
  ++newest_.changes;
  std::size_t missing = products_.size();
  for (auto bar = end; bar != begin && missing != 0;) {
    --bar;
    const std::uint32_t series = chunk.series[static_cast<std::size_t>(bar - chunk.bars.begin())];
    if (std::exchange(found_[series], newest_.changes) == newest_.changes) continue;
    --missing;
    newest_.bars[series] = *bar;
    shown_[series] = false;
  }
  bars_ += static_cast<std::uint64_t>(end - begin);
  at_ = static_cast<std::size_t>(end - chunk.bars.begin());
  now_ = (end - 1)->closed_at;
  to_sample_ = true;
}

// The first moment up to `to` with a price that somebody may wait for. Bars that were passed with a deadline of their own moment are
// looked at, too.
std::optional<Time> Engine::next_reached(const MarketChunk& chunk, Time to) {
  if (!pair_.awaits_prices()) {
    looked_ = std::max(looked_, at_);
    return std::nullopt;
  }
  const std::uint64_t changes = pair_.quiet_changes();
  // A deadline came before bars that were looked at, and it led to other bounds.
  if (std::exchange(looked_as_of_, changes) != changes) {
    std::size_t from = at_;
    while (from > 0 && chunk.bars[from - 1].closed_at >= now_) --from;
    looked_ = std::min(looked_, from);
  }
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
    __builtin_prefetch(&bar[read_ahead].close);
    __builtin_prefetch(&bar[read_ahead].closed_at);
    Awaited& awaited = all[*series];
    if (awaited.as_of != changes) [[unlikely]] awaited = {pair_.quiet(*series), changes};
    if (!awaited.quiet.holds(bar->close)) break;
  }
  return static_cast<std::size_t>(series - chunk.series.data());
}

void Engine::tell(const MarketChunk& chunk) {
  if (!pair_.awaits_prices()) looked_ = std::max(looked_, at_);
  if (looked_ >= at_) return;
  std::vector<const BarObserved*> bars;
  const Time to = chunk.bars[at_ - 1].closed_at;
  while ((looked_ = first_awaited(chunk, looked_, to)) < at_) bars.push_back(&chunk.bars[looked_++]);
  if (!bars.empty()) pair_.see(bars, now_);
}

void Engine::trade(const MarketChunk& chunk, std::size_t from) {
  for (std::size_t i = from; i < at_; ++i)
    if (pair_.needs_bars(chunk.series[i])) pair_.show(chunk.bars[i], chunk.series[i]);
}

void Engine::sample_at(Time at) {
  if (to_sample_ && hooks_.sample) hooks_.sample(at);
  to_sample_ = false;
}

void Engine::act_on(StrategyIntent& intent) {
  const bool of_contract = hooks_.contracts.take && hooks_.contracts.take(intent);
  Message& said = entry_.events.front().body;
  if (!std::holds_alternative<StrategyIntent>(said)) said = StrategyIntent();
  StrategyIntent& word = std::get<StrategyIntent>(said);
  // The next intent has the memory of an earlier one.
  shape::for_each_member<StrategyIntent>([&](auto member) { std::ranges::swap(word.*member.pointer, intent.*member.pointer); });
  append({EntityKind::strategy, word.strategy.symbol()}, word.anchor_closed_at);
  if (!of_contract) pair_.hear(word, series_of(word.product));
}

// A signal needs its own product's price alone; bars in between have shown theirs to nobody.
void Engine::capture(const Message& input, std::vector<Message>& captured) {
  const auto* signal = std::get_if<SendSignal>(&input);
  for (std::size_t series = 0; series < shown_.size(); ++series) {
    if (shown_[series] || (signal && products_[series] != signal->product)) continue;
    shown_[series] = true;
    hooks_.show(newest_.bars[series]);
  }
  hooks_.capture(input, captured);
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

std::size_t Engine::series_of(ProductId product) const {
  const auto series = series_of_.find(product);
  return series == series_of_.end() ? products_.size() : series->second;
}

const BarObserved* Engine::last_bar(std::size_t series) const {
  return newest_.of(series);
}

}  // namespace tally::backtest
