#include "node/account/typo_warnings.hpp"

namespace tally {

std::vector<std::string> doubts_about(const Message& command, const HeardSources& sources, const KnownInvestors& investors) {
  std::vector<std::string> doubts;
  if (const auto* add = std::get_if<AddSubscription>(&command)) {
    doubts.push_back(sources.doubt(add->source));
    doubts.push_back(investors.doubt(add->investor));
  }
  if (const auto* group = std::get_if<AddGroup>(&command)) {
    doubts.push_back(sources.doubt(group->source));
    doubts.push_back(investors.doubt(group->investor));
  }
  if (const auto* deposit = std::get_if<AnnounceDeposit>(&command)) doubts.push_back(investors.doubt(deposit->investor));
  if (const auto* fees = std::get_if<SetFeeTerms>(&command); fees && !fees->terms.empty()) {
    doubts.push_back(investors.doubt(fees->terms.front().recipient));
    if (const InvestorId payer = fees->terms.front().investor; !payer.empty()) doubts.push_back(investors.doubt(payer));
  }
  if (const auto* budgets = std::get_if<ChangeBudgets>(&command))
    for (const BudgetChange& budget : budgets->budgets)
      if (budget.weight) doubts.push_back(sources.doubt(budget.source));
  if (const auto* deposit = std::get_if<DepositFunds>(&command)) doubts.push_back(investors.doubt(deposit->investor));
  if (const auto* withdrawal = std::get_if<WithdrawFunds>(&command)) doubts.push_back(investors.doubt(withdrawal->investor));
  std::erase(doubts, "");
  return doubts;
}

}  // namespace tally
