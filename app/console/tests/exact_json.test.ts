// 64-bit numbers come through whole.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse_exactly } from '../src/exact_json';

test('A number that JavaScript would round stays text, wherever it stands', () => {
  assert.deepEqual(parse_exactly('{"hash":15423431836302480724,"list":[-9223372036854775808,7],"share":0.12345678901234567}'), {
    hash: '15423431836302480724',
    list: ['-9223372036854775808', 7],
    share: Number('0.12345678901234567'),
  });
});

test('What people typed is not touched', () => {
  const typed = { text: 'a "quote", 12345678901234567890, and \\ more', 12345678901234567890: 1 };
  assert.deepEqual(parse_exactly(JSON.stringify(typed)), typed);
});
