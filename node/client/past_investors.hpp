// The investors' balances and the prices at a time that a restored journal has lost, as far as they have been recorded since.
#pragma once

#include "actors/investor/investor.hpp"
#include "actors/treasury/state.hpp"
#include "node/account/admission/admit.hpp"

namespace tally {

// Only positions, cash, fees and prices are of that time. Capital is still where the restored journal has it.
struct PastInvestors {
  TreasuryState books;  // the present ones, with each product at the recorded price that is nearest in time
  std::map<InvestorId, Investor::State> investors;
  // The subscriptions whose terms or capital changed later, with the capital that they gained. A change that was repeated after
  // the restore has no date, so it may also have preceded that time.
  std::map<SubscriptionId, Money> changed_later{};
  std::vector<SourceDirection> later_signals{};

  // Takes a booking out of its owners' balances.
  void take_out(const Booking& booking);
  // Whether a later signal had another direction.
  bool has_left(SignalSourceId source, ProductId product, Direction direction) const;
};

SourceDirection signalled_direction(const SignalReceived& signal);

// Includes the changes at `at`. The account must have been restored.
PastInvestors past_investors(Time at, AdmissionContext& context);

}  // namespace tally
