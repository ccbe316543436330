#include "files/bar_rows.hpp"

#include <algorithm>

#include "market/boundary/possible.hpp"
#include "files/bars/contract_columns.hpp"
#include "files/tables/table_file.hpp"
#include "files/time_text.hpp"
#include "files/wall_time.hpp"
#include "messages/fixed_divisor.hpp"
#include "files/tables/problem_list.hpp"

namespace tally {
namespace {

constexpr std::array price_names = {"open", "high", "low", "close"};
constexpr Int128 units_per_unit = 1'000'000'000;  // of 1e-18 in 1e-9
constexpr ExactDivisor by_units_per_unit(units_per_unit);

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
bool is_documented(std::string_view cell, bool dated) {
  if (dated) return cell.size() == 10 && cell[4] == '-' && cell[7] == '-';
  return cell.size() >= 20 && cell[10] == 'T' && cell.back() == 'Z';
}

// The errors of a single row that --bad-bars gets past.
bool is_bad_bar(const InputError& error) {
  using enum InputProblem;
  return error.line > 0 && (error.problem == no_number || error.problem == out_of_range || error.problem == wrong_width ||
                            error.problem == out_of_order);
}

// An ambiguous date or zone is a problem of the whole file instead.
bool is_bad_time(const InputError& error) {
  const auto mentions = [&](const char* text) { return error.cause.find(text) != std::string::npos; };
  return error.line > 0 && error.problem == InputProblem::no_time && (mentions("is not a valid") || mentions("is in the future"));
}

std::string missing_price_columns_text(const TableFile& rows) {
  const bool quotes = std::ranges::any_of(price_names, [&](const auto& name) {
    return rows.column(std::string("bid_") + name) || rows.column(std::string("ask_") + name);
  });
  // Without any other price, a column such as "price" is not a close.
  const auto close = rows.column("close");
  const bool lone_price = close && !rows.column("open") && name_key(rows.written()[*close]) != "close";
  std::string missing, found;
  for (const std::string& prefix : quotes ? std::vector<std::string>{"bid_", "ask_"} : std::vector<std::string>{""})
    for (const auto& name : price_names)
      if (!rows.column(prefix + name) || (lone_price && prefix + name == "close"))
        missing += (missing.empty() ? "" : ", ") + prefix + name;
  for (const std::string& name : rows.written()) found += (found.empty() ? "" : ", ") + name;
  if (found.size() > 200) found = found.substr(0, found.rfind(", ", 200)).substr(0, 200) + ", ...";
  return "cannot find the price columns. Missing: " + missing + ". The file has: " + found +
         ". Correct the header, or map other names with --columns";
}

}  // namespace

BarRows::BarRows(const std::filesystem::path& file, std::optional<QuoteSide> side, const TableOptions& words, Late late,
                 const std::shared_ptr<FileBytes>& bytes)
    : name_(file.string()),
      machine_(wall_time()),
      rows_(blaming_rows(name_, [&] { return std::make_unique<TableFile>(file, bar_table, words, bytes); })),
      bad_bars_(words.bad_bars),
      traded_(!words.product.empty()) {
  find_prices(side);
  if (!rows_->time_column())
    throw TextFileError(name_ + ": cannot find a time column such as ts_utc or date. Use --columns time=NAME to select one");
  find_keys();
  if (late == Late::unexpected) rows_->assume_increasing();
  else blaming_rows(name_, [&] { rows_->expect_order(false, late == Late::given); });
  find_calendar();
  if (closes_only_ && calendar_.timeframe().empty()) throw TextFileError(name_ + ": " + missing_price_columns_text(*rows_));
  if (closes_only_) rows_->add_note(std::string(closes_only_note));
  inspect_first_prices();
}

void BarRows::find_prices(std::optional<QuoteSide> side) {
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
  auto trades = prices("");
  const auto bid = prices("bid_"), ask = prices("ask_");
  // A wider file probably has the other prices under unknown names.
  const auto named_columns = std::ssize(rows_->header()) - std::ranges::count(rows_->header(), "");
  if (const auto close = rows_->column("close"); close && named_columns <= 4 && rows_->time_column())
    if (!rows_->column("open") && !rows_->column("high") && !rows_->column("low")) {
      closes_only_ = true;
      trades = PriceCells{*close, *close, *close, *close};
    }
  if (!trades && !(bid && ask)) refuse(missing_price_columns_text(*rows_));
  if (trades && side) refuse("the file contains trade bars, which have no bid or ask side. Remove the side setting");
  trades_ = trades.has_value();
  if (trades) sides_ = {*trades};
  else if (side == QuoteSide::bid) sides_ = {*bid};
  else if (side == QuoteSide::ask) sides_ = {*ask};
  else sides_ = {*bid, *ask};
  if (trades) volume_ = rows_->column("volume");
  if (bid && ask) quotes_ = {*bid, *ask};
}

// Files of daily or longer bars are small, and some start with longer bars than they end with, so all of their rows decide.
void BarRows::find_calendar() {
  constexpr std::size_t bytes_max = std::size_t{1} << 23;
  const bool days_allowed = rows_->dated() || rows_->written()[*rows_->time_column()] != "ts_utc";
  // A product may be much younger than a file that it shares with others. It then has the calendar of the file's rows.
  const auto calendar_of_first = [&](std::size_t bytes) {
    std::vector<std::int64_t> times = rows_->first_local_times(sides_.front().back(), bytes);
    if (times.size() < BarCalendar::regular_times_min) times = rows_->first_local_times(*rows_->time_column(), bytes);
    return BarCalendar(std::move(times), days_allowed);
  };
  calendar_ = calendar_of_first(0);
  if (calendar_.median_step_ns() < ns_per_day / 2 && !calendar_.has_cut_bars()) return;
  calendar_ = calendar_of_first(bytes_max);
  if (traded_ && calendar_.longer_than_months())
    throw TextFileError(name_ + ": the bars are longer than a month. Use monthly or shorter bars");
  if (const std::string note = calendar_.note(); !note.empty()) rows_->add_note(note);
}

void BarRows::inspect_first_prices() {
  const auto inspect = [&](const RowCells& cells) {
    const auto is_nonzero = [](std::string_view cell) { return cell.find_first_of("123456789") != std::string_view::npos; };
    const std::string_view open = cells[sides_.front()[0]], low = cells[sides_.front()[2]];
    zeros_are_none_ = zeros_are_none_ || is_nonzero(open);
    negative_prices_ = negative_prices_ || (low.starts_with('-') && is_nonzero(low));
  };
  rows_->look_ahead(inspect, 1);
  if (!zeros_are_none_ || !rows_->begins_with_digits(sides_.front()[2])) rows_->look_ahead(inspect);
  // A bid, an option or a spread can really be at zero.
  zero_is_missing_ = trades_ && !negative_prices_ && contract_header_.find("expir") == std::string::npos;
}

BarRows::~BarRows() = default;
BarRows::BarRows(BarRows&&) noexcept = default;

void BarRows::prefer_plain() {
  omit_keys();
  tries_plain_ = trades_ && !quotes_;
}

bool BarRows::daily() const { return rows_->dated(); }

std::optional<std::int64_t> BarRows::usual_length_ns() const {
  const std::string_view timeframe = calendar_.timeframe();
  if (timeframe == "1w" || timeframe == "1mo") return bars::bar_length_of(timeframe);
  // The first rows may be further apart than most, and quarters and years vary too much to have a usual length.
  const std::int64_t median = calendar_.median_step_ns();
  if (timeframe == "1d" && median <= ns_per_day && rows_->usual_step_ns()) return ns_per_day;
  return calendar_.longer_than_months() ? median : rows_->usual_step_ns();
}

void BarRows::report_notes() { rows_->report_notes(); }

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
    if (i < first_price && time < first_price && identifies_contract(*rows_, i)) {
      append(key_header_, name);
      append(contract_header_, name);
      keys_.push_back(i);
    }
  }
  std::vector<std::size_t> series = keys_;
  std::erase(series, time);
  if (const auto symbol = rows_->column("symbol"); symbol && std::find(keys_.begin(), keys_.end(), *symbol) == keys_.end()) {
    rows_->expect_one_symbol();
    series.push_back(*symbol);
  }
  // Stooq ends a row after the close if it has no volume.
  const std::size_t last_required = std::max(time, std::ranges::max(sides_.front()));
  if (trades_ && rows_->written()[time] != "ts_utc" && series.empty() && volume_ > last_required && time < first_price)
    rows_->allow_short_rows(last_required);
  rows_->group_by(std::move(series));
}

