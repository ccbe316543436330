// Tests of historical bars, live bars and quotes.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import type { Adapter, Bar } from "../../kit/protocol.js";
import { ago, connect, fails, has, hourMs, markets, spot, start } from "./rig.js";

const forHistory = { purpose: "history", credentials: {}, currency: "" } as const;

async function download(adapter: Adapter, symbol: string, from: string, to: string): Promise<number[]> {
  const times: number[] = [];
  for (let next: string | undefined = from; next; ) {
    const page = await adapter.history({ symbol, interval: "60m", from: next, to });
    times.push(...page.bars.map((bar) => Date.parse(bar.time)));
    next = page.next;
  }
  assert.ok(
    times.every((time, row) => time === (times[0] ?? 0) + row * hourMs),
    "the bars have a gap or a repetition",
  );
  return times;
}

for (const [exchange, symbol] of markets) {
  test(`${exchange} ${symbol}: history needs no key, has no gap, and omits the open bar`, async () => {
    const { adapter } = await start(exchange, symbol, forHistory);
    const times = await download(adapter, symbol, ago(2500 * hourMs), ago(-24 * hourMs));
    const expected = exchange === "kraken" ? 719 : 2499;
    assert.ok(Math.abs(times.length - expected) <= 1, `${times.length} bars`);
    assert.ok((times.at(-1) ?? 0) + hourMs <= Date.now());
  });

  test(`${exchange} ${symbol}: the quote is current, and the time is the exchange's`, async () => {
    const { mock, adapter } = await connect(exchange, symbol);
    mock.configure({ price: "41234.5", clockOffsetMs: hourMs });
    const before = ago(0);
    const quote = await adapter.quote({ symbol });
    assert.equal(quote.price, "41234.5");
    assert.ok(before <= quote.time && quote.time <= ago(0));
    assert.equal(Math.round((Date.parse(await adapter.time()) - Date.now()) / hourMs), 1);
  });

  test(`${exchange} ${symbol}: connecting emits the newest closed bar`, { timeout: 60_000 }, async () => {
    const { adapter, events } = await start(exchange, symbol);
    await adapter.connect({ bar_interval: "1m" });
    while (events.length === 0) await sleep(10);
    const bar = events[0]?.data as Bar & { symbol: string };
    has(bar, { symbol, open: "40000", high: "40005", low: "39995", close: "40000", volume: "12.5" });
    assert.ok(Date.parse(bar.time) + 60_000 <= Date.now());
  });
}

for (const [exchange, symbol] of markets.filter(([exchange]) => exchange !== "kraken"))
  test(`${exchange} ${symbol}: history starts at the listing, and ends before its end time`, async () => {
    const { adapter } = await start(exchange, symbol, forHistory);
    const times = await download(adapter, symbol, "2023-06-01T00:00:00Z", "2024-01-03T00:00:00Z");
    assert.deepEqual([times[0], times.length], [Date.parse("2024-01-01T00:00:00Z"), 48]);
  });

test("a quote is within the spread, and comes from the candles if the ticker has no price", async () => {
  const { mock, adapter } = await connect("binance", spot);
  for (const [body, price] of [
    [{ lastPrice: "5", bidPrice: "7", askPrice: "8" }, "7"],
    [{ lastPrice: "9", bidPrice: "7", askPrice: "8" }, "8"],
    [{ lastPrice: "0" }, "40000"],
  ] as const) {
    mock.configure({ nextResponse: { path: "/24hr", body } });
    has(await adapter.quote({ symbol: spot }), { price });
  }
});

test("live bars continue after an outage", { timeout: 60_000 }, async () => {
  const { mock, adapter, events } = await start("binance", spot);
  await adapter.connect({ bar_interval: "1s" });
  mock.configure({ nextResponse: { path: "/klines", status: 503, body: "" } });
  while (events.length < 2) await sleep(10);
  const [first, second] = events.map(({ data }) => Date.parse((data as Bar).time));
  assert.ok(Number(second) > Number(first));
});

test("the error for an unknown interval or symbol lists the alternatives", async () => {
  const { adapter } = await start("bybit", spot, forHistory);
  const request = { symbol: spot, interval: "1h", from: ago(hourMs), to: ago(0) };
  await fails(adapter.history({ ...request, interval: "7m" }), "unsupported", /no 7m bars.*15m/);
  await fails(adapter.history({ ...request, symbol: "btc-usdt" }), "unsupported", /Did you mean BTC\/USDT/);
});
