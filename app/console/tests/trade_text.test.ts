import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { OpenTradeRow } from '../src/api';
import { levels_of, place_level } from '../src/trade_text';

const first: OpenTradeRow = {
  source: 'desk',
  product: 'SPY',
  direction: 1,
  opened_at: '2024-01-02T00:00:00Z',
  entry_price: '100',
  currency: '',
};
const lines = (...trades: OpenTradeRow[]): string[] => levels_of(trades).map(({ name, price }) => `${name} ${price}`);

test('A chart calls a level a stop only if something enforces it', () => {
  assert.deepEqual(lines({ ...first, opened_at: '2024-01-03T00:00:00Z', entry_price: '101' }, first), ['Entry 100']);
  assert.deepEqual(lines({ ...first, sizing_stop: '95', stop: { note: '' } }), ['Entry 100', 'Sizing stop (no order) 95']);
  assert.deepEqual(lines({ ...first, sizing_stop: '95', stop: { level: '90', note: '' } }), ['Entry 100', 'Stop 90']);
});

test('A distant level is marked at the edge of the candles, and a near one is drawn at its price', () => {
  assert.deepEqual(place_level(90, 100, 102), { y: 100, beyond: 'below' });
  assert.deepEqual(place_level(110, 100, 102), { y: 102, beyond: 'above' });
  assert.deepEqual(place_level(99, 100, 102), { y: 99 });
  assert.deepEqual(place_level(90, 100, 100), { y: 90 });
});
