// The explanation of a position, for each way in which it can arise.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { HoldingRow, IntentRow } from '../src/api';
import { why_held } from '../src/why_held';

const heard = {
  key: 'k',
  direction: -1,
  price: '41919.93',
  at: '2024-01-03T15:41:00Z',
  stop_loss_ratio: '0.002',
  by_operator: false,
};
const holding: HoldingRow = {
  subscription: 'fay-btc',
  investor: 'fay',
  source: 'crossing',
  product: 'BTC-USD',
  position: '-0.318',
  risk_fraction: '0.01',
  leverage_max: '2',
  stop_required: true,
  active: true,
  heard,
  actor_state: 'running',
  lots: [],
};
const intent = (state: IntentRow['state'], why = ''): IntentRow => ({
  intent: 'fay-btc#1',
  subscription: 'fay-btc',
  investor: 'fay',
  source: 'crossing',
  product: 'BTC-USD',
  reason: 'signal',
  at: heard.at,
  offset: '9',
  signal: 'k',
  target: '-1',
  price: '1',
  wanted: '-1',
  filled: '0',
  released: '0',
  state,
  rule: why && 'A_RULE',
  why,
  cause: why,
});
const said = (change: Partial<HoldingRow>): string => why_held({ ...holding, ...change }).sentence;

test('A position is explained by the last signal', () => {
  assert.equal(said({}), 'On 3 Jan 2024 at 15:41, crossing signalled short. The position is short 0.318 BTC-USD.');
  assert.match(said({ position: '2', heard: { ...heard, direction: 1 } }), /signalled long\. The position is long 2 BTC-USD/);
});

test('The term that sets the size is named, and no loss limit is promised', () => {
  assert.equal(why_held(holding).more, 'The position size is capped by the maximum leverage of 2×.');
  assert.match(
    why_held({ ...holding, heard: { ...heard, stop_loss_ratio: '0.05' } }).more ?? '',
    /1 % of the capital, divided by the signal’s stop distance of 5 %\. That does not limit the loss\.$/,
  );
  assert.equal(
    why_held({ ...holding, intent: intent('working') }).more,
    'An order to increase the position is waiting to be filled.',
  );
});

test('A flat subscription is explained too', () => {
  assert.match(said({ position: '0', heard: undefined }), /^There is no position, because crossing has not sent a signal/);
  assert.match(
    said({ position: '0', heard: { ...heard, direction: 0 } }),
    /^There is no position, because crossing sent an exit signal/,
  );
  assert.match(
    said({ position: '0', intent: intent('released', 'trading was halted by ada: drill') }),
    /no position was opened: trading was halted by ada: drill\.$/,
  );
  assert.match(said({ position: '0', active: false }), /disabled, and there is no position/);
});

test('A failed exit is flagged', () => {
  const stuck = why_held({ ...holding, heard: { ...heard, direction: 0 }, intent: intent('released', 'rejected by the venue') });
  assert.deepEqual(
    [stuck.worry, stuck.sentence],
    [true, 'crossing sent an exit signal, but 0.318 BTC-USD could not be closed yet: rejected by the venue.'],
  );
  assert.equal(why_held({ ...holding, heard: { ...heard, direction: 1 }, intent: intent('working') }).worry, false);
});
