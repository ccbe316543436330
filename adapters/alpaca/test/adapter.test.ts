// Tests the adapter and Alpaca's SDK against the mock. tests/system/python/alpaca_test.py runs this in a network namespace.
import assert from "node:assert/strict";
import { networkInterfaces } from "node:os";
import { after, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { add } from "../../kit/decimal.js";
import type { MockStart } from "../../kit/mock_broker.js";
import { allFacts, allFills } from "../../kit/pages.js";
import { type Adapter, type Bar, isoTime, type NewOrder, type Order, type Setup } from "../../kit/protocol.js";
import { stopClock } from "../../kit/test_clock.js";
import { createMock } from "../mock/controls.js";
import { createAdapter } from "../src/adapter.js";
import { newYorkDate, newYorkTime } from "../../kit/new_york.js";
import { dayMs, minuteMs } from "../src/calendar.js";
import { wholeRatio } from "../src/facts.js";
import { toOrderRequest } from "../src/orders.js";

assert.deepEqual(Object.keys(networkInterfaces()), ["lo"], "run this test in a network namespace that has only loopback");
// The streams never stop reconnecting, so the process must exit explicitly.
after(() => void setTimeout(() => process.exit(), 100));

/** Starts a mock and an adapter. The tests do not throttle requests, so the mock's rate limit is off by default. */
async function start(changes: Partial<Setup> = {}, symbols = ["AAPL", "MSFT"], terms: Partial<MockStart> = {}) {
  const { server, controls: mock } = createMock();
  const { settings, credentials } = await mock.start({ symbols, currency: "USD", settings: {}, rate_window_ms: "0", ...terms });
  const events: [string, unknown][] = [];
  const setup: Setup = { protocol: "1", purpose: "trade", credentials, symbols, currency: "USD", simulated: true, settings: {} };
  const adapter = createAdapter({ ...setup, ...changes, settings: { ...settings, ...changes.settings } }, (name, data) => {
    events.push([name, data]);
  });
  let serial = 0;
  const order = (terms: Partial<NewOrder> = {}): NewOrder => ({
    client_id: `T${++serial}`,
    symbol: "AAPL",
    side: "buy",
    type: "market",
    quantity: "10",
    time_in_force: "gtc",
    reduce_only: false,
    short_sale: false,
    deadline: isoTime(Date.now() + minuteMs),
    ...terms,
  });
  async function trade(terms: Partial<NewOrder>, price = "100", time?: string) {
    const placed = order(terms);
    await adapter.place(placed);
    mock.fill({ client_id: placed.client_id, quantity: placed.quantity, price, time });
  }
  return { adapter, mock, broker: server.broker, events, order, trade };
}

async function eventually(condition: () => unknown): Promise<void> {
  for (const end = performance.now() + minuteMs; !condition(); await sleep(10))
    assert.ok(performance.now() < end, `timed out: ${condition}`);
}

async function download(adapter: Adapter, interval: string, first: string, to: string): Promise<Bar[]> {
  const bars: Bar[] = [];
  for (let from: string | undefined = first; from; ) {
    const page = await adapter.history({ symbol: "AAPL", interval, from, to });
    bars.push(...page.bars);
    from = page.next;
  }
  return bars;
}

const since = isoTime(Date.now() - dayMs);

test("an invalid setup is refused, and the error explains the fix", async () => {
  await assert.rejects(start({ credentials: {} }), { code: "unsupported", message: /`keyId` and `secret`/ });
  await assert.rejects(start({ currency: "EUR" }), /currency: USD/);
  await assert.rejects(start({ settings: { paper: "false" } }), /simulated: true/);
  await assert.rejects(start({ settings: { mockUrl: "http://example.invalid:1" } }), /mock on this machine/);
});

test("the check reports paper keys on a live account, and a feed without a subscription", async () => {
  const live = await start({ simulated: false, settings: { paper: "false" } });
  assert.equal(live.adapter.capabilities.simulated, false);
  assert.match((await live.adapter.check())[0]?.text ?? "", /keys of a live account/);
  const checks = await (await start({ settings: { feed: "sip" } })).adapter.check();
  assert.match(checks.find((row) => row.name === "market data")?.text ?? "", /subscription/);
});

test("an order is sent once, and is reported as rejected only if it certainly does not exist", async () => {
  const { adapter, mock, broker, order } = await start();
  const outcomes = { reject: "rejected", lose_request: "unknown", lose_response: "unknown" } as const;
  for (const [kind, code] of Object.entries(outcomes)) {
    mock.fault({ kind: kind as keyof typeof outcomes });
    await assert.rejects(adapter.place(order({ client_id: kind })), { code });
    assert.equal((await adapter.order({ symbol: "AAPL", client_id: kind, since })) !== null, kind === "lose_response");
  }
  await assert.rejects(adapter.place(order({ deadline: since })), { code: "unavailable" });
  mock.outage({ down: true });
  await assert.rejects(adapter.place(order()), { code: "unknown" });
  await assert.rejects(adapter.order({ symbol: "AAPL", client_id: "T1", since }), { code: "unknown" });
  mock.outage({ down: false });
  mock.fault({ kind: "rate_limit" });
  await assert.rejects(adapter.place(order()), { code: "rate_limited" });
  assert.equal(broker.account.orders.length, 1);
});

const stopTerms = { side: "sell", type: "stop", stop_price: "90", reduce_only: true, protective: true } as const;

test("queries and entries leave enough rate limit for a cancel and an exit per position", async (context) => {
  stopClock(context, Date.now());
  const symbols = [..."ABCDEFGHIJKLMNOPQRST"];
  const { adapter, mock, order, trade } = await start({}, symbols, { rate_window_ms: "3600000", cancel_lag_ms: "0" });
  const stops = [];
  for (const symbol of symbols) {
    await trade({ symbol });
    stops.push({ symbol, order_id: await adapter.place(order({ ...stopTerms, symbol })) });
  }
  const exhaust = (request: () => Promise<unknown>) =>
    assert.rejects(async () => {
      for (;;) await request();
    }, /reserved for exits/);
  await exhaust(() => adapter.instruments());
  await exhaust(() => adapter.openOrders());
  const entry = () => adapter.place(order({ symbol: "A", type: "limit", limit_price: "1" }));
  await assert.rejects(entry(), /wash trade/); // it still reaches Alpaca
  await exhaust(() => entry().catch((error) => assert.ifError(error.code === "rejected" ? null : error)));
  for (const stop of stops) await adapter.cancel(stop);
  await adapter.cancel({ symbol: "A", order_id: await adapter.place(order({ ...stopTerms, symbol: "A" })) });
  for (const symbol of symbols) await adapter.place(order({ symbol, side: "sell", reduce_only: true }));
  assert.equal(mock.traffic({}).rate_limited, 0);
  mock.traffic({ spend: 200 });
  await assert.rejects(adapter.place(order({ side: "sell", reduce_only: true })), { code: "rate_limited", message: /429/ });
});

test("a pending cancel is reported, and a repeated cancel succeeds with one request", async () => {
  const { adapter, mock, order } = await start({}, ["AAPL"], { cancel_lag_ms: "3600000" });
  const reference = { symbol: "AAPL", order_id: await adapter.place(order()), since };
  assert.equal((await adapter.order(reference))?.cancel_pending, undefined);
  await adapter.cancel(reference);
  const { requests } = mock.traffic({});
  await adapter.cancel(reference);
  assert.deepEqual(mock.traffic({}), { requests: requests + 1, rate_limited: 0, repeated_cancels: 1 });
  assert.deepEqual(
    (await adapter.openOrders()).map((row) => [row.status, row.cancel_pending]),
    [["open", true]],
  );
});

test("a stock that is hard to borrow gets day orders, and no stop until it is easy to borrow again", async () => {
  const { adapter, mock, broker, order, trade } = await start({}, ["AAPL"]);
  const stopLot = async () => (await adapter.instruments())[0]?.stop_lot;
  await trade({ type: "limit", limit_price: "100", quantity: "30" });
  mock.hard_to_borrow({ symbol: "AAPL" });
  await trade({ side: "sell", reduce_only: true });
  assert.equal(mock.traffic({}).requests, 2);
  await trade({ type: "limit", limit_price: "100" });
  await trade({ side: "sell", reduce_only: true, time_in_force: "ioc" });
  await assert.rejects(adapter.place(order({ type: "limit", limit_price: "100", time_in_force: "fok" })), { code: "rejected" });
  assert.deepEqual(
    broker.account.orders.map((row) => row.time_in_force),
    ["gtc", "day", "day", "day"],
  );
  assert.equal(await stopLot(), "1");
  await assert.rejects(adapter.place(order(stopTerms)), { code: "rejected", reason: "stops_unsupported" });
  assert.deepEqual([await stopLot(), await stopLot()], ["0", "0"]);
  mock.hard_to_borrow({ symbol: "AAPL", hard: false });
  assert.deepEqual([await stopLot(), await stopLot()], ["0", "1"]);
  assert.equal(toOrderRequest(order({ symbol: "BTC/USD" })).timeInForce, "gtc");
});

test("an expired market order reports the market close as its cause, and a limit order does not", async () => {
  const { adapter, mock, order } = await start();
  const ends = [];
  for (const placed of [order(), order({ type: "limit", limit_price: "99", time_in_force: "day" })]) {
    await adapter.place(placed);
    mock.expire(placed);
    const ended = await adapter.order({ ...placed, since });
    ends.push([ended?.status, ended?.cause]);
  }
  assert.deepEqual(ends, [
    ["expired", "market_closed"],
    ["expired", undefined],
  ]);
});

test("a short sale is reported as a sell, and an exit cannot open a position", async () => {
  const { adapter, order, trade } = await start();
  await assert.rejects(adapter.place(order({ side: "sell", reduce_only: true })), { code: "rejected" });
  await trade({ side: "sell", short_sale: true });
  assert.equal((await allFills(adapter, { since }))[0]?.side, "sell");
  const { positions, balances } = await adapter.account();
  assert.deepEqual(positions, [{ symbol: "AAPL", quantity: "-10" }]);
  assert.deepEqual(balances, [{ currency: "USD", amount: "101000" }]);
});

test("lists are followed to their last page", async () => {
  const { adapter, mock, broker, order } = await start();
  for (let i = 0; i < 520; i++) broker.account.place(order({ quantity: "300" }));
  for (let i = 0; i < 230; i++) mock.fill({ client_id: "T1", quantity: "1", price: "100" });
  assert.equal((await adapter.openOrders()).length, 520);
  assert.equal(new Set((await allFills(adapter, { since })).map((fill) => fill.id)).size, 230);
  assert.deepEqual(await allFills(adapter, { since, symbol: "MSFT" }), []);
});

test("instruments follow the market hours and the borrow status", async () => {
  const { adapter, mock } = await start({ symbols: ["AAPL", "MSFT", "NOPE"] });
  mock.hard_to_borrow({ symbol: "MSFT" });
  const flags = (await adapter.instruments()).map(({ symbol, tradable, shortable }) => `${symbol} ${tradable} ${shortable}`);
  assert.deepEqual(flags, ["AAPL true true", "MSFT true false"]);
  mock.market({ open: false });
  const [closed] = await adapter.instruments();
  assert.equal(closed?.tradable, false);
  assert.equal(closed?.status, `the market is closed until ${closed?.next_change}`);

  const many = await start({ settings: { queueWhileClosed: "true" } }, [..."ABCDEFGHIJKLMNOPQRSTUVWXYZ"]);
  many.mock.market({ open: false });
  assert.equal((await many.adapter.instruments()).filter((instrument) => instrument.tradable).length, 26);
  assert.equal(many.broker.requests.length, 4);
});

test("a day's regulatory fees go to that day's orders, and add up exactly", async () => {
  const { adapter, mock, trade } = await start();
  const date = newYorkDate(Date.now() - 2 * dayMs);
  const at = (clock: string) => isoTime(newYorkTime(date, clock));
  await trade({ quantity: "30" }, "100", at("10:00"));
  await trade({ side: "sell" }, "100", at("11:00"));
  await trade({ side: "sell", symbol: "MSFT" }, "200", at("19:30"));
  await trade({ side: "sell" });
  for (const kind of ["REG", "TAF", "CAT"] as const) mock.fee({ kind, amount: "0.1", date });
  const facts = await allFacts(adapter, { since });
  assert.deepEqual(
    facts.map((fact) => `${fact.symbol} ${fact.amount}`),
    ["AAPL -0.033333", "MSFT -0.066667", "AAPL -0.05", "MSFT -0.05", "AAPL -0.06", "AAPL -0.02", "MSFT -0.02"],
  );
  assert.equal(add(...facts.map((fact) => fact.amount ?? "0")), "-0.3");
  assert.equal(facts[0]?.fill_id, (await allFills(adapter, { since: at("11:00") }))[0]?.id);
  assert.deepEqual(await allFacts(adapter, { since }), facts);
  assert.deepEqual(await allFacts(adapter, { since: isoTime(Date.now() + minuteMs) }), []);
});

test("a regulatory fee is not shared with an order that followed its posting", async () => {
  const { adapter, mock, broker, trade } = await start();
  const date = newYorkDate(Date.now() - 2 * dayMs);
  for (const clock of ["10:00", "12:00"]) await trade({ side: "sell" }, "100", isoTime(newYorkTime(date, clock)));
  mock.fee({ kind: "REG", amount: "0.1", date });
  for (const posting of broker.postings) posting.createdAt = new Date(newYorkTime(date, "11:00"));
  assert.deepEqual(
    (await allFacts(adapter, { since: isoTime(newYorkTime(date)) })).map((fact) => [fact.time, fact.amount]),
    [[isoTime(newYorkTime(date, "10:00")), "-0.1"]],
  );
});

test("a dividend takes effect on its ex-date, and precedes its tax", async () => {
  const { adapter, mock } = await start();
  const ex_date = newYorkDate(Date.now() - 20 * dayMs);
  mock.dividend({ symbol: "AAPL", rate: "0.26", quantity: "100", ex_date, tax: "3.9" });
  const [, dividend, tax] = await allFacts(adapter, { since });
  assert.deepEqual([dividend?.kind, dividend?.amount, dividend?.per_unit], ["dividend", "26", "0.26"]);
  assert.equal(dividend?.time, isoTime(newYorkTime(ex_date)));
  assert.deepEqual([tax?.kind, tax?.amount, tax?.time], ["withholding_tax", "-3.9", dividend?.pay_time]);
});

test("a dividend is announced from its ex-date on, and each revision has a new id", async (context) => {
  const { adapter, mock } = await start();
  const clock = stopClock(context, newYorkTime("2025-07-01", "23:58"));
  async function announce(rate: string) {
    clock.now += minuteMs;
    mock.announce_dividend({ symbol: "AAPL", rate, ex_date: "2025-07-02", pay_date: "2025-08-20" });
    return allFacts(adapter, { since: isoTime(clock.now - 3 * dayMs) });
  }
  assert.deepEqual(await announce("1.5"), []);
  const ids = new Set<string | undefined>();
  for (const rate of ["1.5", "1.5", "1.6", "0", "0", "1.5"]) {
    const [fact, other] = await announce(rate);
    assert.deepEqual(
      [fact?.announcement, fact?.per_unit, fact?.amount, other],
      ["AAPL:2025-07-02:1", rate, undefined, undefined],
    );
    ids.add(fact?.id);
    clock.now += 5 * dayMs;
  }
  assert.equal(ids.size, 4);
  clock.now = newYorkTime("2025-08-25");
  assert.deepEqual(await announce("1.5"), []);
});

test("a wire fee refers to its transfer, unless there are several transfers", async () => {
  const { adapter, mock } = await start();
  mock.post({ activityType: "CSD", netAmount: "700" });
  mock.post({ activityType: "CSW", netAmount: "-500" });
  for (const description of ["Outgoing wire fee", "Deposit fee", "Wire fee", "Depositary fee"])
    mock.post({ activityType: "FEE", netAmount: "-25", description });
  const transfers = (await allFacts(adapter, { since })).map((fact) => fact.transfer);
  assert.deepEqual(transfers, ["-500", "700", "0", undefined]);
});

for (const [amounts, expected] of [
  [[700, -25, 900, -15], ["700", "900"]],
  [[700, 900, -25, -25], ["700", "900"]],
  [[700, 900, -25, -15], ["0", "0"]],
  [[700, 900, -25], ["0"]],
] as const)
  test(`the fees among the wires and fees ${amounts} of one day refer to ${expected}`, async () => {
    const { adapter, mock } = await start();
    for (const amount of amounts)
      mock.post({ activityType: amount > 0 ? "CSD" : "FEE", netAmount: String(amount), description: "Incoming wire" });
    const transfers = (await allFacts(adapter, { since })).map((fact) => fact.transfer);
    assert.deepEqual(transfers, expected);
  });

test("the two activity rows of a stock split become one corporate action with an integer ratio", async () => {
  const { adapter, mock, trade } = await start();
  await trade({});
  mock.split({ symbol: "AAPL", new_rate: "1.5", old_rate: "1" });
  const facts = (await allFacts(adapter, { since })).map((fact) => `${fact.kind} ${fact.new_shares}:${fact.old_shares}`);
  assert.deepEqual(facts, ["split 3:2"]);
  assert.deepEqual(wholeRatio(1, 20), { new_shares: "1", old_shares: "20" });
});

test("a split is reported even without a position, and no later than the open for a held stock", async (context) => {
  const { adapter, mock, trade } = await start();
  const clock = stopClock(context, newYorkTime("2025-07-02", "01:00"));
  await trade({});
  for (const symbol of ["AAPL", "MSFT"]) mock.split_prices({ symbol });
  const symbols = async (since = "2025-07-01T00:00:00Z") => (await allFacts(adapter, { since })).map((fact) => fact.symbol);
  assert.deepEqual(await symbols(), ["MSFT"]);
  clock.now = newYorkTime("2025-07-02", "09:30");
  assert.deepEqual(await symbols(), ["AAPL", "MSFT"]);
  assert.deepEqual(await symbols(isoTime(Date.now())), []);
  clock.now = newYorkTime("2025-07-01", "23:59");
  assert.deepEqual(await symbols(), []);
});

test("transfers are skipped, and an unknown activity type becomes a reconciliation break", async () => {
  const { adapter, mock } = await start();
  mock.post({ activityType: "CSD", netAmount: "500" });
  mock.post({ activityType: "FEE", netAmount: "-9", status: "canceled" });
  mock.post({ activityType: "INT", netAmount: "-2", symbol: "SWEEP" });
  mock.post({ activityType: "FEE", netAmount: "-25", description: "Wire fee" });
  mock.post({ activityType: "DIV", netAmount: "4", symbol: "OTHER" });
  mock.post({ activityType: "DIV", activitySubType: "SDIV", symbol: "AAPL", qty: "2", netAmount: "0" });
  assert.deepEqual(
    (await allFacts(adapter, { since })).map(({ kind, symbol, amount, quantity }) => [kind, symbol, amount, quantity].join()),
    ["interest,,-2,", "fee,,-25,", "other,,4,", "other,AAPL,0,2"],
  );
});

test("hourly bars cover only the regular session, with holidays, early closes and daylight saving time", async () => {
  const { adapter, broker } = await start({ purpose: "history", currency: "" });
  const july = await download(adapter, "1h", "2025-07-03T00:00:00Z", "2025-07-07T00:00:00Z");
  const hours = july.map((bar) => `${bar.time.slice(8, 16)} ${bar.volume}`);
  assert.deepEqual(hours, ["03T13:00 3000", "03T14:00 6000", "03T15:00 6000", "03T16:00 6000"]);
  assert.equal(add(july[1]?.open ?? "", "0.02"), july[1]?.close);
  assert.match(broker.requests[0] ?? "", /adjustment=split.*feed=sip/);
  const winter = await download(adapter, "1h", "2025-01-06T00:00:00Z", "2025-04-07T00:00:00Z");
  assert.equal(winter.length, 13 * 5 * 7);
  assert.deepEqual([winter[0]?.time, winter.at(-1)?.time], ["2025-01-06T14:00:00.000Z", "2025-04-04T19:00:00.000Z"]);
});

test("daily and weekly bars open at midnight UTC, and an unfinished bar is left out", async () => {
  const { adapter } = await start({ purpose: "history" });
  const dates = async (interval: string) =>
    (await download(adapter, interval, "2025-07-02T00:00:00Z", "2025-07-08T00:00:00Z")).map((bar) => bar.time.slice(5, 13));
  assert.deepEqual(await dates("1d"), ["07-02T00", "07-03T00", "07-07T00"]);
  assert.deepEqual(await dates("1w"), ["07-07T00"]);
  const recent = await download(adapter, "1d", isoTime(Date.now() - 9 * dayMs), isoTime(Date.now() + dayMs));
  assert.ok(recent.length > 0 && recent.every((bar) => Date.parse(bar.time) + dayMs <= Date.now()));
  await assert.rejects(download(adapter, "7m", since, since), { code: "unsupported" });
});

test("the streams deliver order updates and regular-hours bars, also after an outage", async () => {
  const { adapter, mock, events, order } = await start();
  await adapter.connect({ bar_interval: "1m" });
  const bar = (time: string) => mock.bar({ symbol: "AAPL", time, close: "101.5" }).receivers;
  await eventually(() => bar("2025-07-02T13:29:00Z"));
  bar("2025-07-02T13:30:00Z");
  await eventually(() => events.length > 0);
  const first = {
    time: "2025-07-02T13:30:00.000Z",
    open: "101.49",
    high: "101.5",
    low: "101.49",
    close: "101.5",
    volume: "1000",
  };
  assert.deepEqual(events, [["bar", { symbol: "AAPL", ...first }]]);
  mock.outage({ down: true });
  mock.outage({ down: false });
  await adapter.place(order({ quantity: "100000", type: "limit", limit_price: "1" }));
  await eventually(() => {
    mock.fill({ client_id: "T1", quantity: "1", price: "100" });
    bar("2025-07-02T13:31:00Z");
    return events.slice(1).some(([name]) => name === "bar") && events.some(([name]) => name === "order");
  });
});

test("a duplicate client id has an unknown outcome, and a closed market is a temporary error", async () => {
  const { adapter, mock, order } = await start({ settings: { queueWhileClosed: "true" } });
  await adapter.place(order({ client_id: "A" }));
  mock.fault({ kind: "repeated_id" });
  await assert.rejects(adapter.place(order({ client_id: "A" })), { code: "unknown" });
  mock.market({ open: false });
  await assert.rejects(adapter.place(order({ time_in_force: "ioc" })), { code: "unavailable", reason: "market_closed" });
  const [instrument] = await adapter.instruments();
  assert.deepEqual([instrument?.tradable, instrument?.market_open], [true, false]);
});

test("market hours report the last open and close, across a holiday weekend", async (context) => {
  const { adapter, mock, broker } = await start();
  broker.market.alwaysInSession = false;
  const clock = stopClock(context, Date.parse("2025-07-07T13:00:00Z"));
  mock.market({ open: false, for_ms: String(30 * minuteMs) });
  const hours = async () => (await adapter.instruments()).map((row) => [row.market_open, row.last_close, row.last_open])[0];
  assert.deepEqual(await hours(), [false, "2025-07-03T17:00:00.000Z", undefined]);
  clock.now += 30 * minuteMs;
  assert.deepEqual(await hours(), [true, "2025-07-03T17:00:00.000Z", "2025-07-07T13:30:00.000Z"]);
});

test("a quote is the last trade, or the midpoint of a narrow spread if that trade is old", async () => {
  const { adapter, broker } = await start();
  const quote = async (changes: object) => {
    Object.assign(broker.market.latest, changes);
    const { price, time } = await adapter.quote({ symbol: "AAPL" });
    return [price, Date.now() - Date.parse(time) < 30 * minuteMs ? "fresh" : "old"];
  };
  assert.deepEqual(await quote({ tradeAgeMs: -minuteMs }), ["100", "fresh"]);
  assert.deepEqual(await quote({ tradeAgeMs: 60 * minuteMs }), ["100.01", "fresh"]);
  assert.deepEqual(await quote({ ask: 120 }), ["100", "old"]);
  assert.deepEqual(await quote({ bid: 0, ask: 0 }), ["100", "old"]);
});

test("history is adjusted for splits only on request", async () => {
  const { adapter, mock } = await start();
  mock.split({ symbol: "AAPL", new_rate: "2", old_rate: "1" });
  const request = { symbol: "AAPL", interval: "1d", from: "2025-07-02T00:00:00Z", to: "2025-07-03T00:00:00Z" };
  const close = async (adjusted?: boolean) => Number((await adapter.history({ ...request, adjusted })).bars[0]?.close);
  assert.equal((await close()) / (await close(true)), 2);
});

test("facts (non-trade activities) are paginated, and no tax precedes a dividend", async () => {
  const { adapter, mock } = await start();
  for (let i = 0; i < 12; i++) mock.dividend({ symbol: "AAPL", rate: "1", quantity: "1", ex_date: "2025-07-02", tax: "0.1" });
  assert.equal((await adapter.facts({ since })).rows.filter((fact) => fact.amount).length, 10);
  const kinds = (await allFacts(adapter, { since })).filter((fact) => fact.amount).map((fact) => fact.kind);
  assert.deepEqual(kinds, [...Array(12).fill("dividend"), ...Array(12).fill("withholding_tax")]);
});

for (const [interval, connected, expected] of [
  ["5m", "2025-07-02T14:05:04.900Z", ["07-02T13:55", "07-02T14:00", "07-03T16:55"]],
  ["1d", "2025-07-02T00:00:04.900Z", ["06-30T00:00", "07-01T00:00", "07-03T00:00"]],
] as const)
  test(`a ${interval} bar is emitted when it is complete, also after a sleep, and equals the historical one`, async (context) => {
    const { adapter, broker, events } = await start({}, ["AAPL"]);
    broker.market.alwaysInSession = false;
    const clock = stopClock(context, Date.parse(connected));
    await adapter.connect({ bar_interval: interval });
    for (const [step, advanceMs] of [0, 200, 4 * dayMs].entries()) {
      clock.now += advanceMs;
      await eventually(() => events.length > 0);
      const newest = (await download(adapter, interval, "2025-06-30T00:00:00Z", "2025-08-01T00:00:00Z")).at(-1);
      assert.equal(newest?.time.slice(5, 16), expected[step]);
      assert.deepEqual(events.splice(0).at(-1), ["bar", { symbol: "AAPL", ...newest }]);
    }
  });

test("a rejection has a reason code, and a trading halt is a temporary error", async () => {
  const { adapter, mock, order, trade } = await start();
  assert.equal(adapter.capabilities.grace_ms, "60000");
  await assert.rejects(adapter.place(order({ quantity: "2001" })), { code: "rejected", reason: "insufficient_funds" });
  await assert.rejects(adapter.place(order({ quantity: "100001" })), { code: "rejected", reason: "order_too_large" });
  mock.fault({ kind: "halt" });
  await assert.rejects(adapter.place(order()), { code: "unavailable" });
  await trade({});
  await assert.rejects(adapter.place(order({ side: "sell", quantity: "11" })), (error: object) => !("reason" in error));
});

test("regulatory fees are reported as accrued until they are posted", async () => {
  const { adapter, mock, trade } = await start();
  mock.accrue_fees();
  await trade({ side: "sell", quantity: "1000" });
  assert.equal((await adapter.account()).accrued_fees, "2.78");
  mock.accrue_fees();
  assert.equal((await adapter.account()).accrued_fees, undefined);
});

test("a bar without a price is skipped, and its page is kept", async () => {
  const { adapter, broker } = await start();
  broker.market.incompleteBars.add(newYorkTime("2025-07-02"));
  const bars = await download(adapter, "1d", "2025-07-01T00:00:00Z", "2025-07-04T00:00:00Z");
  assert.deepEqual(
    bars.map((bar) => bar.time.slice(5, 10)),
    ["07-01", "07-03"],
  );
});

for (const remainder of [false, true])
  test(`a replaced order stays one open order, if its replacement is for the ${remainder ? "remainder" : "whole"}`, async () => {
    const { adapter, mock, broker, order } = await start();
    const order_id = await adapter.place(order({ client_id: "A" }));
    const reference = { symbol: "AAPL", client_id: "A", order_id, since };
    const state = (row?: Order | null) => [row?.order_id, row?.client_id, row?.status, row?.filled_quantity, row?.quantity];
    mock.fill({ client_id: "A", quantity: "2", price: "100" });
    mock.replace({ client_id: "A", remainder });
    mock.fill({ client_id: "AR", quantity: "3", price: "100" });
    assert.deepEqual(
      (await allFills(adapter, { since })).map((fill) => fill.order_id),
      [order_id, order_id],
    );
    assert.deepEqual((await adapter.openOrders()).map(state), [[order_id, "A", "open", "5", "10"]]);
    mock.replace({ client_id: "AR", remainder });
    await adapter.cancel(reference);
    await eventually(() => broker.account.orders[2]?.status === "canceled");
    assert.deepEqual(state(await adapter.order(reference)), [order_id, "A", "canceled", "5", "10"]);
    await assert.rejects(adapter.cancel(reference), { code: "rejected" });
    Object.assign(broker.account.orders[2] ?? {}, { replacedBy: "1001" });
    await assert.rejects(adapter.order(reference), { code: "unknown", message: /more than 50 times/ });
  });

const fractional = { settings: { fractional: "true" } };
const lotsOf = async (adapter: Adapter) => (await adapter.instruments()).map((row) => row.lot);

test("fractions are optional, need a fractionable asset, and make the account long-only", async () => {
  const whole = (await start()).adapter;
  assert.deepEqual([await lotsOf(whole), whole.capabilities.allows_short], [["1", "1"], true]);
  const { adapter, mock } = await start(fractional);
  mock.not_fractionable({ symbol: "MSFT" });
  const terms = (await adapter.instruments()).map((row) => `${row.lot} ${row.min_notional} ${row.stop_lot}`);
  assert.deepEqual([terms, adapter.capabilities.allows_short], [["0.000000001 1 1", "1 undefined 1"], false]);
});

test("a position keeps its lot for trading if the asset is no longer fractionable", async () => {
  for (const purpose of ["trade", "check"] as const) {
    const { adapter, mock, trade } = await start({ ...fractional, purpose }, ["AAPL"]);
    await trade({ quantity: "10.4" });
    mock.not_fractionable({ symbol: "AAPL" });
    assert.deepEqual(await lotsOf(adapter), [purpose === "trade" ? "0.000000001" : "1"]);
    await trade({ side: "sell", quantity: "0.4", reduce_only: true });
    assert.deepEqual(await lotsOf(adapter), [purpose === "trade" ? "0.000000001" : "1"]);
    await trade({ side: "sell", quantity: "10", reduce_only: true });
    assert.deepEqual(await lotsOf(adapter), ["1"]);
  }
});

test("a fractional order is a day order, or is rejected with Alpaca's rule", async () => {
  const { adapter, mock, broker, order, trade } = await start(fractional);
  mock.not_fractionable({ symbol: "MSFT" });
  await trade({ quantity: "10.4", type: "limit", limit_price: "100" });
  await trade({ quantity: "0.01", side: "sell", reduce_only: true, time_in_force: "ioc" });
  const refusals: [Partial<NewOrder>, RegExp][] = [
    [{ time_in_force: "ioc" }, /DAY/],
    [{ side: "sell", type: "stop", stop_price: "90", reduce_only: true, protective: true }, /DAY/],
    [{ quantity: "0.009" }, /minimal amount/],
    [{ quantity: "1.0000000001" }, /9 decimals/],
    [{ symbol: "MSFT" }, /not fractionable/],
    [{ side: "sell", quantity: "10.4" }, /sold short/],
  ];
  for (const [terms, message] of refusals)
    await assert.rejects(adapter.place(order({ quantity: "0.4", ...terms })), { code: "rejected", message });
  assert.equal(broker.account.orders.map((row) => row.time_in_force).join(), "day,day");
});

test("the check of fractions fails with a short position, or if Alpaca has disabled them", async () => {
  const { adapter, broker, trade } = await start(fractional);
  const failures = async () => (await adapter.check()).flatMap((row) => (row.result === "missing" ? [row.text] : [])).join();
  assert.equal(await failures(), "");
  await trade({ side: "sell" });
  assert.match(await failures(), /close the short in AAPL/);
  broker.fractionalTrading = false;
  assert.match(await failures(), /Enable fractional trading/);
});

test("if the sale of a fraction is refused, the whole shares are sold under the same client id", async () => {
  const { adapter, mock, broker, order, trade } = await start(fractional);
  const exit = (quantity: string) => order({ side: "sell", quantity, reduce_only: true });
  await trade({ quantity: "10.4" });
  mock.fault({ kind: "lose_request" });
  await assert.rejects(adapter.place(exit("10.4")), { code: "unknown" });
  mock.fractional_trading({ enabled: false });
  await assert.rejects(adapter.place(order({ quantity: "1.4" })), { code: "rejected" });
  await assert.rejects(adapter.place(exit("0.4")), { code: "rejected", message: /disabled.*close the fraction at Alpaca/ });
  const sale = exit("10.4");
  await adapter.place(sale);
  const sales = broker.account.orders.slice(1).map((row) => [row.client_id, row.quantity]);
  assert.deepEqual(sales, [[sale.client_id, "10"]]);
});

for (const [held, new_rate, old_rate, rounded] of [
  ["20", "1", "3", "6.666666667"],
  ["10.4", "4", "3", "13.8667"],
  ["-20", "1", "3", "-7"],
  ["2", "1", "3", "0"],
] as const)
  test(`a split of ${held} shares into ${rounded} is reported again with that position, after its announcement`, async (context) => {
    const { adapter, mock } = await start(fractional);
    stopClock(context, newYorkTime("2025-07-02", "10:00"));
    const split = { symbol: "AAPL", new_rate, old_rate };
    mock.hold({ symbol: "AAPL", quantity: held, entry: "100" });
    mock.announce_split(split);
    const [announced] = await allFacts(adapter, { since: "2025-07-01T00:00:00Z" });
    mock.split({ ...split, rounded });
    const facts = await allFacts(adapter, { since: "2025-07-01T00:00:00Z" });
    assert.deepEqual(
      facts.filter(({ id }) => id !== announced?.id).map((fact) => ({ ...fact, id: announced?.id })),
      [{ ...announced, position: rounded }],
    );
  });

test("only a check lists the other holdings and the entry prices that Alpaca knows", async () => {
  for (const purpose of ["check", "trade"] as const) {
    const { adapter, mock } = await start({ purpose, symbols: ["AAPL", "MSFT"] }, ["AAPL", "MSFT", "ELSE"]);
    for (const [symbol, entry] of Object.entries({ AAPL: "80.5", MSFT: "0", ELSE: "70" }))
      mock.hold({ symbol, quantity: "3", entry });
    const rows = (await adapter.account()).positions.map((row) => Object.values(row).join(" "));
    assert.deepEqual(rows, purpose === "check" ? ["AAPL 3 80.5", "MSFT 3", "ELSE 3"] : ["AAPL 3", "MSFT 3"]);
  }
});
