// Formats a journal message as one line of text. Pure.
import { at_ns, moment } from './time';

export const field_title = (name: string): string => name.replace(/_$/, '').replace(/_/g, ' ');
export const is_nanoseconds = (text: string): boolean => /^1\d{18}$/.test(text);

const internal = /^(message|schema_version|key|at)$|(^|_)(digest|fingerprint|hash)$/;
const meaningful_at_zero = ['position', 'target', 'direction'];

function field_text(name: string, value: unknown): string | undefined {
  if (internal.test(name) || typeof value === 'object' || value === '') return undefined;
  if (typeof value === 'boolean') return `${field_title(name)}: ${value ? 'yes' : 'no'}`;
  const text = String(value);
  if (text === '0' && !meaningful_at_zero.includes(name)) return undefined;
  return `${field_title(name)} ${is_nanoseconds(text) ? moment(at_ns(text)) : text}`;
}

/** The plain fields, without unset ones and those that only the server needs. The page of a journal entry shows them all. */
export function fields_summary(body: unknown): string {
  if (body === null || typeof body !== 'object') return String(body);
  return Object.entries(body)
    .flatMap(([name, value]) => field_text(name, value) ?? [])
    .join(', ');
}
