// How ledger rows change a Stake. The subscription and its investor's mirror of it both fold with these functions.
//
// A function that returns Money returns the amount that goes to the investor's buffer. Foreign cash has no buffer.
#pragma once

#include "actors/capital.hpp"
#include "messages/accounting.hpp"
#include "messages/holdings.hpp"

namespace tally {

// `currency` is empty for the account's.
Money add_cash(Stake& stake, const std::string& currency, Money cash, Money residual = {});

// Adds a quantity of a currency pair, which is foreign cash.
void add_pair_quantity(Stake& stake, Quantity quantity);

Money add_cash_row(Stake& stake, const CashAttributed& event, const CashRow& row);

// A rate of zero is unknown, and changes nothing.
void see_rate(Stake& stake, Price rate);
inline Price rate_or_zero(const std::optional<ExchangeRate>& rate) { return rate ? rate->price : Price{}; }

// `currency` is that of the stake's foreign cash. It never changes once it is set, because late dividends may still arrive in it.
// Returns whether the product is quoted in that currency.
bool apply_terms(Stake& stake, std::string& currency, const ProductTermsApplied& terms);

// For a subscription that moves to another contract. Its receivables, payables and foreign cash stay.
void forget_terms(Stake& stake);

// The same amount as a quantity of a currency pair, rounded towards zero, and the reverse.
Quantity pair_quantity(Money amount);
inline Money pair_amount(Quantity quantity) { return notional(Price::whole(1), quantity); }

}  // namespace tally
