// Why a subscription refuses, releases or warns: contracts with everybody who reads the log.
#pragma once

#include <string>

#include "messages/codes.hpp"
#include "messages/decimal.hpp"
#include "messages/ids.hpp"

namespace tally::rules {

// An opening that was not sized.
inline const RuleId inactive{Code::INACTIVE};
inline const RuleId stale{Code::STALE};
inline const RuleId stop_required{Code::STOP_REQUIRED};
inline const RuleId mark_missing{Code::MARK_MISSING};
inline const RuleId vc_exhausted{Code::VC_EXHAUSTED};
inline const RuleId below_min_lot{Code::BELOW_MIN_LOT};
inline const RuleId size_out_of_range{Code::SIZE_OUT_OF_RANGE};
inline const RuleId short_not_allowed{Code::SHORT_NOT_ALLOWED};
inline const RuleId shortfall_uncovered{Code::SHORTFALL_UNCOVERED};
inline const RuleId product_ended{Code::PRODUCT_ENDED};
inline const RuleId currency_differs{Code::CURRENCY_DIFFERS};
inline const RuleId rate_missing{Code::RATE_MISSING};
inline const RuleId pair_missing{Code::PAIR_MISSING};  // also denies a conversion
inline const RuleId margin_insufficient{Code::MARGIN_INSUFFICIENT};
inline const RuleId no_free_slot{Code::NO_FREE_SLOT};
inline const RuleId conversion_failed{Code::CONVERSION_FAILED};  // also an alert
inline const RuleId entry_expired{Code::ENTRY_EXPIRED};
inline bool leaves_unsized(RuleId rule) {
  for (const RuleId known :
       {inactive, stale, stop_required, mark_missing, vc_exhausted, below_min_lot, size_out_of_range, short_not_allowed,
        product_ended, currency_differs, rate_missing, pair_missing, margin_insufficient, no_free_slot, conversion_failed,
        entry_expired, shortfall_uncovered})
    if (rule == known) return true;
  return false;
}

// A pending entry that was ended.
inline const RuleId withdrawal{Code::WITHDRAWAL};
inline constexpr const char* withdrawal_text = "an immediate withdrawal cancelled the entry or closed the position";
inline const RuleId drift_assigned{Code::DRIFT_ASSIGNED};

// The reason of a withdrawal's hold with the rule MARKET_CLOSED.
inline constexpr const char* awaits_open_text = "the sales for the withdrawal wait for the market to open";

// A command that was denied.
inline const RuleId key_reused{Code::KEY_REUSED};
inline const RuleId subscription_taken{Code::SUBSCRIPTION_TAKEN};
inline const RuleId unknown_subscription{Code::UNKNOWN_SUBSCRIPTION};
inline const RuleId other_investor{Code::OTHER_INVESTOR};
inline const RuleId amount_not_positive{Code::AMOUNT_NOT_POSITIVE};
inline const RuleId amount_not_whole_units{Code::AMOUNT_NOT_WHOLE_UNITS};
inline const RuleId withdrawal_in_progress{Code::WITHDRAWAL_IN_PROGRESS};
inline const RuleId insufficient_free_cash{Code::INSUFFICIENT_FREE_CASH};
inline const RuleId loss_limit_out_of_range{Code::LOSS_LIMIT_OUT_OF_RANGE};
inline const RuleId group_member{Code::GROUP_MEMBER};
inline const RuleId conversion_in_progress{Code::CONVERSION_IN_PROGRESS};

// An alert.
inline const RuleId stop_loss_crossed{Code::STOP_LOSS_CROSSED};
inline const RuleId forced_flat_unfilled{Code::FORCED_FLAT_UNFILLED};
inline const RuleId reduction_unfilled{Code::REDUCTION_UNFILLED};
inline const RuleId loss_limit_reached{Code::LOSS_LIMIT_REACHED};

// Text of the STOP_LOSS_CROSSED alert. The backtest fast path records the same text.
std::string stop_loss_crossed_text(Price mark);

}  // namespace tally::rules
