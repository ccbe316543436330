// Tests of the lists of orders and fills, and of orders that IBKR has forgotten.
import assert from "node:assert/strict";
import { test } from "node:test";
import { isoTime } from "../../kit/protocol.js";
import { ok } from "../mock/responses.js";
import { dayMs, hourMs, minuteMs } from "../src/durations.js";
import { createRig, fails, start, symbol } from "./rig.js";

const sinceStart = { since: isoTime(start - minuteMs) };

test("A session's first lists prove nothing", async (context) => {
  const { trade, restart, controls } = await createRig(context);
  const query = await trade("4");
  controls.log_in({});
  assert.equal((await restart().order({ ...query, order_id: undefined }))?.filled_quantity, "4");
  controls.log_in({});
  assert.equal((await restart().openOrders()).length, 1);
  assert.equal((await restart().fills(sinceStart)).rows.length, 1);
});

test("A session's first list of fills is not used, even after an empty one in the last session", async (context) => {
  const { adapter, trade, clock } = await createRig(context);
  assert.deepEqual((await adapter.fills(sinceStart)).rows, []);
  await trade("10");
  clock.now += hourMs;
  assert.equal((await adapter.fills(sinceStart)).rows.length, 1);
});

test("A login that the adapter has not noticed does not hide an earlier day's fill", async (context) => {
  const { adapter, trade, controls, broker } = await createRig(context);
  await adapter.fills(sinceStart);
  const query = await trade("10");
  controls.age({ days: 1 });
  broker.sessions.start(true);
  broker.sessions.trading?.isFirst("accounts"); // as if another program had requested them
  const order = await adapter.order({ ...query, order_id: undefined, since: isoTime(start - 2 * dayMs) });
  assert.equal(order?.status, "filled");
});

test("An order is absent only if both lists are complete", async (context) => {
  const { adapter, broker, newOrder } = await createRig(context);
  const query = { symbol, client_id: newOrder().client_id, ...sinceStart };
  assert.equal(await adapter.order(query), null);
  const full = Array(1000).fill({ orderId: 1 });
  for (const [path, body, message] of [
    ["orders", { orders: [], snapshot: false }, /not ready/],
    ["orders", { orders: full, snapshot: true }, /only 1,000/],
    ["trades", {}, /not a list/],
  ] as const) {
    broker.intercept = (request) => (request.path.endsWith(path) ? ok(body) : undefined);
    await fails(adapter.order(query), "unknown", message);
    if (path === "orders") await fails(adapter.openOrders(), "unknown", message);
  }
});

test("An accepted order that is not listed stays unknown while its market is open", async (context) => {
  const { adapter, trade, broker, clock } = await createRig(context);
  const query = await trade("0");
  broker.account.orders.pop();
  clock.now += hourMs;
  await fails(adapter.order(query), "unknown", /does not list it/);
});

test("A day order expires at the close, and is rebuilt from its fills on later days", async (context) => {
  const { trade, restart, clock, broker } = await createRig(context);
  broker.desk.tradeFields.order_id = false;
  const queries = [await trade("10"), await trade("4"), await trade("0")];
  for (const wait of [8 * hourMs, dayMs, 9 * dayMs]) {
    clock.now = start + wait;
    const adapter = restart();
    const orders = await Promise.all(queries.map((query) => adapter.order(query)));
    assert.deepEqual(
      orders.map((order) => [order?.order_id, order?.status, order?.cause, order?.quantity, order?.filled_quantity].join(" ")),
      ["filled  10 10", "expired market_closed 10 4", "expired market_closed 10 0"].map(
        (end, i) => `${queries[i]?.order_id} ${end}`,
      ),
    );
  }
});

