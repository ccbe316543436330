// Protective stops at Binance.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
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

test("a foreign algo order is listed only on request", async () => {
  const { adapter, trade } = await connect("binance", perpetual);
  await trade();
  await adapter.place(newOrder({ ...terms, client_id: "MANUAL", symbol: perpetual }));
  assert.deepEqual(await adapter.openOrders(), []);
  has((await adapter.openOrders({ all_conditional: true }))[0], { client_id: "MANUAL", status: "open" });
});

test("only a missing endpoint counts as an empty list of algo orders", async () => {
  const { mock, adapter } = await connect("binance", perpetual);
  mock.configure({ nextResponse: { path: "openAlgoOrders", status: 404, body: { code: -5000, msg: "Path is invalid" } } });
  assert.deepEqual(await adapter.openOrders(), []);
  mock.configure({ nextResponse: { path: "openAlgoOrders", status: 503, body: "Service Unavailable" } });
  await fails(adapter.openOrders(), "unknown");
});

for (const [symbol, band] of [
  [spot, /more than 4 % below the price \(PERCENT_PRICE_BY_SIDE\). The node watches/],
  [perpetual, /more than 4 % below or 4 % above the price/],
] as const)
  test(`${symbol}: a stop outside the price band is too far, and the check names the band`, async () => {
    const { mock, adapter, place, trade } = await start("binance", symbol);
    mock.configure({ priceBand: "0.04" });
    assert.match((await adapter.check()).find((row) => row.name === `stops in ${symbol}`)?.text ?? "", band);
    await trade();
    await assert.rejects(place(terms), { code: "rejected", reason: "stop_too_far" });
    await assert.rejects(place({ ...terms, protective: false }), (error: object) => !("reason" in error));
    mock.configure({ price: "39000" });
    await place(terms);
  });

async function finishUnnamed(context: TestContext, filled: string) {
  const clock = stopClock(context, Date.now());
  const rig = await protect(perpetual);
  rig.mock.configure({ algoFault: "unnamed" });
  if (filled !== "0") rig.mock.fill({ client_id, quantity: filled, price: "38000" });
  if (filled !== terms.quantity) rig.mock.expire({ client_id });
  const lookUpLater = (ms = 70_000) => {
    clock.now += ms;
    return rig.adapter.order(rig.stop);
  };
  return { ...rig, lookUpLater };
}

for (const [filled_quantity, status, successor_ids] of [
  ["0.03", "filled", ["1002"]],
  ["0.01", "expired", ["1002"]],
  ["0", "expired", undefined],
] as const)
  test(`a stop that finishes without an order id has filled ${filled_quantity}, beside other sales`, async (context) => {
    const { mock, place, lookUpLater } = await finishUnnamed(context, filled_quantity);
    mock.manual_trade({ symbol: perpetual, side: "sell", quantity: "0.001", price: "38000" });
    await place({ client_id: "T".padEnd(25, "B"), side: "sell", quantity: "0.001", reduce_only: true });
    await fails(lookUpLater(successor_ids ? 5000 : 50_000), "unknown", /no order yet/);
    has(await lookUpLater(), { status, filled_quantity, successor_ids: successor_ids && [...successor_ids] });
  });

test("a successor with the stop's client id is found at once", async (context) => {
  const { mock, lookUpLater } = await finishUnnamed(context, "0.03");
  mock.configure({ successorKeepsId: true });
  has(await lookUpLater(0), { status: "filled", successor_ids: ["1002"] });
});

test("a finished stop does not take another stop's order", async (context) => {
  const { mock, trade, lookUpLater } = await finishUnnamed(context, "0");
  await trade(terms);
  await fails(lookUpLater(), "unknown", /fits another stop too.*tally broker resolve/);
  mock.configure({ successorKeepsId: true });
  has(await lookUpLater(), { status: "expired", filled_quantity: "0" });
});

for (const [filled, reason] of [
  ["0.03", /several orders/],
  ["0", /only in part/],
] as const)
  test(`a finished stop that filled ${filled} stays unknown beside another program's sale`, async (context) => {
    const { trade, lookUpLater } = await finishUnnamed(context, filled);
    await trade({ side: "sell", quantity: "0.01" });
    await fails(lookUpLater(), "unknown", reason);
  });

test("a finished stop with a trade is not unfilled, even if its order is not listed", async (context) => {
  const { mock, lookUpLater } = await finishUnnamed(context, "0.03");
  mock.configure({ nextResponse: { path: "allOrders", body: [] } });
  await fails(lookUpLater(), "unknown", /trades of order 1002/);
  await fails(lookUpLater(89.5 * dayMs), "unknown", /no longer listed/);
});

for (const evidence of [{ actualPrice: "38000" }, { actualQty: "0.03" }, { algoStatus: "TRIGGERED" }])
  test(`a stop without any order is not unfilled if it has ${JSON.stringify(evidence)}`, async (context) => {
    const { mock, lookUpLater } = await finishUnnamed(context, "0");
    const algo = { clientAlgoId: client_id, symbol: "BTCUSDT", side: "SELL", quantity: "0.03", algoStatus: "FINISHED" };
    const body = { ...algo, triggerTime: Date.now(), updateTime: Date.now(), ...evidence };
    mock.configure({ nextResponse: { path: "algoOrder", body } });
    await fails(lookUpLater(), "unknown", /its order is not listed/);
  });
