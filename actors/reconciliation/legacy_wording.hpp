// Texts that the reconciliation entity recorded under rules 5 and earlier. Replay compares them byte for byte: never edit them.
#pragma once

#include "actors/rules/wording.hpp"

namespace tally::legacy {

inline constexpr LegacyText venue_unreachable{
    "The venue gave no complete account of itself in {} attempts. It is not taken to be flat; ask again when it can be reached."};
inline constexpr LegacyText drift_replaced{"The difference is another one now; a new drift stands for it."};
inline constexpr LegacyText drift_explained{"What was nobody's has an owner now."};
inline constexpr LegacyText cash_drift_playbook{"docs/runbooks/drift.md#cash-drift"};
inline constexpr LegacyText position_drift_playbook{"docs/runbooks/drift.md#position-drift"};
inline constexpr LegacyText target_residual_playbook{"docs/runbooks/drift.md#target-residual"};
inline constexpr LegacyText repeated_request{"asked before all was told"};
inline constexpr LegacyText position_drift_alert{"The venue holds {}, our book {}."};
inline constexpr LegacyText reconciliation_unsettled{
    "Fills kept coming while the venue was asked; the comparison of this product is not settled."};
inline constexpr LegacyText balance_deferred{"A position drift is open; the balance is compared once it has an owner."};
inline constexpr LegacyText positions_agree{"The venue's position and ours agree again."};
inline constexpr LegacyText drift_value_too_large{"At that price it would be worth more money than exists."};
inline constexpr LegacyText cash_drift_two_assignees{"A cash drift has one taker: a subscription or an investor."};
inline constexpr LegacyText cash_drift_no_assignee{"A cash drift is given to a subscription or an investor; name one."};
inline constexpr LegacyText drift_price_not_needed{"This drift is in the account's currency; it has no price."};
inline constexpr LegacyText drift_price_missing{"This drift is in {}; name the price of one {}."};
inline constexpr LegacyText drift_not_whole_units{
    "{} is no whole number of minimum units: give it to a subscription, whose cash may hold parts of them."};
inline constexpr LegacyText position_to_investor{"A position belongs to a subscription; an investor takes cash only."};
inline constexpr LegacyText residual_not_assignable{"A target residual is acknowledged: it has no quantity to give."};
inline constexpr LegacyText position_drift_incomplete{"A position drift is given to a subscription at a price; name both."};
inline constexpr LegacyText drift_allocated{"Shared out: {}"};
inline constexpr LegacyText drift_key_reused{"This key already resolved another drift."};
inline constexpr LegacyText drift_reason_missing{"A drift is resolved for a reason; name it."};
inline constexpr LegacyText drift_not_open{"Drift {} is not open; it may be resolved already."};
inline constexpr LegacyText residual_superseded{"A newer order restates what is wanted."};
inline constexpr LegacyText incomplete_report{"told in part"};
inline constexpr LegacyText share_sign{"The share of {} is no part of {}: mind its sign."};
inline constexpr LegacyText shares_exceed_drift{"The shares are more than the drift, which is {}."};
inline constexpr LegacyText shares_incomplete{"The shares leave {} of the drift to nobody."};
inline constexpr LegacyText residual_not_shareable{"A target residual is acknowledged: it has nothing to share."};
inline constexpr LegacyText assignee_and_shares{"A drift has one taker, or shares: not both."};
inline constexpr LegacyText no_pro_rata_basis{"Nobody holds anything by which this drift could be shared; name the shares."};

}  // namespace tally::legacy
