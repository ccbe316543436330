// Functions that collect all pages of a paginated list.
import { type Adapter, AdapterError, type FillQuery, type ListQuery, type Page } from "./protocol.js";

/** Follows a cursor to the last page. A list that does not end is an error, and never a partial result. */
export async function allPages<Row>(fetch: (cursor?: string) => Promise<Page<Row>>, pagesMax = 10_000): Promise<Row[]> {
  const pages: Row[][] = [];
  const cursors = new Set<string>();
  for (let cursor: string | undefined; pages.length < pagesMax; ) {
    const { rows, next } = await fetch(cursor);
    pages.push(rows);
    if (!next) return pages.flat();
    if (cursors.has(next)) break;
    cursors.add(next);
    cursor = next;
  }
  throw new AdapterError("unknown", `a list from the broker does not end: it repeats, or exceeds ${pagesMax} pages`);
}

export const allFills = (adapter: Adapter, query: FillQuery) => allPages((cursor) => adapter.fills({ ...query, cursor }));
export const allFacts = (adapter: Adapter, query: ListQuery) => allPages((cursor) => adapter.facts({ ...query, cursor }));
