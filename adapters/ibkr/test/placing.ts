// Tests of new orders and of IBKR's questions about them.
import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { test } from "node:test";
import { isoTime } from "../../kit/protocol.js";
import { failure, ok, refused, unavailable } from "../mock/responses.js";
import { hourMs } from "../src/durations.js";
import { fetchWith, unsentCode } from "../src/transport.js";
import { createRig, fails, symbol } from "./rig.js";

test("An order is a day order in regular hours, and its limit is rounded to the tick in its favour", async (context) => {
  const { trade, sent, controls } = await createRig(context);
  controls.hold({ symbol, quantity: "10", entry: "90" });
  const { client_id, order_id } = await trade("0", { type: "limit", limit_price: "200.04" });
  await trade("0", { type: "limit", limit_price: "200.01", side: "sell" });
  const [buy, sell] = sent(/POST .*orders/).map((request) => JSON.parse(request.body).orders[0]);
  const terms = { side: "BUY", quantity: 10, orderType: "LMT", price: 200, tif: "DAY", outsideRTH: false };
  assert.deepEqual(buy, { acctId: "DU1234567", conid: 105, cOID: client_id, ...terms });
  assert.deepEqual([sell.price, order_id], [200.05, client_id]);
});

test("Unsupported, late and oversized orders are not sent", async (context) => {
  const { adapter, newOrder, sent, controls, clock } = await createRig(context);
  await fails(adapter.place(newOrder({ type: "stop", stop_price: "90" })), "rejected", /stop orders/);
  await fails(adapter.place(newOrder({ time_in_force: "ioc" })), "rejected", /ioc orders/);
  await fails(adapter.place(newOrder({ side: "sell", short_sale: true })), "rejected", /short sales/);
  await fails(adapter.place(newOrder({ quantity: "1.5" })), "rejected", /fractions/);
  await fails(adapter.place(newOrder({ symbol: "VWCE@101" })), "rejected", /trades in EUR/);
  await fails(adapter.place(newOrder({ deadline: isoTime(clock.now - 1) })), "unavailable", /deadline/);
  controls.hold({ symbol, quantity: "9", entry: "90" });
  await fails(adapter.place(newOrder({ side: "sell", reduce_only: true })), "unavailable", /shows only 9/);
  clock.now += 8 * hourMs;
  await assert.rejects(adapter.place(newOrder()), { code: "unavailable", reason: "market_closed" });
  assert.equal(sent(/POST .*orders/).length, 0);
});

test("An order whose deadline passes during the suppression of questions is not sent", async (context) => {
  const { adapter, newOrder, broker, clock } = await createRig(context);
  broker.intercept = ({ path }) => void (path.endsWith("suppress") && Object.assign(clock, { now: clock.now + 20_000 }));
  await fails(adapter.place(newOrder()), "unavailable", /deadline/);
  assert.equal(broker.account.orders.length, 0);
});

test("The listed questions are confirmed, also while queries and other orders are waiting", async (context) => {
  const { adapter, newOrder, broker, controls } = await createRig(context);
  controls.questions({ ids: [], ignore_suppression: true });
  await adapter.instruments();
  const queries: Promise<unknown>[] = [];
  broker.intercept = (request) => void (broker.isNewOrder(request) && queries.push(adapter.account()));
  await Promise.all([adapter.place(newOrder()), adapter.place(newOrder())]);
  await Promise.all(queries);
  assert.deepEqual(broker.desk.answers, ["o10151 yes", "o10153 yes", "o10151 yes", "o10153 yes"]);
  assert.equal(broker.account.orders.length, 2);
});

