// Turns a file of deposits into one command, with a key for each row.
#include "node/operations/answers/deposit_table.hpp"

#include "actors/transfers/duplicates.hpp"
#include "actors/treasury/treasury.hpp"
#include "files/lots/deposit_file.hpp"
#include "node/operations/answers/investor_ids.hpp"

namespace tally {

DepositTable preview_deposit_table(AccountDryRun& trial, const std::filesystem::path& file, const TableOptions& options,
                                   PaymentFlags flags, RecordDeposits& command) {
  const AccountBooks books = account_books(trial.journal(), trial.account(), {});
  const InvestorDirectory directory(trial.reading().state<Treasury>(trial.account()), books);
  OpeningAccount account = opening_account_of(books);
  account.investor_named = [&](const std::string& name) {
    for (const std::string& spelling : {name, normalized_person_name(name)})
      if (const auto investor = directory.find(spelling)) return *investor;
    throw NameError("there is no investor '" + name + "'." + directory.suggestion(name) +
                    " Correct the name, or add the investor first");
  };
  command.rows = read_deposit_file(file, options, account);

  DepositTable table;
  std::map<std::string, int> counts;
  for (Payment& row : command.rows) {
    const std::string content = std::string(row.investor.text()) + ' ' + row.amount.text() + ' ' + row.date + ' ' + row.reference;
    row.key = IdempotencyKey("row-" + std::to_string(fingerprint_of(content)) + '-' + std::to_string(++counts[content]));
    row.another = flags.another;
    row.keep_cash = flags.keep_cash;
    const bool is_repeated = is_booked_payment(trial.reading().state<Transfers>(trial.account()), row);
    table.rows.push_back({row.investor, row.amount, row.date, row.reference, is_repeated});
    if (!is_repeated) table.total += row.amount;
  }
  require_booked(trial.run(command), command);
  return table;
}

void book_deposit_table(NodeAccess& node, const RecordDeposits& command, const std::string& producer, DepositTable& table) {
  if (table.total == Money{}) return;
  const CommandAnswer answer = node.submit(command, producer);
  require_booked(answer, command);
  for (const EntryPtr& entry : answer.cascade)
    for (const Event& event : entry->events) {
      table.booked = table.booked || std::holds_alternative<BooksAmended>(event.body);
      if (const auto* step = std::get_if<TransferUpdated>(&event.body); step && step->transfer.awaits_approval())
        table.transfer = step->transfer.number;
    }
  if (!table.booked && table.transfer == 0)
    throw Denied("this table was submitted before, so nothing was booked now. Check the open transfers, and preview it again");
}

}  // namespace tally
