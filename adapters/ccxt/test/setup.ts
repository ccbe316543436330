// Tests of the settings, the connection checks and the shared helpers in adapters/kit.
import assert from "node:assert/strict";
import { test } from "node:test";
import { add, divide, isMultiple, plain, truncate } from "../../kit/decimal.js";
import { allPages } from "../../kit/pages.js";
import type { Adapter, Setup } from "../../kit/protocol.js";
import { requireNodeVersion } from "../../kit/serve.js";
import { credentials } from "../mock/exchange.js";
import { createAdapter } from "../src/create.js";
import { halvedIfFull, listAll } from "../src/paging.js";
import { connect, fails, has, markets, perpetual, setupOf, spot, start } from "./rig.js";

const create = (changes: Partial<Setup>) => createAdapter(setupOf(changes), () => {});
const missing = async (adapter: Adapter) =>
  (await adapter.check()).flatMap((row) => (row.result === "missing" ? [row.name] : []));
const bybit = { exchange: "bybit" };

const refusedSetups: [Partial<Setup>, RegExp][] = [
  [{}, /settings.exchange is missing/],
  [{ settings: { exchange: "Bybit" } }, /"Bybit" is not an exchange/],
  [{ settings: { exchange: "base/Exchange" } }, /is not an exchange/],
  [{ settings: { ...bybit, sandbox: "true" } }, /settings.sandbox is unknown/],
  [{ settings: { ...bybit, environment: "paper" } }, /one of live, testnet, demo/],
  [{ settings: { ...bybit, url: "https://exchange.invalid" } }, /must be a mock on this machine/],
  [{ settings: { exchange: "kraken", environment: "testnet" } }, /no separate testnet host for kraken/],
  [{ settings: { exchange: "kraken", environment: "demo" } }, /no separate demo host for kraken/],
  [{ settings: { exchange: "kraken" }, symbols: [perpetual] }, /kraken has no perpetuals/],
  [{ settings: { exchange: "okx" }, symbols: [perpetual] }, /okx has not been tested with perpetuals.*allowUntested/],
  [{ settings: { exchange: "okx" }, credentials: { ...credentials, password: "" } }, /okx needs password in the key file/],
  [{ settings: { ...bybit, region: "mars" } }, /region must be one of global, ae, eu/],
  [{ settings: { exchange: "kraken", region: "eu" } }, /region must be one of global$/],
  [{ settings: bybit, simulated: true }, /is live, but the configuration has simulated: true/],
  [{ settings: bybit, symbols: ["BTCUSDT"] }, /not a ccxt symbol/],
  [{ settings: bybit, symbols: ["BTC/USDT:USDT-260327"] }, /not a ccxt symbol/],
  [{ settings: bybit, symbols: ["BTC/USD:BTC"] }, /inverse contract/],
  [{ settings: bybit, symbols: ["BTC/USDC:USDC"] }, /settles in USDC/],
  [{ settings: bybit, symbols: [spot, perpetual] }, /cannot mix/],
];

for (const [setup, message] of refusedSetups)
  test(`refused: ${message.source}`, () => fails(create(setup), "unsupported", message));

test("only a test network or a demo account is simulated, and only perpetuals can be short", async () => {
  for (const exchange of ["binance", "bybit"])
    for (const environment of ["live", "testnet", "demo"])
      has((await create({ settings: { exchange, environment } })).capabilities, {
        simulated: environment !== "live",
        allows_short: false,
        allows_credit: false,
      });
  has((await create({ settings: bybit, symbols: [perpetual] })).capabilities, { allows_short: true, allows_credit: true });
});

