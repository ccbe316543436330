// Detection of the day/month order and of the decimal separator. Each is decided once for a whole file, never row by row.
#pragma once

#include <string>
#include <string_view>

#include "files/tables/table_options.hpp"
#include "files/tables/written_time.hpp"

namespace tally {

inline constexpr const char* ambiguous_date_text = "is an ambiguous date. Pass --time day-first or --time month-first";
inline constexpr const char* mixed_date_orders_text =
    "some dates have the day first and others the month, as after editing in a spreadsheet. Export the file again";

class DateOrderEvidence {
 public:
  // Ignores a cell that is not a date.
  void add(std::string_view cell, std::size_t line);
  // Some date can be read in two ways, and no other date shows the order.
  bool is_ambiguous() const { return !ambiguous_.cell.empty() && day_first_.cell.empty() && month_first_.cell.empty(); }
  // Throws InputError if the dates are ambiguous without --time, contradict it, or mix both orders.
  DateOrder order(const TableOptions& options, const std::string& file) const;

 private:
  struct Example {
    std::string cell{};
    std::size_t line = 0;
  };
  Example day_first_, month_first_, ambiguous_;
};

class DecimalEvidence {
 public:
  // Takes a cell of a numeric column. If the row's `date` looks like 31.01.2024, a point may separate thousands.
  void add(std::string_view cell, std::string_view date = {});
  // '.' or ','. Throws InputError if the numbers are ambiguous or mixed, unless --columns has decimal=point or decimal=comma.
  char decimal(char separator, const TableOptions& options, const std::string& file) const;

 private:
  std::size_t points_ = 0, commas_ = 0;
  std::string ambiguous_comma_, ambiguous_point_;  // such as 1,234 and 1.234
};

}  // namespace tally
