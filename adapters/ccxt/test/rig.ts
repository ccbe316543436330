// A test fixture with the adapter and a mock exchange in one process. Run the tests through tests/system/python/ccxt_test.py,
// which isolates the network.
import assert from "node:assert/strict";
import { networkInterfaces } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import type { MockStart } from "../../kit/mock_broker.js";
import { AdapterError, type ErrorCode, isoTime, type NewOrder, type OrderReference, type Setup } from "../../kit/protocol.js";
import { credentials } from "../mock/exchange.js";
import { createMock } from "../mock/server.js";
import { createAdapter } from "../src/create.js";

assert.deepEqual(Object.keys(networkInterfaces()), ["lo"], "these tests need a network namespace that has only loopback");

export const spot = "BTC/USDT";
export const perpetual = "BTC/USDT:USDT";
export const hourMs = 3_600_000;
export const ago = (ms: number) => isoTime(Date.now() - ms);

export const markets = [
  ["binance", spot],
  ["binance", perpetual],
  ["bybit", spot],
  ["bybit", perpetual],
  ["kraken", spot],
  ["okx", spot],
  ["coinbase", spot],
] as const;

export function setupOf(changes: Partial<Setup>): Setup {
  return {
    protocol: "1",
    purpose: "trade",
    settings: {},
    credentials,
    symbols: [spot],
    currency: "USDT",
    simulated: false,
    ...changes,
  };
}

export function newOrder(terms: Partial<NewOrder> & Pick<NewOrder, "client_id" | "symbol">): NewOrder {
  const flags = { reduce_only: false, short_sale: false };
  return { side: "buy", type: "market", quantity: "0.04", time_in_force: "gtc", deadline: ago(-50_000), ...flags, ...terms };
}

export async function start(exchange: string, symbol: string, changes: Partial<Setup> = {}, mockTerms: Partial<MockStart> = {}) {
  const mock = createMock();
  const setup = setupOf({ symbols: [symbol], ...changes });
  // The tests do not throttle requests, so the rate limit is off. catch_up.ts turns on each exchange's own limits.
  const started = await mock.start({
    symbols: setup.symbols,
    currency: setup.currency,
    settings: { exchange },
    rate_window_ms: "0",
    ...mockTerms,
  });
  const events: { event: string; data: unknown }[] = [];
  const settings = { exchange, ...started.settings, ...changes.settings };
  const adapter = await createAdapter(
    { ...setup, settings, credentials: changes.credentials ?? started.credentials },
    (event, data) => events.push({ event, data }),
  );
  let orders = 0;
  const place = async (terms: Partial<NewOrder> = {}) => {
    const client_id = `ORDER${++orders}`;
    const order_id = await adapter.place(newOrder({ client_id, symbol, ...terms }));
    return { symbol, client_id, order_id, since: ago(hourMs) };
  };
  const trade = async (terms: Partial<NewOrder> = {}) => {
    const { client_id } = await place(terms);
    mock.fill({ client_id, quantity: terms.quantity ?? "0.04", price: "40000" });
  };
  const cancel = async (order: OrderReference) => {
    await adapter.cancel(order);
    while (mock.books().orders.some((row) => row.cancel_pending)) await sleep(10);
  };
  return { mock, adapter, events, place, trade, cancel };
}

export async function connect(...terms: Parameters<typeof start>) {
  const rig = await start(...terms);
  await rig.adapter.connect({});
  return rig;
}

export function fails(work: Promise<unknown>, code: ErrorCode, text = /./): Promise<void> {
  return assert.rejects(work, (error) => {
    assert.ok(error instanceof AdapterError, String(error));
    assert.equal(error.code, code, error.message);
    assert.match(error.message, text);
    return true;
  });
}

/** Asserts that an object has at least these fields. */
export function has<Value extends object>(actual: Value | null | undefined, expected: Partial<Value>): void {
  assert.ok(actual);
  assert.deepEqual(Object.fromEntries(Object.keys(expected).map((name) => [name, actual[name as keyof Value]])), expected);
}
