// Tests of balances, positions, fills, fees and funding.
import assert from "node:assert/strict";
import { test } from "node:test";
import { allFacts, allFills } from "../../kit/pages.js";
import { ago, connect, fails, has, hourMs, markets, perpetual, spot } from "./rig.js";

const dayMs = 24 * hourMs;

for (const [exchange, symbol, fee, cash, position] of [
  ["binance", spot, { amount: "0.00004", currency: "BTC" }, "998400", "0.03996"],
  ["bybit", spot, { amount: "0.00004", currency: "BTC" }, "998400", "0.03996"],
  ["kraken", spot, { amount: "4", currency: "USDT" }, "998396", "0.04"],
  ["okx", spot, { amount: "0.00004", currency: "BTC" }, "998400", "0.03996"],
  ["coinbase", spot, { amount: "9.6", currency: "USDT" }, "998390.4", "0.04"],
  ["binance", perpetual, { amount: "0.8", currency: "USDT" }, "999999.2", "0.04"],
  ["binanceusdm", perpetual, { amount: "0.8", currency: "USDT" }, "999999.2", "0.04"],
  ["bybit", perpetual, { amount: "0.8", currency: "USDT" }, "999999.2", "0.04"],
] as const)
  test(`${exchange} ${symbol}: a purchase is reported with its fee, and the totals include locked amounts`, async () => {
    const { mock, adapter, place, trade } = await connect(exchange, symbol);
    await trade();
    await place({ type: "limit", limit_price: "30000" });
    await place({ side: "sell", type: "limit", quantity: "0.01", limit_price: "50000" });
    mock.configure({ price: "41000" });
    const [fill] = await allFills(adapter, { since: ago(hourMs) });
    has(fill, { id: "5001", order_id: "1001", symbol, side: "buy", quantity: "0.04", price: "40000", fees: [fee] });
    assert.ok(!fill?.liquidation);
    const account = await adapter.account();
    assert.deepEqual(account.balances, [{ currency: "USDT", amount: cash }]);
    has(account.positions[0], { symbol, quantity: position });
  });

test("binance: a fee in BNB is reported in BNB", async () => {
  const { mock, adapter, trade } = await connect("binance", spot);
  mock.configure({ feesInBnb: true });
  await trade();
  has((await allFills(adapter, { since: ago(hourMs) }))[0], { fees: [{ amount: "0.002", currency: "BNB" }] });
});

test("kraken: a sell is charged the fee that its trade reports, in a pair with legacy asset names", async () => {
  const { mock, adapter, trade } = await connect("kraken", "BTC/USD", { currency: "USD" });
  mock.credit({ currency: "BTC", amount: "1" });
  mock.credit({ currency: "USD.F", amount: "10" });
  await trade({ side: "sell" });
  has((await allFills(adapter, { since: ago(hourMs) }))[0], { symbol: "BTC/USD", fees: [{ amount: "4", currency: "USD" }] });
  has(await adapter.account(), {
    balances: [{ currency: "USD", amount: "1001606" }],
    positions: [{ symbol: "BTC/USD", quantity: "0.96" }],
  });
});

for (const [exchange, symbol] of markets) {
  test(`${exchange} ${symbol}: the list of fills is complete across pages, time windows and symbols`, async () => {
    const other = symbol.replace("BTC", "ETH");
    const { mock, adapter } = await connect(exchange, symbol, { symbols: [symbol, other] });
    const trade = (symbol: string, age: number) =>
      mock.manual_trade({ symbol, side: "buy", quantity: "0.001", price: "100", time: ago(age) });
    const recent = exchange === "binance" ? 1100 : 230;
    for (const days of [50, 35, 9, 2]) trade(symbol, days * dayMs);
    for (let row = recent; row > 0; row--) {
      trade(symbol, Math.ceil(row / 20) * 1000);
      if (row % 10 === 0) trade(other, Math.ceil(row / 20) * 1000);
    }
    const count = async (days: number, symbol?: string) =>
      new Set((await allFills(adapter, { since: ago(days * dayMs), symbol })).map((fill) => fill.id)).size;
    assert.equal(await count(10, symbol), recent + 2);
    assert.equal(await count(40), recent + 3 + recent / 10);
  });

  test(`${exchange} ${symbol}: trades, orders and positions in a market that ccxt does not list hide none of ours`, async () => {
    const other = symbol.replace("BTC", "ETH");
    const { mock, adapter, place, trade } = await connect(exchange, symbol, {}, { symbols: [symbol, other] });
    await trade();
    await place({ type: "limit", limit_price: "30000" });
    mock.rename_market({ symbol: other, id: "AAPLxEUR" });
    const manual = { symbol: other, side: "buy", quantity: "0.001" } as const;
    for (let row = 0; row < 120; row++) mock.manual_trade({ ...manual, price: "100" });
    mock.manual_order(manual);
    if (symbol === perpetual) for (const held of [symbol, other]) mock.funding({ symbol: held, rate: "0.0001" });
    const query = { since: ago(hourMs) };
    const lists = [await allFills(adapter, query), await adapter.openOrders(), (await adapter.account()).positions];
    for (const rows of symbol === perpetual ? [...lists, await allFacts(adapter, query)] : lists)
      assert.equal(rows.map((row) => row.symbol).join(), symbol);
  });

  test(`${exchange} ${symbol}: the instrument has the exchange's rules`, async () => {
    const [instrument] = await (await connect(exchange, symbol)).adapter.instruments();
    const lots = { binance: "0.00001", bybit: "0.000001", kraken: "0.00000001", okx: "0.00000001", coinbase: "0.00000001" };
    has(instrument, {
      symbol,
      tick: "0.1",
      tradable: true,
      min_notional: exchange === "okx" ? undefined : "5",
      currency: "USDT",
    });
    has(instrument, { max_quantity: exchange === "kraken" ? undefined : "120" });
    const rates = { binance: "0.001", bybit: "0.001", kraken: "0.0025", okx: "0.001", coinbase: "0.006" };
    has(instrument, {
      fee_rate: symbol === spot ? rates[exchange] : "0.0005",
      max_notional: ["okx", "coinbase"].includes(exchange) ? "1000000" : undefined,
    });
    if (symbol === spot) has(instrument, { lot: lots[exchange], base: "BTC", shortable: false, margin_rate: undefined });
    else has(instrument, { lot: "0.001", base: undefined, shortable: true, margin_rate: "0.1", multiplier: "1" });
  });
}

