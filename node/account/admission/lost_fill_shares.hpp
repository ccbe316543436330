// The division of a fill that a restored journal has lost (messages/restores.hpp). The broker does not know the owners of a
// netted order, so the shares follow from the books at the fill's time.
#pragma once

#include "actors/reconciliation/restore_state.hpp"
#include "node/account/admission/admit.hpp"

namespace tally {

// By position. A protective stop belongs only to subscriptions whose source has a stop instruction. The fill must
// reduce the positions of one source, or close them all. An empty `source` stands for any. The shares add up to the fill, or are
// empty.
std::vector<DriftShare> pro_rata_shares(const LostFill& fill, SignalSourceId source, AdmissionContext& context);

// For one investor's trade. The first share is theirs. If they sold slightly more than they held, others supply the rest: either
// a fraction of a lot, or lots that the estimate of a lost purchase has given them. Empty if several subscriptions may own it.
std::vector<DriftShare> investor_shares(const LostFill& fill, InvestorId investor, AdmissionContext& context);

// Returns the reason if a share sells more than its subscription held, although its source is not short.
std::string oversold_share_error(const LostFill& fill, const ResolveDrift& command, AdmissionContext& context);

}  // namespace tally
