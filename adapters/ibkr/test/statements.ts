// Tests of the payments in Flex statements, and of their download.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { isoTime } from "../../kit/protocol.js";
import { dayMs, hourMs, minuteMs } from "../src/durations.js";
import { createRig, fails, start, symbol } from "./rig.js";

const sinceStart = { since: isoTime(start) };
const today = isoTime(start);
const february = { time: "2026-03-01T05:00:00.000Z", period_start: "2026-02-01T05:00:00.000Z" };
const dividend = { conid: "105", type: "Dividends", amount: "20", description: "SPY CASH DIVIDEND USD 2 PER SHARE" };
const tax = { conid: "105", type: "Withholding Tax", amount: "-3", description: "SPY CASH DIVIDEND - US TAX" };
const interest = { type: "Broker Interest Received", amount: "10", description: "USD CREDIT INT FOR FEB-2026" };
const interestTax = { type: "Withholding Tax", amount: "-2", description: "WITHHOLDING @ 20% ON CREDIT INT FOR FEB-2026" };

const cases: [string, Record<string, string>[], object[]][] = [
  [
    "A dividend, its payment in lieu and its tax are one fact of the ex-date",
    [{ ...dividend, exDate: "20260302" }, { ...dividend, type: "Payment In Lieu Of Dividends", amount: "4" }, tax],
    [{ kind: "dividend", symbol, amount: "24", tax: "3", time: "2026-03-02T05:00:00.000Z", pay_time: today }],
  ],
  ["A dividend without an ex-date takes effect when it is paid", [dividend], [{ kind: "dividend", symbol, amount: "20" }]],
  [
    "A later refund of tax is a fact of its own",
    [
      { ...dividend, reportDate: "20260302" },
      { ...tax, amount: "1.5" },
    ],
    [{ kind: "withholding_tax", symbol, amount: "1.5" }],
  ],
  ["Interest is net of its tax, and has its month", [interest, interestTax], [{ kind: "interest", amount: "8", ...february }]],
  [
    "Debit interest has its month",
    [{ type: "Broker Interest Paid", amount: "-1", description: "USD DEBIT INT FOR FEB-2026" }],
    [{ kind: "interest", amount: "-1", ...february }],
  ],
  [
    "A fee belongs to a product, a transfer or the account",
    [
      { conid: "105", type: "Other Fees", amount: "-1", description: "SPY ADR FEE" },
      { type: "Other Fees", amount: "-8", description: "WITHDRAWAL FEE: WIRE" },
      { type: "Other Fees", amount: "-4.5", description: "NEWSWIRE & QUOTES" },
    ],
    [
      { kind: "fee", symbol, amount: "-1" },
      { kind: "fee", amount: "-8", transfer: "0" },
      { kind: "fee", amount: "-4.5" },
    ],
  ],
  [
    "Deposits, summaries and earlier payments are no facts",
    [
      { type: "Deposits/Withdrawals", amount: "500" },
      { ...dividend, levelOfDetail: "SUMMARY" },
      { ...dividend, reportDate: "20260309" },
    ],
    [],
  ],
  [
    "A reversal is left to an operator",
    [{ ...dividend, amount: "-20" }],
    [{ kind: "other", symbol, amount: "-20", text: `Dividends: ${dividend.description}` }],
  ],
  [
    "A tax on earlier interest is left to an operator",
    [interestTax],
    [{ kind: "other", amount: "-2", text: `Withholding Tax: ${interestTax.description}` }],
  ],
];

for (const [title, rows, expected] of cases)
  test(title, async (context) => {
    const { adapter, controls } = await createRig(context);
    for (const row of rows) controls.post(row);
    const facts = (await adapter.facts(sinceStart)).rows.map(({ id, ...fact }) => JSON.parse(JSON.stringify(fact)));
    assert.deepEqual(
      facts,
      expected.map((fact) => ({ time: today, currency: "USD", ...fact })),
    );
  });

test("The accruals supply an ex-date, and a trade's tax names its fill", async (context) => {
  const { adapter, controls, broker, trade, clock } = await createRig(context);
  await trade("10");
  controls.post(dividend);
  clock.now += dayMs;
  const accruals = '<ChangeInDividendAccruals><ChangeInDividendAccrual conid="105" exDate="20260303" payDate="20260310"/>';
  broker.flex.edit = (xml) => xml.replace("<Trades>", `${accruals}</ChangeInDividendAccruals><Trades>`);
  broker.flex.taxes = "-5";
  const [paid, taxed] = (await adapter.facts(sinceStart)).rows;
  assert.equal(paid?.time, "2026-03-03T05:00:00.000Z");
  assert.deepEqual([taxed?.kind, taxed?.amount, taxed?.fill_id], ["fee", "-5", (await adapter.fills(sinceStart)).rows[0]?.id]);
});

test("The statement is downloaded rarely, and an old one is not used", async (context) => {
  const { adapter, controls, broker, clock } = await createRig(context);
  await adapter.facts(sinceStart);
  clock.now += 2 * hourMs;
  await adapter.facts(sinceStart);
  assert.equal(broker.flex.downloads, 1);
  controls.flex_error({ code: "1012" });
  clock.now += 2 * hourMs;
  const { requests } = broker.flex;
  await adapter.facts(sinceStart);
  while (broker.flex.requests === requests) await sleep(5); // the download runs in the background
  clock.now += 9 * hourMs;
  await fails(adapter.facts(sinceStart), "rejected", /1012.*Correct `flexToken`/);
  controls.flex_error({ code: "" });
  await fails(adapter.facts(sinceStart), "rejected", /1012/);
  clock.now += 5 * minuteMs;
  await adapter.facts(sinceStart);
});

test("An unsuitable statement is an error, and not an empty list", async (context) => {
  const { restart, broker, controls } = await createRig(context);
  controls.post(dividend);
  for (const [pattern, replacement, code, message] of [
    [/<Trades>.*<\/Trades>/s, "", "rejected", /lacks the section Trades/],
    [/<Trades>/, "<Trades><Order/>", "rejected", /orders instead of executions/],
    [/DU1234567/, "DU7", "rejected", /not of the account DU1234567/],
    [/toDate="\d+"/, 'toDate="20260131"', "rejected", /ends more than six days ago/],
    [/toDate="\d+"/, 'toDate="03/09/2026"', "rejected", /not in the format yyyyMMdd/],
    [/ transactionID="\d+"/, "", "rejected", /lacks the field transactionID/],
    [/.*/s, "ClientAccountID,Amount", "rejected", /not in the format XML/],
    [/<\/CashTransactions>.*/s, "", "unknown", /not complete XML/],
  ] as const) {
    broker.flex.edit = (xml) => xml.replace(pattern, replacement);
    await fails(restart().facts(sinceStart), code, message);
  }
  await fails(restart({}, { credentials: {} }).facts(sinceStart), "unsupported", /flexToken/);
});

test("A new token books the payments that the expired one has missed, and lists them for a day", async (context) => {
  const { restart, controls, clock } = await createRig(context);
  controls.post(dividend);
  controls.flex_error({ code: "1012" });
  await fails(restart().facts(sinceStart), "rejected", /1012/);
  controls.flex_error({ code: "" });
  for (const [days, count] of [
    [20, 1],
    [0.5, 1],
    [1, 0],
  ] as const) {
    clock.now += days * dayMs;
    assert.equal((await restart().facts({ since: isoTime(clock.now - 3 * dayMs) })).rows.length, count);
  }
});
