// Describes reconciliation breaks (differences between the books and the broker's records) in sentences. Pure.
import type { Overview } from './api';
import { money, sign } from './decimal';

type Books = Pick<Overview, 'open_drifts' | 'cash_missing' | 'suspense' | 'currency'>;

export const no_differences = 'No differences from the broker’s records';

/** Returns one line per kind of difference. `suspense` includes `cash_missing`, so it is omitted if they are equal. */
export function differences_of({ open_drifts, cash_missing, suspense, currency }: Books, places: number): string[] {
  const lines = open_drifts > 0 ? [`Unresolved differences from the broker’s records: ${open_drifts}`] : [];
  if (sign(cash_missing) > 0) lines.push(`${money(cash_missing, places)} ${currency} is missing at the broker`);
  if (sign(suspense) > 0 && suspense !== cash_missing)
    lines.push(`${money(suspense, places)} ${currency} is held back until a difference in the broker’s cash is explained`);
  return lines;
}