std::string BarRows::where() const {
  return std::filesystem::path(name_).filename().string() + " line " + std::to_string(rows_->line());
}

bool BarRows::next(BarRow& row) {
  return blaming_rows(name_, [&] {
    for (;;) {
      try {
        ++rows_read_;
        if (!rows_->next()) break;
        if (read_row(row)) return true;
      } catch (const InputError& error) {
        if (!is_bad_bar(error) && !is_bad_time(error)) throw;
        if (bad_bars_.empty() || is_bad_time(error)) refuse_invalid_rows(error);
        ++rows_invalid_;
        rows_->count_skipped_row("with invalid data");
      }
    }
    if (rows_invalid_ > 10 && rows_invalid_ * 2 >= rows_read_)
      throw TextFileError(name_ + ": " + std::to_string(rows_invalid_) + " rows are invalid, more than half of the file. " +
                          "Check that the header matches the columns, or map them with --columns");
    return false;
  });
}

// Returns false if the row is skipped.
[[gnu::always_inline]] inline bool BarRows::read_row(BarRow& row) {
  row.at = rows_->time();
  row.contract.clear();
  row.key.clear();
  if (!omits_keys_ || keys_.size() > 1) read_key(row);
  if (traded_) align_late_stamp(row);
  row.period.reset();
  if (traded_ && calendar_.has_cut_bars()) cut_at_next_session(row);
  row.quoted = false;
  row.priced = tries_plain_ && !boundary::is_future(row.at, machine_) && read_plain(row.plain.emplace());
  if (!row.priced) {
    row.plain.reset();
    row.priced = read_prices(row);
  }
  if (!row.priced) {
    count_missing_prices();
    return true;
  }
  if (!calendar_.timeframe().empty() && !accept_period(row)) return false;
  if (!row.plain) validate(row);
  if (row.period) {
    previous_period_ = row.period->start;
    if (keys_.size() > 1) previous_contract_ = row.contract;
  }
  return true;
}

