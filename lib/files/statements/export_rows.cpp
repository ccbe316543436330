// Helpers that all readers of broker exports share: cell lookup, parsing of amounts and times, and construction of trades.
// `names` is a space-separated list of alternative column names. Written<T> is a number with the count of decimals that the file
// showed.
#include "files/statements/export_rows.hpp"

#include <algorithm>

#include "files/lots/statement.hpp"
#include "files/time_text.hpp"

namespace tally {
namespace {

constexpr Int128 money_units_per_nano = 1'000'000'000;

std::string_view next_name(std::string_view& names) {
  const std::string_view name = names.substr(0, names.find(' '));
  names.remove_prefix(std::min(name.size() + 1, names.size()));
  return name;
}

Price checked_price(Int128 units) {
  if (units != static_cast<std::int64_t>(units)) decimal_text::overflow("a price");
  return Price::from_units(static_cast<std::int64_t>(units));
}

}  // namespace

ExportProgress::ExportProgress(const std::filesystem::path& file, const TableOptions& options)
    : file_(file.string()), options_(options) {
  if (const std::size_t size = std::filesystem::file_size(file); size > export_bytes_max) update(0, size);
}

void ExportProgress::update(std::size_t rows, std::size_t bytes) {
  constexpr std::size_t report_bytes = std::size_t{32} << 20;
  if (rows > export_rows_max || bytes > export_bytes_max)
    throw InputError(InputProblem::unreadable, file_, 0,
                     "the statement exceeds the limit of 256 MiB or 1,000,000 rows. Export a shorter period");
  if (bytes < reported_bytes_ + report_bytes || !options_.say) return;
  reported_bytes_ = bytes;
  options_.say(file_ + ": " + std::to_string(bytes >> 20) + " MiB read");
}

void ExportSource::decide_formats(const FormatEvidence& evidence) {
  times.dates = evidence.dates.order(options, file);
  decimal = evidence.decimals.decimal(separator, options, file);
}

void ExportSource::decide_formats(const std::vector<RaggedRow>& rows) {
  FormatEvidence evidence;
  for (const RaggedRow& row : rows) evidence.add(row);
  decide_formats(evidence);
}

ExportHeader export_header(const std::vector<std::string>& names) {
  std::vector<std::string> keys;
  for (const std::string& name : names) keys.push_back(name_key(name));
  return std::make_shared<const std::vector<std::string>>(std::move(keys));
}

bool has_column(const ExportHeader& header, std::string_view names) {
  return std::ranges::any_of(*header,
                             [&](const std::string& key) { return index_in_name_list(names, key) != std::string_view::npos; });
}

std::int64_t ExportSource::day_of_time(Time at) const {
  return times.zone ? times.zone->day_number(at.ns) : at.ns / ns_per_day - (at.ns % ns_per_day < 0 ? 1 : 0);
}

std::string ExportRow::text(std::string_view names) const {
  while (!names.empty()) {
    const std::string_view name = next_name(names);
    const bool is_prefix = name.ends_with('*');
    std::size_t column = 0;
    for (const std::string& key : *header_) {
      const bool named = is_prefix ? key.starts_with(name.substr(0, name.size() - 1)) : key.size() == name.size() && key == name;
      if (named && !line_[column].empty() && line_[column] != "--" && line_[column] != "-") return std::string(line_[column]);
      ++column;
    }
  }
  return {};
}

std::string ExportRow::required(std::string_view names) const {
  std::string cell = text(names);
  if (!cell.empty()) return cell;
  const bool empty = has_column(header_, names);
  const std::string name(next_name(names));
  if (empty) fail(InputProblem::no_value, "column '" + name + "' is empty. Export the statement again");
  fail(InputProblem::missing_column, "column '" + name + "' is missing. Export the statement again with this field included");
}

std::optional<Written<Money>> ExportRow::amount_if(std::string_view names) const {
  const std::string cell = text(names);
  if (is_missing_value(cell)) return std::nullopt;
  return parse_amount(cell);
}

std::optional<Money> ExportRow::money_if(std::string_view names) const {
  const auto written = amount_if(names);
  return written ? std::optional(written->value) : std::nullopt;
}

Quantity ExportRow::quantity(std::string_view names) const { return nearest_written_quantity(amount(names)).value; }

void ExportRow::require_width() const {
  if (line_.size() < header_->size())
    fail(InputProblem::wrong_width, "the row has fewer cells than its header. Download the statement again");
  if (line_.used_size() > header_->size())
    fail(InputProblem::wrong_width, "the row has more cells than its header. Download the statement again");
}

Written<Money> ExportRow::parse_amount(std::string_view cell, char decimal) const {
  auto number = number_text(cell, decimal);
  if (!number || number->unit.find_first_of("0123456789") != std::string_view::npos)
    fail(InputProblem::no_number, "'" + std::string(cell.substr(0, 48)) + "' is not a number");
  if (const auto point = number->text.find('.'); point != std::string::npos)
    number->text.resize(std::min(number->text.size(), point + 1 + Money::scale));
  try {
    return Written<Money>::parse(number->text);
  } catch (const DecimalError& error) {
    fail(InputProblem::no_number, error.what());
  }
}

Time ExportRow::parse_time(std::string_view cell, std::string_view of_day) const {
  try {
    RowTime reader(source_->times);
    const Time at = reader.at(cell, of_day);
    // Readers subtract the times of any two rows, and a difference in nanoseconds holds only 292 years.
    static const Time earliest = time_of_iso("1890-01-01T00:00:00Z"), end = time_of_iso("2180-01-01T00:00:00Z");
    if (at < earliest || at >= end)
      fail(InputProblem::no_time, "'" + std::string(cell.substr(0, 48)) + "' is not in the years 1890 to 2179. Correct the date");
    return reader.dated() ? source_->start_of_day(at.ns / ns_per_day) : at;
  } catch (const TimeError& error) {
    fail(InputProblem::no_time, error.what());
  }
}

void ExportRow::fail(InputProblem problem, const std::string& cause) const {
  throw InputError(problem, source_->file, line_.line(), cause);
}

Written<Quantity> nearest_written_quantity(const Written<Money>& number) {
  return {Quantity::from_units(prorated_units(number.value.units(), 1, money_units_per_nano)),
          std::min(number.decimals, Quantity::scale)};
}

Written<Price> nearest_written_price(const Written<Money>& number) {
  const Written<Quantity> rounded = nearest_written_quantity(number);
  return {checked_price(rounded.value.units()), rounded.decimals};
}

Price price_per_unit(Money amount, Quantity quantity) {
  return quantity == Quantity{} ? Price{} : checked_price(prorated_units(amount.units(), 1, quantity.units()));
}

ImportedTrade imported_trade(const ImportedTerms& terms, std::size_t line) {
  ImportedTrade imported;
  imported.line = line;
  Trade& trade = imported.trade;
  trade.key = terms.key;
  trade.fill = terms.id.empty() ? "line-" + std::to_string(line) : terms.id;
  trade.id = execution_id(trade.fill);
  trade.at = terms.at;
  trade.side = terms.quantity.value < Quantity{} ? Side::sell : Side::buy;
  trade.quantity = {abs(terms.quantity.value), terms.quantity.decimals};
  trade.price = terms.price;
  trade.currency = terms.currency;
  trade.multiplier = terms.multiplier;
  const Money at_price = notional(terms.price.value, terms.quantity.value, terms.multiplier);
  if (terms.paid && *terms.paid != Money{} && abs(*terms.paid) != abs(at_price)) {
    const bool received = at_price == Money{} ? trade.side == Side::sell : at_price < Money{};
    trade.cost = received ? -abs(*terms.paid) : abs(*terms.paid);
  }
  return imported;
}

void check_trade_amount(const ImportedTrade& imported, BrokerStatement& statement) {
  const Trade& trade = imported.trade;
  if (!trade.cost || trade.price.value == Price{}) return;
  const Money paid = abs(*trade.cost), at_price = abs(notional(trade.price.value, trade.quantity.value, trade.multiplier));
  if (abs(paid - at_price) <= Money::from_units(at_price.units() / 20) + Money::parse("0.01")) return;
  statement.mismatches.push_back(
      figure_mismatch(imported.line, "the amount of the trade in " + trade.key.symbol, paid, at_price));
}

void charge_fee(ImportedTrade& imported, const Written<Money>& fee, const std::string& asset, const std::string& coin) {
  Trade& trade = imported.trade;
  if (asset.empty() || asset == trade.currency || fee.value == Money{}) {
    trade.fee += fee;
  } else if (asset == coin) {
    const Written<Quantity> fee_quantity = nearest_written_quantity(fee);
    const Written<Money> value = notional(trade.price, fee_quantity, trade.multiplier);
    trade.fee += value;
    trade.quantity += trade.side == Side::buy ? -fee_quantity : fee_quantity;
    if (trade.cost) *trade.cost -= value.value;
  } else {
    imported.fee_asset = asset;
    imported.asset_fee += fee.value;
  }
}

}  // namespace tally
