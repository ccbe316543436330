// Lists the parties to each type of command. Operators may send every command. The fields `investor` and `provider` name who else
// may send it. The `named_*` lists hold the names in the command that are checked for typos.
#include "node/account/admission/command_parties.hpp"

namespace tally {
namespace {

CommandParties parties_in(const WithdrawFunds& c) { return {.investor = c.investor, .named_investors = {c.investor}}; }
CommandParties parties_in(const AnnounceDeposit& c) { return {.investor = c.investor, .named_investors = {c.investor}}; }
CommandParties parties_in(const CancelWithdrawal& c) { return {.investor = c.investor}; }
CommandParties parties_in(const CancelTransfer& c) { return {.investor = c.investor}; }
CommandParties parties_in(const ChangeSubscription& c) { return {.investor = c.investor, .subscription = c.subscription}; }
CommandParties parties_in(const ConvertCash& c) { return {.investor = c.investor, .subscription = c.subscription}; }
CommandParties parties_in(const SendSignal& c) { return {.provider = c.source}; }
CommandParties parties_in(const DepositFunds& c) { return {.named_investors = {c.investor}}; }
CommandParties parties_in(const AddSubscription& c) { return {.named_sources = {c.source}, .named_investors = {c.investor}}; }
CommandParties parties_in(const AddGroup& c) { return {.named_sources = {c.source}, .named_investors = {c.investor}}; }
CommandParties parties_in(const FollowPlan& c) { return {.named_investors = {c.investor}}; }
CommandParties parties_in(const KeepCash& c) { return {.named_investors = {c.investor}}; }

CommandParties parties_in(const RebalanceInvestors& c) {
  return c.investor.empty() ? CommandParties{} : CommandParties{.named_investors = {c.investor}};
}

CommandParties parties_in(const CollectFees& c) { return parties_in(RebalanceInvestors{{}, {}, c.investor}); }

CommandParties parties_in(const SetPlan& c) {
  CommandParties parties;
  for (const PlanPart& part : c.plan.parts)
    if (!part.is_held()) parties.named_sources.push_back(part.source);
  return parties;
}

// As with subscriptions, only operators allot capital.
CommandParties parties_in(const ChangeGroup& c) {
  return {.investor = c.capital == Money{} && c.products.empty() ? c.investor : InvestorId{}};
}

CommandParties parties_in(const SetFeeTerms& c) {
  if (c.terms.empty()) return {};
  CommandParties parties{.named_investors = {c.terms.front().recipient}};
  if (const InvestorId payer = c.terms.front().investor; !payer.empty()) parties.named_investors.push_back(payer);
  return parties;
}

CommandParties parties_in(const SetInstructions& c) {
  CommandParties parties;
  for (const StopSetting& stop : c.stops)
    if (stop.multiple != Ratio{}) parties.named_sources.push_back(stop.source);
  return parties;
}

CommandParties parties_in(const AmendBooks& c) {
  return c.investor.empty() ? parties_in(SetFeeTerms{{}, {}, c.terms}) : CommandParties{.named_investors = {c.investor}};
}

CommandParties parties_in(const ChangeBudgets& c) {
  CommandParties parties;
  for (const BudgetChange& budget : c.budgets)
    if (budget.weight) parties.named_sources.push_back(budget.source);
  return parties;
}

}  // namespace

CommandParties command_parties(const Message& command) {
  CommandParties parties;
  visit_message(
      [&]([[maybe_unused]] const auto& body) {
        if constexpr (requires { parties_in(body); }) parties = parties_in(body);
      },
      command);
  return parties;
}

}  // namespace tally
