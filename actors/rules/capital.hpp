// A subscription's equity, its margin and its free cash. The subscription decides with these functions, and its investor plans
// with the same ones. Results are in the account's currency.
#pragma once

#include <boost/describe.hpp>
#include <optional>

#include "messages/configuration.hpp"

namespace tally {

enum class Rounding { down, up };

// amount x by / over, to the smallest unit of Money. amount >= 0, by >= 0, over > 0. Throws DecimalError beyond 128 bits.
Money scaled(Money amount, Ratio by, Ratio over, Rounding rounding);

// amount x rate, rounded towards minus infinity to 1e-18. A missing rate is zero, and so is the result. To round only once, add
// up a subscription's cash, receivables, payables and position in the currency first.
Money in_account_currency(Money amount, Price rate);

// The inverse, with the same rounding. rate > 0.
Money in_foreign_currency(Money amount, Price rate);

// The price by which a position counts towards leverage and notional limits. It is the mark, except for a written option, which
// counts by what it can cost: a put by its strike, and a call by its strike plus its premium, which is at least the underlying.
Price exposure_price(const std::optional<ContractTerms>& contract, Price mark, bool is_short);

// The broker's margin for a position, in the product's currency: the larger of the two amounts, rounded up.
Money broker_margin(const MarginTerms& terms, Quantity position, Price mark, Multiplier multiplier);

// Balances in the product's currency, if that is not the account's. They have no buffer, so they hold residuals too.
struct ForeignCash {
  Money cash;
  Money receivable;
  Money payable;
  Price rate;  // the last one seen; zero: none

  Money net() const { return cash + receivable - payable; }
};
BOOST_DESCRIBE_STRUCT(ForeignCash, (), (cash, receivable, payable, rate))

struct Stake {
  Money cash;
  Quantity position;
  Multiplier multiplier = 1;
  Money receivable{};
  Money payable{};
  std::optional<ForeignCash> foreign{};
  std::optional<MarginTerms> margin{};
  std::optional<ContractTerms> contract{};
};
BOOST_DESCRIBE_STRUCT(Stake, (), (cash, position, multiplier, receivable, payable, foreign, margin, contract))

// An amount in the product's currency, such as a notional, in the account's.
inline Money converted(const Stake& stake, Money amount) {
  return stake.foreign ? in_account_currency(amount, stake.foreign->rate) : amount;
}

// cash + receivable - payable + (foreign balances + position x mark) x rate
inline Money equity(const Stake& stake, Price mark) {
  const Money value = notional(mark, stake.position, stake.multiplier);
  return stake.cash + stake.receivable - stake.payable + (stake.foreign ? converted(stake, stake.foreign->net() + value) : value);
}

// The part of the equity that is not paid yet, and so cannot be withdrawn.
inline Money receivables(const Stake& stake) {
  return stake.receivable + (stake.foreign ? converted(stake, stake.foreign->receivable) : Money{});
}

// Foreign cash that neither a payable nor a short position needs, in its own currency. It must be converted to be withdrawn.
Money convertible_cash(const Stake& stake, Price mark);

// exposure x mark x multiplier / leverage_max, rounded up.
Money margin(Quantity exposure, Price mark, Multiplier multiplier, Ratio leverage_max);

// The equity that must stay while `exposure` is held: the larger of margin() at the exposure price and the broker's margin.
// `exposure` is negative for a short position.
Money required_equity(const Stake& stake, Quantity exposure, Price mark, Ratio leverage_max);

// Equity less receivables, convertible cash and required_equity(); never below zero. `exposure` is the largest position that the
// subscription holds or may hold soon. If the position is short, its sign does not matter.
Money free_cash(const Stake& stake, Quantity exposure, Price mark, Ratio leverage_max);

}  // namespace tally
