// Descriptions in an investor's timeline.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { event_text } from '../src/event_text';

test('The sign of an amount becomes a verb', () => {
  assert.equal(event_text('Fill', { quantity: '-0.5', product: 'BTC-USD', price: '42114.43' }), 'Sold 0.5 BTC-USD at 42,114.43');
  assert.equal(event_text('InvestorLedgerUpdated', { amount: '-30000' }), 'Debited 30,000');
  assert.equal(event_text('SubscriptionUpdated', {}), undefined);
});
