#include "node/core/entry_quotes.hpp"

#include "tests/support/catch.hpp"

using namespace tally;

TEST_CASE("Only a recent quote from after the open is current") {
  const ProductId spy("SPY");
  const auto at = [](std::int64_t seconds) { return Time{seconds * ns_per_s}; };
  const std::vector<MarketClosure> night{{at(100), at(200)}};
  EntryQuotes quotes;
  const auto status = [&](std::int64_t seconds) { return quotes.quote(spy, night, at(seconds)).status; };
  CHECK(status(150) == QuoteStatus::closed);
  quotes.take(
      HoursReply{QueryStatus::ok, {}, 0, {{spy, false, at(200)}}, std::vector<TradingTerms>{{spy, Ratio::parse("0.012"), true}}});
  CHECK(status(150) == QuoteStatus::queueing);
  CHECK(status(200) == QuoteStatus::missing);

  quotes.take(spy, {QueryStatus::ok, {}, 0, Price::whole(100), at(99)}, at(200));
  CHECK(status(201) == QuoteStatus::missing);
  quotes.take(spy, {QueryStatus::ok, {}, 0, Price::whole(102), at(201), Price::whole(101), Price::whole(103)}, at(201));
  CHECK(status(202) == QuoteStatus::current);
  CHECK(quotes.quote(spy, night, at(202)).price == Price::whole(103));
  CHECK(quotes.quote(spy, night, at(202)).fee_rate == Ratio::parse("0.012"));
  CHECK(status(212) == QuoteStatus::missing);

  const std::vector<MarketClosure> next_night{{at(300), at(400)}};
  CHECK_FALSE(quotes.needs_request(spy, next_night, at(350)));
  quotes.take(spy, QuoteReply{}, at(212));
  CHECK(quotes.needs_request(spy, next_night, at(350)));
  CHECK(status(213) == QuoteStatus::none_with_gaps);
}

TEST_CASE("A delayed quote caps an entry with the larger reserve, and nothing waits for a better one") {
  const ProductId fund("VWCE");
  const Time open{200 * ns_per_s};
  const std::vector<MarketClosure> night{{Time{100 * ns_per_s}, open}};
  EntryQuotes quotes;
  quotes.take(fund, {.status = QueryStatus::ok, .price = Price::whole(100), .at = open + -ns_per_s, .delayed = true}, open);
  CHECK(quotes.quote(fund, night, open).status == QuoteStatus::none_with_gaps);
  CHECK(quotes.quote(fund, night, open).price == Price::whole(100));
}
