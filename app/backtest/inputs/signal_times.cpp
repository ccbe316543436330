// Decides when each row of a signal file takes effect, and detects timestamps that would cause look-ahead bias.
//
// With `stamp: open`, a row has the timestamp of the bar that it was computed from, and must wait for that bar's close. With
// `stamp: end`, the signal was already known at its timestamp.
#include "app/backtest/inputs/signal_times.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <numeric>

#include "app/backtest/inputs/finer_signals.hpp"
#include "app/backtest/inputs/scheduled_facts.hpp"
#include "app/backtest/prices/stamped_bars.hpp"
#include "files/bar_rows.hpp"
#include "files/tables/input_error.hpp"
#include "files/time_text.hpp"

namespace tally::backtest {
namespace {

using SignalRows = std::span<const SignalFileRow>;

constexpr std::int64_t zone_offset_ns_max = 14 * 3'600 * ns_per_s;
constexpr std::int64_t night_ns_min = 12 * 3'600 * ns_per_s;

std::int64_t whole_days_of(std::int64_t ns) {
  return std::chrono::floor<std::chrono::days>(std::chrono::nanoseconds(ns)).count();
}

std::int64_t stamp_ns_of(const SignalFileRow& row) { return row.day ? *row.day * ns_per_day : row.at.ns; }

// The date of a row that has only a date, or a midnight in the file's own zone.
std::optional<std::int64_t> stated_day_of(const SignalFileRow& row) { return row.day ? row.day : row.midnight_of; }

// Returns the latest date that a row can mean. A timestamp without an explicit date may be a midnight in a zone east of UTC.
std::int64_t latest_day_of(const SignalFileRow& row) {
  return stated_day_of(row).value_or(whole_days_of(row.at.ns + zone_offset_ns_max));
}

// Whether at least 80 % of the rows pass the test.
template <class Test>
bool holds_for_most_signals(SignalRows rows, Test test) {
  return std::ranges::count_if(rows, test) * 5 >= std::ssize(rows) * 4;
}

// Returns the interval between the rows if it is regular, and otherwise 0. Daylight saving shifts are rounded away.
std::int64_t regular_signal_interval_ns(SignalRows rows) {
  std::vector<std::int64_t> steps;
  for (std::size_t i = 1; i < rows.size(); ++i)
    if (const std::int64_t step = stamp_ns_of(rows[i]) - stamp_ns_of(rows[i - 1]); step > 0) steps.push_back(step);
  if (steps.size() < 4) return 0;
  if (std::ranges::min(steps) >= ns_per_day / 24 * 23)
    for (std::int64_t& step : steps) step = whole_days_of(step + ns_per_day / 2) * ns_per_day;
  std::ranges::sort(steps);
  const std::int64_t shortest = steps[steps.size() / 5];  // ignores a few extra rows, such as the latest quote
  const auto multiples = std::ranges::count_if(steps, [&](std::int64_t step) { return step % shortest == 0; });
  const bool regular = multiples * 5 >= std::ssize(steps) * 4 && std::ranges::count(steps, shortest) * 5 >= std::ssize(steps) * 2;
  return regular ? shortest : 0;
}

// Whether a Sunday on which daylight saving time starts or ends in some market may fall between the two rows.
bool may_span_clock_change(const SignalFileRow& earlier, const SignalFileRow& later) {
  namespace chrono = std::chrono;
  const chrono::sys_days first{chrono::days(whole_days_of(earlier.at.ns))}, last{chrono::days(latest_day_of(later))};
  for (auto sunday = first + (chrono::Sunday - chrono::weekday(first)); sunday <= last; sunday += chrono::weeks(1)) {
    const chrono::year_month_day date(sunday);
    const chrono::month_day day = date.month() / date.day();
    if ((day >= chrono::March / 8 && day <= chrono::April / 7) || (day >= chrono::September / 24 && day <= chrono::November / 7))
      return true;
  }
  return false;
}

// Returns the greatest common divisor of the steps, or 0 if random multiples of `unit_ns` could share it by chance.
std::int64_t common_period_ns(std::span<const std::int64_t> steps, std::int64_t unit_ns) {
  constexpr double chance_max = 0.001;
  std::int64_t period_ns = 0;
  for (const std::int64_t step : steps) period_ns = std::gcd(period_ns, step);
  if (period_ns <= unit_ns) return 0;
  const double chance = std::pow(static_cast<double>(unit_ns) / static_cast<double>(period_ns), std::ssize(steps) - 1);
  return chance < chance_max ? period_ns : 0;
}

// Returns the underlying interval of a file that keeps only some rows, such as the changes of direction, or 0 if there is none.
std::int64_t sparse_signal_interval_ns(SignalRows rows, std::int64_t bar_ns) {
  const bool by_day =
      bar_ns >= ns_per_day || std::ranges::all_of(rows, [](const auto& row) { return stated_day_of(row).has_value(); });
  // `reliable_steps` omits steps across a clock change, and the last step, whose row may be the latest quote.
  std::vector<std::int64_t> steps, reliable_steps;
  for (std::size_t i = 1; i < rows.size(); ++i) {
    const std::int64_t step = stamp_ns_of(rows[i]) - stamp_ns_of(rows[i - 1]);
    if (step <= 0) continue;
    steps.push_back(by_day ? whole_days_of(step + ns_per_day / 2) * ns_per_day : step);
    if (i + 1 < rows.size() && (by_day || !may_span_clock_change(rows[i - 1], rows[i]))) reliable_steps.push_back(steps.back());
  }
  const std::int64_t unit_ns = by_day ? std::max(bar_ns, ns_per_day) : bar_ns;
  const std::int64_t period_ns = common_period_ns(steps, unit_ns);
  return period_ns != 0 ? period_ns : common_period_ns(reliable_steps, unit_ns);
}

// If the rows seem to be stamped with the starts of periods longer than a bar, returns the periods' name ("weeks"). Otherwise
// returns null.
const char* suspected_longer_period(SignalRows rows, std::int64_t bar_ns, bool start_before_bars, bool may_be_sparse) {
  namespace chrono = std::chrono;
  const auto date = [](const SignalFileRow& row) { return chrono::sys_days(chrono::days(latest_day_of(row))); };
  const auto day_of_month = [&](const SignalFileRow& row) {
    return static_cast<unsigned>(chrono::year_month_day(date(row)).day());
  };
  if (rows.size() < 2 || bar_ns >= 28 * ns_per_day) return nullptr;
  const bool months_apart = date(rows.back()) - date(rows.front()) >= chrono::days(25 * (std::ssize(rows) - 1));
  if (months_apart) {
    if (holds_for_most_signals(rows, [&](const auto& row) { return day_of_month(row) >= 26; }))
      return start_before_bars && rows.size() > 2 ? "months" : nullptr;
    const unsigned last_start = rows.size() > 2 ? 5 : 1;  // a month's first trading day may follow a weekend and holidays
    if (holds_for_most_signals(rows, [&](const auto& row) { return day_of_month(row) <= last_start; })) return "months";
  }
  const auto starts_half = [&](const SignalFileRow& row) { return day_of_month(row) == 1 || day_of_month(row) == 15; };
  if (!months_apart && rows.size() > 3 && date(rows.back()) - date(rows.front()) > chrono::days(40) &&
      holds_for_most_signals(rows, starts_half))
    return "months or half months";
  std::int64_t interval_ns = months_apart ? 0 : regular_signal_interval_ns(rows);
  if (may_be_sparse) interval_ns = std::max(interval_ns, sparse_signal_interval_ns(rows, bar_ns));
  if (interval_ns <= bar_ns) return nullptr;
  if (interval_ns == ns_per_day)
    return holds_for_most_signals(rows, [](const auto& row) { return stated_day_of(row).has_value(); }) ? nullptr : "days";
  if (interval_ns % (7 * ns_per_day) != 0) return "periods of several bars";
  const auto ends_week = [&](const SignalFileRow& row) { return chrono::weekday(date(row)).iso_encoding() >= 5; };
  return !start_before_bars && holds_for_most_signals(rows, ends_week) ? nullptr : "weeks";
}

class SignalTimes {
 public:
  SignalTimes(const Config& config, const SignalFileSource& source, SignalRows rows, std::span<const StampedBar> bars)
      : source_(source),
        zone_(exchange_zone_of(config, rows.front().product)),
        bar_ns_(config.timeframe_ns),
        daily_(bar_ns_ >= ns_per_day),
        stamped_at_open_(source.stamp == "open"),
        midnights_are_dates_(daily_ || (stamped_at_open_ && rows.size() > 1 && holds_for_most_signals(rows, [](const auto& row) {
                                          return row.midnight_of.has_value();
                                        }))) {
    if (stamped_at_open_ || (daily_ && source.stamp.empty() && !rows.front().is_instant)) bars_ = bars;
    matches_bar_timestamps_ = std::ranges::any_of(rows, [&](const SignalFileRow& row) {
      return std::ranges::binary_search(bars_, stamp_ns_of(row), {}, &StampedBar::stamp_ns);
    });
    if (!daily_ || !stamped_at_open_ || matches_bar_timestamps_) return;
    std::vector<std::int64_t> stamps;
    for (const SignalFileRow& row : rows) stamps.push_back(stamp_ns_of(row));
    calendar_ = BarCalendar(std::move(stamps), true);
  }

