// Historical bars. Intraday bars are aligned to UTC, and a daily or weekly bar opens at midnight UTC of its date.
import type { marketData } from "@alpacahq/alpaca-trade-api";
import { readBar } from "../../kit/bar_values.js";
import { add, plain } from "../../kit/decimal.js";
import { allPages } from "../../kit/pages.js";
import { AdapterError, type Bar, type HistoryPage, type HistoryRequest, isoTime } from "../../kit/protocol.js";
import { newYorkDate } from "../../kit/new_york.js";
import { dayMs, isRegular, minuteMs, sessions } from "./calendar.js";
import type { Client } from "./client.js";

const firstBar = Date.parse("2016-01-01T00:00:00Z");
const barsPerRequest = 10_000;
/** A page has at most `barsPerRequest` bars, which Alpaca may spread over several responses. */
const requestsPerPageMax = 100;
/** Alpaca completes a bar a few seconds after its end. */
export const barDelayMs = 5000;

export const greatestDivisor = (a: number, b: number): number => (b === 0 ? a : greatestDivisor(b, a % b));

export function intervalMs(interval: string): number {
  if (interval === "1d") return dayMs;
  if (interval === "1w") return 7 * dayMs;
  const [, count, unit] = /^(\d+)([mh])$/.exec(interval) ?? [];
  const length = Number(count) * (unit === "h" ? 60 : 1) * minuteMs;
  if (length < dayMs && dayMs % length === 0) return length;
  throw new AdapterError(
    "unsupported",
    `Alpaca has no ${interval} bars. Use 1d, 1w, or minutes or hours that divide a day, such as 5m`,
  );
}

function combine(symbol: string, parts: marketData.StockBar[], openOf: (time: number) => number): Bar[] {
  const bars = new Map<number, Bar>();
  for (const part of parts) {
    const next = readBar(symbol, part.t.getTime(), [part.o, part.h, part.l, part.c, part.v]);
    if (!next) continue;
    const time = openOf(part.t.getTime());
    const bar = bars.get(time);
    next.time = isoTime(time);
    if (bar) {
      next.open = bar.open;
      next.high = plain(Math.max(Number(bar.high), part.h));
      next.low = plain(Math.min(Number(bar.low), part.l));
      next.volume = add(bar.volume, next.volume);
    }
    bars.set(time, next);
  }
  return [...bars.values()];
}

export async function history(client: Client, request: HistoryRequest): Promise<HistoryPage> {
  const { feed, extendedHours, dataDelayMs } = client.options;
  const adjustment = request.adjusted ? "split" : client.options.adjustment;
  const length = intervalMs(request.interval);
  const intraday = length < dayMs;
  // Alpaca's hourly bar of 9:00 includes pre-market trades, so intraday bars are built from parts that do not span 9:30.
  const partMs = greatestDivisor(length, 30 * minuteMs);
  const timeframe = intraday ? `${partMs / minuteMs}Min` : length === dayMs ? "1Day" : "1Week";
  const grid = Math.min(length, dayMs);
  const available = Date.now() - Math.max(dataDelayMs, barDelayMs);
  const from = Math.ceil(Math.max(Date.parse(request.from), firstBar) / grid) * grid;
  const end = Math.min(Math.ceil(Date.parse(request.to) / grid), Math.floor((available - length) / grid) + 1) * grid;
  if (from >= end) return { bars: [] };
  const pageDays = intraday ? Math.min(Math.floor((barsPerRequest * partMs) / dayMs), 60) : barsPerRequest;
  const to = Math.min(end, from + pageDays * dayMs);

  const range = { start: new Date(from), end: new Date(Math.min(to - grid + length, available) - 1) };
  const query = { symbol: request.symbol, timeframe, ...range, feed, adjustment, limit: barsPerRequest };
  let parts = await allPages(async (pageToken) => {
    const page = await client.send((sdk) => sdk.marketData.stocks.stockBarSingle({ ...query, pageToken }));
    return { rows: page.bars, next: page.nextPageToken ?? undefined };
  }, requestsPerPageMax);
  if (intraday && !extendedHours && parts.length > 0) {
    const days = await sessions(client, from, to);
    parts = parts.filter((part) => isRegular(days, part.t.getTime()));
  }
  const openOf = (time: number) => (intraday ? time - (time % length) : Date.parse(newYorkDate(time)));
  const bars = combine(request.symbol, parts, openOf).filter((bar) => from <= Date.parse(bar.time) && Date.parse(bar.time) < to);
  return { bars, next: to < end ? isoTime(to) : undefined };
}
