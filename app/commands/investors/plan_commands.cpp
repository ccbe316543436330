// `tally plan`: creates, changes and shows investment plans (model portfolios).
#include "app/commands/investors/plan_commands.hpp"

#include <ranges>

#include "actors/rules/keys/plan_keys.hpp"
#include "actors/treasury/plans/held_currencies.hpp"
#include "actors/treasury/plans/plans.hpp"
#include "app/backtest/config/plan_file.hpp"
#include "app/commands/current_reads.hpp"
#include "app/commands/investors/plan_weights_text.hpp"
#include "app/commands/investors/previewed_command.hpp"
#include "app/commands/listing.hpp"
#include "app/commands/table_dialog.hpp"
#include "app/commands/table_options.hpp"
#include "app/commands/trading/cover_question.hpp"
#include "messages/json_codec.hpp"
#include "node/client/copied_plan.hpp"
#include "node/client/plan_sources.hpp"
#include "node/views/plan_rows.hpp"
#include "node/views/statement.hpp"

namespace tally {
namespace {

struct PlanOptions {
  std::string name, like, key;
  std::filesystem::path file;
  TableOptions format;
  bool waits = false, yaml = false;
  bool reinvest = false, never = false, yes = false, dry_run = false;
};

std::string abridged_ids(const auto& ids) {
  std::vector<std::string> names;
  names.reserve(ids.size());
  for (const auto& id : ids) names.emplace_back(id.text());
  return abridged_names(names);
}

void print_plan_table(const InvestmentPlan& plan) {
  Table table({{"SOURCE"}, {"PRODUCTS"}, {"SLOTS", true}, {"WEIGHT", true}, {"RISK", true}, {"LEVERAGE", true}});
  Ratio cash = Ratio::whole(1);
  for (const PlanPart& part : plan.parts) {
    table.row({part.is_held() ? "(held)" : std::string(part.source.text()), abridged_ids(part.products),
               part.slots > 0 ? std::to_string(part.slots) : "", part.weight.text(), part.terms.risk_fraction.text(),
               part.terms.leverage_max.text()});
    cash -= part.weight;
  }
  if (cash > Ratio{}) table.row({"(cash)", "", "", cash.text(), "", ""});
  table.print(std::cout, on_terminal());
}

void print_plan_parts(const InvestmentPlan& plan) {
  print_plan_table(plan);
  const auto held = std::ranges::count_if(plan.parts, &PlanPart::is_held);
  if (held < std::ssize(plan.parts))
    std::cout << (plan.waits_for_signal ? "New money waits for the next signal.\n" : "New money joins open positions.\n");
  if (held > 0) std::cout << "Held parts are bought without a signal.\n";
}

PlanFile plan_from_option(const CommandLine& line, const PlanOptions& options) try {
  return read_plan_file(options.file, {options.format, signal_source_test(line.where)}, ask_about_table);
} catch (const PlanWeightError& error) {
  throw CommandFailed(exit_denied, std::string("denied PLAN_INVALID: ") + error.what());
} catch (const ProfileError& error) {
  throw CommandFailed(exit_usage, error.what());
}

std::optional<bool> reinvestment_in_force(const CommandLine& line, PlanId plan) {
  const OpenedJournal opened = open_journal(line.where);
  return reinvestment_of(ShardReading(*opened.journal, opened.account).state<Treasury>(opened.account).plans, plan);
}

void submit_plan(const CommandLine& line, const PlanOptions& options, PlanAction action) {
  if (action != PlanAction::remove && options.like.empty() == options.file.empty())
    throw CommandFailed(exit_usage, "pass either --like INVESTOR or --file FILE.");
  PlanFile plan = options.file.empty() ? PlanFile{} : plan_from_option(line, options);
  if (options.reinvest) plan.reinvest = true;
  plan.name = parsed<PlanId>(options.name, "NAME");
  plan.waits_for_signal = plan.waits_for_signal || options.waits;
  SetPlan command{key_or_fresh(options.key), parsed<OperatorId>(line.by, "--by"), plan, action};
  if (!options.like.empty()) {
    AccountDryRun trial = up_to_date_account_copy(line);
    command.plan = copied_plan(trial, command, parsed<InvestorId>(options.like, "--like"),
                               options.waits ? std::optional(true) : std::nullopt);
    if (!line.json) print_plan_parts(command.plan);
  }
  if (!line.json && !options.file.empty()) {
    print_table_reading(plan.reading, std::cout);
    print_plan_table(plan);
  }
  const bool keeps_reinvestment = !plan.reinvest || reinvestment_in_force(line, plan.name) == plan.reinvest;
  submit_and_print(line, command);
  if (action != PlanAction::remove)
    ask_who_covers(line, command.plan.parts | std::views::transform(&PlanPart::source) | std::ranges::to<std::vector>());
  if (keeps_reinvestment) return;
  const ReinvestIncome setting{numbered_key("reinvest-", fingerprint_of(command.key.text())), command.by, plan.name,
                               reinvestment_for(*plan.reinvest)};
  if (line.json) return require_booked(submit_once(*open_account(line.where), setting, line.producer()).answer, setting);
  if (action == PlanAction::create || !*plan.reinvest) return submit_and_print(line, setting);
  preview_and_submit(line, setting, setting.key, confirmation_by_person("invest the idle income", false, false));
}

void reinvest_income(const CommandLine& line, const PlanOptions& options) {
  if (options.reinvest && options.never) throw CommandFailed(exit_usage, "pass either --always or --never.");
  const ReinvestIncome command{key_or_fresh(options.key), parsed<OperatorId>(line.by, "--by"),
                               parsed<PlanId>(options.name, "NAME"),
                               options.reinvest ? Reinvestment::always
                               : options.never  ? Reinvestment::never
                                                : Reinvestment::once};
  if (options.never && !options.dry_run) return submit_and_print(line, command);
  preview_and_submit(line, command, command.key, confirmation_by_person("invest", options.yes, options.dry_run));
}

NewestMarks marks_in(const AccountStatement& statement) {
  NewestMarks marks;
  for (const InvestorStatement& investor : statement.investors)
    for (const SubscriptionStatement& held : investor.subscriptions)
      if (held.position != Quantity{} && held.mark) marks[held.product] = {held.product, *held.mark, "", Time{INT64_MAX}, {}};
  return marks;
}

void list_plans(const CommandLine& line) {
  const OpenedJournal opened = open_journal(line.where);
  ShardReading reading(*opened.journal, opened.account);
  Listing listing(line, {{"PLAN"}, {"PARTS", true}, {"CASH", true}, {"INVESTORS", true}, {"DIFFERING", true}});
  for (const PlanRow& row : plan_rows(reading, opened.account, {}, marks_in(present_statement(opened, line.where))))
    listing.row([&] { return state_json(row); },
                [&] {
                  return std::vector{std::string(row.name.text()), std::to_string(row.parts.size()), row.cash_weight.text(),
                                     std::to_string(row.investors.size()), std::to_string(row.differing.size())};
                });
  listing.end();
}

void show_plan(const CommandLine& line, const PlanOptions& options) {
  const auto name = parsed<PlanId>(options.name, "NAME");
  const OpenedJournal opened = open_journal(line.where);
  ShardReading reading(*opened.journal, opened.account);
  const AccountStatement statement = statement_of(reading, present_books(opened, line.where, reading));
  const std::vector<PlanRow> rows = plan_rows(reading, opened.account, {}, marks_in(statement));
  const auto row = std::ranges::find(rows, name, &PlanRow::name);
  if (row == rows.end()) throw CommandFailed(exit_not_found, unknown_plan(reading.state<Treasury>(opened.account), name).reason);
  const PlanWeights weights = plan_weights(reading, statement, *row);
  if (line.json) {
    boost::json::value shown = state_json(*row);
    shown.as_object()["weights"] = state_json(weights);
    return print_json(shown);
  }
  if (options.yaml)
    return void(std::cout << plan_file_text({plan_as_written(reading.state<Treasury>(opened.account), *row), row->reinvest}));
  print_plan_parts(*row);
  std::cout << (row->reinvest == true ? "Dividends and interest are reinvested.\n" : "Dividends and interest stay cash.\n");
  std::cout << "Investors: " << (row->investors.empty() ? "none" : abridged_ids(row->investors)) << '\n';
  if (!row->differing.empty())
    std::cout << "These differ from it until you run `tally investor rebalance --plan " << options.name
              << "`: " << abridged_ids(row->differing) << '\n';
  if (!row->investors.empty()) print_plan_weights(std::cout, *row, weights, statement.minimum_unit);
}

}  // namespace

AccountDryRun up_to_date_account_copy(const CommandLine& line) {
  await_current(ControlClient::connect(data_directory(line.where).socket()).has_value(), line.where);
  return AccountDryRun(line.where);
}

void add_plan_commands(Command app, CommandLine& line) {
  Command group = add_group(app, "plan", "Define the portfolios in which deposits are invested");
  group.example("tally plan create main --like ann").example("tally plan show main");
  const auto options = std::make_shared<PlanOptions>();
  const auto add_edit = [&](const char* name, PlanAction action, const char* help) {
    Command command = add_account_command(group, name, help, line);
    command.add_option("NAME", options->name, "Plan name").required();
    if (action != PlanAction::remove) {
      command.add_investor_option("--like", options->like,
                                  "Copy this investor's active subscriptions and groups, weighted by their present equity");
      command.add_option("--file", options->file,
                         "CSV or .xlsx table of product and weight, or a YAML or JSON file such as `parts: [{source: trend, "
                         "product: SPY, weight: 0.6}]`");
      add_column_options(command, options->format, "The table's columns, e.g. weight=Target,product=Ticker");
      command.add_flag("--wait-for-signal", options->waits,
                       "New money waits for the next signal, instead of joining open positions");
      command.add_flag("--reinvest", options->reinvest, "Invest dividends and interest like deposits, as `reinvest: true` does");
    }
    add_key(command, line, options->key);
    command.callback([options, action, &line] { submit_plan(line, *options, action); });
    return command;
  };
  add_edit("create", PlanAction::create,
           "Create a plan. Each part has a weight, and either holds a product or follows a signal source. The weights add up to "
           "at most 1, and the rest stays cash.")
      .example("tally plan create main --like ann")
      .example("tally plan create balanced --file weights.csv --reinvest");
  add_edit("change", PlanAction::change,
           "Replace a plan. Its weights apply from the next deposit, reinvested income or `tally investor rebalance`.")
      .example("tally plan change main --file main.yaml");
  add_edit("remove", PlanAction::remove, "Remove a plan that no investor follows").example("tally plan remove balanced");
  add_account_command(group, "list", "List the plans", line).example("tally plan list").callback([&line] { list_plans(line); });

  Command reinvest = add_account_command(
      group, "reinvest",
      "Invest the dividends, coupons and interest that the broker has paid to a plan's investors. They buy the parts that are "
      "furthest below their weight, and nothing is sold. It shows the purchases first.",
      line);
  reinvest.example("tally plan reinvest main").example("tally plan reinvest main --always");
  reinvest.add_option("NAME", options->name, "Plan name").required();
  reinvest.add_flag("--always", options->reinvest, "Also invest all later income, as soon as it buys a lot");
  reinvest.add_flag("--never", options->never,
                    "Keep later income as cash, without a task. Purchases that already wait are still made");
  reinvest.add_flag("--yes", options->yes, "Do not ask for confirmation");
  reinvest.add_flag("--dry-run", options->dry_run, "Show the expected trades, and change nothing");
  add_key(reinvest, line, options->key);
  reinvest.callback([options, &line] { reinvest_income(line, *options); });

  Command show = add_account_command(group, "show", "Show a plan's parts, and the actual weights of its investors", line);
  show.example("tally plan show main").example("tally plan show main --yaml");
  show.add_option("NAME", options->name, "Plan name").required();
  show.add_flag("--yaml", options->yaml, "Print it as a file that you can edit and pass to `tally plan change`");
  show.callback([options, &line] { show_plan(line, *options); });
}

}  // namespace tally