  ScheduledSignal schedule(const SignalFileRow& row) const {
    const auto day = midnights_are_dates_ ? stated_day_of(row) : row.day;
    Time at = row.at + (stamped_at_open_ && !day ? 1 : 0);  // a signal within a bar waits for its close
    if (day && !daily_ && !row.day)
      at = row.at + ns_per_day;
    else if (day && (source_.options.file_zone.empty() || daily_))
      at = Time{zone_.start_of(*day + 1)};
    if (daily_) at = delay_until_daily_close(row, at);
    if (const StampedBar* bar = daily_ || day ? nullptr : bar_at_or_before(row.at.ns); bar && row.at.ns >= bar->span.end)
      at = row.at + bar_ns_;  // the signal's own period may overlap the next bar
    return {at, source_.source, row.product, row.direction, row.stop_loss_ratio};
  }

  // Whether the rows look like the start times of longer periods: only the first row precedes the first bar, and the last row
  // precedes the last bar.
  bool start_before_bars(SignalRows rows) const {
    return rows.size() > 1 && !bars_.empty() && stamp_ns_of(rows[0]) < bars_.front().stamp_ns &&
           stamp_ns_of(rows[1]) >= bars_.front().stamp_ns && stamp_ns_of(rows.back()) < bars_.back().stamp_ns;
  }

