// Previewing and booking a list of facts, for `tally fact import` and for commands that read a broker's statement.
#pragma once

#include <span>

#include "app/commands/command_line.hpp"
#include "files/facts/fact_file.hpp"
#include "node/account/access/node_access.hpp"

namespace tally {

enum class FactOutcome : std::uint8_t { book, schedule, confirm, known, denied, approval, waiting, reversed };
BOOST_DESCRIBE_ENUM(FactOutcome, book, schedule, confirm, known, denied, approval, waiting, reversed)

struct PreviewedFact {
  std::size_t line = 0;
  IdempotencyKey key;  // derived from the content, so that a second import is a retry
  AccountFact fact;
  FactOutcome outcome = FactOutcome::known;
  std::string reason{};  // of a denial
  Money broker_cash{};   // the change that is booked at once
  std::vector<std::string> questions{};
};
BOOST_DESCRIBE_STRUCT(PreviewedFact, (), (line, key, fact, outcome, reason, broker_cash, questions))

struct TreasuryState;

// The key of the n-th row with this content. If its request has lapsed, the row gets a new one. So does a reversed row if
// `renews`.
IdempotencyKey import_key_of(const TreasuryState& treasury, const AccountFact& fact, int repeat, bool renews);

// Runs the facts in order on a copy of the account in memory. Nothing is recorded. `answers`, if given, receives each cascade.
std::vector<PreviewedFact> preview_facts(const CommandLine& line, std::span<const FactRow> rows,
                                         std::vector<CommandAnswer>* answers = nullptr);

// Books those that are new, and returns their number. Throws CommandFailed without booking anything if one of them is denied.
std::size_t book_facts(const CommandLine& line, std::span<const PreviewedFact> facts);

// `argument` is FILE or PRODUCT=FILE. Amounts in pence are converted to the product's currency.
std::vector<FactRow> read_imported_facts(const CommandLine& line, const std::string& argument, TableOptions options);

// Prints the preview as a table or as JSON, and books it if `book` is set.
void import_facts(const CommandLine& line, std::span<const FactRow> rows, bool book);

// The zone in which the account's dates begin, unless `named` specifies another.
Zone zone_of_dates(const OpenedJournal& opened, const std::string& named);

}  // namespace tally
