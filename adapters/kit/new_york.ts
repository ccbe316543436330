// Conversions between times and New York's calendar. A date is a string such as "2026-01-05".

const hourMs = 3_600_000;
const offsetFormat = new Intl.DateTimeFormat("en-US", { timeZone: "America/New_York", timeZoneName: "shortOffset" });
const offsetMs = (time: number): number => Number(/GMT(-\d+)/.exec(offsetFormat.format(time))?.[1]) * hourMs;

export const utcDate = (time: number | Date): string => new Date(time).toISOString().slice(0, 10);
export const newYorkDate = (time: number): string => utcDate(time + offsetMs(time));

/** `clock` is such as "09:30" or "09:30:15". */
export function newYorkTime(date: string, clock = "00:00"): number {
  const wall = Date.parse(`${date}T${clock}Z`);
  return wall - offsetMs(wall - offsetMs(wall));
}