  // True if each row has the timestamp of a session's last intraday bar. Such a timestamp cannot be the start of a period.
  bool are_at_session_ends(SignalRows rows) const {
    return !daily_ && !midnights_are_dates_ && std::ranges::all_of(rows, [&](const SignalFileRow& row) {
      const StampedBar* bar = row.day ? nullptr : bar_at_or_before(row.at.ns);
      return bar && bar->stamp_ns == row.at.ns && bar == bar_at_or_before(bar->span.end + night_ns_min - 1);
    });
  }

  // True if the dates are those of the days before the bars, as after dropping the time of an index in UTC.
  bool has_dates_one_day_early(SignalRows rows) const {
    if (bar_ns_ != ns_per_day || bars_.empty()) return false;
    const auto starts_next_day = [](const SignalFileRow& row, const StampedBar& bar) {
      return stated_day_of(row) == whole_days_of(bar.span.start) - 1;
    };
    if (std::ranges::equal(rows, bars_, starts_next_day)) return true;  // the only evidence in a market that trades every day
    const auto has_bar = [&](std::int64_t day) {
      return std::ranges::binary_search(bars_, day * ns_per_day, {}, [](const StampedBar& bar) { return bar.span.start; });
    };
    std::size_t on_day = 0, day_before = 0, dates = 0;
    for (const SignalFileRow& row : rows) {
      const auto day = stated_day_of(row);
      if (!day || *day * ns_per_day < bars_.front().span.start || *day * ns_per_day >= bars_.back().span.start) continue;
      ++dates;
      on_day += has_bar(*day);
      day_before += has_bar(*day + 1);
    }
    return 2 * on_day > dates && day_before > on_day + 1 + dates / 10;
  }

