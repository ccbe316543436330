// The report periods that the page offers. Pure.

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
