// Times for display, in the browser's time zone unless the user has chosen UTC. The API, files and the command line use UTC.
export const month_names = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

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

/** "3 Jan 2024" for a date, or for the UTC day of a time. */
export function utc_day(at: string): string {
  const [year = '', month = '', date = ''] = at.slice(0, 10).split('-');
  return `${Number(date)} ${month_names[Number(month) - 1] ?? month} ${year}`;
}

export const day = (at: string): string => utc_day(to_input(at));

/** "3 Jan" in the present year, and "3 Jan 2024" in any other. */
export function short_day(at: string, now = at_ms(Date.now())): string {
  return to_input(at).slice(0, 4) === to_input(now).slice(0, 4) ? day(at).slice(0, -5) : day(at);
}

let zone_format: { zone: string; format: Intl.DateTimeFormat } | undefined; // creating one is slow

/** "2024-01-03" in an IANA time zone. It is the UTC date if the browser does not know the zone. */
export function date_in(zone: string, at: string): string {
  try {
    const fields = { year: 'numeric', month: '2-digit', day: '2-digit' } as const;
    if (zone_format?.zone !== zone) zone_format = { zone, format: new Intl.DateTimeFormat('en', { timeZone: zone, ...fields }) };
    const parts = zone_format.format.formatToParts(ms_of(at));
    return Object.keys(fields)
      .map((field) => parts.find(({ type }) => type === field)?.value)
      .join('-');
  } catch {
    return at.slice(0, 10);
  }
}

export const day_in = (zone: string, at: string): string => utc_day(date_in(zone, at));

/** Replaces each UTC time in a text: with the date if a day of `zone` begins then, and otherwise with the displayed time. */
export const with_dates = (zone: string, text: string): string =>
  text.replace(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, (at) => {
    if (Number.isNaN(ms_of(at))) return at;
    return date_in(zone, at) === date_in(zone, at_ms(ms_of(at) - 1)) ? `${moment(at)} ${zone_name(at)}` : date_in(zone, at);
  });

/** "3 Jan 2024, 15:53:00" */
export const moment = (at: string): string => `${day(at)}, ${clock(at)}`;

/** "4 s", "12 min", "3 h", "5 days" */
export function format_duration(ms: number): string {
  const seconds = Math.max(0, Math.round(ms / 1000));
  if (seconds < 60) return `${seconds} s`;
  if (seconds < 3600) return `${Math.floor(seconds / 60)} min`;
  if (seconds < 48 * 3600) return `${Math.floor(seconds / 3600)} h`;
  return `${Math.floor(seconds / 86400)} days`;
}

/** Converts an ISO time to epoch milliseconds. It drops finer digits, so use it only for display, never for accounting. */
export const ms_of = (at: string): number => Date.parse(at.replace(/(\.\d{3})\d+/, '$1'));
export const at_ms = (ms: number): string => new Date(ms).toISOString().replace('.000Z', 'Z');
/** Converts a string of epoch nanoseconds to an ISO time. */
export const at_ns = (ns: string): string => at_ms(Number(ns.slice(0, -6)));
