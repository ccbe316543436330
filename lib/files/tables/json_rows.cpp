// Converts a table that is stored as JSON (arrays, records, or records keyed by time) to CSV rows for the common table reader.
#include "files/tables/json_rows.hpp"

#include <algorithm>
#include <array>
#include <boost/json/parser.hpp>
#include <charconv>
#include <vector>

#include "files/tables/written_time.hpp"
#include "files/text_lines.hpp"

namespace tally {
namespace {

constexpr std::string_view json_blanks = " \t\r\n";
constexpr std::size_t json_columns_max = 1'000;
constexpr std::size_t json_cells_per_field_max = 16, json_spare_cells = 10'000'000;

// Python writes NaN for a missing number, which is not JSON.
std::string without_nan(std::string text) {
  if (text.find("NaN") == std::string::npos) return text;
  std::string replaced;
  std::size_t from = 0;
  for (std::size_t at = text.find("NaN"); at != std::string::npos; at = text.find("NaN", from)) {
    replaced.append(text, from, at - from).append("null");
    from = at + 3;
  }
  return replaced.append(text, from);
}

// Several documents in a row, as in JSON Lines, become one array.
boost::json::value parse_json_documents(std::string_view text, const std::string& file) {
  boost::json::array documents;
  boost::json::parser parser;
  for (std::size_t at = 0; at != std::string_view::npos; at = text.find_first_not_of(json_blanks, at)) {
    boost::json::error_code error;
    parser.reset();
    at += parser.write_some(text.data() + at, text.size() - at, error);
    if (error)
      throw TextFileError(file + ": invalid JSON at character " + std::to_string(at + 1) + " (" + error.message() +
                          "). Check that the file is complete");
    documents.push_back(parser.release());
  }
  if (documents.size() == 1) return std::move(documents.front());
  return documents;
}

bool is_json_table(const boost::json::value& value) {
  if (const auto* const rows = value.if_array()) return !rows->empty() && rows->front().is_structured();
  const auto* const records = value.if_object();
  if (!records || records->empty() || !records->begin()->value().is_object()) return false;
  const auto time = written_time(records->begin()->key(), DateOrder::day_first);
  return time && time->day;
}

struct JsonTable {
  std::string key;
  const boost::json::value* rows = nullptr;
  const boost::json::object* parent = nullptr;
};

void find_json_tables(const JsonTable& candidate, std::vector<JsonTable>& tables) {
  if (is_json_table(*candidate.rows))
    tables.push_back(candidate);
  else if (const auto* const members = candidate.rows->if_object())
    for (const auto& member : *members) find_json_tables({std::string(member.key()), &member.value(), members}, tables);
}

// A double is printed with 15 digits, because the parser does not guarantee the last two.
std::string csv_cell_of(const boost::json::value& value) {
  if (value.is_int64()) return std::to_string(value.get_int64());
  if (value.is_uint64()) return std::to_string(value.get_uint64());
  if (value.is_bool()) return value.get_bool() ? "true" : "false";
  if (value.is_double()) {
    std::array<char, 32> text{};
    return {text.data(), std::to_chars(text.begin(), text.end(), value.get_double(), std::chars_format::general, 15).ptr};
  }
  if (!value.is_string()) return value.is_null() ? "null" : "";
  std::string quoted = "\"";
  for (const char c : value.get_string()) quoted.append(c == '"' ? 2 : 1, c);
  return quoted + '"';
}

std::string csv_row_of(const std::vector<std::string>& cells) {
  std::string row;
  for (const std::string& cell : cells) row.append(cell).append(&cell == &cells.back() ? "" : ",");
  return row;
}

// Records with their fields in columns. Nested objects are flattened, and only the sides of a quote keep their prefix.
class JsonRecords {
 public:
  void add(const boost::json::value& record, std::string_view time = {}) {
    cells_.clear();
    if (!time.empty()) set_cell("time", boost::json::value(time));
    if (record.is_object()) set_cells(record.get_object(), "");
    cells_.resize(names_.size());
    rows_.emplace_back(csv_row_of(cells_), cells_.size());
    // Every row gets every column, so a small file could otherwise become gigabytes of empty cells.
    if (rows_.size() * names_.size() > json_cells_per_field_max * fields_ + json_spare_cells)
      throw TextFileError(
          "the JSON records have too few keys in common: their table would exceed the limit of 10 million cells plus 16 per "
          "value. Give every record the same keys");
  }

