// Tests of large exchanges that have no mock. The real ccxt classes build and sign orders. Markets, prices and responses are
// stubs.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import type { Exchange } from "ccxt";
import type { NewOrder } from "../../kit/protocol.js";
import { createAdapter } from "../src/create.js";
import { ago, fails, has, hourMs, newOrder, perpetual, setupOf, spot } from "./rig.js";

const credentials = new Proxy({}, { get: () => "placeholder" });
const create = (exchange: string, symbol = spot) =>
  createAdapter(
    setupOf({ symbols: [symbol], credentials, settings: { exchange, allowUntested: "true", rateLimitMs: "0" } }),
    () => {},
  );

async function connect(context: TestContext, id: string, accepted: object) {
  const adapter = await create(id);
  const type: Exchange = (await import(new URL(`src/${id}.js`, import.meta.resolve("ccxt")).href)).default.prototype;
  const market = {
    id: "BTC_USDT",
    symbol: spot,
    base: "BTC",
    quote: "USDT",
    type: "spot",
    spot: true,
    contract: false,
    info: { orderTypes: ["MARKET", "LIMIT"] },
  };
  const sent: Record<string, string>[] = [];
  const responses = { query: (): unknown => ({}) };
  context.mock.method(type, "fetchCurrencies", async () => ({}));
  context.mock.method(type, "fetchMarkets", async () => [{ ...market, precision: { amount: "0.0001", price: "0.1" } }]);
  context.mock.method(type, "fetchAccounts", async () => [{ id: "7", type: "spot" }]);
  context.mock.method(type, "fetchBalance", async () => ({ total: {} }));
  const ticker = context.mock.method(type, "fetchTicker", async () => ({ last: "39990", ask: "40000.3" }));
  context.mock.method(type, "fetch", async (url: string, method: string, _headers: object, body?: string) => {
    if (method === "GET") return responses.query();
    sent.push(body?.startsWith("{") ? JSON.parse(body) : Object.fromEntries(new URLSearchParams(body || new URL(url).search)));
    return accepted;
  });
  await adapter.connect({});
  const place = (terms: Partial<NewOrder> = {}) => adapter.place(newOrder({ client_id: "ORDER1", symbol: spot, ...terms }));
  return { adapter, place, sent, responses, ticker, type };
}

const limit = "40400.3";
const exchanges = {
  gate: {
    accepted: { id: "1" },
    both: { text: "t-ORDER1", amount: "0.04" },
    buy: { side: "buy", type: "limit", time_in_force: "ioc", price: limit },
    sell: { side: "sell", type: "market" },
  },
  htx: {
    accepted: { data: "1" },
    both: { "client-order-id": "ORDER1", "account-id": "7", amount: "0.04" },
    buy: { type: "buy-ioc", price: limit },
    sell: { type: "sell-market" },
  },
  bitget: {
    accepted: { data: { orderId: "1" } },
    both: { clientOid: "ORDER1", qty: "0.04" },
    buy: { side: "buy", orderType: "limit", timeInForce: "ioc", price: limit },
    sell: { side: "sell", orderType: "market" },
  },
  bittrade: {
    accepted: { data: "1" },
    both: { "client-order-id": "ORDER1", "account-id": "7", amount: "0.04" },
    buy: { type: "buy-ioc", price: limit },
    sell: { type: "sell-market" },
  },
  tokocrypto: {
    accepted: { data: { orderId: "1" } },
    both: { clientId: "ORDER1", quantity: "0.04" },
    buy: { side: "0", type: "1", timeInForce: "2", price: limit },
    sell: { side: "1", type: "2" },
  },
  kucoin: {
    accepted: { data: { orderId: "1" } },
    both: { clientOid: "ORDER1", size: "0.04", type: "market" },
    buy: { side: "buy" },
    sell: { side: "sell" },
  },
  mexc: {
    accepted: { orderId: "1" },
    both: { newClientOrderId: "ORDER1", quantity: "0.04", type: "MARKET" },
    buy: { side: "BUY" },
    sell: { side: "SELL" },
  },
};

