// Trading days and regular hours in New York.
import { newYorkDate, newYorkTime, utcDate } from "../../kit/new_york.js";
import { type Instrument, isoTime } from "../../kit/protocol.js";
import type { Client } from "./client.js";

export const minuteMs = 60_000;
export const dayMs = 86_400_000;

/** Covers a weekend with a holiday. */
export const closureMsMax = 5 * dayMs;

export interface Session {
  open: number;
  close: number;
}

/** Caches the calendar, because every symbol needs the same days and the request shares its rate limit with orders. */
const lastFetched = new WeakMap<Client, { first: string; last: string; days: Session[] }>();

/** The regular sessions of at least the days from `from` to `to`, with holidays and early closes. */
export async function sessions(client: Client, from: number, to: number): Promise<Session[]> {
  const [first, last] = [newYorkDate(from), newYorkDate(to)];
  const known = lastFetched.get(client);
  if (known && known.first <= first && last <= known.last) return known.days;
  const rows = await client.query((trading) => trading.calendar.legacyCalendar({ start: new Date(first), end: new Date(last) }));
  const days = rows.map((day) => ({
    open: newYorkTime(utcDate(day.date), day.open),
    close: newYorkTime(utcDate(day.date), day.close),
  }));
  lastFetched.set(client, { first, last, days });
  return days;
}

export const isRegular = (days: Session[], time: number): boolean => days.some(({ open, close }) => open <= time && time < close);

type MarketHours = Pick<Instrument, "market_open" | "next_change" | "last_open" | "last_close">;

export async function marketHours(client: Client): Promise<MarketHours> {
  const clock = await client.query((trading) => trading.clock.legacyClock());
  const hours = { market_open: clock.isOpen, next_change: (clock.isOpen ? clock.nextClose : clock.nextOpen).toISOString() };
  const now = clock.timestamp.getTime();
  const days = await sessions(client, now - closureMsMax, now);
  const current = days.find((day) => isRegular([day], now));
  const previous = days.findLast((day) => day.close <= now);
  // The calendar does not know of an unscheduled closure.
  if (clock.isOpen !== (current !== undefined)) return hours;
  return { ...hours, last_open: current && isoTime(current.open), last_close: previous && isoTime(previous.close) };
}
