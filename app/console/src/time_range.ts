// The API's `from` and `to` for a range that includes both of its ends. Pure.
import { at_ms, ms_of } from './time';

export const just_after = (at: string): string => at_ms(ms_of(at) + 1);

export function range_covering(times: string[]): { from: string; to: string } | undefined {
  const sorted = [...times].sort((a, b) => ms_of(a) - ms_of(b));
  const [first, last] = [sorted[0], sorted[sorted.length - 1]];
  return first && last ? { from: at_ms(ms_of(first)), to: just_after(last) } : undefined;
}
