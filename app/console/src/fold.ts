// Folds the stream's frames into the current rows of a watched API path. Pure.
// An update or a snapshot may span several frames. It becomes visible atomically, with its last frame.
import type { Frame } from './wire';

export type Held = {
  rows: ReadonlyMap<string, unknown>;
  draft?: Map<string, unknown>; // the rows of an update that is still arriving
  reached: boolean; // whether a complete snapshot has arrived
  offset?: string;
  at?: string;
  place?: string; // the position from which to resume after a reconnect
  next?: string; // the cursor of the next page, if there is one
};

export const nothing: Held = { rows: new Map(), reached: false };

type Piece = Extract<Frame, { begin: true } | { reached: boolean }>;

export function fold(held: Held, piece: Piece): Held {
  if ('begin' in piece) return { ...held, draft: new Map() };
  const draft = held.draft ?? new Map(held.rows);
  for (const key of piece.gone ?? []) draft.delete(key);
  for (const [key, row] of piece.rows ?? []) draft.set(key, row);
  if (!piece.reached) return { ...held, draft };
  return {
    rows: draft,
    reached: true,
    offset: piece.offset,
    at: piece.at,
    place: piece.place,
    ...(piece.next && { next: piece.next }),
  };
}

/** Discards a partial update after a disconnect. The server sends it again. */
export const cut = ({ draft: _, ...held }: Held): Held => held;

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
