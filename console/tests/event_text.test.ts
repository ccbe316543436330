// Descriptions in an investor's timeline.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { event_text } from '../src/event_text';

test('The sign of an amount becomes a verb', () => {
  assert.equal(event_text('Fill', { quantity: '-0.5', product: 'BTC-USD', price: '42114.43' }), 'Sold 0.5 BTC-USD at 42,114.43');
  assert.equal(event_text('InvestorLedgerUpdated', { amount: '-30000' }), 'Debited 30,000');
  assert.equal(event_text('SubscriptionUpdated', {}), undefined);
});

test('A ledger change names its kind and every balance that it moves', () => {
  const change = (body: object): string | undefined => event_text('LedgerChange', body);
  assert.equal(change({ kind: 'dividend', product: 'SPY', cash: '50', unpaid: '-50' }), 'Dividend SPY: cash +50, unpaid −50');
  assert.equal(change({ kind: 'cash_drift', currency: 'EUR', cash: '-3' }), 'Assigned difference: cash −3 EUR');
  assert.equal(event_text('Fill', { kind: 'correction', product: 'SPY', cash: '12' }), 'Corrected fill SPY: cash +12');
});
