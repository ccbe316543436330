// An existing account as the starting point of a backtest. The copy only reads: it opens no key file and starts no adapter.
//
// It starts flat, with the money that was paid in. Profits are not copied, so the result is the same before and after the account
// has traded.
#pragma once

#include "app/backtest/config.hpp"
#include "node/core/where.hpp"

namespace tally::backtest {

// Sets the profile, the broker's terms, the investors, their subscriptions and `account`. Throws Failure and ProfileError.
void copy_account(const Where& where, Config& config);

// The same strategies, subscriptions and costs, without risk limits, budgets, standing instructions and broker terms.
Config without_account_terms(Config config);

}  // namespace tally::backtest
