// Protective stops at Binance.
import assert from "node:assert/strict";
import { test } from "node:test";
import { stopClock } from "../../kit/test_clock.js";
import { dayMs } from "../src/paging.js";
import { ago, connect, fails, has, newOrder, perpetual, spot, start } from "./rig.js";

const client_id = "T9".padEnd(25, "A");
const terms = {
  type: "stop",
  side: "sell",
  quantity: "0.03",
  stop_price: "38000.1",
  reduce_only: true,
  protective: true,
} as const;

async function protect(symbol: string) {
  const rig = await connect("binance", symbol);
  await rig.trade();
  const stop = newOrder({ ...terms, client_id, symbol });
  return { ...rig, stop: { ...stop, order_id: await rig.adapter.place(stop), since: ago(60_000) } };
}

for (const symbol of [spot, perpetual])
  test(`${symbol}: a stop rests at its level, and one beyond the price is refused`, async () => {
    const { mock, adapter, place, stop } = await protect(symbol);
    has(mock.books().orders.at(-1), { type: "stop", stop_price: "38000.1", reduce_only: symbol === perpetual });
    has((await adapter.openOrders())[0], { client_id, order_id: stop.order_id, status: "open" });
    has(await adapter.order({ ...stop, order_id: undefined }), { order_id: stop.order_id });
    await fails(place({ ...terms, quantity: "0.001", stop_price: "40000" }), "rejected", /trigger/);
  });

test("a spot stop locks its coins, and the number of stops per symbol is limited", async () => {
  const { place } = await protect(spot);
  await fails(place({ side: "sell", quantity: "0.03" }), "rejected", /insufficient/);
  for (let stops = 1; stops < 5; stops++) await place({ ...terms, quantity: "0.001" });
  await fails(place({ ...terms, quantity: "0.001" }), "rejected", /MAX_NUM_ALGO_ORDERS/);
});

test("a spot symbol without STOP_LOSS takes no stops", async () => {
  const { mock, adapter } = await start("binance", spot);
  mock.configure({ stopMarkets: false });
  await adapter.connect({});
  has((await adapter.instruments())[0], { stop_lot: "0" });
});

for (const undocumented of [false, true])
  test(`a triggered algo order is reported and cancelled through its successor (${undocumented})`, async () => {
    const { mock, adapter, stop, cancel } = await protect(perpetual);
    mock.configure({ successorKeepsId: undocumented, listsTriggered: undocumented, algoFault: "triggering" });
    mock.fill({ client_id, quantity: "0.01", price: "37990" });
    await fails(adapter.order(stop), "unknown", /TRIGGERING/);
    mock.configure({ algoFault: undefined });
    assert.equal((await adapter.openOrders()).length, 1);
    await cancel(stop);
    has(await adapter.order(stop), {
      order_id: stop.order_id,
      status: "canceled",
      filled_quantity: "0.01",
      successor_ids: ["1002"],
    });
  });

for (const [days, event, status] of [
  [1, "missing", undefined],
  [1, "rejected", "rejected"],
  [4, "cancel", "canceled"],
  [4, "canceled", "canceled"],
  [4, "fill", "filled"],
  [91, "nothing", "open"],
  [91, "cancel", "canceled"],
  [91, "fill", undefined],
] as const)
  test(`an algo order of ${days} days is ${status ?? "in doubt"} after the event "${event}"`, async (context) => {
    const { mock, adapter, stop, cancel } = await protect(perpetual);
    stopClock(context, Date.now() + days * dayMs);
    if (event === "missing") mock.configure({ algoFault: event });
    if (event === "rejected" || event === "canceled") mock.expire({ client_id, status: event });
    if (event === "fill") mock.fill({ client_id, quantity: "0.03", price: "38000" });
    if (event === "cancel") await cancel(stop);
    assert.equal((await adapter.order(stop))?.status, status);
  });

test("only a missing endpoint counts as an empty list of algo orders", async () => {
  const { mock, adapter } = await connect("binance", perpetual);
  mock.configure({ nextResponse: { path: "openAlgoOrders", status: 404, body: { code: -5000, msg: "Path is invalid" } } });
  assert.deepEqual(await adapter.openOrders(), []);
  mock.configure({ nextResponse: { path: "openAlgoOrders", status: 503, body: "Service Unavailable" } });
  await fails(adapter.openOrders(), "unknown");
});
