// Static analysis of a rule's stack code. A rule is guarded by a series (slot), such as first_of_month, if it is certainly false
// whenever that series is zero. The strategy can then skip the rule on those bars.
#include "strategy/engine/guard.hpp"

namespace tally::strategy {

std::size_t operand_count(Code code) {
  using enum Code;
  if (code == constant || code == slot || code == advice || code == position) return 0;
  if (code == negate || code == absolute || code == not_ || code == logarithm || code == square_root) return 1;
  return code == choose ? 3 : 2;
}

bool is_guarded_by(const Routine& rule, std::uint32_t slot) {
  if (!rule) return true;
  std::vector<bool> is_zero;  // for each value on the stack: whether it is certainly zero if the slot is
  for (const Instruction& instruction : rule.code) {
    if (instruction.code == Code::crosses_above || instruction.code == Code::crosses_below) return false;
    const std::size_t first = is_zero.size() - operand_count(instruction.code);
    bool zero = false;
    if (instruction.code == Code::constant) zero = instruction.value == 0;
    if (instruction.code == Code::slot) zero = instruction.index == slot && instruction.back == 0;
    if (instruction.code == Code::and_) zero = is_zero[first] || is_zero[first + 1];
    if (instruction.code == Code::or_ || instruction.code == Code::unequal) zero = is_zero[first] && is_zero[first + 1];
    is_zero.resize(first);
    is_zero.push_back(zero);
  }
  return is_zero.back();
}

}  // namespace tally::strategy
