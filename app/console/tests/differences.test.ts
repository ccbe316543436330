import assert from 'node:assert/strict';
import { test } from 'node:test';
import { differences_of } from '../src/differences';

test('Cash in suspense is a difference, even without a break, and missing cash is named once', () => {
  const text = (change: object): string =>
    differences_of({ open_drifts: 0, cash_missing: '0', suspense: '0', currency: 'USD', ...change }, 2).join();
  assert.equal(text({}), '');
  assert.match(text({ open_drifts: 2 }), /^Unresolved .*: 2$/);
  assert.match(text({ suspense: '25' }), /^25\.00 USD is held back/);
  assert.equal(text({ suspense: '25', cash_missing: '25' }), '25.00 USD is missing at the broker');
});
