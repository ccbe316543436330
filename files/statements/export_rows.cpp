#include "files/statements/export_rows.hpp"

#include <algorithm>

#include "files/lots/statement.hpp"
#include "files/time_text.hpp"

namespace tally {
namespace {

constexpr Int128 money_units_per_nano = 1'000'000'000;

char export_separator(std::string_view text) {
  const std::string_view first = text.substr(0, text.find('\n'));
  char best = ',';
  for (const char other : {';', '\t', '|'})
    if (std::ranges::count(first, other) > std::ranges::count(first, best)) best = other;
  return best;
}

// Interactive Brokers does not escape the quotes within a description.
std::vector<std::string> loosely_split(std::string_view row, char separator) {
  std::vector<std::string> cells(1);
  bool quoted = false;
  for (std::size_t i = 0; i < row.size(); ++i) {
    const bool at_end = i + 1 == row.size() || row[i + 1] == separator;
    if (row[i] == '"' && (quoted ? at_end : cells.back().empty()))
      quoted = !quoted;
    else if (row[i] == separator && !quoted)
      cells.emplace_back();
    else
      cells.back() += row[i];
  }
  return cells;
}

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

std::vector<ExportLine> export_lines(std::string_view text) {
  const char separator = export_separator(text);
  RowCells cells(separator);
  std::vector<ExportLine> lines;
  for (std::size_t number = 1; !text.empty(); ++number) {
    std::string_view row = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(row.size() + 1, text.size()));
    if (row.ends_with('\r')) row.remove_suffix(1);
    ExportLine line{number,
                    cells.split(row) ? std::vector<std::string>(cells.begin(), cells.end()) : loosely_split(row, separator)};
    if (!std::ranges::all_of(line.cells, &std::string::empty)) lines.push_back(std::move(line));
  }
  return lines;
}

ExportHeader export_header(const std::vector<std::string>& names) {
  std::vector<std::string> keys;
  for (const std::string& name : names) keys.push_back(name_key(name));
  return std::make_shared<const std::vector<std::string>>(std::move(keys));
}

bool has_column(const ExportHeader& header, std::string_view names) {
  return std::ranges::any_of(*header, [&](const std::string& key) { return place_among(names, key) != std::string_view::npos; });
}

std::int64_t ExportSource::day_of_time(Time at) const {
  return times.zone ? times.zone->day_number(at.ns) : at.ns / ns_per_day - (at.ns % ns_per_day < 0 ? 1 : 0);
}

std::string ExportRow::text(std::string_view names) const {
  while (!names.empty()) {
    const std::string_view name = next_name(names);
    for (std::size_t i = 0; i < std::min(header_->size(), line_.cells.size()); ++i) {
      const std::string& key = (*header_)[i];
      const bool named = name.ends_with('*') ? key.starts_with(name.substr(0, name.size() - 1)) : key == name;
      if (named && !line_.cells[i].empty() && line_.cells[i] != "--" && line_.cells[i] != "-") return line_.cells[i];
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
  if (says_nothing(cell)) return std::nullopt;
  return parse_amount(cell);
}

Written<Money> ExportRow::parse_amount(std::string_view cell) const {
  auto number = number_text(cell, '.');
  if (!number) fail(InputProblem::no_number, "'" + std::string(cell.substr(0, 48)) + "' is not a number");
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
    return reader.dated() ? source_->start_of_day(at.ns / ns_per_day) : at;
  } catch (const TimeError& error) {
    fail(InputProblem::no_time, error.what());
  }
}

void ExportRow::fail(InputProblem problem, const std::string& cause) const {
  throw InputError(problem, source_->file, line_.number, cause);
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

void charge_fee(ImportedTrade& imported, const Written<Money>& fee, const std::string& asset, const std::string& coin) {
  Trade& trade = imported.trade;
  if (asset.empty() || asset == trade.currency || fee.value == Money{}) {
    trade.fee += fee;
  } else if (asset == coin) {
    const Written<Quantity> kept = nearest_written_quantity(fee);
    const Written<Money> value = notional(trade.price, kept, trade.multiplier);
    trade.fee += value;
    trade.quantity += trade.side == Side::buy ? -kept : kept;
    if (trade.cost) *trade.cost -= value.value;
  } else {
    imported.fee_asset = asset;
    imported.asset_fee += fee.value;
  }
}

}  // namespace tally
