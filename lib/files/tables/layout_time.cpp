// Detection of the columns that hold a row's date and time. Results go to `search.layout`. There, `written` has the file's own
// column names, `taken` collects notes for the user, and `documented` stays true only for the standard format.
#include <array>

#include "files/tables/layout_search.hpp"

namespace tally {
namespace {

enum class TimeContent { nothing, time_of_day, date, date_and_time };

TimeContent time_content_of(LayoutSearch& search, std::size_t column) {
  TimeContent most_complete = TimeContent::nothing;
  search.for_each_sample_row(20, [&] {
    const auto time = written_time(search.cells[column], DateOrder::day_first);
    if (time)
      most_complete = std::max(
          most_complete, time->day ? (time->of_day ? TimeContent::date_and_time : TimeContent::date) : TimeContent::time_of_day);
    return true;
  });
  return most_complete;
}

// Returns the index of `key` in a --columns value such as "Date+Time", or npos.
std::size_t index_in_time_mapping(std::string_view mapped, std::string_view key) {
  for (std::size_t rank = 0;; ++rank) {
    const std::size_t plus = mapped.find('+');
    if (name_key(mapped.substr(0, plus)) == key) return rank;
    if (plus == std::string_view::npos) return plus;
    mapped.remove_prefix(plus + 1);
  }
}

void select_time_column(LayoutSearch& search, std::size_t column, std::optional<std::size_t> of_day) {
  search.layout.time = column;
  search.layout.time_of_day = of_day;
  const std::string& written = search.layout.written[column];
  const std::string key = name_key(written);
  const std::string named = written.empty() ? name_key(search.layout.names[column]) : key;
  search.layout.utc_named = named.find("utc") != std::string::npos || named.find("gmt") != std::string::npos;
  const bool is_standard = key == "tsutc" || key == "bucketstartutc" || (key == "date" && !of_day);
  if (is_standard || written.empty()) return;
  search.layout.documented = false;
  const auto names_time = [](const std::string& name) {
    return index_in_name_list(time_names, name_key(name)) != std::string_view::npos;
  };
  if (!of_day && names_time(written) && std::ranges::count_if(search.layout.written, names_time) == 1) return;  // the only choice
  search.layout.taken.push_back("time read from column " + written + (of_day ? " and " + search.layout.written[*of_day] : ""));
}

bool find_serial_dates(LayoutSearch& search, const std::vector<std::size_t>& candidates) {
  const auto date = std::ranges::find_if(candidates, [&](std::size_t i) {
    return search.all_sampled_cells(i, [](std::string_view cell) { return serial_date(cell).has_value(); });
  });
  if (date == candidates.end()) return false;
  const auto of_day = std::ranges::find_if(candidates, [&](std::size_t i) {
    return i != *date &&
           (time_content_of(search, i) == TimeContent::time_of_day ||
            search.all_sampled_cells(i, [](std::string_view cell) { return serial_time_of_day(cell).has_value(); }));
  });
  select_time_column(search, *date, of_day == candidates.end() ? std::nullopt : std::optional(*of_day));
  search.layout.serial_dates = true;
  search.layout.serial_times =
      !search.all_sampled_cells(*date, [](std::string_view cell) { return !serial_date(cell).value_or(WrittenTime{}).of_day; });
  search.layout.taken.emplace_back("numbers in the time column read as Excel serial dates");
  return true;
}

// Selects the first column that contains dates, unless its name suggests something other than the start of a bar. In tables other
// than bars, the column must be named "index", as pandas names an unnamed index.
bool find_time_by_content(LayoutSearch& search, std::optional<std::size_t> of_day) {
  for (std::size_t i = 0; i < search.layout.names.size(); ++i) {
    const std::string key = name_key(search.layout.written[i]);
    if (&search.kind != &bar_table && search.layout.written[i] != "index") continue;
    const auto mentions = [&](const char* word) { return key.find(word) != std::string::npos; };
    if (search.has_standard_name(i) || std::ranges::any_of(std::array{"expir", "matur", "clos", "end", "file"}, mentions))
      continue;
    if (search.all_sampled_cells(
            i, [](std::string_view cell) { return cell.find_first_not_of("0123456789.") == std::string_view::npos; }))
      continue;  // any large number would parse as a Unix time
    const TimeContent content = time_content_of(search, i);
    if (content < TimeContent::date) continue;
    select_time_column(search, i, content == TimeContent::date ? of_day : std::nullopt);
    return true;
  }
  return false;
}

}  // namespace

void find_time_column(LayoutSearch& search) {
  std::vector<std::pair<std::size_t, std::size_t>> candidates;  // (rank of the name, column index)
  const std::string* const mapped = search.mapping.of("time");
  for (std::size_t i = 0; i < search.layout.names.size(); ++i) {
    const std::string key = name_key(search.layout.written[i].empty() ? search.layout.names[i] : search.layout.written[i]);
    std::size_t rank = index_in_name_list(time_names, key);
    if (mapped)
      rank = index_in_time_mapping(*mapped, key);
    else if (search.layout.written[i].empty() && search.layout.names[i].empty() && i == 0 && search.layout.rows_before > 0)
      rank = time_names.size();  // an unnamed first column ranks after every known name
    if (rank != std::string_view::npos && (mapped || !search.has_standard_name(i))) candidates.emplace_back(rank, i);
  }
  std::sort(candidates.begin(), candidates.end());
  std::optional<std::size_t> date, of_day;
  for (const auto& [rank, i] : candidates) {
    const TimeContent content = time_content_of(search, i);
    if (content == TimeContent::date_and_time) return select_time_column(search, i, std::nullopt);
    if (content == TimeContent::date && !date) date = i;
    if (content == TimeContent::time_of_day && !of_day && rank < time_names.size()) of_day = i;
  }
  if (date) return select_time_column(search, *date, of_day);
  std::vector<std::size_t> named;  // the unnamed first column may hold row numbers
  for (const auto& [rank, i] : candidates)
    if (rank < time_names.size()) named.push_back(i);
  if (find_serial_dates(search, named) || (!mapped && find_time_by_content(search, of_day))) return;
  if (!named.empty()) select_time_column(search, named.front(), std::nullopt);
}

}  // namespace tally
