// Stack machine that evaluates a compiled rule for one time step. Callbacks supply the inputs, so it is independent of their
// storage.
#pragma once

#include <array>
#include <cmath>
#include <limits>

#include "strategy/engine/program.hpp"

namespace tally::strategy {

// The result of a rule. A non-finite value, such as an indicator during warm-up, is unknown. So is any value computed from it.
struct Evaluated {
  double value = 0;  // 1 or 0 for a condition
  bool known = false;
};

inline constexpr double unknown = std::numeric_limits<double>::quiet_NaN();

inline double logarithm_of(double value) { return value > 0 ? std::log(value) : unknown; }
inline double square_root_of(double value) { return value >= 0 ? std::sqrt(value) : unknown; }

// `read(instruction)` returns the value of a series slot, model prediction or position variable. `cross(instruction, a, b,
// known)` returns whether a crosses b, and clears `known` if one of its inputs is unknown.
//
// Unknown values propagate through arithmetic, so they are checked only where they could get lost: in comparisons, which turn
// numbers into conditions, and in divisors, because dividing by infinity gives a finite result.
template <class Read, class Cross>
Evaluated evaluate(const Routine& routine, const Read& read, const Cross& cross) {
  std::array<double, stack_max> stack;
  std::size_t top = 0;  // number of values on the stack
  bool known = true;
  const auto apply_binary = [&](auto operation) {
    --top;
    stack[top - 1] = operation(stack[top - 1], stack[top]);
  };
  const auto apply_comparison = [&](auto operation) {
    --top;
    known = known && std::isfinite(stack[top - 1]) && std::isfinite(stack[top]);
    stack[top - 1] = operation(stack[top - 1], stack[top]) ? 1.0 : 0.0;
  };
  for (const Instruction& instruction : routine.code) {
    switch (instruction.code) {
      case Code::constant:
        stack[top++] = instruction.value;
        break;
      case Code::slot:
      case Code::advice:
      case Code::position:
        stack[top++] = read(instruction);
        break;
      case Code::add:
        apply_binary([](double a, double b) { return a + b; });
        break;
      case Code::subtract:
        apply_binary([](double a, double b) { return a - b; });
        break;
      case Code::multiply:
        apply_binary([](double a, double b) { return a * b; });
        break;
      case Code::divide:
        known = known && std::isfinite(stack[top - 1]) && stack[top - 1] != 0;
        apply_binary([](double a, double b) { return a / b; });
        break;
      case Code::divide_in_branch:
        apply_binary([](double a, double b) { return std::isfinite(b) && b != 0 ? a / b : unknown; });
        break;
      case Code::choose:
        top -= 2;
        stack[top - 1] = stack[top - 1] != 0 ? stack[top] : stack[top + 1];
        break;
      case Code::logarithm:
        stack[top - 1] = logarithm_of(stack[top - 1]);
        break;
      case Code::square_root:
        stack[top - 1] = square_root_of(stack[top - 1]);
        break;
      case Code::smaller:
        apply_binary([](double a, double b) { return std::isnan(a) || a < b ? a : b; });
        break;
      case Code::greater_of:
        apply_binary([](double a, double b) { return std::isnan(a) || a > b ? a : b; });
        break;
      case Code::negate:
        stack[top - 1] = -stack[top - 1];
        break;
      case Code::absolute:
        stack[top - 1] = std::fabs(stack[top - 1]);
        break;
      case Code::less:
        apply_comparison([](double a, double b) { return a < b; });
        break;
      case Code::less_or_equal:
        apply_comparison([](double a, double b) { return a <= b; });
        break;
      case Code::greater:
        apply_comparison([](double a, double b) { return a > b; });
        break;
      case Code::greater_or_equal:
        apply_comparison([](double a, double b) { return a >= b; });
        break;
      case Code::equal:
        apply_comparison([](double a, double b) { return a == b; });
        break;
      case Code::unequal:
        apply_comparison([](double a, double b) { return a != b; });
        break;
      case Code::and_:
        apply_binary([](double a, double b) { return a * b; });
        break;
      case Code::or_:
        apply_binary([](double a, double b) { return a > b ? a : b; });
        break;
      case Code::not_:
        stack[top - 1] = 1 - stack[top - 1];
        break;
      case Code::crosses_above:
      case Code::crosses_below:
        --top;
        stack[top - 1] = cross(instruction, stack[top - 1], stack[top], known) ? 1.0 : 0.0;
        break;
    }
  }
  return {stack[0], known && std::isfinite(stack[0])};
}

}  // namespace tally::strategy
