// Times for display, in the browser's time zone unless the user has chosen UTC. The API, files and the command line use UTC.
const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

export const shows_utc = typeof document !== 'undefined' && localStorage.getItem('zone') === 'UTC';

/** How far the displayed clock is ahead of UTC at that instant. */
export const zone_offset_ms = (ms: number): number => (shows_utc ? 0 : -Math.round(new Date(ms).getTimezoneOffset() * 60) * 1000);

/** "UTC", "UTC+2", "UTC−3:30" */
export function zone_name(at?: string): string {
  const minutes = Math.round(zone_offset_ms(at === undefined ? Date.now() : ms_of(at)) / 60_000);
  const [hours, rest] = [Math.floor(Math.abs(minutes) / 60), Math.abs(minutes) % 60];
  return minutes ? `UTC${minutes < 0 ? '−' : '+'}${hours}${rest ? `:${String(rest).padStart(2, '0')}` : ''}` : 'UTC';
}

/** The displayed time in the form of a datetime-local input: "2024-01-03T16:53:00". */
export function to_input(at: string): string {
  const ms = ms_of(at);
  return Number.isNaN(ms) ? at : new Date(ms + zone_offset_ms(ms)).toISOString().slice(0, 19);
}

/** The UTC time of a displayed one, which may be a date alone or lack the seconds. Undefined if it is not a time. */
export function from_input(local: string): string | undefined {
  const ms = Date.parse(`${local.length === 10 ? `${local}T00:00` : local}${shows_utc ? 'Z' : ''}`);
  return Number.isNaN(ms) ? undefined : at_ms(ms);
}

export const clock = (at: string, seconds = true): string => to_input(at).slice(11, seconds ? 19 : 16);

/** For a calendar date, such as an ex-dividend date, which must not move with the reader's zone. */
export function utc_day(at: string): string {
  const [year = '', month = '', date = ''] = at.slice(0, 10).split('-');
  return `${Number(date)} ${months[Number(month) - 1] ?? month} ${year}`;
}

export const day = (at: string): string => utc_day(to_input(at));

/** "3 Jan 2024, 15:53:00" */
export const moment = (at: string): string => `${day(at)}, ${clock(at)}`;

/** "4 s", "12 min", "3 h", "5 days" */
export function span(ms: number): string {
  const seconds = Math.max(0, Math.round(ms / 1000));
  if (seconds < 60) return `${seconds} s`;
  if (seconds < 3600) return `${Math.floor(seconds / 60)} min`;
  if (seconds < 48 * 3600) return `${Math.floor(seconds / 3600)} h`;
  return `${Math.floor(seconds / 86400)} days`;
}

/** For places on a screen only, never for money. */
export const ms_of = (at: string): number => Date.parse(at.replace(/(\.\d{3})\d+/, '$1'));
export const at_ms = (ms: number): string => new Date(ms).toISOString().replace('.000Z', 'Z');
/** Nanoseconds since 1970, as text, as a moment. */
export const at_ns = (ns: string): string => at_ms(Number(ns.slice(0, -6)));