test("Any other question is declined, and rejects the order", async (context) => {
  const { adapter, newOrder, broker, controls } = await createRig(context);
  controls.questions({ ids: ["o10336"] });
  await fails(adapter.place(newOrder()), "rejected", /question o10336: "Are you sure/);
  controls.questions({ ids: ["o451"] });
  await assert.rejects(adapter.place(newOrder()), { code: "rejected", reason: "order_too_large" });
  assert.deepEqual(broker.desk.answers, ["o10336 no", "o451 no"]);
  controls.questions({ ids: Array(20).fill("o354"), ignore_suppression: true });
  await fails(adapter.place(newOrder()), "rejected", /kept asking/);
  assert.equal(broker.account.orders.length, 0);
});

test("A later order does not release one whose question was lost", async (context) => {
  const { adapter, newOrder, broker, controls } = await createRig(context);
  controls.fault({ kind: "lose_response" });
  await fails(adapter.place(newOrder()), "unknown", /no response/);
  const orders = broker.account.orders.length;
  await adapter.place(newOrder());
  assert.equal(broker.account.orders.length, orders + 1);
});

test("No question is confirmed while an earlier order may wait at one", async (context) => {
  const { adapter, newOrder, broker, controls } = await createRig(context);
  controls.questions({ ids: [], ignore_suppression: true });
  controls.fault({ kind: "lose_response" });
  await fails(adapter.place(newOrder()), "unknown", /no response/);
  await fails(adapter.place(newOrder()), "unavailable", /order in doubt/);
  assert.equal(broker.account.orders.length, 0);
});

test("A missing permission holds no sale, and a listing in pounds must state its unit", async (context) => {
  const { adapter, restart, newOrder, broker, controls } = await createRig(context);
  controls.hold({ symbol, quantity: "10", entry: "90" });
  broker.intercept = ({ path }) => (path.endsWith("rules") ? ok({ increment: 0.01, canTradeAcctIds: [] }) : undefined);
  await fails(adapter.place(newOrder()), "rejected", /permission/);
  await adapter.place(newOrder({ side: "sell" }));
  const responses = {
    rules: ok({ increment: 0.01 }),
    secdef: ok({ secdef: [{ conid: 105, assetClass: "STK", currency: "GBP" }] }),
  };
  broker.intercept = ({ path }) => Object.entries(responses).find(([end]) => path.endsWith(end))?.[1];
  await fails(restart({}, { currency: "GBP" }).place(newOrder()), "rejected", /pence/);
});

test("An order is in doubt if its question cannot be answered", async (context) => {
  const { adapter, newOrder, broker, controls } = await createRig(context);
  for (const response of [unavailable(), { status: 401 }, { status: 429 }, refused("reply id not found: '1'")])
    for (const ids of [["o354"], ["o10336"]]) {
      controls.questions({ ids, ignore_suppression: ids[0] === "o354" });
      broker.intercept = ({ path }) => (path.includes("/reply/") ? response : undefined);
      await fails(adapter.place(newOrder()), "unknown", /could not be answered/);
    }
});

test("Only a certain refusal is reported as one, and no order is posted twice", async (context) => {
  const { adapter, newOrder, broker, sent } = await createRig(context);
  const cases = [
    [refused("We cannot accept an order at the limit price you selected."), "rejected"],
    [broker.refusal("reject"), "rejected", "insufficient_funds"],
    [broker.refusal("halt"), "unavailable"],
    [refused("The exchange is closed."), "unavailable", "market_closed"],
    [{ status: 429 }, "rate_limited"],
    [{ status: 401 }, "unavailable"],
    [refused("java.lang.Exception: timeout"), "unknown"],
    [refused("Duplicate order"), "unknown"],
    [failure(500, "Order rejected"), "unknown"],
    [{ status: 404, text: "<html>" }, "unknown"],
    [{ text: "" }, "unknown"],
    [ok([]), "unknown"],
    [ok([{ order_id: "-1" }]), "unknown"],
    [ok({ orderId: 77, text: "Use the Price Management Algo?", prompt: true }), "unknown"],
  ] as const;
  for (const [response, code, reason] of cases) {
    broker.intercept = (request) => (broker.isNewOrder(request) ? response : undefined);
    await assert.rejects(adapter.place(newOrder()), { code, ...(reason && { reason }) }, JSON.stringify(response));
  }
  assert.equal(sent(/POST .*orders/).length, cases.length);
  assert.equal(sent(/DELETE .*order\/77/).length, 1);
});

test("A request that times out may have been executed, and is not repeated", async (context) => {
  let connections = 0;
  const silent = createServer((socket) => {
    connections++;
    socket.resume();
  });
  context.after(() => silent.close());
  await once(silent.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(silent.address() as AddressInfo).port}`;
  const { cause } = await fetchWith({ timeoutMs: 1000 })(url, { method: "POST" }).catch((error) => error);
  assert.deepEqual([cause.message, cause.code === unsentCode, connections], ["the request timed out", false, 1]);
});

test("A repeated client id leaves the order in doubt", async (context) => {
  const { adapter, newOrder, controls } = await createRig(context);
  const order = newOrder();
  await adapter.place(order);
  controls.fault({ kind: "repeated_id" });
  await fails(adapter.place(order), "unknown", /already registered/);
});
