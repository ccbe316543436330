// The rows that Interactive Brokers adds to `tally broker check`. `tally init` refuses an account that fails one.
import { compare, isMultiple, sign } from "../../kit/decimal.js";
import { errorText } from "../../kit/lines.js";
import { AdapterError, type Check, type Setup } from "../../kit/protocol.js";
import { account, reliableUnit } from "./account.js";
import { type Contracts, conidOf } from "./contracts.js";
import type { FlexService } from "./flex_service.js";
import { delayedSymbols } from "./instruments.js";
import { manual } from "./options.js";
import { search } from "./search.js";
import type { Session } from "./session.js";

/** Helps to add a product to the profile. */
async function missingConid(session: Session, symbol: string, currency: string): Promise<string> {
  const choices = await search(session, symbol, currency).then(
    (listings) => `Set \`symbol\` to ${listings.map((row) => `${row.symbol} (${row.description})`).join(" or ")}`,
    errorText,
  );
  return `it lacks IBKR's contract id. ${choices}`;
}

async function productChecks(session: Session, contracts: Contracts, { symbols, currency }: Setup): Promise<Check[]> {
  const checks: Check[] = [];
  for (const symbol of symbols) {
    const conid = conidOf(symbol);
    const obstacle = conid ? (await contracts.find(conid))?.obstacle : await missingConid(session, symbol, currency);
    if (obstacle) checks.push({ name: symbol, result: "missing", text: `cannot be traded: ${obstacle}` });
  }
  return checks;
}

async function holdingChecks(session: Session, setup: Setup): Promise<Check[]> {
  const { balances, positions } = await account(session, setup);
  const checks: Check[] = [];
  for (const { symbol, quantity } of positions) {
    const flaw = sign(quantity) < 0 ? "a short position" : isMultiple(quantity, "1") ? undefined : "a fraction of a share";
    const text = `the account holds ${quantity}, and ${flaw} is not supported. Close that part at IBKR first`;
    if (flaw && setup.symbols.includes(symbol)) checks.push({ name: symbol, result: "missing", text });
  }
  const unit = reliableUnit(Number(balances.find(({ currency }) => currency === setup.currency)?.amount ?? 0));
  const text = `IBKR rounds a balance of this size, which can cause a cash drift. Set \`balanceRounding: ${unit}\``;
  if (compare(unit, session.client.options.balanceRounding) > 0) checks.push({ name: "rounding", result: "warning", text });
  return checks;
}

function commissionCheck({ client }: Session, currency: string): Check {
  const { commission } = client.options;
  if (!commission)
    return { name: "commission", result: "missing", text: `set \`minCommission\` to IBKR's minimum per order in ${currency}` };
  const text = `at least ${commission.min_commission} ${currency}, so a plan's purchase waits until it is ${commission.min_purchase}`;
  return { name: "commission", result: "good", text };
}

async function quoteCheck(session: Session, symbols: string[]): Promise<Check> {
  const delayed = await delayedSymbols(session, symbols);
  if (delayed.length === 0) return { name: "quotes", result: "good", text: "in real time" };
  const text = `up to 20 minutes old for ${delayed.join(", ")}, so a purchase keeps a reserve of 5 %`;
  return { name: "quotes", result: "warning", text };
}

async function flexCheck(flex: FlexService | undefined): Promise<Check> {
  const name = "Flex statement";
  if (!flex) return { name, result: "warning", text: `not set up, so you must book dividends and fees yourself. See ${manual}` };
  try {
    await flex.statement();
    return { name, result: "good", text: "dividends, taxes, interest and fees are booked from it" };
  } catch (error) {
    const isFinal = error instanceof AdapterError && error.code === "rejected";
    return { name, result: isFinal ? "missing" : "warning", text: errorText(error) };
  }
}

export async function check(session: Session, contracts: Contracts, flex: FlexService | undefined, setup: Setup) {
  try {
    await session.ensure();
  } catch (error) {
    return [{ name: "login", result: "missing", text: errorText(error) } satisfies Check];
  }
  const { paper, gateway } = session.client.options;
  const login = `${paper ? "paper" : "live"} account ${session.account}, through ${gateway ? "the gateway" : "OAuth"}`;
  return [
    { name: "Node.js", result: "good", text: process.versions.node },
    { name: "login", result: "good", text: login },
    ...(await productChecks(session, contracts, setup)),
    ...(await holdingChecks(session, setup)),
    commissionCheck(session, setup.currency),
    await quoteCheck(session, setup.symbols),
    await flexCheck(flex),
  ] satisfies Check[];
}
