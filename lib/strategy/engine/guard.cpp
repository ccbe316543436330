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
  for (const Instruction& at : rule.code) {
    if (at.code == Code::crosses_above || at.code == Code::crosses_below) return false;
    const std::size_t first = is_zero.size() - operand_count(at.code);
    bool zero = false;
    if (at.code == Code::constant) zero = at.value == 0;
    if (at.code == Code::slot) zero = at.index == slot && at.back == 0;
    if (at.code == Code::and_) zero = is_zero[first] || is_zero[first + 1];
    if (at.code == Code::or_ || at.code == Code::unequal) zero = is_zero[first] && is_zero[first + 1];
    is_zero.resize(first);
    is_zero.push_back(zero);
  }
  return is_zero.back();
}

}  // namespace tally::strategy
