// Previews and books a list of facts (corporate actions and non-trade payments), for `tally fact import` and for commands that
// read a broker's statement.
#pragma once

#include <span>

#include "app/commands/command_line.hpp"
#include "files/facts/fact_file.hpp"
#include "node/account/access/node_access.hpp"

namespace tally {

// The effect of importing a fact. `confirm` adds to a recorded fact, and `known` repeats one. `approval` needs a second operator,
// and `waiting` already awaits one. `reversed` was undone by an operator, and is not booked again.
enum class FactOutcome : std::uint8_t { book, schedule, confirm, known, denied, approval, waiting, reversed };
BOOST_DESCRIBE_ENUM(FactOutcome, book, schedule, confirm, known, denied, approval, waiting, reversed)

struct PreviewedFact {
  std::size_t line = 0;
  IdempotencyKey key;  // derived from the content, so that a second import is a retry
  AccountFact fact;
  FactOutcome outcome = FactOutcome::known;
  std::string reason{};                  // the reason for a denial
  Money broker_cash{};                   // the immediate change in the account's cash
  std::vector<std::string> questions{};  // warnings for the operator
};
BOOST_DESCRIBE_STRUCT(PreviewedFact, (), (line, key, fact, outcome, reason, broker_cash, questions))

struct TreasuryState;

// Returns the idempotency key of the `occurrence`-th row with this content. The row gets a new key if its approval request has
// lapsed, or if it was reversed and `rebooks_reversed` is set.
IdempotencyKey fact_import_key(const TreasuryState& treasury, const AccountFact& fact, int occurrence, bool rebooks_reversed);

// Runs the facts in order on an in-memory copy of the account. Nothing is recorded. If `answers` is given, it receives the
// journal entries that each fact would cause.
std::vector<PreviewedFact> preview_facts(const CommandLine& line, std::span<const FactRow> rows,
                                         std::vector<CommandAnswer>* answers = nullptr);

// Books the new facts, and returns their number. Throws Denied without booking anything if the preview denied any fact.
std::size_t book_facts(const CommandLine& line, std::span<const PreviewedFact> facts);

// `argument` is FILE or PRODUCT=FILE. Amounts in pence are converted to the product's currency.
std::vector<FactRow> read_imported_facts(const CommandLine& line, const std::string& argument, TableOptions options);

// Prints the preview as a table or as JSON, and books it if `book` is set.
void import_facts(const CommandLine& line, std::span<const FactRow> rows, bool book);

// Returns the time zone `named`, or the account's time zone if `named` is empty.
Zone time_zone_for_dates(const OpenedJournal& opened, const std::string& named);

}  // namespace tally
