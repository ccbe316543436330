// Builds the status report's operator tasks, which are items that need attention but do not prevent trading.
#include "node/operations/operator_tasks.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "actors/investor/investor.hpp"
#include "actors/rules/payments/small_balance.hpp"
#include "actors/treasury/fees/price_doubt.hpp"
#include "actors/treasury/payouts/cash_doubt.hpp"
#include "actors/treasury/payouts/leavers.hpp"
#include "actors/treasury/plans/plans.hpp"
#include "actors/treasury/payouts/reserves.hpp"
#include "actors/treasury/payouts/solvency.hpp"
#include "actors/treasury/treasury.hpp"
#include "market/calendar/zone.hpp"
#include "messages/codes.hpp"
#include "messages/money_text.hpp"
#include "node/core/alert_causes.hpp"
#include "node/core/first_and_last_line.hpp"
#include "node/operations/cash_tasks.hpp"
#include "node/operations/plan_tasks.hpp"
#include "node/operations/small_savings.hpp"
#include "node/storage/users/pending_changes.hpp"

namespace tally {
namespace {

using enum ActionKind;

void add_payout_task(InvestorId investor, RuleId hold, TaskList& tasks) {
  tasks.add(Code::WITHDRAWAL_WAITING, investor.text(),
            phrase("A withdrawal of {} is held{}.", investor, either(phrase(": {}", hold), ", because " + cause_of_rule(hold))),
            hold == payout_rule::reconciliation_pending ? phrase("When the broker is reachable, {}.", suggest(RECONCILE))
            : hold == Code::CASH_NOT_AT_BROKER          ? phrase("It continues when the pending deposits have arrived{}.",
                                                                 in_terminal(phrase(" (see {})", mention(SEE_TRANSFERS))))
                                               : phrase("{} shows the reason and how to release it.", mention(SEE_ALERTS)));
}

void add_shortfall_task(InvestorId investor, Money shortfall, Money unit, bool is_small, TaskList& tasks) {
  const auto parts = whole_units(shortfall, unit);
  const Money amount = parts.whole == shortfall && shortfall > Money{} ? shortfall : parts.whole + unit;
  tasks.add(problem_of(Code::NEGATIVE_EQUITY, is_small ? Severity::info : Severity::critical,
                       phrase("The equity of {} is below zero.", investor), std::string(investor.text()),
                       phrase("Collect the shortfall, and {}{}. If it cannot be collected, {}.", in_terminal("record it with "),
                              mention(RECORD_DEPOSIT, investor, amount),
                              either("see `tally investor write-off --help`", "write it off on their page"))));
}

void add_reserve_task(InvestorId investor, const Phrase& text, TaskList& tasks) {
  tasks.add(Code::RESERVE_HELD, investor.text(), text,
            phrase("It is paid out after the broker's next posting. If none will come, {}.", suggest(RELEASE_RESERVE, investor)));
}

// Adds the tasks for investors whose accounts are closing or closed (leavers). If an investor cannot cover their own reserve for
// borrow fees and interest, a share of it is withheld from the others. That share moves with prices. A payout below it is
// therefore postponed, or else every price change would cause another payout.
void add_leaver_tasks(const TreasuryState& treasury, const std::vector<InvestorSolvency>& solvency, TaskList& tasks) {
  if (treasury.leavers.empty()) return;
  const auto amount_text = [&](Money amount) { return money_text(amount, treasury.minimum_unit) + ' ' + treasury.currency; };
  const Money minimum_amount = small_balance_limit(treasury.minimum_unit);
  InvestorAmounts uncovered = uncovered_reserves(treasury, {});
  std::erase_if(uncovered, [&](const auto& reserve) { return reserve.second < minimum_amount; });
  Money total;
  for (const auto& [debtor, amount] : uncovered) total += amount;
  const bool may_pay = !missing_cash_stops_payouts(treasury);
  bool delays_leaver = false;
  for (const auto& [investor, closed] : treasury.leavers) {
    const InvestorIndex index = treasury.account_index.at(investor);
    if (treasury.payouts.contains(investor)) continue;
    if (!closed && !treasury.accounts[index].positions.empty())
      tasks.add(Code::WITHDRAWAL_WAITING, investor.text(),
                phrase("The closing of {} waits for their positions to be sold.", investor),
                "It is paid when its sales are filled.");
    if (!closed) continue;
    const InvestorSolvency& investor_solvency = solvency[index];
    if (investor_solvency.equity < minimum_amount && !uncovered.contains(investor)) continue;
    const bool is_automatic = treasury.supplements.awaited.contains(investor);
    const std::string name(investor.text());
    if (plan_of(treasury, investor) && !is_automatic) {  // the closing had ended their plan, so they are staying after all
      if (!has_open_rebalance(treasury, investor))
        tasks.add(Code::PLAN_DIFFERS, name, phrase("{} was closed and follows a plan again, but is not invested.", investor),
                  offer("To invest their money", REBALANCE, investor));
      continue;
    }
    const Money withheld_share = std::min(total, investor_solvency.held_back() - investor_solvency.shortfall_share -
                                                     investor_solvency.reserve - investor_solvency.unconfirmed);
    delays_leaver = delays_leaver || withheld_share > Money{};
    if (const Money amount = payable_to_leaver(treasury, index, investor_solvency.held_back());
        amount > withheld_share && amount >= minimum_amount && may_pay && !is_automatic)
      tasks.add(Code::LEAVER_TO_PAY, name, phrase("{} is closed, and {} can now be paid out.", investor, amount_text(amount)),
                offer("", CLOSE_INVESTOR, investor));
    else if (investor_solvency.reserve > Money{} && uncovered.contains(investor))
      delays_leaver = true;
    else if (investor_solvency.reserve > Money{})
      add_reserve_task(investor,
                       phrase("{} is closed, and {} is reserved for borrow fees and interest.", investor,
                              amount_text(investor_solvency.reserve)),
                       tasks);
  }
  if (!delays_leaver) return;
  for (const auto& [debtor, amount] : uncovered)
    add_reserve_task(
        debtor,
        phrase("A closed investor's payout waits for the reserve for {}'s borrow fees and interest, of which {} is held "
               "back from the other investors.",
               debtor, amount_text(amount)),
        tasks);
}

void add_treasury_tasks(const TreasuryState& treasury, TaskList& tasks) {
  const auto solvency =
      treasury.insolvent.empty() && treasury.leavers.empty() ? std::vector<InvestorSolvency>() : solvency_of(treasury);
  add_leaver_tasks(treasury, solvency, tasks);
  for (const InvestorIndex index : treasury.insolvent)
    add_shortfall_task(treasury.accounts[index].investor, solvency[index].shortfall(), treasury.minimum_unit,
                       is_small_debt(treasury, index, solvency[index].shortfall()), tasks);
  for (const auto& [investor, payout] : treasury.payouts)
    if (!payout.hold.empty() && payout.hold != Code::FEES_PENDING && payout.hold != Code::MARKET_CLOSED)
      add_payout_task(investor, payout.hold, tasks);
}

// A booked split clears the jump that it explains. A jump that remains near its date therefore contradicts it.
void add_contradicted_split_tasks(const TreasuryState& treasury, Time now, TaskList& tasks) {
  constexpr std::int64_t window_ns = 7 * ns_per_day;
  for (const auto& [product, market] : treasury.markets) {
    if (market.open == 0 || !may_have_split(treasury, product, now)) continue;
    const PriceJump& jump = *market.last_jump;
    const std::uint64_t split = find_fact(treasury.facts, product, [&](const FactRecord& record) {
      return record.fact.kind == FactKind::split && record.status != FactStatus::scheduled &&
             std::abs(jump.at - record.fact.effective_at) <= window_ns;
    });
    if (split == 0) continue;
    tasks.add(problem_of(
        Code::WITHDRAWAL_WAITING, Severity::warning,
        phrase("The price of {} contradicts its split (fact {}), so its holders' equity may be wrong, and their "
               "withdrawals may be held.",
               product, split),
        "",
        phrase("If the split is a mistake, {}. Otherwise confirm the price{}.", suggest(UNDO, "fact", split, "wrong split"),
               in_terminal(phrase(" with `tally price confirm {}`", product)))));
  }
}

void add_closed_market_tasks(ShardReading& reading, TaskList& tasks) {
  reading.for_each<Investor>([&](Symbol key, const Investor::State& state) {
    if (!state.withdrawal || !state.withdrawal->awaits_open) return;
    tasks.add(Code::WITHDRAWAL_WAITING, key.text(),
              phrase("A withdrawal of {} by {} waits for the market to open.",
                     money_text(state.withdrawal->asked, state.withdrawal->minimum_unit), InvestorId(key)),
              "It is paid when its sales are filled, which in a dry run needs the approval of live trading.");
  });
}

void add_mismatch_task(const TreasuryState& treasury, const PositionMismatch& mismatch, TaskList& tasks) {
  if (mismatch.rule == Code::SHORTFALL_UNCOVERED && !treasury.instructions.uncovered.any() &&
      mismatch.source_direction.value != 0)
    return tasks.add(Code::POSITIONS_DIFFER, mismatch.subscription.text(),
                     phrase("The entry of {} was denied before an operator chose who covers a shortfall.", mismatch.subscription),
                     offer("To enter late", ENTER, mismatch.subscription));
  const RefusalKind kind = row_of_code(mismatch.rule.text()).refusal.kind;
  const bool retry_would_be_denied =
      kind == RefusalKind::by_design || kind == RefusalKind::terms || mismatch.rule == Code::INACTIVE;
  tasks.add(Code::POSITIONS_DIFFER, mismatch.subscription.text(),
            phrase("The position of {} differs from its source: {}", mismatch.subscription, mismatch.reason),
            mismatch.source_direction.value == 0 || retry_would_be_denied
                ? in_terminal(phrase("See {}.", mention(SEE_MISMATCHES)))
                : offer("To enter late", ENTER, mismatch.subscription));
}

// Whether the mismatch needs no task, because the plan waits for a signal or more money, or plan_tasks() reports it.
bool is_explained_by_plan(const TreasuryState& treasury, const PositionMismatch& mismatch, ShardReading& reading) {
  const Subscription::State& state = reading.state<Subscription>(mismatch.subscription.symbol());
  if (has_refused_purchase(state) || is_flat_holding(state) || is_saving_for_order(treasury, state, mismatch.rule)) return true;
  const InvestmentPlan* plan = plan_of(treasury, mismatch.investor);
  if (!plan || !plan->waits_for_signal || mismatch.rule != Code::JOINED_LATE) return false;
  const auto& holdings = reading.state<Investor>(mismatch.investor.symbol()).holdings;
  return holdings.contains(mismatch.subscription) && holdings.at(mismatch.subscription).plan;
}

// Returns "2026-03", "2026-Q1" or "2026", in the same format as `example`.
std::string period_label_at(Time at, const std::string& example, const Zone& zone) {
  const std::string date = zone.date(at.ns);
  if (example.find('Q') != std::string::npos)
    return date.substr(0, 5) + 'Q' + std::to_string((std::stoi(date.substr(5, 2)) + 2) / 3);
  return date.substr(0, example.size() == 4 ? 4 : 7);
}

}  // namespace

std::vector<HealthProblem> account_tasks(ShardReading& reading, Symbol account, const std::vector<PositionMismatch>& mismatches,
                                         Time now) {
  TaskList tasks;
  const TreasuryState& treasury = reading.state<Treasury>(account);
  add_treasury_tasks(treasury, tasks);
  add_contradicted_split_tasks(treasury, now, tasks);
  add_cash_tasks(reading, account, now, tasks);
  add_closed_market_tasks(reading, tasks);
  for (const PositionMismatch& mismatch : mismatches) {
    const std::string_view rule = mismatch.rule.text();
    const bool is_deliberately_flat =
        mismatch.position == Quantity{} &&
        (rule == Code::INACTIVE || rule == Code::INVESTOR_CLOSED || rule == Code::LOSS_LIMIT_REACHED ||
         rule == Code::CLOSED_OUT || rule == Code::PROTECTIVE_STOP);
    if (mismatch.status == MismatchStatus::missed && !is_deliberately_flat && rule != Code::ACCEPTED &&
        !is_explained_by_plan(treasury, mismatch, reading))
      add_mismatch_task(treasury, mismatch, tasks);
  }
  std::vector<HealthProblem> rows;
  tasks.append_to(rows);
  return rows;
}

void add_alert_tasks(const AlertGroups& open, HostedHealth& health) {
  TaskList tasks;
  for (const auto& [key, group] : open.groups()) {
    const auto& [rule, subject] = key;
    if (is_cause_listed(health, rule, subject) || is_cause_absent(health, rule, subject, group.newest.at.ns)) continue;
    // If no health check covers the alert's cause, the cause may still be present.
    const std::string cause = first_and_last_line(group.newest.text);
    HealthProblem task{.code = rule,
                       .severity = "warning",
                       .text = fmt::format("An earlier alert about {} is not acknowledged: {}", subject, cause),
                       .subject = subject,
                       .since = group.newest.at.ns,
                       .is_alert = true,
                       .plain_text = cause};
    task.set_remedy(offer("When you have dealt with it", ACKNOWLEDGE, rule));
    tasks.add(std::move(task));
  }
  tasks.append_to(health.tasks);
}

void add_reduced_withdrawal_tasks(const std::map<InvestorId, AlertTriggered>& alerts, Time now, HostedHealth& health) {
  constexpr std::int64_t listed_ns = 7 * ns_per_day;
  TaskList tasks;
  for (const auto& [investor, alert] : alerts)
    if (now - alert.at < listed_ns)
      tasks.add(Code::WITHDRAWAL_INCOMPLETE, investor.text(), alert.text, "Ask the investor whether they still want the rest.");
  tasks.append_to(health.tasks);
}

void keep_alert_causes(const AlertGroups& open, const HostedHealth& before, HostedHealth& health) {
  if (health.catch_up.step.empty() || before.checked_at == 0) return;  // after a start, a lasting problem raises its alert again
  for (const auto& [key, group] : open.groups()) {
    const auto& [rule, subject] = key;
    const std::int64_t at = group.newest.at.ns;
    const bool had_ended = at <= before.alerts_checked_through && is_cause_absent(before, rule, subject, at);
    if (!had_ended && is_cause_absent(health, rule, subject, at)) health.alert_causes.push_back({rule, subject});
  }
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
  const auto denies_closing = [](const HealthProblem& problem) { return problem.code == Code::RESTORE_INCOMPLETE; };
  if (std::ranges::any_of(health.problems, denies_closing)) return;
  const Zone zone(time_zone.empty() ? "UTC" : time_zone);
  const std::string period = period_label_at(open_since, last_closed, zone);
  if (period == period_label_at(now, last_closed, zone)) return;
  health.tasks.push_back(problem_of(Code::PERIOD_TO_CLOSE,
                                    "The period " + period + " has ended, and its statements are provisional.", period,
                                    offer("", CLOSE_PERIOD, period)));
}

}  // namespace tally
