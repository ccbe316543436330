// Scripted investor activity for `tally drill rehearse --life`: a guest copies an investor's subscriptions, deposits more, pays
// fees and leaves. Each command is scheduled at one of the bar close times in `closes`, a given number of eighths into the run.
#include "app/drill/rehearsal_life.hpp"

#include "app/exit_code.hpp"

namespace tally::drill {

std::vector<std::pair<Time, Message>> scripted_investor_commands(const backtest::Config& config,
                                                                 const std::vector<Time>& closes) {
  if (closes.empty() || (config.subscriptions.empty() && config.groups.empty()))
    throw CommandFailed(exit_usage,
                        "--life needs a subscription, and two bars in a row without a trade. Choose a longer period.");
  const InvestorId guest("rehearsal-guest"), manager("rehearsal-manager");
  const InvestorId copied_investor =
      config.subscriptions.empty() ? config.groups.front().investor : config.subscriptions.front().investor;
  const OperatorId by("rehearsal");
  std::vector<std::pair<Time, Message>> commands;
  const auto add = [&](std::size_t eighths, auto command) {
    command.key = IdempotencyKey("life-" + std::to_string(commands.size() + 1));
    commands.emplace_back(closes[closes.size() * eighths / 8], std::move(command));
  };
  std::vector<AddSubscription> subscriptions;
  for (AddSubscription copy : config.subscriptions) {
    if (std::exchange(copy.investor, guest) != copied_investor || copy.capital == Money{}) continue;
    copy.subscription = SubscriptionId("rehearsal-guest-" + std::to_string(subscriptions.size() + 1));
    subscriptions.push_back(copy);
  }
  std::vector<AddGroup> groups;
  for (AddGroup copy : config.groups) {
    if (std::exchange(copy.investor, guest) != copied_investor || copy.capital == Money{}) continue;
    copy.group = GroupId("rehearsal-group-" + std::to_string(groups.size() + 1));
    groups.push_back(std::move(copy));
  }

  Money deposit = Money::whole(1);
  add(0, DepositFunds{{}, manager, deposit});  // a recipient of fees must be an investor
  for (const AddSubscription& one : subscriptions) deposit += one.capital;
  for (const AddGroup& one : groups) deposit += one.capital;
  add(0, DepositFunds{{}, guest, deposit});  // each deposit has time to arrive before it is invested
  for (const AddSubscription& one : subscriptions) add(1, one);
  for (const AddGroup& one : groups) add(1, one);

  add(2, DepositFunds{{}, guest, deposit});
  for (const AddSubscription& one : subscriptions) add(3, AllotCapital{{}, guest, one.subscription, one.capital});
  for (const AddGroup& one : groups) add(3, ChangeGroup{{}, one.group, guest, one.capital});

  const auto fees = [&](Ratio management) {
    SetFeeTerms set{{}, by, config.profile.fees};
    set.terms.push_back({FactKind::management_fee, management, manager, guest});
    set.terms.push_back({FactKind::performance_fee, Ratio::parse("0.2"), manager, guest});
    return set;
  };
  add(3, fees(Ratio::parse("0.02")));  // set after the allotments, because accrued fees reduce what can be allotted
  add(6, ChargeFees{{}, by, guest});
  // Stop the management fee: a backtest books the last fill at its bar's close, and would charge for one more day.
  add(6, fees({}));
  add(7, CloseInvestor{{}, by, guest});
  return commands;
}

}  // namespace tally::drill
