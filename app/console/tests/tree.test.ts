// The lines of the supervision tree.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SupervisionRow } from '../src/api';
import { tree_lines, type TreeLine } from '../src/tree';

const levels = ['cluster', 'node', 'account', 'supervisor', 'actor'];

function row(id: string, state = 'running'): SupervisionRow {
  const path = id.split('/');
  return { id, name: path.pop(), parent: path.join('/'), level: levels[path.length], state } as SupervisionRow;
}

const supervisor = 'c/a/demo/s';
const crowd = (stopped?: number): SupervisionRow[] => [
  ...['c', 'c/a', 'c/b', 'c/a/demo', supervisor].map((id) => row(id)),
  ...Array.from({ length: 20 }, (_, n) => row(`${supervisor}/${n}`, n === stopped ? 'stopped' : 'running')),
];
const names = (lines: TreeLine[]): string => lines.map((line) => line.row.name).join(' ');

test('Children follow their parent, and a large branch starts collapsed', () => {
  const lines = tree_lines(crowd(), new Map());
  assert.equal(names(lines), 'c a demo s b');
  assert.deepEqual([lines[3]?.guides, lines[3]?.children, lines[3]?.expanded], [[true, false, false], 20, false]);
});

test('A stopped actor opens its branch and comes first', () => {
  assert.match(names(tree_lines(crowd(17), new Map())), /^c a demo s 17 0 1 /);
});

test('The user can expand or collapse any branch', () => {
  assert.equal(tree_lines(crowd(), new Map([[supervisor, true]])).length, 25);
  assert.equal(names(tree_lines(crowd(17), new Map([['c/a', false]]))), 'c a b');
});

test('A filter keeps the matching rows and their ancestors', () => {
  assert.equal(names(tree_lines(crowd(), new Map(), ({ name }) => name === '7')), 'c a demo s 7');
  assert.equal(tree_lines(crowd(), new Map(), () => false).length, 0);
});
