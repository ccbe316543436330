#include "node/operations/operator_tasks.hpp"

#include <algorithm>

#include "actors/reconciliation/open_transfers.hpp"
#include "actors/transfers/transfers.hpp"
#include "actors/treasury/cash_proof.hpp"
#include "actors/treasury/leavers.hpp"
#include "actors/treasury/reserves.hpp"
#include "actors/treasury/solvency.hpp"
#include "actors/treasury/treasury.hpp"
#include "market/calendar/zone.hpp"
#include "messages/codes.hpp"
#include "messages/money_text.hpp"
#include "node/core/alert_causes.hpp"
#include "node/core/first_and_last_line.hpp"
#include "node/storage/users/pending_changes.hpp"

namespace tally {
namespace {

class TaskList {
 public:
  void add(HealthProblem task) {
    auto& [count, last] = codes_[task.code];
    if (++count > rows_per_code_max) return void(++tasks_[last].more);
    last = tasks_.size();
    tasks_.push_back(std::move(task));
  }

  void add(ProblemCode code, std::string_view subject, std::string text, std::string remedy) {
    add(problem_of(code, std::move(text), std::string(subject), std::move(remedy)));
  }

  void append_to(std::vector<HealthProblem>& tasks) const {
    for (HealthProblem task : tasks_) {
      if (task.more > 0) task.text += " (and " + std::to_string(task.more) + " more)";
      tasks.push_back(std::move(task));
    }
  }

