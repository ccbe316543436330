// The report periods that the page offers. Pure.
import { month_names, utc_day } from './time';

export const is_period = (text: string): boolean =>
  /^(all|\d{4}(-(0[1-9]|1[0-2])|-Q[1-4])?|\d{4}-\d\d-\d\d\.\.\d{4}-\d\d-\d\d)$/.test(text);

/** The month of an instant and the twelve before it, then its year and the one before, then "all". */
export function recent_periods(at: string): string[] {
  const year = Number(at.slice(0, 4));
  const month = year * 12 + Number(at.slice(5, 7)) - 1;
  const months = Array.from({ length: 13 }, (_, back) => month - back).map(
    (one) => `${Math.floor(one / 12)}-${String((one % 12) + 1).padStart(2, '0')}`,
  );
  return [...months, String(year), String(year - 1), 'all'];
}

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
