// Pro rata allocation of a drift (a reconciliation break) by each subscription's position in the product. A cost on the account's
// net position is allocated to that side only. A payment per unit held, such as a dividend, is allocated to longs and shorts with
// opposite signs.
//
// Invariants:
// - The shares add up to the drift exactly, or the result is empty.
// - A position is allocated in whole lots, like a fill. A remainder below one lot goes to the holder with the largest remaining
//   position.
// - If the broker removed the holders' entire position, each holder gives up exactly its own position.
#pragma once

#include "actors/reconciliation/reconciliation.hpp"
#include "persistence/journal.hpp"

namespace tally {

struct AdmissionContext;

struct DriftHolder {
  SubscriptionId subscription;
  Quantity position;  // signed
};

// Allocates among the holders on the net side, in the given order. The result is empty if none of them holds a whole lot.
std::vector<DriftShare> pro_rata(const OpenDrift& drift, std::vector<DriftHolder> holders, Quantity lot);

// Allocates among the holders that `basis` selects.
std::vector<DriftShare> pro_rata(const OpenDrift& drift, const std::vector<DriftHolder>& holders, Quantity lot,
                                 ProRataBasis basis);

// Allocates each part of an open drift to the holders at its time (drift_history.hpp). The result is sorted by subscription. It
// is empty if the drift is not open, or if a part had no holder.
std::vector<DriftShare> pro_rata(const ResolveDrift& command, AdmissionContext& context);
std::vector<DriftShare> pro_rata(const Journal& journal, Symbol account, const ResolveDrift& command,
                                 std::span<const ProductDefined> products);
std::vector<DriftShare> pro_rata(const Journal& journal, Symbol account, std::uint64_t drift,
                                 std::span<const ProductDefined> products);

}  // namespace tally
