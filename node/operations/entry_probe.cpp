// A health check for whether the risk limits leave room for any new position. It runs the pre-trade rules on the smallest
// possible order of each followed signal source and product.
#include "node/operations/entry_probe.hpp"

#include <algorithm>

#include "actors/risk_authority/risk_authority.hpp"
#include "actors/risk_authority/rules.hpp"
#include "actors/subscription/subscription.hpp"
#include "messages/codes.hpp"
#include "node/storage/shard_reading.hpp"

namespace tally {
namespace {

struct ProbeDenial {
  std::string_view rule{};
  std::string reason{};
};

// Returns a reason that blocks every entry regardless of prices, or null.
const char* obstacle_to_all_entries(const RiskState& risk, const FollowedSources& followed) {
  const RiskLimits& limits = risk.limits;
  if (limits.position_max == Quantity{} || limits.order_quantity_max == Quantity{} || limits.order_notional_max == Money{} ||
      limits.gross_notional_max == Money{} || limits.leverage_max == Ratio{} || limits.open_positions_max == 0 ||
      risk.equity_limits.order_notional_fraction_max == Ratio{} || risk.equity_limits.gross_notional_fraction_max == Ratio{})
    return "a risk limit is zero";
  if (followed.followers.empty()) return nullptr;
  const auto has_budget = [&](const auto& follower) { return budget_of(risk, follower.first.first).value_or(Money{}) > Money{}; };
  if (risk.budgets_on && std::ranges::none_of(followed.followers, has_budget)) return "no followed source has a budget";
  // Unallotted cash counts, because a group allots its capital only at an entry.
  return equity(risk) < Money{} ? "the account's equity is negative" : nullptr;
}

std::optional<ProbeDenial> first_probe_denial(const BatchCase& entry) {
  for (const OpeningRule& rule : opening_rules()) {
    // Other rules are covered by separate status checks, or depend on the time of the entry.
    if (const RefusalKind kind = row_of_code(rule.id).refusal.kind; kind != RefusalKind::limit && kind != RefusalKind::terms)
      continue;
    if ((rule.broken(entry) & entry.openings()).any()) return ProbeDenial{rule.id, rule.reason(entry)};
    for (const SourceCase& source : entry.sources)
      if (rule.reason_of && (rule.broken_by(entry, source) & entry.openings()).any())
        return ProbeDenial{rule.id, rule.reason_of(entry, source)};
  }
  return std::nullopt;
}

// The journal has no current price of a product that nobody holds, so `risk` takes it from the market.
std::optional<ProbeDenial> probe_smallest_entry(RiskState& risk, const MarketView& market, const Subscription::State& follower) {
  if (risk.switched_off.contains(follower.source))
    return ProbeDenial{text_of(Code::STRATEGY_OFF), "Strategy " + std::string(follower.source.text()) + " is switched off."};
  try {
    const ProductRisk& product = change_product(risk, follower.product, [&](ProductRisk& priced) {
      if (is_open(priced)) return;
      if (const auto mark = market.mark(follower.product)) priced.mark = mark->price;
      if (const auto rate = market.rate(follower.product)) priced.rate = rate->price;
    });
    const Quantity size = std::max(follower.lot, product.least);
    const bool sells = product.position < Quantity{} && risk.limits.allow_short;
    NettingBatchFormed batch;
    batch.batch.product = follower.product;
    batch.rows.push_back({{}, follower.investor, follower.source, {}, sells ? -size : size});
    return first_probe_denial(BatchCase(risk, batch, {}));
  } catch (const DecimalError&) {
    return ProbeDenial{text_of(Code::MEASURE_OVERFLOW), "The exposure is too large to compute."};
  }
}

// Whether only a higher limit would lift the denial, as opposed to an exit, a deposit or switching a strategy on.
bool needs_higher_limit(const ProbeDenial& denial, const RiskState& risk) {
  if (denial.rule == Code::STRATEGY_OFF || denial.rule == Code::LEVERAGE_EXCEEDED) return false;
  if (denial.rule == Code::ORDER_NOTIONAL_EXCEEDED && order_limit(risk) != risk.limits.order_notional_max) return false;
  if (denial.rule == Code::GROSS_NOTIONAL_EXCEEDED && gross_limit(risk) != risk.limits.gross_notional_max) return false;
  return denial.rule == Code::ORDER_QUANTITY_EXCEEDED || denial.rule == Code::ORDER_NOTIONAL_EXCEEDED ||
         risk.totals.open + risk.totals.pending == 0;
}

bool is_exposure_above_limit(const AccountCondition& condition) {
  return std::ranges::any_of(condition.alert_causes, [](const AlertCause& cause) {
    return cause.rule == Code::GROSS_NOTIONAL_EXCEEDED || cause.rule == Code::LEVERAGE_EXCEEDED;
  });
}

}  // namespace

void add_entry_capacity_problems(ShardReading& reading, Symbol account, const MarketView& market, AccountCondition& condition) {
  RiskState risk = reading.state<RiskAuthority>(account);
  if (const char* obstacle = obstacle_to_all_entries(risk, condition.followed))
    return condition.problems.push_back(
        problem_of(Code::ENTRIES_DENIED, std::string("Every entry is denied, because ") + obstacle + '.'));
  if (condition.followed.followers.empty() || !missing_limits(limits_at_equity(risk.limits, risk.equity_limits)).empty()) return;

  bool awaits_entry = false;
  reading.for_each<Subscription>([&](Symbol, const Subscription::State& state) {
    if (state.investor.empty() || !state.terms.active || state.ended) return;
    if (state.slot)
      risk.idle = {};  // a group allots its capital only at an entry, and is full by design
    else if (state.position == Quantity{} && outstanding(state) == Quantity{})
      awaits_entry = true;
  });
  std::vector<ProbeDenial> denials;
  for (const auto& [followed, subscription] : condition.followed.followers) {
    auto denial = probe_smallest_entry(risk, market, reading.state<Subscription>(subscription.symbol()));
    if (!denial) return;
    denials.push_back(*std::move(denial));
  }

  const std::string text = "Even the smallest entry is denied. " + denials.front().reason;
  const auto is_off = [](const ProbeDenial& denial) { return denial.rule == Code::STRATEGY_OFF; };
  if (std::ranges::all_of(denials, [&](const ProbeDenial& denial) { return needs_higher_limit(denial, risk); }))
    condition.problems.push_back(problem_of(Code::ENTRIES_DENIED, text));
  else if (std::ranges::all_of(denials, is_off))
    condition.tasks.push_back(
        problem_of(Code::STRATEGIES_OFF, "Every followed strategy is switched off, so no position is opened.", "",
                   offer("To trade again", ActionKind::SWITCH_ON, condition.followed.followers.begin()->first.first)));
  else if (awaits_entry || is_exposure_above_limit(condition))  // otherwise the account is just fully invested
    condition.tasks.push_back(
        problem_of(Code::NO_ENTRY_POSSIBLE, text, "",
                   "Wait for an exit, allot more capital, or raise the limit." + in_terminal(" See `tally risk set --help`.")));
}

}  // namespace tally
