import assert from 'node:assert/strict';
import { test } from 'node:test';
import { candle_index, marks_of_fills } from '../src/trade_marks';

test('A fill is an entry or an exit by its effect on the position, not by its side', () => {
  const cases = [
    ['10', '10', 'Long entry'],
    ['0', '-10', 'Exit'],
    ['-10', '-10', 'Short entry'],
    ['-4', '6', 'Exit'],
    ['5', '9', 'Long entry'],
  ] as const;
  for (const [target, wanted, kind] of cases) {
    const fill = { at: '2024-01-01T00:00:00Z', quantity: wanted, price: '1', intent: 'a/1', moved: false };
    assert.equal(marks_of_fills([fill], [{ intent: 'a/1', target, wanted }])[0]?.kind, kind);
    assert.equal(marks_of_fills([fill], [])[0]?.kind, 'Other fill');
    assert.equal(marks_of_fills([{ ...fill, intent: 'a#0' }], [])[0]?.kind, 'Exit');
    assert.deepEqual(marks_of_fills([{ ...fill, moved: true }], []), []);
  }
});

test('A trade at a close belongs to that candle, and a later one to the last candle', () => {
  const at = (time: string): string => `2024-01-01T00:${time}Z`;
  const candles = [1, 2].map((minute) => ({ opened_at: at(`0${minute}:00`), closed_at: at(`0${minute + 1}:00`) }));
  assert.deepEqual(
    ['01:00', '02:00', '02:01', '09:00'].map((time) => candle_index(candles, at(time))),
    [-1, 0, 1, 1],
  );
});
