// The wording of the question about a column.
#include "files/tables/table_reading.hpp"

#include "files/csv_text.hpp"

namespace tally {

std::string quoted_names(const std::vector<std::string>& names) {
  std::string text;
  for (std::size_t i = 0; i < names.size(); ++i)
    text.append(i == 0 ? "'" : i + 1 == names.size() ? " and '" : ", '").append(names[i]).append("'");
  return text;
}

void ask_for_column(const std::string& file, std::size_t line, const std::string& name,
                    const std::vector<std::string>& headings) {
  const std::string doubt = headings.size() == 1 ? "column " + quoted_names(headings) + " may not be the " + name
                                                 : "columns " + quoted_names(headings) + " could each be the " + name;
  throw UnclearTable(file, line,
                     doubt + ". Choose the column, for example with --columns '" + csv_cell(name + '=' + headings[0]) + "'",
                     {{"Which column has the " + name + '?', name, headings}});
}

}  // namespace tally
