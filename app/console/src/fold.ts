// What a watched path holds, folded from the stream's frames. Pure.
// A change may come in pieces: nobody sees a part of one, and a new snapshot replaces the old one at once.
import type { Frame } from './wire';

export type Held = {
  rows: ReadonlyMap<string, unknown>;
  draft?: Map<string, unknown>; // the change on its way
  reached: boolean; // rows are whole: something was said to the end
  offset?: string;
  at?: string;
  place?: string; // where to go on after a cut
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

/** After a cut a half-told change is told again. */
export const cut = ({ draft: _, ...held }: Held): Held => held;

/** Rows in the order to show: newest first where they have a place in the journal, else by their key. */
export function in_order<Row>(rows: ReadonlyMap<string, unknown>): Row[] {
  const list = [...rows.values()] as (Row & { offset?: unknown; number?: unknown })[];
  if (list.length < 2) return list;
  if (typeof list[0]?.offset !== 'string') {
    return [...rows.entries()].sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0)).map(([, row]) => row as Row);
  }
  return list.sort((a, b) => by_size(b.offset, a.offset) || Number(b.number ?? 0) - Number(a.number ?? 0));
}

/** Whole numbers as text, without a sign: the longer one is the larger one. */
function by_size(a: unknown, b: unknown): number {
  const x = String(a),
    y = String(b);
  return x.length - y.length || (x < y ? -1 : x > y ? 1 : 0);
}
