#include "market/instrument_resolver/rules.hpp"

#include <array>

namespace tally::instruments {
namespace {

using enum Rejected;

constexpr auto table = std::to_array<RejectionRule>({
    {rule_invalid, "RULE_INVALID", "The rule has an invalid setting, such as a delta above 1. The reason names the setting."},
    {looks_ahead, "LOOKS_AHEAD", "A quote or the underlying price is newer than the snapshot (look-ahead)."},
    {underlying_missing, "UNDERLYING_MISSING", "The underlying has no positive price."},
    {underlying_stale, "UNDERLYING_STALE", "The underlying price is older than the rule's `underlying_age_ms_max`."},
    {chain_contradictory, "CHAIN_CONTRADICTORY",
     "A contract is listed twice, a strike is not positive, or a delta is outside -1 to 1."},
    {chain_incomplete, "CHAIN_INCOMPLETE",
     "The chain has fewer contracts, expiries or quoted contracts than the rule requires. Expired contracts are not counted."},
    {expiry_not_found, "EXPIRY_NOT_FOUND", "No expiry in the chain matches the rule."},
    {figure_missing, "FIGURE_MISSING", "The rule rolls by volume or open interest, and no remaining contract has any."},
    {greeks_missing, "GREEKS_MISSING",
     "The rule selects by delta, and too few contracts of that expiry and type (call or put) have a delta."},
    {ambiguous, "AMBIGUOUS", "Two contracts match equally well, and the rule rejects ties."},
    {rank_not_listed, "RANK_NOT_LISTED",
     "The selected expiry has no contract of that type (call or put) at the requested rank or strike."},
    {too_far, "TOO_FAR", "The closest contract is further from the requested strike or delta than the rule allows."},
    {quote_missing, "QUOTE_MISSING", "The contract has no quote from today before the snapshot."},
    {quote_stale, "QUOTE_STALE", "The contract's last quote is older than the rule's `quote_age_ms_max`."},
    {not_two_sided, "NOT_TWO_SIDED", "The last quote is missing a side, has no positive bid, or is crossed (ask below bid)."},
    {spread_too_wide, "SPREAD_TOO_WIDE", "The bid-ask spread, as a fraction of the mid price, exceeds the rule's `spread_max`."},
    {price_missing, "PRICE_MISSING", "The future has no positive price."},
    {open_interest_too_low, "OPEN_INTEREST_TOO_LOW",
     "Open interest is below the rule's `open_interest_min`. A missing value counts as zero."},
    {volume_too_low, "VOLUME_TOO_LOW", "Volume is below the rule's `volume_min`. A missing value counts as zero."},
    {none_passes, "NONE_PASSES",
     "The rule accepts the first contract at or beyond the rank that passes the filters, and none passes."},
});

constexpr bool in_order() {
  for (std::size_t i = 0; i < table.size(); ++i)
    if (static_cast<std::size_t>(table[i].rejected) != i) return false;
  return table.size() == static_cast<std::size_t>(none_passes) + 1;
}
static_assert(in_order());

}  // namespace

std::span<const RejectionRule> rejection_rules() { return table; }

std::string_view id_of(Rejected rejected) { return table[static_cast<std::size_t>(rejected)].id; }

std::string rules_page() {
  std::string page =
      "# Instrument resolver rules\n\n"
      "This page lists every reason why the [resolver](instrument-resolver.md) can fail to select an instrument. The rules are\n"
      "evaluated in this order, and the first one that fails is reported. The page is generated from\n"
      "`lib/market/instrument_resolver/rules.cpp`.\n\n"
      "| # | Rule | Reason |\n|---|---|---|\n";
  for (std::size_t i = 0; i < table.size(); ++i)
    page += "| " + std::to_string(i + 1) + " | `" + std::string(table[i].id) + "` | " + std::string(table[i].meaning) + " |\n";
  return page;
}

}  // namespace tally::instruments
