import assert from 'node:assert/strict';
import { test } from 'node:test';
import { progress_check } from '../src/history_progress';

function first_stall(step_seconds: number, has_bars: boolean): number | undefined {
  const count_page = progress_check('5m');
  const at = (page: number): string => new Date(page * step_seconds * 1000).toISOString();
  return Array.from({ length: 600 }, (_, index) => index + 1).find((page) => count_page(at(page - 1), at(page), has_bars));
}

test('A download ends if its pages barely advance', () => {
  assert.equal(first_stall(1, true), 20);
  assert.equal(first_stall(300, false), 500);
  assert.equal(first_stall(300, true), undefined);
  assert.equal(first_stall(1500, false), undefined);
});
