import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { TransferRow } from '../src/api';
import { fact_request } from '../src/fact_forms';
import { is_period, next_periods, period_title, periods_covering, skipped_months } from '../src/periods';
import { steps_of } from '../src/transfer_steps';

test('A fact form sends percentages as fractions and costs as negative amounts', () => {
  const dividend = { date: '2026-03-20', product: 'SPY', per_unit: '0.50', rate: '15', pay_date: '2026-04-30' };
  assert.deepEqual(fact_request('dividend', dividend), {
    fact: { kind: 'dividend', product: 'SPY', per_unit: '0.5', rate: '0.15' },
    date: '2026-03-20',
    pay_date: '2026-04-30',
  });
  assert.deepEqual(fact_request('account_charge', { date: '2026-05-01', broker_amount: '14.50', product: 'SPY' })?.fact, {
    kind: 'account_charge',
    broker_amount: '-14.5',
  });
  for (const wrong of [{ per_unit: '' }, { per_unit: '0,50' }, { rate: 'x' }, { date: '20.03.2026' }, { pay_date: 'soon' }])
    assert.equal(fact_request('dividend', { ...dividend, ...wrong }), undefined);
  assert.equal(fact_request('split', { date: '2026-06-09', product: 'SPY', new_shares: '7', old_shares: '0' }), undefined);
});

test('Nobody is offered the approval of their own request', () => {
  const request = { kind: 'withdrawal', status: 'requested', awaits_approval: true, requested_by: 'ada' } as TransferRow;
  assert.deepEqual(steps_of(request, { name: 'ada', role: 'operator' }), ['cancel']);
  assert.deepEqual(steps_of(request, { name: 'ben', role: 'operator' }), ['approve', 'cancel']);
  assert.deepEqual(steps_of(request, { name: 'ann', role: 'investor' }), ['cancel']);
  assert.deepEqual(steps_of(request, { name: 'aud', role: 'auditor' }), []);
  assert.deepEqual(steps_of({ ...request, status: 'collected', awaits_approval: false }, { name: 'ada', role: 'operator' }), [
    'send',
  ]);
});

test('The approver of a withdrawal that nobody requested is not offered to send it', () => {
  const payout = { kind: 'withdrawal', status: 'collected', requested_by: '', approved_by: 'ada' } as TransferRow;
  assert.deepEqual(steps_of(payout, { name: 'ada', role: 'operator' }), []);
  assert.deepEqual(steps_of(payout, { name: 'ben', role: 'operator' }), ['send']);
});

test('A recorded deposit can be confirmed or reversed, but not cancelled', () => {
  const deposit = { kind: 'deposit', status: 'sent', requested_by: '' } as TransferRow;
  assert.deepEqual(steps_of(deposit, { name: 'ada', role: 'operator' }), ['confirm', 'reverse']);
  assert.deepEqual(steps_of(deposit, { name: 'ann', role: 'investor' }), []);
});

test('A closing proposes the oldest open period, and knows which months another one would skip', () => {
  assert.deepEqual(next_periods('2025-11'), ['2025-11', '2025-Q4', '2025']);
  assert.deepEqual(next_periods('2025-11', '2025-11'), ['2025-12']);
  assert.deepEqual(next_periods('2025-11', '2025-Q4'), ['2026-Q1', '2026-01', '2026']);
  assert.deepEqual(skipped_months('2025-11', '2026-02'), ['2025-11', '2025-12', '2026-01']);
  for (const period of ['2025-11', '2025-Q4', '2025', '2026-', 'all']) assert.deepEqual(skipped_months('2025-11', period), []);
  assert.ok(!is_period('2026-13'));
});

test('Statements are offered for the months with a history, and for their quarters and years', () => {
  const offered = Object.values(periods_covering(['2025-12', '2026-01', '2026-02'])).flat();
  assert.deepEqual(offered.map(period_title), ['Feb 2026', 'Jan 2026', 'Dec 2025', 'Q1 2026', 'Q4 2025', '2026', '2025']);
  assert.equal(period_title('2026-03-05..2026-04-20'), '5 Mar 2026 to 20 Apr 2026');
});
