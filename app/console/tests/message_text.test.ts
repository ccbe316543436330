import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fields_summary } from '../src/message_text';

test('A summary leaves out digests and unset fields, but keeps a flat target', () => {
  const body = { message: 'X', product: 'SPY', change_digest: '712', fee: '0', group: '', target: '0', auto_convert: false };
  assert.equal(fields_summary(body), 'product SPY, target 0, auto convert: no');
});
