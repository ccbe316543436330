#include "files/tables/layout.hpp"

#include <algorithm>
#include <array>
#include <set>

#include "market/calendar/zone.hpp"
#include "files/tables/headerless.hpp"
#include "files/tables/input_error.hpp"
#include "files/tables/number_text.hpp"
#include "files/tables/row_cells.hpp"
#include "files/tables/symbol_header.hpp"

namespace tally {

std::optional<std::size_t> Layout::column(std::string_view name) const {
  const auto found = std::find(names.begin(), names.end(), name);
  if (found == names.end()) return std::nullopt;
  return static_cast<std::size_t>(found - names.begin());
}

namespace {

constexpr std::size_t first_bytes = std::size_t{1} << 16, most_bytes = std::size_t{1} << 23;  // looked at, at most
constexpr std::size_t title_rows_max = 60, looked_at_max = 400, listed_symbols_max = 10;
constexpr std::string_view separators = ",;\t|";

// What --columns says: "close=Last,time=Date+Time", or the names of the columns in their order.
struct SaidColumns {
  explicit SaidColumns(const std::string& text) {
    RowCells parts;
    if (text.empty() || !parts.split(text)) return;
    for (const std::string_view part : parts) {
      const std::size_t equals = part.find('=');
      if (equals == std::string_view::npos)
        in_order.emplace_back(part);
      else
        by_name.emplace_back(part.substr(0, equals), part.substr(equals + 1));
    }
  }
  const std::string* of(std::string_view name) const {
    for (const auto& [ours, theirs] : by_name)
      if (ours == name) return &theirs;
    return nullptr;
  }

  std::vector<std::pair<std::string, std::string>> by_name;
  std::vector<std::string> in_order;
};

class LayoutSearch {
 public:
  LayoutSearch(RowTexts& rows, const TableKind& kind, const TableOptions& words, const std::string& file)
      : rows_(rows), kind_(kind), words_(words), said_(words.columns), file_(file) {}

  Layout find() {
    rows_.hold(first_bytes);
    if (rows_.held() == 0) {
      rows_.next();  // throws where it is damage that left nothing
      fail(InputProblem::no_header, 0, "the file is empty. Its first line must name the columns");
    }
    if (!said_.in_order.empty())
      name_in_order();
    else if (!find_header() && !find_headerless())
      take_first_row();
    cells_ = RowCells(found_.separator);
    if (kind_.timed) find_time();
    find_decimal();
    if (kind_.timed) find_date_order();
    if (kind_.timed) find_scaled_prices();
    return std::move(found_);
  }

 private:
  [[noreturn]] void fail(InputProblem problem, std::size_t line, const std::string& why) const {
    throw InputError(problem, file_, line, why);
  }

  // ---- the header

  void name_in_order() {
    found_.separator = most_frequent_separator(rows_.held(0));
    found_.names = said_.in_order;
    found_.written.resize(found_.names.size());
    cells_ = RowCells(found_.separator);
    const bool header = cells_.split(rows_.held(0)) && std::none_of(cells_.begin(), cells_.end(), [](std::string_view cell) {
                          return number_text(cell, '.') || written_time(cell, DateOrder::day_first);
                        });
    found_.rows_before = header ? 1 : 0;
  }

  bool find_header() {
    if (kind_.columns.empty()) return false;
    for (std::size_t row = 0; row < std::min(rows_.held(), title_rows_max); ++row)
      for (const char separator : separators) {
        if (rows_.held(row).find(separator) == std::string_view::npos) continue;
        cells_ = RowCells(separator);
        if (!cells_.split(rows_.held(row))) continue;
        const std::vector<std::string> header(cells_.begin(), cells_.end());
        const bool complete = name_columns(header);
        std::optional<SymbolHeader> symbols;
        if (&kind_ == &bar_table) symbols = complete ? multi_row_header(rows_, row, separator) : flattened_header(header);
        if (!complete && !symbols) continue;
        found_.separator = separator;
        found_.rows_before = row + 1;
        found_.header_line = rows_.held_line(row);
        if (symbols) select_symbol(*symbols);
        find_section();
        note_columns();
        return true;
      }
    return false;
  }

