// Tests of the check of the books at the end of a backtest.
#include "actors/treasury/treasury.hpp"
#include "tests/app/backtest/stage.hpp"

using namespace tally;
using namespace tally::backtest;

TEST_CASE("A backtest whose books break an invariant ends with an error that names it") {
  const Place place;
  const Config config = place.config();
  Kept kept(config);
  MarketFeed feed(config);
  MarketChunk chunk;
  REQUIRE(feed.next(chunk, 256));
  REQUIRE(kept.run.take(chunk));
  CHECK_NOTHROW(kept.run.finish());

  const std::string account(config.profile.account.account.text());
  ++const_cast<TreasuryState&>(kept.run.engine().pair().account().state<Treasury>(account)).markets.begin()->second.open;
  CHECK_THROWS_WITH(kept.run.finish(),
                    "the backtest has no valid result. The invariant 'a product's holders are counted' is broken in treasury/" +
                        account + ", so the books may be wrong. This is a bug in Tallystick. Please report it");
}
