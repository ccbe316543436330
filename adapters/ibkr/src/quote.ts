// The current price of a contract. Without a subscription, IBKR's quotes are 15 to 20 minutes old.
import { setTimeout as sleep } from "node:timers/promises";
import { plain, sign } from "../../kit/decimal.js";
import { AdapterError, isoTime, type Quote } from "../../kit/protocol.js";
import { requiredList } from "./client.js";
import { minuteMs } from "./durations.js";
import type { MarketHours } from "./hours.js";
import type { Session } from "./session.js";

export const dataDelayMs = 20 * minuteMs;

const field = { last: "31", bid: "84", ask: "86", availability: "6509" } as const;
const readsMax = 5;
const readPauseMs = 300;

export type Snapshot = { conid: number; _updated?: number } & Partial<Record<(typeof field)[keyof typeof field], string>>;

/** R is real-time, and Z is the last real-time price before the close. */
export const isDelayed = (snapshot?: Snapshot): boolean => !/^[RZ]/.test(snapshot?.[field.availability] ?? "");
const isUnavailable = (snapshot: Snapshot): boolean => /^[NO]/.test(snapshot[field.availability] ?? "");

/** The first request for a contract only starts its subscription. */
export async function snapshots(session: Session, conids: number[]): Promise<Snapshot[]> {
  const query = { conids: conids.join(","), fields: Object.values(field).join(",") };
  const isFilled = (row: Snapshot) => (row[field.last] && row[field.availability]) || isUnavailable(row);
  for (let read = 1; ; read++) {
    const rows = requiredList(await session.query<Snapshot[]>("/iserver/marketdata/snapshot", { query }), "quotes");
    if (read === readsMax || (rows.length > 0 && rows.every(isFilled))) return rows;
    await sleep(readPauseMs * session.client.options.pauseFactor);
  }
}

/** A price starts with C if it is the previous close, and with H during a halt. */
function priceOf(text: string | undefined): string | undefined {
  const [, digits] = /^[CH]?(\d+(?:\.\d+)?)$/.exec(text?.replaceAll(",", "") ?? "") ?? [];
  return digits && sign(digits) > 0 ? plain(digits) : undefined;
}

export function toQuote(snapshot: Snapshot | undefined, symbol: string, { isOpen, lastClose }: MarketHours): Quote {
  if (snapshot && isUnavailable(snapshot))
    throw new AdapterError("rejected", `IBKR has no quotes of ${symbol} for you. Check your market data settings at IBKR`);
  const price = priceOf(snapshot?.[field.last]);
  if (!snapshot || !price) throw new AdapterError("unavailable", `IBKR has no price of ${symbol} yet`);
  const delayed = isDelayed(snapshot);
  const updated = Math.min(snapshot._updated ?? Date.now(), Date.now()) - (delayed ? dataDelayMs : 0);
  const isClose = /^[ZY]/.test(snapshot[field.availability] ?? "") || snapshot[field.last]?.startsWith("C");
  if (!isClose)
    return { price, time: isoTime(updated), bid: priceOf(snapshot[field.bid]), ask: priceOf(snapshot[field.ask]), delayed };
  if (isOpen && !lastClose) throw new AdapterError("unavailable", `IBKR has only an earlier close of ${symbol}`);
  return { price, time: isoTime(lastClose ?? updated), delayed };
}
