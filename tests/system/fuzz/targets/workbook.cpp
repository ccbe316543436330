// Fuzz targets for .xlsx workbooks. One takes the archive. The other takes the XML of the workbook, its relationships, its
// styles, its shared strings and its sheet, so that no checksum stops a damaged input.
#include "files/tables/workbook.hpp"

#include <algorithm>

#include "files/tables/file_bytes.hpp"
#include "files/tables/row_cells.hpp"
#include "files/text_lines.hpp"
#include "tests/system/fuzz/inputs.hpp"
#include "tests/system/fuzz/laws.hpp"
#include "tests/system/fuzz/targets.hpp"

namespace tally::fuzz {

bool check_workbook_file(std::string_view input) {
  const InMemoryFile file(input);
  TableOptions options;
  options.columns = "sheet=March";
  return accepts<TextFileError>([&] { TextLines(open_table_bytes(file.path(), options)).read_all(workbook_bytes_max); });
}

bool check_workbook_parts(std::string_view input) {
  constexpr std::string_view names[] = {workbook_part, "xl/_rels/workbook.xml.rels", "xl/styles.xml", "xl/sharedStrings.xml"};
  std::vector<std::string> parts = input_parts(input);
  parts.resize(std::size(names) + 1);
  return accepts<TextFileError>([&] {
    const auto part = [&](const std::string& name) {
      return parts[static_cast<std::size_t>(std::ranges::find(names, name) - names)];
    };
    std::size_t width = 0;
    RowCells cells;
    for (const std::string& line : input_parts(sheet_as_csv("workbook", {}, part).substr(3), "\n")) {
      if (line.empty()) continue;
      expect(cells.split(line) && (width == 0 || cells.size() == width), "each row is one line of the same width");
      width = cells.size();
    }
  });
}

}  // namespace tally::fuzz
