#include "files/bar_rows.hpp"

#include <algorithm>

#include "market/boundary/possible.hpp"
#include "files/tables/table_file.hpp"
#include "files/time_text.hpp"
#include "files/wall_time.hpp"

namespace tally {
namespace {

constexpr std::array price_names = {"open", "high", "low", "close"};
constexpr Int128 units_per_unit = 1'000'000'000;  // of 1e-18 in 1e-9

void append(std::string& list, std::string_view cell) {
  if (!list.empty()) list += ',';
  list += cell;
}

// Bars are blamed by the file's name and line, as they are wherever they come from.
template <class Read>
auto blaming_rows(const std::string& name, Read read) {
  try {
    return read();
  } catch (const InputError& error) {
    const std::string file = std::filesystem::path(name).filename();
    if (error.problem == InputProblem::no_header) throw TextFileError(name + ": the file is empty. Check the path, or export "
        "the data again");
    if (error.cause == "cannot open the file. Check that it exists and is readable")
      throw TextFileError("cannot open " + name + ". Check that the file exists and is readable");
    if (error.problem == InputProblem::unreadable) throw TextFileError(error.cause);
    throw TextFileError(error.line == 0 ? name + ": " + error.cause
                                        : file + " line " + std::to_string(error.line) + ": " + error.cause);
  }
}

// As our own files write a time; another one is written so.
bool is_documented(std::string_view cell) {
  return cell.size() == 10 ? cell[4] == '-' && cell[7] == '-' : cell.size() >= 20 && cell[10] == 'T' && cell.back() == 'Z';
}

// Whether a column before the prices is part of the key. Of other programs' columns there only those are whose names say so.
bool tells_contracts(const TableFile& rows, std::size_t column) {
  constexpr std::string_view contracts =
      "symbol expirycode expiry expiration right strike contract timeframe per period resolution";
  constexpr std::string_view figures = "volume turnover change index unnamed0 bidsize asksize";
  const std::string key = name_key(rows.header()[column]);
  if (place_among(contracts, key) != std::string::npos) return true;
  return rows.documented() && !key.empty() && !key.starts_with("adj") && place_among(figures, key) == std::string::npos &&
         place_among(time_names, key) == std::string::npos;
}

std::string missing_price_columns_text(const TableFile& rows) {
  const bool quotes = std::ranges::any_of(price_names, [&](const auto& name) {
    return rows.column(std::string("bid_") + name) || rows.column(std::string("ask_") + name);
  });
  std::string missing, found;
  for (const std::string& prefix : quotes ? std::vector<std::string>{"bid_", "ask_"} : std::vector<std::string>{""})
    for (const auto& name : price_names)
      if (!rows.column(prefix + name)) missing += (missing.empty() ? "" : ", ") + prefix + name;
  for (const std::string& name : rows.written()) found += (found.empty() ? "" : ", ") + name;
  if (found.size() > 200) found = found.substr(0, found.rfind(", ", 200)).substr(0, 200) + ", ...";
  return "cannot find the price columns. Missing: " + missing + ". The file has: " + found +
         ". Correct the header, or map other names with --columns";
}

}  // namespace

BarRows::BarRows(const std::filesystem::path& file, std::optional<QuoteSide> side, const TableOptions& words, Late late)
    : name_(file.string()),
      machine_(wall_time()),
      rows_(blaming_rows(name_, [&] { return std::make_unique<TableFile>(file, bar_table, words); })) {
  const auto refuse = [&](const std::string& why) { throw TextFileError(name_ + ": " + why); };
  const auto prices = [&](const std::string& prefix) -> std::optional<PriceCells> {
    PriceCells at{};
    for (std::size_t i = 0; i < at.size(); ++i) {
      const auto found = rows_->column(prefix + price_names[i]);
      if (!found) return std::nullopt;
      at[i] = *found;
    }
    return at;
  };
  const auto trades = prices(""), bid = prices("bid_"), ask = prices("ask_");
  if (!trades && !(bid && ask)) refuse(missing_price_columns_text(*rows_));
  if (trades && side) refuse("the file contains trade bars, which have no bid or ask side. Remove the side setting");
  trades_ = trades.has_value();
  if (trades) sides_ = {*trades};
  else if (side == QuoteSide::bid) sides_ = {*bid};
  else if (side == QuoteSide::ask) sides_ = {*ask};
  else sides_ = {*bid, *ask};
  if (trades) volume_ = rows_->column("volume");
  if (!rows_->time_column()) refuse("cannot find a time column such as ts_utc or date. Use --columns time=NAME to select one");
  find_keys();
  if (contract_header_.empty()) rows_->expect_order(false, late == Late::given);
  rows_->look_ahead([&](const RowCells& cells) {
    const std::string_view open = cells[sides_.front().front()];
    zeros_are_none_ |= open.find_first_of("123456789") != std::string_view::npos;
  });
}

BarRows::~BarRows() = default;
BarRows::BarRows(BarRows&&) noexcept = default;

bool BarRows::daily() const { return rows_->dated(); }
std::optional<std::int64_t> BarRows::usual_length_ns() const { return rows_->usual_step_ns(); }
void BarRows::say_taken() { rows_->say_taken(); }

// What stands before the prices tells contracts apart, but for a row's number, another time, and figures.
void BarRows::find_keys() {
  const std::size_t time = *rows_->time_column();
  std::size_t first_price = SIZE_MAX;  // of any side, also of one that is not asked for
  for (const std::string prefix : {"", "bid_", "ask_"})
    for (const char* const name : price_names)
      if (const auto found = rows_->column(prefix + name)) first_price = std::min(first_price, *found);
  for (std::size_t i = 0; i < rows_->header().size(); ++i) {
    const std::string& name = rows_->header()[i];
    if (i == time) {
      const bool ours = name == "ts_utc" || name == "bucket_start_utc";
      append(key_header_, rows_->dated() ? "date" : ours ? name : "ts_utc");
      keys_.push_back(i);
      continue;
    }
    if (i < first_price && time < first_price && tells_contracts(*rows_, i)) {
      append(key_header_, name);
      append(contract_header_, name);
      keys_.push_back(i);
    }
  }
  if (const auto symbol = rows_->column("symbol"); symbol && std::find(keys_.begin(), keys_.end(), *symbol) == keys_.end())
    rows_->expect_one_symbol();
}

std::string BarRows::where() const {
  return std::filesystem::path(name_).filename().string() + " line " + std::to_string(rows_->line());
}

bool BarRows::next(BarRow& row) {
  return blaming_rows(name_, [&] {
    if (!rows_->next()) return false;
    row.at = rows_->time();
    read_key(row);
    row.priced = read_prices(row);
    if (row.priced) judge(row);
    return true;
  });
}

void BarRows::read_key(BarRow& row) const {
  row.key.clear();
  row.contract.clear();
  for (const std::size_t i : keys_) {
    const std::string_view cell = rows_->cell(i);
    if (i == *rows_->time_column()) {
      if (is_documented(cell))
        row.stamp = cell;
      else
        row.stamp = rows_->dated() ? iso_date(row.at) : exact_iso_time(row.at);
      append(row.key, row.stamp);
    } else {
      append(row.key, cell);
      append(row.contract, cell);
    }
  }
}

bool BarRows::read_prices(BarRow& row) {
  bool empty = false, word = false;
  for (const PriceCells& side : sides_)
    for (const std::size_t cell : side) {
      if (!rows_->blank(cell)) continue;
      empty = true;
      word |= !rows_->cell(cell).empty();
    }
  if (word) rows_->leave_out("without a price");
  if (empty) return false;
  bool zeros = zeros_are_none_;
  for (std::size_t i = 0; i < row.prices.size(); ++i) {
    row.prices[i] = rows_->number<Money>(sides_.front()[i]);
    if (sides_.size() == 2) row.prices[i] = middle(row.prices[i], rows_->number<Money>(sides_.back()[i]));
    zeros = zeros && row.prices[i].value == Money{};
  }
  row.volume = volume_ && !rows_->blank(*volume_) ? rows_->number<Money>(*volume_) : WrittenDecimal();
  if (!zeros || row.volume.value != Money{}) return true;
  rows_->leave_out("without a price");
  return false;
}

// Exact to the last decimal that was written, of which an account knows fewer.
void BarRows::judge(const BarRow& row) const {
  if (boundary::is_future(row.at, machine_))
    rows_->fail(InputProblem::no_time, "'" + row.stamp + "' is in the future. Check the timestamp and its time zone");
  if (const Quantity volume = volume_of(row.volume); volume < Quantity{} || volume > boundary::quantity_max)
    rows_->fail(InputProblem::out_of_range, "volume " + row.volume.text() + " is negative or too large");
  const auto& [open, high, low, close] = row.prices;
  const bool high_is = !(high < low || high < open || high < close);
  if (high_is && !(open < low || close < low)) return;
  rows_->fail(InputProblem::out_of_range, (high_is ? "invalid bar: the low is not the lowest price (open "
                                                   : "invalid bar: the high is not the highest price (open ") +
                                              open.text() + ", high " + high.text() + ", low " + low.text() + ", close " +
                                              close.text() + ")");
}

WrittenDecimal BarRows::offered() const {
  const auto bid = rows_->column("bid_size"), ask = rows_->column("ask_size");
  if (trades_ || !bid || !ask || rows_->blank(*bid) || rows_->blank(*ask)) return {};
  return blaming_rows(name_, [&] { return std::min(rows_->number<Money>(*bid), rows_->number<Money>(*ask)); });
}

Price price_of(const WrittenDecimal& written, bool middle) {
  const Int128 units = written.value.units();
  const Int128 rest = ((units % units_per_unit) + units_per_unit) % units_per_unit;
  if (rest != 0 && !middle) throw DecimalError(written.text() + " has more than nine decimal places. Round it to nine");
  const Int128 whole = (units - rest) / units_per_unit;
  if (static_cast<std::int64_t>(whole) != whole) decimal_text::overflow("a price");
  return Price::from_units(static_cast<std::int64_t>(whole));
}

Quantity volume_of(const WrittenDecimal& written) { return Quantity::from_units(written.value.units() / units_per_unit); }

}  // namespace tally
