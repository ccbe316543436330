// Tests of SessionGaps, which infers a product's trading hours from its bars. It distinguishes missing bars from nights, breaks,
// weekends, holidays and short days.
#include "market/bars/session_gaps.hpp"

#include <functional>

#include "tests/support/catch.hpp"

using namespace tally::bars;

namespace {

constexpr std::int64_t minute = 60'000'000'000, hour = 60 * minute, day = 24 * hour;
constexpr std::int64_t monday = 19'786 * day;  // 2024-03-04, before summer time begins in New York

// Returns whether there is a bar at the given time.
using Trades = std::function<bool(std::int64_t at)>;

std::int64_t day_of(std::int64_t at) { return (at - monday) / day; }
std::int64_t minute_of(std::int64_t at) { return (at - monday) % day / minute; }
bool between(std::int64_t at, std::int64_t from, std::int64_t until) { return minute_of(at) >= from && minute_of(at) < until; }

// 9:30 to 16:00 in New York, in UTC. Daylight saving time starts on the first Sunday.
bool exchange(std::int64_t at) {
  const std::int64_t opens = day_of(at) < 6 ? 870 : 810;
  return day_of(at) % 7 < 5 && between(at, opens, opens + 390);
}

// From Sunday 22:00 to Friday 22:00 UTC.
bool currencies(std::int64_t at) {
  const std::int64_t of_week = day_of(at) % 7;
  return of_week < 4 || (of_week == 4 && minute_of(at) < 1'320) || (of_week == 6 && minute_of(at) >= 1'320);
}

bool always(std::int64_t) { return true; }

SessionGapsFound gaps_of(std::int64_t days, const Trades& trades, const Trades& lost = {}) {
  SessionGaps gaps(minute);
  for (std::int64_t at = monday; at < monday + days * day; at += minute)
    if (trades(at) && !(lost && lost(at))) gaps.see(at, at + minute);
  return gaps.found();
}

Trades without(std::int64_t on, std::int64_t from, std::int64_t until) {
  return [=](std::int64_t at) { return day_of(at) == on && between(at, from, until); };
}

}  // namespace

TEST_CASE("Nights, weekends, holidays, short days and daylight saving changes are not gaps") {
  for (const std::int64_t days : {1, 2, 3, 5, 8, 12, 40}) {
    CAPTURE(days);
    CHECK(gaps_of(days, exchange).places == 0);
    CHECK(gaps_of(days, currencies).places == 0);
  }
  CHECK(gaps_of(40, exchange, without(25, 0, 1'440)).places == 0);      // Good Friday
  CHECK(gaps_of(40, exchange, without(16, 1'020, 1'440)).places == 0);  // closes at 13:00
  CHECK(gaps_of(40, exchange, without(16, 0, 900)).places == 0);        // opens later
  CHECK(gaps_of(40, currencies, without(23, 0, 1'440)).places == 0);    // a holiday that begins and ends at midnight
}

TEST_CASE("An hour without bars at Christmas is a gap only in a market that also trades at weekends") {
  constexpr std::int64_t from = monday + 280 * day;  // 9 December
  const auto gaps = [&](const Trades& trades) {
    SessionGaps found(minute);
    for (std::int64_t at = from; at < from + 28 * day; at += minute)
      if (trades(at) && !(day_of(at) == 296 && between(at, 600, 660))) found.see(at, at + minute);
    return found.found().missing;
  };
  CHECK(gaps(currencies) == 0);
  CHECK(gaps(always) == 60);
}

TEST_CASE("A lunch break is not a gap once it has occurred twice") {
  const Trades with_break = [](std::int64_t at) { return exchange(at) && !between(at, 960, 1'020); };
  CHECK(gaps_of(4, with_break).places == 0);
  CHECK(gaps_of(40, with_break).places == 0);
}

TEST_CASE("Missing bars within a session are counted, and the longest gaps are listed") {
  const Trades lost = [](std::int64_t at) { return without(15, 900, 930)(at) || without(22, 1'000, 1'001)(at); };
  const SessionGapsFound found = gaps_of(40, exchange, lost);
  CHECK(found.places == 2);
  CHECK(found.missing == 31);
  REQUIRE(found.longest.size() == 2);
  CHECK(found.longest[0].missing == 30);
  CHECK(found.longest[0].from_ns == monday + 15 * day + 900 * minute);
  CHECK(found.longest[0].until_ns == monday + 15 * day + 930 * minute);
  CHECK(gaps_of(1, exchange, without(0, 900, 930)).missing == 30);  // one day of data is enough
  CHECK(gaps_of(2, always, without(1, 900, 930)).missing == 30);
}

TEST_CASE("A 24/7 market has no holidays") {
  CHECK(gaps_of(40, always, without(16, 0, 1'440)).missing == 1'440);
  CHECK(gaps_of(40, always, without(19, 0, 1'440)).missing == 1'440);  // a Saturday
}

TEST_CASE("A pause longer than any holiday is a gap, whose missing bars are estimated from the usual trading hours") {
  const SessionGapsFound found = gaps_of(60, exchange, [](std::int64_t at) { return day_of(at) >= 14 && day_of(at) < 28; });
  REQUIRE(found.places == 1);
  CHECK(found.missing > 3'500);  // ten sessions of 390 minutes, and the weekend before them
  CHECK(found.missing < 5'500);
}

TEST_CASE("A thinly traded product has a gap only if a pause is unusually long") {
  const Trades thin = [](std::int64_t at) { return exchange(at) && (at / minute * 2'654'435'761 >> 7) % 10 != 0; };
  CHECK(gaps_of(40, thin).places == 0);
  const SessionGapsFound found = gaps_of(40, thin, without(15, 900, 960));
  REQUIRE(found.places == 1);
  CHECK(found.missing >= 60);
}
