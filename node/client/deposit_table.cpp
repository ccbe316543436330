// Turns a file of deposits into one command, with a key for each row.
#include "node/client/deposit_table.hpp"

#include "actors/transfers/duplicates.hpp"
#include "actors/treasury/bookings/amendments.hpp"
#include "actors/treasury/treasury.hpp"
#include "files/tables/column_names.hpp"
#include "node/core/failure.hpp"

namespace tally {
namespace {

// `counts` tells the equal rows of one table apart.
IdempotencyKey deposit_row_key(InvestorId investor, const Payment& row, std::map<std::string, int>& counts) {
  const std::string content = std::string(investor.text()) + ' ' + row.amount.text() + ' ' + row.date + ' ' + row.reference;
  return IdempotencyKey("row-" + std::to_string(fingerprint_of(content)) + '-' + std::to_string(++counts[content]));
}

// The investor who has a deposit now, if `tally undo --to` has moved it.
std::optional<InvestorId> receiver_of_moved(const BookingRegister& bookings, const IdempotencyKey& key, Time booked_by) {
  const Booking* latest = nullptr;
  for (const auto& [serial, booking] : bookings.kept)
    if (latest ? latest->reversed_by == rebooking_key(booking.key) : booking.key == key && booking.at <= booked_by)
      latest = &booking;
  return latest && latest->key != key && !latest->reversed_by ? std::optional(latest->rows.begin()->first.first) : std::nullopt;
}

// The investor to whom an earlier answer about the payer has credited the row, unless that deposit was undone.
std::optional<InvestorId> credited_elsewhere(const TransfersState& transfers, const BookingRegister& bookings,
                                             const PayerDirectory& directory, const DepositRow& row,
                                             std::map<std::string, int>& counts) {
  for (const InvestorId investor : directory.ever_credited(row.payer)) {
    const auto deposits = transfers.payments.deposits.find(investor);
    if (investor == row.payment.investor || deposits == transfers.payments.deposits.end()) continue;
    std::map<std::string, int> counted = counts;  // only a match uses up one of that investor's keys
    const IdempotencyKey key = deposit_row_key(investor, row.payment, counted);
    const Time answered_at = directory.answered_at(row.payer);
    const auto booked = std::ranges::find(deposits->second, key, &BookedDeposit::key);
    const bool is_kept = booked != deposits->second.end() && booked->at <= answered_at;
    if (const auto holder = is_kept ? investor : receiver_of_moved(bookings, key, answered_at)) {
      counts = std::move(counted);
      return holder;
    }
  }
  return std::nullopt;
}

// Release 3434294 ignored these headings, so the keys of the rows that it booked have no reference.
bool has_new_reference(const TableReading& reading) {
  const auto column = std::ranges::find(reading.columns, "reference", &UsedColumn::name);
  return column != reading.columns.end() &&
         is_in_name_list("verwendungszweck referenz notiz bemerkung", name_key(column->heading));
}

}  // namespace

DepositTable preview_deposit_table(AccountDryRun& trial, const std::filesystem::path& file, const TableOptions& options,
                                   const std::vector<PayerAnswer>& answers, PaymentFlags flags, RecordDeposits& command) {
  const AccountBooks books = account_books(trial.journal(), trial.account(), {});
  PayerDirectory directory(trial.reading().state<Treasury>(trial.account()), books);
  for (const PayerAnswer& answer : answers) directory.assume(answer);
  DepositTable table;
  DepositFile read = read_deposit_file(file, options, opening_account_of(books), [&](const std::string& payer) {
    PayerMatch match = directory.find(payer);
    if (match.investor && directory.has_answer(payer) && std::ranges::count(table.payers, payer, &PayerAnswer::payer) == 0)
      table.payers.push_back({payer, match.investor->empty() ? std::nullopt : match.investor});
    return match;
  });
  table.reading = std::move(read.reading);

  const TransfersState& transfers = trial.reading().state<Transfers>(trial.account());
  const BookingRegister& bookings = trial.reading().state<Treasury>(trial.account()).bookings;
  std::map<std::string, int> counts;
  command.rows.clear();
  for (DepositRow& named : read.rows) {
    Payment& row = named.payment;
    row.key = deposit_row_key(row.investor, row, counts);
    if (Payment older = row; !std::exchange(older.reference, "").empty() && has_new_reference(table.reading)) {
      older.key = deposit_row_key(row.investor, older, counts);
      if (is_booked_payment(transfers, older)) row.key = older.key;
    }
    row.another = flags.another;
    row.keep_cash = flags.keep_cash;
    const auto other = credited_elsewhere(transfers, bookings, directory, named, counts);
    const bool is_repeated = other || is_booked_payment(transfers, row);
    table.rows.push_back({other.value_or(row.investor), row.amount, row.date, row.reference, is_repeated, named.payer});
    if (!is_repeated) table.total += row.amount;
    if (!other) command.rows.push_back(row);
  }
  if (!command.rows.empty()) require_booked(trial.run(command), command);
  return table;
}

void book_deposit_table(NodeAccess& node, const RecordDeposits& command, const std::vector<PayerAnswer>& answers,
                        const std::string& producer, DepositTable& table) {
  remember_payers(node, answers, command.key, command.by, producer);
  if (table.total == Money{}) return;
  const CommandAnswer answer = node.submit(command, producer);
  require_booked(answer, command);
  for (const EntryPtr& entry : answer.cascade)
    for (const Event& event : entry->events) {
      table.booked = table.booked || std::holds_alternative<BooksAmended>(event.body);
      if (const auto* step = get_if<TransferUpdated>(&event.body); step && step->transfer.awaits_approval())
        table.transfer = step->transfer.number;
    }
  if (!table.booked && table.transfer == 0)
    throw Denied("this table was submitted before, so nothing was booked now. Check the open transfers, and preview it again");
}

}  // namespace tally
