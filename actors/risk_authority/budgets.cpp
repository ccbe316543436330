// What a change of budgets comes to.
#include <boost/container/flat_set.hpp>
#include <stdexcept>

#include "actors/risk_authority/rules.hpp"
#include "actors/rules/wording.hpp"

namespace tally {

std::vector<SourceBudget> changed_budgets(const RiskState& state, const ChangeBudgets& change) {
  auto budgets = change.others_none ? decltype(state.budgets){} : state.budgets;
  boost::container::flat_set<SignalSourceId> named;
  for (const BudgetChange& one : change.budgets) {
    const std::string source(one.source.text());
    if (one.source.empty()) throw std::invalid_argument("a budget does not specify its source");
    if (!named.insert(one.source).second) throw std::invalid_argument(worded("source {} is listed twice", source));
    if (one.weight && *one.weight < Ratio{}) throw std::invalid_argument("the budget of source " + source + " is negative");
    if (one.weight) budgets.insert_or_assign(one.source, *one.weight);
    else budgets.erase(one.source);
  }
  if (budgets.size() > budgets_max)
    throw std::invalid_argument("more than " + std::to_string(budgets_max) + " sources would have a budget");
  std::vector<SourceBudget> rows;
  for (const auto& [source, weight] : budgets) rows.push_back({source, weight});
  return rows;
}

}  // namespace tally
