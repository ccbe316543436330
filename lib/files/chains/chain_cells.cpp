#include "files/chains/chain_cells.hpp"

namespace tally {

instruments::Right right_cell(const TableFile& rows, std::size_t column) {
  const std::string_view cell = rows.cell(column);
  if (cell == "C" || cell == "P") return cell == "C" ? instruments::Right::call : instruments::Right::put;
  const std::string word = name_key(cell);
  if (word == "c" || word == "call" || word == "calls") return instruments::Right::call;
  if (word == "p" || word == "put" || word == "puts") return instruments::Right::put;
  rows.fail(InputProblem::no_value,
            "right: '" + std::string(cell.substr(0, 48)) + "' is not valid. Expected C (call) or P (put)");
}

}  // namespace tally
