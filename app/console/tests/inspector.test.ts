// The actor inspector's comparison of states, and its texts. The browser tests summarize real states of every kind.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { summary_of } from '../src/actor_summary';
import { decision_text } from '../src/decision_text';
import { changes_between, is_empty, type Json } from '../src/state_fields';

const changes = (before: Json, after: Json): string[] =>
  changes_between(before, after).map((change) => `${change.path.join('.')} ${change.before} ${change.after}`);

test('A field is empty only if all of its parts are', () => {
  assert.ok(is_empty({ count: '0', runs: [], inner: { open: false, name: '' } }));
  for (const value of ['0.001', true, { inner: { count: 1 } }, [{}]]) assert.ok(!is_empty(value));
});

test('Changes name the nested field, and a list that shifts changes only at its ends', () => {
  assert.deepEqual(changes({ lots: [{ size: '1' }], cash: '5' }, { lots: [{ size: '2' }], cash: '0', open: false }), [
    'cash 5 0',
    'lots.#1.size 1 2',
  ]);
  assert.deepEqual(changes({ ids: ['a', 'b', 'c'] }, { ids: ['b', 'c', 'c'] }), ['ids a null', 'ids null c']);
  assert.deepEqual(changes({ ids: ['a', 'b'] }, { ids: ['b', 'a'] }), ['ids.#1 a b', 'ids.#2 b a']);
});

test('A subscription waits for its fill, its postponed entry, or else a signal', () => {
  const idle = { source: 'trend', product: 'SPY', position: '0', cash: '0', terms: { active: true } };
  const waits = (state: object): unknown => summary_of('subscription', { ...idle, ...state }, { key: 's', places: 2 })?.waits_for;
  const intent = { close: '0', open: '5', filled: '2', released: '0' };
  assert.deepEqual(waits({ intent }), ['The fill of its trade of +5 SPY']);
  assert.deepEqual(waits({ intent: { ...intent, released: '3' } }), ['The next signal of trend']);
  assert.deepEqual(waits({ pending: { obstacle: 'MARKET_CLOSED' } }), ['The next attempt at its entry (market closed)']);
});

test('Every message can be described as a decision', () => {
  const golden = `${process.env.TALLY_SOURCE_DIR}/tests/messages/golden`;
  for (const file of readdirSync(golden).filter((name) => name.endsWith('.json'))) {
    const body = JSON.parse(readFileSync(`${golden}/${file}`, 'utf8'));
    const { decision, reason } = decision_text({ offset: '1', at: '', message: body.message, body, trigger: 'SendSignal' });
    assert.ok(decision && reason, file);
    assert.doesNotMatch(decision + reason, /undefined|NaN|\[object/, file);
  }
});
