// The code of a rule at one moment, wherever the numbers of that moment are kept.
#pragma once

#include <array>
#include <cmath>
#include <limits>

#include "strategy/engine/program.hpp"

namespace tally::strategy {

// A value that is not finite, as everything before the first value of an indicator, is not known; nor is what is made of it.
struct Evaluated {
  double value = 0;  // of conditions 1 or 0
  bool known = false;
};

inline constexpr double unknown = std::numeric_limits<double>::quiet_NaN();

inline double logarithm_of(double value) { return value > 0 ? std::log(value) : unknown; }
inline double square_root_of(double value) { return value >= 0 ? std::sqrt(value) : unknown; }

// `read(instruction)` gives the number of a slot or an advice; `cross(instruction, a, b, known)` whether a crosses b, and makes
// `known` false where one of its numbers is not.
//
// Numbers meet conditions in comparisons only, so that is where a number must be known; and where one divides, for a division by
// what is not finite would hide it.
template <class Read, class Cross>
Evaluated evaluate(const Routine& routine, const Read& read, const Cross& cross) {
  std::array<double, stack_max> stack;
  std::size_t top = 0;  // of values on the stack
  bool known = true;
  const auto both = [&](auto operation) {
    --top;
    stack[top - 1] = operation(stack[top - 1], stack[top]);
  };
  const auto compared = [&](auto operation) {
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
        both([](double a, double b) { return a + b; });
        break;
      case Code::subtract:
        both([](double a, double b) { return a - b; });
        break;
      case Code::multiply:
        both([](double a, double b) { return a * b; });
        break;
      case Code::divide:
        known = known && std::isfinite(stack[top - 1]) && stack[top - 1] != 0;
        both([](double a, double b) { return a / b; });
        break;
      case Code::divide_in_branch:
        both([](double a, double b) { return std::isfinite(b) && b != 0 ? a / b : unknown; });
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
        both([](double a, double b) { return std::isnan(a) || a < b ? a : b; });
        break;
      case Code::greater_of:
        both([](double a, double b) { return std::isnan(a) || a > b ? a : b; });
        break;
      case Code::negate:
        stack[top - 1] = -stack[top - 1];
        break;
      case Code::absolute:
        stack[top - 1] = std::fabs(stack[top - 1]);
        break;
      case Code::less:
        compared([](double a, double b) { return a < b; });
        break;
      case Code::less_or_equal:
        compared([](double a, double b) { return a <= b; });
        break;
      case Code::greater:
        compared([](double a, double b) { return a > b; });
        break;
      case Code::greater_or_equal:
        compared([](double a, double b) { return a >= b; });
        break;
      case Code::equal:
        compared([](double a, double b) { return a == b; });
        break;
      case Code::unequal:
        compared([](double a, double b) { return a != b; });
        break;
      case Code::and_:
        both([](double a, double b) { return a * b; });
        break;
      case Code::or_:
        both([](double a, double b) { return a > b ? a : b; });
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
