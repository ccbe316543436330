// A period statement as plain text. Closing a period records a hash over these bytes, so any change of the output needs a new
// format version (see statement_layout).
#include <sstream>

#include "files/table.hpp"
#include "node/views/statements/statement_tables.hpp"

namespace tally {
namespace {

void print_statement_table(std::ostream& out, const StatementTable& source, bool indented) {
  out << '\n' << source.title << '\n';
  if (source.rows.empty()) return void(out << "None\n");
  Table table(source.columns);
  for (StatementRow row : source.rows) {
    if (indented && row.style == StatementRowStyle::plain) row.cells.front().insert(0, "  ");
    table.row(std::move(row.cells));
  }
  table.print(out, false);
}

}  // namespace

std::string statement_plain_text(const PeriodStatement& statement) {
  const StatementTables tables = statement_tables(statement);
  std::ostringstream out;
  out << "Statement " << statement.period << " (" << statement_status(statement) << ")\n";
  if (statement.paper) out << paper_statement_notice << '\n';
  out << "Investor  " << statement.investor.text() << (statement.name.empty() ? "" : ", " + statement.name) << '\n'
      << "Account   " << statement.account.text() << '\n'
      << "Period    " << tables.dates << '\n';
  if (!statement.manager.empty()) out << "Manager   " << statement.manager << '\n';
  if (!statement.note.empty()) out << "Note      " << statement.note << '\n';
  print_statement_table(out, tables.summary, true);
  print_statement_table(out, tables.holdings, true);
  print_statement_table(out, tables.returns, false);
  for (const StatementTable& table : tables.details) print_statement_table(out, table, false);
  out << '\n';
  for (const std::string& note : tables.footnotes) out << note << '\n';
  return std::move(out).str();
}

}  // namespace tally
