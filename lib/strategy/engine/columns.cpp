#include "strategy/engine/columns.hpp"

#include <algorithm>
#include <bit>
#include <cmath>

#include "strategy/engine/mean.hpp"
#include "strategy/engine/readings.hpp"

namespace tally::strategy {
namespace {

constexpr std::size_t width = Columns::width;

// Loops of a fixed length over columns that do not overlap: the compiler takes several moments an instruction.
template <class Operation>
void each(double* __restrict out, const double* a, Operation operation) {
  for (std::size_t i = 0; i < width; ++i) out[i] = operation(a[i]);
}
template <class Operation>
void each(double* __restrict out, const double* a, const double* b, Operation operation) {
  for (std::size_t i = 0; i < width; ++i) out[i] = operation(a[i], b[i]);
}

bool all_finite(const double* a) {  // x - x is 0 where x is finite, and else not a number; nor is a sum with that
  std::array<double, 8> doubts{};
  for (std::size_t i = 0; i < width; i += doubts.size())
    for (std::size_t k = 0; k < doubts.size(); ++k) doubts[k] += a[i + k] - a[i + k];
  return std::ranges::all_of(doubts, [](double doubt) { return doubt == 0; });
}

std::array<const Routine*, 4> rules_of(const RoleProgram& role) {
  return {&role.long_when, &role.short_when, &role.exit_when, &role.flat_when};
}

// Sums of so many prices up to each moment. `sums`: of all before the first moment, and on from there.
Quotients last_of(const std::int64_t* sums, std::uint32_t prices) { return {sums + 1, sums + 1 - prices, prices}; }

const double* column_of(const indicators::BarColumns& bars, Field field) {
  const double* const columns[] = {bars.open, bars.high, bars.low, bars.close, bars.volume};
  return columns[static_cast<std::size_t>(field)];
}

}  // namespace

bool Columns::suit(const Program& program) {
  const auto coarser = [](const Stream& stream) { return stream.coarser.has_value(); };
  const auto far_back = [](const Slot& slot) { return slot.mask >= width; };
  // These are evaluated when something is said only, and a crossing would remember that moment.
  const auto crossing_beside = [](const RoleProgram& rules) {
    return !rules.stop_loss_ratio.crossings.empty() || !rules.size_hint.crossings.empty() || !rules.confidence.crossings.empty();
  };
  return !program.stepwise && std::ranges::none_of(program.streams, coarser) &&
         std::ranges::none_of(program.slots, far_back) && std::ranges::none_of(program.roles, crossing_beside);
}

Columns::Columns(const Program& program)
    : uses_(program.roles.size()),
      slots_(program.slots.size()),
      crossings_(program.crossings),
      results_(program.roles.size()),
      stack_(stack_max),
      holdings_(program.roles.size()),
      began_(program.streams.size()) {
  for (const RoleProgram& role : program.roles)
    for (const Routine* rule : rules_of(role))
      for (const Instruction& instruction : rule->code) {
        results_[role.role].emplace_back().fill(instruction.code == Code::constant ? instruction.value : 0);
        if (instruction.code == Code::slot) slots_[instruction.index].in_rule = true;
      }
  const auto use = [&](std::uint32_t stream, Field field, Use how) {
    Use& known = uses_[program.streams[stream].role][static_cast<std::size_t>(field)];
    known = std::max(known, how);
  };
  for (std::size_t s = 0; s < slots_.size(); ++s) {
    const Slot& slot = program.slots[s];
    if (!slot.computed) use(slot.stream, slot.field, slots_[s].in_rule ? Use::numbers : Use::units);
  }
  if (program.tracks_positions)
    for (const RoleProgram& role : program.roles) use(role.role, Field::close, Use::units);
  for (const Computed& computed : program.computed) {
    if (is_exact_mean(computed)) use(computed.stream, computed.input, Use::units);
    else if (reads_one_series(computed.spec.kind().name)) use(computed.stream, computed.input, Use::numbers);
    else uses_[program.streams[computed.stream].role].fill(Use::numbers);
  }
}

// ---- numbers

void Columns::SlotColumn::divide() {
  const Quotients from = std::exchange(quotients, {});
  double* const to = now();
  for (std::size_t i = 0; i < width; ++i) to[i] = static_cast<double>(from[i]);
  for (std::size_t i = 0; i < width; ++i) to[i] /= divisor;
  std::fill_n(to, unready, unknown);
}

void Columns::take(Memory& memory, std::span<const RoleColumns> roles, std::size_t from, std::size_t moments) {
  began_ = memory.positions_;
  for (std::size_t s = 0; s < slots_.size(); ++s) {
    const Memory::Ring& ring = memory.rings_[s];
    for (std::uint32_t back = 0; back < ring.mask; ++back)
      slots_[s].now()[-1 - static_cast<int>(back)] = memory.cells_[ring.base + ((began_[ring.stream] - back) & ring.mask)];
    slots_[s].quotients = {};
    slots_[s].unready = 0;
  }
  for (std::size_t role = 0; role < roles.size(); ++role) {
    const indicators::BarColumns numbers = roles[role].numbers.from(from);
    const auto units = [&](Field field) {
      const std::int64_t* const all = roles[role].units[static_cast<std::size_t>(field)];
      return all ? all + from : all;
    };
    const Memory::StreamWork& stream = memory.streams_[memory.streams_of_role_[role].front()];
    for (const Memory::FieldCells& to : stream.fields) {
      SlotColumn& slot = slots_[to.slot];
      if (!slot.in_rule && units(to.field))
        slot.stand_for(to.field == Field::close ? last_of(roles[role].close_sums + from, 1) : Quotients{units(to.field)});
      if (!slot.undivided()) std::copy_n(column_of(numbers, to.field), moments, slot.now());
    }
    for (const Memory::IndicatorWork& work : stream.indicators) {
      if (work.mean && units(work.input)) {
        take_mean(work, roles[role], from, moments);
        continue;
      }
      indicators::BarColumns bars = numbers;
      bars.close = column_of(bars, work.input);
      indicators::Indicator::Outputs out{};
      for (const Memory::OutputCells& to : work.outputs) out[to.output] = slots_[to.slot].now();
      work.indicator->update(bars, moments, out);
    }
  }
  for (std::size_t s = 0; s < slots_.size(); ++s) {
    SlotColumn& slot = slots_[s];
    if (!slot.in_rule) continue;
    const double *const now = slot.now(), *const first = now - memory.rings_[s].mask;
    slot.finite = slot.unready == 0 && (slot.undivided() || all_finite(now)) &&
                  std::all_of(first, now, [](double value) { return std::isfinite(value); });
  }
}

void Columns::take_mean(const Memory::IndicatorWork& work, const RoleColumns& role, std::size_t from, std::size_t moments) {
  SlotColumn& slot = slots_[work.outputs.front().slot];
  ExactMean& mean = *work.mean;
  const auto period = static_cast<std::uint32_t>(mean.period());
  const std::span units = std::span(slot.sums).first(moments);
  if (work.input == Field::close && from >= period && moments == width) {  // all that it needs is added up already
    slot.stand_for(last_of(role.close_sums + from, period));
    const Quotients closes = last_of(role.close_sums + from, 1);
    for (std::size_t i = moments - std::min<std::size_t>(period, moments); i < moments; ++i) units[i] = closes[i];
    mean.pass(units, slot.quotients[moments - 1]);  // which remembers those last ones
    return;
  }
  const std::span given(role.units[static_cast<std::size_t>(work.input)] + from, moments);
  slot.unready = std::min(std::max<std::size_t>(mean.missing(), 1) - 1, moments);
  if (mean.add(given, slot.sums.data())) slot.stand_for({slot.sums.data(), Quotients::nothing.data(), period});
  else mean.update(given, slot.now());
}

const double* Columns::numbers_of(const Operand& operand) {
  if (!operand.slot) return operand.column;
  if (operand.slot->undivided()) operand.slot->divide();
  return operand.slot->now() - operand.back;
}

// ---- rules

void Columns::judge(const Memory& memory, const RoleProgram& role) {
  Holdings& holdings = holdings_[role.role];
  Column* results = results_[role.role].data();
  doubt_ = {};
  compared_.clear();
  for (std::size_t i = 0; i < holdings.rules.size(); ++i) {
    const Routine& rule = *rules_of(role)[i];
    if (!rule) continue;
    holdings.rules[i] = evaluate(memory, rule, results);
    results += rule.code.size();
  }
  for (Bits& rule : holdings.rules) rule = rule & ~doubt_;
}

int Columns::holding(std::uint32_t role, std::size_t moment) const {
  int holding = 0;
  for (std::size_t i = 0; i < holdings_[role].rules.size(); ++i) holding |= int{holdings_[role].rules[i][moment]} << i;
  return holding;
}

// See Strategy::wish_of.
std::size_t Columns::next_wish(std::uint32_t role, std::size_t moment, int direction) const {
  const auto& [longs, shorts, exits, flats] = holdings_[role].rules;
  std::uint64_t later = ~std::uint64_t{0} << (moment % 64);
  for (std::size_t w = moment / 64; w < width / 64; ++w, later = ~std::uint64_t{0}) {
    const std::uint64_t one_side = longs.words[w] ^ shorts.words[w], flat = flats.words[w];
    std::uint64_t wishes = 0;
    if (direction != 1) wishes |= one_side & longs.words[w] & ~flat;
    if (direction != -1) wishes |= one_side & shorts.words[w] & ~flat;
    if (direction != 0) wishes |= flat | (exits.words[w] & ~one_side);
    if ((wishes & later) != 0) return w * 64 + static_cast<std::size_t>(std::countr_zero(wishes & later));
  }
  return width;
}

Bits Columns::unknown_in(const Operand& operand) {
  if (operand.slot && operand.slot->undivided()) return Bits::first(operand.slot->unready);
  const double* const numbers = operand.slot ? operand.slot->now() - operand.back : operand.column;
  Bits unknown;
  for (std::size_t i = 0; i < width; ++i) unknown.words[i / 64] |= std::uint64_t{!std::isfinite(numbers[i])} << (i % 64);
  return unknown;
}

// Of the same two again it is known already: rules come in pairs, such as a crossing up and one down.
ColumnOrder Columns::compare(const Operand& a, const Operand& b) {
  const auto place = [](const Operand& of) { return of.slot ? of.slot->now() - of.back : of.column; };
  for (const Compared& known : compared_)
    if (known.a == place(a) && known.b == place(b)) return known.order;
  const auto quotients = [](const Operand& of) { return of.slot ? of.slot->quotients : Quotients{}; };
  const Quotients a_sums = quotients(a), b_sums = quotients(b);
  ColumnOrder order;
  if (!a_sums.numbers || !b_sums.numbers || !comparer_(a_sums, b_sums, order)) order = comparer_(numbers_of(a), numbers_of(b));
  compared_.push_back({place(a), place(b), order});
  return order;
}

// As strategy::evaluate, which says why it asks where it asks what is known.
Bits Columns::evaluate(const Memory& memory, const Routine& routine, Column* results) {
  std::size_t top = 0;
  const auto push = [&](const double* column, SlotColumn* slot, std::uint32_t back, bool finite) {
    Operand& operand = stack_[top++];
    operand.column = column;
    operand.slot = slot;
    operand.back = back;
    operand.finite = finite;
  };
  for (const Instruction& instruction : routine.code) {
    double* const out = (results++)->data();
    const auto both = [&](auto operation) {
      const double *const a = numbers_of(stack_[top - 2]), *const b = numbers_of(stack_[top - 1]);
      each(out, a, b, operation);
      top -= 2;
      push(out, nullptr, 0, false);
    };
    const auto alone = [&](auto operation) {
      const bool finite = stack_[top - 1].finite;
      each(out, numbers_of(stack_[top - 1]), operation);
      --top;
      push(out, nullptr, 0, finite);
    };
    const auto compared = [&](auto holds) {
      --top;
      doubt(stack_[top - 1]);
      doubt(stack_[top]);
      stack_[top - 1].holds = holds(compare(stack_[top - 1], stack_[top]));
    };
    switch (instruction.code) {
      case Code::constant: push(out, nullptr, 0, std::isfinite(instruction.value)); break;
      case Code::slot: {
        SlotColumn& slot = slots_[instruction.index];
        if (instruction.back != 0 && slot.undivided()) slot.divide();  // what stood before is among the values alone
        push(nullptr, &slot, instruction.back, slot.finite);
        break;
      }
      case Code::advice:
        std::fill_n(out, width, memory.advices_[instruction.index]);
        push(out, nullptr, 0, std::isfinite(out[0]));
        break;
      case Code::add: both([](double a, double b) { return a + b; }); break;
      case Code::subtract: both([](double a, double b) { return a - b; }); break;
      case Code::multiply: both([](double a, double b) { return a * b; }); break;
      case Code::divide: {
        doubt(stack_[top - 1]);
        const double* const divisor = numbers_of(stack_[top - 1]);
        for (std::size_t i = 0; i < width; ++i) doubt_.words[i / 64] |= std::uint64_t{divisor[i] == 0} << (i % 64);
        both([](double a, double b) { return a / b; });
        break;
      }
      case Code::smaller: both([](double a, double b) { return std::isnan(a) || a < b ? a : b; }); break;
      case Code::greater_of: both([](double a, double b) { return std::isnan(a) || a > b ? a : b; }); break;
      case Code::negate: alone([](double a) { return -a; }); break;
      case Code::absolute: alone([](double a) { return std::fabs(a); }); break;
      case Code::logarithm:
      case Code::square_root:
        alone(instruction.code == Code::logarithm ? logarithm_of : square_root_of);
        stack_[top - 1].finite = false;
        break;
      case Code::choose:
      case Code::divide_in_branch:
      case Code::position: throw std::logic_error("a stepwise program cannot be evaluated in columns");
      case Code::less: compared([](const ColumnOrder& order) { return order.less; }); break;
      case Code::less_or_equal: compared([](const ColumnOrder& order) { return ~order.greater; }); break;
      case Code::greater: compared([](const ColumnOrder& order) { return order.greater; }); break;
      case Code::greater_or_equal: compared([](const ColumnOrder& order) { return ~order.less; }); break;
      case Code::equal: compared([](const ColumnOrder& order) { return ~(order.less | order.greater); }); break;
      case Code::unequal: compared([](const ColumnOrder& order) { return order.less | order.greater; }); break;
      case Code::and_: --top, stack_[top - 1].holds = stack_[top - 1].holds & stack_[top].holds; break;
      case Code::or_: --top, stack_[top - 1].holds = stack_[top - 1].holds | stack_[top].holds; break;
      case Code::not_: stack_[top - 1].holds = ~stack_[top - 1].holds; break;
      case Code::crosses_above:
      case Code::crosses_below:
        --top;
        stack_[top - 1].holds = cross(memory, instruction, stack_[top - 1], stack_[top]);
        break;
    }
  }
  return stack_[0].holds;
}

// What was compared last, before the first moment, may be older than what stands in front of a column.
Bits Columns::cross(const Memory& memory, const Instruction& at, const Operand& a, const Operand& b) {
  const Memory::Crossing& last = memory.crossings_[at.index];
  crossings_[at.index] = {a, b, last.a, last.b, true};
  const bool unknown_before = !std::isfinite(last.a) || !std::isfinite(last.b);
  if (!a.finite || !b.finite || unknown_before) {
    const Bits unknown = unknown_in(a) | unknown_in(b);
    doubt_ = doubt_ | unknown | unknown.before(unknown_before);
  }
  const ColumnOrder order = compare(a, b);
  return at.code == Code::crosses_above ? order.greater & ~order.greater.before(last.a > last.b)
                                        : order.less & ~order.less.before(last.a < last.b);
}

// ---- one moment

double Columns::read(const Memory& memory, const Instruction& from, std::size_t moment) const {
  if (from.code == Code::advice) return memory.advices_[from.index];
  return slots_[from.index].at(static_cast<std::ptrdiff_t>(moment) - static_cast<std::ptrdiff_t>(from.back));
}

Evaluated Columns::evaluate(const Memory& memory, const Routine& routine, std::size_t moment) const {
  return strategy::evaluate(
      routine, [&](const Instruction& from) { return read(memory, from, moment); },
      [](const Instruction&, double, double, bool& known) { return known = false; });
}

void Columns::read_into(std::vector<StrategyReading>& readings, const Memory& memory, const Routine& routine,
                        std::size_t moment) const {
  write_readings(
      readings, routine, [&](const Instruction& from) { return read(memory, from, moment); },
      [&](std::uint32_t index) {
        const Crossing& crossing = crossings_[index];
        return moment == 0 ? std::pair(crossing.a_before, crossing.b_before)
                           : std::pair(crossing.a.at(moment - 1), crossing.b.at(moment - 1));
      });
}

void Columns::settle(Memory& memory, std::size_t moment) const {
  for (std::size_t stream = 0; stream < began_.size(); ++stream) memory.positions_[stream] = began_[stream] + moment + 1;
  for (std::size_t s = 0; s < slots_.size(); ++s) {
    const Memory::Ring& ring = memory.rings_[s];
    for (std::uint32_t back = 0; back <= ring.mask; ++back)
      memory.cells_[ring.base + ((memory.positions_[ring.stream] - back) & ring.mask)] =
          slots_[s].at(static_cast<std::ptrdiff_t>(moment) - static_cast<std::ptrdiff_t>(back));
  }
  for (std::size_t c = 0; c < crossings_.size(); ++c) {
    const Crossing& crossing = crossings_[c];
    if (!crossing.seen) continue;
    memory.crossings_[c] = {crossing.a.at(moment), crossing.b.at(moment),
                            moment == 0 ? crossing.a_before : crossing.a.at(moment - 1),
                            moment == 0 ? crossing.b_before : crossing.b.at(moment - 1)};
  }
}

}  // namespace tally::strategy
