// Previews a table of deposits, and books all its new rows or none.
#include "app/commands/investors/deposit_import.hpp"

#include "app/commands/investors/payer_command.hpp"
#include "app/commands/investors/plan_commands.hpp"
#include "app/commands/row_table.hpp"
#include "app/commands/table_dialog.hpp"
#include "app/commands/table_options.hpp"
#include "app/commands/typed_yes.hpp"
#include "node/client/deposit_table.hpp"
#include "node/client/state_after.hpp"

namespace tally {
namespace {

void print_deposit_table(const DepositTable& table, std::ostream& out) {
  print_table_reading(table.reading, out);
  row_table(table.rows,
            {{{"INVESTOR"}, &PreviewedDeposit::investor},
             {{"PAYER"}, &PreviewedDeposit::payer},
             {{"AMOUNT", true}, [](const PreviewedDeposit& row) { return money_for_people(row.amount); }},
             {{"DATE"}, &PreviewedDeposit::date},
             {{"REFERENCE"}, &PreviewedDeposit::reference},
             {{"STATUS"}, [](const PreviewedDeposit& row) { return std::string(row.repeated ? "booked before" : "new"); }}})
      .print(out, on_terminal());
  out << "The new deposits add up to " << money_for_people(table.total) << ".\n" << std::flush;
}

DepositTable preview_with_answers(const CommandLine& line, DepositImport options, std::vector<PayerAnswer>& answers,
                                  PaymentFlags flags, RecordDeposits& command) {
  for (;;) try {
      AccountDryRun trial = up_to_date_account_copy(line);
      return preview_deposit_table(trial, options.file, options.format, answers, flags, command);
    } catch (const UnclearTable& unclear) {
      if (!ask_about_table(unclear, options.file, options.format)) throw;
      for (const TableQuestion& question : unclear.questions)
        if (question.about_payer) answers.push_back(ask_about_payer(line, question));
    }
}

}  // namespace

void add_deposit_import_options(Command command, DepositImport& options) {
  command.add_option(
      "--file", options.file,
      "Instead of INVESTOR and AMOUNT: a bank's export, or a table with the columns investor, amount, date and reference "
      "(optional), as CSV or .xlsx. All incoming payments are booked or none, and no row is booked twice.");
  command.add_flag("--dry-run", options.dry_run, "With --file: show the preview, and book nothing");
  command.add_flag("--yes", options.yes, "With --file: do not ask for confirmation");
  add_table_options(command, options.format);
}

void import_deposits(const CommandLine& line, const DepositImport& options, const std::string& key, PaymentFlags flags) {
  RecordDeposits command{key_or_fresh(key), parsed<OperatorId>(line.by, "--by"), {}};
  std::vector<PayerAnswer> answers;
  DepositTable table = preview_with_answers(line, options, answers, flags, command);
  const bool books = !options.dry_run && table.total > Money{}, asks = books && !options.yes;
  if (!line.json || asks) print_deposit_table(table, line.json ? std::cerr : std::cout);
  if (asks) require_typed_yes("book these deposits");
  const bool remembers = !options.dry_run && !answers.empty();
  if (books || remembers) book_deposit_table(*open_account(line.where), command, answers, line.producer(), table);
  if (line.json) return print_json(state_json(table));
  if (table.transfer != 0)
    std::cout << "Nothing is booked until a second operator approves it: tally transfer approve " << table.transfer << '\n';
  else if (table.booked)
    std::cout << "Booked." << (flags.keep_cash ? "" : " A plan invests each deposit after the broker shows it.") << '\n';
  else if (options.dry_run)
    std::cout << "This was a dry run. Nothing was changed.\n";
  else
    std::cout << (table.rows.empty() ? "No member has paid." : "These deposits were submitted before.")
              << (remembers ? " Your answers are remembered.\n" : " Nothing was changed.\n");
}

}  // namespace tally
