#include "strategy/engine/memory.hpp"

#include <cmath>

#include "strategy/engine/mean.hpp"
#include "strategy/engine/readings.hpp"

namespace tally::strategy {

Memory::Memory(ProgramPtr program)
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
    streams_of_role_[stream.role].push_back(i);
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
    IndicatorWork work{nullptr, mean.get(), computed.input, {}};
    if (mean) indicators_.push_back(std::move(mean));
    else indicators_.push_back(computed.spec.make());
    work.indicator = indicators_.back().get();
    for (std::uint32_t s = 0; s < program_->slots.size(); ++s)
      if (const Slot& slot = program_->slots[s]; slot.computed == i)
        work.outputs.push_back({slot.base, slot.mask, s, slot.output});
    streams_[computed.stream].indicators.push_back(std::move(work));
  }
}

void Memory::take(std::uint32_t role, std::int64_t closed_at, const indicators::Bar& bar) {
  for (const std::uint32_t index : streams_of_role_[role]) {
    auto& coarsener = streams_[index].coarsener;
    if (!coarsener) {
      push(index, bar);
      continue;
    }
    const auto push_final = [&](const std::optional<Coarsener::Coarser>& ended) {
      if (ended) push(index, {ended->open, ended->high, ended->low, ended->close, ended->volume});
    };
    push_final(coarsener->add({closed_at - program_->anchor_ns, bar.open, bar.high, bar.low, bar.close, bar.volume}));
    push_final(coarsener->pass(closed_at));
  }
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
