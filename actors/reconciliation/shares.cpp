// Validates and builds the shares into which an operator divides a drift (reconciliation break) among several subscriptions.
#include "actors/reconciliation/shares.hpp"

#include <set>

#include "market/boundary/possible.hpp"

namespace tally {
namespace {

Money as_amount(Money amount) { return amount; }
Money as_amount(Quantity quantity) { return notional(Price::whole(1), quantity); }

// A dividend is received by longs and paid by shorts, so shares may have either sign.
template <class Size>
std::string share_sizes_error(Size whole, const std::vector<DriftShare>& shares, std::optional<Size> DriftShare::*size) {
  Size sum;
  for (const DriftShare& share : shares) {
    const Size part = (share.*size).value_or(Size{});
    if (part == Size{}) return "The share of " + std::string(share.subscription.text()) + " is zero. Omit it.";
    if (boundary::beyond_measure([&] { return abs(as_amount(sum)) + abs(as_amount(part)); }))
      return "The share of " + std::string(share.subscription.text()) + " exceeds the largest supported amount.";
    sum += part;
  }
  return sum == whole ? "" : "The shares add up to " + sum.text() + ", but the drift is " + whole.text() + ".";
}

}  // namespace

// Returns the reason why the command's shares do not match the drift, or an empty string.
std::string misfit_of_shares(const OpenDrift& drift, const ResolveDrift& command) {
  if (drift.kind == DriftKind::target_residual) return "A target residual can only be acknowledged. Omit the shares.";
  if (command.subscription || command.investor) return "Specify either one assignee or shares, not both.";
  if (command.shares.empty())
    return "No subscription held a position by which to allocate this drift pro rata. Specify the shares.";
  const bool is_cash = drift.kind == DriftKind::cash;
  std::set<SubscriptionId> assignees;
  for (const DriftShare& share : command.shares) {
    if (!assignees.insert(share.subscription).second) return std::string(share.subscription.text()) + " is named twice.";
    if (is_cash && share.quantity) return "A share of a cash drift is an amount, not a quantity.";
    if (!is_cash && share.amount) return "A share of a position drift is a quantity, not an amount.";
  }
  return is_cash ? share_sizes_error(drift.amount, command.shares, &DriftShare::amount)
                 : share_sizes_error(drift.difference, command.shares, &DriftShare::quantity);
}

OpenDrift part_of(OpenDrift drift, const DriftShare& share) {
  drift.difference = share.quantity.value_or(Quantity{});
  drift.amount = share.amount.value_or(Money{});
  return drift;
}

// The idempotency key is omitted, because it belongs to the event that resolves the whole drift.
ResolveDrift part_of(const ResolveDrift& command, const DriftShare& share) {
  return {{}, command.by, command.drift, command.reason, share.subscription, command.price};
}

}  // namespace tally
