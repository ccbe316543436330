// Tests of price watches (triggers on a holding's market value) across a split, and on a product in a foreign currency.
#include "actors/host/shard/price_watches.hpp"
#include "tests/support/catch.hpp"

using namespace tally;

namespace {

const ProductId acme("ACME");
const EntityRef risk{EntityKind::risk_authority, Symbol("acct")};

bool fires_at(PriceWatches& watches, const MarkCaptured& mark) {
  watches.see({&mark, 1});
  return !watches.reached([](const EntityRef&) { return false; }).empty();
}

}  // namespace

TEST_CASE("Prices from before a booked split are converted once, for the watches and for every input") {
  const MarkCaptured old_close{acme, Price::whole(700), "feed", Time{10}, {}};
  PriceWatches watches;
  watches.see({&old_close, 1});
  PriceWatch watch;
  watch.held.push_back({acme, Quantity::whole(70), 1, Price::whole(100)});
  watch.worth_least = Money::whole(6'900);
  watch.worth_most = Money::whole(7'100);
  watch.splits = {{acme, Time{10}, 7, 1}};
  watches.set(risk, watch);
  watches.set(risk, watch);
  CHECK(watches.reached([](const EntityRef&) { return false; }).empty());
  CHECK_FALSE(fires_at(watches, old_close));

  const MarkCaptured new_open{acme, Price::whole(101), "feed", Time{11}, {}};
  std::vector<Message> attached_marks{old_close, new_open};
  watches.complete(SendSignal{}, attached_marks);
  CHECK(std::get<MarkCaptured>(attached_marks[0]).price == Price::whole(100));
  CHECK(std::get<MarkCaptured>(attached_marks[1]).price == Price::whole(101));
}

TEST_CASE("A change of the exchange rate alone can take a foreign holding out of its bounds") {
  PriceWatch watch;
  watch.held.push_back({acme, Quantity::whole(10), 1, Price::whole(100), Price::parse("0.9"), Money::whole(-500)});
  watch.worth_least = Money::whole(400);
  PriceWatches watches;
  watches.set(risk, watch);
  const auto at_rate = [](const char* rate, Time at) {
    return MarkCaptured{acme, Price::whole(100), "feed", at, {}, ExchangeRate{Price::parse(rate), "feed", at}};
  };
  CHECK_FALSE(fires_at(watches, at_rate("0.8", Time{1})));
  CHECK(fires_at(watches, at_rate("0.79", Time{2})));
}
