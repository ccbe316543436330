// Measures how much of the risk limits and of each signal source's budget is in use.
#include "node/views/risk_usage.hpp"

#include <algorithm>

#include "actors/risk_authority/balances.hpp"
#include "actors/risk_authority/exposure.hpp"
#include "actors/risk_authority/risk_authority.hpp"
#include "node/views/statement_sums.hpp"

namespace tally {

RiskState risk_at_marks(RiskState state, const AccountBooks& books) {
  for (const auto& [product, mark] : books.marks)
    if (const auto known = state.products.find(product); known != state.products.end() && known->second.mark_at <= mark.at)
      RiskAuthority::evolve(state, mark);
  for (const auto& [currency, rate] : books.rates) risk_balances::set_rate(state, currency, rate.price, rate.at);
  return state;
}

RiskUsage risk_usage(RiskState state) {
  RiskUsage usage;
  usage.equity = equity(state);
  usage.gross_exposure = gross_notional(state);
  usage.drawdown = money_ratio(std::max(drawdown(state), Money{}), state.peak).value_or(Ratio{});
  usage.daily_loss = std::max(daily_loss(state), Money{});
  usage.gross_limit = gross_limit(state);
  usage.order_limit = order_limit(state);
  usage.daily_loss_limit = daily_loss_limit(state);
  usage.budgets_on = state.budgets_on;

  state.budgets_on = true;  // the authority keeps totals by source only while a rule needs them
  recount_sources(state);
  for (const auto& [source, weight] : state.budgets) state.sources.try_emplace(source);
  for (const auto& [source, totals] : state.sources) {
    const auto weight = state.budgets.find(source);
    if (weight == state.budgets.end() && totals.exposed == Money{} && totals.open + totals.pending == 0) continue;
    SourceExposure& row = usage.sources.emplace_back();
    row.source = source;
    row.open_positions = static_cast<std::uint32_t>(totals.open);
    row.pending_positions = static_cast<std::uint32_t>(totals.pending);
    row.exposure = totals.exposed;
    if (weight != state.budgets.end()) row.weight = weight->second;
    row.budget = budget_of(state, source);
    if (row.budget) row.remaining = std::max(*row.budget - exposed_of(state, source), Money{});
  }
  return usage;
}

}  // namespace tally
