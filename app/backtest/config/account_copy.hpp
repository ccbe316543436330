// Copies an existing account's setup into a backtest configuration. Copying is read-only, opens no key file and starts no
// adapter.
//
// The backtest starts flat, with the net deposits as capital. Profits are not copied, so the result is the same before and after
// the account has traded.
#pragma once

#include "app/backtest/config/config.hpp"
#include "node/core/where.hpp"

namespace tally::backtest {

// Sets the profile, the broker's terms, the investors, their subscriptions and plans, and `account`. Throws Failure and
// ProfileError.
void copy_account(const Where& where, Config& config);

// Keeps the strategies, subscriptions and costs, but removes risk limits, budgets, protection settings and broker terms.
Config without_account_terms(Config config);

}  // namespace tally::backtest