 private:
  // Returns the last bar stamped at or before `stamp_ns`, or null if there is none.
  const StampedBar* bar_at_or_before(std::int64_t stamp_ns) const {
    const auto later = std::ranges::upper_bound(bars_, stamp_ns, {}, &StampedBar::stamp_ns);
    return later == bars_.begin() ? nullptr : &*std::prev(later);
  }

  // Adjusts `at` so that the signal acts after the daily bar that it was computed from. Throws if that bar is ambiguous.
  Time delay_until_daily_close(const SignalFileRow& row, Time at) const {
    const std::int64_t stamp_ns = stamp_ns_of(row);
    const StampedBar* bar = bar_at_or_before(stamp_ns);
    if (!bar) return at;
    if (bar->stamp_ns == stamp_ns)
      return at.ns <= bar->span.start || (stamped_at_open_ && at.ns > bar->span.end) ? Time{bar->span.start + ns_per_day} : at;
    if (matches_bar_timestamps_ && bar->stamp_ns < bar->span.start)  // apply the bars' timestamp offset to a day that has no bar
      return std::max(at, Time{bar->span.start + (whole_days_of(stamp_ns - bar->stamp_ns + ns_per_day / 2) + 1) * ns_per_day});
    if (matches_bar_timestamps_ || !stamped_at_open_ || stated_day_of(row) || latest_day_of(row) == whole_days_of(stamp_ns))
      return at;
    if (calendar_.timeframe() == "1d") return Time{calendar_.period_of(stamp_ns).end};
    throw InputError(InputProblem::no_time, source_.file, row.line,
                     "no bar has the timestamp " + iso_time(row.at) + ", which may mean that day or the next. Give the signals " +
                         "their bars' timestamps or dates");
  }