for (const exchange of ["bybit", "okx", "coinbase"])
  test(`${exchange}: orders are listed and found beyond the first page`, async () => {
    const { mock, adapter, place } = await connect(exchange, spot);
    const first = await place();
    for (let row = 0; row < 102; row++) mock.manual_order({ symbol: spot, side: "buy", quantity: "0.01" });
    assert.equal((await adapter.openOrders()).length, 103);
    has(await adapter.order({ ...first, order_id: undefined }), { order_id: first.order_id });
  });

test("coinbase: a trade without a symbol is an error, because it may be ours", async () => {
  const { mock, adapter } = await connect("coinbase", spot);
  mock.configure({ nextResponse: { path: "/fills", body: { fills: [{ trade_id: "1", order_id: "2" }] } } });
  await fails(adapter.fills({ since: ago(hourMs) }), "unknown", /no symbol/);
});

test("coinbase: a list that is withheld is an error, and not an empty one", async () => {
  const { mock, adapter } = await connect("coinbase", spot);
  const body = { orders: [], fills: [], proof_token_required: true };
  mock.configure({ nextResponse: { path: "/batch", body } });
  await fails(adapter.order({ symbol: spot, client_id: "ORDER1", since: ago(hourMs) }), "unknown", /two-factor/);
  mock.configure({ nextResponse: { path: "/fills", body } });
  await fails(adapter.fills({ since: ago(hourMs) }), "unknown", /two-factor/);
});

for (const exchange of ["binance", "bybit"]) {
  test(`${exchange}: a long pays funding, a short receives it, and neither is a fill`, async () => {
    const { mock, adapter, trade } = await connect(exchange, perpetual);
    await trade();
    mock.funding({ symbol: perpetual, rate: "0.0001" });
    await trade({ side: "sell", quantity: "0.1" });
    mock.funding({ symbol: perpetual, rate: "0.0001" });
    const facts = (await allFacts(adapter, { since: ago(20 * dayMs) })).sort((a, b) => a.id.localeCompare(b.id));
    assert.equal(facts.length, 2);
    has(facts[0], { kind: "funding", symbol: perpetual, currency: "USDT", amount: "-0.16" });
    has(facts[1], { amount: "0.24" });
    assert.equal((await allFills(adapter, { since: ago(hourMs) })).length, 2);
  });

  test(`${exchange}: a short is reported with its margin, and its liquidation as such`, async () => {
    const { mock, adapter, trade } = await connect(exchange, perpetual);
    await trade({ side: "sell" });
    mock.configure({ price: "43000" });
    assert.deepEqual(await adapter.account(), {
      balances: [{ currency: "USDT", amount: "999999.2" }],
      positions: [
        { symbol: perpetual, quantity: "-0.04", entry_price: "40000", mark_price: "43000", liquidation_price: "43800" },
      ],
      margin: { equity: "999879.2", available: "999707.2", maintenance: "8.6" },
    });
    await allFills(adapter, { since: ago(hourMs) });
    mock.liquidate({ symbol: perpetual, price: "43800" });
    const fills = await allFills(adapter, { since: ago(hourMs) });
    assert.deepEqual(
      fills.filter((fill) => fill.liquidation).map(({ side, quantity, price }) => [side, quantity, price]),
      [["buy", "0.04", "43800"]],
    );
    assert.deepEqual((await adapter.account()).positions, []);
    const fees = (await allFacts(adapter, { since: ago(hourMs) })).map(({ kind, amount }) => [kind, amount]);
    assert.deepEqual(fees, exchange === "binance" ? [["other", "-21.9"]] : []);
  });
}