for (const [id, expected] of Object.entries(exchanges))
  test(`${id}: a market buy and a market sell are sent with their exact quantity and client id`, async (context) => {
    const { adapter, place, sent } = await connect(context, id, expected.accepted);
    assert.equal(adapter.capabilities.late_orders, undefined);
    for (const side of ["buy", "sell"] as const) {
      assert.equal(await place({ side }), "1");
      has(sent.at(-1), { ...expected.both, ...expected[side] });
    }
    assert.equal(sent.length, 2);
  });

test("gate: an order is found although its client id has a prefix there", async (context) => {
  const { adapter, responses } = await connect(context, "gate", {});
  const row = { id: "1", text: "t-ORDER1", currency_pair: "BTC_USDT", side: "buy", amount: "1", left: "1", status: "open" };
  const orders = [{ ...row, type: "limit", price: "1", create_time: String(Math.floor(Date.now() / 1000)) }];
  responses.query = () => [{ currency_pair: "BTC_USDT", orders }];
  has(await adapter.order({ symbol: spot, client_id: "ORDER1", since: ago(hourMs) }), { order_id: "1" });
  has((await adapter.openOrders())[0], { client_id: "ORDER1" });
});

test("gate: a buy fails definitively if its price cannot be fetched, and a sell needs no price", async (context) => {
  const { place, sent, responses, ticker } = await connect(context, "gate", { id: "1" });
  ticker.mock.restore();
  responses.query = () => Promise.reject(new Error("timed out"));
  await fails(place(), "unavailable", /timed out/);
  assert.deepEqual(sent, []);
  await place({ side: "sell" });
});

test("cryptocom: the client id is sent in the exchange's own parameter", async (context) => {
  const { place, sent } = await connect(context, "cryptocom", { result: { order_id: "1" } });
  await place({ side: "sell" });
  assert.match(JSON.stringify(sent), /"client_oid":"ORDER1"/);
});

test("hyperliquid: a market sell is an IOC order below the price, and a new process finds it by its hash", async (context) => {
  const restarted = await create("hyperliquid");
  const { adapter, place, type } = await connect(context, "hyperliquid", {});
  const created = context.mock.method(type, "createOrder", async () => ({ id: "1" }));
  await place({ side: "sell" });
  const [, kind, side, amount, price, params] = created.mock.calls[0]?.arguments ?? [];
  assert.deepEqual([kind, side, amount, price], ["limit", "sell", "0.04", "39590.1"]);
  const { clientOrderId, timeInForce } = params as Record<string, string>;
  assert.match(`${timeInForce} ${clientOrderId}`, /^IOC 0x[0-9a-f]{32}$/);
  const row = { id: "1", clientOrderId, symbol: spot, side, amount, filled: "0", status: "open", info: {} };
  context.mock.method(type, "fetchOpenOrders", async () => [row]);
  has((await adapter.openOrders())[0], { client_id: "ORDER1" });
  await restarted.connect({});
  has(await restarted.order({ symbol: spot, client_id: "ORDER1", since: ago(hourMs) }), { order_id: "1" });
});

test("exchanges that need a login or a numeric client id to build an order are accepted", async () => {
  for (const id of ["backpack", "grvt", "htx", "hyperliquid", "paradex"]) await assert.doesNotReject(create(id, perpetual));
  for (const id of ["bullish", "ndax"]) await assert.doesNotReject(create(id));
});

for (const [id, symbol, reason, lack] of [
  ["bitflyer", spot, "only passes the client id on as an unknown parameter", "client order ids"],
  ["coinmate", spot, "sends a buy's quantity as money", "a market or IOC buy for an exact quantity"],
  ["extended", perpetual, "builds no market order", "a market sell.*requires a price"],
  ["apex", perpetual, "signs with a key that the adapter cannot set", "a limit sell.*seeds"],
  ["derive", perpetual, "needs a subaccount", "a limit sell.*subaccount_id"],
  ["pacifica", perpetual, "needs an address that is not among its credentials", "a limit sell.*walletAddress"],
] as const)
  test(`${id} ${symbol} is refused by name, because its class ${reason}`, () =>
    fails(create(id, symbol), "unsupported", new RegExp(`^${id} cannot be traded safely.*lacks ${lack}`)));
