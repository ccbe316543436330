// Tests of clock errors, rejections, IP bans and malformed responses.
import assert from "node:assert/strict";
import { test } from "node:test";
import { allFills } from "../../kit/pages.js";
import { isoTime } from "../../kit/protocol.js";
import { stopClock } from "../../kit/test_clock.js";
import { createAdapter } from "../src/create.js";
import { ago, connect, fails, has, hourMs, markets, perpetual, setupOf, spot, start } from "./rig.js";

for (const [exchange, symbol] of markets) {
  test(`${exchange} ${symbol}: requests adapt to a clock jump, and no deadline is extended`, async () => {
    const { mock, adapter, place, trade } = await connect(exchange, symbol);
    const since = ago(2000);
    mock.configure({ clockOffsetMs: -hourMs });
    await fails(place(), "unavailable", /s ahead of the exchange's/);
    await trade();
    assert.equal((await allFills(adapter, { since })).length, 1);
    mock.configure({ clockOffsetMs: hourMs });
    await adapter.openOrders();
    if (adapter.capabilities.late_orders !== "deadline") return trade();
    await fails(place(), "unavailable", /s behind the exchange's/);
    await fails(adapter.account(), "unavailable", /every order would miss its deadline/);
    mock.configure({ clockOffsetMs: 0 });
    await place();
    await adapter.account();
    for (const clockOffsetMs of [-8000, 8000]) {
      mock.configure({ clockOffsetMs });
      await adapter.time();
      const deadline = ago(-20_000);
      mock.fault({ kind: "late_arrival", time: isoTime(Date.parse(deadline) + (clockOffsetMs < 0 ? -1000 : 1)) });
      await fails(place({ deadline }), "unavailable", /recvWindow|time window|Deadline|expTime/);
    }
    assert.equal(mock.books().orders.length, 2);
  });

  test(`${exchange} ${symbol}: a rejection has a reason code, and a trading halt is a temporary error`, async () => {
    const { mock, adapter, place } = await connect(exchange, symbol);
    has(adapter.capabilities, { grace_ms: "60000" });
    mock.credit({ currency: "USDT", amount: "-999900" });
    await assert.rejects(place(), { code: "rejected", reason: "insufficient_funds" });
    if (exchange !== "kraken") await assert.rejects(place({ quantity: "121" }), { code: "rejected", reason: "order_too_large" });
    if (symbol === spot) await fails(place({ quantity: "0.0001" }), "rejected");
    mock.configure({ halted: true });
    await fails(place(), "unavailable");
  });
}

for (const [exchange, symbol, path, wrap, row] of [
  ["binance", spot, "/account", (balances?: object[]) => ({ balances }), { asset: "BTC", free: "1" }],
  ["binance", perpetual, "/account", (assets?: object[]) => ({ assets }), { walletBalance: "1" }],
  [
    "bybit",
    spot,
    "/wallet-balance",
    (coin?: object[]) => ({ retCode: 0, result: { list: [{ coin }] } }),
    { coin: "USDT", walletBalance: "" },
  ],
  ["kraken", spot, "/BalanceEx", (rows?: object[]) => ({ error: [], result: rows?.[0] }), { XXBT: "1.5" }],
  [
    "okx",
    spot,
    "/balance",
    (details?: object[]) => ({ code: "0", data: details ? [{ details }] : [] }),
    { ccy: "BTC", cashBal: null },
  ],
  [
    "coinbase",
    spot,
    "/accounts",
    (accounts?: object[]) => ({ accounts }),
    { currency: "BTC", available_balance: { value: "1" } },
  ],
] as const)
  test(`${exchange} ${symbol}: a missing list or an unreadable balance is an error`, async () => {
    const { mock, adapter } = await connect(exchange, symbol);
    for (const body of [wrap(), wrap([row])]) {
      mock.configure({ nextResponse: { path, body } });
      await fails(adapter.account(), "unknown", /balance/);
    }
  });

test("coinbase: balances of all pages and spot types count, and an unreadable untraded asset is ignored", async () => {
  const { mock, adapter } = await connect("coinbase", spot);
  const row = { currency: "USDT", available_balance: { value: "1" }, hold: { value: "2" } };
  const accounts = [{ ...row, type: "FIAT" }, { ...row, type: "ACCOUNT_TYPE_VAULT" }, { currency: "AIRDROP" }];
  mock.configure({ nextResponse: { path: "/accounts", body: { accounts, has_next: true, cursor: "1" } } });
  has(await adapter.account(), { balances: [{ currency: "USDT", amount: "1000003" }] });
});

test("okx: a fee and a balance keep all their decimals", async () => {
  const { adapter, trade } = await connect("okx", spot);
  await trade({ quantity: "0.00192834" });
  has((await allFills(adapter, { since: ago(hourMs) }))[0], { fees: [{ amount: "0.00000192834", currency: "BTC" }] });
  has((await adapter.account()).positions[0], { quantity: "0.00192641166" });
});

test("fee rates are refreshed round-robin, and a failure keeps the known rates", async (context) => {
  const clock = stopClock(context, Date.now());
  const { mock, adapter } = await connect("okx", spot, { symbols: [..."ABCDE"].map((coin) => `${coin}/USDT`) });
  for (const [known, down] of [
    [4, false],
    [5, false],
    [5, true],
  ]) {
    if (down) mock.configure({ nextResponse: { path: "/trade-fee", status: 503, body: "" } });
    assert.equal((await adapter.instruments()).filter((row) => row.fee_rate).length, known);
    clock.now += 61_000;
  }
});

test("a candle without a price is skipped, and one with inconsistent prices is passed to the host", async () => {
  const { mock, adapter } = await connect("binance", spot);
  const from = "2025-01-01T00:00:00Z";
  const body = ["9", null, "NaN", "4"].map((open, row) => [Date.parse(from) + row * hourMs, open, "5", "3", "4", ""]);
  mock.configure({ nextResponse: { path: "/klines", body } });
  const { bars } = await adapter.history({ symbol: spot, interval: "1h", from, to: ago(0) });
  assert.deepEqual(
    bars.map((bar) => bar.open),
    ["9", "4"],
  );
});

test("bybit: no request is sent for ten minutes after a 403", async (context) => {
  const clock = stopClock(context, Date.now());
  const { mock, adapter, place } = await connect("bybit", spot);
  const order = await place();
  mock.configure({ nextResponse: { path: "/create", status: 403, body: "access too frequent" } });
  await assert.rejects(place(), { code: "rate_limited", retryAfterMs: 600_000 });
  const requests = mock.requests();
  clock.now += 599_999;
  const calls = [place(), adapter.cancel(order), adapter.connect({}), adapter.instruments(), adapter.quote(order)];
  await Promise.all(calls.map((call) => fails(call, "rate_limited", /ten minutes/)));
  assert.deepEqual(mock.requests(), requests);
  clock.now += 1;
  await place();
  await adapter.instruments();
});

test("bybit: the key's expiry is reported, even if it is set after the login", async (context) => {
  const clock = stopClock(context, Date.now());
  const { mock, adapter } = await connect("bybit", spot);
  has(await adapter.account(), { key_expires: undefined });
  const keyExpires = ago(-48 * hourMs);
  mock.configure({ keyExpires });
  clock.now += 61_000;
  await adapter.instruments();
  has(await adapter.account(), { key_expires: keyExpires });
  has((await adapter.check()).at(-1), { name: "key expiry", result: "warning" });
});

for (const [exchange, region, environment, message] of [
  ["bybit", "kz", "live", "api.bybit.kz"],
  ["bybit", "kz", "demo", "api-demo.bybit.com"],
  ["okx", "eu", "live", "eea.okx.com"],
  ["okx", "eu", "demo", "eea.okx.com simulated"],
  ["okx", "us", "demo", "us.okx.com simulated"],
  ["okx", undefined, "demo", "www.okx.com simulated"],
  ["myokx", undefined, "demo", "eea.okx.com simulated"],
  ["okxus", undefined, "live", "us.okx.com"],
])
  test(`${exchange} ${environment}: the region ${region} selects ${message}`, async (context) => {
    const type = (await import(new URL(`src/${exchange}.js`, import.meta.resolve("ccxt")).href)).default.prototype;
    context.mock.method(type, "fetch", function (this: { headers: object }, url: string) {
      return Promise.reject(new Error(new URL(url).host + ("x-simulated-trading" in this.headers ? " simulated" : "")));
    });
    const adapter = await createAdapter(setupOf({ settings: { exchange, region, environment } }), () => {});
    await assert.rejects(adapter.time(), { message });
  });

test("okx: every code of an order is a refusal, unless it leaves the outcome open", async () => {
  const { mock, place } = await connect("okx", spot);
  const outcomes = {
    rejected: ["54109", "50028", "51155", "59113"],
    unknown: ["0", "50004", "50013", "50026", "51016", "51149"],
  };
  for (const outcome of ["rejected", "unknown"] as const)
    for (const sCode of outcomes[outcome]) {
      const body = { code: "1", msg: "", data: [{ ordId: "", sCode, sMsg: "the reason" }] };
      mock.configure({ nextResponse: { path: "/batch-orders", body } });
      await fails(place(), outcome, /the reason/);
    }
});

test("okx: the error for an unknown key mentions the region", async () => {
  const { mock, adapter } = await connect("okx", spot);
  mock.configure({ nextResponse: { path: "/balance", status: 401, body: { code: "50119", msg: "API key doesn't exist" } } });
  await assert.rejects(adapter.account(), /setting `region` \(global, eu, us\)/);
});

for (const exchange of ["coinbase", "kraken"])
  for (const limitOnly of ["listed", "unlisted"] as const)
    test(`${exchange}: a market order crosses the spread if only limit orders are taken (${limitOnly})`, async () => {
      const { mock, adapter, place, trade } = await start(exchange, spot);
      mock.configure({ limitOnly });
      await adapter.connect({});
      has((await adapter.instruments())[0], { tradable: true, status: undefined });
      await trade();
      await trade({ side: "sell", reduce_only: true });
      const terms = mock.books().orders.map((row) => `${row.time_in_force} ${Math.round(Number(row.limit_price) / 400)} %`);
      assert.deepEqual(terms, ["ioc 101 %", "ioc 99 %"]);
      if (exchange === "kraken") await assert.rejects(place({ type: "stop", stop_price: "41000" }), { code: "unavailable" });
      mock.fault({ kind: "lose_response" });
      await fails(place(), "unknown");
      assert.equal(mock.books().orders.length, limitOnly === "listed" ? 3 : 2);
    });

test("coinbase: a limit-only refusal is not taken for a clock error", async () => {
  const { mock, place } = await connect("coinbase", spot);
  mock.credit({ currency: "BTC", amount: "1" });
  mock.configure({ limitOnly: "unlisted", clockOffsetMs: 8000 });
  await place({ side: "sell", reduce_only: true });
  has(mock.books().orders[0], { type: "limit", time_in_force: "ioc" });
});
