// Tests of instruments, quotes and bars.
import assert from "node:assert/strict";
import { test } from "node:test";
import { isoTime } from "../../kit/protocol.js";
import { ok } from "../mock/responses.js";
import { dayMs, hourMs, minuteMs } from "../src/durations.js";
import { toBars } from "../src/history.js";
import { createRig, fails, start, symbol } from "./rig.js";

test("An instrument has whole shares, its hours and the smallest purchase", async (context) => {
  const { restart, clock } = await createRig(context, { currency: "EUR" });
  const [open] = await restart().instruments();
  assert.deepEqual(JSON.parse(JSON.stringify(open)), {
    ...{ symbol, lot: "1", tick: "0.01", tradable: true, currency: "EUR", shortable: false },
    ...{ market_open: true, next_change: isoTime(start + 7 * hourMs), last_open: isoTime(start - hourMs) },
    ...{ last_close: isoTime(start - 17 * hourMs), fee_rate: "0.001", min_commission: "3", min_purchase: "300" },
  });
  clock.now += 7 * hourMs;
  const [closed] = await restart({ minCommission: "1.25", commissionShareMax: "0.005" }).instruments();
  assert.deepEqual([closed?.tradable, closed?.next_change, closed?.min_purchase], [false, isoTime(start + 23 * hourMs), "250"]);
});

test("A quote has its true time", async (context) => {
  const { adapter, controls, broker } = await createRig(context);
  const quote = () => adapter.quote({ symbol });
  assert.deepEqual(await quote(), { price: "100", time: isoTime(start), bid: "99.99", ask: "100.01", delayed: false });
  for (const [availability, time] of [
    ["DpB", start - 20 * minuteMs],
    ["S", start - 20 * minuteMs],
    ["Y", start - 17 * hourMs],
  ] as const) {
    controls.quotes({ availability });
    const { time: reported, delayed } = await quote();
    assert.deepEqual([reported, delayed], [isoTime(time), true]);
  }
  controls.quotes({ availability: "N" });
  await fails(quote(), "rejected", /market data settings/);
  broker.intercept = () => ok([{ conid: 105, 6509: "RpB", 31: "C1,234.5", _updated: start }]);
  assert.deepEqual(await quote(), { price: "1234.5", time: isoTime(start - 17 * hourMs), delayed: false });
  broker.intercept = () => ok([{ conid: 105 }]);
  await fails(quote(), "unavailable", /no price/);
});

test("History has only closed bars, in pages without gaps", async (context) => {
  const { adapter, controls } = await createRig(context);
  async function times(interval: string, span: number): Promise<string[]> {
    const all: string[] = [];
    for (let from: string | undefined = isoTime(start - span); from; ) {
      const page = await adapter.history({ symbol, interval, from, to: isoTime(start + dayMs) });
      all.push(...page.bars.map((bar) => bar.time));
      from = page.next;
    }
    return all;
  }
  const days = await times("1d", 1000 * dayMs);
  assert.deepEqual([days.length, new Set(days).size, days.at(-1)], [999, 999, "2026-03-09T00:00:00.000Z"]);
  assert.equal((await times("1m", dayMs)).length, 8 * 60 - 1);
  controls.quotes({ availability: "DpB" });
  assert.equal((await times("1m", hourMs)).at(-1), isoTime(start - 21 * minuteMs));
  await fails(times("1w", dayMs), "unsupported", /no 1w bars/);
  const sydney = { data: [{ t: Date.parse("2026-03-01T23:00:00Z"), o: 1, h: 1, l: 1, c: 1, v: 2.5 }], volumeFactor: 40 };
  const [bar] = toBars(sydney, symbol, dayMs, "Australia/NSW");
  assert.deepEqual([bar?.time, bar?.volume], ["2026-03-02T00:00:00.000Z", "100"]);
});

test("The balances omit the row BASE, and an empty ledger is an error", async (context) => {
  const { adapter, controls, broker, restart } = await createRig(context);
  controls.credit({ currency: "EUR", amount: "12.34" });
  const balances = [
    { currency: "USD", amount: "100000" },
    { currency: "EUR", amount: "12.34" },
  ];
  assert.deepEqual(await adapter.account(), { balances, positions: [] });
  controls.credit({ currency: "USD", amount: "871869.61" });
  assert.equal((await restart({ balanceRounding: "0.1" }).account()).balances[0]?.amount, "971869.6");
  broker.intercept = ({ path }) => (path.endsWith("ledger") ? ok({}) : undefined);
  await fails(adapter.account(), "unknown", /lacks the field BASE/);
});
