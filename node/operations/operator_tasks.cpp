#include "node/operations/operator_tasks.hpp"

#include <algorithm>

#include "actors/transfers/transfers.hpp"
#include "actors/treasury/treasury.hpp"
#include "node/core/first_and_last_line.hpp"
#include "node/core/remedies.hpp"

namespace tally {
namespace {

// Alerts whose cause the status checks, although remedies.hpp does not know their rule.
constexpr std::string_view other_checked_rules[] = {
    "ORDER_UNKNOWN",   "STRATEGY_FAILED", "FORCED_FLAT_UNFILLED", "STILL_IN_DOUBT",      "ENTITY_STOPPED",
    "NEGATIVE_EQUITY", "NODE_NOT_READY",  "PROCESS_DOWN",         "CONFIRMATION_NEEDED", "SUBSCRIPTION_IDLE"};

// Keeps the first task of each code, and counts the others.
class TaskList {
 public:
  void add(const std::string& code, const char* severity, std::string_view subject, std::string text, std::string remedy) {
    if (counts_[code]++ == 0) tasks_.push_back({code, severity, std::move(text), std::string(subject), 0, std::move(remedy)});
  }

  std::vector<HealthProblem> summary() const {
    std::vector<HealthProblem> tasks = tasks_;
    for (HealthProblem& task : tasks)
      if (const std::size_t count = counts_.at(task.code); count > 1)
        task.text += " (and " + std::to_string(count - 1) + " more)";
    return tasks;
  }

 private:
  std::vector<HealthProblem> tasks_;
  std::map<std::string, std::size_t> counts_;
};

void add_transfer_task(const Transfer& transfer, TaskList& tasks) {
  const std::string number = std::to_string(transfer.number), name = "Transfer " + number + ", " + transfer_text(transfer);
  if (transfer.awaits_approval())
    tasks.add("APPROVAL_PENDING", "info", number, name + ", waits for a second operator.",
              "Run `tally transfer approve " + number + "` or `tally transfer reject " + number + "`.");
  else if (transfer.status != TransferStatus::approved)
    tasks.add("TRANSFER_OPEN", "info", number, name + ", is not confirmed yet.", "`tally transfer list` shows the next step.");
}

void add_payout_task(const std::string& investor, RuleId hold, TaskList& tasks) {
  tasks.add("WITHDRAWAL_WAITING", "info", investor, "A withdrawal of " + investor + " is held: " + std::string(hold.text()) + '.',
            "`tally alert list --all` shows the reason and how to release it.");
}

void add_shortfall_task(const std::string& investor, TaskList& tasks) {
  tasks.add("NEGATIVE_EQUITY", "critical", investor, "The equity of " + investor + " is below zero.",
            "Collect the shortfall, and record it with `tally investor deposit " + investor + " AMOUNT`.");
}

void add_treasury_tasks(const TreasuryState& treasury, TaskList& tasks) {
  for (const InvestorIndex index : treasury.insolvent)
    add_shortfall_task(std::string(treasury.accounts[index].investor.text()), tasks);
  for (const auto& [number, drift] : treasury.drifts)
    if (drift.kind != DriftKind::position)
      tasks.add("CASH_UNASSIGNED", "warning", std::to_string(number),
                "A cash difference of " + drift.amount.text() + ' ' +
                    (drift.currency.empty() ? treasury.currency : drift.currency) +
                    " with the broker belongs to no investor yet.",
                "If it is a deposit, record it once with `tally investor deposit`, and run `tally reconcile`. Otherwise see "
                "`tally drift list`.");
  for (const auto& [investor, payout] : treasury.payouts)
    if (!payout.hold.empty()) add_payout_task(std::string(investor.text()), payout.hold, tasks);
}

}  // namespace

std::vector<HealthProblem> account_tasks(ShardReading& reading, Symbol account, const MismatchCounts& mismatches) {
  TaskList tasks;
  add_treasury_tasks(reading.state<Treasury>(account), tasks);
  for (const auto& [number, transfer] : reading.state<Transfers>(account).open) add_transfer_task(transfer, tasks);
  if (mismatches.missed > 0)
    tasks.add("POSITIONS_DIFFER", "info", "",
              "Positions that differ from their source: " + std::to_string(mismatches.missed) + '.',
              "See `tally subscription mismatches`. To enter late, run `tally subscription enter NAME`.");
  return tasks.summary();
}

void add_alert_tasks(const AlertGroups& open, HostedHealth& health) {
  TaskList tasks;
  for (const auto& [key, group] : open.groups()) {
    const std::string& rule = key.first;
    const std::string code = rule == "STRATEGY_FAILED" ? "STRATEGY_PAUSED" : rule;  // that problem has the same text
    const auto lists = [&](const auto& rows) { return std::ranges::count(rows, code, &HealthProblem::code) > 0; };
    if (lists(health.problems) || lists(health.tasks)) continue;
    // If the status checks this condition itself, the alert adds nothing. Any other cause may still be present.
    const bool is_checked = !remedy_for(rule, "").empty() || std::ranges::count(other_checked_rules, rule) > 0;
    tasks.add(rule, is_checked ? "info" : "warning", key.second,
              "An earlier alert is not acknowledged: " + first_and_last_line(group.newest.text),
              "When you have dealt with it, run `tally alert ack " + rule + "`.");
  }
  for (HealthProblem& task : tasks.summary()) health.tasks.push_back(std::move(task));
}

}  // namespace tally
