// Names for decisions that changed with a rules version (messages/formats.hpp). A journal replays under the rules that wrote it.
#pragma once

#include <cstdint>

namespace tally {

// An order that is older than the broker's list stays in doubt, instead of counting as rejected.
constexpr bool doubts_unlisted_orders(std::uint16_t rules) { return rules >= 7; }
// Shares that a member receives in a merger stay in its group.
constexpr bool keeps_merged_shares_in_group(std::uint16_t rules) { return rules >= 7; }
// A group's entries wait for an exit that a closed market or a retry delays.
constexpr bool groups_await_delayed_exits(std::uint16_t rules) { return rules >= 7; }
// An exit that was cancelled, denied or converted by a corporate action is sent again.
constexpr bool retries_exits(std::uint16_t rules) { return rules >= 7; }
// An order that a split cancels between two bars may be renewed at its converted price.
constexpr bool renews_orders_after_split(std::uint16_t rules) { return rules >= 7; }
// An entry that meets a temporary obstacle is retried until it expires or is cancelled.
constexpr bool keeps_entries_pending(std::uint16_t rules) { return rules >= 7; }
// Mergers with cash, partial tender offers and spin-offs without a price can be booked.
constexpr bool books_mixed_actions(std::uint16_t rules) { return rules >= 7; }
// A fact's date, and not its exact time, decides between equal fractions.
constexpr bool breaks_ties_by_date(std::uint16_t rules) { return rules >= 7; }
// A manager who has earned nothing yet counts as a known name.
constexpr bool knows_unpaid_managers(std::uint16_t rules) { return rules >= 7; }
// A closed period's statements are sealed in the newest layout.
constexpr bool seals_newest_layout(std::uint16_t rules) { return rules >= 7; }
// A group may have more than 500 products and slots.
constexpr bool allows_wide_groups(std::uint16_t rules) { return rules >= 7; }
// A corporate action uses the holders and the price of the last close before it.
constexpr bool books_at_last_close(std::uint16_t rules) { return rules >= 7; }

}  // namespace tally
