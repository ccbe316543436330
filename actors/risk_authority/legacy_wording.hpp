// Texts that the risk authority recorded under rules 5 and earlier. Replay compares them byte for byte: never edit them.
#pragma once

#include "actors/rules/wording.hpp"

namespace tally::legacy {

inline constexpr LegacyText not_reconciled{
    "The account has not been compared cleanly with the venue since it was started; openings wait for that."};
inline constexpr LegacyText halted_by_operator{"Openings are halted by {}: {}"};
inline constexpr LegacyText entries_blocked_by_drift{
    "The provider's position in {} differs from the books by {}; openings there wait until that has an owner."};
inline constexpr LegacyText limits_missing{"An opening needs every limit; not set: {}."};
inline constexpr LegacyText mark_missing{"No mark of {} is known, so nothing can be measured."};
inline constexpr LegacyText mark_stale{"The mark of {} is {} ms old; at most {} ms are allowed."};
inline constexpr LegacyText batch_stale{
    "The batch was formed {} ms ago and waited; its openings are no longer wanted at any price."};
inline constexpr LegacyText budget_missing{"Source {} has no budget, and budgets are on."};
inline constexpr LegacyText budget_exceeded{
    "What source {} has open over all products, pending orders included, would be {}, beyond the limit of {}."};
inline constexpr LegacyText order_quantity_exceeded{"The net order in {} would be {}, beyond the limit of {}."};
inline constexpr LegacyText order_notional_exceeded{"The notional of the net order in {} would be {}, beyond the limit of {}."};
inline constexpr LegacyText position_exceeded{
    "The account's position in {}, pending orders included, would be {}, beyond the limit of {}."};
inline constexpr LegacyText gross_notional_exceeded{
    "The account's gross notional, pending orders included, would be {}, beyond the limit of {}."};
inline constexpr LegacyText leverage_exceeded{
    "No margin is left: the gross notional would be {} on an equity of {} in subscriptions, beyond the limit of {} times."};
inline constexpr LegacyText drawdown_exceeded{
    "The account lost {} from its highest equity of {}; the limit is a share of {}, and openings stay halted until re-armed."};
inline constexpr LegacyText daily_loss_exceeded{
    "The account lost {} since the UTC day began; the limit is {}, and openings stay halted until re-armed."};
inline constexpr LegacyText open_limit_exceeded{"{} other products{} are open or about to be, of {} allowed; {} is not open."};
inline constexpr LegacyText no_long_position{"An opening sell of {} needs a long position; {}, less pending sells, is {}."};
inline constexpr LegacyText no_open_position{"An opening sell of {} needs an open position, and shorts are not allowed."};
inline constexpr LegacyText measure_overflow{
    "A measure of this batch in {} is too large to be computed, so it is beyond every limit."};
inline constexpr LegacyText loss_still_exceeded{
    "The loss is still beyond its limit (drawdown {}, today {}): change the limit first."};
inline constexpr LegacyText reject_rate{"{} rejections within {} ms."};
inline constexpr LegacyText limits_key_reused{"This key already changed limits or budgets, and nothing is changed again."};
inline constexpr LegacyText entity_stopped{"It failed {} times on entry {} and waits for an operator: {}"};
inline constexpr LegacyText input_quarantined{
    "{} will never see entry {}, so what it knows of the account is in doubt. Openings are halted."};
inline constexpr LegacyText scope_unknown{"No subscription is of {}: nothing was halted."};
inline constexpr LegacyText already_halted{"Openings are already halted by {}: {}"};
inline constexpr LegacyText account_not_halted{"Openings are not halted."};
inline constexpr LegacyText scope_not_halted{"Openings of {} are not halted."};
inline constexpr LegacyText resume_not_requested{"No request to re-arm is waiting: ask for one first."};
inline constexpr LegacyText resume_request_differs{"Request {} is waiting, not {}."};
inline constexpr LegacyText scope_halted{"Openings of {} are halted by {}: {}"};
inline constexpr LegacyText budget_without_source{"a budget names no source"};
inline constexpr LegacyText budget_listed_twice{"source {} stands twice"};
inline constexpr LegacyText drawdown_halt{"Equity fell by {} from {}, beyond a share of {}. Openings are halted."};
inline constexpr LegacyText daily_loss_halt{"Equity fell by {} since the UTC day began, beyond {}. Openings are halted."};
inline constexpr LegacyText gross_notional_alert{"Prices carried the account's gross notional to {}, beyond the limit of {}."};
inline constexpr LegacyText leverage_alert{
    "Prices left an equity of {} in subscriptions for a gross notional of {}, beyond the limit of {} times."};

}  // namespace tally::legacy
