// Amounts and lists of names as they appear in operator tasks.
#pragma once

#include <fmt/format.h>

#include <string>
#include <vector>

#include "actors/treasury/state.hpp"
#include "messages/money_text.hpp"
#include "node/core/phrase.hpp"

namespace tally {

inline constexpr std::size_t task_names_max = 5;

inline Phrase first_names(const std::vector<Phrase>& names) { return abridged(names, task_names_max); }

inline std::string task_amount(const TreasuryState& treasury, Money amount) {
  return money_text(amount, treasury.minimum_unit) + ' ' + treasury.currency;
}

// The size of the amount, as an argument of a command.
inline std::string task_argument(const TreasuryState& treasury, Money amount) {
  return whole_units(abs(amount), treasury.minimum_unit).whole.text();
}

}  // namespace tally
