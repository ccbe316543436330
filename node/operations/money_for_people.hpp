// Amounts in the sentences of results and tasks.
#pragma once

#include "messages/money_text.hpp"

namespace tally {

// money_text for an amount whose currency unit is not known: "20,000.00", "-0.001". Fractions of a cent are not rounded.
inline std::string money_for_people(Money amount) {
  const Money cent = Money::from_units(Money::whole(1).units() / 100);
  return money_text(amount, amount.units() % cent.units() == 0 ? cent : Money{});
}

}  // namespace tally
