// Tests of folding stream frames into rows: partial updates, disconnects and new snapshots.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cut, fold, in_order, nothing, type Held } from '../src/fold';

const piece = (rows: [string, unknown][], reached = true, gone: string[] = []) =>
  ({ id: 1, rows, gone, offset: '5', at: '2024-01-02T00:00:00Z', place: 'e.5', reached }) as const;
const keys = (held: Held): string => [...held.rows.keys()].join(' ');

test('A snapshot in several frames is shown only when it is complete', () => {
  let held = fold(nothing, { id: 1, begin: true });
  held = fold(held, piece([['a', 1]], false));
  assert.deepEqual([keys(held), held.reached], ['', false]);
  held = fold(held, piece([['b', 2]]));
  assert.deepEqual([keys(held), held.reached, held.place], ['a b', true, 'e.5']);
});

test('A new snapshot replaces the old one atomically', () => {
  let held = fold(nothing, piece([['old', 1]]));
  held = fold(held, { id: 1, begin: true });
  held = fold(held, piece([['new', 1]], false));
  assert.equal(keys(held), 'old');
  assert.equal(keys(fold(held, piece([]))), 'new');
});

test('A disconnect discards a partial update', () => {
  const whole = fold(
    nothing,
    piece([
      ['a', 1],
      ['b', 2],
    ]),
  );
  const half = cut(fold(whole, piece([['c', 3]], false, ['a'])));
  assert.equal(keys(half), 'a b');
  assert.equal(keys(fold(half, piece([['d', 4]], true, ['b']))), 'a d');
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