for (const [exchange, symbol] of markets)
  test(`${exchange} ${symbol}: the check finds a wrong key, a wrong clock, withdrawals and hedge mode`, async () => {
    const wrongKey = await start(exchange, symbol, { credentials: { ...credentials, secret: "d3Jvbmc=" } });
    assert.deepEqual(await missing(wrongKey.adapter), ["key"]);
    const { mock, adapter } = await start(exchange, symbol);
    assert.deepEqual(await missing(adapter), []);
    mock.configure({ withdrawals: true, hedged: true });
    assert.deepEqual(await missing(adapter), [
      ...(exchange === "kraken" ? [] : ["withdrawal permission"]),
      ...(symbol === perpetual ? ["position mode"] : []),
    ]);
    if (symbol === perpetual) await fails(adapter.connect({}), "unsupported", /hedge mode/);
    mock.configure({ clockOffsetMs: 120_000 });
    assert.ok((await missing(adapter)).includes("clock"));
    assert.deepEqual(mock.books().orders, []);
  });

test("okx: demo trading is selected by a header, and a margin account is refused", async () => {
  const { mock, adapter, place } = await start("okx", spot, { settings: { environment: "demo" } });
  has(adapter.capabilities, { simulated: true });
  await fails(adapter.connect({}), "rejected", /50101/);
  mock.configure({ demoKey: true, nextResponse: { path: "/config", body: { code: "0", data: [{ acctLv: "3" }] } } });
  await fails(adapter.connect({}), "unsupported", /margin mode/);
  await adapter.connect({});
  await place();
});

test("connecting succeeds after a failed attempt, and reports a halted market", async () => {
  for (const [exchange, symbol] of markets) {
    const { mock, adapter } = await start(exchange, symbol);
    mock.outage({ down: true });
    await fails(adapter.connect({}), "unknown");
    mock.outage({ down: false });
    mock.configure({ halted: true });
    await adapter.connect({});
    has((await adapter.instruments())[0], { tradable: false });
  }
});

test("orders are still sent after a reload of the markets has failed", async (context) => {
  const { mock, adapter, place } = await connect("binance", spot);
  const later = Date.now() + 61_000;
  const clock = context.mock.method(Date, "now", () => later);
  mock.configure({ nextResponse: { path: "/exchangeInfo", status: 503, body: "" } });
  await fails(adapter.instruments(), "unknown");
  clock.mock.restore();
  await place();
});

test("an outdated Node.js is refused, and the error gives the required version", () => {
  for (const version of ["8.17.0", "18.19.0", "20.6.0", "25.9.0"])
    assert.throws(() => requireNodeVersion(version), /is too old.*26\.0/);
  for (const version of ["26.0.0", "26.15.1", "100.0.0"]) requireNodeVersion(version);
});

test("decimal arithmetic is exact and never uses exponent notation", () => {
  assert.deepEqual(["1e-8", "-0.10", "1.5E+3", "-0", ".5"].map(plain), ["0.00000001", "-0.1", "1500", "0", "0.5"]);
  assert.equal(add("0.1", "0.2", "12345678901234567890"), "12345678901234567890.3");
  assert.equal(truncate(divide("-2", "3"), 4), "-0.6666");
  assert.deepEqual([isMultiple("0.3", "0.1"), isMultiple("0.35", "0.1")], [true, false]);
  for (const text of ["", ".", "NaN", "1,5", undefined]) assert.throws(() => plain(text), /expected a decimal number/);
});

test("pagination fails on a repeated cursor or at the page limit", async () => {
  let requests = 0;
  const cycle = (length: number) => async () => ({ rows: [], next: String(++requests % length) });
  await fails(allPages(cycle(2)), "unknown", /repeats/);
  assert.equal(requests, 3);
  await fails(allPages(cycle(1000), 100), "unknown", /100 pages/);
  assert.equal(requests, 103);
});

test("a list without an end is an error, and not a partial result", async () => {
  await fails(listAll({ fetch: async (range) => halvedIfFull(range, [1, 2], 2) }, 0), "unknown", /one millisecond/);
  await fails(
    allPages(async () => ({ rows: [1], next: "same" })),
    "unknown",
    /does not end/,
  );
  await fails(
    allPages(async (cursor = "0") => ({ rows: [], next: String(Number(cursor) + 1) })),
    "unknown",
    /does not end/,
  );
});
