#include "strategy/engine/memory.hpp"

#include <cmath>

#include "strategy/engine/mean.hpp"
#include "strategy/engine/position.hpp"
#include "strategy/engine/readings.hpp"

namespace tally::strategy {

Memory::Memory(ProgramPtr program, const IndicatorSource& source)
    : program_(std::move(program)),
      streams_(program_->streams.size()),
      streams_of_role_(program_->roles.size()),
      positions_(program_->streams.size()),
      cells_(program_->cells, unknown),
      crossings_(program_->crossings, Crossing{unknown, unknown, unknown, unknown}) {
  for (const Advice& advice : program_->advices) advices_.push_back(advice.standard);
  for (std::uint32_t i = 0; i < streams_.size(); ++i) {
    const Stream& stream = program_->streams[i];
    if (stream.coarser) streams_[i].coarsener.emplace(*stream.coarser);
    if (stream.coarser && program_->anchor_ns == ns_per_day && !clock_) clock_.emplace(*program_);
    if (!stream.derived) streams_of_role_[stream.role].push_back(i);
  }
  for (std::uint32_t i = 0; i < program_->slots.size(); ++i) {
    const Slot& slot = program_->slots[i];
    rings_.push_back({slot.stream, slot.base, slot.mask});
    if (!slot.computed) streams_[slot.stream].fields.push_back({slot.base, slot.mask, i, slot.field});
  }
  for (std::uint32_t i = 0; i < program_->computed.size(); ++i) {
    const Computed& computed = program_->computed[i];
    auto mean = is_exact_mean(computed) ? std::make_unique<ExactMean>(static_cast<std::size_t>(computed.spec.parameters()[0]))
                                        : nullptr;
    IndicatorWork work{nullptr, mean.get(), computed.input, {}, i};
    if (mean) indicators_.push_back(std::move(mean));
    else if (auto supplied = source ? source(*program_, computed) : nullptr) indicators_.push_back(std::move(supplied));
    else indicators_.push_back(computed.spec.make());
    work.indicator = indicators_.back().get();
    for (std::uint32_t s = 0; s < program_->slots.size(); ++s)
      if (const Slot& slot = program_->slots[s]; slot.computed == i)
        work.outputs.push_back({slot.base, slot.mask, s, slot.output});
    streams_[computed.stream].indicators.push_back(std::move(work));
  }
  if (program_->reads_positions) position_values_.assign(program_->roles.size() * position_names.size(), 0);
  if (!program_->derived.empty()) pushed_at_.assign(streams_.size(), INT64_MIN);
  for (const Derived& derived : program_->derived) {
    if (derived.kind == Derived::Kind::rank) ranking_.reserve(program_->roles.size());
    if (derived.kind == Derived::Kind::session_vwap) sessions_.resize(program_->roles.size());
    if (derived.kind >= Derived::Kind::clock && !clock_) clock_.emplace(*program_);
  }
}

void Memory::take(std::uint32_t role, std::int64_t closed_at, const indicators::Bar& bar) {
  if (!pushed_at_.empty()) {
    if (closed_at != step_) end_step();
    pushed_at_[role] = step_ = closed_at;
    step_is_open_ = true;
    if (!sessions_.empty()) sessions_[role].price = typical_price(bar), sessions_[role].last_volume = bar.volume;
  }
  for (const std::uint32_t index : streams_of_role_[role]) {
    if (streams_[index].coarsener) take_coarser(index, closed_at, bar);
    else push(index, bar);
  }
}

// A daily bar completes its week or month if the next trading day is in another one.
void Memory::take_coarser(std::uint32_t stream, std::int64_t closed_at, const indicators::Bar& bar) {
  const auto push_final = [&](const std::optional<Coarsener::Coarser>& ended) {
    if (!ended) return;
    push(stream, {ended->open, ended->high, ended->low, ended->close, ended->volume});
    if (!pushed_at_.empty()) pushed_at_[stream] = closed_at;
  };
  const bool daily = program_->anchor_ns == ns_per_day;
  if (daily) clock_->move_to(closed_at);
  Coarsener& coarsener = *streams_[stream].coarsener;
  const std::int64_t within = closed_at - (daily ? ns_per_day / 2 : program_->anchor_ns);
  push_final(coarsener.add({within, bar.open, bar.high, bar.low, bar.close, bar.volume}));
  push_final(coarsener.pass(daily ? clock_->next_trading_day_start() : closed_at));
}

void Memory::show_position(std::uint32_t role, const Position& position) {
  for (std::size_t field = 0; field < position_names.size(); ++field)
    position_values_[role * position_names.size() + field] = position.value_of(static_cast<PositionField>(field));
}

std::span<const double> Memory::updated(const IndicatorWork& work, const indicators::Bar& bar) {
  if (work.input == Field::close) {
    work.indicator->update(bar);
  } else {
    indicators::Bar other = bar;
    other.close = value_of(bar, work.input);
    work.indicator->update(other);
  }
  return work.indicator->values();
}

void Memory::push(std::size_t stream, const indicators::Bar& bar) {
  const std::uint64_t position = ++positions_[stream];
  for (const FieldCells& to : streams_[stream].fields) cells_[to.base + (position & to.mask)] = value_of(bar, to.field);
  for (const IndicatorWork& work : streams_[stream].indicators) {
    const auto values = updated(work, bar);
    for (const OutputCells& to : work.outputs)
      cells_[to.base + (position & to.mask)] = values.empty() ? unknown : values[to.output];
  }
}

bool Memory::cross(const Instruction& at, double a, double b, bool& known) {
  Crossing& crossing = crossings_[at.index];
  crossing = {a, b, crossing.a, crossing.b};
  known = known && std::isfinite(a) && std::isfinite(b) && std::isfinite(crossing.a_before) && std::isfinite(crossing.b_before);
  return at.code == Code::crosses_above ? crossing.a_before <= crossing.b_before && a > b
                                        : crossing.a_before >= crossing.b_before && a < b;
}

Evaluated Memory::evaluate(const Routine& routine) {
  if (step_is_open_) end_step();
  return strategy::evaluate(
      routine, [this](const Instruction& from) { return read(from); },
      [this](const Instruction& at, double x, double y, bool& known) { return cross(at, x, y, known); });
}

void Memory::advise(std::string_view name, std::optional<double> value) {
  for (std::size_t i = 0; i < advices_.size(); ++i)
    if (program_->advices[i].name == name) advices_[i] = value.value_or(program_->advices[i].standard);
}

void Memory::read_into(std::vector<StrategyReading>& readings, const Routine& routine) const {
  write_readings(
      readings, routine, [this](const Instruction& from) { return read(from); },
      [this](std::uint32_t index) { return std::pair(crossings_[index].a_before, crossings_[index].b_before); });
}

}  // namespace tally::strategy
