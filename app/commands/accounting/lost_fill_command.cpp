#include "app/commands/accounting/lost_fill_command.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <charconv>
#include <ranges>

#include "actors/treasury/treasury.hpp"
#include "app/commands/investors/plan_commands.hpp"
#include "app/commands/parser/name_and_value.hpp"
#include "app/commands/row_table.hpp"
#include "app/commands/submit.hpp"
#include "app/commands/typed_yes.hpp"
#include "node/client/lost_fill_table.hpp"
#include "node/client/reconciliation_result.hpp"
#include "node/core/failure.hpp"
#include "node/core/remedies.hpp"

namespace tally {
namespace {

struct LostFillOptions {
  std::vector<std::string> edits;
  bool yes = false, dry_run = false, allow_difference = false;
};

OwnerChoice parse_owner_edit(const std::string& edit, const TreasuryState& books) {
  const auto [number, owners] = pair_of(edit, "--owner");
  OwnerChoice choice;
  if (std::from_chars(number.data(), number.data() + number.size(), choice.fill).ptr != number.data() + number.size())
    throw CommandFailed(exit_usage, "'" + number + "' is not the number of a fill.");
  if (owners.contains('=')) {
    choice.shares.emplace();
    for (const auto share : owners | std::views::split(',')) {
      const auto [name, quantity] = pair_of(std::string(std::from_range, share), "--owner");
      choice.shares->push_back({parsed<SubscriptionId>(name, "--owner"), parsed<Quantity>(quantity, "--owner"), {}});
    }
  } else if (books.account_index.contains(parsed<InvestorId>(owners, "--owner"))) {
    choice.investor = InvestorId(owners);
  } else if (books.plans.offered.contains(PlanId(owners))) {
    choice.plan = PlanId(owners);
  } else if (std::ranges::contains(books.subscriptions, SignalSourceId(owners), &SubscriptionBook::source)) {
    choice.source = SignalSourceId(owners);
  } else if (owners == "later") {
    choice.later = true;
  } else {
    throw CommandFailed(exit_usage, "there is no investor, plan or source named " + owners + '.');
  }
  return choice;
}

LostFillTable edited_fill_table(const CommandLine& line, const std::vector<std::string>& edits) {
  AccountDryRun trial = up_to_date_account_copy(line);
  std::vector<OwnerChoice> choices;
  for (const std::string& edit : edits)
    choices.push_back(parse_owner_edit(edit, trial.reading().state<Treasury>(trial.account())));
  return propose_lost_fills(trial, choices);
}

void print_fill_table(const LostFillTable& table, std::ostream& out) {
  const auto basis = [](const LostFillRow& row) {
    return fmt::format("{}{}", row.shares.empty() ? "unassigned" : shape::enumerator_name(row.basis),
                       row.is_estimate ? " (estimate)" : "");
  };
  const auto owners = [](const LostFillRow& row) {
    const auto text = [](const DriftShare& share) {
      return fmt::format("{}={}", share.subscription.text(), share.quantity->text());
    };
    return fmt::format("{}", fmt::join(row.shares | std::views::transform(text), ","));
  };
  row_table(table.fills,
            {{{"FILL", true}, &LostFillRow::fill},
             {{"TIME (UTC)"}, [](const LostFillRow& row) { return iso_time(row.at).substr(0, 16).replace(10, 1, " "); }},
             {{"PRODUCT"}, &LostFillRow::product},
             {{"QUANTITY", true}, &LostFillRow::quantity},
             {{"PRICE", true}, &LostFillRow::price},
             {{"BY"}, basis},
             {{"OWNERS"}, owners}})
      .print(out, on_terminal());
  for (const std::string& remark : {table.problem, table.doubt})
    if (!remark.empty()) out << remark << '\n';
  out << std::flush;
}

// Returns the table that the user has confirmed.
LostFillTable review_fill_table(const CommandLine& line, LostFillTable table, std::vector<std::string> edits) {
  if (!can_prompt()) require_typed_yes("assign these fills");
  for (std::string answer;;) {
    std::cerr << "Type yes to assign these fills, or no. To change a row, type FILL=NAME with an investor, a plan or a source,\n"
                 "or FILL=SUBSCRIPTION=QUANTITY,... or FILL=later: ";
    if (!std::getline(std::cin, answer) || answer == "no" || answer.empty())
      throw CommandFailed(exit_failed, "not confirmed. Nothing was changed.");
    if (answer == "yes") return table;
    edits.push_back(answer);
    try {
      table = edited_fill_table(line, edits);
      print_fill_table(table, line.json ? std::cerr : std::cout);
    } catch (const std::runtime_error& mistake) {
      std::cerr << mistake.what() << '\n';
      edits.pop_back();
    }
  }
}

// This is no operator's reconciliation, which would confirm the payments at a broker without a balance.
void report_restore_progress(const CommandLine& line, NodeAccess& node) {
  reconcile_and_wait(node, {key_or_fresh(""), "drift assigned"}, line.producer());
  const auto journal = node.journal();
  ShardReading reading(*journal, node.account());
  const std::vector<RestoreStep> steps = restore_steps(reading, node.account());
  if (steps.empty()) std::cout << "The books agree with the broker, and the account has resumed.\n";
  print_restore_steps(line, steps);
}

void assign_fill_table(const CommandLine& line, const LostFillOptions& options) {
  if (!options.dry_run) compare_restored_cash(line, *open_account(line.where));
  LostFillTable table = edited_fill_table(line, options.edits);
  const bool books = !options.dry_run && !table.fills.empty(), asks = books && !options.yes;
  if (!table.fills.empty() && (!line.json || asks)) print_fill_table(table, line.json ? std::cerr : std::cout);
  if (!books && line.json) return print_json(state_json(table));
  if (!books)
    return void(std::cout << (table.fills.empty() ? "No fill lacks an owner." : "This was a dry run.")
                          << " Nothing was changed.\n");
  if (asks) table = review_fill_table(line, std::move(table), options.edits);
  if (!options.allow_difference) settle_missing_payment(table.doubt);

  std::vector<FillOwners> confirmed;
  for (const LostFillRow& row : table.fills)
    if (!row.shares.empty()) confirmed.push_back({row.fill, row.shares});
  const auto node = open_account(line.where);
  const LostFillsAssigned result = assign_lost_fills(*node, confirmed, parsed<OperatorId>(line.by, "--by"), line.producer());
  if (line.json) {
    boost::json::value both = state_json(table);
    both.as_object()["result"] = state_json(result);
    print_json(both);
  } else if (!result.transfers.empty()) {
    std::cout << fmt::format("Nothing is assigned until a second operator approves it: tally transfer approve {}\n",
                             fmt::join(result.transfers, " "));
    if (result.transfers.size() < table.fills.size()) std::cout << "Then repeat this command for the other fills.\n";
  } else {
    std::cout << "Assigned " << result.assigned << " of " << table.fills.size() << " fills.\n";
    report_restore_progress(line, *node);
  }
  if (!table.problem.empty()) throw CommandFailed(exit_differs, table.problem);
}

}  // namespace

void add_lost_fill_command(Command drift, CommandLine& line) {
  Command command = add_account_command(drift, "assign",
                                        "After a restore, show the proposed owners of all lost fills in one table, and assign "
                                        "them. It is safe to repeat.",
                                        line);
  command.example("tally drift assign").example("tally drift assign --owner 1000004=bob --yes");
  const auto options = std::make_shared<LostFillOptions>();
  command.add_option("--owner", options->edits,
                     "FILL=NAME limits a fill's owners to an investor, a plan or a source. FILL=SUBSCRIPTION=QUANTITY,... states "
                     "them. FILL=later leaves this fill and the newer ones unassigned. Repeat it for each fill.");
  command.add_flag("--dry-run", options->dry_run, "Show the table, and assign nothing");
  command.add_flag("--yes", options->yes, "Do not ask for confirmation");
  add_allow_difference(command, options->allow_difference);
  command.callback([options, &line] { assign_fill_table(line, *options); });
}

void print_restore_steps(const CommandLine& line, const std::vector<RestoreStep>& steps) {
  if (steps.empty() || line.json) return;
  std::string text =
      "\nAfter a restore or a second copy, the account invests and pays nothing until it agrees with the broker.\n";
  for (std::size_t i = 0; i < steps.size(); ++i) {
    text += '\n' + std::to_string(i + 1) + ". " + steps[i].text + '\n';
    for (const std::string& detail : steps[i].lines) text += "     " + detail + '\n';
  }
  std::cout << with_options(std::move(text), {std::string(line.where.data.value_or(""))});
}

void compare_restored_cash(const CommandLine& line, NodeAccess& node) {
  const auto journal = node.journal();
  if (ShardReading reading(*journal, node.account()); has_uncompared_trade(reading, node.account()))
    reconcile_and_wait(node, {key_or_fresh(""), "lost fills"}, line.producer());
}

void add_allow_difference(Command command, bool& allowed) {
  command.add_flag("--allow-difference", allowed, "Assign lost fills although the broker's cash shows a missing payment");
}

void settle_missing_payment(const std::string& doubt) {
  if (doubt.empty() || (can_prompt() && answers_yes(doubt + " Continue without it?"))) return;
  throw CommandFailed(exit_usage, doubt + " If the difference is no investor's payment, pass --allow-difference.");
}

}  // namespace tally
