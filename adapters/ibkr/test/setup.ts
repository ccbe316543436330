// Tests of the settings, the checks and the search for listings.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Adapter } from "../../kit/protocol.js";
import { readOptions } from "../src/options.js";
import { isSelftestCode } from "../src/selftest_code.js";
import { createRig, fails, symbol } from "./rig.js";

const findings = async (adapter: Adapter): Promise<string> =>
  (await adapter.check()).flatMap(({ name, result, text }) => (result === "good" ? [] : `${result} ${name}: ${text}`)).join("\n");

const mockCode = "20260309-20260310-5008346c";

test("Bad settings and keys are refused with their remedy", async (context) => {
  const { restart, setup } = await createRig(context);
  for (const [settings, message] of [
    [{ paper: "false" }, /selftest is missing, and real money needs it/],
    [{ paper: "false", selftest: "20260309-20260310-00000000" }, /not a valid code/],
    [{ commissionShareMax: "0" }, /from 0.001 to 1/],
    [{ feeRate: "1" }, /at most 0.05/],
    [{ minCommission: "-1" }, /not negative/],
    [{ mockUrl: "https://example.invalid" }, /mock on this machine/],
  ] as const)
    assert.throws(() => restart(settings), message);
  assert.deepEqual([isSelftestCode(mockCode, true), isSelftestCode(mockCode, false)], [true, false]);
  assert.throws(() => restart({ paper: "false" }, { simulated: true }), /simulated: true/);
  assert.throws(() => restart({}, { credentials: { flexToken: "1" } }), /both `flexToken` and `flexQuery`/);
  assert.throws(() => restart({}, { credentials: { password: "1" } }), /unknown entry/);
  assert.throws(() => readOptions(setup), /needs a key file/);
  assert.throws(() => readOptions({ ...setup, settings: { mockPauseFactor: "0" } }), /needs mockUrl/);
});

test("A check names everything outside the adapter's scope", async (context) => {
  const { restart, controls } = await createRig(context, { currency: "EUR" });
  const check = (symbols: string[], more = {}) => findings(restart({}, { purpose: "check", symbols, ...more }));
  assert.equal(await check([symbol]), "");
  assert.match(await check(["FDAX@107"]), /^missing FDAX@107: .*only stocks and ETFs/);
  assert.match(await check(["VWRA@103"]), /^missing .*trades in USD/);
  assert.match(await check(["LOCKED@109"]), /^missing .*trading permission/);
  assert.match(await check(["VOD@108"], { currency: "GBP" }), /^missing .*pence/);
  assert.match(await check(["AGGH"]), /^missing .*contract id. Set `symbol` to AGGH@104/);
  assert.match(await check([], { currency: "SEK" }), /^missing commission: set `minCommission`/);
  assert.match(await check([], { credentials: {} }), /^warning Flex statement: not set up/);
  for (const [quantity, flaw] of Object.entries({ "-3": /^missing .*short position/, "2.5": /^missing .*fraction of a share/ })) {
    controls.hold({ symbol, quantity, entry: "90" });
    assert.match(await check([symbol]), flaw);
  }
  controls.quotes({ availability: "DpB" });
  controls.credit({ currency: "EUR", amount: "100000" });
  controls.flex_error({ code: "1012" });
  assert.match(await check(["AGGH@104"]), /^warning rounding: .*0.1`\nwarning quotes: .*\nmissing Flex statement: .*1012/);
});

test("A search finds the listings in the account's currency, by ticker or ISIN", async (context) => {
  const { restart, controls } = await createRig(context, { currency: "EUR" });
  const adapter = restart({}, { purpose: "check", symbols: [], currency: "USD" }) as Required<Adapter>;
  assert.deepEqual(await adapter.describeAccount(), {
    currency: "EUR",
    settings: { account: "DU1234567", balanceRounding: "0.01" },
  });
  const search = (query: string) => adapter.search({ query, currency: "EUR" });
  controls.hold({ symbol: "VWCE@102", quantity: "12", entry: "90" });
  const listings = [
    { symbol: "VWCE@101", description: "VWCE FUND on IBIS2" },
    { symbol: "VWCE@102", description: "VWCE FUND on BVME.ETF, of which the account holds 12" },
  ];
  for (const query of ["vwce", "IE00BK5BQT80"]) assert.deepEqual(await search(query), listings);
  assert.deepEqual(await search("VWCE@101"), listings.slice(0, 1));
  await fails(search("NONE"), "rejected", /lists no stock or ETF as NONE/);
  await fails(search("FDAX"), "rejected", /not a stock or an ETF/);
  await fails(search("VWRA"), "rejected", /only in USD, but the account is in EUR/);
});
