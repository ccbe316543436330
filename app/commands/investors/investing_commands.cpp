// `tally investor add`, `plan`, `keep-cash` and `rebalance`. They invest by a plan (a model portfolio). Previews run on an
// AccountDryRun, which is an in-memory copy of the account.
#include <boost/algorithm/string/trim.hpp>

#include "actors/investor/first_deposit.hpp"
#include "actors/treasury/treasury.hpp"
#include "app/commands/investors/amendment_commands.hpp"
#include "app/commands/investors/fund_command.hpp"
#include "app/commands/investors/plan_commands.hpp"
#include "app/commands/investors/previewed_command.hpp"
#include "node/client/investor_ids.hpp"
#include "node/client/plan_answers.hpp"
#include "node/core/failure.hpp"

namespace tally {
namespace {

struct InvestingOptions {
  std::string name, amount, investor, plan, date, key;
  bool no_plan = false, yes = false, dry_run = false;
  std::string payer;
};

PlanId only_plan(const TreasuryState& treasury) {
  const auto& plans = treasury.plans.offered;
  if (plans.size() > 1)
    throw CommandFailed(exit_usage, "the account has several plans (see `tally plan list`). Pass --plan NAME or --no-plan.");
  return plans.empty() ? PlanId{} : plans.begin()->first;
}

// FollowPlan books its deposit with the date that was declared under its key. An invalid date is denied before that.
void declare_first_deposit(const CommandLine& line, const FollowPlan& command, const InvestingOptions& options) {
  AmendBooks deposit = dated_amendment(line, command.key, BookingKind::deposit, options.date);
  deposit.investor = command.investor;
  deposit.amount = *command.deposit;
  require_booked(up_to_date_account_copy(line).run(deposit), deposit);
  const DeclarePayment declared{key_or_fresh(""), *payment_in(deposit), PaymentOrigin::script};
  if (!options.dry_run) require_booked(open_account(line.where)->submit(declared, line.producer()), declared);
}

void run_investor_add(const CommandLine& line, const InvestingOptions& options) {
  if (options.no_plan && !options.plan.empty()) throw CommandFailed(exit_usage, "pass either --plan or --no-plan.");
  const std::string name = boost::trim_copy(options.name);
  if (normalized_person_name(name).empty())
    throw CommandFailed(exit_usage, "NAME: enter a name with at least one letter or digit.");
  const std::string id = options.investor.empty() ? derived_investor_id(name) : options.investor;
  FollowPlan command{opaque_key(key_or_fresh(options.key)),   parsed<OperatorId>(line.by, "--by"),
                     parsed<InvestorId>(id, "--id"),          parsed_if<PlanId>(options.plan, "--plan").value_or(PlanId{}),
                     parsed<Money>(options.amount, "AMOUNT"), name == id ? "" : name};
  boost::json::value preview;
  bool is_new = false;
  {
    AccountDryRun trial = up_to_date_account_copy(line);
    const TreasuryState& treasury = trial.reading().state<Treasury>(trial.account());
    if (command.plan.empty() && !options.no_plan) command.plan = only_plan(treasury);
    is_new = !is_plan_retry(trial, command.key);
    if (is_new) {
      if (const auto existing = conflicting_investor(treasury, account_books(trial.journal(), trial.account(), {}),
                                                     command.investor, options.investor.empty() ? name : ""))
        throw Denied("denied INVESTOR_EXISTS: " + investor_exists_text(*existing) + " with --id");
      settle_doubts(line, doubts_about_new_investor(treasury, command.investor));
      if (!options.payer.empty()) require_paper_payer(trial.reading(), trial.account(), options.payer, *command.deposit);
      if (!treasury.restore.active && (!command.plan.empty() || options.dry_run))
        preview = show_plan_preview(line, trial, command, false);
    }
  }
  if (is_new && !options.date.empty()) declare_first_deposit(line, command, options);
  submit_previewed(line, command, preview, options.dry_run);
  if (!options.dry_run) fund_first_deposit(line, command.key, options.payer);
}

void run_rebalance(const CommandLine& line, const InvestingOptions& options) {
  if (options.investor.empty() == options.plan.empty()) throw CommandFailed(exit_usage, "pass either an INVESTOR or --plan.");
  const RebalanceInvestors command{key_or_fresh(options.key), parsed<OperatorId>(line.by, "--by"),
                                   parsed_if<InvestorId>(options.investor, "INVESTOR").value_or(InvestorId{}),
                                   parsed_if<PlanId>(options.plan, "--plan").value_or(PlanId{})};
  preview_and_submit(line, command, command.key, {options.yes ? "" : "rebalance", options.dry_run});
}

void run_investor_plan(const CommandLine& line, const InvestingOptions& options) {
  if (options.plan.empty() != options.no_plan) throw CommandFailed(exit_usage, "pass either a PLAN or --none.");
  submit_and_print(line, FollowPlan{key_or_fresh(options.key), parsed<OperatorId>(line.by, "--by"),
                                    parsed<InvestorId>(options.investor, "INVESTOR"),
                                    parsed_if<PlanId>(options.plan, "PLAN").value_or(PlanId{})});
}

void run_keep_cash(const CommandLine& line, const InvestingOptions& options) {
  submit_and_print(line, KeepCash{key_or_fresh(options.key), parsed<OperatorId>(line.by, "--by"),
                                  parsed<InvestorId>(options.investor, "INVESTOR")});
}

}  // namespace

// A failed preview must not prevent the approval, because a dry run also holds exits.
boost::json::value confirm_waiting_trades(const CommandLine& line, bool is_confirmed) {
  const bool asks = !is_confirmed && is_person_typing();
  PlanPreview preview;
  try {
    AccountDryRun trial = up_to_date_account_copy(line);
    preview = preview_plan_command(trial, line.where, LiveModeSet{});
    if ((!preview.trades.empty() || !preview.notes.empty()) && (!line.json || asks))
      print_plan_preview(preview, trial.reading().state<Treasury>(trial.account()), line.json ? std::cerr : std::cout);
  } catch (const std::runtime_error& error) {
    std::cerr << "tally: the waiting trades cannot be previewed: " << error.what() << '\n';
    return nullptr;
  }
  if (asks && (!preview.trades.empty() || !preview.notes.empty()))
    require_typed_yes("approve live trading, and make these trades");
  return state_json(preview);
}

void add_investing_commands(Command investor_group, CommandLine& line) {
  const auto options = std::make_shared<InvestingOptions>();
  const auto add_one = [&](const char* name, auto run, const char* help) {
    Command command = add_account_command(investor_group, name, help, line);
    add_key(command, line, options->key);
    command.callback([options, run, &line] { run(line, *options); });
    return command;
  };
  Command add =
      add_one("add", run_investor_add,
              "Add an investor, and invest their first deposit by a plan. The money is invested after the broker shows it.");
  add.example("tally investor add 'Bob Lee' 20000").example("tally investor add 'Bob Lee' 20000 --plan main --dry-run");
  add.add_option("NAME", options->name, "Full name").required();
  add.add_option("AMOUNT", options->amount, "First deposit in the account's currency, e.g. 2500.50").required();
  add.add_option("--plan", options->plan, "Plan to follow (default: the account's only plan)");
  add.add_investor_option("--from", options->payer, "In a paper account, take the amount from this investor");
  add.add_flag("--no-plan", options->no_plan, "Follow no plan, and leave the deposit as free cash");
  add.add_option("--id", options->investor, "The investor's name in commands (default: derived from NAME, such as bob-lee)");
  add.add_option("--date", options->date, "The day on which the deposit arrived, such as 2026-03-01 (default: now)");
  add.add_flag("--dry-run", options->dry_run, "Show the expected trades, and change nothing");

  Command plan = add_one("plan", run_investor_plan,
                         "Set the plan for an investor's new deposits. Their present positions change only in a rebalance.");
  plan.example("tally investor plan bob-lee main").example("tally investor plan bob-lee --none");
  plan.add_option("INVESTOR", options->investor, "Investor's id or name").required();
  plan.add_option("PLAN", options->plan, "Plan name");
  plan.add_flag("--none", options->no_plan, "Leave the plan, and keep its subscriptions");

  Command keep = add_one("keep-cash", run_keep_cash,
                         "Leave an investor's uninvested deposits as free cash. This dismisses their task in `tally status`. A "
                         "rebalance by a plan still invests them.");
  keep.example("tally investor keep-cash bob-lee");
  keep.add_option("INVESTOR", options->investor, "Investor's id or name").required();

  Command rebalance =
      add_one("rebalance", run_rebalance,
              "Trade back to the plan's weights, and pay any fees that are due. It also applies the plan's edits, and invests "
              "the free cash. It shows the trades and their cost first. It moves lots between an investor's subscriptions if "
              "that saves a trade. It sells, then buys, and all investors share these orders. Without a plan, it sells only to "
              "pay fees or an overdraft, and buys with each subscription's idle cash.");
  rebalance.example("tally investor rebalance bob-lee").example("tally investor rebalance --plan main --dry-run");
  rebalance.add_option("INVESTOR", options->investor, "Investor's id or name");
  rebalance.add_option("--plan", options->plan, "Instead of INVESTOR: all investors of this plan");
  rebalance.add_flag("--yes", options->yes, "Do not ask for confirmation");
  rebalance.add_flag("--dry-run", options->dry_run, "Show the expected trades, and change nothing");
}

}  // namespace tally
