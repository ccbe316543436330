// The state updates that start a resize of a position (a purchase with new money, or a sale for a rebalance), and record the
// outcome of its attempts.
// `state.heard` is the latest signal, works() is true while an intent (a requested trade) is open, and unwanted() is true if the
// position does not match the latest signal.
#include <algorithm>
#include <array>
#include <utility>

#include "actors/rules/entry_obstacles.hpp"
#include "actors/rules/given_back.hpp"
#include "actors/rules/lot_terms.hpp"
#include "actors/subscription/resize.hpp"

namespace tally {
namespace wishes {
namespace {

// Returns the code that prevents the purchase, or an empty code if it can be tried now.
RuleId obstacle_to_purchase(const State& state, const ResizeDue& due) {
  const auto direction = due.signal->direction.value;
  if (!state.terms.active || state.ended || state.loss_exit) return rules::inactive;
  if (is_busy(state) || state.pending || state.stage != Subscription::Stage::none) return Code::ORDER_OPEN;
  if (direction == 0 || sign(held(state)) == -direction) return Code::SOURCE_FLAT;
  if (held(state) != Quantity{} && !unwanted(state))
    return can_be_sized(state) && additional_quantity_allowed(state, *due.signal) == Quantity{} ? Code::ALREADY_ENTERED
                                                                                                : RuleId{};
  if (due.stopped || is_flat_by_choice(state)) return Code::ACCEPTED;
  return state.slot || equity(state, state.price) >= state.resize->minimum_unit ? RuleId{} : rules::vc_exhausted;
}

}  // namespace

bool is_flat_by_choice(const State& state) {
  if (state.entry_accepted || (state.heard && state.heard->by_operator)) return true;
  // After a contract roll, only `missed` shows that the subscription is deliberately flat. Its code is not checked here, because
  // a halt or a withdrawal during the exit may have overwritten it.
  if (held_flat(state) && state.missed && state.missed->intent == 0) return true;
  constexpr std::array reasons{Code::FLATTENED,      Code::PROTECTIVE_STOP, Code::ACCEPTED,
                               Code::DRIFT_ASSIGNED, Code::NO_FREE_SLOT,    Code::ORDER_RESOLVED};
  return state.missed && std::ranges::any_of(reasons, [&](Code reason) { return state.missed->rule == reason; });
}

void allow_rejoining(State& state) {
  state.missed.reset();
  state.entry_accepted = false;
  if (state.heard) state.heard->by_operator = false;
}

void see_signal_price(State& state, const SignalReceived& signal) {
  see_price(state, signal.mark, signal.mark_source, signal.mark_at);
  state.lot = signal.lot;
  state.multiplier = multiplier_of(signal);
  if (!state.currency_differs) see_rate(state, rate_or_zero(signal.rate));
}

// An open position keeps its stop ratio and its stop.
void begin_purchase(State& state, const SignalReceived& repeated) {
  const bool holds = held(state) != Quantity{};
  if (state.stop && holds && state.stop->terms) state.stop->offered.reset();
  const SignalReceived signal{state.resize->key,
                              repeated.source,
                              repeated.product,
                              repeated.direction,
                              holds && state.stop_loss_ratio ? state.stop_loss_ratio : repeated.stop_loss_ratio,
                              repeated.received_at,
                              repeated.mark,
                              repeated.mark_source,
                              repeated.mark_at,
                              repeated.lot,
                              repeated.multiplier,
                              {},
                              false,
                              repeated.contract_size,
                              repeated.rate,
                              repeated.window};
  Subscription::evolve(state, signal);
  if (!state.resize) return;  // a triggered protective stop keeps the subscription flat
  state.entry_accepted = false;
  state.resize->phase = state.stage == Subscription::Stage::none ? ResizePhase::due : ResizePhase::attempted;
}

void note_in_resize(State& state, const IntentCreated& created) {
  Subscription::Resize& resize = *state.resize;
  const bool converts = created.reason == IntentReason::conversion && created.signal == resize.key;
  if (!is_resizing(state) ||
      !(converts || created.reason == (is_growing(state) ? IntentReason::signal : IntentReason::rebalance)))
    return;
  resize.phase = ResizePhase::attempted;
  resize.obstacle = {};
  resize.converted = resize.converted || converts;
  if (converts && is_growing(state)) state.pending.reset();
  if (created.reason == IntentReason::rebalance) resize.size = abs(created.target);
}

// EntriesCancelled is also emitted when a halt ends. A resize that waited for the halt is then retried.
void note_in_resize(State& state, const EntriesCancelled& cancelled) {
  Subscription::Resize& resize = *state.resize;
  if (is_growing(state) && !works(state)) {
    resize.obstacle = cancelled.rule;
  } else if (resize.phase == ResizePhase::waiting && is_halt(resize.obstacle)) {
    resize.phase = ResizePhase::attempted;
    resize.obstacle = Code::ORDER_OPEN;
  }
}

void note_unfilled_in_resize(State& state, const IntentId& intent, const RuleId& rule, std::string_view reason,
                             OrderCause cause) {
  Subscription::Resize& resize = *state.resize;
  const bool is_latest = state.intent && state.intent->number == intent.number;
  const bool belongs_to_resize =
      is_conversion(state, intent) ? resize.converted : is_latest && (is_growing(state) || is_rebalance(*state.intent));
  if (resize.phase != ResizePhase::attempted || !resize.obstacle.empty() || !belongs_to_resize) return;
  const EntryObstacle* obstacle = temporary_obstacle(rule, reason, cause);
  resize.obstacle = obstacle ? obstacle->code : rule;
  if (cause == OrderCause::dry_run) resize.obstacle = Code::DRY_RUN;
}

// Updates the resize after a trade. A pending purchase is dropped if a later entry has already invested the new money.
void note_trade_in_resize(State& state, int side_before) {
  Subscription::Resize& resize = *state.resize;
  const bool direction_changed = sign(held(state)) != side_before;
  if (direction_changed) resize.size.reset();
  const bool has_entered =
      direction_changed && held(state) != Quantity{} && state.intent && state.intent->number > resize.intents_before;
  if (!is_resizing(state) || (has_entered && is_purchase(resize.kind) && !is_growing(state))) state.resize.reset();
}

}  // namespace wishes

void Subscription::evolve(State& state, const ResizeRequested& request, Row row) {
  using namespace wishes;
  if (request.investor != state.investor) return;
  // This subscription sold in the same rebalance.
  if (request.step == InvestmentStep::purchase && state.resize && state.resize->key == request.key) return;
  const ResizeRow& own_row = request.rows.at(row.index);
  if (own_row.kind == ResizeKind::spare) return;
  if (own_row.kind == ResizeKind::readmit) return allow_rejoining(state);
  const Money waiting_purchase_min = std::exchange(state.costs, fixed_costs_of(request.costs, state.product)).purchase_min;
  const bool was_buying = is_resizing(state) && (is_purchase(state.resize->kind) || state.resize->buys_afterwards);
  Resize& resize = state.resize.emplace({own_row.kind,
                                         ResizePhase::waiting,
                                         request.number,
                                         request.key,
                                         request.by,
                                         request.at,
                                         state.intents,
                                         own_row.capital,
                                         {},
                                         request.minimum_unit});
  if (state.heard) state.heard->uncapped_size = {};
  if (own_row.kind == ResizeKind::rejoin) allow_rejoining(state);
  if (is_purchase(own_row.kind)) {
    if (state.pending && !is_busy(state)) resize.phase = ResizePhase::attempted;  // its next attempt uses the new money
    return;
  }
  if (own_row.mark != Price{}) see_price(state, own_row.mark, "rebalance", request.at);
  if (!state.currency_differs) see_rate(state, own_row.rate);
  resize.phase = ResizePhase::due;
  const bool raises = own_row.kind == ResizeKind::raise;
  if (!raises) resize.surplus = equity(state, state.price) - own_row.capital;
  if (const auto kept = std::ranges::find(request.kept, own_row.subscription, &KeptPosition::subscription);
      kept != request.kept.end() && !(raises && works(state)))
    resize.size = kept->size;
  resize.buys_afterwards = was_buying && (raises || own_row.kind == ResizeKind::release);
  if (resize.buys_afterwards) state.costs.purchase_min = waiting_purchase_min;
  if (!was_buying || (!state.pending && !resize.buys_afterwards)) return;
  end_pending_entry(state, rules::withdrawal,
                    own_row.kind == ResizeKind::pause ? "a rebalance replaced it" : "its capital was reduced");
  state.stage = Stage::none;
  state.entry_size = {};
}

void Subscription::evolve(State& state, const ResizeDue& due) {
  using namespace wishes;
  if (due.source != state.source) return;
  if (state.resize && state.resize->phase == ResizePhase::waiting) {
    Resize& resize = *state.resize;
    const bool has_rolled = due.product != state.product, buys = is_purchase(resize.kind);
    if (!has_rolled) see_signal_price(state, *due.signal);
    resize.obstacle = has_rolled ? Code::ORDER_OPEN : buys ? obstacle_to_purchase(state, due) : RuleId{};
    if (due.stopped && !state.heard && resize.obstacle == Code::ACCEPTED)
      state.missed = MissedEntry{Code::PROTECTIVE_STOP, "a protective stop has closed the source's position"};
    if (buys && resize.obstacle.empty())
      begin_purchase(state, *due.signal);
    else
      resize.phase = resize.obstacle.empty() ? ResizePhase::due : ResizePhase::attempted;
  }
  if (state.stop) state.stop->offered.reset();
}

}  // namespace tally