 private:
  std::vector<HealthProblem> tasks_;
  std::map<std::string, std::pair<std::size_t, std::size_t>> codes_;  // the number of tasks, and the index of the last listed one
};

// An unconfirmed transfer may hide a wrong booking, so it is a warning while the balance leaves cash in doubt.
void add_transfer_task(const Transfer& transfer, bool is_cash_in_doubt, TaskList& tasks) {
  const std::string number = std::to_string(transfer.number), name = "Transfer " + number + ", " + transfer_text(transfer);
  if (transfer.awaits_approval())
    tasks.add(Code::APPROVAL_PENDING, number, name + ", waits for a second operator.",
              "Run `tally transfer approve " + number + "` or `tally transfer reject " + number + "`.");
  else if (transfer.status == TransferStatus::collected)
    tasks.add(Code::MONEY_TO_SEND, number, name + ", has not been sent yet.",
              "Order the payment at your broker, and run `tally transfer sent " + number + "`.");
  else if (transfer.status != TransferStatus::approved)
    tasks.add(problem_of(
        Code::TRANSFER_OPEN, is_cash_in_doubt ? Severity::warning : Severity::info, name + ", is not confirmed yet.", number,
        "When the broker shows it, run `tally transfer confirm " + number + "`." +
            (transfer.kind == TransferKind::deposit ? " If you have already recorded this deposit, cancel the transfer instead."
                                                    : "")));
}

void add_payout_task(const std::string& investor, RuleId hold, TaskList& tasks) {
  tasks.add(Code::WITHDRAWAL_WAITING, investor, "A withdrawal of " + investor + " is held: " + std::string(hold.text()) + '.',
            hold == payout_rule::reconciliation_pending ? "When the broker is reachable, run `tally reconcile`."
                                                        : "`tally alert list --all` shows the reason and how to release it.");
}

void add_shortfall_task(const std::string& investor, Money shortfall, Money unit, TaskList& tasks) {
  const auto parts = whole_units(shortfall, unit);
  const Money amount = parts.whole == shortfall && shortfall > Money{} ? shortfall : parts.whole + unit;
  tasks.add(Code::NEGATIVE_EQUITY, investor, "The equity of " + investor + " is below zero.",
            "Collect the shortfall, and record it with `tally investor deposit " + investor + ' ' + amount.text() +
                "`. If it cannot be collected, see `tally investor write-off --help`.");
}

void add_reserve_task(const std::string& investor, const std::string& text, TaskList& tasks) {
  tasks.add(Code::RESERVE_HELD, investor, text,
            "Book the broker's next posting. If none will come, run `tally investor release-reserve " + investor + "`.");
}

// A share of an uncovered reserve moves with the others' equity. A smaller payout waits for it, or each price would cause one.
void add_leaver_tasks(const TreasuryState& treasury, const std::vector<InvestorSolvency>& solvency, TaskList& tasks) {
  if (treasury.leavers.empty()) return;
  const auto shown = [&](Money amount) { return money_text(amount, treasury.minimum_unit) + ' ' + treasury.currency; };
  const InvestorAmounts uncovered = uncovered_reserves(treasury, {});
  Money total;
  for (const auto& [debtor, amount] : uncovered) total += amount;
  const bool may_pay = missing_cash(treasury) == Money{};
  bool delays_leaver = false;
  for (const auto& [investor, closed] : treasury.leavers) {
    if (!closed || treasury.payouts.contains(investor)) continue;
    const InvestorIndex index = treasury.account_index.at(investor);
    const InvestorSolvency& own = solvency[index];
    const std::string name(investor.text());
    const Money share = std::min(total, own.held_back() - own.shortfall_share - own.reserve - own.unconfirmed);
    delays_leaver = delays_leaver || share > Money{};
    if (const Money amount = payable_to_leaver(treasury, index, own.held_back()); amount > share && may_pay)
      tasks.add(Code::LEAVER_TO_PAY, name, name + " is closed, and " + shown(amount) + " can now be paid out.",
                "Run `tally investor close " + name + "`.");
    else if (own.reserve > Money{} && uncovered.contains(investor))
      delays_leaver = true;
    else if (own.reserve > Money{})
      add_reserve_task(name, name + " is closed, and " + shown(own.reserve) + " is reserved for borrow fees and interest.",
                       tasks);
  }
  if (!delays_leaver) return;
  for (const auto& [debtor, amount] : uncovered) {
    const std::string name(debtor.text());
    add_reserve_task(name,
                     "A closed investor's payout waits for the reserve for " + name + "'s borrow fees and interest, of which " +
                         shown(amount) + " is held back from the other investors.",
                     tasks);
  }
}

// Only the operator knows whose money it is, if there are several investors and it concerns no product.
std::string cash_drift_remedy(const TreasuryState& treasury, std::uint64_t number, ProductId product, bool is_foreign) {
  const auto is_its_trade = [&](const auto& other) {
    return other.second.kind == DriftKind::position && other.second.product == product;
  };
  if (std::ranges::any_of(treasury.drifts, is_its_trade))
    return "Assign the product's position first, because this may be that trade's fee.";
  std::vector<InvestorId> present;
  for (const InvestorAccount& account : treasury.accounts)
    if (treasury.accounts.size() == 1 || !account.positions.empty() || !account.foreign.empty() ||
        abs(account.cash) >= treasury.minimum_unit)
      present.push_back(account.investor);
  const std::string investor(present.size() == 1 ? present.front().text() : "INVESTOR");
  const bool is_outflow = treasury.drifts.at(number).amount < Money{};
  const std::string transfer =
      std::string("Reverse a wrong booking with `tally undo`. Book ") +
      (is_outflow ? "a charge with `tally fact`, and an unrecorded withdrawal with `tally investor withdraw --date`"
                  : "income with `tally fact`, and an unrecorded deposit with `tally investor deposit`") +
      ". Otherwise ";
  if (is_foreign) return transfer + "assign it as `tally drift resolve --help` describes.";
  return transfer + "run `tally drift resolve " + std::to_string(number) +
         (!product.empty() ? " --pro-rata" : " --investor " + investor) + " --reason 'booked by the broker'`.";
}

// Empty unless a new booking or a transfer in transit may explain the drift.
std::string pending_cash_remedy(const TreasuryState& treasury, const ReconciliationState& books, std::uint64_t number) {
  const auto drift = books.drifts.find(number);
  if (drift == books.drifts.end() || reconciling::unexplained_in(drift->second) == Money{}) return "";
  if (books.request && awaited_cash_check(treasury, 0))
    return "The books have changed since this was found. Run `tally reconcile` before you book anything else.";
  const CashCheck& check = treasury.cash_check;
  if (drift->second.currency.empty() && drift->second.amount < Money{} && check.awaited > Money{} && check.missing == Money{})
    return "A recorded deposit may still be in transit. When it has arrived, run `tally reconcile`. Reverse a wrong booking "
           "with `tally undo`, and confirm any payout that has left.";
  if (const Money awaited = awaited_deposits(treasury);
      drift->second.currency.empty() && drift->second.amount < -awaited && awaited > Money{})
    return "This includes " + money_text(awaited, treasury.minimum_unit) +
           " of recorded deposits that may be in transit, so do not assign it yet. Book a charge with `tally fact`, reverse a "
           "wrong booking with `tally undo`, and run `tally reconcile`.";
  return reconciling::withdrawal_doubt(books, drift->second);
}

void add_unknown_result_task(const std::string& number, const UnassignedDrift& drift, TaskList& tasks) {
  tasks.add(Code::CASH_UNASSIGNED, number,
            "A trade without a price offset the broker's own trade in " + std::string(drift.product.text()) +
                ". Their P&L is unknown, so the possible loss is held back.",
            "Find the P&L in the broker's statement. Unless it is already in the books, book it with `tally fact charge AMOUNT "
            "--investor INVESTOR` (a gain is negative). Then run `tally drift resolve " +
                number + " --investor INVESTOR --reason booked`, which assigns the reported cash difference of " +
                drift.amount.text() + '.');
}

void add_treasury_tasks(const TreasuryState& treasury, const ReconciliationState& books, TaskList& tasks) {
  const auto solvency =
      treasury.insolvent.empty() && treasury.leavers.empty() ? std::vector<InvestorSolvency>() : solvency_of(treasury);
  add_leaver_tasks(treasury, solvency, tasks);
  for (const InvestorIndex index : treasury.insolvent)
    add_shortfall_task(std::string(treasury.accounts[index].investor.text()), solvency[index].shortfall(), treasury.minimum_unit,
                       tasks);
  if (const Money missing = missing_cash(treasury); missing > Money{})
    tasks.add(Code::CASH_MISSING, treasury.currency,
              money_text(missing, treasury.minimum_unit) + ' ' + treasury.currency +
                  " is missing at the broker, so no withdrawal is paid.",
              "Compare the broker's statement with the bookings that `tally undo` lists, confirm the transfers that have "
              "left, and run `tally reconcile`.");
  else if (const Money hidden = hidden_deficit(treasury); hidden > Money{})
    tasks.add(Code::CASH_MISSING, treasury.currency,
              "The transfers in transit do not match the broker's balance. Up to " + money_text(hidden, treasury.minimum_unit) +
                  ' ' + treasury.currency + " may be missing, and is held back from every investor.",
              "Confirm each transfer with the amount that the broker shows. Book a charge or income with `tally fact`, reverse a "
              "wrong booking with `tally undo`, and run `tally reconcile`.");
  for (const auto& [number, drift] : treasury.drifts) {
    if (drift.kind == DriftKind::position) continue;
    if (drift.quantity != Quantity{}) {
      add_unknown_result_task(std::to_string(number), drift, tasks);
      continue;
    }
    const std::string pending = pending_cash_remedy(treasury, books, number);
    tasks.add(Code::CASH_UNASSIGNED, std::to_string(number),
              "A cash difference of " + drift.amount.text() + ' ' +
                  (drift.currency.empty() ? treasury.currency : drift.currency) + " with the broker belongs to no investor yet.",
              pending.empty() ? cash_drift_remedy(treasury, number, drift.product, !drift.currency.empty()) : pending);
  }
  for (const auto& [investor, payout] : treasury.payouts)
    if (!payout.hold.empty()) add_payout_task(std::string(investor.text()), payout.hold, tasks);
}

void add_mismatch_task(const PositionMismatch& mismatch, TaskList& tasks) {
  const RefusalKind kind = row_of_code(mismatch.rule.text()).refusal.kind;
  const bool is_denied_again = kind == RefusalKind::by_design || kind == RefusalKind::terms || mismatch.rule == Code::INACTIVE;
  const std::string name(mismatch.subscription.text());
  tasks.add(Code::POSITIONS_DIFFER, name, "The position of " + name + " differs from its source: " + mismatch.reason,
            mismatch.source_direction.value == 0 || is_denied_again
                ? "See `tally subscription mismatches`."
                : "To enter late, run `tally subscription enter " + name + "`.");
}

// "2026-03", "2026-Q1" or "2026", in the form of `like`.
std::string period_label_at(Time at, const std::string& like, const Zone& zone) {
  const std::string date = zone.date(at.ns);
  if (like.find('Q') != std::string::npos)
    return date.substr(0, 5) + 'Q' + std::to_string((std::stoi(date.substr(5, 2)) + 2) / 3);
  return date.substr(0, like.size() == 4 ? 4 : 7);
}

}  // namespace

std::vector<HealthProblem> account_tasks(ShardReading& reading, Symbol account, const std::vector<PositionMismatch>& mismatches) {
  TaskList tasks;
  const TreasuryState& treasury = reading.state<Treasury>(account);
  add_treasury_tasks(treasury, reading.state<Reconciliation>(account), tasks);
  const bool is_cash_in_doubt = !treasury.proof.doubted_income.empty() || treasury.cash_check.awaited > Money{};
  for (const auto& [number, transfer] : reading.state<Transfers>(account).open)
    add_transfer_task(transfer, is_cash_in_doubt, tasks);
  for (const PositionMismatch& mismatch : mismatches) {
    const std::string_view rule = mismatch.rule.text();
    const bool has_left = mismatch.position == Quantity{} &&
                          (rule == Code::INACTIVE || rule == Code::INVESTOR_CLOSED || rule == Code::LOSS_LIMIT_REACHED ||
                           rule == Code::CLOSED_OUT || rule == Code::PROTECTIVE_STOP);
    if (mismatch.status == MismatchStatus::missed && !has_left && rule != Code::ACCEPTED) add_mismatch_task(mismatch, tasks);
  }
  std::vector<HealthProblem> rows;
  tasks.append_to(rows);
  return rows;
}

void add_alert_tasks(const AlertGroups& open, HostedHealth& health) {
  TaskList tasks;
  for (const auto& [key, group] : open.groups()) {
    const auto& [rule, subject] = key;
    if (is_cause_listed(health, rule, subject)) continue;
    // A cause without a check may still be present.
    tasks.add({.code = rule,
               .severity = is_cause_absent(health, rule, subject, group.newest.at.ns) ? "info" : "warning",
               .text = "An earlier alert about " + subject + " is not acknowledged: " + first_and_last_line(group.newest.text),
               .subject = subject,
               .since = group.newest.at.ns,
               .remedy = "When you have dealt with it, run `tally alert ack " + rule + "`.",
               .is_alert = true});
  }
  tasks.append_to(health.tasks);
}

void add_user_tasks(UserLog& users, Time now, HostedHealth& health) {
  TaskList tasks;
  try {
    for (const UserRecordPtr& change : pending_user_changes(*users.read(), now))
      tasks.add(Code::USER_APPROVAL_PENDING, change->id, "A change to users waits for a second operator: " + change->text,
                "Approve or reject it on the console's Users screen.");
  } catch (const std::runtime_error& error) {  // trading does not depend on the users
    tasks.add(Code::USERS_UNREADABLE, "", std::string("The users cannot be read: ") + error.what(),
              "Run `tally user list` on the leader.");
  }
  tasks.append_to(health.tasks);
}

void add_period_task(const std::string& last_closed, Time open_since, const std::string& time_zone, Time now,
                     HostedHealth& health) {
  if (open_since.ns < ns_per_day || now <= open_since) return;  // statements begin in 1970
  const Zone zone(time_zone.empty() ? "UTC" : time_zone);
  const std::string period = period_label_at(open_since, last_closed, zone);
  if (period == period_label_at(now, last_closed, zone)) return;
  health.tasks.push_back(problem_of(Code::PERIOD_TO_CLOSE,
                                    "The period " + period + " has ended, and its statements are provisional.", period,
                                    "Run `tally period close " + period + "`."));
}

}  // namespace tally
