// The part of Memory (a strategy's indicator state) that computes derived series at the end of a time step, and rescales its
// values at a stock split. A role is a placeholder for one product, a stream is a sequence of bars or derived values, and a slot
// is the ring buffer of one series that rules read.
#include <algorithm>
#include <boost/sort/pdqsort/pdqsort.hpp>

#include "strategy/engine/memory.hpp"

namespace tally::strategy {

void Memory::end_step() { end_step(true); }

void Memory::end_step(bool with_ranks) {
  if (!std::exchange(step_is_open_, false)) return;
  if (clock_) clock_->move_to(step_);
  const auto has_new_value = [&](std::uint32_t stream) { return pushed_at_[stream] == step_; };
  for (std::size_t i = 0; i < program_->derived.size(); ++i) {
    const Derived& derived = program_->derived[i];
    if (!derived.reads_rank && !std::ranges::all_of(derived.triggers, has_new_value)) continue;
    switch (derived.kind) {
      case Derived::Kind::expression:
        push_value(derived.stream, input_of(derived.inputs.front(), derived.stream, 0));
        break;
      case Derived::Kind::rank:
        if (with_ranks) push_ranks(derived);
        break;
      case Derived::Kind::clock:
        push_value(derived.stream, clock_->value_of(derived.clock));
        break;
      case Derived::Kind::session_vwap:
        push_value(derived.stream, session_vwap(program_->streams[derived.stream].role));
        break;
    }
  }
}

// The slot of a calendar condition, such as first_of_month, without which no rule can be true. Returns nullopt if there is none,
// or if ranks must be computed at every step anyway.
std::optional<std::uint32_t> Memory::common_guard() const {
  std::optional<std::uint32_t> guard;
  for (const RoleProgram& rules : program_->roles) {
    if (!rules.judged) continue;
    if (!rules.guard || (guard && guard != rules.guard)) return std::nullopt;
    guard = rules.guard;
  }
  const auto has_history = [](const StreamWork& work) {
    return !work.indicators.empty() || std::ranges::any_of(work.fields, [](const FieldCells& to) { return to.mask != 0; });
  };
  const auto needs_every_rank = [&](const Derived& derived) {
    if (derived.kind != Derived::Kind::rank) return derived.reads_rank;
    return std::ranges::any_of(std::span(streams_).subspan(derived.stream, derived.inputs.size()), has_history);
  };
  return std::ranges::any_of(program_->derived, needs_every_rank) ? std::nullopt : guard;
}

// Ends the time step. If the calendar condition `guard` is false, no rule can fire, so it skips the ranking and returns true.
bool Memory::skips_step(std::uint32_t guard) {
  if (!step_is_open_) return false;
  end_step(false);
  const bool skips = is_zero(guard);
  for (const Derived& rank : program_->derived) {
    if (rank.kind != Derived::Kind::rank) continue;
    if (!skips) push_ranks(rank);
    for (std::uint32_t role = 0; skips && role < rank.inputs.size(); ++role)
      if (pushed_at_[role] != INT64_MIN) ++positions_[rank.stream + role];
  }
  return skips;
}

// Evaluates the input expression of a derived series as it was `bars_back` bars ago. Only inputs in the stream's own timeframe
// are shifted. The others keep their newest value.
double Memory::input_of(const Routine& routine, std::uint32_t stream, std::uint32_t bars_back) const {
  const auto read_shifted = [&](Instruction from) {
    if (bars_back > 0 && from.code == Code::slot &&
        program_->streams[rings_[from.index].stream].timeframe == program_->streams[stream].timeframe)
      from.back += bars_back;
    return read(from);
  };
  const Evaluated value =
      strategy::evaluate(routine, read_shifted, [](const Instruction&, double, double, bool&) { return false; });
  return value.known ? value.value : unknown;
}

// An unknown value is not passed to the indicators, which could never recover from it.
void Memory::push_value(std::uint32_t stream, double value) {
  if (std::isfinite(value)) return push(stream, {value, value, value, value, 0});
  const std::uint64_t position = ++positions_[stream];
  for (const FieldCells& to : streams_[stream].fields) cells_[to.base + (position & to.mask)] = unknown;
  for (const IndicatorWork& work : streams_[stream].indicators)
    for (const OutputCells& to : work.outputs) cells_[to.base + (position & to.mask)] = unknown;
}

// A role's base timeframe stream has the role's index. Roles whose prices have ended rank last.
void Memory::push_ranks(const Derived& rank) {
  ranking_.clear();
  for (std::uint32_t role = 0; role < rank.inputs.size(); ++role) {
    if (pushed_at_[role] == INT64_MIN) continue;
    const double value = input_of(rank.inputs[role], rank.stream, 0);
    if (std::isfinite(value))
      ranking_.emplace_back(has_ended(role) ? std::numeric_limits<double>::infinity() : -value, role);
    else
      push_value(rank.stream + role, unknown);
  }
  // The processor cannot predict these comparisons, so a sort without branches is faster.
  boost::sort::pdqsort_branchless(ranking_.begin(), ranking_.end(), [](const auto& a, const auto& b) {
    return a.first != b.first ? a.first < b.first : a.second < b.second;
  });
  for (std::size_t i = 0; i < ranking_.size(); ++i) push_value(rank.stream + ranking_[i].second, static_cast<double>(i + 1));
}

double Memory::session_vwap(std::uint32_t role) {
  SessionSums& sums = sessions_[role];
  if (sums.session != clock_->session()) sums = {clock_->session(), 0, 0, sums.price, sums.last_volume};
  sums.money += sums.price * sums.last_volume;
  sums.volume += sums.last_volume;
  return sums.volume > 0 ? sums.money / sums.volume : sums.price;
}

// ---- splits

void Memory::split(std::uint32_t role, indicators::Scale prices) {
  end_step();
  for (const std::uint32_t stream : streams_of_role_[role]) rescale(stream, prices);
  if (!sessions_.empty()) prices.inverse().apply(sessions_[role].volume);
  for (const Derived& derived : program_->derived) {
    if (derived.kind == Derived::Kind::session_vwap && program_->streams[derived.stream].role == role)
      rescale(derived.stream, prices);
    else if (std::ranges::find(derived.roles, role) != derived.roles.end())
      recompute(derived);
  }
}

void Memory::rescale(std::uint32_t stream, indicators::Scale prices) {
  StreamWork& work = streams_[stream];
  const auto scale_of = [&](Field field) { return field == Field::volume ? prices.inverse() : prices; };
  const auto rescale_ring = [&](std::uint32_t base, std::uint32_t mask, indicators::Scale scale) {
    for (double& cell : std::span(cells_).subspan(base, mask + 1)) scale.apply(cell);
  };
  if (work.coarsener)
    work.coarsener->convert([&](double price) { return prices.of(price); },
                            [&](double size) { return prices.inverse().of(size); });
  for (const FieldCells& to : work.fields) rescale_ring(to.base, to.mask, scale_of(to.field));
  for (const IndicatorWork& indicator_work : work.indicators) {
    const indicators::Scale scale = scale_of(indicator_work.input);
    indicator_work.indicator->rescale(scale);
    for (const OutputCells& to : indicator_work.outputs)
      if (const int degree = degree_of(program_->computed[indicator_work.computed].spec.kind().name, to.output); degree != 0)
        rescale_ring(to.base, to.mask, degree > 0 ? scale : scale.inverse());
  }
}

// An arbitrary expression cannot be adjusted for a split by one factor, so its recent values are evaluated again from the
// adjusted inputs.
void Memory::recompute(const Derived& derived) {
  for (IndicatorWork& work : streams_[derived.stream].indicators) {
    indicators_[work.computed] = program_->computed[work.computed].spec.make();
    work.indicator = indicators_[work.computed].get();
  }
  const auto count = static_cast<std::uint32_t>(std::min<std::uint64_t>(derived.history, positions_[derived.stream]));
  positions_[derived.stream] -= count;
  for (std::uint32_t bars_back = count; bars_back-- > 0;)
    push_value(derived.stream, input_of(derived.inputs.front(), derived.stream, bars_back));
}

}  // namespace tally::strategy
