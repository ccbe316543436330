// Tests of placing, cancelling and looking up orders, and of rate limits.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import type { Exchange } from "ccxt";
import { allFills } from "../../kit/pages.js";
import { isoTime, type NewOrder } from "../../kit/protocol.js";
import { stopClock } from "../../kit/test_clock.js";
import { RequestBudget } from "../src/budget.js";
import { KrakenDialect } from "../src/kraken.js";
import { Transport } from "../src/transport.js";
import { ago, connect, fails, has, hourMs, markets, perpetual, spot } from "./rig.js";

for (const [exchange, symbol] of markets) {
  const name = `${exchange} ${symbol}`;

  test(`${name}: every declared order type and time in force arrives unchanged`, async () => {
    const { mock, adapter, place } = await connect(exchange, symbol);
    const { order_types, time_in_force } = adapter.capabilities;
    const orders: Partial<NewOrder>[] = [
      ...order_types.map((type) => ({
        type,
        limit_price: type.endsWith("limit") ? "41000.1" : undefined,
        stop_price: type.startsWith("stop") ? "40500.3" : undefined,
      })),
      ...time_in_force.map((time_in_force) => ({ type: "limit" as const, limit_price: "39000.7", time_in_force })),
    ];
    for (const terms of orders) {
      const order = await place(terms);
      has(mock.books().orders.at(-1), { ...terms, client_id: order.client_id, quantity: "0.04", side: "buy" });
      has(await adapter.order(order), { status: "open", quantity: "0.04", filled_quantity: "0" });
    }
    assert.equal((await adapter.openOrders()).length, orders.length);
  });

  test(`${name}: an order that cannot be sent unchanged is refused locally`, async () => {
    const { mock, place } = await connect(exchange, symbol);
    await fails(place({ quantity: "0.040000001" }), "rejected", /lot size/);
    await fails(place({ type: "limit", limit_price: "40000.05" }), "rejected", /tick size/);
    await fails(place({ time_in_force: "day" }), "rejected", /time in force/);
    await fails(place({ type: "limit" }), "rejected", /prices/);
    await fails(place({ deadline: ago(1) }), "unavailable", /deadline/);
    assert.deepEqual(mock.books().orders, []);
  });

  test(`${name}: the declared late_orders guarantee makes a late order harmless`, async () => {
    const { mock, adapter, place } = await connect(exchange, symbol);
    mock.configure({ clockOffsetMs: 0 });
    await adapter.time();
    const deadline = ago(-25_000);
    mock.fault({ kind: "late_arrival", time: deadline });
    const first = await place({ deadline });
    if (adapter.capabilities.late_orders === "unique_id") {
      mock.fault({ kind: "repeated_id" });
      has(await place({ client_id: first.client_id }), { order_id: first.order_id });
    } else {
      assert.equal(adapter.capabilities.late_orders, "deadline");
      mock.fault({ kind: "late_arrival", time: isoTime(Date.parse(deadline) + 1) });
      await fails(place({ deadline }), "unavailable", /recvWindow|time window|Deadline|expTime/);
    }
    assert.equal(mock.books().orders.length, 1);
  });

  test(`${name}: an order is reported as rejected only if that is certain`, async () => {
    const { mock, adapter, place } = await connect(exchange, symbol);
    const faults = { reject: "rejected", rate_limit: "rate_limited", lose_request: "unknown", lose_response: "unknown" } as const;
    for (const kind of Object.keys(faults) as (keyof typeof faults)[]) {
      mock.fault({ kind });
      await fails(place(), faults[kind], /^(?!.*signature=)/);
    }
    mock.outage({ down: true });
    await fails(place(), "unknown");
    await fails(adapter.order({ symbol, client_id: "ORDER3", since: ago(hourMs) }), "unknown");
    mock.outage({ down: false });
    assert.equal(mock.books().orders.length, 1);
    assert.equal(await adapter.order({ symbol, client_id: "ORDER3", since: ago(hourMs) }), null);
    has(await adapter.order({ symbol, client_id: "ORDER4", since: ago(hourMs) }), { order_id: "1001", status: "open" });
    mock.fill({ client_id: "ORDER4", quantity: "0.04", price: "40000" });
    mock.configure({ restarted: true });
    has(await adapter.order({ symbol, client_id: "ORDER4", since: ago(hourMs) }), { status: "filled", filled_quantity: "0.04" });
  });

  test(`${name}: a partly filled order is cancelled, and found afterwards`, async () => {
    const { mock, adapter, place, cancel } = await connect(exchange, symbol);
    const order = await place();
    mock.fill({ client_id: order.client_id, quantity: "0.01", price: "40000" });
    await cancel(order);
    has(await adapter.order(order), { client_id: order.client_id, status: "canceled", filled_quantity: "0.01" });
    await fails(adapter.cancel(order), "rejected");
  });
}

const uncertainResponses = [
  ["binance", "/order", 400, { code: -1007, msg: "Timeout waiting for response from backend server." }],
  ["binance", "/order", 400, { code: -2010, msg: "Duplicate order sent." }],
  ["binance", "/order", 503, { code: -1102, msg: "A mandatory parameter was not sent." }],
  ["binance", "/order", 200, {}],
  ["bybit", "/create", 200, { retCode: 10016, retMsg: "Server error." }],
  ["bybit", "/create", 200, { retCode: 170146, retMsg: "Order creation timeout" }],
  ["bybit", "/create", 200, { retCode: 170141, retMsg: "Duplicate clientOrderId" }],
  ["bybit", "/create", 200, { retCode: 999999, retMsg: "An error that nobody knows yet" }],
  ["kraken", "/AddOrder", 200, { error: ["EService:Unavailable"] }],
  ["kraken", "/AddOrder", 200, { error: ["EGeneral:Internal error"] }],
  ["okx", "/batch-orders", 400, { code: "50004", msg: "API endpoint request timeout" }],
  ["okx", "/batch-orders", 200, { code: "1", data: [{ sCode: "51149", sMsg: "Order timed out" }] }],
  ["okx", "/batch-orders", 200, { code: "1", data: [{ sCode: "51016", sMsg: "Client order ID already exists" }] }],
  ["coinbase", "/orders", 200, { success: false, error_response: { error: "UNKNOWN_FAILURE_REASON" } }],
  ["coinbase", "/orders", 200, { success: false, error_response: { error: "DUPLICATE_CLIENT_ORDER_ID" } }],
] as const;

