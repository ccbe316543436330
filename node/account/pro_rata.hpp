// A drift shared out by what each subscription holds of its product. Those carry it who are on the side that the account holds:
// the provider never saw the others.
//
// Laws
//  - The shares are the whole drift, to the last unit, or there are none.
//  - A position goes in whole lots, as a fill does; what is below a lot to whoever has the most left.
//  - Where the provider took all that they hold, each gives all of theirs.
#pragma once

#include "actors/reconciliation/reconciliation.hpp"
#include "persistence/journal.hpp"

namespace tally {

struct DriftHolder {
  SubscriptionId subscription;
  Quantity position;  // signed
};

// In the order of the holders. None where nobody holds a lot of it.
std::vector<DriftShare> pro_rata(const OpenDrift& drift, std::vector<DriftHolder> holders, Quantity lot);

// Of an account as it stands. None where that drift is not open.
std::vector<DriftShare> pro_rata(const Journal& journal, Symbol account, std::uint64_t drift,
                                 std::span<const ProductDefined> products);

}  // namespace tally
