// The decisions. What they record is in evolve.cpp, the rules they ask in rules.cpp.
#include "actors/risk_authority/risk_authority.hpp"

#include <algorithm>
#include <boost/container/small_vector.hpp>
#include <limits>
#include <stdexcept>

#include "actors/rules/denial.hpp"
#include "actors/rules/epoch.hpp"
#include "actors/risk_authority/deadlines.hpp"
#include "actors/risk_authority/limit_watch.hpp"
#include "actors/risk_authority/partial_limits.hpp"
#include "actors/risk_authority/pending_entries.hpp"
#include "actors/risk_authority/price_jumps.hpp"
#include "actors/risk_authority/rules.hpp"
#include "actors/risk_authority/scopes.hpp"
#include "actors/rules/wording.hpp"
#include "messages/formats.hpp"
#include "messages/shape.hpp"

namespace tally {

namespace {

using Output = Out<RiskAuthority::Events>;

bool judged(const RiskState& state, const BatchId& batch) {
  const auto product = state.products.find(batch.product);
  if (product == state.products.end()) return false;
  const bool shared = batch.kind == BatchKind::shared;
  return batch.number <= (shared ? product->second.judged_shared : product->second.judged_withdrawal);
}

// What the ladder denied, and why: one fact a batch, rule and, where it is a source's own, source.
struct Denial {
  const OpeningRule* rule = nullptr;
  SignalSourceId source;
  std::string reason;
};

// All denials of a batch, and which of them denies a source's openings by side.
class Denials {
 public:
  explicit Denials(const BatchCase& asked) : asked_(asked), by_source_(std::max<std::size_t>(asked.sources.size(), 1)) {}

  // Whether the batch counts toward the REJECT_RATE alert.
  bool counts() const {
    return !all_.empty() && !is_retried(asked_.state, asked_.batch.batch.product, RuleId(all_.front().rule->id));
  }

  void note(const Breach& breach) {
    if (breach.of_sources.empty()) {
      const std::size_t denial = place_of(breach.rule, {}, breach.rule->reason(asked_));
      for (std::size_t i = 0; i < by_source_.size(); ++i)
        assign(i, breach.of_all & (asked_.sources.empty() ? asked_.openings() : asked_.sources[i].asked.openings()), denial);
    }
    for (std::size_t i = 0; i < breach.of_sources.size(); ++i) {
      if (!breach.of_sources[i].any()) continue;
      const SourceCase& source = asked_.sources[i];
      assign(i, breach.of_sources[i], place_of(breach.rule, source.part.source, breach.rule->reason_of(asked_, source)));
    }
  }

  void write(Output& out) const {
    if (all_.empty()) return;
    std::vector<RiskRejected> events;
    for (const Denial& denial : all_)
      events.push_back({asked_.batch.batch, RuleId(denial.rule->id), denial.reason, {}, denial.source});
    for (const BatchRow& row : asked_.batch.rows) {
      if (row.open == Quantity{}) continue;
      const Assigned& by = by_source_[asked_.sources.empty() ? 0 : asked_.place_of(row.source)];
      const std::size_t denial = row.open > Quantity{} ? by.buy : by.sell;
      if (denial != passed) events[denial].intents.push_back(row.intent);
    }
    for (RiskRejected& event : events) out(std::move(event));
  }

 private:
  static constexpr std::size_t passed = ~std::size_t{};
  struct Assigned {
    std::size_t buy = passed;
    std::size_t sell = passed;
  };

  std::size_t place_of(const OpeningRule* rule, SignalSourceId source, std::string reason) {
    const auto same = [&](const Denial& denial) { return denial.rule == rule && denial.source == source; };
    const auto known = std::ranges::find_if(all_, same);
    const auto place = static_cast<std::size_t>(known - all_.begin());
    if (known == all_.end()) all_.push_back({rule, source, std::move(reason)});
    else known->reason += " " + reason;
    return place;
  }

  void assign(std::size_t source, Sides sides, std::size_t denial) {
    if (sides.buy) by_source_[source].buy = denial;
    if (sides.sell) by_source_[source].sell = denial;
  }