  const SignalFileSource& source_;
  Zone zone_;
  std::int64_t bar_ns_;
  bool daily_, stamped_at_open_, midnights_are_dates_;
  bool matches_bar_timestamps_ = false;
  std::span<const StampedBar> bars_;
  BarCalendar calendar_;  // inferred from the signals, if no bar has their timestamps
};

void add_signal_note(Config& config, const SignalFileSource& source, const std::string& text) {
  std::string note = "In " + std::filesystem::path(source.file).filename().string() + ", " + text + '.';
  if (std::ranges::count(config.notes, note) == 0) config.notes.push_back(std::move(note));
}

// Whether reset_index() in pandas made the column of times from an unnamed index.
bool has_index_as_times(const SignalFileSource& source) {
  std::error_code unreadable;
  return std::filesystem::is_regular_file(source.file, unreadable) && signal_time_column(source.file, source.options) == "index";
}

// Whether the times may be the starts of the bars or periods that the signals were computed from. Only times count, because
// prices prove nothing, and a fill must not depend on later prices.
bool may_be_period_starts(const Config& config, SignalRows rows, const StampedBars& bars) {
  const std::int64_t bar_ns = config.timeframe_ns, interval_ns = regular_signal_interval_ns(rows);
  const char* periods = suspected_longer_period(rows, bar_ns, false, true);
  if (periods && std::string_view(periods) == "months") return true;
  if (std::max(interval_ns, sparse_signal_interval_ns(rows, bar_ns)) > bar_ns) return true;
  if (bars.close_at_times_of(rows)) return false;
  if (holds_for_most_signals(rows, [](const auto& row) { return row.midnight_of || row.at.ns % ns_per_day == 0; })) return true;
  if (bars.rows().empty())  // a tape or a pipe cannot be read in advance
    return !config.bars_of(rows.front().product)->stamped_at_end &&
           holds_for_most_signals(rows, [&](const auto& row) { return row.at.ns % bar_ns == 0; });
  constexpr double chance_share_max = 0.1;  // a few times in a log of events may match by chance
  return bars.share_at_timestamps(rows) > (interval_ns > 0 ? 0 : chance_share_max);
}

void check_bar_stamps(Config& config, const SignalFileSource& source, FinerSignals::LookAheadRisk risk) {
  const bool is_confirmed = source.stamp == "end";
  if (risk == FinerSignals::LookAheadRisk::none || (risk == FinerSignals::LookAheadRisk::slight && is_confirmed)) return;
  const std::string text =
      "signals lie between the bars' timestamps. They look ahead if those are the ends of the bars, as after resample('W') or "
      "label='right' in pandas. Keep the last signal within each bar, and give it that bar's timestamp: "
      "signals.resample(...).last(), with the same arguments as for the bars";
  if (risk == FinerSignals::LookAheadRisk::serious && !is_confirmed)
    throw InputError(InputProblem::no_time, source.file, 0,
                     text +
                         ". Only if the bars are stamped with their starts and the signals were known at their times, pass "
                         "--signal-stamp end, or options={'signal_stamp': 'end'} in Python");
  add_signal_note(config, source, text);
}

}  // namespace

std::vector<ScheduledSignal> schedule_signals(Config& config, SignalFileSource source, SignalRows rows) {
  const bool daily = config.timeframe_ns >= ns_per_day;
  const bool has_ambiguous_times =
      source.stamp.empty() && std::ranges::any_of(rows, [&](const auto& row) { return daily ? row.is_instant : !row.day; });
  const bool needs_bars = has_ambiguous_times || source.stamp == "open" || daily;
  const StampedBars bars = needs_bars ? StampedBars(*config.bars_of(rows.front().product), config.timeframe_ns) : StampedBars();
  if (has_ambiguous_times && has_index_as_times(source)) {
    source.stamp = "open";
    add_signal_note(config, source,
                    "the signals have their bars' timestamps, so each acts after its bar. If they were known at those times, "
                    "pass --signal-stamp end, or options={'signal_stamp': 'end'} in Python");
  } else if (has_ambiguous_times && may_be_period_starts(config, rows, bars)) {
    throw InputError(
        InputProblem::no_time, source.file, 0,
        "the signals' times are also the starts of bars or periods, so the signals could trade before their data was "
        "known. If each has the timestamp of the bar that it was computed from, pass --signal-stamp open. If each "
        "was known at its time, pass --signal-stamp end. In Python, pass options={'signal_stamp': 'open'} or 'end'. "
        "In a configuration, set the file's `stamp`");
  }
  const std::int64_t interval_ns = regular_signal_interval_ns(rows);
  const FinerSignals finer(rows, interval_ns, source.stamp, bars);
  check_bar_stamps(config, source, finer.look_ahead_risk());
  const SignalTimes times(config, source, rows, bars.rows());
  std::string problem;
  const char* periods = suspected_longer_period(rows, config.timeframe_ns, times.start_before_bars(rows), source.stamp == "open");
  if (periods && !times.are_at_session_ends(rows) && !bars.match_one_to_one(rows))
    problem = std::string("the signals seem to be stamped with the starts of ") + periods +
              ", so they may depend on later prices. Stamp each with the last bar that it uses, and give every bar a row. In " +
              "pandas: signals.shift(1).reindex(bars.index, method='ffill'), without the shift if no later bar is used. " +
              "If the signals were known at their times, pass --signal-stamp end";
  else if (times.has_dates_one_day_early(rows))
    problem =
        "the signals are dated one day before their bars, as happens when an index in UTC loses its times. Give them their "
        "bars' timestamps. If their dates are correct, pass --signal-stamp end";
  if (!problem.empty() && (source.stamp == "open" || (source.stamp.empty() && !rows.front().is_instant)))
    throw InputError(InputProblem::no_time, source.file, 0, problem);
  std::vector<ScheduledSignal> signals;
  signals.reserve(rows.size());
  for (const SignalFileRow& row : rows) {
    ScheduledSignal signal{{}, source.source, row.product, row.direction, row.stop_loss_ratio};
    if (finer.needs_utc_alignment())
      signal.at = finer.aligned_time_of(row);
    else
      signal = times.schedule(row);
    if (!daily && source.stamp == "open" && !row.day && interval_ns < config.timeframe_ns)
      signal.at = std::max(signal.at, row.at + interval_ns);  // the signal's own period may overlap the next bar
    if (!signals.empty() && finer.is_superseded(signals.back().at, signal.at)) signals.pop_back();
    signals.push_back(signal);
  }
  return signals;
}

}  // namespace tally::backtest
