// The steps of `tally init` that only Interactive Brokers needs.
#pragma once

#include "app/setup/account_plan.hpp"
#include "app/setup/protection_setup.hpp"

namespace tally {

bool is_at_ibkr(const AccountPlan& plan);

// Throws BadRequest for leverage, short positions or stop orders. The adapter itself refuses unsuitable products and holdings.
void require_ibkr_scope(const AccountPlan& plan, const ProtectionAnswers& protection);

// Replaces each ticker or ISIN by the symbol of one listing, and takes the currency and the account's id from the broker.
// `folder` holds the key file.
void choose_ibkr_listings(AccountPlan& plan, const std::filesystem::path& folder, bool interactive);

}  // namespace tally
