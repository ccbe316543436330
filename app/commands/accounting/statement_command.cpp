// `tally statement`: the account's present state, its ledger export, or one investor's statement for a period.
#include <boost/json.hpp>
#include <iostream>

#include "app/commands/current_reads.hpp"
#include "app/commands/submit.hpp"
#include "messages/utf8.hpp"
#include "node/views/statements/closing.hpp"
#include "node/views/ledger_export.hpp"
#include "node/views/statement_text.hpp"

namespace tally {
namespace {

struct StatementOptions {
  std::string investor, period, format;
  bool ledger = false;
  bool proof = false;
};

// Prints the current state. The JSON output always describes the account, but lists only the named investor if there is one.
void print_present_statement(const CommandLine& line, const StatementOptions& options) {
  if (options.proof || !options.format.empty())
    throw CommandFailed(exit_usage, "--format and --proof need a period, such as --period 2026-03.");
  const std::optional<InvestorId> only = parsed_if<InvestorId>(options.investor, "INVESTOR");
  const OpenedJournal opened = open_journal(line.where);
  AccountStatement account_state = present_statement(opened, line.where);
  if (only) {
    std::erase_if(account_state.investors, [&](const InvestorStatement& one) { return one.investor != *only; });
    if (account_state.investors.empty())
      throw CommandFailed(exit_not_found,
                          "there is no investor '" + options.investor + "'. `tally statement` lists all investors.");
  }
  if (options.ledger)
    std::cout << ledger_export(*opened.journal, opened.account, only);
  else if (line.json)
    print_json(state_json(account_state));
  else
    print_statement(std::cout, account_state, only, on_terminal());
  if (!account_state.conservation.holds)
    throw CommandFailed(exit_differs, "conservation check failed: the books differ from the account's equity by " +
                                          account_state.conservation.difference.text() +
                                          ". Run `tally journal verify` and `tally replay` to find the cause.");
}

void print_period_statement(const CommandLine& line, const StatementOptions& options) {
  if (options.investor.empty())
    throw CommandFailed(exit_usage, "name an investor, or write all statements with `tally period export PERIOD --out FOLDER`.");
  if (options.ledger) throw CommandFailed(exit_usage, "the ledger export covers all periods. Omit --period or --ledger.");
  if (!options.format.empty() && (line.json || options.proof))
    throw CommandFailed(exit_usage, "--format cannot be combined with --json or --proof. One proof covers all formats.");
  const auto investor = parsed<InvestorId>(options.investor, "INVESTOR");
  const OpenedJournal opened = open_journal(line.where);
  const ReportSource source = report_source(opened, line.where);
  if (options.proof) return print_json(state_json(statement_proof(source, investor, options.period)));
  const PeriodStatement statement = period_statement(source, investor, options.period);
  if (line.json) return print_json(state_json(statement));
  const StatementFormat format = options.format == "html"  ? StatementFormat::html
                                 : options.format == "csv" ? StatementFormat::csv
                                                           : StatementFormat::text;
  std::cout << statement_file(statement, format);
}

}  // namespace

void add_statement_command(Command app, CommandLine& line) {
  Command command =
      add_account_command(app, "statement",
                          "Show each investor's equity, cash, positions and P&L, or a statement for a period. Without "
                          "--period, the command also checks that the investors' books add up to the account's "
                          "equity, and exits with code 6 if they do not.",
                          line);
  command.example("tally statement")
      .example("tally statement ann --json")
      .example("tally statement ann --period 2026-03 --format html > march.html");
  const auto options = std::make_shared<StatementOptions>();
  command.add_option("INVESTOR", options->investor, "Show only this investor (default: all)");
  command.add_flag("--ledger", options->ledger, "Print a plain-text accounting journal for ledger or hledger");
  command.add_option("--period", options->period, "A month, quarter, year or range: 2026-03, 2026-Q1, 2026, FIRST..LAST or all");
  command.add_option("--format", options->format, "Format of a period's statement (default: text)")
      .one_of({"text", "csv", "html"});
  command.add_flag("--proof", options->proof, "Print the inclusion proof of a closed period's statement, as JSON");
  command.callback([options, current = add_current(command), &line] {
    await_current(*current, line.where);
    if (options->period.empty())
      print_present_statement(line, *options);
    else
      print_period_statement(line, *options);
  });
}

void add_investor_name_command(Command group, CommandLine& line) {
  struct NameOptions {
    std::string investor, name, key;
    bool clear = false;
  };
  Command command = add_account_command(
      group, "name", "Set the display name that statements print for an investor. Closed statements keep the old name.", line);
  command.example("tally investor name ann 'Ann Lindqvist'");
  const auto options = std::make_shared<NameOptions>();
  command.add_option("INVESTOR", options->investor, "Investor's id or name").required();
  command.add_option("NAME", options->name, "Display name in any script, up to 200 bytes");
  command.add_flag("--clear", options->clear, "Remove the display name");
  add_key(command, line, options->key);
  command.callback([options, &line] {
    if (options->name.empty() != options->clear) throw CommandFailed(exit_usage, "pass either a NAME or --clear.");
    if (as_utf8(options->name) != options->name) throw CommandFailed(exit_usage, "NAME: the text is not valid UTF-8.");
    const NameInvestor named{key_or_fresh(options->key), parsed<OperatorId>(line.by, "--by"),
                             parsed<InvestorId>(options->investor, "INVESTOR"), options->name};
    if (line.json) return submit_and_print(line, named);
    const CommandResult result = submit_once(*open_account(line.where), named, line.producer());
    require_booked(result.answer, named);
    if (result.repeated)
      std::cout << "key " << named.key.text() << " was already processed. Nothing was changed.\n";
    else
      std::cout << options->investor << (options->clear ? " has no display name" : " is shown as " + options->name) << '\n';
  });
}

}  // namespace tally
