#include "files/chains/holiday_file.hpp"

#include "files/tables/table_file.hpp"

namespace tally {

instruments::Holidays read_holidays(const std::filesystem::path& file, const std::string& market, const TableOptions& words) {
  TableFile rows(file, chain_table, words);
  const std::size_t name = rows.required_column("market"), date = rows.required_column("date");
  const std::size_t kind = rows.required_column("kind");
  instruments::Holidays holidays;
  bool known = false;
  while (rows.next()) {
    if (rows.cell(name) != market) continue;
    known = true;
    if (rows.cell(kind) == "holiday") holidays.insert(rows.day_of(date));
  }
  if (!known) throw InputError(InputProblem::no_value, file.string(), 0, "no holidays are listed for market '" + market + "'");
  return holidays;
}

}  // namespace tally
