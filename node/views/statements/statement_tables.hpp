// The parts of a period statement as display text. The text file and the HTML page lay out the same tables.
//
// Closing a period records a hash over this text, so any change needs a new format version (see statement_layout).
#pragma once

#include "files/table.hpp"
#include "node/views/rounded_money.hpp"
#include "node/views/statements/period_statement.hpp"

namespace tally {

enum class StatementRowStyle : std::uint8_t { plain, heading, total };

struct StatementRow {
  std::vector<std::string> cells;  // one for each column
  StatementRowStyle style = StatementRowStyle::plain;
};

struct StatementTable {
  std::string title;
  std::vector<Column> columns;
  std::vector<StatementRow> rows;
};

struct StatementTables {
  std::string dates;  // "2026-03-01 to 2026-03-31"
  StatementTable summary;
  StatementTable holdings;
  StatementTable returns;
  std::vector<StatementTable> details;  // fees, positions, trades and cash activity; a table may have no rows
  std::vector<std::string> footnotes;
};

inline constexpr std::string_view paper_statement_notice =
    "Paper account: all trades are simulated, and no amount is real money.";

// "closed", "provisional", or "final" for an investor who has left.
std::string statement_status(const PeriodStatement& statement);

StatementTables statement_tables(const PeriodStatement& statement);

// "-1.25%", or `otherwise` if there is no rate.
std::string return_text(const std::optional<Ratio>& rate, std::string_view otherwise);
std::string time_weighted_text(const PeriodReturns& returns);
std::string money_weighted_text(const PeriodReturns& returns);

// The unit for display. An amount in a foreign currency gets at least two decimals.
Money display_unit(const PeriodStatement& statement, const std::string& currency);

// A CSV cell that a spreadsheet does not evaluate as a formula.
std::string inert_csv_cell(std::string_view text);

std::string statement_plain_text(const PeriodStatement& statement);
std::string statement_csv(const PeriodStatement& statement);
std::string statement_html(const PeriodStatement& statement);

}  // namespace tally