  void select_symbol(const SymbolHeader& header) {
    const std::vector<std::string>& symbols = header.symbols;
    const std::string& symbol = !words_.symbol.empty() ? words_.symbol : symbols.size() == 1 ? symbols.front() : words_.product;
    if (std::ranges::find(symbols, symbol) == symbols.end()) {
      std::string list;
      for (std::size_t i = 0; i < std::min(symbols.size(), listed_symbols_max); ++i) list += (i == 0 ? "" : ", ") + symbols[i];
      if (symbols.size() > listed_symbols_max) list += ", ...";
      fail(InputProblem::doubt, found_.header_line,
           (words_.symbol.empty() ? "the file contains more than one symbol (" : "the file has no symbol " + symbol + " (only ") +
               list + "). Select one with --symbol");
    }
    name_columns(header.names_for(symbol));
    found_.rows_before += header.rows_after;
    found_.symbol_in_header = true;
    found_.documented = false;
    found_.taken.push_back("prices read from the columns of " + symbol);
  }

  // Names the columns that are known. Returns true if the header has all that this kind of table needs.
  bool name_columns(const std::vector<std::string>& header) {
    const std::size_t count = header.size();
    std::vector<std::string> keys;
    keys.reserve(count);
    for (const std::string& cell : header) keys.push_back(name_key(cell));
    found_.names.assign(count, "");
    for (const bool told : {true, false})  // what --columns says comes first
      for (const KnownColumn& column : kind_.columns)
        if ((said_.of(column.name) != nullptr) == told)
          if (const auto at = place_of(column, keys)) found_.names[*at] = column.name;
    const auto there = [&](std::string_view names) {
      while (!names.empty()) {
        const std::string_view name = names.substr(0, names.find(' '));
        if (!found_.column(name)) return false;
        names.remove_prefix(std::min(name.size() + 1, names.size()));
      }
      return true;
    };
    const bool complete = std::any_of(kind_.needs.begin(), kind_.needs.end(), there);
    found_.written = header;
    for (std::size_t i = 0; i < count; ++i) {
      if (!found_.names[i].empty()) continue;
      found_.names[i] = header[i];
      if (is_known(i)) found_.names[i] += '*';  // our name, but --columns says another one
    }
    return complete;
  }

  // The column that is `column`: as --columns says, by our name, or by the best of others' that is not another one's already.
  std::optional<std::size_t> place_of(const KnownColumn& column, const std::vector<std::string>& keys) const {
    const std::string ours = name_key(column.name);
    const std::string* const told = said_.of(column.name);
    const std::string said = told ? name_key(*told) : "";
    if (told && said == "none") return std::nullopt;
    std::optional<std::size_t> best;
    std::size_t best_place = std::string_view::npos;
    for (std::size_t i = 0; i < keys.size(); ++i) {
      if (!found_.names[i].empty() || keys[i].empty()) continue;
      if (!told && is_named_itself(keys[i], column)) continue;
      const std::size_t place = told              ? (keys[i] == said ? 0 : std::string_view::npos)
                                : keys[i] == ours ? 0
                                                  : place_among(column.also, keys[i]);
      const std::size_t rank = !told && keys[i] != ours && place != std::string_view::npos ? place + 1 : place;
      if (rank >= best_place) continue;
      best = i;
      best_place = rank;
    }
    return best;
  }
  // Another column's own name is never taken for this one.
  bool is_named_itself(const std::string& key, const KnownColumn& column) const {
    return std::any_of(kind_.columns.begin(), kind_.columns.end(),
                       [&](const KnownColumn& other) { return other.name != column.name && name_key(other.name) == key; });
  }

  void find_section() {
    if (cells_.size() < 4) return;
    const std::string_view first = cells_[0], second = cells_[1];
    if (second == "Header")
      found_.section = {std::string(first), "Data"};
    else if (first == "HEADER")
      found_.section = {"DATA", std::string(second)};
  }

  void note_columns() {
    for (const KnownColumn& column : kind_.columns) {
      const auto same = [&](const std::string& written) { return name_key(written) == name_key(column.name); };
      if (!said_.of(column.name) && std::count_if(found_.written.begin(), found_.written.end(), same) > 1)
        fail(InputProblem::repeated_column, found_.header_line,
             "column '" + std::string(column.name) + "' appears twice in the header");
      const auto at = found_.column(column.name);
      if (!at || found_.written[*at] == column.name) continue;
      const std::string key = name_key(found_.written[*at]);
      if (key != name_key(column.name)) {
        found_.documented = false;
        found_.taken.push_back(std::string(column.name) + " read from column " + found_.written[*at]);
      }
    }
  }