// Some brokers stamp the first bar of a session with its first trade, such as 22:05 among hourly bars. It would overlap the next.
[[gnu::always_inline]] inline void BarRows::align_late_stamp(BarRow& row) {
  if (const std::int64_t late = calendar_.lateness_ns(rows_->local_time_ns()); late > 0 && row.at + -late > previous_at_) {
    row.at = row.at + -late;
    rows_->count_row("moved to the start of the interval");
  }
  previous_at_ = row.at;
}

[[gnu::always_inline]] inline bool BarRows::accept_period(BarRow& row) {
  const bars::Bucket period = calendar_.period_of(rows_->local_time_ns());
  row.period = period;
  if (traded_ && boundary::is_future({period.end}, machine_) &&
      !boundary::is_future({period.start - ns_per_day}, machine_)) {
    rows_->count_skipped_row("of a period that has not ended");
    return false;
  }
  if (previous_period_ != period.start || previous_contract_ != row.contract) return true;
  rows_->count_skipped_row("within the period of the previous bar");
  return false;
}

void BarRows::cut_at_next_session(BarRow& row) {
  const std::int64_t length = calendar_.cut_length_ns(rows_->local_time_ns());
  if (length == 0) return;
  row.period = bars::Bucket{row.at.ns, row.at.ns + length};
  rows_->count_row("cut short by the next session");
}

