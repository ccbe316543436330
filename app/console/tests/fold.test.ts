// Tests of folding stream frames into rows: partial updates, disconnects and new snapshots.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { without_draft, apply_frame, in_order, empty_cache, type CachedRows } from '../src/fold';

const piece = (rows: [string, unknown][], reached = true, gone: string[] = []) =>
  ({ id: 1, rows, gone, offset: '5', at: '2024-01-02T00:00:00Z', place: 'e.5', reached }) as const;
const keys = (held: CachedRows): string => [...held.rows.keys()].join(' ');

test('A snapshot in several frames is shown only when it is complete', () => {
  let held = apply_frame(empty_cache, { id: 1, begin: true });
  held = apply_frame(held, piece([['a', 1]], false));
  assert.deepEqual([keys(held), held.reached], ['', false]);
  held = apply_frame(held, piece([['b', 2]]));
  assert.deepEqual([keys(held), held.reached, held.place], ['a b', true, 'e.5']);
});

test('A new snapshot replaces the old one atomically', () => {
  let held = apply_frame(empty_cache, piece([['old', 1]]));
  held = apply_frame(held, { id: 1, begin: true });
  held = apply_frame(held, piece([['new', 1]], false));
  assert.equal(keys(held), 'old');
  assert.equal(keys(apply_frame(held, piece([]))), 'new');
});

test('A disconnect discards a partial update', () => {
  const whole = apply_frame(
    empty_cache,
    piece([
      ['a', 1],
      ['b', 2],
    ]),
  );
  const half = without_draft(apply_frame(whole, piece([['c', 3]], false, ['a'])));
  assert.equal(keys(half), 'a b');
  assert.equal(keys(apply_frame(half, piece([['d', 4]], true, ['b']))), 'a d');
});

test('Rows are sorted by descending numeric offset, or by key if they have no offset', () => {
  const rows = new Map<string, unknown>([
    ['a', { offset: '9', number: 0 }],
    ['b', { offset: '10', number: 0 }],
    ['c', { offset: '10', number: 1 }],
  ]);
  assert.deepEqual(in_order(rows), [
    { offset: '10', number: 1 },
    { offset: '10', number: 0 },
    { offset: '9', number: 0 },
  ]);
  assert.deepEqual(
    in_order(
      new Map([
        ['z', { name: 1 }],
        ['a', { name: 2 }],
      ]),
    ),
    [{ name: 2 }, { name: 1 }],
  );
});
