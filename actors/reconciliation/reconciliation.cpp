// The decisions. What they record is in evolve.cpp.
#include "actors/reconciliation/reconciliation.hpp"

#include <algorithm>

#include "market/boundary/possible.hpp"
#include "actors/capital.hpp"
#include "actors/denial.hpp"
#include "actors/reconciliation/fact.hpp"
#include "actors/reconciliation/legacy_wording.hpp"
#include "actors/reconciliation/shares.hpp"

namespace tally {

namespace {

using Output = Out<Reconciliation::Events>;

std::string numbered(const char* what, std::uint64_t number) { return std::string(what) + ":" + std::to_string(number); }

void set_deadline(std::string name, std::int64_t in_ms, const Moment& moment, Output& out) {
  out(DeadlineSet{EntityRef{Reconciliation::kind, moment.self}, std::move(name), moment.now + in_ms * ns_per_ms});
}

// What was folded need not be told again, but for a while in which the venue's clock or books may lag.
Time executions_from(const ReconciliationState& state) {
  const bool known = state.overlap_ms > 0 && state.clean && state.folded_to != Time{};
  return known ? state.folded_to + -state.overlap_ms * ns_per_ms : Time{};
}

void ask(const ReconciliationState& state, std::string cause, const Moment& moment, Output& out) {
  const std::uint64_t number = state.request_count + 1;
  out(VenueStateRequested{number, std::move(cause), AccountId(moment.self), executions_from(state)});
  set_deadline(numbered("answer", number), Reconciliation::answer_wait_ms, moment, out);
}

// Who is asked already answers for this, too; who waits for the next attempt need not.
void ask_at_once(const ReconciliationState& state, std::string cause, const Moment& moment, Output& out) {
  if (!state.request || (state.rules >= 5 && !state.request->asked)) ask(state, std::move(cause), moment, out);
}

// The venue could not say, or said it while we traded: later again, or give up aloud.
void ask_later(const ReconciliationState& state, const Moment& moment, Output& out) {
  const VenueRequest& request = *state.request;
  if (request.attempt < Reconciliation::attempts_max)
    return set_deadline(numbered("retry", request.number), Reconciliation::backoff_ms << (request.attempt - 1), moment, out);
  out(AlertTriggered{RuleId("VENUE_UNREACHABLE"), Severity::critical, std::string(moment.self.text()),
                     worded(state.rules, legacy::venue_unreachable,
                            "The broker returned no complete account state in {} attempts, so its positions are unknown. "
                            "Reconcile again when the broker is reachable.",
                            request.attempt),
                     moment.now});
}

using NumberedDrift = std::pair<std::uint64_t, OpenDrift>;

const NumberedDrift* drift_of(const ReconciliationState& state, DriftKind kind, ProductId product) {
  const auto place = std::ranges::find_if(
      state.drifts, [&](const auto& drift) { return drift.second.kind == kind && drift.second.product == product; });
  return place == state.drifts.end() ? nullptr : &*place;
}

// The end of a drift that gives nobody anything.
DriftResolved ended(const NumberedDrift& drift, DriftResolution resolution, std::string reason, Time now) {
  const auto& [number, open] = drift;
  DriftResolved resolved{number, open.kind, resolution, open.product, open.difference, {}, {}, std::move(reason), 1, now, {}};
  resolved.amount = open.amount;
  resolved.currency = open.currency;
  return resolved;
}

const char* replaced(const ReconciliationState& state) {
  return worded(state.rules, legacy::drift_replaced, "The difference changed, so a new drift replaces this one.");
}

const char* explained_by_report(const ReconciliationState& state) {
  return worded(state.rules, legacy::drift_explained, "A later broker report offset the difference.");
}

const char* playbook_of(const ReconciliationState& state, DriftKind kind) {
  if (kind == DriftKind::cash) return worded(state.rules, legacy::cash_drift_playbook, "docs/operations.md#cash-drift");
  if (kind == DriftKind::position)
    return worded(state.rules, legacy::position_drift_playbook, "docs/operations.md#position-drift");
  return worded(state.rules, legacy::target_residual_playbook, "docs/operations.md#target-residual");
}

// The known details of a broker event that changes a drift.
struct DriftFact {
  Time at{};                    // the broker's timestamp; ns 0: it was found just now
  std::optional<Money> cash{};  // as DriftOrigin::cash
  ExecutionId trade{};
  Money unexplained{};
};

// The part of the account's own cash drift that only the broker's balance shows. A drift of older rules does not record it.
Money unexplained_in(const OpenDrift& drift) {
  if (drift.origin) return drift.origin->unexplained;
  return drift.product.empty() && drift.currency.empty() ? drift.amount : Money{};
}

// `open` is the drift that the new one replaces, if any.
std::optional<DriftOrigin> origin_after(const ReconciliationState& state, const NumberedDrift* open, const DriftFact& fact,
                                        Time now) {
  if (state.rules < 6) return std::nullopt;
  const Time at = fact.at == Time{} ? now : fact.at;
  DriftOrigin origin{0, at, at, fact.trade, fact.cash, fact.unexplained};
  if (!open) return origin;
  const std::optional<DriftOrigin>& before = open->second.origin;
  origin.replaces = open->first;
  origin.first_at = std::min(at, before ? before->first_at : open->second.first_seen);
  origin.cash = before && before->cash && fact.cash ? std::optional(*before->cash + *fact.cash) : std::nullopt;
  origin.unexplained += unexplained_in(open->second);
  return origin;
}

const NumberedDrift* cash_drift_of(const ReconciliationState& state, ProductId product, const std::string& currency) {
  const auto place = std::ranges::find_if(state.drifts, [&](const auto& drift) {
    return drift.second.kind == DriftKind::cash && drift.second.product == product && drift.second.currency == currency;
  });
  return place == state.drifts.end() ? nullptr : &*place;
}

// A trade that no book has. A price of zero is one that the broker did not report.
DriftFact trade_fact(const ReconciliationState& state, ProductId product, Quantity quantity, Price price, Time at) {
  const auto position = state.positions.find(product);
  const std::int64_t multiplier = position == state.positions.end() ? 1 : position->second.multiplier;
  const auto paid = [&] { return notional(price, quantity, multiplier); };
  return {at, price == Price{} || boundary::beyond_measure(paid) ? std::nullopt : std::optional(-paid())};
}

// A trade's fee. If it is in a currency that has no price here, it is taken to be at most 1 % of the trade.
DriftFact fee_fact(const ReconciliationState& state, const ReportMismatched& report) {
  const auto position = state.positions.find(report.product);
  const Money most = position == state.positions.end() ? Money{} : Money::from_units(position->second.last_fill.units() / 100);
  const bool estimated = !report.currency.empty() && report.currency != state.currency && most > Money{};
  return {report.at, estimated ? std::optional(-most) : std::nullopt, report.execution};
}

// Makes the open drift of a product, where there is one, say `difference` from now on.
struct Restatement {
  DriftKind kind;
  ProductId product;
  Quantity difference;
  Quantity expected;
  Quantity reported;
  DriftResolution gone;     // why there is none any more
  const char* gone_reason;
  std::string cause{};  // what brought it, where that is known
  DriftFact fact{};
};

// True where a new drift was reported. `numbered_up` counts those of this decision.
bool restate(const ReconciliationState& state, const Restatement& to, std::uint64_t& numbered_up, Time now, Output& out) {
  const NumberedDrift* open = drift_of(state, to.kind, to.product);
  if ((open ? open->second.difference : Quantity{}) == to.difference) return false;
  const bool none = to.difference == Quantity{};
  if (open)
    out(none ? ended(*open, to.gone, to.gone_reason, now) : ended(*open, DriftResolution::superseded, replaced(state), now));
  if (none) return false;
  DriftDetected drift{state.drift_count + ++numbered_up, to.kind, to.product, to.expected, to.reported, to.difference,
                      playbook_of(state, to.kind),       now};
  if (state.rules >= 2) drift.cause = to.cause;
  if (to.kind == DriftKind::position) drift.origin = origin_after(state, open, to.fact, now);
  out(std::move(drift));
  return true;
}

// ---- what the provider did and nobody here owns: the account's own line, at once ----
void take_quantity(const ReconciliationState& state, ProductId product, Quantity quantity, const std::string& cause,
                   const DriftFact& fact, std::uint64_t& numbered_up, Time now, Output& out) {
  if (quantity == Quantity{} || product.empty()) return;
  const NumberedDrift* open = drift_of(state, DriftKind::position, product);
  const auto position = state.positions.find(product);
  const Quantity ours = position == state.positions.end() ? Quantity{} : position->second.ours;
  const Quantity difference = (open ? open->second.difference : Quantity{}) + quantity;
  restate(state,
          {DriftKind::position, product, difference, ours, ours + difference, DriftResolution::explained_by_fills,
           explained_by_report(state), cause, fact},
          numbered_up, now, out);
}

// `currency` empty: the account's.
void take_cash(const ReconciliationState& state, ProductId product, Money amount, const std::string& currency,
               const std::string& cause, const DriftFact& fact, std::uint64_t& numbered_up, Time now, Output& out) {
  if (amount == Money{} || state.rules < 2) return;  // older rules have no word for it
  const NumberedDrift* open = cash_drift_of(state, product, currency);
  const Money sum = amount + (open ? open->second.amount : Money{});
  if (open)
    out(sum == Money{} ? ended(*open, DriftResolution::explained_by_fills, explained_by_report(state), now)
                       : ended(*open, DriftResolution::superseded, replaced(state), now));
  if (sum == Money{}) return;
  DriftDetected drift{
      state.drift_count + ++numbered_up, DriftKind::cash, product, {}, {}, {}, playbook_of(state, DriftKind::cash), now};
  drift.amount = sum;
  drift.currency = currency;
  drift.cause = cause;
  drift.origin = origin_after(state, open, fact, now);
  out(std::move(drift));
}

// One report of the broker that no book has: a trade, a cash movement, or both.
struct UnbookedReport {
  ProductId product;
  Quantity quantity;
  DriftFact trade;
  Money amount;
  std::string currency;  // of the amount; empty: the account's
  DriftFact movement;
  std::string cause;
};

// If the trade takes the position drift back to zero, the profit or loss of the round trip remains as a cash drift.
void take_report(const ReconciliationState& state, const UnbookedReport& report, Time now, Output& out) {
  const NumberedDrift* open = drift_of(state, DriftKind::position, report.product);
  const bool closes = open && open->second.difference == -report.quantity;
  const bool priced = closes && open->second.origin && open->second.origin->cash && report.trade.cash;
  const Money result = priced ? *open->second.origin->cash + *report.trade.cash : Money{};
  std::uint64_t numbered_up = 0;
  take_quantity(state, report.product, report.quantity, report.cause, report.trade, numbered_up, now, out);
  if (!report.currency.empty() || result == Money{})
    take_cash(state, report.product, report.amount, report.currency, report.cause, report.movement, numbered_up, now, out);
  if (result != Money{})
    take_cash(state, report.product, result + (report.currency.empty() ? report.amount : Money{}), {}, report.cause,
              {open->second.origin->first_at}, numbered_up, now, out);
}

void restate_residual(const ReconciliationState& state, ProductId product, DriftResolution gone, const char* gone_reason,
                      const Moment& moment, Output& out) {
  Quantity residual;
  for (const auto& [id, order] : state.orders)
    if (order.product == product) residual += order.residual;
  const auto position = state.positions.find(product);
  const Quantity confirmed = position == state.positions.end() ? Quantity{} : position->second.ours;
  std::uint64_t numbered_up = 0;
  restate(state, {DriftKind::target_residual, product, residual, confirmed + residual, confirmed, gone, gone_reason}, numbered_up,
          moment.now, out);
}

// A difference that is not the one already known.
bool differs_anew(const ReconciliationState& state, ProductId product, const ComparedPosition& position) {
  const NumberedDrift* open = drift_of(state, DriftKind::position, product);
  return position.reported - position.ours != (open ? open->second.difference : Quantity{});
}

bool disturbed(const ReconciliationState& state) {
  return std::ranges::any_of(state.positions, [&](const auto& line) {
    return line.second.moved && differs_anew(state, line.first, line.second);
  });
}

// A request never outlives a start, so its cause is always in the wording of the current rules.
const char* once_more(const ReconciliationState& state) {
  return worded(state.rules, legacy::repeated_request, "reports arrived during the last reconciliation");
}

// Something was told in part since the venue was asked: its picture may be older. Once: who tells the same again before each
// answer would be asked for ever.
bool may_lack_a_part(const ReconciliationState& state) {
  const auto unnamed = state.positions.find(ProductId{});
  return state.rules >= 5 && unnamed != state.positions.end() && unnamed->second.moved &&
         state.request->cause != once_more(state);
}

bool has_moved(const ReconciliationState& state) {
  return std::ranges::any_of(state.positions, [](const auto& line) { return line.second.moved; });
}

// Where the last comparison left the balance aside, and this one cannot use it: once more, too.
bool owes_balance(const ReconciliationState& state) {
  return state.rules >= 5 && state.balance && !state.clean && has_moved(state) && state.request->cause != once_more(state);
}

bool in_doubt(const ReconciliationState& state) {
  return std::ranges::any_of(state.orders, [](const auto& order) { return order.second.in_doubt; });
}

void alert_drift(const ReconciliationState& state, ProductId product, const ComparedPosition& position, Time now, Output& out) {
  out(AlertTriggered{
      RuleId("POSITION_DRIFT"), Severity::critical, std::string(product.text()),
      worded(state.rules, legacy::position_drift_alert, "The broker reports a position of {}, but the recorded position is {}.",
             position.reported, position.ours),
      now});
}

// Moved under every attempt: nobody can say yet whether it is a drift.
void alert_unsettled(const ReconciliationState& state, ProductId product, Time now, Output& out) {
  out(AlertTriggered{RuleId("RECONCILIATION_UNSETTLED"), Severity::warning, std::string(product.text()),
                     worded(state.rules, legacy::reconciliation_unsettled,
                            "Fills kept arriving during reconciliation, so the result for this product is inconclusive."),
                     now});
}

// What is in the venue's balance and in no ledger here: paid in without a word, charged, or earned. A trade that came since the
// venue was asked leaves it for the next comparison.
std::optional<CashCheck> compare_balance(const ReconciliationState& state, std::uint64_t& numbered_up, Time now, Output& out) {
  if (!state.balance || has_moved(state)) return std::nullopt;
  Money known = state.cash;
  for (const auto& [number, drift] : state.drifts)
    if (drift.kind == DriftKind::cash && drift.currency.empty()) known += drift.amount;
  const Money found = *state.balance - known;
  take_cash(state, {}, found, {}, "the venue's balance is " + state.balance->text(), {{}, {}, {}, found}, numbered_up, now, out);
  if (state.rules < 6) return std::nullopt;

  const NumberedDrift* open = cash_drift_of(state, {}, {});
  const bool agrees = open && open->second.amount + found == Money{};
  const Money unexplained = agrees ? Money{} : found + (open ? unexplained_in(open->second) : Money{});
  CashCheck check = check_cash(state.transit, unexplained, state.minimum_unit, state.transit_ms, now);
  if (check.missing > state.transit.missing)
    out(AlertTriggered{RuleId("CASH_MISSING"), Severity::critical, state.currency,
                       "The broker's cash balance is " + recorded_money_text(check.missing) +
                           " lower than the books, after allowing for deposits in transit. No withdrawal is paid until the "
                           "difference is explained. See docs/operations.md#missing-cash",
                       now});
  return check;
}

// What a trade fetched that nobody owns is in the balance, too, and goes to its owner with the position, by the price at which that
// is given. Until then nobody can say what else the balance has.
// The part that the broker has reported is certain, and stays.
void set_balance_aside(const ReconciliationState& state, std::uint64_t& numbered_up, Time now, Output& out) {
  const NumberedDrift* drift = cash_drift_of(state, {}, {});
  if (!state.balance || !drift) return;
  if (const Money unexplained = unexplained_in(drift->second); state.rules >= 6 && unexplained != drift->second.amount)
    return take_cash(state, {}, -unexplained, {}, "cash movements that the broker reported", {{}, {}, {}, -unexplained},
                     numbered_up, now, out);
  out(ended(*drift, DriftResolution::superseded,
            worded(state.rules, legacy::balance_deferred,
                   "A position drift is open. The cash balance is reconciled after that drift is resolved."),
            now));
}

// Whether the positions agree.
bool compare(const ReconciliationState& state, const Moment& moment, Output& out) {
  std::uint64_t differences = 0;
  std::uint64_t numbered_up = 0;
  for (const auto& [product, position] : state.positions) {
    const Quantity difference = position.reported - position.ours;
    if (difference != Quantity{}) ++differences;
    if (position.moved && difference != Quantity{} && differs_anew(state, product, position)) {
      alert_unsettled(state, product, moment.now, out);
      continue;
    }
    const bool anew =
        restate(state,
                {DriftKind::position, product, difference, position.ours, position.reported, DriftResolution::explained_by_fills,
                 worded(state.rules, legacy::positions_agree, "The broker's position matches the recorded position again.")},
                numbered_up, moment.now, out);
    if (anew) alert_drift(state, product, position, moment.now, out);
  }
  const bool positions_agree = differences == 0;
  std::optional<CashCheck> cash;
  if (positions_agree || state.rules < 5) cash = compare_balance(state, numbered_up, moment.now, out);
  else set_balance_aside(state, numbered_up, moment.now, out);
  if ((cash ? cash->missing : state.transit.missing) > Money{}) ++differences;
  out(ReconciliationCompleted{state.request->number, differences == 0, differences, std::move(cash)});
  return positions_agree;
}

// What the taker of a cash drift gets, in the account's currency; the price is that of one unit of another one.
Money value_of(const OpenDrift& drift, const std::optional<Price>& price) {
  if (!price) return drift.amount;
  const Money value = scaled(abs(drift.amount), Ratio::from_units(price->units()), Ratio::whole(1), Rounding::down);
  return drift.amount < Money{} ? -value : value;
}

const char* worth_too_much(const ReconciliationState& state) {
  return worded(state.rules, legacy::drift_value_too_large,
                "At that price the value exceeds the largest supported amount. Check the price.");
}

std::string misfit_of_cash(const ReconciliationState& state, const OpenDrift& drift, const ResolveDrift& command) {
  if (command.subscription && command.investor)
    return worded(state.rules, legacy::cash_drift_two_assignees,
                  "Assign a cash drift to either a subscription or an investor, not both.");
  if (!command.subscription && !command.investor)
    return worded(state.rules, legacy::cash_drift_no_assignee,
                  "Specify the subscription or investor to assign the cash drift to.");
  if (drift.currency.empty() && command.price)
    return worded(state.rules, legacy::drift_price_not_needed, "This drift is in the account's currency. Omit the price.");
  if (!drift.currency.empty() && (!command.price || *command.price <= Price{}))
    return worded(state.rules, legacy::drift_price_missing,
                  "This drift is in {}. Specify the price of one {} in the account's currency.", drift.currency, drift.currency);
  if (state.rules >= 5 && boundary::beyond_measure([&] { return value_of(drift, command.price); })) return worth_too_much(state);
  if (command.subscription && !state.subscriptions.contains(*command.subscription))
    return "There is no subscription of that name.";
  if (!command.investor) return "";
  if (!state.investors.contains(*command.investor)) return "There is no investor of that name.";
  const Money value = value_of(drift, command.price);
  return whole_units(value, state.minimum_unit).residual == Money{}
             ? ""
             : worded(state.rules, legacy::drift_not_whole_units,
                      "{} is not a multiple of the currency's minimum unit. Assign it to a subscription, whose cash can hold "
                      "fractions of a unit.",
                      value.text());
}

// Why a drift cannot be resolved as asked; empty where it can.
std::string misfit(const ReconciliationState& state, const OpenDrift& drift, const ResolveDrift& command) {
  if (drift.kind == DriftKind::cash) return misfit_of_cash(state, drift, command);
  if (command.investor)
    return worded(state.rules, legacy::position_to_investor,
                  "Only a cash drift can be assigned to an investor. Assign a position to a subscription.");
  if (drift.kind == DriftKind::target_residual)
    return command.subscription || command.price
               ? worded(state.rules, legacy::residual_not_assignable,
                        "A target residual can only be acknowledged. Omit the subscription and the price.")
               : "";
  if (!command.subscription || !command.price || (state.rules < 5 && *command.price == Price{}))
    return worded(state.rules, legacy::position_drift_incomplete,
                  "Specify both a subscription and a price to assign a position drift.");
  const auto taker = state.subscriptions.find(*command.subscription);
  if (taker == state.subscriptions.end()) return "There is no subscription of that name.";
  const ProductId traded = state.rules >= 6 ? taker->second.current_product : taker->second.product;
  if (traded != drift.product) return "That subscription trades another product.";
  const ComparedPosition& position = state.positions.at(drift.product);
  const Quantity all = abs(position.ours) + abs(drift.difference);  // the price is that of what is held, too
  if (state.rules >= 5 && boundary::beyond_measure([&] { return notional(*command.price, all, position.multiplier); }))
    return worth_too_much(state);
  return "";
}

std::string misfit_of_several(const ReconciliationState& state, const OpenDrift& drift, const ResolveDrift& command) {
  if (std::string why = misfit_of_shares(drift, command, state.rules); !why.empty()) return why;
  for (const DriftShare& share : command.shares)
    if (const std::string why = misfit(state, state.rules >= 6 ? part_of(drift, share) : drift, part_of(command, share));
        !why.empty())
      return std::string(share.subscription.text()) + ": " + why;
  return "";
}

DriftResolved acknowledged(const NumberedDrift& drift, const ResolveDrift& command, Time now) {
  DriftResolved resolved = ended(drift, DriftResolution::acknowledged, command.reason, now);
  resolved.key = command.key;
  return resolved;
}

DriftResolved assigned(const ReconciliationState& state, const NumberedDrift& drift, const ResolveDrift& command, Time now) {
  DriftResolved resolved = ended(drift, DriftResolution::assigned, command.reason, now);
  resolved.key = command.key;
  resolved.subscription = command.subscription;
  if (state.rules >= 2)  // an older program would take an investor's name for the taker's
    resolved.investor = command.subscription ? state.subscriptions.at(*command.subscription).investor : command.investor;
  if (resolved.kind == DriftKind::cash) {
    resolved.price = command.price.value_or(Price{});
    resolved.amount = value_of(drift.second, command.price);
    return resolved;
  }
  resolved.price = *command.price;
  resolved.multiplier = state.positions.at(resolved.product).multiplier;
  return resolved;
}

// In one entry, so that nobody ever sees a share that is open.
void assign_shares(const ReconciliationState& state, const NumberedDrift& whole, const ResolveDrift& command, Time now,
                   Output& out) {
  const auto& [number, drift] = whole;
  DriftResolved shared =
      ended(whole, DriftResolution::superseded,
            worded(state.rules, legacy::drift_allocated, "Allocated to several subscriptions: {}", command.reason), now);
  shared.key = command.key;
  out(std::move(shared));
  std::uint64_t next = state.drift_count;
  Quantity ours = drift.kind == DriftKind::position ? state.positions.at(drift.product).ours : Quantity{};
  std::optional<DriftOrigin> origin;
  if (drift.origin) origin = DriftOrigin{0, drift.origin->first_at, drift.origin->last_at, {}, {}, {}};
  for (const DriftShare& share : command.shares) {
    const OpenDrift part = part_of(drift, share);
    out(DriftDetected{++next, part.kind, part.product, ours, ours + part.difference, part.difference,
                      playbook_of(state, part.kind), now, part.amount, part.currency,
                      "a share of drift " + std::to_string(number), origin});
    out(assigned(state, {next, part}, part_of(command, share), now));
    ours += part.difference;
  }
}

// If a position is assigned at another price than the broker reported, the difference still needs an owner. A broker's balance
// would show it, so this is needed only without one.
void take_price_difference(const ReconciliationState& state, const OpenDrift& drift, const ResolveDrift& command, Time now,
                           Output& out) {
  if (drift.kind != DriftKind::position || !drift.origin || !drift.origin->cash || state.balance) return;
  const std::int64_t multiplier = state.positions.at(drift.product).multiplier;
  const Money difference = *drift.origin->cash + notional(*command.price, drift.difference, multiplier);
  if (abs(difference) < state.minimum_unit) return;
  std::uint64_t numbered_up = command.shares.size();
  take_cash(state, drift.product, difference, {}, "a position was assigned at another price than the broker reported",
            {drift.origin->first_at}, numbered_up, now, out);
}

// Openings are armed by a comparison, not by a word, and the balance is compared where no position drift is open: the end of the last
// one asks for it.
bool awaits_comparison(const ReconciliationState& state, std::uint64_t resolved) {
  return !state.clean && !state.request && std::ranges::none_of(state.drifts, [&](const auto& drift) {
    return drift.first != resolved && drift.second.kind == DriftKind::position;
  });
}

}  // namespace

void Reconciliation::decide(const State& state, const AccountConfigured&, const Moment& moment, Out<Events>& out) {
  if (state.every_ms > 0 && state.schedule_at == Time{}) set_deadline("schedule", state.every_ms, moment, out);
}

void Reconciliation::decide(const State& state, const ShardStarted&, const Moment& moment, Out<Events>& out) {
  ask(state, "start", moment, out);
}

void Reconciliation::decide(const State& state, const RequestReconciliation& request, const Moment& moment, Out<Events>& out) {
  if (state.request && state.request->asked) return;  // joins it
  ask(state, request.cause, moment, out);
}

void Reconciliation::decide(const State& state, const DeadlineReached& reached, const Moment& moment, Out<Events>& out) {
  if (reached.name == "schedule") {
    if (state.every_ms <= 0 || state.schedule_at != Time{}) return;
    set_deadline("schedule", state.every_ms, moment, out);
    if (!state.request) ask(state, "schedule", moment, out);
    return;
  }
  if (reached.name == "doubt" && in_doubt(state)) {
    if (!state.request) return ask(state, "order in doubt", moment, out);
    return set_deadline("doubt", doubt_wait_ms, moment, out);  // what is asked now was asked before
  }
  if (!state.request) return;
  if (state.request->asked && reached.name == numbered("answer", state.request->number))
    return ask_later(state, moment, out);
  if (!state.request->asked && reached.name == numbered("retry", state.request->number))
    return ask(state, state.request->cause, moment, out);
}

void Reconciliation::decide(const State& state, const VenueStateFolded& report, const Moment& moment, Out<Events>& out) {
  if (!state.request || !state.request->asked || report.request != state.request->number) return;  // late: another is asked
  if (!report.complete) return ask_later(state, moment, out);
  if (disturbed(state) && state.request->attempt < attempts_max) return ask_later(state, moment, out);
  const bool clean = compare(state, moment, out);
  if (may_lack_a_part(state) || (clean && owes_balance(state))) ask(state, once_more(state), moment, out);
}

void Reconciliation::decide(const State& state, const ResolveDrift& command, const Moment& moment, Out<Events>& out) {
  const std::uint64_t* said = state.answered.find({{}, command.key});
  if (said && *said == command.drift) return;  // a retry changes nothing
  if (said)
    return deny(command.key, "KEY_REUSED",
                worded(state.rules, legacy::drift_key_reused, "This idempotency key was already used to resolve another drift."),
                out);
  if (command.by.empty()) return deny(command.key, "OPERATOR_MISSING", "The command names no operator.", out);
  if (command.reason.empty())
    return deny(command.key, "REASON_MISSING",
                worded(state.rules, legacy::drift_reason_missing, "Specify a reason for resolving the drift."), out);
  const auto drift = state.drifts.find(command.drift);
  if (drift == state.drifts.end())
    return deny(command.key, "DRIFT_UNKNOWN",
                worded(state.rules, legacy::drift_not_open, "Drift {} is not open. It may already be resolved.", command.drift),
                out);
  if (std::string why = (is_shared(command) ? misfit_of_several : misfit)(state, drift->second, command); !why.empty())
    return deny(command.key, "RESOLUTION_REFUSED", std::move(why), out);

  if (drift->second.kind == DriftKind::target_residual) return out(acknowledged(*drift, command, moment.now));
  if (is_shared(command)) assign_shares(state, *drift, command, moment.now, out);
  else out(assigned(state, *drift, command, moment.now));
  take_price_difference(state, drift->second, command, moment.now, out);
  const bool explains_cash = state.transit.missing > Money{} && cash_drift_of(state, {}, {}) == &*drift;
  if ((drift->second.kind == DriftKind::position || explains_cash) && awaits_comparison(state, drift->first))
    ask(state, "drift assigned", moment, out);
}

void Reconciliation::decide(const State& state, const OrderCommanded& order, const Moment& moment, Out<Events>& out) {
  restate_residual(state, order.batch.product, DriftResolution::superseded,
                   worded(state.rules, legacy::residual_superseded, "A newer order replaces the unfilled quantity."), moment,
                   out);
}

void Reconciliation::decide(const State&, const OrderInDoubt&, const Moment& moment, Out<Events>& out) {
  set_deadline("doubt", doubt_wait_ms, moment, out);
}

void Reconciliation::decide(const State& state, const OrderFilled& fill, const Moment& moment, Out<Events>& out) {
  restate_residual(state, fill.batch.product, DriftResolution::explained_by_fills, "A late fill completed the order.", moment,
                   out);
}

void Reconciliation::decide(const State& state, const OrderRejected& rejected, const Moment& moment, Out<Events>& out) {
  restate_residual(state, rejected.batch.product, DriftResolution::superseded, "The order was rejected.", moment, out);
}

void Reconciliation::decide(const State& state, const OrderCanceled& canceled, const Moment& moment, Out<Events>& out) {
  restate_residual(state, canceled.batch.product, DriftResolution::superseded, "The order was closed.", moment, out);
}

// What the venue took back may have been a drift: then openings wait for a comparison that finds none. A fill is the whole lots of
// its trade: what became of the rest only the venue tells.
void Reconciliation::decide(const State& state, const FillCorrected& corrected, const Moment& moment, Out<Events>& out) {
  if (corrected.rows.empty()) {  // nobody had it: it is real, and was never taken back
    const DriftFact trade = trade_fact(state, corrected.product, corrected.quantity, corrected.was, {});
    return take_report(state, {corrected.product, corrected.quantity, trade, corrected.fee, {}, {}, corrected.reason}, moment.now,
                       out);
  }
  if (state.rules >= 5) return ask_at_once(state, "fill corrected", moment, out);
  if (!state.clean && !state.request) ask(state, "fill corrected", moment, out);
}

// An order that nobody here knows may be one that was forgotten, and what is told in part is no drift yet: the venue is asked
// what it holds.
void Reconciliation::decide(const State& state, const ReportMismatched& report, const Moment& moment, Out<Events>& out) {
  const NumberedDrift* drift = drift_of(state, DriftKind::position, report.product);
  const bool explained = drift && drift->second.difference == -report.quantity;
  // The remainder of a lot is booked with a later fill, at that fill's price: it is no round trip.
  const bool completes_lot = explained && (report.rule.text() == "NOT_WHOLE_LOTS" || report.rule.text() == "FEE_IN_KIND");
  const DriftFact trade = trade_fact(state, report.product, report.quantity, completes_lot ? Price{} : report.price, report.at);
  const std::string currency = report.currency == state.currency ? "" : report.currency;
  take_report(state, {report.product, report.quantity, trade, -report.fee, currency, fee_fact(state, report), report.reason},
              moment.now, out);
  const bool unknown = report.rule == unknown_order && !report.product.empty();
  if (unknown) ask_at_once(state, "unknown order", moment, out);
  else if (state.rules >= 5 && told_in_part(report))
    ask_at_once(state, worded(state.rules, legacy::incomplete_report, "incomplete report"), moment, out);
  else if (state.rules >= 5 && explained && awaits_comparison(state, drift->first)) ask(state, "drift explained", moment, out);
}

void Reconciliation::decide(const State& state, const VenueFactReported& fact, const Moment& moment, Out<Events>& out) {
  if (state.facts.find({{}, fact_key(fact)})) return;
  const std::string currency = fact.currency == state.currency ? "" : fact.currency;
  std::string what = fact.cause;
  if (fact.quantity != Quantity{})
    what += ": " + fact.quantity.text() + " " + std::string(fact.product.text()) + " at " + fact.price.text();
  const DriftFact trade = trade_fact(state, fact.product, fact.quantity, fact.price, fact.at);
  take_report(state, {fact.product, fact.quantity, trade, fact.amount, currency, {fact.at}, what}, moment.now, out);
  out(AlertTriggered{venue_fact, fact.quantity == Quantity{} ? Severity::info : Severity::critical,
                     std::string(fact_key(fact).text()), what, moment.now});
  // If a comparison has already shown this amount, it now counts twice until the next one.
  const NumberedDrift* balance = cash_drift_of(state, {}, {});
  const bool may_explain = state.rules >= 6 && currency.empty() && balance && unexplained_in(balance->second) != Money{};
  if (fact.quantity != Quantity{} || may_explain) ask_at_once(state, what, moment, out);
}

void Reconciliation::decide(const State& state, const PayoutHeld&, const Moment& moment, Out<Events>& out) {
  ask_at_once(state, "withdrawal", moment, out);
}

}  // namespace tally
