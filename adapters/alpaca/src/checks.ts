// The account's restrictions, and the rows that Alpaca adds to `tally broker check`.
import type { trading } from "@alpacahq/alpaca-trade-api";
import { errorText } from "../../kit/lines.js";
import type { Check } from "../../kit/protocol.js";
import { dayMs } from "./calendar.js";
import type { Client } from "./client.js";
import { fractionsCheck } from "./fractions.js";

/** The reason why the account cannot place orders, if there is one. */
export function accountBlock(account: trading.Account): string | undefined {
  if (account.tradeSuspendedByUser) return "trading is suspended in the account's settings";
  if (account.tradingBlocked) return "Alpaca has blocked trading in this account";
  return ["ACTIVE", "PAPER_ONLY"].includes(account.status) ? undefined : `the account's status is ${account.status}`;
}

function shortSellingCheck(account: trading.Account): Check {
  return account.shortingEnabled
    ? { name: "short selling", result: "good", text: "enabled" }
    : { name: "short selling", result: "warning", text: "disabled for this account. Set `allowShort: false`" };
}

function clockCheck(aheadMs: number): Check {
  const text = `this machine's clock is ${Math.abs(aheadMs)} ms ${aheadMs < 0 ? "behind" : "ahead of"} Alpaca's`;
  if (Math.abs(aheadMs) < 2000) return { name: "clock", result: "good", text };
  return { name: "clock", result: Math.abs(aheadMs) < 60_000 ? "warning" : "missing", text: `${text}. Synchronize it with NTP` };
}

// A feed that the account has not subscribed to is refused for a range that includes the present.
async function dataCheck(client: Client, symbol: string): Promise<Check> {
  const { feed } = client.options;
  const request = { symbol, feed, timeframe: "1Min", start: new Date(Date.now() - dayMs), end: new Date(), limit: 1 };
  try {
    await client.send((sdk) => sdk.marketData.stocks.stockBarSingle(request));
    return { name: "market data", result: "good", text: `the ${feed.toUpperCase()} feed is available` };
  } catch (error) {
    return { name: "market data", result: "warning", text: `${errorText(error)}. The feed iex needs no subscription` };
  }
}

export async function check(client: Client, symbols: string[]): Promise<Check[]> {
  let account: trading.Account;
  try {
    account = await client.query((trading) => trading.account.getAccount());
  } catch (error) {
    return [{ name: "key", result: "missing", text: errorText(error) }];
  }
  const sent = Date.now();
  const clock = await client.query((trading) => trading.clock.legacyClock());
  const aheadMs = Math.round((sent + Date.now()) / 2 - clock.timestamp.getTime());
  const block = accountBlock(account);
  const hours = clock.isOpen ? `open until ${clock.nextClose.toISOString()}` : `closed until ${clock.nextOpen.toISOString()}`;
  const checks: Check[] = [
    { name: "Node.js", result: "good", text: process.versions.node },
    { name: "key", result: "good", text: `belongs to a ${client.options.paper ? "paper" : "live"} account` },
    block
      ? { name: "trading", result: "missing", text: `${block}. See the account on Alpaca's website` }
      : { name: "trading", result: "good", text: "the account may place orders" },
    client.options.fractional ? await fractionsCheck(client, symbols) : shortSellingCheck(account),
    clockCheck(aheadMs),
    { name: "market hours", result: "good", text: `the market is ${hours}` },
  ];
  if (symbols[0]) checks.push(await dataCheck(client, symbols[0]));
  return checks;
}
