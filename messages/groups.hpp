// Messages for subscription groups, used by rotation strategies. In a group, one investor follows one signal source across many
// products with one pool of capital. Each open position takes one of a fixed number of slots.
//
// Each product has an ordinary subscription, a member of the group. The pool is a reserved part of the investor's unallotted
// cash, so it needs no ledger account of its own. CapitalAllotted and CapitalReleased move money between it and the members.
#pragma once

#include "messages/ledger.hpp"

namespace tally {

inline constexpr std::size_t group_products_max = 2'000;

// "GROUP.PRODUCT". Throws NameError if that is too long for a name.
inline SubscriptionId member_of_group(GroupId group, ProductId product) {
  return SubscriptionId(std::string(group.text()) + '.' + std::string(product.text()));
}

struct GroupTiming {
  static constexpr std::size_t required = 0;                 // number of leading fields that JSON requires
  std::int64_t window_ms = 1'000;                            // signals within this time of the first entry are one time step
  std::int64_t exit_wait_ms = 4 * (ns_per_day / ns_per_ms);  // the longest that entries wait for exits; covers a long weekend
  bool operator==(const GroupTiming&) const = default;
};
BOOST_DESCRIBE_STRUCT(GroupTiming, (), (window_ms, exit_wait_ms))

// ---- commands ----
struct AddGroup {
  static constexpr About about{264, 2, Layer::command, "system.subscription", "investor key", 8, Speaker::person, 7, {{{6, 14}}}};
  static constexpr CommandNeeds needs{PriceScope::none, QuoteAge::known};
  IdempotencyKey key;
  GroupId group;
  InvestorId investor;
  SignalSourceId source;
  std::vector<ProductId> products;
  Money capital;  // reserved from the investor's free cash; >= 0, whole minimum units
  std::int64_t slots = 1;
  SubscriptionTerms terms;  // applies to every member
  std::optional<EntryTerms> entry{};
  bool auto_convert = false;
  GroupTiming timing{};
  Money minimum_unit = one_cent;
  bool by_investor = false;  // as in AddSubscription
  bool name_taken = false;   // written by the command queue: another investor has a subscription with a member's name
  bool same_open = false;    // on simulated bars, an entry that waits for an exit trades at the same open as that exit
};
BOOST_DESCRIBE_STRUCT(AddGroup, (),
                      (key, group, investor, source, products, capital, slots, terms, entry, auto_convert, timing, minimum_unit,
                       by_investor, name_taken, same_open))

// Open positions are not resized or closed.
struct ChangeGroup {
  static constexpr About about{265, 2, Layer::command, "system.subscription", "investor key", 3, Speaker::person, 7, {{{6, 10}}}};
  static constexpr CommandNeeds needs{PriceScope::none, QuoteAge::known};
  IdempotencyKey key;
  GroupId group;
  InvestorId investor;
  Money capital{};                      // > 0 is added to the pool; < 0 returns to the investor's free cash
  std::optional<std::int64_t> slots{};  // none: unchanged
  std::optional<bool> active{};         // applies to every member
  std::vector<ProductId> products{};    // new members
  Money minimum_unit = one_cent;
  bool by_investor = false;
  bool name_taken = false;
  std::optional<bool> same_open{};
};
BOOST_DESCRIBE_STRUCT(ChangeGroup, (),
                      (key, group, investor, capital, slots, active, products, minimum_unit, by_investor, name_taken, same_open))

// ---- events ----
struct GroupUpdated {
  static constexpr About about{266, 2, Layer::ledger, "system.subscription", "investor key", 10, Speaker::shard, 7, {{{6, 10}}}};
  IdempotencyKey key;
  GroupId group;
  InvestorId investor;
  SignalSourceId source;
  std::int64_t slots = 1;
  GroupTiming timing;
  Money capital;  // the change of the pool
  Money minimum_unit = one_cent;
  std::uint64_t digest = 0;  // hash of the command, to recognize a retry
  Time at;
  bool same_open = false;
};
BOOST_DESCRIBE_STRUCT(GroupUpdated, (),
                      (key, group, investor, source, slots, timing, capital, minimum_unit, digest, at, same_open))

// A slot is in use while its member is `held` or `exiting`.
enum class SlotStatus : std::uint8_t { free, requested, held, exiting };
BOOST_DESCRIBE_ENUM(SlotStatus, free, requested, held, exiting)

// A member reports its slot status to the group.
struct SlotUpdated {
  static constexpr About about{267, 1, Layer::intent, "strategy.intent", "subscription number", all_fields, Speaker::shard, 6};
  InvestorId investor;
  SubscriptionId subscription;
  std::uint64_t number = 0;  // sequence number within the member
  SlotStatus status = SlotStatus::free;
  Price mark;  // the latest price that the member knows
  Price rate;  // exchange rate, or zero if none applies
};
BOOST_DESCRIBE_STRUCT(SlotUpdated, (), (investor, subscription, number, status, mark, rate))

// The group's response to a slot request. If the slot is granted, the member's CapitalAllotted precedes this event.
struct SlotAssigned {
  static constexpr About about{268, 1, Layer::intent, "strategy.intent", "subscription number", all_fields, Speaker::shard, 6};
  InvestorId investor;
  SubscriptionId subscription;
  std::uint64_t number = 0;  // SlotUpdated::number of the request
  bool granted = false;
  Price mark;  // the latest price, or zero if unknown
  Price rate;
  Money minimum_unit = one_cent;  // the member returns its cash in whole units
  Time at;
};
BOOST_DESCRIBE_STRUCT(SlotAssigned, (), (investor, subscription, number, granted, mark, rate, minimum_unit, at))

}  // namespace tally
