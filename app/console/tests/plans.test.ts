// The editor of a plan, and the console's wording of the plans' tasks.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PlanPart, StatusProblem } from '../src/api';
import { names_of, with_names } from '../src/names';
import { command_parts, draft_of, empty_draft, part_of, plan_text } from '../src/plan_parts';
import { rebalance_in, remedy_of } from '../src/tasks';
import { exit_reason_text, investment_cause } from '../src/trade_text';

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

const task = (code: string, remedy: string): StatusProblem => ({ code, severity: 'info', text: '', remedy });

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

test('A task offers the rebalance that its remedy names', () => {
  assert.deepEqual(rebalance_in(task('PLAN_DIFFERS', 'To apply it, run `tally investor rebalance --plan a`.')), { plan: 'a' });
  assert.deepEqual(rebalance_in(task('PLAN_DIFFERS', 'Run `tally investor rebalance ann --data d`.')), { investor: 'ann' });
  assert.equal(rebalance_in(task('CASH_OVERDRAWN', 'Wait for the sales of the open rebalance.')), undefined);
  assert.equal(rebalance_in(task('RESIZE_REFUSED', 'Run `tally investor plan a b` and `tally investor rebalance a`.')), undefined);
});

test('The tasks of plans have console steps and names', () => {
  const idle = 'To invest it, run `tally subscription allot a 5`. To leave it as cash, run `tally investor keep-cash ann`.';
  assert.equal(remedy_of(task('DEPOSIT_IDLE', idle)).text, 'To invest it, allocate it to a on the investor’s page.');
  const overdrawn = task('CASH_OVERDRAWN', 'Run `tally investor rebalance ann`, which at the last prices sells 3 SPY.');
  assert.equal(remedy_of(overdrawn).text, 'Rebalance, which at the last prices sells 3 SPY.');
  for (const text of ['5.00 USD that ann deposited is not invested', 'ann owes 5.00 USD in fees', 'It has changed for b, ann since'])
    assert.equal(with_names(text, names_of([['ann', 'Ann Smith']])), text.replace('ann', 'Ann Smith'));
});

test('A trade names the deposit or the rebalance behind it', () => {
  assert.equal(investment_cause('buy 3 SPY, caused by the deposit of 500 in journal entry 7'), 'The deposit of 500');
  assert.equal(investment_cause('trade +3 SPY, caused by a rebalance, sized at 100'), 'A rebalance');
  assert.equal(investment_cause('trade +3 SPY, caused by a signal, sized at 100'), undefined);
  assert.equal(exit_reason_text('rebalance'), 'Rebalance');
});
