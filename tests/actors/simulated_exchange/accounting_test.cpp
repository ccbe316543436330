// Commissions per unit and per order, and positions that the account has adjusted.
#include "tests/support/catch.hpp"
#include "tests/actors/simulated_exchange/exchange.hpp"

using namespace tally;
using namespace tally::exchange_test;

TEST_CASE("The minimum and the cap of a commission apply to the whole order") {
  struct Case {
    const char *per_unit, *taker_fee, *minimum, *cap;
    std::vector<const char*> fees;  // of fills of 1, 89 and 210 at 50
  };
  const Case cases[] = {
      {"0.005", "0", "1", "0.01", {"0.5", "0.5", "0.5"}},  // example C1
      {"0.005", "0", "1", "0", {"1", "0", "0.5"}},        {"0.005", "0", "0", "0", {"0.005", "0.445", "1.05"}},
      {"0", "0.001", "5", "0", {"5", "0", "10"}},         {"1", "0", "0", "0.01", {"0.5", "44.5", "105"}},
  };
  for (const Case& one : cases) {
    VenueConfigured settings;
    settings.half_spread_ticks = 0;
    settings.participation = ratio("1");
    settings.per_unit = Money::parse(one.per_unit);
    settings.taker_fee = ratio(one.taker_fee);
    settings.per_order_min = Money::parse(one.minimum);
    settings.per_order_share_max = ratio(one.cap);
    Exchange exchange(settings);
    exchange.take(market("A", Side::buy, qty("300")));
    std::int64_t n = 0;
    for (const char* volume : {"1", "89", "210"}) {
      INFO(one.per_unit << " per unit, at least " << one.minimum << ", at most " << one.cap << ", fill " << n);
      CHECK(exchange.take(bar(n, "50", "50", "50", "50", volume)).at(0).fee == Money::parse(one.fees[n]));
      ++n;
    }
  }
}

TEST_CASE("The account's adjustments change the venue's position once, however often they are repeated") {
  Exchange exchange;
  exchange.take(market("A", Side::buy, qty("10")));
  exchange.take(bar(0, "700", "700", "700", "700", "0"));
  for (const auto& [total, held] : {std::pair{"60", "70"}, {"60", "70"}, {"-3", "7"}}) {
    exchange.take_all(VenueStateRequested{1, "test", alice, {}, {{btc, qty(total)}}});
    CHECK(exchange.ask().positions.at(0).quantity == qty(held));
  }
  CHECK(exchange.bytes() == exchange.replayed_bytes());
}
