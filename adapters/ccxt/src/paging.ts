// Complete lists from endpoints that limit the time span and the rows of a request. Times are milliseconds, and ranges include
// both ends.
import { AdapterError } from "../../kit/protocol.js";

export const dayMs = 86_400_000;

/** Covers an exchange's clock that is ahead of ours. */
const clockMarginMs = 60_000;
const pagesMax = 1000;

type FetchRange<Row> = (from: number, to: number) => Promise<Row[]>;

const tooLong = () => new AdapterError("unknown", `a list of the exchange has more than ${pagesMax} pages`);

/** Lists everything from `since` until now, in windows of at most `spanMs`. */
export async function listWindows<Row>(since: number, spanMs: number, fetch: FetchRange<Row>): Promise<Row[]> {
  const end = Date.now() + clockMarginMs;
  if (end - since > pagesMax * spanMs) throw tooLong();
  const pages: Row[][] = [];
  // Only the first window is short, so none begins in the future.
  for (let to = end; to >= since; to -= spanMs) pages.unshift(await fetch(Math.max(since, to - spanMs + 1), to));
  return pages.flat();
}

/** Halves a range whose page is full. This works whether the exchange keeps the oldest or the newest rows. */
export function halving<Row>(limit: number, fetch: FetchRange<Row>): FetchRange<Row> {
  let pages = 0;
  const list: FetchRange<Row> = async (from, to) => {
    const rows = await fetch(from, to);
    if (rows.length < limit) return rows;
    if (from === to || ++pages > pagesMax) throw tooLong();
    const middle = Math.floor((from + to) / 2);
    return (await list(from, middle)).concat(await list(middle + 1, to));
  };
  return list;
}

/** Follows a cursor until `next` returns nothing. */
export async function listPages<Row, Cursor>(
  fetch: (cursor: Cursor | undefined) => Promise<Row[]>,
  next: (page: Row[], cursor: Cursor | undefined) => Cursor | undefined,
): Promise<Row[]> {
  const pages: Row[][] = [];
  let cursor: Cursor | undefined;
  do {
    if (pages.length === pagesMax) throw tooLong();
    const page = await fetch(cursor);
    pages.push(page);
    cursor = next(page, cursor);
  } while (cursor !== undefined);
  return pages.flat();
}
