// Ticks of a time axis, at round times of the displayed zone. Pure.
import { at_ms, clock, day, to_input, ms_of, from_input, short_day } from './time';

const minute = 60_000;
const day_ms = 1440 * minute;
const steps = [1, 2, 5, 10, 15, 30, 60, 120, 180, 360, 720, 1440, 2880, 7 * 1440, 14 * 1440].map((minutes) => minutes * minute);

/** At most about `count` ticks from `from` to `to`, in ms. */
export function time_ticks(from: number, to: number, count: number): number[] {
  // The arithmetic is done on the displayed clock, as if it were UTC.
  const [first, last] = [from, to].map((ms) => ms_of(`${to_input(at_ms(ms))}Z`)) as [number, number];
  const step = steps.find((each) => (last - first) / each <= count);
  const ticks: number[] = [];
  if (step) {
    for (let tick = Math.ceil(first / step) * step; tick <= last; tick += step) ticks.push(tick);
  } else {
    const needed = (last - first) / (30 * day_ms) / count;
    const months = [1, 2, 3, 6].find((each) => each >= needed) ?? 12 * Math.ceil(needed / 12);
    const year = new Date(first).getUTCFullYear();
    for (let month = 0; Date.UTC(year, month) <= last; month += months) ticks.push(Date.UTC(year, month));
  }
  const instants = ticks.map((tick) => ms_of(from_input(at_ms(tick).slice(0, 19)) ?? ''));
  return [...new Set(instants)].filter((ms) => ms >= from && ms <= to);
}

/**
 * Formats a tick as "14:30", as "3 Jan" at midnight or on a long axis, and as "Jan 2024" if the axis (`length` ms) exceeds 300
 * days.
 */
export function tick_label(ms: number, length: number): string {
  const at = at_ms(ms);
  if (length > 300 * day_ms) return day(at).replace(/^\d+ /, '');
  return length > 10 * day_ms || clock(at, false) === '00:00' ? short_day(at) : clock(at, false);
}
