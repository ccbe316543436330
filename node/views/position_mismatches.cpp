// Finds the subscriptions whose position differs from their signal source's direction, and explains why. `state.heard` is the
// last signal that a subscription received, and unwanted() means that its position is due to be closed.
#include "node/views/position_mismatches.hpp"

#include <algorithm>
#include <boost/json.hpp>

#include "actors/investor/investor.hpp"
#include "actors/rules/entry_obstacles.hpp"
#include "actors/rules/given_back.hpp"
#include "actors/risk_authority/rules.hpp"
#include "actors/subscription/completed_lot.hpp"
#include "actors/subscription/rules.hpp"
#include "actors/rules/payments/unattended_withdrawals.hpp"
#include "actors/treasury/treasury.hpp"
#include "messages/codes.hpp"
#include "messages/json_codec.hpp"
#include "node/views/former_investors.hpp"

namespace tally {
namespace {

// Describes the cause of an exit that no signal triggered. It uses the exit's idempotency key, which is kept until the next
// signal. State::missed is not reliable here, because a halt may overwrite it.
std::string cause_of_forced_exit(const Subscription::State& state) {
  const IdempotencyKey& key = state.heard->key;
  if (wishes::is_stopped_out(state)) return "its protective stop at " + state.stop->stopped->level.text() + " was triggered";
  if (is_loss_limit_withdrawal(key)) return "its loss limit was reached";
  if (key.text().starts_with(close_out_key_prefix)) return "equity fell below the close-out level";
  if (state.missed && state.missed->rule == Code::INVESTOR_CLOSED) return state.missed->reason;
  return "a manual exit was requested";
}

std::string reason_for_missed_entry(const Subscription::State& state, SubscriptionId subscription) {
  const auto& [rule, reason, intent] = *state.missed;
  if (rule == Code::OPENINGS_STOPPED && state.heard && state.heard->by_operator) return cause_of_forced_exit(state);
  if (!reason.empty()) return reason;
  const bool denied_by_risk = std::ranges::count(opening_rules(), rule.text(), &OpeningRule::id) > 0;
  return std::string(denied_by_risk            ? "a risk check denied the entry"
                     : is_partial_entry(state) ? "the rest was not filled"
                                               : "the entry was not filled") +
         ". See `tally trace " + text_of(IntentId{subscription, intent}) + '`';
}

// Whether an entry was requested after the missed one. That entry must have succeeded, because a failure would have replaced
// `missed`.
bool has_entered_since(const Subscription::State& state, const Subscription::MissedEntry& missed) {
  return missed.intent != 0 && state.intent && state.intent->number > missed.intent && state.intent->open != Quantity{};
}

void explain_mismatch(const Subscription::State& state, PositionMismatch& row) {
  using enum MismatchStatus;
  const auto set = [&](MismatchStatus status, RuleId rule, std::string_view reason) {
    row.status = status;
    row.rule = rule;
    row.reason = reason;
  };
  if (state.pending) {
    row.expires_at = state.heard->expires_at;
    const EntryObstacle* obstacle = temporary_obstacle(state.pending->obstacle);
    return set(pending, state.pending->obstacle, obstacle ? obstacle->text : "");
  }
  if (outstanding(state) != Quantity{}) return set(working, Code::ORDER_OPEN, "its order is not filled yet");
  if (unwanted(state) && state.flat_retries > 0)
    return set(working, Code::EXIT_UNFILLED,
               state.failures.contains(rules::forced_flat_unfilled) ? "its exit waits for the market to open"
                                                                    : "its exit was not filled and is retried");
  if (unwanted(state) && wishes::awaits_lot_sale(state))
    return set(working, Code::EXIT_UNFILLED, "its position has become a whole lot, which is sold after a minute");
  if (state.slot && state.slot->status == SlotStatus::requested)
    return set(pending, Code::SLOT_AWAITED, "it waits for a slot in its group");
  if (state.stage != Subscription::Stage::none) return set(pending, Code::EXIT_OPEN, temporary_obstacle(Code::EXIT_OPEN)->text);
  if (state.ended) return set(missed, Code::PRODUCT_ENDED, "the product has expired or was delisted");
  if (awaits_purchase(state))
    return set(pending, resize_obstacle(state), "its new money waits, because " + cause_of_rule(resize_obstacle(state)));
  if (is_purchase_too_small(state) && state.costs.purchase_min > Money{})
    return set(pending, resize_refusal(state), "its new money waits until it buys a lot and justifies the minimum commission");
  if (has_refused_purchase(state))
    return set(missed, resize_refusal(state), "its new money was not invested, because " + cause_of_rule(resize_refusal(state)));
  // A fee in kind ends every filled purchase, so it explains no missing position.
  if (state.missed && state.missed->rule != given_back::kept_as_fee && !has_entered_since(state, *state.missed))
    return set(missed, state.missed->rule, reason_for_missed_entry(state, row.subscription));
  if (is_partial_entry(state) && state.heard->funded_size != Quantity{})
    return set(missed, Code::INSUFFICIENT_FUNDS, "the broker rejected a larger order for insufficient funds");
  if (!state.terms.active) return set(missed, Code::INACTIVE, "the subscription is inactive");
  if (!state.heard || state.heard->direction != row.source_direction)
    return set(missed, Code::JOINED_LATE,
               state.source == holding_source() ? "its capital has not been invested"
                                                : "it began to follow the source after the source had entered");
  set(missed, Code::POSITION_CHANGED, "a late fill, a correction or a corporate action changed the position");
}

std::optional<PositionMismatch> mismatch_of(SubscriptionId subscription, const Subscription::State& state,
                                            const SourceDirections& sources) {
  const auto [product, direction] = sources.of(state);
  const bool reduces = outstanding(state) != Quantity{} && state.intent->open == Quantity{};
  if (!state.heard && direction.value == 0 && !reduces) return std::nullopt;  // such as delivered shares, which follow no source
  const bool remainder = abs(state.position) < state.lot;
  const bool lacks_purchase = direction.value != 0 && (awaits_purchase(state) || has_refused_purchase(state));
  const bool unfinished =
      lacks_purchase || state.pending || is_partial_entry(state) || (!remainder && (reduces || unwanted(state)));
  if (!unfinished && (sign(held(state)) == direction.value || (remainder && direction.value == 0))) return std::nullopt;
  if (!unfinished && is_flat_holding(state) && (!state.terms.active || equity(state, state.price) <= Money{}))
    return std::nullopt;  // its source never exits, so an unused part would be listed for ever
  PositionMismatch row{subscription, state.investor, state.source, product, direction, state.position};
  explain_mismatch(state, row);
  if (is_partial_entry(state)) {
    row.entry_size = state.entry_size;
    row.reason.insert(0, "it holds " + abs(state.position).text() + " of " + state.entry_size.text() + ", and ");
  }
  return row;
}

}  // namespace

PositionReason position_reason(SubscriptionId subscription, const Subscription::State& state, const SourceDirections& sources) {
  const bool is_flat = held(state) == Quantity{};
  const std::optional<PositionMismatch> mismatch = mismatch_of(subscription, state, sources);
  const bool exit_is_retried = mismatch && mismatch->rule == Code::EXIT_UNFILLED && !wishes::awaits_lot_sale(state);
  const bool is_held = state.source == holding_source();
  if (state.heard && state.heard->by_operator) {
    if (is_flat)
      return {"There is no position, because " + cause_of_forced_exit(state) +
              (is_held && state.terms.active ? ". It is bought again only by a rebalance or a late entry" : "")};
    if (mismatch && mismatch->status == MismatchStatus::working)
      return {"The position is being closed, because " + cause_of_forced_exit(state), exit_is_retried};
  }
  if (is_flat && !state.terms.active) return {"There is no position, and the subscription is inactive"};
  if (is_held && !mismatch) return {is_flat ? "There is no position until money is invested in it" : ""};
  if (!state.heard && !mismatch) return {is_flat ? "There is no position until the next entry signal" : ""};
  const auto [product, direction] = sources.of(state);
  const std::string signal = "The latest signal of " + std::string(state.source.text()) + " is " +
                             (direction.value > 0   ? "long"
                              : direction.value < 0 ? "short"
                                                    : "flat");
  if (!mismatch) return {signal};
  const bool is_missed =
      mismatch->status == MismatchStatus::missed && mismatch->rule != Code::JOINED_LATE && !state.entry_accepted;
  return {(is_held ? "The held position is not at its target" : signal + ". This subscription differs") +
              (mismatch->reason.empty() ? "" : ", because " + mismatch->reason),
          is_missed || exit_is_retried};
}

bool awaits_purchase(const Subscription::State& state) {
  if (!is_resizing(state) || !(is_purchase(state.resize->kind) || state.resize->buys_afterwards) || unwanted(state)) return false;
  const bool is_entering = state.pending || outstanding(state) != Quantity{} || state.stage != Subscription::Stage::none;
  return !is_entering || state.resize->phase != Subscription::ResizePhase::waiting;
}

RuleId resize_obstacle(const Subscription::State& state) {
  if (state.pending) return state.pending->obstacle;
  if (outstanding(state) != Quantity{}) return Code::ORDER_OPEN;
  if (state.slot && state.slot->status == SlotStatus::requested) return Code::SLOT_AWAITED;
  return state.resize->obstacle.empty() ? Code::QUOTE_MISSING : state.resize->obstacle;
}

bool has_refused_purchase(const Subscription::State& state) {
  return !resize_refusal(state).empty() && is_purchase(state.resize->kind) && state.terms.active && !state.ended;
}

bool is_purchase_too_small(const Subscription::State& state) {
  const RuleId rule = resize_refusal(state);
  return has_refused_purchase(state) && (rule == Code::BELOW_MIN_LOT || given_back::is_dust(rule));
}

bool is_flat_holding(const Subscription::State& state) {
  return state.source == holding_source() && (held(state) == Quantity{} || abs(state.position) < state.lot);
}

std::vector<PositionMismatch> position_mismatches(ShardReading& reading, bool include_broker_text) {
  const SourceDirections sources(reading);
  const TreasuryState* treasury = nullptr;
  reading.for_each<Treasury>([&](Symbol, const TreasuryState& state) { treasury = &state; });
  std::vector<PositionMismatch> rows;
  reading.for_each<Subscription>([&](Symbol name, const Subscription::State& state) {
    auto row = mismatch_of(SubscriptionId(name), state, sources);
    if (!row) return;
    const bool has_nothing_to_sell =
        (state.position == Quantity{} || abs(state.position) < state.lot) && outstanding(state) == Quantity{};
    if (has_nothing_to_sell && treasury && is_former_investor(*treasury, state.investor)) return;
    if (!state.terms.active && held(state) == Quantity{} && outstanding(state) == Quantity{})  // its investor may have left it
      if (const auto& link = reading.state<Investor>(state.investor.symbol()).holdings.at(SubscriptionId(name)).plan;
          link && link->retired)
        return;
    rows.push_back(*std::move(row));
    if (include_broker_text && !state.rejection.empty() && outstanding(state) == Quantity{})
      rows.back().reason += ". The last order was rejected: " + state.rejection;
  });
  return rows;
}

std::optional<PositionMismatch> missed_reversal(const Subscription::State& state, PositionMismatch row) {
  if (!has_missed_reversal(state)) return std::nullopt;
  row.status = MismatchStatus::missed;
  row.rule = state.missed->rule;
  row.reason = reason_for_missed_entry(state, row.subscription);
  return row;
}

boost::json::object mismatches_json(const std::vector<PositionMismatch>& mismatches) {
  return {{"mismatches", state_json(mismatches)}};
}

}  // namespace tally
