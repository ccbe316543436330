// `tally period`. Statements are computed in this process, so they put no load on a running node.
#include <algorithm>
#include <boost/json.hpp>
#include <iostream>

#include "app/commands/current_reads.hpp"
#include "app/commands/accounting/report_commands.hpp"
#include "app/commands/investors/previewed_command.hpp"
#include "app/commands/typed_yes.hpp"
#include "messages/utf8.hpp"
#include "node/client/reconciliation_result.hpp"
#include "node/core/failure.hpp"
#include "node/operations/income_and_fee_tasks.hpp"
#include "node/views/plan_rows.hpp"
#include "node/views/statements/closing.hpp"
#include "node/views/statements/statement_folder.hpp"
#include "app/commands/row_table.hpp"

namespace tally {
namespace {

struct PeriodOptions {
  std::string period, key, reason;
  std::filesystem::path out;
  CloseOptions close;
};

std::optional<PeriodSeal> closed_seal(const OpenedJournal& opened, const std::string& period) {
  for (const PeriodClosed& closed : closed_periods(*opened.journal, opened.account))
    if (closed.seal.period == period) return closed.seal;
  return std::nullopt;
}

std::size_t export_period(const CommandLine& line, const PeriodOptions& options) {
  const OpenedJournal opened = open_journal(line.where);
  const std::size_t count = write_statements(report_source(opened, line.where), options.period, options.out);
  if (line.json) return count;
  std::cout << "Wrote the statements of " << count << (count == 1 ? " investor to " : " investors to ") << options.out.string()
            << '\n';
  if (closed_seal(opened, options.period)) return count;
  if (returns_report(report_source(opened, line.where), std::nullopt, options.period).days_closed)
    std::cout << "Every day of " << options.period << " is closed. For proofs, export the periods in `tally period list`.\n";
  else
    std::cout << options.period << " is not closed, so they are provisional and have no proofs.\n";
  return count;
}

// Closes the period. Returns its seal (with the statements' root hash), and whether it was already closed. Opening the account
// first books the accruals that are due.
std::pair<PeriodSeal, bool> seal_period(const CommandLine& line, const PeriodOptions& options) {
  const IdempotencyKey key = key_or_fresh(options.key);
  const auto by = parsed<OperatorId>(line.by, "--by");
  if (as_utf8(options.close.note) != options.close.note) throw CommandFailed(exit_usage, "--note: the text is not valid UTF-8.");
  if (as_utf8(options.reason) != options.reason) throw CommandFailed(exit_usage, "--reason: the text is not valid UTF-8.");
  const auto node = open_account(line.where);
  await_current(true, line.where);
  OpenedJournal opened{node->journal(), node->account(), node->venue()};
  if (const auto seal = closed_seal(opened, options.period)) return {*seal, true};
  CloseOptions checked = options.close;
  checked.check = reconcile_for_seal(*node, options.reason, line.producer());
  opened.journal = node->journal();
  ClosePeriod command = prepare_close(report_source(opened, line.where), options.period, checked);
  if (const std::string warning = closing_warning({opened.journal.get(), opened.account}, options.period); !warning.empty()) {
    std::cerr << "tally: warning: " << warning << ".\n";
    if (!line.json && on_terminal() && is_person_typing()) require_typed_yes("close " + options.period + " anyway");
  }
  command.key = key;
  command.by = by;
  require_booked(submit_once(*node, command, line.producer()).answer, command);
  return {command.seal, false};
}

// A person is asked, and a script gets the command.
void offer_fee_collection(const CommandLine& line) {
  InvestorAmounts uncovered;
  {
    const OpenedJournal opened = open_journal(line.where);
    ShardReading reading(*opened.journal, opened.account);
    uncovered = uncovered_fees(reading.state<Treasury>(opened.account));
  }
  if (uncovered.empty()) return;
  std::vector<std::string> names;
  for (const auto& [investor, due] : uncovered) names.emplace_back(investor.text());
  std::cout << "The cash of " << abridged_names(names)
            << " does not cover their fees. To sell just enough, run `tally fee collect" << fee_collection_scope(uncovered)
            << "`.\n";
  if (!on_terminal() || !is_person_typing() || !answers_yes("Show those sales now?")) return;
  const CollectFees command{key_or_fresh(""), parsed<OperatorId>(line.by, "--by"),
                            uncovered.size() == 1 ? uncovered.begin()->first : InvestorId{}};
  try {
    preview_and_submit(line, command, command.key, confirmation_by_person("sell", false, false));
  } catch (const std::runtime_error& error) {  // the period is closed all the same
    std::cerr << "tally: the fees were not collected: " << error.what() << '\n';
  }
}

void close_period(const CommandLine& line, const PeriodOptions& options) {
  const auto [seal, repeated] = seal_period(line, options);
  if (!line.json)
    std::cout << (repeated ? seal.period + " was already closed. Nothing was changed." : "Closed " + seal.period + '.')
              << "\nRoot hash " << seal.root << "\nSend this hash to all investors in one message.\n";
  if (!line.json && seal.note != options.close.note) std::cout << "Every statement has this note: " << seal.note << '\n';
  boost::json::object result = state_json(seal).as_object();
  result["repeated"] = repeated;
  if (!options.out.empty() && !closed_seal(open_journal(line.where), options.period))
    throw OutcomeUnknown("the period is closed, but this node has not received the seal yet. Run `tally period export`");
  if (!options.out.empty()) result["investors"] = export_period(line, options);
  line.json ? print_json(result) : offer_fee_collection(line);
}

void add_period_close(Command group, CommandLine& line) {
  Command command =
      add_account_command(group, "close",
                          "Close a period and publish the root hash of its statements. This cannot be undone. Anything "
                          "that is booked later appears in a later statement.",
                          line);
  command.example("tally period close 2026-03 --out statements");
  const auto options = std::make_shared<PeriodOptions>();
  command.add_option("PERIOD", options->period, "The month, quarter or year after the last closed period, e.g. 2026-03")
      .required();
  command.add_option("--note", options->close.note, "A line of text that every statement prints");
  command.add_option("--reason", options->reason,
                     "Close over an open reconciliation break. Statements show the break and this text");
  command.add_flag("--allow-stale", options->close.allow_stale, "Close although the last price of a held product is old");
  command.add_option("--out", options->out, "Also write all statements and proofs to this folder");
  add_key(command, line, options->key);
  command.callback([options, &line] { close_period(line, *options); });
}

void add_period_list(Command group, CommandLine& line) {
  Command command = add_account_command(group, "list", "List the closed periods and their root hashes", line);
  command.example("tally period list");
  command.callback([current = add_current(command), &line] {
    await_current(*current, line.where);
    const OpenedJournal opened = open_journal(line.where);
    const std::vector<PeriodClosed> periods = closed_periods(*opened.journal, opened.account);
    const ListColumns<PeriodClosed> columns{{{"PERIOD"}, [](const auto& row) { return row.seal.period; }},
                                            {{"CLOSED AT"}, &PeriodClosed::at},
                                            {{"BY"}, &PeriodClosed::by},
                                            {{"ROOT HASH"}, [](const auto& row) { return row.seal.root; }}};
    print(line, boost::json::object{{"periods", state_json(periods)}}, row_table(periods, columns));
  });
}

void add_period_export(Command group, CommandLine& line) {
  Command command = add_account_command(group, "export",
                                        "Write every investor's statement as text, CSV and HTML. A closed period also gets the "
                                        "proofs and the script that verifies them.",
                                        line);
  command.example("tally period export 2026-03 --out statements");
  const auto options = std::make_shared<PeriodOptions>();
  command.add_option("PERIOD", options->period, any_period_help).required();
  command.add_option("--out", options->out, "The folder that gets one subfolder for each investor").required();
  command.callback([options, current = add_current(command), &line] {
    await_current(*current, line.where);
    const std::size_t count = export_period(line, *options);
    if (line.json) print_json(boost::json::object{{"period", options->period}, {"investors", count}});
  });
}

}  // namespace

void add_period_commands(Command app, CommandLine& line) {
  Command group = add_group(app, "period", "Close periods, and export their statements with proofs");
  group.example("tally period close 2026-03 --out statements").example("tally period list");
  add_period_close(group, line);
  add_period_list(group, line);
  add_period_export(group, line);
  Command verifier = group.add_subcommand("verifier", "Print the Python script with which an investor verifies a statement");
  verifier.example("tally period verifier > verify_statement.py");
  verifier.callback([] { std::cout << statement_verifier(); });
  add_returns_command(app, line);
  add_gains_command(app, line);
}

}  // namespace tally
