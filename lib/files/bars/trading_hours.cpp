// The trading hours of synthetic products: stock exchange hours for SPY, FX hours for EUR-USD, and around the clock for others.
#include "files/bars/trading_hours.hpp"

#include "market/calendar/local_time.hpp"

namespace tally::job {
namespace {

constexpr std::int64_t minute = 60 * ns_per_s;
constexpr std::int64_t whole_day = 24 * 60;

// A day's trading session, in minutes since local midnight. Equal values mean that the market is closed all day.
struct Span {
  std::int64_t opens = 0;
  std::int64_t closes = 0;
};

enum Weekday : std::uint8_t { sunday, monday, tuesday, wednesday, thursday, friday, saturday };

Weekday weekday_of(std::int64_t day) { return static_cast<Weekday>((day % 7 + 7 + thursday) % 7); }  // 1970 began with a Thursday

Span exchange_on(Weekday day) { return day == saturday || day == sunday ? Span{} : Span{9 * 60 + 30, 16 * 60}; }

Span currencies_on(Weekday day) {
  if (day == saturday) return {};
  return {day == sunday ? 17 * 60 : 0, day == friday ? 17 * 60 : whole_day};
}

}  // namespace

TradingHours::TradingHours(std::string_view product)
    : kind_(product == "SPY"       ? Kind::exchange
            : product == "EUR-USD" ? Kind::currencies
                                   : Kind::always),
      zone_("America/New_York") {}

bool TradingHours::open_at(Time at) {
  if (kind_ == Kind::always) return true;
  if (at >= day_end_) {
    const std::int64_t day = zone_.day_number(at.ns);
    const Span span = kind_ == Kind::exchange ? exchange_on(weekday_of(day)) : currencies_on(weekday_of(day));
    const auto instant = [&](std::int64_t minutes) {
      return Time{instants_of(zone_, (day * whole_day + minutes) * minute).earlier_ns};
    };
    day_end_ = Time{zone_.day_end(at.ns)};
    opens_ = instant(span.opens);
    closes_ = span.closes == whole_day ? day_end_ : instant(span.closes);
  }
  return opens_ <= at && at < closes_;
}

}  // namespace tally::job
