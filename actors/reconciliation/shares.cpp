#include "actors/reconciliation/shares.hpp"

#include <set>

namespace tally {
namespace {

// Each has the sign of the whole and fits into what is left of it, so that no sum leaves its numbers.
template <class Size>
std::string misfit_of_sizes(Size whole, const std::vector<DriftShare>& shares, std::optional<Size> DriftShare::*size) {
  Size left = whole;
  for (const DriftShare& share : shares) {
    const Size part = (share.*size).value_or(Size{});
    if (sign(part) != sign(whole))
      return "The share of " + std::string(share.subscription.text()) + " is no part of " + whole.text() + ": mind its sign.";
    if (whole > Size{} ? part > left : part < left) return "The shares are more than the drift, which is " + whole.text() + ".";
    left -= part;
  }
  return left == Size{} ? "" : "The shares leave " + left.text() + " of the drift to nobody.";
}

}  // namespace

std::string misfit_of_shares(const OpenDrift& drift, const ResolveDrift& command) {
  if (drift.kind == DriftKind::target_residual) return "A target residual is acknowledged: it has nothing to share.";
  if (command.subscription || command.investor) return "A drift has one taker, or shares: not both.";
  if (command.shares.empty()) return "Nobody holds anything by which this drift could be shared; name the shares.";
  const bool of_cash = drift.kind == DriftKind::cash;
  std::set<SubscriptionId> takers;
  for (const DriftShare& share : command.shares) {
    if (!takers.insert(share.subscription).second) return std::string(share.subscription.text()) + " is named twice.";
    if (of_cash && share.quantity) return "A share of a cash drift is an amount, not a quantity.";
    if (!of_cash && share.amount) return "A share of a position drift is a quantity, not an amount.";
  }
  return of_cash ? misfit_of_sizes(drift.amount, command.shares, &DriftShare::amount)
                 : misfit_of_sizes(drift.difference, command.shares, &DriftShare::quantity);
}

OpenDrift part_of(OpenDrift drift, const DriftShare& share) {
  drift.difference = share.quantity.value_or(Quantity{});
  drift.amount = share.amount.value_or(Money{});
  return drift;
}

// Without its key, which ends the whole drift.
ResolveDrift part_of(const ResolveDrift& command, const DriftShare& share) {
  return {{}, command.by, command.drift, command.reason, share.subscription, command.price};
}

}  // namespace tally
