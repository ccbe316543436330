import assert from 'node:assert/strict';
import { test } from 'node:test';
import { first_steps, type Progress } from '../src/first_steps';

const empty = { prices: false, strategy: false, investor: false, subscription: false, signal: false, plays_files: false };
const next = (has: Partial<Progress>) => first_steps({ ...empty, ...has }).find(({ done }) => !done)?.title;

test('A new account is led from its prices to its first signal', () => {
  assert.equal(next({}), 'Add a product and its prices');
  assert.equal(next({ prices: true }), 'Deploy a strategy');
  assert.equal(next({ prices: true, strategy: true }), 'Add an investor');
  assert.equal(next({ prices: true, strategy: true, investor: true }), 'Add a subscription');
  assert.equal(next({ prices: true, strategy: true, investor: true, subscription: true, plays_files: true }), 'Play prices');
});

test('An account that follows a signal provider needs no strategy', () => {
  assert.equal(next({ prices: true, investor: true, subscription: true }), 'Wait for the first signal');
});
