// Trading halts that are limited to a signal source, an investor or a subscription.
#include "actors/risk_authority/scopes.hpp"

#include <algorithm>
#include <array>

#include "actors/rules/wording.hpp"
#include "messages/codes.hpp"

namespace tally {

namespace {

std::string text(Symbol name) { return std::string(name.text()); }

bool in_scope(const Subscriber& subscriber, SubscriptionId id, const TradingScope& scope) {
  switch (scope.kind) {
    case ScopeKind::account:
      return true;
    case ScopeKind::source:
      return subscriber.source.symbol() == scope.name;
    case ScopeKind::investor:
      return subscriber.investor.symbol() == scope.name;
    case ScopeKind::subscription:
      return id.symbol() == scope.name;
  }
  return false;
}

struct Reason {
  RuleId rule;
  std::string text;
};

// Returns the halt that blocks the intent's entry. The result has an empty rule if the entry is allowed.
Reason stopped_by(const RiskState& state, const BatchRow& row) {
  const std::array<std::pair<Code, TradingScope>, 3> scopes{
      {{Code::SOURCE_HALTED, {ScopeKind::source, row.source.symbol()}},
       {Code::INVESTOR_HALTED, {ScopeKind::investor, row.investor.symbol()}},
       {Code::SUBSCRIPTION_HALTED, {ScopeKind::subscription, row.intent.subscription.symbol()}}}};
  for (const auto& [rule, scope] : scopes)
    if (const auto halt = state.scoped_halts.find(scope); halt != state.scoped_halts.end())
      return {rule, worded("Entry orders for {} are halted by {}: {}", text_of(scope), halt->second.by, halt->second.reason)};
  if (state.switched_off.contains(row.source))
    return {Code::STRATEGY_OFF, "Strategy " + text(row.source.symbol()) + " is switched off."};
  return {};
}

}  // namespace

std::string text_of(const TradingScope& scope) {
  if (scope.kind == ScopeKind::account) return "the account";
  return std::string(boost::describe::enum_to_string(scope.kind, "?")) + " " + text(scope.name);
}

const Halt* halt_of(const RiskState& state, const TradingScope& scope) {
  if (scope.kind == ScopeKind::account) {
    const auto halt = state.halts.find(Code::TRADING_HALTED);
    return halt == state.halts.end() ? nullptr : &halt->second;
  }
  const auto halt = state.scoped_halts.find(scope);
  return halt == state.scoped_halts.end() ? nullptr : &halt->second;
}

std::vector<SubscriptionId> subscriptions_in(const RiskState& state, const TradingScope& scope) {
  std::vector<SubscriptionId> found;
  for (const auto& [id, subscriber] : state.subscribers)
    if (in_scope(subscriber, id, scope)) found.push_back(id);
  return found;
}

// Returns the denials for the batch's halted entries, and the batch without them. Returns nullopt if no entry is halted.
std::optional<StoppedOpenings> stopped_openings(const RiskState& state, const NettingBatchFormed& batch) {
  if (state.scoped_halts.empty() && state.switched_off.empty()) return std::nullopt;
  std::optional<StoppedOpenings> stopped;
  for (std::size_t i = 0; i < batch.rows.size(); ++i) {
    const BatchRow& row = batch.rows[i];
    if (row.open == Quantity{}) continue;
    const Reason why = stopped_by(state, row);
    if (why.rule.empty()) continue;
    if (!stopped) stopped = StoppedOpenings{{}, batch};
    stopped->rest.rows[i].open = {};
    const RuleId rule(why.rule);
    auto denial = std::ranges::find(stopped->denials, rule, &RiskRejected::rule);
    if (denial == stopped->denials.end())
      denial = stopped->denials.insert(denial, RiskRejected{batch.batch, rule, why.text, {}, {}});
    else if (denial->reason.find(why.text) == std::string::npos)
      denial->reason += " " + why.text;
    denial->intents.push_back(row.intent);
  }
  return stopped;
}

}  // namespace tally
