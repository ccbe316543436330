// Updates to a Stake (a subscription's cash and position). Both the subscription and its investor's copy are updated with them.
//
// A function that returns Money returns the amount that goes to the investor's rounding buffer. Foreign cash has no buffer.
#pragma once

#include "actors/rules/capital.hpp"
#include "messages/accounting.hpp"
#include "messages/holdings.hpp"

namespace tally {

// An empty `currency` means the account's currency.
Money add_cash(Stake& stake, const std::string& currency, Money cash, Money residual = {});

// Adds a quantity of a currency pair, which is foreign cash.
void add_pair_quantity(Stake& stake, Quantity quantity);

Money add_cash_row(Stake& stake, const CashAttributed& event, const CashRow& row);

// Updates the exchange rate. A rate of zero means unknown, and is ignored.
void see_rate(Stake& stake, Price rate);
inline Price rate_or_zero(const std::optional<ExchangeRate>& rate) { return rate ? rate->price : Price{}; }

// Applies a product's terms, and returns whether the product is quoted in `currency`, the currency of the stake's foreign cash.
// `currency` never changes once it is set, because late dividends may still arrive in it.
bool apply_terms(Stake& stake, std::string& currency, const ProductTermsApplied& terms);

// Clears the terms when a subscription rolls to another contract. Its receivables, payables and foreign cash are kept.
void forget_terms(Stake& stake);

// Conversions between a cash amount and a quantity of a currency pair. pair_quantity() rounds towards zero.
Quantity pair_quantity(Money amount);
inline Money pair_amount(Quantity quantity) { return notional(Price::whole(1), quantity); }

}  // namespace tally
