// A broker's separate fee for a fill that a restored journal had lost. Its holders are the fill's owners, and follow each
// assignment and each undo. While the fill has no owner, the fee is a part of its product's cash drift.
//
// The fill is identified by its product and its time, which is all that its assignment carries.
#pragma once

#include <algorithm>

#include "messages/message.hpp"

namespace tally {

inline constexpr std::string_view lost_fill_prefix = "lost-fill:";  // in AccountFact::symbol, followed by the fill's time

inline std::string lost_fill_symbol(Time traded_at) { return std::string(lost_fill_prefix) + std::to_string(traded_at.ns); }

// The fee is dated no earlier than its fill, so that the fill's assignment counts as a late change (restatement.hpp).
inline void tie_to_lost_fill(AccountFact& fee, Time traded_at) {
  fee.symbol = lost_fill_symbol(traded_at);
  fee.effective_at = std::max(fee.effective_at, traded_at);
}

inline bool belongs_to_lost_fill(const AccountFact& fact) {
  return belongs_to_fill(fact) && fact.symbol.starts_with(lost_fill_prefix);
}

// The share of a lost fill that `event` assigns or takes back, or null.
inline const DriftResolved* lost_fill_share_in(const Message& event) {
  const auto* share = get_if<DriftResolved>(&event);
  return share && share->is_lost_trade() && share->kind == DriftKind::position && share->subscription && share->investor
             ? share
             : nullptr;
}

}  // namespace tally
