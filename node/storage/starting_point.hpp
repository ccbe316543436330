// What a node must know of a shard's journal before it goes on: which configuration was recorded last, and which prices.
//
// A plain fold of the journal, but for times that have not come (market/boundary/possible.hpp): a wrong one that was believed once
// is not believed again, and neither are prices of then. What was folded once is kept in the journal's cache, so that a start
// reads only what came since; the cache may vanish at any time.
#pragma once

#include <map>
#include <set>

#include "node/core/trade_origins.hpp"
#include "node/storage/accounting_outlook.hpp"
#include "persistence/journal.hpp"

namespace tally {

inline constexpr std::string_view profile_producer = "profile";
inline constexpr std::string_view set_by_hand = "set-by-hand";  // who says what a profile's change leaves as a person set it

struct StartingPoint {
  Offset folded = 0;
  Time at;                                         // of the last entry
  std::optional<AccountConfigured> account;
  std::optional<VenueConfigured> venue;
  std::optional<VenueModelsConfigured> venue_models;
  std::map<ProductId, ProductDefined> products;
  std::optional<ChangeLimits> limits;              // as a profile last asked; what an operator changed since stays
  std::optional<ChangeBudgets> budgets;            // likewise
  std::map<ProductId, MarkCaptured> marks;         // like the tops as the market gave them, not adjusted for a later split
  std::map<ProductId, MidPriceCaptured> tops;
  std::map<ProductId, BarObserved> bars;
  std::set<SignalSourceId> sources;     // that have spoken
  std::set<SignalSourceId> strategies;  // that ever ran here
  std::set<InvestorId> investors;       // see note_investors()
  TradeOrigins trades{};                // whether they were simulated or real
  std::optional<SetFeeTerms> fees{};    // as a profile last requested
  std::optional<SetTransferPolicy> transfers{};
  AccountingOutlook outlook{};
  std::map<ProductId, PositionsConverted> splits{};  // the newest, without its rows
  SetInstructions protection{};                      // as a profile last requested

  void fold(const Entry& entry, Time machine = {});  // machine: its own clock
};

StartingPoint starting_point(const Journal& journal, Symbol shard);

// Whether two messages say the same.
bool same_content(const Message& a, const Message& b);

}  // namespace tally