  void emit_to(const std::function<void(std::string_view)>& emit) {
    std::vector<std::string> header;
    header.reserve(names_.size());
    for (const std::string& name : names_) header.push_back(csv_cell_of(boost::json::value(name)));
    emit(csv_row_of(header));
    for (auto& [row, width] : rows_) emit(row.append(names_.size() - width, ','));
  }

 private:
  void set_cells(const boost::json::object& fields, const std::string& prefix) {
    for (const auto& field : fields) {
      const std::string name(field.key());
      if (field.value().is_object())
        set_cells(field.value().get_object(), name == "bid" || name == "ask" ? name + '_' : prefix);
      else
        set_cell(prefix + name, field.value());
    }
  }

  void set_cell(const std::string& name, const boost::json::value& value) {
    const auto column = static_cast<std::size_t>(std::ranges::find(names_, name) - names_.begin());
    if (column == json_columns_max) return;
    if (column == names_.size()) names_.push_back(name);
    cells_.resize(names_.size());
    cells_[column] = csv_cell_of(value);
    ++fields_;
  }

  std::size_t fields_ = 0;
  std::vector<std::string> names_, cells_;
  std::vector<std::pair<std::string, std::size_t>> rows_;  // each CSV row and its column count when it was added
};

std::vector<std::string> csv_cells_of(const boost::json::value& row) {
  std::vector<std::string> cells;
  if (const auto* const values = row.if_array())
    for (const boost::json::value& value : *values) cells.push_back(csv_cell_of(value));
  return cells;
}

// pandas writes the column names and the index beside the rows (orient="split").
void emit_json_arrays(const JsonTable& table, const std::function<void(std::string_view)>& emit) {
  const boost::json::array& rows = table.rows->get_array();
  const auto sibling_array = [&](const char* key) {
    const boost::json::value* const found = table.parent ? table.parent->if_contains(key) : nullptr;
    return found ? csv_cells_of(*found) : std::vector<std::string>();
  };
  const std::vector<std::string> columns = sibling_array("columns"), index = sibling_array("index");
  const bool indexed = index.size() == rows.size();
  if (!columns.empty()) emit((indexed ? "," : "") + csv_row_of(columns));
  for (std::size_t i = 0; i < rows.size(); ++i) emit((indexed ? index[i] + ',' : "") + csv_row_of(csv_cells_of(rows[i])));
}

}  // namespace

bool starts_like_json(std::string_view text) {
  const std::size_t first = text.find_first_not_of(json_blanks);
  if (first == std::string_view::npos) return false;
  const std::size_t second = text.find_first_not_of(json_blanks, first + 1);
  if (second == std::string_view::npos) return false;
  return text[first] == '[' ? text[second] == '[' || text[second] == '{' : text[first] == '{' && text[second] == '"';
}

void convert_json_table(std::string text, const std::string& file, const std::function<void(std::string_view)>& emit) {
  const boost::json::value root = parse_json_documents(without_nan(std::move(text)), file);
  std::vector<JsonTable> tables;
  find_json_tables({"", &root, nullptr}, tables);
  if (tables.empty())
    throw TextFileError(file +
                        ": the JSON contains no list of rows. Expected a list such as [[time, open, high, low, close], ...]");
  if (tables.size() > 1)
    throw TextFileError(file + ": the JSON contains several lists of rows (" + tables[0].key + " and " + tables[1].key +
                        "). Save each one to a file of its own");
  const boost::json::value& rows = *tables.front().rows;
  if (rows.is_array() && rows.get_array().front().is_array()) return emit_json_arrays(tables.front(), emit);
  JsonRecords records;
  if (rows.is_array())
    for (const boost::json::value& record : rows.get_array()) records.add(record);
  else
    for (const auto& record : rows.get_object()) records.add(record.value(), record.key());
  records.emit_to(emit);
}

}  // namespace tally
