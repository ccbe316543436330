// Parses the times of a table's held (read-ahead) rows, up to the first row that is too short or has no valid time.
#include "files/tables/regular_rows.hpp"

#include "files/tables/row_cells.hpp"
#include "files/time_text.hpp"

namespace tally {

void RegularRows::extend(const RowTexts& rows, const Layout& layout) {
  const std::size_t width = layout.names.size(), held = rows.held();
  numeric.resize(width, true);
  if (stopped || !layout.time || layout.section) return;
  const RowTime reader_before = reader;
  const std::size_t end_before = end;
  std::size_t count = times.size();
  times.resize(count + held - std::min(end, held));
  local_times.resize(times.size());
  try {
    for (RowCells cells(layout.separator); end < held && cells.split(rows.held(end)) && cells.size() >= width; ++end, ++count) {
      times[count] = reader.at(cells[*layout.time], layout.time_of_day ? cells[*layout.time_of_day] : std::string_view());
      local_times[count] = reader.local_ns();
      for (std::size_t i = 0; i < width; ++i)
        if (cells[i].empty() || cells[i].front() < '0' || cells[i].front() > '9') numeric[i] = false;
    }
  } catch (const TimeError&) {  // the invalid time may have changed the reader, so this call adds nothing
    reader = reader_before;
    count -= end - end_before;
    end = end_before;
  }
  stopped = end < held;
  times.resize(count);
  local_times.resize(count);
}

}  // namespace tally
