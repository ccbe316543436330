// Default names of subscriptions.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fresh_name } from '../src/fresh_name';

test('A new subscription gets an unused name', () => {
  assert.equal(fresh_name('fay', 'BTC-USD', []), 'fay-btc');
  assert.equal(fresh_name('fay', 'BTC-USD', ['fay-btc', 'fay-btc-2']), 'fay-btc-3');
});
