// Tests that JSON parsing keeps 64-bit integers exact.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse_exactly } from '../src/exact_json';

test('An integer that JavaScript would round becomes a string, in objects and in arrays', () => {
  assert.deepEqual(parse_exactly('{"hash":15423431836302480724,"list":[-9223372036854775808,7],"share":0.12345678901234567}'), {
    hash: '15423431836302480724',
    list: ['-9223372036854775808', 7],
    share: Number('0.12345678901234567'),
  });
});

test('Digits inside strings and keys are unchanged', () => {
  const typed = { text: 'a "quote", 12345678901234567890, and \\ more', 12345678901234567890: 1 };
  assert.deepEqual(parse_exactly(JSON.stringify(typed)), typed);
});