  bool find_headerless() {
    const auto form = headerless_form(rows_, kind_.what);
    if (!form) return false;
    found_.separator = form->separator;
    found_.names = form->names;
    found_.written.assign(found_.names.size(), "");
    found_.documented = false;
    std::string order;
    for (const std::string& name : found_.names)
      if (!name.empty()) order += (order.empty() ? "" : ", ") + name;
    found_.taken.push_back("no header found, columns read as " + order);
    return true;
  }

  // As it stands: whoever asks for a column says what is missing.
  void take_first_row() {
    if (const std::string_view row = rows_.held(0); row.starts_with('<') && row.find_first_of("=/!") != std::string_view::npos)
      fail(InputProblem::missing_column, 0, "the file is XML or HTML. Export it as CSV");
    found_.separator = most_frequent_separator(rows_.held(0));
    cells_ = RowCells(found_.separator);
    found_.header_line = rows_.held_line(0);
    if (!cells_.split(rows_.held(0)))
      fail(InputProblem::broken_quotes, found_.header_line, "a quoted field has no closing quote. Add the closing quote");
    found_.rows_before = 1;
    found_.names.clear();
    for (const std::string_view cell : cells_) {
      if (std::find(found_.names.begin(), found_.names.end(), cell) != found_.names.end())
        fail(InputProblem::repeated_column, found_.header_line, "column '" + std::string(cell) + "' appears twice in the header");
      found_.names.emplace_back(cell);
    }
    found_.written = found_.names;
    if (!kind_.timed) return;
    name_columns({cells_.begin(), cells_.end()});
    note_columns();
  }

  static char most_frequent_separator(std::string_view row) {
    const auto count = [&](char separator) { return std::count(row.begin(), row.end(), separator); };
    return *std::max_element(separators.begin(), separators.end(), [&](char a, char b) { return count(a) < count(b); });
  }

  // ---- the rows behind it

  // `see` gets the cells of the first rows, until it has seen enough.
  template <class See>
  void look_at_rows(std::size_t from, std::size_t most, See see) {
    std::size_t seen = 0;
    for (std::size_t row = std::max(from, found_.rows_before); row < rows_.held() && seen < most; ++row) {
      if (!cells_.split(rows_.held(row)) || cells_.size() < found_.names.size()) continue;
      if (found_.section && (cells_[0] != found_.section->first || cells_[1] != found_.section->second)) continue;
      ++seen;
      if (!see()) return;
    }
  }

  // ---- when

  enum class Says { nothing, time_of_day, date, moment };

  Says says(std::size_t column) {
    Says most = Says::nothing;
    look_at_rows(0, 20, [&] {
      const auto time = written_time(cells_[column], DateOrder::day_first);
      if (time) most = std::max(most, time->day ? (time->of_day ? Says::moment : Says::date) : Says::time_of_day);
      return true;
    });
    return most;
  }

  void find_time() {
    std::vector<std::pair<std::size_t, std::size_t>> candidates;  // by place among the names
    const std::string* const told = said_.of("time");
    for (std::size_t i = 0; i < found_.names.size(); ++i) {
      const std::string key = name_key(found_.written[i].empty() ? found_.names[i] : found_.written[i]);
      std::size_t place = place_among(time_names, key);
      if (told)
        place = names_in(*told, key);
      else if (found_.written[i].empty() && found_.names[i].empty() && i == 0 && found_.rows_before > 0)
        place = time_names.size();
      if (place != std::string_view::npos && (told || !is_known(i))) candidates.emplace_back(place, i);
    }
    std::sort(candidates.begin(), candidates.end());
    std::optional<std::size_t> date, of_day;
    for (const auto& [place, i] : candidates) {
      const Says what = says(i);
      if (what == Says::moment) return take_time(i, std::nullopt);
      if (what == Says::date && !date) date = i;
      if (what == Says::time_of_day && !of_day && place < time_names.size()) of_day = i;
    }
    if (date) return take_time(*date, of_day);
    std::vector<std::size_t> named;  // the unnamed first column may hold row numbers
    for (const auto& [place, i] : candidates)
      if (place < time_names.size()) named.push_back(i);
    if (find_serial_dates(named) || (!told && find_time_by_content(of_day))) return;
    if (!named.empty()) take_time(named.front(), std::nullopt);
  }

  // Whether the first rows have cells in this column, and `fits` accepts all of them.
  template <class Fits>
  bool all_cells(std::size_t column, Fits fits) {
    bool any = false, all = true;
    look_at_rows(0, 20, [&] {
      if (says_nothing(cells_[column])) return true;
      any = true;
      return all = fits(cells_[column]);
    });
    return any && all;
  }

