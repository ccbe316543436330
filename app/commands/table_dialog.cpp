// Asks a table's questions as numbered choices, and prints its columns and skipped rows.
#include "app/commands/table_dialog.hpp"

#include <boost/algorithm/string/predicate.hpp>
#include <boost/algorithm/string/trim.hpp>
#include <iostream>

#include "app/exit_code.hpp"
#include "app/terminal_user.hpp"
#include "files/tables/column_mapping.hpp"

namespace tally {
namespace {

std::string typed_table_choice(const TableQuestion& question) {
  std::cerr << question.text << '\n';
  for (std::size_t i = 0; i < question.choices.size(); ++i) std::cerr << "  " << i + 1 << "  " << question.choices[i] << '\n';
  for (;;) {
    const std::string typed = typed_table_answer("Type its number");
    for (std::size_t i = 0; i < question.choices.size(); ++i)
      if (typed == std::to_string(i + 1)) return question.choices[i];
    for (const std::string& choice : question.choices)
      if (boost::iequals(typed, choice)) return choice;
  }
}

}  // namespace

std::string typed_table_answer(const std::string& prompt) {
  std::cerr << prompt << ", or press Enter to cancel: ";
  std::string typed;
  std::getline(std::cin, typed);
  boost::trim(typed);
  if (typed.empty()) throw CommandFailed(exit_failed, "not answered. Nothing was changed.");
  return typed;
}

bool ask_about_table(const UnclearTable& unclear, const std::filesystem::path& file, TableOptions& options) {
  if (!is_person_typing() || !std::filesystem::is_regular_file(file)) return false;
  for (const TableQuestion& question : unclear.questions)
    if (!question.about_payer) add_to_mapping(options.columns, question.name, typed_table_choice(question));
  return true;
}

void print_table_reading(const TableReading& reading, std::ostream& out) {
  for (const UsedColumn& column : reading.columns)
    out << (&column == reading.columns.data() ? "Columns: " : ", ") << column.name << " from '" << column.heading << "'";
  if (!reading.columns.empty()) out << ".\n";
  for (const SkippedRow& row : reading.skipped)
    out << "Skipped line " << row.line << " (" << row.text << "): " << row.reason << ".\n";
}

}  // namespace tally
