// A row reader for a facts file (corporate actions and non-trade payments), in our standard format or a vendor's. Cells are
// looked up by their standard column names.
#pragma once

#include "files/facts/fact_file.hpp"
#include "files/facts/share_ratio.hpp"
#include "files/tables/table_file.hpp"

namespace tally {

// Every function that parses a cell throws InputError with the row's line.
class FactRows {
 public:
  FactRows(const std::filesystem::path& file, const TableOptions& options, const ExchangeZoneOf& zone_of);

  // Skips comments and totals. A total must equal the sum of the rows above it.
  bool next();
  TableFile& table() { return table_; }
  const TableFile& table() const { return table_; }
  bool has(const char* name) const { return table_.column(name).has_value(); }
  std::string written_key(const char* name) const;  // name_key() of the column's name in the file
  std::vector<std::string> unknown_columns() const;

  std::string text(const char* name) const;
  bool blank(const char* name) const;
  // Accepts a percentage for a rate, and pence, as in "20p", for an amount. Rounds a printed float to the type's decimals.
  template <class D>
  std::optional<D> number(const char* name) const {
    const auto exact = decimal(name, D::scale);
    return exact ? std::optional(D::parse(exact->text())) : std::nullopt;
  }
  std::optional<SplitRatio> ratio() const;  // read from the column `ratio`, or from `new` and `old`
  // The row's product, currency and dates. `whole_days` drops the time that a vendor has added to an ex-date.
  FactRow start_fact(FactKind kind, bool whole_days = false) const;

 private:
  std::optional<Money> decimal(const char* name, int scale) const;
  std::optional<std::int64_t> day(const char* name) const;
  std::optional<Time> time(const char* name, const Zone& local) const;
  bool is_cancelled();
  void check_total();

  std::string name_;
  TableFile table_;
  std::optional<std::size_t> status_;
  const ExchangeZoneOf& zone_of_;
  Money total_{}, subtotal_{};
};

// The kind of all rows, if the file is a vendor's list of dividends, splits or funding rates (vendor_facts.cpp). A list of
// dividends may have splits too.
std::optional<FactKind> vendor_kind_of(const FactRows& rows, const std::filesystem::path& file);
void add_vendor_facts(FactRows& rows, FactKind kind, std::vector<FactRow>& facts);
// Drops repeated rows, and adds up the dividends of one ex-date.
void merge_vendor_facts(std::vector<FactRow>& facts, const std::filesystem::path& file, const TableOptions& options);

}  // namespace tally
