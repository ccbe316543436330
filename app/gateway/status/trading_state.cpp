// Extracts an account's halts, stopped actors and newest price time for the console's status display.
#include "app/gateway/status/trading_state.hpp"

#include "actors/risk_authority/risk_authority.hpp"
#include "actors/risk_authority/scopes.hpp"
#include "app/gateway/mirror/account_mirror.hpp"

namespace tally {

bool ActiveHalt::concerns(const Principal& who) const {
  if (scope.kind == ScopeKind::account || sees_everything(who)) return true;
  if (who.role == Role::provider) return scope.kind == ScopeKind::source && scope.name.text() == who.of;
  return investors.contains(who.of);
}

TradingState trading_state_of(AccountMirror& mirror) {
  const RiskState& risk = mirror.states().state<RiskAuthority>(mirror.account());
  TradingState state{risk.armed};  // the risk checks are armed once the account is reconciled
  for (const auto& [rule, halt] : risk.halts) state.halts.push_back({{}, std::string(halt.by.text()), halt.reason});
  for (const auto& [scope, halt] : risk.scoped_halts) {
    ActiveHalt& active = state.halts.emplace_back(ActiveHalt{scope, std::string(halt.by.text()), halt.reason});
    for (const SubscriptionId id : subscriptions_in(risk, scope))
      active.investors.emplace(risk.subscribers.at(id).investor.text());
  }
  for (const auto& [entity, waiting] : mirror.states().core().stopped) {
    ++state.stopped_actors;
    const auto subscriber = risk.subscribers.find(SubscriptionId(entity.key));
    if (entity.kind == EntityKind::investor)
      state.stopped_investors.emplace(entity.key.text());
    else if (entity.kind == EntityKind::subscription && subscriber != risk.subscribers.end())
      state.stopped_investors.emplace(subscriber->second.investor.text());
    else
      state.shared_actor_stopped = true;
  }
  for (const auto& [product, mark] : mirror.books().marks)
    if (!state.prices_at || *state.prices_at < mark.at) state.prices_at = mark.at;
  state.names = mirror.names();
  return state;
}

}  // namespace tally
