#include "actors/rules/proportion.hpp"

#include "messages/big_integers.hpp"

namespace tally {

Money proportion_of(Money whole, Int128 part, Int128 total) {
  using Unsigned = unsigned __int128;
  using Wide = boost::multiprecision::uint256_t;
  const Wide units = Wide(static_cast<Unsigned>(whole.units())) * static_cast<Unsigned>(part) / static_cast<Unsigned>(total);
  if (units > ~Unsigned{0} >> 1) decimal_text::overflow("scaling");
  return Money::from_units(static_cast<Int128>(static_cast<Unsigned>(units)));
}

}  // namespace tally
