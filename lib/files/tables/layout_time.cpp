// Detection of the columns that hold a row's date and time.
#include <array>

#include "files/tables/layout_search.hpp"

namespace tally {
namespace {

enum class TimeContent { nothing, time_of_day, date, moment };

TimeContent time_content_of(LayoutSearch& search, std::size_t column) {
  TimeContent most = TimeContent::nothing;
  search.sample(20, [&] {
    const auto time = written_time(search.cells[column], DateOrder::day_first);
    if (time)
      most = std::max(most, time->day ? (time->of_day ? TimeContent::moment : TimeContent::date) : TimeContent::time_of_day);
    return true;
  });
  return most;
}

// Returns the index of `key` in a --columns value such as "Date+Time", or npos.
std::size_t index_in_time_mapping(std::string_view mapped, std::string_view key) {
  for (std::size_t place = 0;; ++place) {
    const std::size_t plus = mapped.find('+');
    if (name_key(mapped.substr(0, plus)) == key) return place;
    if (plus == std::string_view::npos) return plus;
    mapped.remove_prefix(plus + 1);
  }
}

void take_time(LayoutSearch& search, std::size_t column, std::optional<std::size_t> of_day) {
  search.found.time = column;
  search.found.time_of_day = of_day;
  const std::string& written = search.found.written[column];
  const std::string key = name_key(written);
  const std::string named = written.empty() ? name_key(search.found.names[column]) : key;
  search.found.utc_named = named.find("utc") != std::string::npos || named.find("gmt") != std::string::npos;
  const bool is_standard = key == "tsutc" || key == "bucketstartutc" || (key == "date" && !of_day);
  if (is_standard || written.empty()) return;
  search.found.documented = false;
  const auto names_time = [](const std::string& name) {
    return place_among(time_names, name_key(name)) != std::string_view::npos;
  };
  if (!of_day && names_time(written) && std::ranges::count_if(search.found.written, names_time) == 1) return;  // the only choice
  search.found.taken.push_back("time read from column " + written + (of_day ? " and " + search.found.written[*of_day] : ""));
}

bool find_serial_dates(LayoutSearch& search, const std::vector<std::size_t>& candidates) {
  const auto date = std::ranges::find_if(candidates, [&](std::size_t i) {
    return search.all_cells(i, [](std::string_view cell) { return serial_date(cell).has_value(); });
  });
  if (date == candidates.end()) return false;
  const auto of_day = std::ranges::find_if(candidates, [&](std::size_t i) {
    return i != *date && (time_content_of(search, i) == TimeContent::time_of_day ||
                          search.all_cells(i, [](std::string_view cell) { return serial_time_of_day(cell).has_value(); }));
  });
  take_time(search, *date, of_day == candidates.end() ? std::nullopt : std::optional(*of_day));
  search.found.serial_dates = true;
  search.found.serial_times =
      !search.all_cells(*date, [](std::string_view cell) { return !serial_date(cell).value_or(WrittenTime{}).of_day; });
  search.found.taken.emplace_back("numbers in the time column read as Excel serial dates");
  return true;
}

// Selects the first column that contains dates, unless its name suggests something other than the start of a bar. In tables other
// than bars, the column must be named "index", as pandas names an unnamed index.
bool find_time_by_content(LayoutSearch& search, std::optional<std::size_t> of_day) {
  for (std::size_t i = 0; i < search.found.names.size(); ++i) {
    const std::string key = name_key(search.found.written[i]);
    if (&search.kind != &bar_table && search.found.written[i] != "index") continue;
    const auto mentions = [&](const char* word) { return key.find(word) != std::string::npos; };
    if (search.is_known(i) || std::ranges::any_of(std::array{"expir", "matur", "clos", "end", "file"}, mentions)) continue;
    if (search.all_cells(i,
                         [](std::string_view cell) { return cell.find_first_not_of("0123456789.") == std::string_view::npos; }))
      continue;  // any large number would parse as a Unix time
    const TimeContent content = time_content_of(search, i);
    if (content < TimeContent::date) continue;
    take_time(search, i, content == TimeContent::date ? of_day : std::nullopt);
    return true;
  }
  return false;
}

}  // namespace

void find_time_column(LayoutSearch& search) {
  std::vector<std::pair<std::size_t, std::size_t>> candidates;  // (rank of the name, column index)
  const std::string* const mapped = search.mapping.of("time");
  for (std::size_t i = 0; i < search.found.names.size(); ++i) {
    const std::string key = name_key(search.found.written[i].empty() ? search.found.names[i] : search.found.written[i]);
    std::size_t place = place_among(time_names, key);
    if (mapped)
      place = index_in_time_mapping(*mapped, key);
    else if (search.found.written[i].empty() && search.found.names[i].empty() && i == 0 && search.found.rows_before > 0)
      place = time_names.size();
    if (place != std::string_view::npos && (mapped || !search.is_known(i))) candidates.emplace_back(place, i);
  }
  std::sort(candidates.begin(), candidates.end());
  std::optional<std::size_t> date, of_day;
  for (const auto& [place, i] : candidates) {
    const TimeContent content = time_content_of(search, i);
    if (content == TimeContent::moment) return take_time(search, i, std::nullopt);
    if (content == TimeContent::date && !date) date = i;
    if (content == TimeContent::time_of_day && !of_day && place < time_names.size()) of_day = i;
  }
  if (date) return take_time(search, *date, of_day);
  std::vector<std::size_t> named;  // the unnamed first column may hold row numbers
  for (const auto& [place, i] : candidates)
    if (place < time_names.size()) named.push_back(i);
  if (find_serial_dates(search, named) || (!mapped && find_time_by_content(search, of_day))) return;
  if (!named.empty()) take_time(search, named.front(), std::nullopt);
}

}  // namespace tally
