// Descriptions in an investor's timeline.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { event_text } from '../src/event_text';
import { fields_summary } from '../src/message_text';

test('The sign of an amount becomes a verb', () => {
  assert.equal(event_text('Fill', { quantity: '-0.5', product: 'BTC-USD', price: '42114.43' }), 'Sold 0.5 BTC-USD at 42,114.43');
  assert.equal(event_text('InvestorLedgerUpdated', { amount: '-30000' }), 'Debited 30,000');
  assert.equal(event_text('InvestorLedgerUpdated', { reason: 'withdrawal', amount: '-5' }), 'Withdrew 5');
  assert.equal(event_text('InvestorLedgerUpdated', { reason: 'deposit', amount: '-5', reverses: 0 }), 'Reversed a deposit of 5');
  assert.match(event_text('InvestorClosed', { paid: '0', remaining: '-7' }), /the investor still owes 7$/);
  assert.equal(event_text('ApprovalRequested', { command: { withdrawal: { amount: '5' } } }), 'Requested to withdraw 5');
});

test('A ledger change names its kind and every balance that it moves', () => {
  const change = (body: object): string => event_text('LedgerChange', body);
  assert.equal(change({ kind: 'dividend', product: 'SPY', cash: '50', unpaid: '-50' }), 'Dividend SPY: cash +50, unpaid −50');
  assert.equal(change({ kind: 'cash_drift', currency: 'EUR', cash: '-3' }), 'Assigned difference: cash −3 EUR');
  assert.equal(event_text('Fill', { kind: 'correction', product: 'SPY', cash: '12' }), 'Corrected fill SPY: cash +12');
});

test('A subscription is described by its terms', () => {
  const terms = { risk_fraction: '0.0125', leverage_max: '2', loss_max: null, stop_required: true, active: true };
  const text = (changes: object): string =>
    event_text('SubscriptionUpdated', {
      subscription: 'ann-es',
      version: '1',
      source: 'desk',
      product: 'ESM4',
      terms,
      ...changes,
    });
  assert.equal(text({}), 'Subscribed to desk on ESM4: 1.25 % risk per trade, leverage up to 2');
  assert.equal(
    text({ version: '2', terms: { ...terms, active: false }, loss_limit: { level: '9000' } }),
    'Changed the subscription to desk on ESM4: inactive, 1.25 % risk per trade, leverage up to 2, loss limit at 9,000',
  );
  assert.equal(text({ version: '3', previous_product: 'ESH4' }), 'Moved ann-es from ESH4 to ESM4');
});

const root = process.env.TALLY_SOURCE_DIR;

/** The names in the first group of `pattern`, in a source file. */
function names_in(file: string, pattern: RegExp): string[] {
  const names = pattern.exec(readFileSync(`${root}/${file}`, 'utf8'))?.[1]?.match(/\w+/g);
  assert.ok(names, `${file} does not match ${pattern}`);
  return names;
}

test('Every version of every event of an investor or a subscription has a sentence', () => {
  const golden = `${root}/tests/messages/golden`;
  const files = readdirSync(golden).filter((file) => file.endsWith('.json'));
  for (const entity of ['investor', 'subscription'])
    for (const event of names_in(`actors/${entity}/${entity}.hpp`, /using Events =\s+events<([^>]+)>/)) {
      const versions = files.filter((file) => file.startsWith(`${event}.`));
      assert.ok(versions.length > 0, event);
      for (const file of versions) {
        const body = JSON.parse(readFileSync(`${golden}/${file}`, 'utf8'));
        assert.notEqual(event_text(event, body), fields_summary(body), `describe ${event} in event_text.ts`);
        assert.doesNotMatch(event_text(event, body), /undefined|null|NaN|\[object/, file);
      }
    }
});

test('Every kind of fact has a title', () => {
  for (const kind of names_in('app/console/src/api.ts', /type FactKind = ([^;]+)/))
    assert.match(event_text('LedgerChange', { kind }), /^[A-Z][^_]+$/);
});
