// The report periods that the page offers. Pure.
import { month_names, utc_day } from './time';

export const is_period = (text: string): boolean =>
  /^(all|\d{4}(-(0[1-9]|1[0-2])|-Q[1-4])?|\d{4}-\d\d-\d\d\.\.\d{4}-\d\d-\d\d)$/.test(text);

/** The first month of a month, quarter or year, and the month after its last. Months are counted from the year 0. */
function month_span(period: string): [number, number] {
  const [year, part] = period.split('-');
  const length = !part ? 12 : part.startsWith('Q') ? 3 : 1;
  const first = Number(year) * 12 + (Number(part?.replace('Q', '') ?? 1) - 1) * length;
  return [first, first + length];
}

const months_between = (first: number, end: number): string[] =>
  Array.from({ length: Math.max(0, end - first) }, (_, index) => first + index).map(
    (month) => `${Math.floor(month / 12)}-${String((month % 12) + 1).padStart(2, '0')}`,
  );

export const is_closable = (text: string): boolean => is_period(text) && /^\d{4}(-..)?$/.test(text);

/** The oldest open month, and the quarter and year that could be closed instead. The last closing's length comes first. */
export function next_periods(first_month: string, last_closed?: string): string[] {
  const [first] = month_span(first_month);
  const [last_start, start] = last_closed ? month_span(last_closed) : [first - 1, first];
  const is_as_long = (period: string): number => Number(month_span(period)[1] - month_span(period)[0] === start - last_start);
  return Object.values(periods_covering(months_between(start, start + 1)))
    .flat()
    .filter((period) => !last_closed || month_span(period)[0] === start)
    .sort((a, b) => is_as_long(b) - is_as_long(a));
}

/** The months that can never be sealed if `period` is the account's first closing. */
export const skipped_months = (first_month: string, period: string): string[] =>
  is_closable(period) ? months_between(month_span(first_month)[0], month_span(period)[0]) : [];

/** The months, newest first, then their quarters and their years. */
export function periods_covering(months: string[]): { Months: string[]; Quarters: string[]; Years: string[] } {
  const newest_first = (periods: string[]): string[] => [...new Set(periods)].sort().reverse();
  return {
    Months: newest_first(months),
    Quarters: newest_first(months.map((month) => `${month.slice(0, 4)}-Q${Math.ceil(Number(month.slice(5)) / 3)}`)),
    Years: newest_first(months.map((month) => month.slice(0, 4))),
  };
}

/** "Mar 2026", "Q1 2026", "2026", "5 Mar 2026 to 20 Apr 2026" or "All time". */
export function period_title(period: string): string {
  if (period === 'all') return 'All time';
  if (!is_period(period)) return period;
  if (period.includes('..')) return period.split('..').map(utc_day).join(' to ');
  const [year, part] = period.split('-');
  return part ? `${month_names[Number(part) - 1] ?? part} ${year}` : period;
}
