// The preview and the booking of a table of deposits, for the command line and the API.
#pragma once

#include "files/tables/table_options.hpp"
#include "node/client/account_trial.hpp"
#include "node/client/payer_directory.hpp"
#include "node/client/payment_declaration.hpp"

namespace tally {

struct PreviewedDeposit {
  InvestorId investor;
  Money amount;
  std::string date;
  std::string reference;
  bool repeated = false;  // an earlier table has booked it
  std::string payer{};    // as the file names them
};
BOOST_DESCRIBE_STRUCT(PreviewedDeposit, (), (investor, amount, date, reference, repeated, payer))

struct DepositTable {
  std::vector<PreviewedDeposit> rows{};
  Money total{};  // of the new rows
  bool booked = false;
  std::uint64_t transfer = 0;  // the request that a second operator must approve, if any
  TableReading reading{};
  std::vector<PayerAnswer> payers{};  // the remembered and the new answers that were used
};
BOOST_DESCRIBE_STRUCT(DepositTable, (), (rows, total, booked, transfer, reading, payers))

// Reads the file into `command.rows`, and tries the command. A row's key follows from its content, so that it books once,
// whichever file has it. Throws InputError or Denied.
DepositTable preview_deposit_table(AccountDryRun& trial, const std::filesystem::path& file, const TableOptions& options,
                                   const std::vector<PayerAnswer>& answers, PaymentFlags flags, RecordDeposits& command);

// Also remembers the answers. Throws as submit_once() and require_booked().
void book_deposit_table(NodeAccess& node, const RecordDeposits& command, const std::vector<PayerAnswer>& answers,
                        const std::string& producer, DepositTable& table);

}  // namespace tally