  const BatchCase& asked_;
  std::vector<Denial> all_;
  boost::container::small_vector<Assigned, 1> by_source_;
};

void deny(BatchCase& asked, const Breach& breach) {
  asked.deny(breach.of_all);
  for (std::size_t i = 0; i < breach.of_sources.size(); ++i) asked.deny(i, breach.of_sources[i]);
}

DeadlineSet sweep_deadline(const Moment& moment, Time at) {
  return {EntityRef{RiskAuthority::kind, moment.self}, deadlines::sweep, at};
}

// While something is open or may soon be, the next day's first equity is taken when that day begins.
void await_day(const RiskState& state, const Moment& moment, Output& out) {
  if (state.day_at != Time{}) return;
  const Time next{(utc_day_number(moment.now) + 1) * ns_per_day};
  out(DeadlineSet{EntityRef{RiskAuthority::kind, moment.self}, deadlines::day_begin, next});
}

// So many ms after `ns`, or the last moment there is.
std::int64_t later(std::int64_t ns, std::int64_t ms) {
  const Int128 at = Int128{ns} + Int128{ms} * ns_per_ms;
  constexpr Int128 last = std::numeric_limits<std::int64_t>::max();
  return static_cast<std::int64_t>(std::min(at, last));
}

void approve(const BatchCase& asked, ApprovalScope scope, const Moment& moment, Output& out) {
  const RiskState& state = asked.state;
  const bool opens = asked.openings().any();
  const Time expires_at = opens ? Time{later(moment.now.ns, state.limits.reservation_ttl_ms)} : Time{};
  RiskApproved approved{asked.batch.batch, scope, asked.asked.buy(), asked.asked.sell(), state.limits_version, expires_at};
  approved.sources.reserve(asked.sources.size());
  for (const SourceCase& source : asked.sources)
    if (const SideQuantities& own = source.asked; own.buy() > Quantity{} || own.sell() > Quantity{})
      approved.sources.push_back({source.part.source, own.buy(), own.sell(), own.openings().any()});
  approved.rules = newest_rules;
  out(std::move(approved));
  if (opens && (state.sweep_at == Time{} || expires_at < state.sweep_at)) out(sweep_deadline(moment, expires_at));
  if (opens) await_day(state, moment, out);
}

// Cancels the open and the pending entries. No reservation shows an entry that waits for its batch, so every book is asked.
void cancel_openings(const RiskState& state, const IdempotencyKey& key, const TradingScope& scope, Output& out) {
  for (const auto& [product, risk] : state.products) out(OpeningsCancelRequested{key, product, scope});
  cancel_pending_entries(state, key, Code::OPENINGS_STOPPED, scope, out);
}

// The alert's subject is the account, unless `subject` is given.
void halt_for(const RiskState& state, std::string_view rule, std::string reason, std::uint64_t count, const Moment& moment,
              Output& out, std::string_view subject = {}) {
  const RuleId id(rule);
  out(AlertTriggered{id, Severity::critical, std::string(subject.empty() ? moment.self.text() : subject), reason, moment.now});
  const IdempotencyKey key(std::string(rule) + ":" + std::to_string(state.halt_count + count));
  out(TradingHalted{key, OperatorId{}, id, std::move(reason)});
  cancel_openings(state, key, {}, out);
}

bool may_have_open_entries(const RiskState& state) {
  return std::ranges::any_of(state.products, [](const auto& line) {
    return std::ranges::any_of(line.second.reservations, [](const Reservation& one) { return one.opens && !one.done(); });
  });
}

// The subscriptions cancel only their resting entry orders, and enter again afterwards.
void pause_for(const RiskState& state, const Violation& loss, std::uint64_t count, const Moment& moment, Output& out) {
  const RuleId rule(loss.rule);
  const IdempotencyKey key(std::string(loss.rule) + ":" + std::to_string(state.halt_count + count));
  out(AlertTriggered{rule, Severity::warning, std::string(moment.self.text()), loss.reason, moment.now});
  out(TradingHalted{key, OperatorId{}, rule, loss.reason, {}, loss.until});
  if (*loss.until > moment.now && may_have_open_entries(state)) cancel_pending_entries(state, key, rule, {}, out);
  if (state.totals.open + state.totals.pending == 0) await_day(state, moment, out);  // otherwise it is awaited anyway
}

// What the account went beyond since it was looked at last. Losses halt; sizes are said.
void watch_limits(const RiskState& state, const Moment& moment, Output& out) {
  report_price_jumps(state, moment, out);
  std::uint64_t count = 0;
  for (Violation& violation : violations_of(state)) {
    const RuleId rule(violation.rule);
    out(LimitViolated{rule, std::string(moment.self.text()), violation.measured, violation.allowed, violation.reason,
                      moment.now});
    if (violation.until) pause_for(state, violation, ++count, moment, out);
    else if (violation.halts) halt_for(state, violation.rule, std::move(violation.reason), ++count, moment, out);
    else out(AlertTriggered{rule, Severity::warning, std::string(moment.self.text()), std::move(violation.reason), moment.now});
  }
  if (count == 0 && !state.pause) unblock_paused_entries(state, out);
}

// `unrecorded`: rejections decided just now, which the state does not hold yet.
void watch_rejections(const RiskState& state, std::int64_t unrecorded, const Moment& moment, Output& out) {
  const std::int64_t window = later(0, state.limits.reject_alert_window_ms);
  if (state.reject_alert_at != Time{} && moment.now - state.reject_alert_at < window) return;
  const auto recent = std::ranges::count_if(state.rejections, [&](Time at) { return moment.now - at < window; });
  if (recent + unrecorded < state.limits.reject_alert_count) return;
  out(AlertTriggered{Code::REJECT_RATE, Severity::warning, std::string(moment.self.text()),
                     worded("There were {} risk denials or broker rejections within {} ms.",
                            recent + unrecorded, state.limits.reject_alert_window_ms),
                     moment.now});
}

// Whether the account's limits and budgets are these already.
bool stands(const RiskState& state, const LimitsChanged& changed) {
  const auto same = [](const auto& budget, const SourceBudget& row) {
    return budget.first == row.source && budget.second == row.weight;
  };
  bool all = state.picker_key == changed.picker_key && state.budgets_on == changed.budgets_on &&
             state.equity_limits == changed.equity_limits && std::ranges::equal(state.budgets, changed.budgets, same);
  shape::for_each_member<RiskLimits>(
      [&](auto member) { all = all && state.limits.*member.pointer == changed.limits.*member.pointer; });
  return all;
}

// Limits and budgets share the key of their last change: the same again changes nothing.
bool is_last_change(const RiskState& state, const IdempotencyKey& key) {
  return state.limits_version > 0 && key == state.limits_key;
}
// What was said under a key never comes back over what was said since.
bool is_known(const RiskState& state, const IdempotencyKey& key) { return state.keys.find(fingerprint_of(key.text())).has_value(); }

void change_limits(const RiskState& state, LimitsChanged changed, Output& out) {
  const bool last = is_last_change(state, changed.key);
  if (!last && !is_known(state, changed.key)) {
    out(std::move(changed));
    return unblock_entries_without_price(state, out);
  }
  if (!last || !stands(state, changed))
    deny(changed.key, Code::KEY_REUSED,
         "This idempotency key was already used for another change of limits or budgets. Nothing was changed.", out);
}

void refuse_anonymous(const IdempotencyKey& key, Output& out) {
  deny(key, Code::OPERATOR_MISSING, "The command names no operator.", out);
}

// Names the limit that is exceeded: the drawdown limit, if both are.
std::string loss_still_exceeded_reason(const RiskState& state) {
  if (drawdown_exceeded(state) && !state.rearm_resets_peak)
    return "The drawdown of " + recorded_money_text(drawdown(state)) +
           " still exceeds its limit. Raise the limit, or accept the loss with `tally risk resume --reset-peak --reason TEXT`.";
  return worded("Today's loss of {} still exceeds its limit. Raise the limit or wait for the next UTC day.", daily_loss(state));
}

// A pause goes on by itself, so it does not prevent the end of another halt.
bool loss_prevents_resume(const RiskState& state) {
  if (drawdown_exceeded(state) && !state.rearm_resets_peak) return true;
  return daily_loss_exceeded(state) && (!state.equity_limits.daily_loss_halt_ends || state.halts.empty());
}

// Null if the request may reset the peak.
const char* obstacle_to_peak_reset(const RiskState& state, const RequestRearm& request) {
  if (request.scope.kind != ScopeKind::account) return "The peak belongs to the whole account. Omit the scope to reset it.";
  if (!state.halts.contains(Code::DRAWDOWN_EXCEEDED)) return "There is no drawdown halt. Resume without resetting the peak.";
  if (request.reason.find_first_not_of(" \t\r\n") == std::string::npos) return "A reset of the peak needs a reason. Pass --reason.";
  return nullptr;
}

// Whether the limits in units are so wide that only the limit on exposure matters, even after the account has grown.
bool unit_limits_are_moot(const RiskState& state, const ProductRisk& product) {
  if (!state.equity_limits.gross_notional_fraction_max) return false;
  const Quantity units = std::min(*state.limits.position_max, *state.limits.order_quantity_max);
  try {
    return counted_value(product, units) > share_of(*gross_limit(state), Ratio::whole(100));
  } catch (const DecimalError&) {
    return true;
  }
}

}  // namespace

void RiskAuthority::decide(const State& state, const NettingBatchFormed& batch, const Moment& moment, Out<Events>& out) {
  if (judged(state, batch.batch)) return;
  const auto stopped = stopped_openings(state, batch);
  BatchCase asked(state, stopped ? stopped->rest : batch, moment.now);
  if (!stopped && !asked.openings().any()) return approve(asked, ApprovalScope::whole, moment, out);

  watch_limits(state, moment, out);
  if (stopped)
    for (const RiskRejected& denial : stopped->denials) out(denial);
  Denials denials(asked);
  while (asked.openings().any()) {
    const Breach breach = first_broken(asked);
    if (!breach.rule) break;
    denials.note(breach);
    deny(asked, breach);
  }
  denials.write(out);
  if (asked.openings().any()) approve(asked, ApprovalScope::whole, moment, out);
  else if (asked.asked.buy() > Quantity{} || asked.asked.sell() > Quantity{}) approve(asked, ApprovalScope::closing, moment, out);
  if (denials.counts() || stopped) watch_rejections(state, 1, moment, out);
}

void RiskAuthority::decide(const State& state, const MarkCaptured&, const Moment& moment, Out<Events>& out) {
  watch_limits(state, moment, out);
}

void RiskAuthority::decide(const State& state, const ClosingMarksRecorded&, const Moment& moment, Out<Events>& out) {
  watch_limits(state, moment, out);
}

void RiskAuthority::decide(const State& state, const PriceReached&, const Moment& moment, Out<Events>& out) {
  watch_limits(state, moment, out);
}

void RiskAuthority::decide(const State& state, const ShardStarted& started, const Moment& moment, Out<Events>& out) {
  if (state.totals.open > 0) await_day(state, moment, out);
  if (started.set_back_ns <= 0) return;
  out(AlertTriggered{Code::CLOCK_SET_BACK, Severity::info, started.node,
                     "The account's time was " + std::to_string(started.set_back_ns / ns_per_s) + " s ahead, and was set back.",
                     moment.now});
  ClockSetBack correction{started.at, started.set_back_ns};
  for (const auto& [product, risk] : state.products) correction.products.push_back(product);
  out(std::move(correction));
}

void RiskAuthority::decide(const State& state, const ClockChecked&, const Moment& moment, Out<Events>& out) {
  if (state.totals.open > 0 || state.pause) await_day(state, moment, out);
}

void RiskAuthority::decide(const State& state, const OrderRejected&, const Moment& moment, Out<Events>& out) {
  watch_rejections(state, 0, moment, out);
}

// Releases what expired without an order, and looks again when the next one will.
void RiskAuthority::decide(const State& state, const DeadlineReached& reached, const Moment& moment, Out<Events>& out) {
  if (reached.name == deadlines::day_begin) {
    watch_limits(state, moment, out);
    if (state.totals.open + state.totals.pending > 0) await_day(state, moment, out);
  }
  if (!product_of_price_check(reached.name).empty()) watch_limits(state, moment, out);
  if (reached.name != deadlines::sweep || state.sweep_at != Time{}) return;  // not ours, or a later one is set
  Time next;
  for (const auto& [id, product] : state.products)
    for (const Reservation& reservation : product.reservations) {
      if (!reservation.opens || reservation.commanded) continue;
      if (reservation.expires_at <= moment.now)
        out(ReservationReleased{reservation.batch, Code::EXPIRED, abs(reservation.buy - reservation.sell)});
      else if (next == Time{} || reservation.expires_at < next) next = reservation.expires_at;
    }
  if (next != Time{}) out(sweep_deadline(moment, next));
}

void RiskAuthority::decide(const State&, const EntityStopped& stopped, const Moment& moment, Out<Events>& out) {
  out(AlertTriggered{Code::ENTITY_STOPPED, Severity::critical, text_of(stopped.entity),
                     worded("The entity failed {} times on journal entry {} and is stopped until an operator resumes it: {}",
                            stopped.attempt, stopped.input, stopped.cause),
                     moment.now});
}

RiskState RiskAuthority::shown(State state) {
  state.keys = state.keys.counted();
  return state;
}

void RiskAuthority::decide(const State& state, const InputQuarantined& aside, const Moment& moment, Out<Events>& out) {
  static const RuleId rule(Code::INPUT_QUARANTINED);
  if (state.halts.contains(rule)) return;
  halt_for(state, rule.text(),
           worded("Journal entry {1} was quarantined for {0}, so the state of that entity may be incomplete. Entry orders are "
                  "halted.",
                  text_of(aside.entity), aside.input),
           1, moment, out);
}

// Each finding halts again, which voids a request to resume that was made without knowing it.
void RiskAuthority::decide(const State& state, const InvariantBroken& broken, const Moment& moment, Out<Events>& out) {
  halt_for(state, text_of(Code::INVARIANT_BROKEN), text_of(broken) + " Entries and payouts are held, and exits continue.", 1,
           moment, out, text_of(broken.entities.at(0)));
}

void RiskAuthority::decide(const State& state, const ChangeLimits& change, const Moment&, Out<Events>& out) {
  if (change.by.empty()) return refuse_anonymous(change.key, out);
  if (const auto name = unknown_limit_field(change))
    return deny(change.key, Code::LIMIT_INVALID, "'" + name->substr(0, 64) + "' is no limit. See tally schema ChangeLimits.",
                out);
  const RiskLimits limits = merged_limits(state.limits, change);
  const EquityLimits equity_limits = merged_equity_limits(state.equity_limits, change);
  for (const auto& wrong : {invalid_limit(limits), invalid_equity_limit(equity_limits)})
    if (wrong) return deny(change.key, Code::LIMIT_INVALID, std::string(wrong->field) + " " + wrong->why + ".", out);
  LimitsChanged changed{change.key, change.by, state.limits_version + 1, limits};
  changed.equity_limits = equity_limits;
  changed.picker_key = change.picker_key.value_or(state.picker_key);
  changed.budgets_on = state.budgets_on;
  for (const auto& [source, weight] : state.budgets) changed.budgets.push_back({source, weight});
  change_limits(state, std::move(changed), out);
}

void RiskAuthority::decide(const State& state, const ChangeBudgets& change, const Moment&, Out<Events>& out) {
  if (change.by.empty()) return refuse_anonymous(change.key, out);
  LimitsChanged changed{change.key, change.by, state.limits_version + 1, state.limits};
  changed.equity_limits = state.equity_limits;
  changed.picker_key = state.picker_key;
  changed.budgets_on = change.on.value_or(state.budgets_on);
  try {
    changed.budgets = changed_budgets(state, change);
  } catch (const std::invalid_argument& why) {
    return deny(change.key, Code::BUDGET_INVALID, std::string(why.what()) + ".", out);
  }
  change_limits(state, std::move(changed), out);
}

void RiskAuthority::decide(const State& state, const HaltTrading& halt, const Moment& moment, Out<Events>& out) {
  const Halt* standing = halt_of(state, halt.scope);
  if (standing && standing->key == halt.key) return;
  if (halt.by.empty()) return refuse_anonymous(halt.key, out);
  if (halt.scope.kind != ScopeKind::account && subscriptions_in(state, halt.scope).empty())
    return deny(halt.key, Code::SCOPE_UNKNOWN, worded("No subscription matches {}. Nothing was halted.", text_of(halt.scope)),
                out);
  if (standing) {
    deny(halt.key, Code::ALREADY_HALTED, worded("Entry orders are already halted by {}: {}", standing->by, standing->reason),
         out);
  } else {
    out(TradingHalted{halt.key, halt.by, Code::TRADING_HALTED, halt.reason, halt.scope});
    out(AlertTriggered{Code::TRADING_HALTED, Severity::warning,
                       std::string((halt.scope.kind == ScopeKind::account ? moment.self : halt.scope.name).text()),
                       std::string(halt.by.text()) + " halted new entries for " + text_of(halt.scope) + ": " + halt.reason,
                       moment.now});
  }
  cancel_openings(state, halt.key, halt.scope, out);
}

// What it opened is taken back; what it holds stays. When it runs again, so is what was wished while it did not.
void RiskAuthority::decide(const State& state, const StrategySwitched& switched, const Moment&, Out<Events>& out) {
  const bool runs_again = state.back_on == switched.strategy;
  if (!switched.running || runs_again) cancel_openings(state, switched.key, {ScopeKind::source, switched.strategy.symbol()}, out);
}

// What it asked for while it was active may still wait for its batch, which no reservation shows.
void RiskAuthority::decide(const State& state, const SubscriptionUpdated& updated, const Moment&, Out<Events>& out) {
  if (updated.terms.active || updated.version <= 1) return;
  if (state.subscribers.at(updated.subscription).investor != updated.investor) return;  // the name is taken
  out(OpeningsCancelRequested{updated.key, updated.product, {ScopeKind::subscription, updated.subscription.symbol()}});
}

void RiskAuthority::decide(const State& state, const FlattenPositions& command, const Moment&, Out<Events>& out) {
  if (!state.flatten_is_retry) cancel_openings(state, command.key, command.scope, out);
}

void RiskAuthority::decide(const State& state, const PositionsConverted& converted, const Moment& moment, Out<Events>& out) {
  if (state.totals.open > 0) await_day(state, moment, out);
  if (!state.pause) unblock_paused_entries(state, out);
  if (converted.kind != FactKind::split || converted.new_shares == converted.old_shares) return;
  if (!state.limits.position_max || !state.limits.order_quantity_max) return;
  if (unit_limits_are_moot(state, state.products.at(converted.product))) return;
  out(AlertTriggered{Code::LIMITS_NOT_SPLIT, Severity::info, std::string(converted.product.text()),
                     fill_placeholders("The product split {} for {}. The limits in shares are unchanged: positionMax is {} and "
                                       "orderQuantityMax is {}. Check that they still fit.",
                                       {std::to_string(converted.new_shares), std::to_string(converted.old_shares),
                                        state.limits.position_max->text(), state.limits.order_quantity_max->text()}),
                     moment.now});
}

void RiskAuthority::decide(const State& state, const RequestRearm& request, const Moment&, Out<Events>& out) {
  if ((state.rearm_pending && request.key == state.rearm_key) || is_known(state, request.key)) return;
  if (request.by.empty()) return refuse_anonymous(request.key, out);
  if (const char* obstacle = request.reset_peak ? obstacle_to_peak_reset(state, request) : nullptr)
    return deny(request.key, Code::PEAK_RESET_INVALID, obstacle, out);
  const bool halted =
      request.scope.kind == ScopeKind::account ? !state.halts.empty() || state.pause : halt_of(state, request.scope) != nullptr;
  if (!halted)
    return deny(request.key, Code::NOT_HALTED,
                request.scope.kind == ScopeKind::account
                    ? "The account as a whole is not halted. To resume a source, investor or subscription, specify it."
                    : worded("There is no halt specific to {}.", text_of(request.scope)),
                out);
  out(RearmRequested{request.key, request.by, state.rearm_count + 1, request.reason, request.scope, request.reset_peak});
}

void RiskAuthority::decide(const State& state, const ConfirmRearm& confirm, const Moment&, Out<Events>& out) {
  if (!confirm.key.empty() && ((!state.rearm_pending && confirm.key == state.rearm_key) || is_known(state, confirm.key))) return;
  if (confirm.by.empty()) return refuse_anonymous(confirm.key, out);
  if (!state.rearm_pending)
    return deny(confirm.key, Code::REARM_NOT_REQUESTED,
                "No resume request is pending. Run `tally risk resume` first, then confirm the request.", out);
  if (confirm.request != state.rearm_count)
    return deny(confirm.key, Code::REARM_REQUEST_DIFFERS,
                worded("The pending resume request is number {}, not {}.", state.rearm_count, confirm.request), out);
  const bool of_account = state.rearm_scope.kind == ScopeKind::account;
  if (of_account && loss_prevents_resume(state))
    return deny(confirm.key, Code::LOSS_STILL_EXCEEDED, loss_still_exceeded_reason(state), out);
  TradingRearmed rearmed{confirm.key, confirm.by, confirm.request, state.rearm_scope};
  if (state.rearm_resets_peak) rearmed.peak = equity_without_unconfirmed_gains(state);
  out(std::move(rearmed));
  if (of_account && state.halts.contains(Code::INVARIANT_BROKEN)) out(FindingsAccepted{confirm.key, confirm.by});
  if (of_account && state.halts.empty()) return unblock_paused_entries(state, out);  // it was only a pause
  cancel_openings(state, confirm.key, state.rearm_scope, out);  // wished while it was halted, and not judged
}

}  // namespace tally
