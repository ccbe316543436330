// The API's `from` and `to` for a range of time. Pure.
import { at_ms, date_in, ms_of } from './time';

export const just_after = (at: string): string => at_ms(ms_of(at) + 1);

/** The range includes both of its ends. */
export function range_covering(times: string[]): { from: string; to: string } | undefined {
  const sorted = [...times].sort((a, b) => ms_of(a) - ms_of(b));
  const [first, last] = [sorted[0], sorted[sorted.length - 1]];
  return first && last ? { from: at_ms(ms_of(first)), to: just_after(last) } : undefined;
}

export const chart_ranges = ['1D', '1W', '1M', '3M', 'Year to date', '1Y', 'All'] as const;
export type ChartRange = (typeof chart_ranges)[number];

const hour_ms = 3_600_000;
const range_days = { '1D': 1, '1W': 7, '1M': 30, '3M': 91, '1Y': 365 };

/** Every zone is a whole number of quarter hours from UTC, and at most 14 hours ahead. */
function year_start(zone: string, at: string): string {
  const year = date_in(zone, at).slice(0, 4);
  let start = ms_of(`${year}-01-01T00:00:00Z`) - 14 * hour_ms;
  while (date_in(zone, at_ms(start)) < year) start += hour_ms / 4;
  return at_ms(start);
}

/** The start of a range that ends at `end`. A year begins in the account's time zone, as in its statements. */
export function range_start(range: ChartRange, end: string, zone: string): string | undefined {
  if (range === 'All') return undefined;
  return range === 'Year to date' ? year_start(zone, end) : at_ms(ms_of(end) - range_days[range] * 24 * hour_ms);
}
