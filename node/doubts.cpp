#include "node/doubts.hpp"

#include "messages/nearest_name.hpp"

namespace tally {
namespace {

// A new investor is none, unless the name is nearly another one's.
std::string doubt_about(InvestorId investor, const std::set<InvestorId>& investors) {
  if (investors.contains(investor)) return "";
  std::vector<std::string_view> names;
  for (const InvestorId known : investors) names.push_back(known.text());
  const std::string near = nearest_name(investor.text(), names);
  return near.empty() ? "" : "'" + std::string(investor.text()) + "' is new here; '" + near + "' was there before";
}

}  // namespace

std::vector<std::string> doubts_about(const Message& command, const HeardSources& sources,
                                      const std::set<InvestorId>& investors) {
  std::vector<std::string> doubts;
  if (const auto* add = std::get_if<AddSubscription>(&command)) doubts.push_back(sources.doubt(add->source));
  if (const auto* budgets = std::get_if<ChangeBudgets>(&command))
    for (const BudgetChange& budget : budgets->budgets)
      if (budget.weight) doubts.push_back(sources.doubt(budget.source));
  if (const auto* deposit = std::get_if<DepositFunds>(&command)) doubts.push_back(doubt_about(deposit->investor, investors));
  std::erase(doubts, "");
  return doubts;
}

}  // namespace tally