test("After seven days, an order stays unknown without a statement that names it", async (context) => {
  const { trade, restart, clock, broker, controls } = await createRig(context);
  const query = { ...(await trade("10")), order_id: undefined };
  clock.now += 9 * dayMs;
  await fails(restart({}, { credentials: {} }).order(query), "unknown", /needs a Flex token/);
  broker.flex.hasReferences = false;
  await fails(restart().order(query), "unknown", /without an order reference/);
  broker.flex.edit = (xml) => xml.replace(/fromDate="\d+"/, 'fromDate="20260312"').replace(/<Trade .*\n/, "");
  await fails(restart().order(query), "unknown", /only seven days/);
  controls.flex_error({ code: "1009" });
  await fails(restart().order(query), "unavailable", /1009/);
  await fails(restart().fills(sinceStart), "unavailable", /1009/);
});

test("A fill is the same in the Web API and in the statement, and is listed once", async (context) => {
  const { adapter, trade, clock } = await createRig(context);
  await trade("10");
  const listed = async () => JSON.stringify((await adapter.fills(sinceStart)).rows);
  const fresh = await listed();
  for (const days of [6.1, 9]) {
    clock.now = start + days * dayMs;
    assert.equal(await listed(), fresh);
  }
});

test("A fill waits briefly for its commission, and a later one follows once as a fee", async (context) => {
  const { adapter, trade, clock, broker, events } = await createRig(context);
  await trade("10");
  broker.desk.tradeFields.commission = false;
  const listed = async () => (await adapter.fills(sinceStart)).rows;
  assert.equal((await listed()).length, 0);
  clock.now += 11_000;
  const first = await listed();
  broker.desk.tradeFields.commission = true;
  assert.deepEqual([await listed(), await listed(), first.length], [first, first, 1]);
  assert.equal(events.length, 1);
  assert.match(JSON.stringify(events), new RegExp(`"kind":"fee".*"amount":"-[\\d.]+","fill_id":"${first[0]?.id}"`));
});

test("An order is not rebuilt as expired if a recent fill lacks its reference", async (context) => {
  const { trade, restart, clock, broker } = await createRig(context);
  const query = await trade("10");
  clock.now += dayMs;
  const row = { execution_id: "a.b.01.01", conid: 105, side: "B", size: 10, price: "100", trade_time_r: start };
  broker.intercept = ({ path }) => (path.endsWith("trades") ? ok([row]) : undefined);
  await fails(restart().order(query), "unknown", /without an order reference/);
});

test("An expired Flex token withholds no recent fill", async (context) => {
  const { trade, restart, clock, controls } = await createRig(context);
  clock.now += 7 * dayMs;
  await trade("10");
  controls.flex_error({ code: "1012" });
  assert.equal((await restart().fills(sinceStart)).rows.length, 1);
});

test("A corrected execution keeps its id, and other accounts' and products' fills are left out", async (context) => {
  const { adapter, broker } = await createRig(context);
  const row = { conid: 105, side: "S", size: 1, commission: "1", trade_time_r: start, order_ref: "ChartTrader", order_id: 7 };
  const rows = [
    { ...row, execution_id: "a.b.01.02", price: "1,001.5", liquidation_trade: "1" },
    { ...row, execution_id: "a.b.01.01", price: "1000" },
    { ...row, execution_id: "a.c.01.01", price: "1", account: "DU7" },
    { ...row, execution_id: "a.d.01.01", price: "1", conid: 106 },
  ];
  broker.intercept = ({ path }) => (path.endsWith("trades") ? ok(rows) : undefined);
  const fills = (await adapter.fills(sinceStart)).rows;
  assert.deepEqual(
    fills.map(({ id, order_id, client_id, price, liquidation }) => [id, order_id, client_id, price, liquidation]),
    [["a.b.01.01", "7", undefined, "1001.5", true]],
  );
});

test("A restarted adapter cancels by the client id, and an inactive order is cancelled before it counts as rejected", async (context) => {
  const { trade, restart, controls, sent, adapter } = await createRig(context);
  const [first, second] = [await trade("0"), await trade("0")];
  await restart().cancel(first);
  assert.equal((await adapter.order(first))?.status, "canceled");
  await fails(adapter.cancel(first), "rejected", /doesn't exist/);
  controls.expire({ client_id: second.client_id, status: "rejected" });
  assert.equal((await adapter.order(second))?.status, "rejected");
  assert.equal(sent(/DELETE .*1002/).length, 1);
});
