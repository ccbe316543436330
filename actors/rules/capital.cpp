#include "actors/rules/capital.hpp"

#include <algorithm>

#include "messages/assert.hpp"

namespace tally {

// amount = high x 2^64 + low. The product has up to 190 bits, so it is divided limb by limb, as by hand.
namespace {

using Unsigned128 = unsigned __int128;

// A division of 128 bits is slow. The usual divisor is a ratio of one, for which long division compiles to three multiplications.
inline Unsigned128 quotient_of(Unsigned128 dividend, std::uint64_t divisor) {
  constexpr auto one = static_cast<std::uint64_t>(Ratio::whole(1).units());
  static_assert(one >> 32 == 0);
  if (dividend < divisor) return 0;
  if (divisor != one) return dividend / divisor;
  const auto high = static_cast<std::uint64_t>(dividend >> 64);
  const std::uint64_t middle = (high % one) << 32 | static_cast<std::uint32_t>(dividend >> 32);
  const std::uint64_t low = (middle % one) << 32 | static_cast<std::uint32_t>(dividend);
  return Unsigned128{high / one} << 64 | (middle / one) << 32 | low / one;
}

}  // namespace

Money scaled(Money amount, Ratio by, Ratio over, Rounding rounding) {
  TALLY_ASSERT(amount >= Money{} && by >= Ratio{} && over > Ratio{});
  const auto units = static_cast<Unsigned128>(amount.units());
  const auto factor = static_cast<std::uint64_t>(by.units());
  const auto divisor = static_cast<std::uint64_t>(over.units());
  if (factor == divisor) return amount;

  const Unsigned128 low = static_cast<Unsigned128>(static_cast<std::uint64_t>(units)) * factor;
  const Unsigned128 high = (units >> 64) * factor + (low >> 64);  // < 2^63 * 2^63 + 2^63
  const Unsigned128 high_quotient = high >> 63 == 0 ? 0 : quotient_of(high, divisor);  // most products need one division
  const Unsigned128 low_part = ((high - high_quotient * divisor) << 64) | static_cast<std::uint64_t>(low);
  if (high_quotient >> 63 != 0) decimal_text::overflow("a share of an amount");
  const Unsigned128 low_quotient = quotient_of(low_part, divisor);
  const Unsigned128 quotient = (high_quotient << 64) + low_quotient;
  const bool round_up = rounding == Rounding::up && low_quotient * divisor != low_part;
  return Money::from_units(static_cast<Int128>(quotient)) + Money::from_units(round_up ? 1 : 0);
}

namespace {

Money signed_scaled(Money amount, Ratio by, Ratio over) {
  return amount < Money{} ? -scaled(-amount, by, over, Rounding::up) : scaled(amount, by, over, Rounding::down);
}

}  // namespace

Money in_account_currency(Money amount, Price rate) {
  return signed_scaled(amount, Ratio::from_units(rate.units()), Ratio::whole(1));
}

Money in_foreign_currency(Money amount, Price rate) {
  return signed_scaled(amount, Ratio::whole(1), Ratio::from_units(rate.units()));
}

Price exposure_price(const std::optional<ContractTerms>& contract, Price mark, bool is_short) {
  if (!is_short || !contract || contract->kind == ContractKind::future) return mark;
  return contract->kind == ContractKind::put ? std::max(contract->strike, mark) : contract->strike + mark;
}

Money broker_margin(const MarginTerms& terms, Quantity position, Price mark, Multiplier multiplier) {
  // A quantity may exceed the range of a Ratio, so the whole contracts are multiplied apart from the fraction.
  const Int128 one = Quantity::whole(1).units();
  const Int128 size = abs(position).units();
  Int128 whole{};
  if (__builtin_mul_overflow(terms.per_contract.units(), size / one, &whole)) decimal_text::overflow("margin");
  const Ratio fraction = Ratio::from_units(static_cast<std::int64_t>(size % one));
  const Money by_contract = Money::from_units(whole) + scaled(terms.per_contract, fraction, Ratio::whole(1), Rounding::up);
  return std::max(by_contract, scaled(abs(notional(mark, position, multiplier)), terms.fraction, Ratio::whole(1), Rounding::up));
}

Money convertible_cash(const Stake& stake, Price mark) {
  if (!stake.foreign) return {};
  const Money owed = std::min(notional(mark, stake.position, stake.multiplier), Money{});
  return std::max(stake.foreign->cash - stake.foreign->payable + owed, Money{});
}

Money margin(Quantity exposure, Price mark, Multiplier multiplier, Ratio leverage_max) {
  return scaled(abs(notional(mark, exposure, multiplier)), Ratio::whole(1), leverage_max, Rounding::up);
}

Money required_equity(const Stake& stake, Quantity exposure, Price mark, Ratio leverage_max) {
  const Price counted = exposure_price(stake.contract, mark, exposure < Quantity{} || stake.position < Quantity{});
  Money required = margin(exposure, counted, stake.multiplier, leverage_max);
  if (stake.margin) required = std::max(required, broker_margin(*stake.margin, exposure, mark, stake.multiplier));
  return -converted(stake, -required);  // rounds up
}

Money free_cash(const Stake& stake, Quantity exposure, Price mark, Ratio leverage_max) {
  const Money liquid = equity(stake, mark) - receivables(stake) - converted(stake, convertible_cash(stake, mark));
  return std::max(liquid - required_equity(stake, exposure, mark, leverage_max), Money{});
}

}  // namespace tally