// For a backtest, it reads on and lists the other invalid rows too.
void BarRows::refuse_invalid_rows(const InputError& first) {
  ProblemList problems;
  problems.add(where() + ": " + first.cause);
  bool has_bad_bars = is_bad_bar(first), has_others = !has_bad_bars;
  BarRow row;
  for (bool more = traded_; more;) {
    try {
      more = rows_->next();
      if (more) read_row(row);
    } catch (const InputError& error) {
      if (is_bad_bar(error) && !bad_bars_.empty()) continue;
      problems.add(where() + ": " + error.cause);
      (is_bad_bar(error) ? has_bad_bars : has_others) = true;
      more = is_bad_bar(error) || is_bad_time(error);
    }
  }
  if (!has_bad_bars) throw TextFileError(problems.text());
  throw TextFileError(problems.text() + ". To continue past " + (has_others ? "invalid prices" : "such rows") +
                      ", pass --bad-bars skip or --bad-bars repair");
}

std::string BarRows::stamp_of_row() const {
  const std::string_view cell = rows_->cell(*rows_->time_column());
  if (is_documented(cell, rows_->dated())) return std::string(cell);
  return rows_->dated() ? iso_date(rows_->time()) : exact_iso_time(rows_->time());
}

void BarRows::read_key(BarRow& row) const {
  if (!omits_keys_) row.stamp = stamp_of_row();
  for (const std::size_t i : keys_) {
    const bool is_time = i == *rows_->time_column();
    if (!is_time) append(row.contract, rows_->cell(i));
    if (!omits_keys_) append(row.key, is_time ? std::string_view(row.stamp) : rows_->cell(i));
  }
}

// Accepts only rows that read_prices() and validate() would leave unchanged, without a note.
[[gnu::always_inline]] inline bool BarRows::read_plain(PlainBar& bar) const {
  for (std::size_t i = 0; i < bar.prices.size(); ++i)
    if (!rows_->read_plain_value(sides_.front()[i], bar.prices[i])) return false;
  if (volume_ && !rows_->read_plain_value(*volume_, bar.volume)) return false;
  const auto& [open, high, low, close] = bar.prices;
  return Price{} < low && low <= std::min(open, close) && std::max(open, close) <= high && bar.volume >= Quantity{} &&
         bar.volume <= boundary::quantity_max && !rounding_.has_started();
}

bool BarRows::read_prices(BarRow& row) {
  if (middles()) {
    read_quotes(row);
    if (!row.quoted) return false;
    for (std::size_t i = 0; i < row.prices.size(); ++i) row.prices[i] = middle(row.bid[i], row.ask[i]);
  } else {
    if (!read_side(sides_.front(), row.prices)) return false;
    read_quotes(row);
  }
  if (!volume_ || !rows_->read_plain(*volume_, row.volume))
    row.volume = volume_ && !rows_->blank(*volume_) ? rows_->measurement(*volume_) : WrittenDecimal();
  const bool zeros = std::ranges::all_of(row.prices, [](const WrittenDecimal& price) { return price.value == Money{}; });
  if (!zeros || !zeros_are_none_ || (negative_prices_ && row.volume.value != Money{})) return true;
  rows_->count_skipped_row("without a price");
  return false;
}

void BarRows::read_quotes(BarRow& row) {
  row.quoted = quotes_ && read_side(quotes_->front(), row.bid) && read_side(quotes_->back(), row.ask);
}

// Returns false if a price is missing.
bool BarRows::read_side(const PriceCells& cells, BarPrices& prices) {
  for (std::size_t i = 0; i < prices.size(); ++i) {
    if (rows_->read_plain(cells[i], prices[i])) continue;
    if (std::ranges::any_of(cells, [&](std::size_t cell) { return rows_->blank(cell); })) return false;
    prices[i] = rows_->measurement(cells[i]);
  }
  if (rounding_.apply(prices)) rows_->add_note("long floating-point prices rounded to at most 9 decimals");
  return true;
}

