// Orders that a new leader takes over from the journal.
#include "tests/support/catch.hpp"
#include "venues/binance_spot/orders.hpp"

using namespace tally;

TEST_CASE("Another machine's order in doubt delays the account's state only until it has been looked up") {
  const Time now{1'704'067'200 * ns_per_s};
  BinanceRules rules;
  rules.recv_window_ms = rules.believe_after_ms = 5'000;
  binance_spot::Orders orders(AccountId("demo"), rules);
  DeskOrder order;
  order.command.order = ClientOrderId("T1");
  order.sent_elsewhere = true;
  orders.restore(order, "BTCUSDT", now);
  orders.query_all_open(now);
  CHECK(orders.unsettled(now));

  binance_spot::OrderEffects effects;
  orders.not_found("T1", now, effects);
  CHECK_FALSE(orders.unsettled(now));
  CHECK(effects.say.empty());  // it may still arrive, so it has not ended
}
