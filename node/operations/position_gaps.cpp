// Finds position gaps, which are unintended differences between a subscription's target and actual position, and reports them as
// health problems. `state.heard` is the last signal that the subscription received.
#include "node/operations/position_gaps.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "actors/netting_book/netting_book.hpp"
#include "actors/risk_authority/risk_authority.hpp"
#include "actors/treasury/treasury.hpp"
#include "messages/codes.hpp"
#include "node/operations/small_savings.hpp"

namespace tally {
namespace {

constexpr std::int64_t gap_tolerated_ns = 300 * ns_per_s;
constexpr std::size_t gap_names_max = 3;

Quantity unfinished_exit(const Subscription::State& state) {
  if (unwanted(state)) return -state.position;
  const bool reduces = outstanding(state) != Quantity{} && state.intent->open == Quantity{};
  return reduces && state.intent->reason != IntentReason::rebalance ? outstanding(state) : Quantity{};
}

bool enters_at_market(const Subscription::State& state) { return !state.entry || state.entry->type == OrderType::market; }

// Whether a rebalance or a payout has taken everything but dust.
bool was_emptied(const Subscription::State& state) {
  const bool has_sold =
      state.intent && (state.intent->reason == IntentReason::rebalance || state.intent->reason == IntentReason::withdrawal);
  return has_sold && (held(state) == Quantity{} || abs(state.position) < state.lot) && equity(state, Price{}) < one_cent;
}

bool is_intended_gap(const Subscription::State& state, const PositionMismatch& row, const TradeAttempt& attempt) {
  const std::string_view rule = row.rule.text();
  if (!state.terms.active || !state.heard || held_flat(state) || row.source_direction.value == 0) return true;
  if (awaits_purchase(state) || is_purchase_too_small(state)) return true;  // plan_tasks.cpp reports a delay
  if (rule == Code::POSITION_CHANGED && was_emptied(state)) return true;
  if (rule == Code::OPENINGS_STOPPED) return !attempt.halted_by_limit;
  if (rule == Code::BELOW_MIN_LOT) return !is_partial_entry(state);  // for a partial entry, the broker refused the rest
  // An assigned reconciliation break is deliberate, unless it completed an unfinished exit and the source has since signalled a
  // new entry.
  if (rule == Code::DRIFT_ASSIGNED)
    return !is_partial_entry(state) && (attempt.exit_side.value != -row.source_direction.value || attempt.reduces_only);
  if (rule == Code::STALE) return state.heard->while_inactive;
  if (rule == Code::ORDER_CANCELED || rule == Code::ORDER_EXPIRED)
    return !enters_at_market(state) && state.entry->time_in_force != TimeInForce::until_cancelled;
  const RefusalKind kind = row_of_code(rule).refusal.kind;
  return attempt.dry_run || kind == RefusalKind::chosen || kind == RefusalKind::by_design;
}

Phrase gap_names(const std::vector<const PositionGap*>& group) {
  std::vector<Phrase> names;
  names.reserve(group.size());
  for (const PositionGap* gap : group) names.push_back(either(gap->row.subscription, gap->row.investor));
  return abridged(names, gap_names_max);
}

// If a limit denied the entry, a retry would be denied too, so `accept` is suggested first.
Phrase missed_entry_remedy(const PositionMismatch& row, bool is_single_subscription) {
  using enum ActionKind;
  const Phrase enter = is_single_subscription ? suggest(ENTER, row.subscription) : suggest(ENTER_ALL, row.source, row.product);
  const Phrase accept = is_single_subscription ? suggest(ACCEPT, row.subscription) : suggest(ACCEPT_ALL, row.source, row.product);
  if (const RefusalKind kind = row_of_code(row.rule.text()).refusal.kind;
      kind == RefusalKind::limit || kind == RefusalKind::terms)
    return either(phrase("To accept this, {}. Or remove the cause, and {}.", accept, enter),
                  "Accept this, or remove the cause and enter.");
  return in_terminal(phrase("To enter now, {}. To accept this, {}.", enter, accept));
}

// A spot venue sells only what the account holds, and a short subscription lowers that. A sale by hand would fail too.
Phrase uncovered_exit_remedy(ShardReading& reading, ProductId product) {
  Quantity owed;
  std::vector<std::pair<Quantity, Symbol>> shorts;
  reading.for_each<Subscription>([&](Symbol name, const Subscription::State& state) {
    if (state.product != product || state.position >= Quantity{}) return;
    owed -= state.position;
    shorts.emplace_back(state.position, name);
  });
  if (shorts.empty()) return "";
  return phrase(
      "The account holds too little, because other subscriptions are short by {} in total. To close the largest short position, "
      "{}. If it is too small for an order, buy at least {} at the broker, and assign that drift to the short subscriptions.{}",
      owed, suggest(ActionKind::FLATTEN_SUBSCRIPTION, SubscriptionId(std::ranges::min(shorts).second)), owed,
      in_terminal(" `tally subscription list` shows them."));
}

void explain_uncovered_exits(ShardReading& reading, std::vector<PositionGap>& gaps) {
  std::map<ProductId, Phrase> remedies;
  for (PositionGap& gap : gaps) {
    const ProductId product = gap.row.product;
    if (gap.exit >= Quantity{} || reading.state<Subscription>(gap.row.subscription.symbol()).allows_short) continue;
    const NettingBook::State& book = reading.state<NettingBook>(product.symbol());
    if (book.drift != Quantity{} || book.position >= -gap.exit) continue;
    if (!remedies.contains(product)) remedies[product] = uncovered_exit_remedy(reading, product);
    gap.remedy = remedies[product];
  }
}

HealthProblem gap_problem(const std::vector<const PositionGap*>& group) {
  const GapKind kind = group.front()->kind;
  const PositionMismatch& first = group.front()->row;
  const std::string subject = fmt::format("{} {}", first.source.text(), first.product.text());
  const auto text = [&](const char* trade, const char* state) {
    const Phrase source = phrase(" of {}", first.source);
    return phrase("The {}{} in {} {} for {}{}: {}", trade, first.source == holding_source() ? in_terminal(source) : source,
                  first.product, state, gap_names(group), in_terminal(phrase(" ({})", first.rule)), first.reason);
  };
  constexpr const char* overdue = "is incomplete after 5 minutes of open market";
  if (kind == GapKind::exit) return problem_of(Code::EXIT_OVERDUE, text("exit", overdue), subject, group.front()->remedy);
  if (kind == GapKind::waiting_entry) return problem_of(Code::ENTRY_DELAYED, text("entry", overdue), subject);
  HealthProblem missed = problem_of(Code::ENTRY_MISSED, text("entry", "is missing or incomplete"), subject,
                                    missed_entry_remedy(first, group.size() == 1));
  for (std::size_t i = 0; i < std::min(group.size(), subscriptions_per_problem_max); ++i)
    missed.subscriptions.emplace_back(group[i]->row.subscription.text());
  return missed;
}

}  // namespace

std::optional<PositionGap> position_gap(const Subscription::State& state, const PositionMismatch& row,
                                        const TradeAttempt& attempt, bool has_position) {
  if (state.ended) return std::nullopt;
  if (const Quantity exit = unfinished_exit(state); has_position && exit != Quantity{}) {
    const bool has_intent = attempt.exit_side.value == sign(exit);  // otherwise the entry is still being cancelled
    return PositionGap{GapKind::exit, row,
                       has_intent ? attempt.exit_since : std::max(attempt.last_intent_at, attempt.cancelled_at), exit};
  }
  const bool has_entered =
      sign(held(state)) == row.source_direction.value && !is_partial_entry(state) && !has_refused_purchase(state);
  if (has_entered || is_intended_gap(state, row, attempt)) return std::nullopt;
  if (row.status == MismatchStatus::missed) {
    PositionGap missed{GapKind::missed_entry, row, attempt.entry_since};
    if (!attempt.denial.empty()) missed.row.reason = attempt.denial;
    return missed;
  }
  Time since = enters_at_market(state) ? attempt.entry_since : attempt.last_intent_at + state.entry->patience_ms * ns_per_ms;
  if (state.stage != Subscription::Stage::none) since = state.heard->at;  // the entry has no intent yet
  return PositionGap{GapKind::waiting_entry, row, since};
}

std::vector<PositionGap> position_gaps(ShardReading& reading, Symbol account, const std::vector<PositionMismatch>& mismatches,
                                       const TradeAttempts& attempts) {
  const RiskState& risk = reading.state<RiskAuthority>(account);
  std::vector<PositionGap> gaps;
  for (const PositionMismatch& row : mismatches) {
    const Subscription::State& state = reading.state<Subscription>(row.subscription.symbol());
    if (is_saving_for_order(reading.state<Treasury>(account), state, row.rule)) continue;
    const auto product = risk.products.find(state.product);
    const bool has_position =
        abs(held(state)) >= state.lot && (product == risk.products.end() || product->second.is_position(held(state)));
    if (auto gap = position_gap(state, row, attempts.of(row.subscription), has_position)) gaps.push_back(*std::move(gap));
    if (const auto entry = has_position ? missed_reversal(state, row) : std::nullopt)
      if (auto gap = position_gap(state, *entry, attempts.of(row.subscription), false)) gaps.push_back(*std::move(gap));
  }
  explain_uncovered_exits(reading, gaps);
  std::ranges::stable_sort(gaps, {}, &PositionGap::since);
  return gaps;
}

std::vector<HealthProblem> gap_problems(const std::vector<PositionGap>& gaps,
                                        const std::function<std::int64_t(const PositionGap&)>& open_ns) {
  std::map<std::tuple<GapKind, SignalSourceId, ProductId>, std::vector<const PositionGap*>> groups;
  for (const PositionGap& gap : gaps)
    if (gap.kind == GapKind::missed_entry || open_ns(gap) >= gap_tolerated_ns)
      groups[{gap.kind, gap.row.source, gap.row.product}].push_back(&gap);
  std::vector<HealthProblem> problems;
  problems.reserve(groups.size());
  for (const auto& [key, group] : groups) problems.push_back(gap_problem(group));
  return problems;
}

}  // namespace tally
