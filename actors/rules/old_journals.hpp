// The meaning of events that older rules recorded. Each function is true from its rules version on (messages/formats.hpp).
//
// This file is frozen. Only code that applies recorded events may call these functions. Decisions share some of that code, such
// as the fee assessment. No other file compares a rules version with a number. To correct a decision, change the decision. If its
// result needs other state, record it in a new field or a new event.
//
// A drift is a reconciliation break, and a fact is a corporate action or another payment that is not a trade (docs/concepts.md).
#pragma once

#include <cstdint>

namespace tally {

// ---- rules 2 ----
// While positions are open, the equity peak rises only when all marks of a moment are known.
constexpr bool defers_equity_peak(std::uint16_t rules) { return rules >= 2; }
// A quarantined input still updates the state, but causes no decision. If it is quarantined again, it is skipped.
constexpr bool folds_aside(std::uint16_t rules) { return rules >= 2; }

// ---- rules 5 ----
// A fill that is reported again with other figures is a mismatch, unless it was corrected.
constexpr bool disputes_changed_fills(std::uint16_t rules) { return rules >= 5; }
// An incomplete trade report causes another reconciliation.
constexpr bool rechecks_partial_reports(std::uint16_t rules) { return rules >= 5; }
// A fact that the venue reports again does not disturb a reconciliation.
constexpr bool ignores_repeated_facts(std::uint16_t rules) { return rules >= 5; }
// The risk authority remembers the keys of all changes, and not only the last one.
constexpr bool remembers_risk_keys(std::uint16_t rules) { return rules >= 5; }

// ---- rules 6 ----
// A broker session records the time up to which it has discarded closed orders.
constexpr bool records_forgotten_time(std::uint16_t rules) { return rules >= 6; }
// A batch tracks the costs of each of its members.
constexpr bool tracks_member_costs(std::uint16_t rules) { return rules >= 6; }
// A correction has the time of its fill, and may concern a product that the subscription has left.
constexpr bool dates_fill_corrections(std::uint16_t rules) { return rules >= 6; }
// A cash difference is separated into reported movements, cash in transit and missing cash.
constexpr bool detects_missing_cash(std::uint16_t rules) { return rules >= 6; }
// The daily loss is checked at the day's last prices, which include a close at midnight.
constexpr bool checks_loss_at_day_end(std::uint16_t rules) { return rules >= 6; }
// A repeated command to flatten counts as a retry.
constexpr bool remembers_flatten_keys(std::uint16_t rules) { return rules >= 6; }
// A simulated day order that arrives while the market is closed is valid for the next session.
constexpr bool carries_day_orders_over(std::uint16_t rules) { return rules >= 6; }

// ---- rules 7 ----
// The risk authority accepts marks from before 1970.
constexpr bool trades_before_1970(std::uint16_t rules) { return rules >= 7; }
// The risk authority keeps equity checkpoints for bookings that may be reversed.
constexpr bool keeps_equity_checkpoints(std::uint16_t rules) { return rules >= 7; }
// A rounding residual does not count as a loss when a signal provider's profit share is computed.
constexpr bool providers_ignore_residuals(std::uint16_t rules) { return rules >= 7; }
// A fee assessment records its inputs, so that it can be computed again.
constexpr bool records_fee_bases(std::uint16_t rules) { return rules >= 7; }
// A price jump stays in doubt if longs and shorts cancel out at the broker.
constexpr bool doubts_flat_broker(std::uint16_t rules) { return rules >= 7; }
// An order that a split cancels between two bars may be renewed at its converted price.
constexpr bool renews_orders_after_split(std::uint16_t rules) { return rules >= 7; }
// An entry that meets a temporary obstacle is retried until it expires or is cancelled.
constexpr bool keeps_entries_pending(std::uint16_t rules) { return rules >= 7; }
// A fact's date, and not its exact time, decides between equal fractions.
constexpr bool breaks_ties_by_date(std::uint16_t rules) { return rules >= 7; }

// ---- rules 8 ----
// A stop order that rests at the broker without a known owner is cancelled.
constexpr bool cancels_orphan_stops(std::uint16_t rules) { return rules >= 8; }
// An order that does not end in the expected time counts as stalled.
constexpr bool detects_stalled_orders(std::uint16_t rules) { return rules >= 8; }
// Waits and deadlines still end if the clock is set back.
constexpr bool survives_clock_setback(std::uint16_t rules) { return rules >= 8; }
// Payouts need a recent broker balance, and cash in transit cannot hide a deficit.
constexpr bool proves_cash(std::uint16_t rules) { return rules >= 8; }
// Small remainders and rewards in coins or cash are booked without a drift.
constexpr bool books_remainders(std::uint16_t rules) { return rules >= 8; }
// A drift stays open for the unknown P&L of trades made at the broker.
constexpr bool tracks_unknown_results(std::uint16_t rules) { return rules >= 8; }
// Reconciliation follows each deposit and withdrawal until the balance shows it.
constexpr bool matches_transfers_to_cash(std::uint16_t rules) { return rules >= 8; }
// Reconciliation tracks the quantity and the cash of unassigned trades.
constexpr bool tracks_unassigned_trades(std::uint16_t rules) { return rules >= 8; }
// Fees take withdrawals and reversals into account at their own dates.
constexpr bool dates_flows_for_fees(std::uint16_t rules) { return rules >= 8; }
// A payment may be in another currency than its product.
constexpr bool books_other_currencies(std::uint16_t rules) { return rules >= 8; }
// A leaving investor's payout does not shrink a loss that is carried forward.
constexpr bool keeps_leavers_losses(std::uint16_t rules) { return rules >= 8; }
// A payout holds back the costs and amounts that the investor may still owe.
constexpr bool reserves_accrued_costs(std::uint16_t rules) { return rules >= 8; }
// Sealed statements apply the corrections of a wrong clock.
constexpr bool applies_clock_corrections(std::uint16_t rules) { return rules >= 8; }

// ---- rules 9 ----
// After a restart, a reconciliation break with which the account already traded does not block entries.
constexpr bool trades_with_known_breaks(std::uint16_t rules) { return rules >= 9; }
// Every deposit and payout is pending until the balance or an operator confirms it. Unexplained cash holds back only its own
// amount from payouts.
constexpr bool lists_pending_transfers(std::uint16_t rules) { return rules >= 9; }
// A payout's reserve for accrued costs covers only the days that the broker can still charge.
constexpr bool reserves_recent_days(std::uint16_t rules) { return rules >= 9; }
// Money that arrives for a closed investor is paid out automatically, and a small balance raises no warning.
constexpr bool pays_leavers(std::uint16_t rules) { return rules >= 9; }
// A late fill or a bust puts the shares of an unassigned payment between longs and shorts in doubt.
constexpr bool doubts_shares_after_late_fill(std::uint16_t rules) { return rules >= 9; }
// A fee that is paid while a day waits for its marks does not change that day's interest.
constexpr bool dates_fee_payments(std::uint16_t rules) { return rules >= 9; }

// ---- rules 10 ----
// A missed day is valued without any later change, also one that is booked before the day's deadline. Payouts wait for its fees.
constexpr bool values_missed_days(std::uint16_t rules) { return rules >= 10; }
// One allocation rule divides a follower's deposits, payouts and rebalances, in whole lots.
constexpr bool allocates_lots(std::uint16_t rules) { return rules >= 10; }
// A resting stop is replaced by a larger one only after the broker has accepted a second order for the difference.
constexpr bool supplements_stops(std::uint16_t rules) { return rules >= 10; }
// A payment's flags are fields, and only the transfers entity looks for duplicates.
constexpr bool declares_payments(std::uint16_t rules) { return rules >= 10; }
// The treasury lists every pending deposit. A reconciliation that began before a deposit does not remove it.
constexpr bool lists_unposted_deposits(std::uint16_t rules) { return rules >= 10; }
// Missing cash can be a dated payout less a deposit, and the reversal of a pending deposit explains none of it.
constexpr bool offsets_missing_cash(std::uint16_t rules) { return rules >= 10; }
// A plan's part may simply hold its product.
constexpr bool holds_products(std::uint16_t rules) { return rules >= 10; }
// The first investor bears the cost of the broker self-test's fills, and their later fees.
constexpr bool books_selftest(std::uint16_t rules) { return rules >= 10; }
// In a paper account, a withdrawal can pay another investor's pending deposit.
constexpr bool funds_paper_deposits(std::uint16_t rules) { return rules >= 10; }
// A deposit can be undone after it has paid overdue fees.
constexpr bool undoes_deposits_after_fees(std::uint16_t rules) { return rules >= 10; }
// A flatten cancels the remaining steps of a rebalance, which could otherwise buy a new part.
constexpr bool flatten_ends_rebalances(std::uint16_t rules) { return rules >= 10; }
// The correction of a payment may overdraw a follower's cash up to their equity, because a rebalance repays that.
constexpr bool corrects_invested_payments(std::uint16_t rules) { return rules >= 10; }
// An unconfirmed price jump does not restart the payouts that missing cash has stopped.
constexpr bool keeps_payout_stop_during_jumps(std::uint16_t rules) { return rules >= 10; }

// ---- rules 11 ----
// Sales and a plan's purchases are sized with all of the venue's known costs, including a minimum commission. The broker's terms
// are kept even if they precede their product, and a booking does not count as borrowed on the days before it.
constexpr bool counts_order_costs(std::uint16_t rules) { return rules >= 11; }
// A plan's trade needs no further command. A held part buys its currency, and a trade that a dry run refused awaits the approval.
constexpr bool completes_plan_trades(std::uint16_t rules) { return rules >= 11; }
// If the broker has an order from another copy of the account, this copy sends and cancels nothing.
constexpr bool detects_second_copies(std::uint16_t rules) { return rules >= 11; }
// After a restore, a payout that was made may overdraw its investor, a split follows the lost fills before it, and the fees that
// the hold has delayed are charged at its end.
constexpr bool completes_lost_bookings(std::uint16_t rules) { return rules >= 11; }
// After an outage, a dividend is not part of its ex-date's opening equity, so the price's fall by it is no daily loss.
constexpr bool counts_dividends_on_ex_dates(std::uint16_t rules) { return rules >= 11; }

}  // namespace tally
