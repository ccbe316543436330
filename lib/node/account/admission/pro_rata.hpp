// A drift shared out by what each subscription held of its product. A cost that arises on the account's net position is shared by
// that side alone. A payment per unit held, such as a dividend, is shared by longs and shorts with opposite signs.
//
// Laws
//  - The shares are the whole drift, to the last unit, or there are none.
//  - A position goes in whole lots, as a fill does; what is below a lot to whoever has the most left.
//  - Where the provider took all that they hold, each gives all of theirs.
#pragma once

#include "actors/reconciliation/reconciliation.hpp"
#include "persistence/journal.hpp"

namespace tally {

struct AdmissionContext;

struct DriftHolder {
  SubscriptionId subscription;
  Quantity position;  // signed
};

// Among the net side, in the order of the holders. None where nobody holds a lot of it.
std::vector<DriftShare> pro_rata(const OpenDrift& drift, std::vector<DriftHolder> holders, Quantity lot);

// The same among the holders that `basis` names.
std::vector<DriftShare> pro_rata(const OpenDrift& drift, const std::vector<DriftHolder>& holders, Quantity lot,
                                 ProRataBasis basis);

// Each fact of an account's open drift by the holders at its time (drift_history.hpp), ascending by subscription. None if the
// drift is not open or one of its facts had no holder.
std::vector<DriftShare> pro_rata(const ResolveDrift& command, AdmissionContext& context);
std::vector<DriftShare> pro_rata(const Journal& journal, Symbol account, const ResolveDrift& command,
                                 std::span<const ProductDefined> products);
std::vector<DriftShare> pro_rata(const Journal& journal, Symbol account, std::uint64_t drift,
                                 std::span<const ProductDefined> products);

}  // namespace tally
