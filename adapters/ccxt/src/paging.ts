// Pagination of long lists, with one request per page. The cursor holds the ranges still to fetch, so the adapter is stateless.
// Times are milliseconds, and ranges include both ends.
import { allPages } from "../../kit/pages.js";
import { AdapterError, type Page } from "../../kit/protocol.js";

export const dayMs = 86_400_000;

/** A margin in case the exchange's clock is ahead of the local clock. */
const clockMarginMs = 60_000;

export interface Range {
  /** One of the listing's keys. */
  key: string;
  from: number;
  to: number;
  /** The exchange's own cursor within this range. */
  token?: string;
}

/** The result of one request: its rows, and the parts of its range that it did not cover. */
export interface Slice<Row> {
  rows: Row[];
  rest?: Range[];
}

export interface Listing<Row> {
  /** The lists that need separate requests, such as one for each symbol. There is one list by default. */
  keys?: string[];
  /** The longest range that a request may have. */
  spanMs?: number;
  /** The age of the oldest rows that the exchange keeps. */
  retentionMs?: number;
  fetch(range: Range): Promise<Slice<Row>>;
}

/** Splits a range into its newest `spanMs` and the rest. Splitting from the end ensures that no window begins in the future. */
export function newestWindow(range: Range, spanMs: number): [Range, ...Range[]] {
  const from = range.to - spanMs + 1;
  if (from <= range.from) return [range];
  return [
    { ...range, from },
    { ...range, to: from - 1 },
  ];
}

/** Fetches one page. The whole listing runs from `since` to the time at which its first page was requested. */
export async function listPage<Row>(listing: Listing<Row>, since: number, cursor?: string, now = Date.now()): Promise<Page<Row>> {
  const { keys = [""], spanMs = Infinity, retentionMs = Infinity } = listing;
  const whole = { from: Math.max(since, now - retentionMs), to: now + clockMarginMs };
  const [first, ...others]: Range[] = cursor ? JSON.parse(cursor) : keys.map((key) => ({ key, ...whole }));
  if (!first || first.from > first.to) return { rows: [] };
  const [window, ...older] = newestWindow(first, spanMs);
  const { rows, rest = [] } = await listing.fetch(window);
  const remaining = [...rest, ...older, ...others];
  return { rows, next: remaining.length > 0 ? JSON.stringify(remaining) : undefined };
}

export const listAll = <Row>(listing: Listing<Row>, since: number) => allPages((cursor) => listPage(listing, since, cursor));

/**
 * Paginates an endpoint without a cursor by halving the range after a full response. This works whether the exchange returns the
 * oldest or the newest rows.
 */
export function halvedIfFull<Row>(range: Range, rows: Row[], limit: number): Slice<Row> {
  if (rows.length < limit) return { rows };
  if (range.from === range.to)
    throw new AdapterError("unknown", `the exchange lists at most ${limit} rows, and has that many in one millisecond`);
  return { rows: [], rest: newestWindow(range, Math.ceil((range.to - range.from) / 2)) };
}

/** Paginates an endpoint that has its own cursor, by repeating the range with `token`. */
export const continuedAt = <Row>(range: Range, rows: Row[], token: string | undefined): Slice<Row> => ({
  rows,
  rest: token ? [{ ...range, token }] : [],
});