// A word such as null is counted. An empty cell is how the standard format writes a missing price.
void BarRows::count_missing_prices() {
  const auto is_word = [&](std::size_t cell) { return rows_->blank(cell) && !rows_->cell(cell).empty(); };
  if (std::ranges::any_of(sides_, [&](const PriceCells& side) { return std::ranges::any_of(side, is_word); }))
    rows_->count_skipped_row("without a price");
}

// Exact to the last decimal that was written, of which an account knows fewer.
void BarRows::validate(BarRow& row) {
  if (boundary::is_future(row.at, machine_))
    rows_->fail(InputProblem::no_time, "'" + stamp_of_row() + "' is in the future. Check the timestamp and its time zone");
  // Dividing 128 bits is slow, and nearly every volume is far from both limits.
  const bool plausible = row.volume.value >= Money{} && row.volume.value.units() < Int128{1} << 110;
  if (!plausible && (volume_of(row.volume) < Quantity{} || volume_of(row.volume) > boundary::quantity_max))
    rows_->fail(InputProblem::out_of_range, "volume " + row.volume.text() + " is negative or too large");
  const auto& [open, high, low, close] = row.prices;
  if (has_valid_range(row.prices) && !(low.value == Money{} && zero_is_missing_ && high.value != Money{})) return;
  // An auction's price may lie just outside the range of the day's continuous trading.
  const bool may_widen = traded_ && bad_bars_.empty() && !calendar_.timeframe().empty() && Money{} < low.value && low.value <= high.value &&
                         Money{} < std::min(open.value, close.value);
  const Int128 outside = may_widen ? std::max(std::max(open.value, close.value) - high.value, low.value - std::min(open.value, close.value)).units() : 0;
  const char* const size = !may_widen || outside > low.value.units() / 20 ? nullptr : outside > low.value.units() / 100 ? "5" : "1";
  if ((bad_bars_ != "repair" && !size) || !repair(row)) rows_->fail(InputProblem::out_of_range, flaw_text(row.prices));
  ++rows_invalid_;
  rows_->count_row(size ? std::string("widened by up to ") + size + " % to include the open and the close" : "repaired");
}

bool BarRows::repair(BarRow& row) const {
  if (row.quoted) {
    repair_prices(row.bid, false);
    repair_prices(row.ask, false);
  }
  return repair_prices(row.prices, zero_is_missing_);
}

WrittenDecimal BarRows::offered() const {
  const auto bid = rows_->column("bid_size"), ask = rows_->column("ask_size");
  if (trades_ || !bid || !ask || rows_->blank(*bid) || rows_->blank(*ask)) return {};
  return blaming_rows(name_, [&] { return std::min(rows_->number<Money>(*bid), rows_->number<Money>(*ask)); });
}

Price price_of(const WrittenDecimal& written, bool middle) {
  const Int128 units = written.value.units();
  if (std::uint64_t exact = 0; by_units_per_unit.of(units, exact) && exact <= INT64_MAX)
    return Price::from_units(static_cast<std::int64_t>(exact));
  const Int128 rest = ((units % units_per_unit) + units_per_unit) % units_per_unit;
  if (rest != 0 && !middle) throw DecimalError(written.text() + " has more than nine decimal places. Round it to nine");
  const Int128 whole = (units - rest) / units_per_unit;
  if (static_cast<std::int64_t>(whole) != whole) decimal_text::overflow("a price");
  return Price::from_units(static_cast<std::int64_t>(whole));
}

Quantity volume_of(const WrittenDecimal& written) {
  if (std::uint64_t exact = 0; by_units_per_unit.of(written.value.units(), exact)) return Quantity::from_units(exact);
  return Quantity::from_units(written.value.units() / units_per_unit);
}

}  // namespace tally
