// The answers to the questions of `tally init`, and the profile and subscriptions that follow from them.
#pragma once

#include "app/backtest/config/plan_file.hpp"
#include "app/setup/broker_choice.hpp"
#include "app/setup/broker_survey.hpp"
#include "app/setup/strategy_choice.hpp"
#include "messages/message.hpp"

namespace tally {

struct AccountPlan {
  AccountId account{};
  std::optional<BrokerChoice> broker{};  // if unset, the simulated exchange with synthetic prices is used
  BrokerSurvey survey{};
  std::vector<BrokerProduct> products{};
  std::vector<ChosenStrategy> strategies{};
  InvestorId investor{};
  Money cash{};  // the account's total cash
  bool console = true;
  std::optional<PlanFile> offered{};  // from --plan. It replaces the first subscriptions

  std::string currency() const { return broker ? broker->currency() : "USD"; }
  std::int64_t bar_ns() const;  // the greatest common divisor of the strategies' bar lengths, or 0 without a strategy
};

struct FirstLimits {
  std::int64_t daily_loss_percent = 3, drawdown_percent = 20;
  std::int64_t exposure = 2;  // as a multiple of the equity
};

// Held parts stay invested through a drawdown, so the loss limits widen with their share of the invested money.
FirstLimits first_limits(const AccountPlan& plan);

// The new account's profile, as YAML. With a broker, lot and tick sizes are omitted, because the broker supplies them.
std::string first_profile_text(const AccountPlan& plan);

struct FirstSubscriptions {
  std::vector<AddSubscription> single{};
  std::vector<AddGroup> groups{};
};

// Each product of each strategy gets an equal share of `capital`. A group gets the shares of its products. Throws NameError.
FirstSubscriptions first_subscriptions(const AccountPlan& plan, Money capital);

// A CSV table of opening balances that assigns all cash and holdings at the broker to the plan's investor. Throws BadRequest if a
// holding has no price.
std::string sole_owner_table(const AccountPlan& plan);

}  // namespace tally
