#include "actors/risk_authority/rules.hpp"

#include <algorithm>
#include <array>

#include "actors/risk_authority/price_jumps.hpp"
#include "actors/rules/wording.hpp"
#include "market/market_data/market_hours.hpp"
#include "messages/codes.hpp"

namespace tally {

namespace {

using std::string;

constexpr Sides none{};
constexpr Sides both{true, true};

Sides if_so(bool broken) { return broken ? both : none; }

// The direction of the net order, where it is beyond a limit.
Sides net_side(const BatchCase& asked, bool beyond) {
  return {beyond && asked.net() > Quantity{}, beyond && asked.net() < Quantity{}};
}

string text_of(const SourceCase& source) { return string(source.part.source.text()); }
string named(const BatchCase& asked) { return string(asked.batch.batch.product.text()); }

// A denial that is due to a recorded halt cites it, because today's measure may be within the limit again.
string standing_halt_reason(const BatchCase& asked, const RuleId& rule) {
  return "An earlier halt is still in force. Recorded cause: " + asked.state.halts.at(rule).reason +
         " To allow entries again, run `tally risk resume`.";
}

// ---- the account may not open at all ----
Sides disarmed(const BatchCase& asked) { return if_so(!asked.state.armed); }
string disarmed_reason(const BatchCase&) {
  return "Entry orders are blocked after startup until a reconciliation with the broker finds no new break.";
}

Sides clock_unchecked(const BatchCase& asked) { return if_so(asked.state.prices.clock.checking); }
string clock_unchecked_reason(const BatchCase&) { return "Entry orders wait for the check of the clock, at most 30 seconds."; }

const RuleId operator_halt{Code::TRADING_HALTED};
const RuleId drawdown_halt{Code::DRAWDOWN_EXCEEDED};
const RuleId daily_loss_halt{Code::DAILY_LOSS_EXCEEDED};

Sides halted(const BatchCase& asked) { return if_so(asked.state.halts.contains(operator_halt)); }
string halted_reason(const BatchCase& asked) {
  const Halt& halt = asked.state.halts.at(operator_halt);
  return worded("Entry orders are halted by {}: {}", halt.by, halt.reason);
}

const RuleId quarantine_halt{Code::INPUT_QUARANTINED};

Sides quarantined(const BatchCase& asked) { return if_so(asked.state.halts.contains(quarantine_halt)); }
string quarantined_reason(const BatchCase& asked) { return standing_halt_reason(asked, quarantine_halt); }

const RuleId invariant_halt{Code::INVARIANT_BROKEN};

Sides books_in_doubt(const BatchCase& asked) { return if_so(asked.state.halts.contains(invariant_halt)); }
string books_in_doubt_reason(const BatchCase& asked) { return standing_halt_reason(asked, invariant_halt); }

Sides drifting(const BatchCase& asked) { return if_so(asked.product.drift != Quantity{}); }
string drifting_reason(const BatchCase& asked) {
  return worded("The broker's position in {} differs from the recorded position by {}. Entry orders in this product are blocked "
                "until the drift is resolved.",
                named(asked), asked.product.drift);
}

string unset_limits_of(const RiskState& state) { return missing_limits(limits_at_equity(state.limits, state.equity_limits)); }
Sides limit_missing(const BatchCase& asked) { return if_so(!unset_limits_of(asked.state).empty()); }
string limit_missing_reason(const BatchCase& asked) {
  return worded("Entry orders require all risk limits to be set. Missing: {}.", unset_limits_of(asked.state));
}

// ---- the price and the age ----
Sides mark_missing(const BatchCase& asked) {
  return if_so(asked.product.mark == Price{} || asked.product.mark_at == Time{});
}
string mark_missing_reason(const BatchCase& asked) {
  return worded("No mark price is available for {}, so the risk limits cannot be checked.", named(asked));
}

std::int64_t mark_age_ms(const BatchCase& asked) {
  return open_time_between(asked.product.mark_at, asked.now, asked.product.closure) / ns_per_ms;
}
Sides mark_stale(const BatchCase& asked) { return if_so(mark_age_ms(asked) > asked.state.limits.mark_age_ms_max); }
string mark_stale_reason(const BatchCase& asked) {
  return worded("The mark price of {} is {} ms old. The limit is {} ms.", named(asked),
                mark_age_ms(asked), asked.state.limits.mark_age_ms_max);
}

Sides rate_missing(const BatchCase& asked) { return if_so(!asked.product.currency.empty() && asked.product.rate == Price{}); }
string rate_missing_reason(const BatchCase& asked) {
  return "No exchange rate is available for " + asked.product.currency + ", the currency of " + named(asked) +
         ". Check the feed of its rate product.";
}

std::int64_t rate_age_ms(const BatchCase& asked) {
  return (asked.now - asked.state.currencies.at(asked.product.currency).rate_at) / ns_per_ms;
}
Sides rate_stale(const BatchCase& asked) {
  return if_so(!asked.product.currency.empty() && rate_age_ms(asked) > asked.state.rate_age_ms_max);
}
string rate_stale_reason(const BatchCase& asked) {
  return "The exchange rate of " + asked.product.currency + " is " + std::to_string(rate_age_ms(asked)) +
         " ms old. The limit is " + std::to_string(asked.state.rate_age_ms_max) + " ms.";
}

std::int64_t batch_age_ms(const BatchCase& asked) { return (asked.now - asked.batch.formed_at) / ns_per_ms; }
Sides stale(const BatchCase& asked) { return if_so(batch_age_ms(asked) > batch_age_ms_max); }
string stale_reason(const BatchCase& asked) {
  return worded("The batch was formed {} ms ago. Its entry orders are too old to execute.", batch_age_ms(asked));
}

// ---- budgets: what a source may have open in the account ----
Sides budget_missing(const BatchCase& asked, const SourceCase& source) {
  return if_so(asked.state.budgets_on && !asked.state.budgets.contains(source.part.source));
}
string budget_missing_reason(const BatchCase&, const SourceCase& source) {
  return worded("Source {} has no budget, and budgets are enabled.", text_of(source));
}

// What the source would have open with all that it asks for on one side.
SourcePart with_buy(const SourceCase& source) {
  SourcePart part = source.part;
  part.buy += source.asked.buy();
  return part;
}
SourcePart with_sell(const SourceCase& source) {
  SourcePart part = source.part;
  part.sell += source.asked.sell();
  return part;
}
Money exposed_elsewhere(const BatchCase& asked, const SourceCase& source) {
  return exposed_of(asked.state, source.part.source) - exposure(asked.product, source.part);
}
Money exposed_with(const BatchCase& asked, const SourceCase& source, const SourcePart& after) {
  return exposed_elsewhere(asked, source) + exposure(asked.product, after);
}
bool beyond_budget(const BatchCase& asked, const SourceCase& source, const SourcePart& after) {
  return furthest(after) > furthest(source.part) &&
         exposed_with(asked, source, after) > budget_of(asked.state, source.part.source).value_or(Money{});
}
Sides budget_exceeded(const BatchCase& asked, const SourceCase& source) {
  if (!asked.state.budgets_on) return none;
  return {beyond_budget(asked, source, with_buy(source)), beyond_budget(asked, source, with_sell(source))};
}
string budget_reason(const BatchCase& asked, const SourceCase& source) {
  const Sides by = budget_exceeded(asked, source) & source.asked.openings();
  return worded("The gross exposure of source {}, including open orders, would be {}. Its budget is {}.", text_of(source),
                exposed_with(asked, source, by.buy ? with_buy(source) : with_sell(source)),
                budget_of(asked.state, source.part.source).value_or(Money{}));
}

// ---- the order and the position ----
Sides quantity_beyond(const BatchCase& asked) {
  return net_side(asked, abs(asked.net()) > *asked.state.limits.order_quantity_max);
}
string quantity_reason(const BatchCase& asked) {
  return worded("The quantity of the net order in {} would be {}. The limit is {}.", named(asked), abs(asked.net()),
                *asked.state.limits.order_quantity_max);
}

// Selling an option that is held writes none.
Money order_notional(const BatchCase& asked) {
  const bool writes = asked.asked.sell_open > Quantity{};
  return counted_value(asked.product, writes ? asked.net() : abs(asked.net()));
}
Sides notional_beyond(const BatchCase& asked) {
  return net_side(asked, order_notional(asked) > *order_limit(asked.state));
}
string notional_reason(const BatchCase& asked) {
  return worded("The notional of the net order in {} would be {}. The limit is {}.", named(asked), order_notional(asked),
                *order_limit(asked.state));
}

// The furthest position in the net order's own direction: a reduction of the other side is no offence.
Quantity furthest(const BatchCase& asked) {
  const Pending pending = pending_of(asked.product);
  const Quantity net = asked.net();
  return net > Quantity{} ? asked.product.position + pending.buy + net : -(asked.product.position - pending.sell + net);
}
Sides position_beyond(const BatchCase& asked) { return net_side(asked, furthest(asked) > *asked.state.limits.position_max); }
string position_reason(const BatchCase& asked) {
  return worded("The account's position in {}, including open orders, would be {}. The limit is {}.", named(asked),
                furthest(asked), *asked.state.limits.position_max);
}

// ---- the account as a whole ----
Money exposed_after(const BatchCase& asked) {
  return asked.state.totals.exposed - exposure(asked.product) + exposure(asked.product, asked.net());
}

Sides gross_beyond(const BatchCase& asked) {
  return net_side(asked, exposed_after(asked) > std::max(asked.state.totals.exposed, *gross_limit(asked.state)));
}
string gross_reason(const BatchCase& asked) {
  return worded("The account's gross exposure, including open orders, would be {}. The limit is {}.", exposed_after(asked),
                *gross_limit(asked.state));
}

Sides leverage_beyond(const BatchCase& asked) {
  const Money worth = carrying_equity(asked.state);
  if (worth <= Money{}) return both;  // nothing is there to carry a loss
  const Money after = exposed_after(asked);
  return net_side(asked, after > asked.state.totals.exposed && after > share_of(worth, *asked.state.limits.leverage_max));
}
string leverage_reason(const BatchCase& asked) {
  if (const Money equity = carrying_equity(asked.state); equity <= Money{})
    return "The equity in subscriptions is " + recorded_money_text(equity) + ". Entries require positive equity.";
  return worded("The gross exposure would be {} on an equity of {} in subscriptions. The leverage limit is {}x.",
                exposed_after(asked), carrying_equity(asked.state), *asked.state.limits.leverage_max);
}

Sides drawdown_beyond(const BatchCase& asked) {
  return if_so(asked.state.halts.contains(drawdown_halt) || drawdown_confirmed(asked.state));
}
string drawdown_reason(const BatchCase& asked) {
  if (asked.state.halts.contains(drawdown_halt)) return standing_halt_reason(asked, drawdown_halt);
  return worded("The drawdown is {} from a peak equity of {}, above the limit of {} times the peak. Entries stay halted until "
                "you run `tally risk resume`.",
                drawdown(asked.state), asked.state.peak, *asked.state.limits.drawdown_max);
}

Sides daily_loss_beyond(const BatchCase& asked) {
  const RiskState& state = asked.state;
  return if_so(state.halts.contains(daily_loss_halt) || (!state.equity_limits.daily_loss_halt_ends && daily_loss_exceeded(state)));
}
string daily_loss_reason(const BatchCase& asked) {
  if (asked.state.halts.contains(daily_loss_halt)) return standing_halt_reason(asked, daily_loss_halt);
  return worded("The account has lost {} today (UTC), above the daily loss limit of {}. Entries stay halted until you run `tally "
                "risk resume`.",
                daily_loss(asked.state), *daily_loss_limit(asked.state));
}

Sides drawdown_in_doubt(const BatchCase& asked) {
  return if_so(loss_in_doubt(asked.state) > Money{} && drawdown_exceeded(asked.state));
}
string drawdown_in_doubt_reason(const BatchCase&) {
  return "An unconfirmed price jump takes the drawdown above its limit. The entry waits for the next price.";
}

// It comes after the other rules, so that an entry waits only if nothing else denies it.
Sides paused(const BatchCase& asked) {
  return if_so(asked.state.pause || (asked.state.equity_limits.daily_loss_halt_ends && daily_loss_exceeded(asked.state)));
}
string paused_reason(const BatchCase&) { return "The daily loss limit was exceeded today. The entry waits until 00:00 UTC."; }

// ---- the trade picker: keyed by account ----
bool keyed_by_source(const BatchCase& asked) { return asked.state.picker_key == PickerKey::account_and_source; }

// Openings that pass where one more product may be open, or this one is.
Sides without_slot(const BatchCase& asked, bool open, std::int64_t others) {
  const bool full = !open && others >= *asked.state.limits.open_positions_max;
  return {full, full && asked.state.limits.allow_short};
}
// An opening sell, by what is held and by what is held for sure.
Sides without_position(const BatchCase& asked, bool open, Quantity unsold) {
  const RiskLimits& limits = asked.state.limits;
  if (limits.allow_short) return none;
  return {false, limits.sell_requires_long ? unsold <= Quantity{} : !open};
}
string no_slot_reason(const BatchCase& asked, const string& whose, std::int64_t others) {
  return worded("Cannot open a position in {}. The number of open or pending positions{} is {}, and the limit is {}.",
                named(asked), whose, others, *asked.state.limits.open_positions_max);
}
string no_position_reason(const BatchCase& asked, const string& whose, Quantity unsold) {
  if (asked.state.limits.sell_requires_long)
    return worded("A sell entry in {} requires a long position, but {}, net of open sell orders, is {}.", named(asked), whose,
                  unsold);
  return worded("A sell entry in {} requires an open position because short selling is not allowed.", named(asked));
}

// Products other than this one that are open or, where openings reserve, about to be.
std::int64_t others_taken(const BatchCase& asked) {
  const AccountTotals& totals = asked.state.totals;
  const std::int64_t pending = asked.state.limits.reserve_on_open ? totals.pending - is_pending(asked.product) : 0;
  return totals.open - is_open(asked.product) + pending;
}
Quantity unsold(const BatchCase& asked) { return asked.product.position - pending_of(asked.product).sell; }

Sides open_limit(const BatchCase& asked) {
  return keyed_by_source(asked) ? none : without_slot(asked, is_open(asked.product), others_taken(asked));
}
string open_limit_reason(const BatchCase& asked) { return no_slot_reason(asked, "", others_taken(asked)); }

Sides no_open_position(const BatchCase& asked) {
  return keyed_by_source(asked) ? none : without_position(asked, is_open(asked.product), unsold(asked));
}
string no_open_position_reason(const BatchCase& asked) { return no_position_reason(asked, "the account's", unsold(asked)); }

// A sell entry is a short of its subscription, whoever else is long.
Sides short_entry(const BatchCase& asked) { return {false, !asked.state.limits.allow_short}; }
string short_entry_reason(const BatchCase& asked) {
  return "A short entry in " + string(asked.batch.batch.product.text()) + " is denied, because allowShort is false.";
}

// ---- the trade picker: keyed by account and source ----
std::int64_t others_taken_by(const BatchCase& asked, const SourceCase& source) {
  const auto known = asked.state.sources.find(source.part.source);
  const SourceTotals totals = known == asked.state.sources.end() ? SourceTotals{} : known->second;
  const std::int64_t everybodys = asked.state.unattributed.pending - unattributed_of(asked.product).pending;
  const std::int64_t pending =
      asked.state.limits.reserve_on_open ? totals.pending - source.part.is_pending() + everybodys : 0;
  return totals.open - source.part.is_open() + pending;
}
Quantity unsold_by(const SourceCase& source) { return source.part.position - source.part.sell; }

Sides open_limit_by(const BatchCase& asked, const SourceCase& source) {
  return keyed_by_source(asked) ? without_slot(asked, source.part.is_open(), others_taken_by(asked, source)) : none;
}
string open_limit_reason_of(const BatchCase& asked, const SourceCase& source) {
  return no_slot_reason(asked, " of source " + text_of(source), others_taken_by(asked, source));
}

Sides no_open_position_by(const BatchCase& asked, const SourceCase& source) {
  return keyed_by_source(asked) ? without_position(asked, source.part.is_open(), unsold_by(source)) : none;
}
string no_open_position_reason_of(const BatchCase& asked, const SourceCase& source) {
  return no_position_reason(asked, "that of source " + text_of(source), unsold_by(source));
}

Sides never(const BatchCase&) { return none; }
// Approved, it will be measured: what cannot be throws here, not when it is recorded.
Sides measured(const BatchCase& asked, const SourceCase& source) {
  const Money larger = std::max(exposure(asked.product, with_buy(source)), exposure(asked.product, with_sell(source)));
  [[maybe_unused]] const Money total = exposed_elsewhere(asked, source) + larger;
  return none;
}
string never_reason(const BatchCase&) { return {}; }
string overflow_reason(const BatchCase& asked) {
  return worded("The exposure of this batch in {} is too large to compute, so it is treated as exceeding every limit.",
                named(asked));
}

constexpr auto table = std::to_array<OpeningRule>({
    {text_of(Code::NOT_RECONCILED),
     "There has been no reconciliation since startup, or it has found a new break.", disarmed, disarmed_reason},
    {text_of(Code::TRADING_HALTED), "An operator halted entries for the account.", halted, halted_reason},
    {text_of(Code::INPUT_QUARANTINED),
     "An operator quarantined an input of this account, and trading has not been resumed since.",
     quarantined, quarantined_reason},
    {text_of(Code::INVARIANT_BROKEN), "The node found a broken invariant, and trading has not been resumed since.",
     books_in_doubt, books_in_doubt_reason},
    {text_of(Code::DRIFT_OPEN),
     "A position drift is open: the broker's position in the product differs from the recorded position.", drifting,
     drifting_reason},
    {text_of(Code::CLOCK_UNCHECKED),
     "The node is checking its clock after a start, a jump or a sleep.", clock_unchecked, clock_unchecked_reason},
    {text_of(Code::LIMIT_MISSING), "A risk limit is not set. The reason names the limit.", limit_missing, limit_missing_reason},
    {text_of(Code::MARK_MISSING), "No mark price is available for the product.", mark_missing, mark_missing_reason},
    {text_of(Code::MARK_STALE),
     "The mark price is older than `mark_age_ms_max`. Hours in which the market is closed do not count.",
     mark_stale, mark_stale_reason},
    {text_of(Code::RATE_MISSING), "The product is in a foreign currency, and no exchange rate is available.", rate_missing,
     rate_missing_reason},
    {text_of(Code::RATE_STALE),
     "The exchange rate of the product's currency is older than `rate_age_ms_max`.", rate_stale, rate_stale_reason},
    {text_of(Code::STALE), "The batch was delayed for more than 5,000 ms because an entity was stopped.", stale, stale_reason},
    {text_of(Code::BUDGET_MISSING),
     "Budgets are enabled and the signal source has none. Only that source's entries are denied.", never,
     never_reason, budget_missing, budget_missing_reason},
    {text_of(Code::BUDGET_EXCEEDED),
     "The source's gross exposure would exceed its budget (weight x `gross_notional_max`). Only that source's entries are "
     "denied.",
     never, never_reason, budget_exceeded, budget_reason},
    {text_of(Code::ORDER_QUANTITY_EXCEEDED),
     "The quantity of the net order exceeds `order_quantity_max`.", quantity_beyond, quantity_reason},
    {text_of(Code::ORDER_NOTIONAL_EXCEEDED),
     "The notional of the net order at the mark price exceeds `order_notional_max`.", notional_beyond,
     notional_reason},
    {text_of(Code::POSITION_LIMIT_EXCEEDED),
     "The account's position would exceed `position_max` in the direction of the net order.",
     position_beyond, position_reason},
    {text_of(Code::GROSS_NOTIONAL_EXCEEDED), "The net order would raise the account's gross exposure above `gross_notional_max`.",
     gross_beyond, gross_reason},
    {text_of(Code::LEVERAGE_EXCEEDED),
     "The net order would raise gross exposure above `leverage_max` x equity, or equity is not positive.",
     leverage_beyond, leverage_reason},
    {text_of(Code::DRAWDOWN_EXCEEDED),
     "The drawdown exceeds `drawdown_max` x peak equity. This also halts entries until `tally risk resume`.",
     drawdown_beyond, drawdown_reason},
    {text_of(Code::DAILY_LOSS_EXCEEDED),
     "The loss since 00:00 UTC exceeds `daily_loss_max`. This also halts entries until `tally risk resume`.", daily_loss_beyond,
     daily_loss_reason},
    {text_of(Code::OPEN_LIMIT_EXCEEDED),
     "The product has no position, and `open_positions_max` other products have an open or pending one. If `picker_key` is "
     "`account_and_source`, the rule applies to each source separately.",
     open_limit, open_limit_reason, open_limit_by, open_limit_reason_of},
    {text_of(Code::NO_OPEN_POSITION),
     "Short selling is not allowed, and a sell entry has no open position (no long position, if `sell_requires_long` is set). If "
     "`picker_key` is `account_and_source`, the rule applies to each source separately.",
     no_open_position, no_open_position_reason, no_open_position_by, no_open_position_reason_of},
    {text_of(Code::SHORT_NOT_ALLOWED),
     "`allow_short` is false, and a subscription would go short while a position is open: its own long, which is still closed, "
     "or that of another subscription.",
     short_entry, short_entry_reason},
    {text_of(Code::DAILY_LOSS_PAUSE),
     "The daily loss limit was exceeded today, and `daily_loss_halt_ends` is set. The entry is tried again at 00:00 UTC.", paused,
     paused_reason},
    {text_of(Code::PRICE_UNCONFIRMED),
     "`daily_loss_halt_ends` is set, and only an unconfirmed price jump takes the drawdown above its limit. The entry is retried.",
     drawdown_in_doubt, drawdown_in_doubt_reason},
    {text_of(Code::MEASURE_OVERFLOW), "An exposure is too large to compute exactly.", never, overflow_reason, measured, nullptr},
});

}  // namespace

std::span<const OpeningRule> opening_rules() { return table; }

namespace {

Breach breach_by_sources(const OpeningRule& rule, const BatchCase& asked) {
  Breach breach;
  for (std::size_t i = 0; i < asked.sources.size(); ++i) {
    const SourceCase& source = asked.sources[i];
    const Sides there = source.asked.openings();
    const Sides by = there.any() ? rule.broken_by(asked, source) & there : none;
    if (!by.any()) continue;
    breach.rule = &rule;
    breach.of_sources.resize(asked.sources.size());
    breach.of_sources[i] = by;
  }
  return breach;
}

}  // namespace

Breach first_broken(const BatchCase& asked) {
  const Sides there = asked.openings();
  try {
#pragma GCC unroll 32  // turns the table's indirect calls into direct ones
    for (const OpeningRule& rule : table) {
      if (const Sides by = rule.broken(asked) & there; by.any()) return {&rule, by, {}};
      if (!rule.broken_by || asked.sources.empty()) continue;
      if (Breach breach = breach_by_sources(rule, asked); breach.rule) return breach;
    }
  } catch (const DecimalError&) {
    return {&table.back(), there, {}};
  }
  return {};
}

}  // namespace tally
