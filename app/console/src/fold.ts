// Applies WebSocket frames to the cached rows of a subscribed API path, like a reducer. Pure.
// An update or a snapshot may span several frames. It becomes visible atomically, with its last frame.
import type { Frame } from './wire';

export type CachedRows = {
  rows: ReadonlyMap<string, unknown>;
  draft?: Map<string, unknown>; // the rows of an update that is still arriving
  reached: boolean; // whether a complete snapshot has arrived
  offset?: string;
  at?: string;
  place?: string; // the position from which to resume after a reconnect
  next?: string; // the cursor of the next page, if there is one
};

export const empty_cache: CachedRows = { rows: new Map(), reached: false };

type RowFrame = Extract<Frame, { begin: true } | { reached: boolean }>;

export function apply_frame(cache: CachedRows, frame: RowFrame): CachedRows {
  if ('begin' in frame) return { ...cache, draft: new Map() };
  const draft = cache.draft ?? new Map(cache.rows);
  for (const key of frame.gone ?? []) draft.delete(key);
  for (const [key, row] of frame.rows ?? []) draft.set(key, row);
  if (!frame.reached) return { ...cache, draft };
  return {
    rows: draft,
    reached: true,
    offset: frame.offset,
    at: frame.at,
    place: frame.place,
    ...(frame.next && { next: frame.next }),
  };
}

/** Discards a partial update after a disconnect. The server sends it again. */
export const without_draft = ({ draft: _, ...cache }: CachedRows): CachedRows => cache;

/** Returns the rows in display order: newest first if they have a journal offset, otherwise by key. */
export function in_order<Row>(rows: ReadonlyMap<string, unknown>): Row[] {
  const list = [...rows.values()] as (Row & { offset?: unknown; number?: unknown })[];
  if (list.length < 2) return list;
  if (typeof list[0]?.offset !== 'string') {
    return [...rows.entries()].sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0)).map(([, row]) => row as Row);
  }
  return list.sort((a, b) => compare_integers(b.offset, a.offset) || Number(b.number ?? 0) - Number(a.number ?? 0));
}

/** Compares unsigned integers that are given as strings. The longer string is the larger number. */
function compare_integers(a: unknown, b: unknown): number {
  const x = String(a),
    y = String(b);
  return x.length - y.length || (x < y ? -1 : x > y ? 1 : 0);
}
