// Amounts and lists of names as they appear in operator tasks.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <string>
#include <vector>

#include "actors/treasury/state.hpp"
#include "messages/money_text.hpp"

namespace tally {

inline constexpr std::size_t task_names_max = 5;

inline std::string first_names(const std::vector<std::string>& names) {
  const std::size_t shown = std::min(names.size(), task_names_max);
  return fmt::format("{}{}", fmt::join(std::span(names).first(shown), ", "),
                     shown < names.size() ? fmt::format(" and {} more", names.size() - shown) : "");
}

inline std::string task_amount(const TreasuryState& treasury, Money amount) {
  return money_text(amount, treasury.minimum_unit) + ' ' + treasury.currency;
}

// The size of the amount, as an argument of a command.
inline std::string task_argument(const TreasuryState& treasury, Money amount) {
  return whole_units(abs(amount), treasury.minimum_unit).whole.text();
}

}  // namespace tally
