// The steps of `tally init`: it asks its questions, checks the broker, and creates the account completely or not at all.
#pragma once

#include "app/commands/command_line.hpp"
#include "app/setup/account_plan.hpp"
#include "app/setup/alert_setup.hpp"
#include "app/setup/backup_question.hpp"
#include "app/setup/protection_setup.hpp"

namespace tally {

// Answers given as command-line options. An empty field is prompted for, or gets its default.
struct SetupAnswers {
  std::string account = "main";
  std::string broker{}, money{}, investor{}, deposit{}, capital{}, risk{}, opening_balances{}, slots{};
  std::vector<std::string> products{}, strategies{}, settings{};
  std::optional<std::filesystem::path> keys{};
  bool yes = false;
  bool no_console = false;
  AlertAnswers alerts{};
  ProtectionAnswers protection{};
  bool fractional = false;
  std::string plan_file{};
  BackupAnswers backup{};
  bool reinvest = false;
};

struct CreatedAccount {
  AccountPlan plan{};
  FirstSubscriptions subscriptions{};
  std::string plan_summary{};
  bool has_opening_balances = false;
};

// Questions and progress go to standard error.
CreatedAccount set_up_account(const CommandLine& line, const SetupAnswers& answers);

}  // namespace tally
