// The use of the risk limits and of each source's budget, measured with the risk authority's own functions.
#pragma once

#include "actors/risk_authority/state.hpp"
#include "node/views/account_books.hpp"

namespace tally {

struct SourceExposure {
  SignalSourceId source;
  std::uint32_t open_positions = 0;
  std::uint32_t pending_positions = 0;
  Money exposure;  // from its net positions. With budgets, it includes approved entries
  std::optional<Ratio> weight;
  std::optional<Money> budget;
  std::optional<Money> remaining;
};
BOOST_DESCRIBE_STRUCT(SourceExposure, (), (source, open_positions, pending_positions, exposure, weight, budget, remaining))

struct RiskUsage {
  Money equity;
  Money gross_exposure;  // a written option counts by its potential cost
  Ratio drawdown;        // as a fraction of peak equity. This and `daily_loss` are never negative
  Money daily_loss;
  bool budgets_on = false;
  std::vector<SourceExposure> sources;  // the sources with a budget, a position or an approved order
  std::optional<Money> gross_limit{};   // this and the next two are the effective limits, in money
  std::optional<Money> order_limit{};
  std::optional<Money> daily_loss_limit{};
};
BOOST_DESCRIBE_STRUCT(RiskUsage, (),
                      (equity, gross_exposure, drawdown, daily_loss, budgets_on, sources, gross_limit, order_limit,
                       daily_loss_limit))

// The state at the newer prices and exchange rates of `books`.
RiskState risk_at_marks(RiskState state, const AccountBooks& books);
RiskUsage risk_usage(RiskState state);

}  // namespace tally
