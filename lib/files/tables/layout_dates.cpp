// Detection of the day/month order in a table's dates, from the buffered ("held") rows. Results go to `search.layout`, whose
// `taken` list collects notes for the user.
#include <set>

#include "files/tables/cell_formats.hpp"
#include "files/tables/layout_search.hpp"
#include "market/calendar/zone.hpp"

namespace tally {
namespace {

// Monthly rows have no day above 12 to reveal the order. Read the wrong way, they are 1 to 12 January of each year, so choose the
// order that makes every date the first of a month.
bool find_monthly_date_order(LayoutSearch& search, std::size_t column) {
  for (const DateOrder order : {DateOrder::day_first, DateOrder::month_first}) {
    std::set<std::int64_t> months;
    bool first_days = true;
    search.for_each_sample_row(LayoutSearch::sample_rows, [&] {
      const auto time = written_time(search.cells[column], order);
      if (!time || !time->day) return true;
      months.insert(*time->day);
      return first_days = date_text(*time->day).ends_with("-01");
    });
    if (!first_days || months.size() <= 12) continue;
    search.layout.dates = order;
    search.layout.taken.emplace_back("dates read as the first day of each month");
    return true;
  }
  return false;
}

// A date that starts with the year gives no evidence of the day/month order.
bool begins_with_year(std::string_view text) {
  const auto digit = [&](std::size_t at) { return text[at] >= '0' && text[at] <= '9'; };
  return text.size() >= 4 && digit(0) && digit(1) && digit(2) && digit(3);
}

DateOrderEvidence evidence_of_held_rows(LayoutSearch& search, const std::vector<std::size_t>& columns) {
  DateOrderEvidence evidence;
  const bool only_first = columns.size() == 1 && columns.front() == 0;
  for (std::size_t row = search.layout.rows_before; row < search.rows.held(); ++row) {
    if (only_first && begins_with_year(search.rows.held(row))) continue;
    if (!search.cells.split(search.rows.held(row))) continue;
    for (const std::size_t column : columns)
      if (column < search.cells.size()) evidence.add(search.cells[column], search.rows.held_line(row));
  }
  return evidence;
}

}  // namespace

void find_date_order(LayoutSearch& search) {
  constexpr std::size_t bytes_max = std::size_t{1} << 23;
  std::vector<std::size_t> columns;
  for (std::size_t i = 0; i < search.layout.names.size(); ++i)
    if (i == search.layout.time || index_in_name_list(search.kind.date_columns, search.layout.names[i]) != std::string_view::npos)
      columns.push_back(i);
  DateOrderEvidence evidence = evidence_of_held_rows(search, columns);
  if (search.options.time.empty() && !columns.empty()) {
    // The first rows may all have a date such as 01/01/2024, which is unambiguous but does not reveal the order.
    const auto ends_in_year = [](std::string_view cell) { return cell.find_first_of("-/") <= 2; };
    const bool undecided = evidence.is_ambiguous() || (evidence.order(search.options, search.file) == DateOrder::unknown &&
                                                       search.all_sampled_cells(columns.front(), ends_in_year));
    if (undecided && search.rows.hold(bytes_max)) evidence = evidence_of_held_rows(search, columns);
    if (evidence.is_ambiguous() && find_monthly_date_order(search, columns.front())) return;
  }
  search.layout.dates = evidence.order(search.options, search.file);
}

}  // namespace tally
