// The editor of a plan.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PlanPart } from '../src/api';
import { command_parts, draft_of, empty_draft, part_of, plan_text } from '../src/plan_parts';
import { exit_reason_text } from '../src/trade_text';

const rotation: PlanPart = {
  source: 'momentum',
  products: ['IBM', 'QQQ', 'SPY'],
  weight: '0.333333333',
  terms: { risk_fraction: '0.01125', leverage_max: '1.5', loss_max: '500', stop_required: false, active: true },
  slots: '2',
  auto_convert: true,
  timing: { window_ms: '5', exit_wait_ms: '60000' },
  same_open: true,
};

test('An edit keeps every digit, and the settings that have no field', () => {
  assert.deepEqual(part_of(draft_of(rotation)), rotation);
  assert.deepEqual(part_of({ ...draft_of(rotation), weight: '40 %' }), { ...rotation, weight: '0.4' });
  assert.deepEqual(command_parts([rotation]), [{ ...rotation, slots: 2, timing: { window_ms: 5, exit_wait_ms: 60000 } }]);
});

test('A new part needs each of its fields, and a stop ratio only below a risk fraction of 100 %', () => {
  const draft = { ...empty_draft, source: 'trend', products: 'SPY', weight: '60' };
  assert.equal(part_of(draft)?.terms.stop_required, false);
  assert.equal(part_of({ ...draft, risk: '2' })?.terms.stop_required, true);
  for (const fault of [{ products: ' ' }, { products: 'SPY, QQQ' }, { weight: '0' }, { leverage: '1,500' }])
    assert.equal(part_of({ ...draft, ...fault }), undefined);
});

test('A part without a source is held, whatever its hidden fields contain', () => {
  const held = part_of({ ...draft_of({ ...rotation, source: 'tally:hold' }), products: 'SPY' });
  assert.deepEqual([held?.source, held?.slots, held?.terms.risk_fraction, held?.terms.leverage_max], ['', '0', '1', '1']);
  assert.equal(plan_text({ parts: [{ ...rotation, ...held }], cash_weight: '0' }), '33.33 % SPY held');
  assert.equal(part_of({ ...draft_of(rotation), source: '' }), undefined);
});

test('A held part keeps its choice of a loan only while it holds the same product', () => {
  const draft = draft_of({ ...rotation, source: 'tally:hold', products: ['SPY'], slots: '0', auto_convert: false });
  assert.equal(part_of({ ...draft, weight: '10' })?.auto_convert, false);
  assert.equal(part_of({ ...draft, products: 'QQQ' })?.auto_convert, undefined);
  assert.equal(part_of({ ...draft_of({ ...rotation, auto_convert: false }), source: '', products: 'IBM' })?.auto_convert, undefined);
});

test('A plan is described by its weights', () => {
  const parts = [rotation, { ...rotation, source: 'trend', products: ['SPY'], slots: '0', weight: '0.6' }];
  assert.equal(plan_text({ parts, cash_weight: '0.066666667' }), '33.33 % momentum on 2 of 3 products, 60 % trend on SPY, 6.67 % cash');
});

test('A rebalance is named as the reason of an exit', () => {
  assert.equal(exit_reason_text('rebalance'), 'Rebalance');
});
