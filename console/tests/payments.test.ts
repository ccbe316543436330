// What an investor's actor said, as payments.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fresh_name } from '../src/fresh_name';
import { payment_of } from '../src/payment';

const told = (message: string, body: object) => payment_of({ message, body });

test('Money that comes to hand is +, money that leaves it is −', () => {
  assert.deepEqual(told('InvestorLedgerUpdated', { amount: '120000' }), { what: 'Deposit', amount: '120000' });
  assert.deepEqual(told('InvestorLedgerUpdated', { amount: '-30000' }), { what: 'Withdrawal', amount: '-30000' });
  assert.deepEqual(told('CapitalAllotted', { amount: '5000', subscription: 'eve-eur' }), {
    what: 'Allocated to eve-eur',
    amount: '-5000',
  });
  assert.deepEqual(told('CapitalReleased', { amount: '5', subscription: 'eve-eur' }), {
    what: 'Released from eve-eur',
    amount: '5',
  });
  assert.equal(told('SubscriptionUpdated', {}), undefined);
});

test('A subscription gets a name that nobody has', () => {
  assert.equal(fresh_name('fay', 'BTC-USD', []), 'fay-btc');
  assert.equal(fresh_name('fay', 'BTC-USD', ['fay-btc', 'fay-btc-2']), 'fay-btc-3');
});
