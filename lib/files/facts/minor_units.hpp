// Currencies that some exchanges quote in hundredths: pence in London, cents in Johannesburg and agorot in Tel Aviv.
#pragma once

#include <string_view>

#include "messages/accounting.hpp"

namespace tally {

// GBP for GBX or GBp. Any other currency is returned as it is.
inline std::string_view major_currency_of(std::string_view currency) {
  if (currency == "GBX" || currency == "GBx" || currency == "GBp") return "GBP";
  if (currency == "ZAC" || currency == "ZAc") return "ZAR";
  return currency == "ILA" || currency == "ILa" ? "ILS" : currency;
}

inline bool has_minor_quotes(std::string_view major) { return major == "GBP" || major == "ZAR" || major == "ILS"; }

// Converts the amounts of `fact` (such as a dividend) to `currency`, for example from GBX to GBP. Does nothing unless both are
// units of the same currency.
inline void convert_minor_units(AccountFact& fact, const std::string& currency) {
  const std::string major(major_currency_of(currency));
  if (major_currency_of(fact.currency) != major) return;
  const bool from_minor = fact.currency != major, to_minor = currency != major;
  fact.currency = currency;
  if (from_minor == to_minor) return;
  const auto convert = [&]<class D>(std::optional<D>& amount) {
    if (!amount) return;
    auto units = amount->units() / 100;
    if (to_minor && __builtin_mul_overflow(amount->units(), 100, &units)) decimal_text::overflow("an amount in pence");
    amount = D::from_units(units);
  };
  for (std::optional<Money>* amount : {&fact.per_unit, &fact.broker_amount, &fact.broker_tax, &fact.broker_fee}) convert(*amount);
  convert(fact.price);
}

}  // namespace tally
