// A reader for a table of deposits or a bank's export (docs/reference/deposit-tables.md).
#pragma once

#include "files/lots/opening_file.hpp"
#include "messages/payments.hpp"

namespace tally {

struct PayerMatch {
  std::optional<InvestorId> investor{};  // an empty id: the payer is not a member
  std::string doubt{};                   // without an investor: why not, as whole sentences
};
using PayerLookup = std::function<PayerMatch(const std::string& payer)>;

struct DepositRow {
  std::string payer;
  Payment payment;  // has no key yet
};

struct DepositFile {
  std::vector<DepositRow> rows{};
  TableReading reading{};
};

// Throws InputError, which lists every invalid row. It is an UnclearTable if answers would make the table valid.
DepositFile read_deposit_file(const std::filesystem::path& file, const TableOptions& options, const OpeningAccount& account,
                              const PayerLookup& find_payer);

}  // namespace tally
