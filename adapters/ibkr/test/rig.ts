// An adapter and its mock in one process, on a clock that a test advances.
import assert from "node:assert/strict";
import type { TestContext } from "node:test";
import { type Adapter, isoTime, type NewOrder, type OrderQuery, type Setup } from "../../kit/protocol.js";
import { stopClock } from "../../kit/test_clock.js";
import { createMock } from "../mock/controls.js";
import { createAdapter } from "../src/adapter.js";
import { minuteMs } from "../src/durations.js";

export const symbol = "SPY@105";
/** A Tuesday, an hour after the mock's open. */
export const start = Date.parse("2026-03-10T15:00:00Z");

let ordersMade = 0;

export async function createRig(context: TestContext, { pauseFactor = "0", currency = "USD" } = {}) {
  const clock = pauseFactor === "0" ? stopClock(context, start) : { now: Number.NaN };
  const { server, controls } = createMock();
  const started = await controls.start({
    symbols: [symbol],
    currency,
    settings: { mockPauseFactor: pauseFactor },
    cancel_lag_ms: "0",
  });
  const { broker } = server;
  const setup: Setup = {
    protocol: "1",
    purpose: "trade",
    symbols: [symbol],
    currency,
    simulated: false,
    ...started,
    settings: {},
  };

  const events: unknown[][] = [];

  /** A new adapter process. */
  function restart(settings: Record<string, string> = {}, changes: Partial<Setup> = {}): Adapter {
    return createAdapter({ ...setup, settings: { ...started.settings, ...settings }, ...changes }, (...event) =>
      events.push(event),
    );
  }

  function newOrder(changes: Partial<NewOrder> = {}): NewOrder {
    const terms = { side: "buy", type: "market", quantity: "10", time_in_force: "gtc", reduce_only: false } as const;
    const client_id = `TORDER${String(++ordersMade).padStart(12, "0")}`;
    return { client_id, symbol, ...terms, short_sale: false, deadline: isoTime(Date.now() + 15_000), ...changes };
  }

  /** Places an order, fills a part, and returns the host's query for it. */
  async function trade(filled: string, changes: Partial<NewOrder> = {}): Promise<OrderQuery & { client_id: string }> {
    const order = newOrder(changes);
    const order_id = await adapter.place(order);
    const { client_id, side, quantity } = order;
    if (filled !== "0") controls.fill({ client_id, quantity: filled, price: "100" });
    return { symbol, client_id, order_id, side, quantity, since: isoTime(Date.now() - minuteMs) };
  }

  const adapter = restart();
  const sent = (path: RegExp) => broker.requests.filter((request) => path.test(`${request.method} ${request.path}`));
  return { adapter, broker, controls, clock, setup, restart, newOrder, trade, sent, events };
}

export const fails = (promise: Promise<unknown>, code: string, message: RegExp): Promise<void> =>
  assert.rejects(promise, { code, message });
