// Parser that converts the date and time cells of successive rows to UTC.
#pragma once

#include <array>
#include <optional>
#include <string>

#include "market/calendar/zone.hpp"
#include "files/tables/written_time.hpp"
#include "messages/ids.hpp"

namespace tally {

class RowTime {
 public:
  // The time format settings of a file.
  struct Settings {
    DateOrder dates = DateOrder::unknown;
    std::optional<Zone> zone;    // for timestamps without a zone (default UTC)
    bool utc_known = false;      // the column's name specifies UTC, so UTC is not an assumption
    bool instants_only = false;  // a date without a time of day is an error
    bool epochs = false;         // error messages mention Unix timestamps as a valid format
    bool serial_dates = false;   // dates are a spreadsheet's serial numbers
    bool serial_times = false;   // the serial numbers have fractions, so a whole number is midnight
  };
  RowTime() = default;
  explicit RowTime(Settings settings) : settings_(settings) {}

  // `of_day` is the cell of a separate time column, or empty. Once a row has specified its UTC offset, all later rows must
  // specify a zone. Throws TimeError.
  Time at(std::string_view cell, std::string_view of_day = {});

  bool dated() const { return dates_only_; }     // all cells so far were plain dates, read as midnight UTC
  bool assumed() const { return utc_assumed_; }  // UTC was assumed for a timestamp without a zone
  // The last time as the file shows it, before conversion to UTC.
  std::int64_t local_ns() const { return local_ns_; }
  // Some dates had the day first and others the month.
  bool mixed_date_orders() const { return day_first_ && month_first_; }

 private:
  Time parse_any_format(std::string_view cell, std::string_view of_day);
  bool read_iso_date(std::string_view cell);
  bool read_standard_format(std::string_view cell);
  bool read_cached_format(std::string_view cell);
  void cache_format(std::string_view cell, std::int64_t of_day_ns);
  std::int64_t utc_of(const WrittenTime& time, std::int64_t local_ns, std::string_view cell);
  [[noreturn]] void throw_invalid_time(std::string_view cell) const;

  Settings settings_;
  std::string date_;  // cached date, such as "2024-01-02"
  std::int64_t date_ns_ = 0;
  std::int64_t last_ns_ = INT64_MIN;
  bool offset_seen_ = false, dates_only_ = true, utc_assumed_ = false;
  std::int64_t local_ns_ = 0;
  bool day_first_ = false, month_first_ = false;
  std::array<char, 8> month_{};  // cached month of the last plain date, such as "2024-01-"
  std::optional<std::int64_t> day_before_month_;
  // The last time that was parsed in full. The next ones mostly differ only in the clock, HH:MM or HH:MM:SS.
  struct CachedPattern {
    std::string cell;  // empty if nothing is cached
    std::size_t clock_at = 0, clock_size = 0;
    std::int64_t midnight_ns = 0;  // local, plus any fraction of a second
    std::int64_t east_ns = 0;
  } pattern_;
};

}  // namespace tally
