// Feature flags for behaviour that changed with a rules version (messages/formats.hpp). A journal is replayed under the version
// that wrote it. Each function is true from its version on. No other file compares a rules version with a number.
//
// A drift is a reconciliation break, and a fact is a corporate action or another payment that is not a trade (docs/concepts.md).
#pragma once

#include <cstdint>

namespace tally {

// ---- rules 2 ----
// A report that cannot be booked is recorded with its product, quantity and price.
constexpr bool details_mismatches(std::uint16_t rules) { return rules >= 2; }
// A drift has a cause, and cash can drift.
constexpr bool records_drift_causes(std::uint16_t rules) { return rules >= 2; }
// A resolved drift names the investor to whom it is assigned.
constexpr bool records_drift_investor(std::uint16_t rules) { return rules >= 2; }
// While positions are open, the equity peak rises only when all marks of a moment are known.
constexpr bool defers_equity_peak(std::uint16_t rules) { return rules >= 2; }
// Cash outside subscriptions does not count as equity for the leverage limit.
constexpr bool excludes_idle_cash(std::uint16_t rules) { return rules >= 2; }
// Limits are checked against open positions as prices move.
constexpr bool watches_position_limits(std::uint16_t rules) { return rules >= 2; }
// A deadline records each day's opening equity.
constexpr bool schedules_day_start(std::uint16_t rules) { return rules >= 2; }
// A halt or a deactivation cancels open entry orders.
constexpr bool cancels_open_entries(std::uint16_t rules) { return rules >= 2; }
// An exceeded limit is recorded as LimitViolated.
constexpr bool records_limit_violations(std::uint16_t rules) { return rules >= 2; }
// A quarantined input still updates the state, but causes no decision. If it is quarantined again, it is skipped.
constexpr bool folds_aside(std::uint16_t rules) { return rules >= 2; }
// A host records PriceReached when a watched price is crossed.
inline constexpr std::uint16_t rules_of_reached_prices = 2;
constexpr bool records_reached_prices(std::uint16_t rules) { return rules >= rules_of_reached_prices; }

// ---- rules 3 ----
// A simulated venue trades an order in the bar during which it arrives.
constexpr bool trades_within_bars(std::uint16_t rules) { return rules >= 3; }

// ---- rules 4 ----
// A fill with several owners records the lot and the unit of money that it was allocated in.
constexpr bool records_allocation_units(std::uint16_t rules) { return rules >= 4; }
// A risk approval records its rules version, and the batch is executed under that version.
constexpr bool records_rules_in_approvals(std::uint16_t rules) { return rules >= 4; }

// ---- rules 5 ----
// A trade that may belong to an order that is no longer retained is not booked a second time.
constexpr bool tracks_forgotten_orders(std::uint16_t rules) { return rules >= 5; }
// An order that ends with unreported fills stays in doubt until they arrive.
constexpr bool awaits_missing_fills(std::uint16_t rules) { return rules >= 5; }
// A fill that is reported again with other figures is a mismatch, unless it was corrected.
constexpr bool disputes_changed_fills(std::uint16_t rules) { return rules >= 5; }
// Two trades without an execution id are distinguished.
constexpr bool identifies_unnamed_trades(std::uint16_t rules) { return rules >= 5; }
// A release of capital and another command cannot use the same idempotency key.
constexpr bool shares_release_keys(std::uint16_t rules) { return rules >= 5; }
// A withdrawal that is still short of cash requests further sales.
constexpr bool sells_again_for_payout(std::uint16_t rules) { return rules >= 5; }
// A batch that was formed before an entity resumed counts as approved late.
constexpr bool detects_late_approvals(std::uint16_t rules) { return rules >= 5; }
// A halt or a deactivation also ends entries that have no order yet, or that arrive before trading resumes.
constexpr bool cancels_waiting_entries(std::uint16_t rules) { return rules >= 5; }
// A withdrawal's sale without a fill is returned as unfilled, and a denied order is distinguished from a rejected one.
constexpr bool returns_unfilled_reductions(std::uint16_t rules) { return rules >= 5; }
// An incomplete trade report causes another reconciliation.
constexpr bool rechecks_partial_reports(std::uint16_t rules) { return rules >= 5; }
// The balance is compared only when the positions agree and no cash has moved meanwhile.
constexpr bool defers_balance_check(std::uint16_t rules) { return rules >= 5; }
// A fact that the venue reports again does not disturb a reconciliation.
constexpr bool ignores_repeated_facts(std::uint16_t rules) { return rules >= 5; }
// A corrected fill or an explained drift starts a reconciliation without waiting for a scheduled one.
constexpr bool reconciles_at_once(std::uint16_t rules) { return rules >= 5; }
// A drift may be assigned at a price of zero, but not at one whose value overflows.
constexpr bool bounds_drift_prices(std::uint16_t rules) { return rules >= 5; }
// The risk authority remembers the keys of all changes, and not only the last one.
constexpr bool remembers_risk_keys(std::uint16_t rules) { return rules >= 5; }
// A deadline that would overflow is clamped to the latest representable time.
constexpr bool caps_risk_deadlines(std::uint16_t rules) { return rules >= 5; }

// ---- rules 6 ----
// Reasons and alerts use standard terms (actors/rules/wording.hpp).
constexpr bool uses_standard_wording(std::uint16_t rules) { return rules >= 6; }
// A broker session records the time up to which it has discarded closed orders.
constexpr bool records_forgotten_time(std::uint16_t rules) { return rules >= 6; }
// A fee may be charged in an asset other than the account's currency.
constexpr bool books_fees_in_assets(std::uint16_t rules) { return rules >= 6; }
// The trade of an unknown order is valued with its product's multiplier.
constexpr bool values_unknown_trades(std::uint16_t rules) { return rules >= 6; }
// The reason for an unknown order does not end in a colon if the broker gave no text.
constexpr bool omits_empty_broker_text(std::uint16_t rules) { return rules >= 6; }
// Order ids at an external venue contain the journal's generation from the first start.
constexpr bool uses_unique_order_ids(std::uint16_t rules) { return rules >= 6; }
// An allotment of capital must leave enough cash for the investor's debts.
constexpr bool covers_debts_first(std::uint16_t rules) { return rules >= 6; }
// The treasury clears each payout.
constexpr bool clears_payouts(std::uint16_t rules) { return rules >= 6; }
// A change of a subscription's product is denied if it was delayed. Other entities track the new product.
constexpr bool follows_product_changes(std::uint16_t rules) { return rules >= 6; }
// A batch tracks the costs of each of its members.
constexpr bool tracks_member_costs(std::uint16_t rules) { return rules >= 6; }
// A correction has the time of its fill, and may concern a product that the subscription has left.
constexpr bool dates_fill_corrections(std::uint16_t rules) { return rules >= 6; }
// A cash difference is separated into reported movements, cash in transit and missing cash.
constexpr bool detects_missing_cash(std::uint16_t rules) { return rules >= 6; }
// A venue that cannot verify positions receives the booked ones.
constexpr bool sends_booked_positions(std::uint16_t rules) { return rules >= 6; }
// A drift records when and from which trade it arose.
constexpr bool records_drift_origins(std::uint16_t rules) { return rules >= 6; }
// The shares of a drift may have opposite signs, and each is checked separately.
constexpr bool allows_signed_drift_shares(std::uint16_t rules) { return rules >= 6; }
// The daily loss is checked at the day's last prices, which include a close at midnight.
constexpr bool checks_loss_at_day_end(std::uint16_t rules) { return rules >= 6; }
// A repeated command to flatten counts as a retry.
constexpr bool remembers_flatten_keys(std::uint16_t rules) { return rules >= 6; }
// An operator's halt raises an alert.
constexpr bool alerts_on_manual_halt(std::uint16_t rules) { return rules >= 6; }
// If a subscription's name belongs to another investor, only its addition is denied, and updates do nothing.
constexpr bool ignores_taken_names(std::uint16_t rules) { return rules >= 6; }
// If shorts are not allowed, a short entry is denied even if other subscriptions are long.
constexpr bool denies_each_short_entry(std::uint16_t rules) { return rules >= 6; }
// A subscription learns its lot size without a signal, or from the book if nothing can be sold.
constexpr bool sends_product_terms(std::uint16_t rules) { return rules >= 6; }
// A simulated day order that arrives while the market is closed is valid for the next session.
constexpr bool carries_day_orders_over(std::uint16_t rules) { return rules >= 6; }
// A withdrawal counts only the position, and not an intent that has just ended.
constexpr bool withdraws_from_position(std::uint16_t rules) { return rules >= 6; }
// The rest of an interrupted entry is sized on the capital and cash that a withdrawal has left.
constexpr bool deducts_released_capital(std::uint16_t rules) { return rules >= 6; }
// The treasury reviews each investor's equity when the books or prices change.
constexpr bool reviews_investor_equity(std::uint16_t rules) { return rules >= 6; }
// Paper accounts follow the live account's rules.
constexpr bool shares_rules_with_paper(std::uint16_t rules) { return rules >= 6; }

// ---- rules 7 ----
// A debt in a foreign currency must be covered by an equal amount of equity.
constexpr bool guards_currency_debts(std::uint16_t rules) { return rules >= 7; }
// The risk authority accepts marks from before 1970.
constexpr bool trades_before_1970(std::uint16_t rules) { return rules >= 7; }
// A resumed entity's step records where it took each queued input.
constexpr bool marks_queued_inputs(std::uint16_t rules) { return rules >= 7; }
// A deposit that should create an investor does not credit an existing one.
constexpr bool guards_first_deposits(std::uint16_t rules) { return rules >= 7; }
// The risk authority keeps equity checkpoints for bookings that may be reversed.
constexpr bool keeps_equity_checkpoints(std::uint16_t rules) { return rules >= 7; }
// Reversing a deposit needs a second approval if the transfer policy requires one.
constexpr bool approves_reversals(std::uint16_t rules) { return rules >= 7; }
// If no operator requested a withdrawal, its approver may not send it.
constexpr bool separates_approver_and_sender(std::uint16_t rules) { return rules >= 7; }
// A withdrawal that no operator started becomes a transfer, even without a policy.
constexpr bool tracks_unattended_withdrawals(std::uint16_t rules) { return rules >= 7; }
// A rounding residual does not count as a loss when a signal provider's profit share is computed.
constexpr bool providers_ignore_residuals(std::uint16_t rules) { return rules >= 7; }
// Facts have cost periods, and are restated after any late change.
constexpr bool restates_facts(std::uint16_t rules) { return rules >= 7; }
// An uncertain valuation delays only the affected investors' fees, which still use the prices of their period.
constexpr bool delays_fees_by_investor(std::uint16_t rules) { return rules >= 7; }
// A fee assessment records its inputs, so that it can be computed again.
constexpr bool records_fee_bases(std::uint16_t rules) { return rules >= 7; }
// A price jump stays in doubt if longs and shorts cancel out at the broker.
constexpr bool doubts_flat_broker(std::uint16_t rules) { return rules >= 7; }
// Bookings other than facts can be reversed.
constexpr bool reverses_any_booking(std::uint16_t rules) { return rules >= 7; }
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
// A closed period's statements are sealed in layout 2 or later.
constexpr bool seals_newest_layout(std::uint16_t rules) { return rules >= 7; }
// A group may have more than 500 products and slots.
constexpr bool allows_wide_groups(std::uint16_t rules) { return rules >= 7; }
// A corporate action uses the holders and the price of the last close before it.
constexpr bool books_at_last_close(std::uint16_t rules) { return rules >= 7; }

// ---- rules 8 ----
// A stop order that rests at the broker without a known owner is cancelled.
constexpr bool cancels_orphan_stops(std::uint16_t rules) { return rules >= 8; }
// An order that does not end in the expected time counts as stalled.
constexpr bool detects_stalled_orders(std::uint16_t rules) { return rules >= 8; }
// The broker process learns that an order in doubt is no longer wanted.
constexpr bool cancels_doubtful_orders(std::uint16_t rules) { return rules >= 8; }
// An order that stays in doubt blocks only entries.
constexpr bool lets_exits_pass_doubt(std::uint16_t rules) { return rules >= 8; }
// A refused or cancelled order has a typed cause.
constexpr bool records_order_causes(std::uint16_t rules) { return rules >= 8; }
// A shard's start records whether it runs on the live clock.
constexpr bool records_live_clock(std::uint16_t rules) { return rules >= 8; }
// A deposit that resembles a recent one counts as a possible duplicate.
constexpr bool warns_of_duplicate_deposits(std::uint16_t rules) { return rules >= 8; }
// Closing an investor pools their fractions of the smallest unit of money.
constexpr bool pays_fractions_at_closing(std::uint16_t rules) { return rules >= 8; }
// A withdrawal that is paid after its command has returned becomes a transfer, or raises an alert.
constexpr bool tracks_delayed_withdrawals(std::uint16_t rules) { return rules >= 8; }
// Waits and deadlines still end if the clock is set back.
constexpr bool survives_clock_setback(std::uint16_t rules) { return rules >= 8; }
// An exit is held back if an unassigned trade may be that exit.
constexpr bool holds_back_exits(std::uint16_t rules) { return rules >= 8; }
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
// A manual booking is followed by a reconciliation.
constexpr bool reconciles_after_booking(std::uint16_t rules) { return rules >= 8; }
// A price jump gets its own reconciliation, and does not join one that has begun.
constexpr bool reconciles_after_price_jump(std::uint16_t rules) { return rules >= 8; }
// A refusal to resume after a drawdown names the option that resets the peak.
constexpr bool offers_peak_reset(std::uint16_t rules) { return rules >= 8; }
// An entry is capped by cash at the broker's quote.
constexpr bool caps_entries_by_quote(std::uint16_t rules) { return rules >= 8; }
// An operator may complete an entry that was filled in part.
constexpr bool completes_partial_entries(std::uint16_t rules) { return rules >= 8; }
// A closed market or another routine refusal of an exit raises no alert at first.
constexpr bool retries_exits_quietly(std::uint16_t rules) { return rules >= 8; }
// An entry that expired or was cancelled behind another intent is not sent.
constexpr bool drops_ended_queued_entries(std::uint16_t rules) { return rules >= 8; }
// A reduction is retried if the book held back its whole lots.
constexpr bool retries_held_reductions(std::uint16_t rules) { return rules >= 8; }
// Investors may announce their own deposits without a transfer policy.
constexpr bool tracks_announced_deposits(std::uint16_t rules) { return rules >= 8; }
// Interest and borrow fees are accrued and posted from a ledger of daily accruals.
constexpr bool keeps_accrued_days(std::uint16_t rules) { return rules >= 8; }
// Every treasury command passes one common check for a reused key and for stopped entities.
constexpr bool gates_treasury_commands(std::uint16_t rules) { return rules >= 8; }
// Fees take withdrawals and reversals into account at their own dates.
constexpr bool dates_flows_for_fees(std::uint16_t rules) { return rules >= 8; }
// A payment may be in another currency than its product.
constexpr bool books_other_currencies(std::uint16_t rules) { return rules >= 8; }
// A leaving investor's payout does not shrink a loss that is carried forward.
constexpr bool keeps_leavers_losses(std::uint16_t rules) { return rules >= 8; }
// The treasury accepts SetInstructions.
constexpr bool accepts_instructions(std::uint16_t rules) { return rules >= 8; }
// A refused import of balances lists several problems, and not only the first.
constexpr bool lists_opening_problems(std::uint16_t rules) { return rules >= 8; }
// The checks before a period is sealed replace the denial for an open position drift.
constexpr bool checks_period_seals(std::uint16_t rules) { return rules >= 8; }
// A payout holds back the costs and amounts that the investor may still owe.
constexpr bool reserves_accrued_costs(std::uint16_t rules) { return rules >= 8; }
// A withdrawal that has been sent can be moved to another investor.
constexpr bool rebooks_sent_withdrawals(std::uint16_t rules) { return rules >= 8; }
// A fill's fee counts as paid in an asset only if it names the product.
constexpr bool requires_fee_product(std::uint16_t rules) { return rules >= 8; }
// Sealed statements apply the corrections of a wrong clock.
constexpr bool applies_clock_corrections(std::uint16_t rules) { return rules >= 8; }
// A paper account's past days are restated when a day closes.
constexpr bool restates_paper_days(std::uint16_t rules) { return rules >= 8; }
// A closed period's statements are sealed in layout 3.
constexpr bool seals_third_layout(std::uint16_t rules) { return rules >= 8; }

// ---- rules 9 ----

// A closed period's statements are sealed in layout 4.
constexpr bool seals_fourth_layout(std::uint16_t rules) { return rules >= 9; }
// In a closed market, a protective stop is cancelled for an exit that the broker queues for the open.
constexpr bool queues_covered_exits(std::uint16_t rules) { return rules >= 9; }
// A crossed stop distance raises only an info alert. The node warns if the source then keeps the position.
constexpr bool notes_crossed_stop_distance(std::uint16_t rules) { return rules >= 9; }
// The netting books' times follow a clock that is set back.
constexpr bool sets_back_netting_times(std::uint16_t rules) { return rules >= 9; }
// A cancel may take half a minute before it raises an alert, instead of seven seconds.
constexpr bool tolerates_slow_cancels(std::uint16_t rules) { return rules >= 9; }
// After a restart, a reconciliation break with which the account already traded does not block entries.
constexpr bool trades_with_known_breaks(std::uint16_t rules) { return rules >= 9; }
// A stop ratio that is out of range denies only the entry: a flat signal ignores it, and a reversal still exits.
constexpr bool exits_despite_bad_ratio(std::uint16_t rules) { return rules >= 9; }
// A warning is raised if the broker no longer accepts stop orders in a product in which it accepted one before.
constexpr bool warns_of_lost_stop(std::uint16_t rules) { return rules >= 9; }
// Every deposit and payout is pending until the balance or an operator confirms it. Unexplained cash holds back only its own
// amount from payouts.
constexpr bool lists_pending_transfers(std::uint16_t rules) { return rules >= 9; }
// A deposit that may have been credited already is denied, unless it is marked as another payment.
constexpr bool denies_duplicate_deposits(std::uint16_t rules) { return rules >= 9; }
// A payout's reserve for accrued costs covers only the days that the broker can still charge.
constexpr bool reserves_recent_days(std::uint16_t rules) { return rules >= 9; }
// Money that arrives for a closed investor is paid out automatically, and a small balance raises no warning.
constexpr bool pays_leavers(std::uint16_t rules) { return rules >= 9; }
// A withdrawal's sales wait for a closed market to open.
constexpr bool sells_at_next_open(std::uint16_t rules) { return rules >= 9; }
// An alert reports a withdrawal that paid less than was requested.
constexpr bool reports_reduced_payouts(std::uint16_t rules) { return rules >= 9; }
// A dividend that the broker has announced stays unpaid until it is posted, and the broker may revise or cancel it.
constexpr bool awaits_announced_dividends(std::uint16_t rules) { return rules >= 9; }
// The broker's fee for a transfer is charged to that transfer's investor, or else becomes a drift.
constexpr bool assigns_transfer_fees(std::uint16_t rules) { return rules >= 9; }
// A late fill or a bust puts the shares of an unassigned payment between longs and shorts in doubt.
constexpr bool doubts_shares_after_late_fill(std::uint16_t rules) { return rules >= 9; }
// The treasury accepts plans and rebalances.
constexpr bool offers_plans(std::uint16_t rules) { return rules >= 9; }
// A stop that the broker refuses as too far from the price is watched until it can rest.
constexpr bool defers_distant_stops(std::uint16_t rules) { return rules >= 9; }
// A position does not count as dust merely because a partial sale is below the broker's minimum.
constexpr bool survives_small_reductions(std::uint16_t rules) { return rules >= 9; }
// A fee that is paid while a day waits for its marks does not change that day's interest.
constexpr bool dates_fee_payments(std::uint16_t rules) { return rules >= 9; }
// A limit or stop entry is sent as a market order if another intent waits behind it already.
constexpr bool hurries_blocking_entries(std::uint16_t rules) { return rules >= 9; }
// A repeated sale at a spot venue is limited to the account's balance.
constexpr bool caps_spot_sales(std::uint16_t rules) { return rules >= 9; }
// A reversal also exits a quantity that is booked during its exit.
constexpr bool exits_late_additions(std::uint16_t rules) { return rules >= 9; }
// A late entry adds to an open position.
constexpr bool grows_open_positions(std::uint16_t rules) { return rules >= 9; }

// ---- rules 10 ----

// A withdrawal's sale covers its own costs and the broker's minimum. If it falls short, only the missing amount is sold.
constexpr bool sizes_sales_with_costs(std::uint16_t rules) { return rules >= 10; }
// A partial withdrawal resizes a waiting entry instead of cancelling it.
constexpr bool resizes_waiting_entries(std::uint16_t rules) { return rules >= 10; }
// A conversion for a payout or a rebalance includes the conversion back that is due after an exit.
constexpr bool includes_conversion_back(std::uint16_t rules) { return rules >= 10; }
// A missed day is valued without any later change, also one that is booked before the day's deadline. Payouts wait for its fees.
constexpr bool values_missed_days(std::uint16_t rules) { return rules >= 10; }
// One allocation rule divides a follower's deposits, payouts and rebalances, in whole lots.
constexpr bool allocates_lots(std::uint16_t rules) { return rules >= 10; }
// A withdrawal that is paid after its command has returned gets a transfer at any broker.
constexpr bool lists_delayed_payouts(std::uint16_t rules) { return rules >= 10; }
// A resting stop is replaced by a larger one only after the broker has accepted a second order for the difference.
constexpr bool supplements_stops(std::uint16_t rules) { return rules >= 10; }
// A payment's flags are fields, and only the transfers entity looks for duplicates.
constexpr bool declares_payments(std::uint16_t rules) { return rules >= 10; }
// The treasury lists every pending deposit. A reconciliation that began before a deposit does not remove it.
constexpr bool lists_unposted_deposits(std::uint16_t rules) { return rules >= 10; }
// If the balance has several explanations, the transfers that have moved in all of them are posted.
constexpr bool posts_certain_transfers(std::uint16_t rules) { return rules >= 10; }
// Missing cash can be a dated payout less a deposit, and the reversal of a pending deposit explains none of it.
constexpr bool offsets_missing_cash(std::uint16_t rules) { return rules >= 10; }
// A closed period's statements are sealed in layout 5.
constexpr bool seals_fifth_layout(std::uint16_t rules) { return rules >= 10; }
// A transfer's alerts leave out bank details, and the approval of a configuration may also concern the notifier.
constexpr bool guards_notifications(std::uint16_t rules) { return rules >= 10; }
// A restored account invests and pays nothing until it agrees with the broker, and lists the fills that it has lost.
constexpr bool holds_restored_accounts(std::uint16_t rules) { return rules >= 10; }
// The alert of a held exit has no command, because a netting book cannot tell whether the account knows all its investors.
constexpr bool omits_owner_from_alerts(std::uint16_t rules) { return rules >= 10; }
// A plan's part may simply hold its product.
constexpr bool holds_products(std::uint16_t rules) { return rules >= 10; }
// The first investor bears the cost of the broker self-test's fills, and their later fees.
constexpr bool books_selftest(std::uint16_t rules) { return rules >= 10; }
// In a paper account, a withdrawal can pay another investor's pending deposit.
constexpr bool funds_paper_deposits(std::uint16_t rules) { return rules >= 10; }
// A rebalance first moves lots between the investor's subscriptions, and trades only the rest.
constexpr bool moves_lots(std::uint16_t rules) { return rules >= 10; }
// A position is dust only if the broker's minimum has refused all of it.
constexpr bool exits_beyond_dust(std::uint16_t rules) { return rules >= 10; }
// A repeated order opens no more than its entry has left, even if the position has shrunk during its exit.
constexpr bool caps_repeated_entries(std::uint16_t rules) { return rules >= 10; }
// If a reversal's entry is released, its exit is sized again for any growth of the position.
constexpr bool resizes_exits_after_release(std::uint16_t rules) { return rules >= 10; }
// If a bust restores a position that is larger than the opposite open entry, that entry is cancelled and the position is closed.
constexpr bool closes_restored_positions(std::uint16_t rules) { return rules >= 10; }
// A deposit can be undone after it has paid overdue fees.
constexpr bool undoes_deposits_after_fees(std::uint16_t rules) { return rules >= 10; }
// A flatten cancels the remaining steps of a rebalance, which could otherwise buy a new part.
constexpr bool flatten_ends_rebalances(std::uint16_t rules) { return rules >= 10; }
// The correction of a payment may overdraw a follower's cash up to their equity, because a rebalance repays that.
constexpr bool corrects_invested_payments(std::uint16_t rules) { return rules >= 10; }
// The refusal to cancel a booked transfer names `tally undo`.
constexpr bool advises_undo(std::uint16_t rules) { return rules >= 10; }
// The stop distance is measured from a position's traded lots, and not from a lot that a split added.
constexpr bool measures_stops_from_trades(std::uint16_t rules) { return rules >= 10; }
// An open exit also sells the shares that a corporate action delivers to its subscription.
constexpr bool exits_delivered_shares(std::uint16_t rules) { return rules >= 10; }
// An unconfirmed price jump does not restart the payouts that missing cash has stopped.
constexpr bool keeps_payout_stop_during_jumps(std::uint16_t rules) { return rules >= 10; }
// A purchase that will be retried keeps the foreign currency that it has bought.
constexpr bool keeps_currency_for_retries(std::uint16_t rules) { return rules >= 10; }
// An entry that waits for a quote in an open market is sized again at a newer mark, if its first mark was old.
constexpr bool replaces_old_marks(std::uint16_t rules) { return rules >= 10; }

// ---- rules 11 ----
// The host records a broken invariant as InvariantBroken. Before, it can only raise an alert and halt entries.
constexpr bool records_broken_invariants(std::uint16_t rules) { return rules >= 11; }

// A plan can reinvest income, and fees can be collected. New money buys nothing with income that is only announced.
constexpr bool reinvests_income(std::uint16_t rules) { return rules >= 11; }
// A seller's fraction of a lot is settled with the product's other holders, and not only among leavers. A retried
// addition to a position with such a fraction keeps its size.
constexpr bool settles_fractions(std::uint16_t rules) { return rules >= 11; }
// Sales and a plan's purchases are sized with all of the venue's known costs, including a minimum commission. The broker's terms
// are kept even if they precede their product, and a booking does not count as borrowed on the days before it.
constexpr bool counts_order_costs(std::uint16_t rules) { return rules >= 11; }
// A plan's trade needs no further command. A held part buys its currency, and a trade that a dry run refused awaits the approval.
constexpr bool completes_plan_trades(std::uint16_t rules) { return rules >= 11; }
// If the broker has an order from another copy of the account, this copy sends and cancels nothing.
constexpr bool detects_second_copies(std::uint16_t rules) { return rules >= 11; }
// A split takes the broker's position also if that is rounded to fewer decimals than the lot has.
constexpr bool takes_coarse_rounding(std::uint16_t rules) { return rules >= 11; }
// A cancelled entry that waited for its reversal's exit is not made when that exit's order ends.
constexpr bool drops_entries_behind_exits(std::uint16_t rules) { return rules >= 11; }
// A closed period's statements are sealed in layout 6.
constexpr bool seals_sixth_layout(std::uint16_t rules) { return rules >= 11; }
// After a restore, a payout that was made may overdraw its investor, a split follows the lost fills before it, and the fees that
// the hold has delayed are charged at its end.
constexpr bool completes_lost_bookings(std::uint16_t rules) { return rules >= 11; }
// After an outage, a dividend is not part of its ex-date's opening equity, so the price's fall by it is no daily loss.
constexpr bool counts_dividends_on_ex_dates(std::uint16_t rules) { return rules >= 11; }

}  // namespace tally
