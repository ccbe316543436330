// Trading days and regular hours in New York. A date is a string such as "2026-01-05".
import type { Client } from "./client.js";

export const minuteMs = 60_000;
export const dayMs = 86_400_000;

export interface Session {
  open: number;
  close: number;
}

const offsetFormat = new Intl.DateTimeFormat("en-US", { timeZone: "America/New_York", timeZoneName: "shortOffset" });
const offsetMs = (time: number): number => Number(/GMT(-\d+)/.exec(offsetFormat.format(time))?.[1]) * 60 * minuteMs;

export const utcDate = (time: number | Date): string => new Date(time).toISOString().slice(0, 10);
export const newYorkDate = (time: number): string => utcDate(time + offsetMs(time));

export function newYorkTime(date: string, clock = "00:00"): number {
  const wall = Date.parse(`${date}T${clock}:00Z`);
  return wall - offsetMs(wall - offsetMs(wall));
}

/** The regular sessions of the days from `from` to `to`, with holidays and early closes. */
export async function sessions(client: Client, from: number, to: number): Promise<Session[]> {
  const range = { start: new Date(newYorkDate(from)), end: new Date(newYorkDate(to)) };
  const days = await client.query((trading) => trading.calendar.legacyCalendar(range));
  return days.map((day) => ({
    open: newYorkTime(utcDate(day.date), day.open),
    close: newYorkTime(utcDate(day.date), day.close),
  }));
}

export const isRegular = (days: Session[], time: number): boolean => days.some(({ open, close }) => open <= time && time < close);
