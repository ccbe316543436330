// Allocates the storage for the series that a compiled strategy reads. A stream is a sequence of bars or derived values, and a
// slot is a ring buffer of mask + 1 cells for one series. A role is a placeholder for one product, and the anchor is the base
// timeframe.
#include "strategy/engine/layout.hpp"

#include <numeric>

#include "strategy/engine/guard.hpp"

namespace tally::strategy {
namespace {

constexpr double history_max = 131'072;

// The number of input values that an indicator needs. Exponential smoothing is taken to converge after ten periods.
double values_needed_by(const indicators::Spec& spec) {
  const std::string_view kind = spec.kind().name;
  const double periods = std::accumulate(spec.parameters().begin(), spec.parameters().end(), 1.0);
  return kind == "ema" || kind == "rsi" || kind == "macd" ? 10 * periods : periods;
}

}  // namespace

std::uint32_t Layout::derived_stream(std::uint32_t role, const std::string& timeframe) {
  program_.stepwise = true;
  program_.streams.push_back({role, std::nullopt, timeframe, true});
  return last(program_.streams);
}

std::uint32_t Layout::expression(Routine input, const std::vector<std::uint32_t>& roles, std::uint32_t role,
                                 const std::string& timeframe) {
  const bool of_own_bars = roles.empty() || timeframe != program_.definition.anchor;
  std::vector<std::uint32_t> triggers = of_own_bars ? std::vector{stream(role, timeframe)} : roles;
  program_.derived.push_back(
      {Derived::Kind::expression, derived_stream(role, timeframe), {std::move(input)}, std::move(triggers), roles});
  return program_.derived.back().stream;
}

std::uint32_t Layout::rank(std::vector<Routine> inputs) {
  const auto first = static_cast<std::uint32_t>(program_.streams.size());
  for (std::uint32_t role = 0; role < inputs.size(); ++role) derived_stream(role, program_.definition.anchor);
  program_.derived.push_back({Derived::Kind::rank, first, std::move(inputs)});
  return first;
}

std::uint32_t Layout::clock(ClockField field) {
  for (const Derived& existing : program_.derived)
    if (existing.kind == Derived::Kind::clock && existing.clock == field) return existing.stream;
  program_.derived.push_back({Derived::Kind::clock, derived_stream(0, program_.definition.anchor), {}, {}, {}, field});
  return program_.derived.back().stream;
}

std::uint32_t Layout::session_vwap(std::uint32_t role) {
  for (const Derived& existing : program_.derived)
    if (existing.kind == Derived::Kind::session_vwap && existing.triggers.front() == role) return existing.stream;
  program_.derived.push_back({Derived::Kind::session_vwap, derived_stream(role, program_.definition.anchor), {}, {role}});
  return program_.derived.back().stream;
}

// After a split, an expression is evaluated again as far back as its readers look. Its inputs must keep that many values.
void Layout::keep_history(Derived& derived) {
  double lookback = 1, needed = 0;
  for (const Slot& slot : program_.slots)
    if (slot.stream == derived.stream) lookback = std::max(lookback, slot.mask + 1.0);
  for (const Computed& computed : program_.computed)
    if (computed.stream == derived.stream) needed = std::max(needed, values_needed_by(computed.spec));
  derived.history = static_cast<std::uint32_t>(std::min(lookback + needed, history_max));
  for (const Instruction& from : derived.inputs.front().code) {
    if (from.code != Code::slot) continue;
    Slot& slot = program_.slots[from.index];
    slot.mask = std::max(slot.mask, std::bit_ceil(from.back + derived.history) - 1);
  }
}

// Marks the expressions and roles that depend on a rank or on a calendar condition.
void Layout::find_rotations() {
  std::vector<const Derived*> derived_of(program_.streams.size());
  const auto for_each_derived = [&](const Routine& routine, const auto& visit) {
    for (const Read& read : routine.reads)
      if (read.from.code == Code::slot)
        if (const Derived* source = derived_of[program_.slots[read.from.index].stream]) visit(*source, read.from.index);
  };
  for (Derived& derived : program_.derived) {
    derived.reads_rank = derived.kind == Derived::Kind::rank;
    std::fill_n(derived_of.begin() + derived.stream, derived.reads_rank ? derived.inputs.size() : 1, &derived);
    if (derived.kind == Derived::Kind::expression && program_.streams[derived.stream].timeframe == program_.definition.anchor)
      for_each_derived(derived.inputs.front(), [&](const Derived& source, std::uint32_t) {
        derived.reads_rank = derived.reads_rank || source.reads_rank;
      });
  }
  for (RoleProgram& role : program_.roles) {
    const std::array rules{&role.long_when, &role.short_when, &role.exit_when, &role.flat_when};
    for (const Routine* rule : rules)
      for_each_derived(*rule, [&](const Derived& source, std::uint32_t slot) {
        role.reads_rank = role.reads_rank || source.reads_rank;
        if (source.kind != Derived::Kind::clock || !is_condition(source.clock)) return;
        role.schedule.push_back(source.clock);
        if (std::ranges::all_of(rules, [&](const Routine* each) { return is_guarded_by(*each, slot); })) role.guard = slot;
      });
  }
}

void Layout::finish() {
  find_rotations();
  for (auto derived = program_.derived.rbegin(); derived != program_.derived.rend(); ++derived)
    if (derived->kind == Derived::Kind::expression) keep_history(*derived);
  std::uint64_t cells = 0;
  for (Slot& slot : program_.slots) {
    slot.base = static_cast<std::uint32_t>(cells);
    cells += slot.mask + 1;
  }
  double windows = 0;
  for (const Computed& computed : program_.computed)
    windows = std::accumulate(computed.spec.parameters().begin(), computed.spec.parameters().end(), windows);
  if (cells > cells_max || windows > static_cast<double>(cells_max))
    throw Mistakes({{"rules", 0, "the rules need too much history. Use fewer roles, shorter periods or shorter lookbacks", {}}});
  program_.cells = static_cast<std::uint32_t>(cells);
}

}  // namespace tally::strategy
