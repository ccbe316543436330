// Decides whether a column of a bar file identifies a contract (a symbol, an expiry, a strike), and so divides the file into
// several series. An unknown column counts if it distinguishes rows with the same timestamp, or if its values repeat in blocks.
#include "files/bars/contract_columns.hpp"

#include <set>

namespace tally {
namespace {

bool cells_identify_contract(TableFile& rows, std::size_t column, std::size_t time, bool named_like_an_id) {
  std::map<std::string, std::string> value_at;  // the first value seen at each timestamp
  std::set<std::string> values;
  std::string previous;
  std::size_t count = 0, runs = 0;
  bool numeric = true, separates_rows = false;
  rows.look_ahead([&](const RowCells& cells) {
    const std::string value(cells[column]);
    if (is_missing_value(value)) return;
    ++count;
    values.insert(value);
    if (value != previous) ++runs;
    previous = value;
    numeric = numeric && number_text(value, rows.decimal());
    separates_rows |= value_at.try_emplace(std::string(cells[time]), value).first->second != value;
  });
  const bool repeats = values.size() == 1 || (count > 0 && values.size() * 2 <= count);
  if (numeric && !named_like_an_id) return separates_rows && (repeats || count < 8);
  return separates_rows || (repeats && runs == values.size());
}

}  // namespace

bool identifies_contract(TableFile& rows, std::size_t column) {
  constexpr std::string_view contract_names = "symbol expir* right strike contract timeframe per period resolution";
  constexpr std::string_view measurement_names = "volume turnover change index unnamed0 bidsize asksize adj*";
  const std::string key = name_key(rows.header()[column]);
  const auto is_among = [&](std::string_view names) { return index_in_name_list(names, key) != std::string::npos; };
  if (is_among(contract_names)) return true;
  const std::optional<std::size_t> time = rows.time_column();
  if (!time || !rows.documented() || key.empty() || is_among(measurement_names) || is_among(time_names)) return false;
  if (key.find("time") != std::string::npos || key.ends_with("utc")) return false;
  return cells_identify_contract(rows, column, *time, key.ends_with("id") || key.ends_with("code"));
}

}  // namespace tally
