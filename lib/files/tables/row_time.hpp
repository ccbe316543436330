// When a row was, by its cells of time.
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
  struct Habit {
    DateOrder dates = DateOrder::unknown;
    std::optional<Zone> zone;    // of times that tell none; nothing: UTC
    bool utc_known = false;      // that is not assumed: the column's name says so
    bool instants_only = false;  // the column's name promises a moment in UTC: a date alone is none
    bool epochs = false;         // our own files have them, too
    bool serial_dates = false;   // dates are a spreadsheet's serial numbers
    bool serial_times = false;   // they have fractions, so a whole number is midnight
  };
  RowTime() = default;
  explicit RowTime(Habit habit) : habit_(habit) {}

  // `of_day`: the cell of a second column, or empty. Throws TimeError. Once a row told its zone, all must.
  Time at(std::string_view cell, std::string_view of_day = {});

  bool dated() const { return dated_; }      // dates alone, so far: Time is their beginning in UTC
  bool assumed() const { return assumed_; }  // some time told no zone
  // The last time as the file shows it, before conversion to UTC.
  std::int64_t local_ns() const { return local_ns_; }
  // Some dates had the day first and others the month.
  bool mixed_date_orders() const { return day_first_ && month_first_; }

 private:
  Time read_any(std::string_view cell, std::string_view of_day);
  bool read_iso_date(std::string_view cell);
  bool read_documented(std::string_view cell);
  bool read_like_model(std::string_view cell);
  void remember_as_model(std::string_view cell, std::int64_t of_day_ns);
  std::int64_t utc_of(const WrittenTime& time, std::int64_t local_ns, std::string_view cell);
  [[noreturn]] void refuse(std::string_view cell) const;

  Habit habit_;
  std::string date_;  // of the last time read, "2024-01-02"
  std::int64_t date_ns_ = 0;
  std::int64_t last_ns_ = INT64_MIN;
  bool zoned_ = false, dated_ = true, assumed_ = false;
  std::int64_t local_ns_ = 0;
  bool day_first_ = false, month_first_ = false;
  std::array<char, 8> month_{};  // of the last date without a time, "2024-01-"
  std::optional<std::int64_t> day_before_month_;
  // The last time that was parsed in full. The next ones mostly differ only in the clock, HH:MM or HH:MM:SS.
  struct Model {
    std::string cell;  // empty: none
    std::size_t clock_at = 0, clock_size = 0;
    std::int64_t midnight_ns = 0;  // local, plus any fraction of a second
    std::int64_t east_ns = 0;
  } model_;
};

}  // namespace tally