  bool find_serial_dates(const std::vector<std::size_t>& candidates) {
    const auto date = std::ranges::find_if(candidates, [&](std::size_t i) {
      return all_cells(i, [](std::string_view cell) { return serial_date(cell).has_value(); });
    });
    if (date == candidates.end()) return false;
    const auto of_day = std::ranges::find_if(candidates, [&](std::size_t i) {
      return i != *date && (says(i) == Says::time_of_day ||
                            all_cells(i, [](std::string_view cell) { return serial_time_of_day(cell).has_value(); }));
    });
    take_time(*date, of_day == candidates.end() ? std::nullopt : std::optional(*of_day));
    found_.serial_dates = true;
    found_.serial_times =
        !all_cells(*date, [](std::string_view cell) { return !serial_date(cell).value_or(WrittenTime{}).of_day; });
    found_.taken.emplace_back("numbers in the time column read as Excel serial dates");
    return true;
  }

  // Bars only: the first column of dates, unless its name shows that they do not mark the start of a bar.
  bool find_time_by_content(std::optional<std::size_t> of_day) {
    if (&kind_ != &bar_table) return false;
    for (std::size_t i = 0; i < found_.names.size(); ++i) {
      const std::string key = name_key(found_.written[i]);
      const auto mentions = [&](const char* word) { return key.find(word) != std::string::npos; };
      if (is_known(i) || std::ranges::any_of(std::array{"expir", "matur", "clos", "end", "file"}, mentions)) continue;
      if (all_cells(i, [](std::string_view cell) { return cell.find_first_not_of("0123456789.") == std::string_view::npos; }))
        continue;  // any large number passes for a Unix time
      const Says what = says(i);
      if (what < Says::date) continue;
      take_time(i, what == Says::date ? of_day : std::nullopt);
      return true;
    }
    return false;
  }

  // "Date+Time"
  static std::size_t names_in(std::string_view told, std::string_view key) {
    for (std::size_t place = 0;; ++place) {
      const std::size_t plus = told.find('+');
      if (name_key(told.substr(0, plus)) == key) return place;
      if (plus == std::string_view::npos) return plus;
      told.remove_prefix(plus + 1);
    }
  }
  bool is_known(std::size_t i) const {
    return std::any_of(kind_.columns.begin(), kind_.columns.end(),
                       [&](const KnownColumn& column) { return column.name == found_.names[i]; });
  }

  void take_time(std::size_t column, std::optional<std::size_t> of_day) {
    found_.time = column;
    found_.time_of_day = of_day;
    const std::string& written = found_.written[column];
    const std::string key = name_key(written);
    const std::string named = written.empty() ? name_key(found_.names[column]) : key;
    found_.utc_named = named.find("utc") != std::string::npos || named.find("gmt") != std::string::npos;
    const bool ours = key == "tsutc" || key == "bucketstartutc" || (key == "date" && !of_day);
    if (ours || written.empty()) return;
    found_.documented = false;
    found_.taken.push_back("time read from column " + written + (of_day ? " and " + found_.written[*of_day] : ""));
  }

  void find_date_order() {
    if (words_.time == "day-first") found_.dates = DateOrder::day_first;
    if (words_.time == "month-first") found_.dates = DateOrder::month_first;
    if (!found_.time || found_.dates != DateOrder::unknown) return;
    std::optional<std::string> doubt;
    std::size_t doubt_line = 0, others = 0, row = found_.rows_before;
    do {
      for (; row < rows_.held() && others < looked_at_max; ++row) {
        if (!cells_.split(rows_.held(row)) || cells_.size() <= *found_.time) continue;
        const auto time = written_time(cells_[*found_.time]);
        if (time && time->order != DateOrder::unknown) {
          found_.dates = time->order;
          return;
        }
        if (!time || !time->doubtful) {
          ++others;
        } else if (!doubt) {
          doubt = cells_[*found_.time];
          doubt_line = rows_.held_line(row);
        }
      }
    } while (doubt && rows_.hold(most_bytes));
    if (doubt && !find_monthly_date_order(*found_.time))
      fail(InputProblem::doubt, doubt_line, "'" + *doubt + "' is an ambiguous date. Pass --time day-first or --time month-first");
  }

