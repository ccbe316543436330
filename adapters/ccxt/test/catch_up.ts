// Tests a reconnect at ccxt's default request rate, against mocks that enforce rate limits. The clock advances only while the
// adapter waits.
import assert from "node:assert/strict";
import { test } from "node:test";
import { allPages } from "../../kit/pages.js";
import { stopClock } from "../../kit/test_clock.js";
import { RequestBudget } from "../src/budget.js";
import { ago, fails, hourMs, markets, spot, start } from "./rig.js";

const dayMs = 24 * hourMs;
/** Half of the host's default timeout, which leaves the other half to the network. */
const waitMsMax = 15_000;

for (const [exchange, first] of markets)
  test(`${exchange} ${first}: thirty pairs catch up on five days within the rate limit, and no request times out`, async (context) => {
    const clock = stopClock(context, Date.parse("2026-03-02T12:00:00Z"));
    context.mock.method(RequestBudget, "sleep", async (ms: number) => {
      clock.now += Math.ceil(ms);
    });
    async function timed<Result>(request: () => Promise<Result>): Promise<Result> {
      const sent = Date.now();
      const result = await request();
      assert.ok(Date.now() - sent <= waitMsMax, `${request} waited ${Date.now() - sent} ms`);
      return result;
    }
    const symbols = Array.from({ length: 30 }, (_, index) => first.replace("BTC", `COIN${index}`));
    const { mock, adapter } = await start(exchange, first, { symbols, settings: { rateLimitMs: undefined } });
    mock.configure({ rateLimits: true });
    for (let hours = 114; hours >= 0; hours -= 6)
      for (const symbol of symbols)
        mock.manual_trade({ symbol, side: "buy", quantity: "0.001", price: "100", time: ago(hours * hourMs) });
    const since = ago(5 * dayMs);

    await timed(() => adapter.connect({}));
    assert.equal((await timed(() => adapter.instruments())).length, 30);
    assert.deepEqual(await timed(() => adapter.openOrders()), []);
    const fills = await allPages((cursor) => timed(() => adapter.fills({ since, cursor })));
    assert.equal(new Set(fills.map((fill) => fill.id)).size, 600);
    assert.deepEqual(await allPages((cursor) => timed(() => adapter.facts({ since, cursor }))), []);
    assert.equal((await timed(() => adapter.account())).positions.length, 30);
    for (const symbol of symbols)
      assert.equal((await timed(() => adapter.history({ symbol, interval: "1d", from: since, to: ago(0) }))).bars.length, 4);
    context.diagnostic(`waited ${(Date.now() - Date.parse(since) - 5 * dayMs) / 1000} s`);
  });

test("the mock's rate limit stops an adapter that does not throttle its queries", async () => {
  const { mock, adapter } = await start("kraken", spot);
  await adapter.connect({});
  mock.configure({ rateLimits: true });
  await fails(Promise.all(Array.from({ length: 30 }, () => adapter.fills({ since: ago(dayMs) }))), "rate_limited");
});
