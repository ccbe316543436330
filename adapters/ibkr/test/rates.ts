// Tests of the rate limits, in real time with shortened periods.
import assert from "node:assert/strict";
import { test } from "node:test";
import { isoTime } from "../../kit/protocol.js";
import { createRig, symbol } from "./rig.js";

const pauseFactor = "0.05";

test("A burst of requests from a node and a check stays within the limits", async (context) => {
  // The two processes collide if a request is delayed by a whole gap, so the gap must exceed a busy machine's stalls.
  const { adapter, restart, broker, newOrder } = await createRig(context, { pauseFactor: "0.3" });
  const since = isoTime(Date.now());
  await adapter.connect({});
  const check = restart({}, { purpose: "check" });
  const burst = () => [
    adapter.quote({ symbol }),
    adapter.account(),
    adapter.openOrders(),
    adapter.fills({ since }),
    adapter.place(newOrder()),
  ];
  await Promise.allSettled([...Array.from({ length: 8 }, burst).flat(), check.check().then(() => check.openOrders())]);
  await Promise.all([check.openOrders(), adapter.openOrders().then(() => restart().openOrders())]);
  assert.deepEqual(broker.limits.excesses, []);
});

test("Many quotes at once stay within ten requests a second", async (context) => {
  const { adapter, broker } = await createRig(context, { pauseFactor: "0.3" });
  await Promise.allSettled(Array.from({ length: 16 }, () => adapter.quote({ symbol })));
  assert.deepEqual(broker.limits.excesses, []);
});

test("Repeated connections after the login has ended stay within the limits", async (context) => {
  const { adapter, broker } = await createRig(context, { pauseFactor: "0.2" });
  broker.intercept = () => ({ status: 401 });
  for (let attempt = 0; attempt < 3; attempt++) await assert.rejects(adapter.connect({}), { code: "unavailable" });
  assert.deepEqual(broker.limits.excesses, []);
});

test("A list is never older than its request", async (context) => {
  const { adapter, broker } = await createRig(context, { pauseFactor });
  await adapter.openOrders();
  const later = new Promise<unknown[]>((resolve) => {
    broker.intercept = () => {
      broker.intercept = undefined;
      queueMicrotask(() => {
        broker.account.place({
          client_id: "",
          symbol,
          side: "buy",
          type: "market",
          quantity: "1",
          time_in_force: "day",
          reduce_only: false,
        });
        resolve(adapter.openOrders());
      });
      return undefined;
    };
  });
  assert.equal((await adapter.openOrders()).length, 0);
  assert.equal((await later).length, 1);
});

test("The mock blocks the address after an excess, and the adapter then pauses for a minute", async (context) => {
  const { restart, broker } = await createRig(context, { pauseFactor: "1" });
  await assert.rejects(restart({ mockPauseFactor: "0" }).openOrders(), { code: "rate_limited", retryAfterMs: 60_000 });
  await assert.rejects(restart().connect({}), { code: "rate_limited" });
  assert.deepEqual(broker.limits.excesses, ["/tickle"]);
});
