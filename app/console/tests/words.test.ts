import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sentence } from '../src/rules';
import { at_ns } from '../src/time';

test('a sentence ends in one full stop', () => {
  assert.equal(sentence('It goes on'), 'It goes on.');
  assert.equal(sentence('Openings are halted.'), 'Openings are halted.');
  assert.equal(sentence('crossing: '), 'crossing.');
});

test('epoch nanoseconds convert to an ISO time in UTC', () => {
  assert.equal(at_ns('1704177600000000000'), '2024-01-02T06:40:00Z');
});