for (const [exchange, path, status, body] of uncertainResponses)
  test(`${exchange}: the order may exist after ${status} ${JSON.stringify(body)}`, async () => {
    const { mock, place } = await connect(exchange, spot);
    mock.configure({ nextResponse: { path, status, body } });
    await fails(place(), "unknown");
  });

for (const exchange of ["binance", "bybit"])
  test(`${exchange}: reduce-only is sent for a perpetual, and not for spot`, async () => {
    const { mock, place, trade } = await connect(exchange, perpetual);
    await fails(place({ side: "sell", reduce_only: true }), "rejected");
    await trade();
    await place({ side: "sell", reduce_only: true });
    assert.deepEqual(
      mock.books().orders.map((order) => order.reduce_only),
      [false, true],
    );
    const cash = await connect(exchange, spot);
    await cash.trade();
    await cash.place({ side: "sell", quantity: "0.03", reduce_only: true });
    has(cash.mock.books().orders[1], { reduce_only: false });
  });

test("a closed market is a temporary refusal", async () => {
  for (const [exchange, nextResponse] of [
    ["binance", { path: "/order", status: 400, body: { code: -1013, msg: "Market is closed." } }],
    ["kraken", { path: "/AddOrder", body: { error: ["EService:Market in cancel_only mode"] } }],
  ] as const) {
    const { mock, place } = await connect(exchange, spot);
    mock.configure({ nextResponse });
    await assert.rejects(place(), { code: "unavailable", reason: "market_closed" });
  }
});

test("a rate limit error carries the exchange's Retry-After, and pauses the other queries", async () => {
  const { mock, adapter } = await connect("binance", spot);
  mock.configure({ nextResponse: { path: "/account", status: 418, headers: { "retry-after": "120" }, body: { code: -1003 } } });
  await assert.rejects(adapter.account(), { code: "rate_limited", retryAfterMs: 120_000 });
  await fails(adapter.openOrders(), "rate_limited", /has reported/);
});

test("queries beyond the rate limit are refused, while orders and cancels are still sent", async (context) => {
  context.mock.method(RequestBudget, "sleep", async () => {});
  const { adapter, place } = await connect("kraken", spot, { settings: { rateLimitMs: "4000" } });
  await fails(Promise.all(Array.from({ length: 30 }, () => adapter.account())), "rate_limited", /pollMs/);
  await adapter.cancel(await place());
});

test("orders and cancels delay the next query, but only briefly", async (context) => {
  stopClock(context, Date.now());
  const sleep = context.mock.method(RequestBudget, "sleep", async (_: number) => {});
  const { adapter, place } = await connect("coinbase", spot, { settings: { rateLimitMs: "50" } });
  for (let orders = 0; orders < 60; orders++) await place({ quantity: "0.001" });
  sleep.mock.resetCalls();
  await adapter.openOrders();
  assert.equal(sleep.mock.calls[0]?.arguments[0], 2000 + 50);
});

test("coinbase: a pending cancel is reported", async () => {
  const { adapter, place } = await connect("coinbase", spot, {}, { cancel_lag_ms: "3600000" });
  const order = await place();
  await adapter.cancel(order);
  has(await adapter.order(order), { status: "open", cancel_pending: true });
});

test("kraken: a request is signed only after the previous one has its response", async () => {
  const steps: string[] = [];
  const fetch2 = async (path: string) => {
    steps.push(`sign ${path}`);
    await setImmediate();
    steps.push(`receive ${path}`);
  };
  const exchange = { options: {}, fetch2, onRestResponse() {}, calculateRateLimiterCost: () => 0 } as unknown as Exchange;
  new Transport(new KrakenDialect(exchange, false, "USD"));
  await Promise.all(["A", "B"].map((path) => exchange.fetch2(path, ["private"])));
  assert.deepEqual(steps, ["sign A", "receive A", "sign B", "receive B"]);
});

test("kraken: a query is repeated after an invalid nonce, and an order is not", async () => {
  const { mock, adapter, place } = await connect("kraken", spot);
  const body = { error: ["EAPI:Invalid nonce"] };
  mock.configure({ nextResponse: { path: "/OpenOrders", body } });
  assert.deepEqual(await adapter.openOrders(), []);
  mock.configure({ nextResponse: { path: "/AddOrder", body } });
  await fails(place(), "rejected", /nonce/);
  assert.deepEqual(mock.books().orders, []);
});

test("an untested exchange trades through the unified API, and never claims that an order does not exist", async () => {
  const { mock, adapter, place } = await connect("binanceus", spot, { settings: { allowUntested: "true" } });
  const order = await place();
  mock.fill({ client_id: order.client_id, quantity: "0.01", price: "40000" });
  has(await adapter.order({ ...order, order_id: undefined }), { order_id: order.order_id, filled_quantity: "0.01" });
  has((await allFills(adapter, order))[0], { order_id: order.order_id, quantity: "0.01" });
  await fails(adapter.order({ symbol: spot, client_id: "ABSENT", since: order.since }), "unknown", /tally broker resolve/);
  has((await adapter.check()).at(-1), { name: "exchange", result: "warning" });
});
