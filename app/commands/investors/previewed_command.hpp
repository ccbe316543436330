// A command that first shows its trades on a copy of the account (node/operations/plan_preview.hpp).
#pragma once

#include "app/commands/submit.hpp"
#include "node/client/account_trial.hpp"
#include "node/operations/plan_preview.hpp"

namespace tally {

struct TreasuryState;

struct Confirmation {
  std::string action{};  // the verb phrase of the question; empty: nobody is asked
  bool dry_run = false;
  bool only_for_trades = false;
};
// Asks a person who types the command, if it would trade. A script is not asked.
Confirmation confirmation_by_person(const std::string& action, bool yes, bool dry_run);

// A retry under the same key gets neither a preview nor a question.
void preview_and_submit(const CommandLine& line, const Message& command, const IdempotencyKey& key, const Confirmation& asked);

void print_plan_preview(const PlanPreview& preview, const TreasuryState& treasury, std::ostream& out);
// Prints the preview, and returns it as JSON. If a confirmation prompt follows, the user must see the preview even with --json.
boost::json::value show_plan_preview(const CommandLine& line, AccountDryRun& trial, const Message& command, bool will_prompt);
void submit_previewed(const CommandLine& line, const Message& command, const boost::json::value& preview, bool dry_run);
bool is_plan_retry(AccountDryRun& trial, const IdempotencyKey& key);

}  // namespace tally
