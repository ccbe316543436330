import assert from 'node:assert/strict';
import { test } from 'node:test';
import { booking_text, fill_text, moves_cash_or_shares } from '../src/activity_text';
import type { ProductHoldings, SubscriptionStatement } from '../src/api';
import { sum } from '../src/decimal';
import { emptied_parts, other_rows, part_title, product_rows } from '../src/holding_rows';
import { range_start } from '../src/time_range';

const line = (subscription: string, product: string): SubscriptionStatement =>
  ({ subscription, product }) as SubscriptionStatement;
const subscriptions = [line('held', 'SPY'), line('trend', 'SPY'), line('old', 'SPY'), line('sold', 'GLD')];
const by_product: ProductHoldings = {
  products: [{ product: 'SPY', quantity: '9', value: '900', pnl: '50', subscriptions: ['held', 'trend'] }],
  cash: '100',
  former_pnl: '-7',
  fees: { equity: '-3', pnl: '-12' },
  income: { equity: '0.00', pnl: '2' },
  rounding: { equity: '0.01', pnl: '0' },
  total: { equity: '997.01', pnl: '33' },
};
const statement = { subscriptions, by_product };

test('A product has one row, and an emptied subscription is listed only while it is open', () => {
  const listed = (open?: string): string[] =>
    product_rows(statement, open).map(({ product, parts }) => `${product}: ${parts.map((part) => part.subscription)}`);
  assert.deepEqual(listed(), ['SPY: held,trend']);
  assert.deepEqual(listed('trend'), ['SPY: held,trend']);
  assert.deepEqual(listed('unknown'), ['SPY: held,trend']);
  assert.deepEqual(listed('old'), ['SPY: held,trend,old']);
  assert.deepEqual(listed('sold'), ['SPY: held,trend', 'GLD: sold']);
  assert.deepEqual(emptied_parts(statement), subscriptions.slice(2));
});

test('Both columns add up to the total, and no row is empty', () => {
  const others = other_rows(by_product, false);
  assert.deepEqual(
    others.map(({ title }) => title),
    ['Unpaid fees', 'Products no longer held', 'Interest and other', 'All fees so far', 'Rounding'],
  );
  const rows = [...product_rows(statement, 'sold'), ...others];
  assert.equal(sum(by_product.cash, ...rows.map(({ value }) => value ?? '0')), by_product.total.equity);
  assert.equal(sum(...rows.map(({ pnl }) => pnl ?? '0')), by_product.total.pnl);
});

test('A part is named by its source, never by a built-in id', () => {
  assert.equal(part_title({ source: 'tally:hold', active: true }), 'held');
  assert.equal(part_title({ source: 'delivered', active: false }), 'delivered');
  assert.equal(part_title({ source: 'trend', active: false }), 'follows trend, disabled');
});

test('A correction is not described as a purchase or a sale', () => {
  assert.equal(fill_text({ kind: 'market', quantity: '1200', product: 'SPY' }), 'Bought 1,200 SPY');
  assert.equal(fill_text({ kind: 'internal', quantity: '-0.5', product: 'SPY' }), 'Sold 0.5 SPY');
  assert.equal(fill_text({ kind: 'correction', quantity: '0', product: 'SPY' }), 'Correction of a trade in SPY');
  assert.equal(fill_text({ kind: 'correction', quantity: '-5', product: 'SPY' }), 'Correction of a trade in SPY: −5');
});

test('A booking is listed if it moves cash or shares', () => {
  const due = { kind: 'dividend', product: 'SPY', cash: '0', position_change: '0', delivered: '0' } as const;
  assert.equal(moves_cash_or_shares(due), false);
  for (const field of ['cash', 'position_change', 'delivered']) assert.ok(moves_cash_or_shares({ ...due, [field]: '-1' }), field);
  assert.equal(booking_text({ ...due, cash: '4' }), 'Dividend SPY');
  assert.equal(booking_text({ ...due, kind: 'spin_off', delivered: '5' }, 'NEW'), 'Spin-off SPY: +5 NEW');
});

test('The year to date begins at midnight in the account’s time zone', () => {
  const cases = [
    ['UTC', '2024-06-30T12:00:00Z', '2024-01-01T00:00:00Z'],
    ['America/New_York', '2025-01-01T03:00:00Z', '2024-01-01T05:00:00Z'],
    ['Asia/Kathmandu', '2024-12-31T20:00:00Z', '2024-12-31T18:15:00Z'],
    ['Pacific/Kiritimati', '2024-06-30T12:00:00Z', '2023-12-31T10:00:00Z'],
  ] as const;
  for (const [zone, end, start] of cases) assert.equal(range_start('Year to date', end, zone), start);
  assert.equal(range_start('1W', '2024-01-03T00:00:00Z', 'UTC'), '2023-12-27T00:00:00Z');
  assert.equal(range_start('All', '2024-01-03T00:00:00Z', 'UTC'), undefined);
});
