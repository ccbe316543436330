// The rule that nobody lends without being asked. While several investors have money in the account, shorts and leverage need
// somebody who covers a shortfall: the close-out, a guarantor, or by the profile all investors. The subscriptions enforce it.
#pragma once

#include "actors/treasury/state.hpp"

namespace tally {

// The kinds of entries that must be denied now.
LoanKinds uncovered_loans(const TreasuryState& state);

// The permissions in force, addressed to all subscriptions.
VenuePermissionsApplied permissions_for_all(const TreasuryState& state);

}  // namespace tally
