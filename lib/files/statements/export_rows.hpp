// The rows of a broker's export, with cells that are found by column name. Unlike a TableFile, an export may have many headers.
#pragma once

#include <memory>

#include "files/statements/broker_statement.hpp"
#include "files/tables/input_error.hpp"
#include "files/tables/ragged_rows.hpp"
#include "files/tables/row_time.hpp"

namespace tally {

inline constexpr std::size_t export_bytes_max = std::size_t{256} << 20;
inline constexpr std::size_t export_rows_max = 1'000'000;

// Enforces both limits with an InputError, and reports the progress in a large file.
class ExportProgress {
 public:
  ExportProgress(const std::filesystem::path& file, const TableOptions& options);
  void update(std::size_t rows, std::size_t bytes);

 private:
  std::string file_;
  const TableOptions& options_;
  std::size_t reported_bytes_ = 0;
};

// Column names, normalized by name_key().
using ExportHeader = std::shared_ptr<const std::vector<std::string>>;
ExportHeader export_header(const std::vector<std::string>& names);

// `names` is a space-separated list of alternative column names, in order of preference. See index_in_name_list().
bool has_column(const ExportHeader& header, std::string_view names);

// An export file with its date and number formats. A reader calls decide_formats() once it has recognized the file, and before it
// parses a cell.
struct ExportSource {
  std::string file;
  RowTime::Settings times;
  TableOptions options{};
  char separator = ',', decimal = '.';

  void decide_formats(const FormatEvidence& evidence);
  void decide_formats(const std::vector<RaggedRow>& rows);
  Time start_of_day(std::int64_t day) const { return {times.zone ? times.zone->start_of(day) : day * ns_per_day}; }
  std::int64_t day_of_time(Time at) const;
};

// Every function that parses a cell throws InputError with the row's line. Digits beyond a type's scale are rounded.
class ExportRow {
 public:
  ExportRow(const ExportSource& source, ExportHeader header, RaggedRow line)
      : source_(&source), header_(std::move(header)), line_(std::move(line)) {}

  std::size_t line() const { return line_.line(); }
  const ExportHeader& header() const { return header_; }
  const ExportSource& source() const { return *source_; }

  // Returns the first of the named cells that has a value, or an empty string.
  std::string text(std::string_view names) const;
  std::string required(std::string_view names) const;
  std::optional<Written<Money>> amount_if(std::string_view names) const;
  Written<Money> amount(std::string_view names) const { return parse_amount(required(names)); }
  Money amount_or_zero(std::string_view names) const { return amount_if(names).value_or(Written<Money>{}).value; }
  Written<Money> parse_amount(std::string_view cell) const { return parse_amount(cell, source_->decimal); }
  // For numbers in descriptions, whose decimal separator may differ from the file's.
  Written<Money> parse_amount(std::string_view cell, char decimal) const;
  std::optional<Money> money_if(std::string_view names) const;
  Quantity quantity(std::string_view names) const;
  Time time(std::string_view names) const { return parse_time(required(names)); }
  Time parse_time(std::string_view cell, std::string_view of_day = {}) const;  // a date is the start of that day

  void require_width() const;  // throws unless the row has as many cells as the header
  [[noreturn]] void fail(InputProblem problem, const std::string& cause) const;

 private:
  const ExportSource* source_;
  ExportHeader header_;
  RaggedRow line_;
};

// These throw DecimalError if the value does not fit.
Written<Quantity> nearest_written_quantity(const Written<Money>& number);
Written<Price> nearest_written_price(const Written<Money>& number);
Price price_per_unit(Money amount, Quantity quantity);  // returns zero for a zero quantity

// A trade without a fee. If `paid` (unsigned) is given and not zero, it replaces price x quantity x multiplier. A trade without
// an id is named after its line.
struct ImportedTerms {
  BookKey key;
  std::string currency;
  Time at;
  Written<Quantity> quantity;  // signed
  Written<Price> price;
  std::optional<Money> paid{};
  std::string id{};
  Multiplier multiplier = 1;
};
ImportedTrade imported_trade(const ImportedTerms& terms, std::size_t line);

// Books a fee (> 0 is a cost) in `asset`. A fee in `coin`, the traded asset, is valued at the trade's price and changes its
// quantity.
void charge_fee(ImportedTrade& imported, const Written<Money>& fee, const std::string& asset, const std::string& coin);

// Lists a mismatch if the amount that was paid is far from price x quantity.
void check_trade_amount(const ImportedTrade& imported, BrokerStatement& statement);

// One reader per export format. Each returns nullopt if it does not recognize the file.
std::optional<BrokerStatement> read_ibkr_csv(ExportSource& source, const std::vector<RaggedRow>& lines);
std::optional<BrokerStatement> read_ibkr_xml(ExportSource& source);
std::optional<BrokerStatement> read_coinbase(ExportSource& source, const std::vector<RaggedRow>& lines);
std::optional<BrokerStatement> read_binance(ExportSource& source, const std::vector<RaggedRow>& lines);

}  // namespace tally
