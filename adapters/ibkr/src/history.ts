// Historical bars of the regular hours, which IBKR always adjusts for splits. Intraday bars are aligned to UTC, and a daily bar
// opens at midnight UTC of its date.
import { readBar } from "../../kit/bar_values.js";
import { AdapterError, type Bar, type HistoryPage, type HistoryRequest, isoTime } from "../../kit/protocol.js";
import { requiredList } from "./client.js";
import { requiredConid } from "./contracts.js";
import { dayMs, hourMs, minuteMs } from "./durations.js";
import type { Schedules } from "./hours.js";
import { dataDelayMs } from "./quote.js";
import type { Session } from "./session.js";

export interface WireHistory {
  data?: { t: number; o: number; h: number; l: number; c: number; v?: number }[];
  volumeFactor?: number;
  mdAvailability?: string;
  mktDataDelay?: number;
}

export const barDelayMs = 5000;
const firstBar = Date.parse("1990-01-01T00:00:00Z");

/** A response has at most 1,000 bars. `pageMs` is a little less than `period`. */
const intervals: Record<string, { bar: string; lengthMs: number; period: string; pageMs: number }> = {
  "1m": { bar: "1min", lengthMs: minuteMs, period: "8h", pageMs: 7 * hourMs },
  "5m": { bar: "5min", lengthMs: 5 * minuteMs, period: "2d", pageMs: dayMs },
  "15m": { bar: "15min", lengthMs: 15 * minuteMs, period: "1w", pageMs: 6 * dayMs },
  "30m": { bar: "30min", lengthMs: 30 * minuteMs, period: "1w", pageMs: 6 * dayMs },
  "1h": { bar: "1h", lengthMs: hourMs, period: "1m", pageMs: 27 * dayMs },
  "1d": { bar: "1d", lengthMs: dayMs, period: "2y", pageMs: 720 * dayMs },
};

export function intervalOf(name: string) {
  const interval = Object.hasOwn(intervals, name) ? intervals[name] : undefined;
  if (interval) return interval;
  throw new AdapterError("unsupported", `Interactive Brokers has no ${name} bars. Use ${Object.keys(intervals).join(", ")}`);
}

/** Returns the bars that have closed. Delayed data ends with a bar that only seems to have. */
export function toBars(response: WireHistory, symbol: string, lengthMs: number, zone: string): Bar[] {
  const isDelayed = /^[DY]/.test(response.mdAvailability ?? "") || (response.mktDataDelay ?? 0) > 0;
  const closedUntil = Date.now() - (isDelayed && lengthMs < dayMs ? dataDelayMs : barDelayMs);
  const localDate = new Intl.DateTimeFormat("sv-SE", { timeZone: zone }); // its format is that of ISO 8601
  return requiredList(response.data, "bars").flatMap(({ t, o, h, l, c, v = 0 }) => {
    const time = lengthMs === dayMs && t % dayMs !== 0 ? Date.parse(localDate.format(t)) : t - (t % lengthMs);
    const bar = readBar(symbol, time, [o, h, l, c, Math.round(v * (response.volumeFactor ?? 1))]);
    return bar && time + lengthMs <= closedUntil ? [bar] : [];
  });
}

export async function history(session: Session, schedules: Schedules, request: HistoryRequest): Promise<HistoryPage> {
  const { bar, lengthMs, period, pageMs } = intervalOf(request.interval);
  const conid = requiredConid(request.symbol);
  const from = Math.max(Date.parse(request.from), firstBar);
  const end = Math.min(Date.parse(request.to), Date.now());
  if (from >= end) return { bars: [] };
  const to = Math.min(end, from + pageMs);
  // With the direction -1, startTime is the end of the period.
  const startTime = isoTime(Math.min(to + lengthMs, Date.now()))
    .slice(0, 19)
    .replaceAll("-", "")
    .replace("T", "-");
  const query = { conid, bar, period, startTime, direction: -1, outsideRth: "false" };
  const { zone } = await schedules.hours(conid);
  const send = () => session.query<WireHistory>("/iserver/marketdata/history", { query });
  const response = await session.client.pacer.forHistory(send).catch((error) => {
    if (/no data/i.test(error.message)) return { data: [] };
    throw error;
  });
  const bars = toBars(response, request.symbol, lengthMs, zone);
  return {
    bars: bars.filter(({ time }) => from <= Date.parse(time) && Date.parse(time) < to),
    next: to < end ? isoTime(to) : undefined,
  };
}