  // Monthly rows never show the order by a day above 12. Read the wrong way, they are 1 to 12 January of each year.
  bool find_monthly_date_order(std::size_t column) {
    for (const DateOrder order : {DateOrder::day_first, DateOrder::month_first}) {
      std::set<std::int64_t> months;
      bool first_days = true;
      look_at_rows(0, looked_at_max, [&] {
        const auto time = written_time(cells_[column], order);
        if (!time || !time->day) return true;
        months.insert(*time->day);
        return first_days = date_text(*time->day).ends_with("-01");
      });
      if (!first_days || months.size() <= 12) continue;
      found_.dates = order;
      found_.taken.emplace_back("dates read as the first day of each month");
      return true;
    }
    return false;
  }

  // ---- numbers

  // Databento writes prices as integers in units of 1e-9, unless the download asks for decimals.
  void find_scaled_prices() {
    if (!found_.column("ts_event") && !found_.column("rtype")) return;
    std::vector<std::size_t> prices;
    for (const char* const name : {"open", "high", "low", "close", "price", "bid", "ask"})
      if (const auto column = found_.column(name)) prices.push_back(*column);
    const auto is_scaled = [](std::string_view cell) {
      return cell == "0" || (cell.size() >= 7 && cell.find_first_not_of("-0123456789") == std::string_view::npos);
    };
    if (prices.empty() || !std::ranges::all_of(prices, [&](std::size_t column) { return all_cells(column, is_scaled); })) return;
    found_.scaled_columns = std::move(prices);
    found_.taken.emplace_back("integer prices read in units of 1e-9");
  }

  void find_decimal() {
    if (const std::string* const told = said_.of("decimal")) {
      found_.decimal = *told == "comma" ? ',' : '.';
      return;
    }
    if (kind_.columns.empty() && found_.separator == ',') return;
    std::size_t points = 0, commas = 0;
    std::string open;     // may be 1234 or 1.234
    std::string pointed;  // the same with a point, where dates have points, too
    look_at_rows(0, looked_at_max, [&] {
      for (std::size_t i = 0; i < found_.names.size(); ++i) {
        if (!holds_numbers(i)) continue;
        const std::string_view cell = cells_[i];
        const auto sign = decimal_sign_in(cell);
        if (sign)
          ++(*sign == ',' ? commas : points);
        else if (open.empty() && cell.find(',') != std::string_view::npos && number_text(cell, ','))
          open = cell;
        else if (pointed.empty() && cell.find('.') != std::string_view::npos && number_text(cell, '.') && is_date_with_points())
          pointed = cell;
      }
      return true;
    });
    // A comma between cells is none before decimals; where another sign parts them, it is because the comma is taken.
    // One odd cell among hundreds is that cell's own mistake.
    if (std::min(commas, points) * 20 > std::max(commas, points))
      fail(InputProblem::doubt, 0,
           "the file mixes decimal points and decimal commas. Pass --columns decimal=comma or --columns decimal=point");
    const bool comma = commas > points || (points == 0 && !open.empty() && found_.separator == ';');
    if (!comma && points == 0 && open.empty()) open = pointed;
    if (!comma && points == 0 && !open.empty() && found_.separator != ',')
      fail(InputProblem::doubt, 0,
           "'" + open +
               "' is ambiguous: the separator may mark thousands or decimals. Pass --columns decimal=comma or --columns "
               "decimal=point");
    if (!comma) return;
    found_.decimal = ',';
    found_.taken.emplace_back("commas read as decimal separators");
  }
  // 31.01.2024: whoever writes so, mostly parts thousands by points, too.
  bool is_date_with_points() const {
    if (!found_.time) return false;
    const std::string_view date = cells_[*found_.time];
    const std::size_t first = date.find('.'), second = date.find('.', first + 1);
    return first <= 2 && second != std::string_view::npos && second - first <= 3;
  }
  bool holds_numbers(std::size_t i) const {
    if (kind_.columns.empty()) return i != found_.time;
    return std::any_of(kind_.columns.begin(), kind_.columns.end(),
                       [&](const KnownColumn& column) { return column.number && column.name == found_.names[i]; });
  }

  RowTexts& rows_;
  const TableKind& kind_;
  const TableOptions& words_;
  const SaidColumns said_;
  const std::string& file_;
  RowCells cells_;
  Layout found_;
};

}  // namespace

Layout layout_of(RowTexts& rows, const TableKind& kind, const TableOptions& words, const std::string& file) {
  return LayoutSearch(rows, kind, words, file).find();
}

}  // namespace tally
