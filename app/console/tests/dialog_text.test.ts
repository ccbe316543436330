import assert from 'node:assert/strict';
import { test } from 'node:test';
import { dialog_text } from '../src/dialog_text';
import { alert_text, names_of, subscription_titles } from '../src/names';

const name_of = names_of(Object.entries({ 'ann-roe': 'Ann Roe', will: 'Will Lee' }));
const title_of = subscription_titles(
  [
    ['ann-spy', 'ann-roe', 'SPY', 'trend'],
    ['w-1', 'will', 'SPY', 'trend'],
    ['w-2', 'will', 'SPY', 'desk'],
    ['w-3', 'will', 'SPY', 'desk'],
  ],
  name_of,
);

test('Two subscriptions never have the same title', () => {
  assert.deepEqual(['w-1', 'w-2'].map(title_of), ['Will Lee’s SPY (trend)', 'Will Lee’s SPY (w-2)']);
});

test('A dialog has names and screens in place of ids and commands', () => {
  for (const [sent, shown] of Object.entries({
    'and 3 more (use --json to see all)': 'and 3 more',
    'Order created: buy 5 SPY, order demo-7': 'Order created: buy 5 SPY',
    'ann-roe has 1,000.00 USD: 900.00 in ann-spy, 100.00 in free cash': 'Ann Roe has 1,000.00 USD',
    '  ann-spy: position 10 -> 20': '  Ann Roe’s SPY: position 10 → 20',
    'Transfer 1000004, a withdrawal of 5.00 by ann-roe, is collected': 'The withdrawal of 5.00 by Ann Roe is set aside',
    'will is charged a fee, and will be told by will': 'Will Lee is charged a fee, and will be told by will',
    'It is pending. See tally subscription mismatches': 'It is pending. See the overview',
    'Set them with `tally fee set`. `tally undo` lists them': 'Set them on the Fees screen. The Money screen lists them',
    'Run `tally investor close will` first': 'Close the investor on the Investors screen first',
    'Did you mean ann-roe (Ann Roe)?': 'Did you mean Ann Roe?',
    'Run `tally notify setup` on the node': 'Run `tally notify setup` on the node',
  }))
    assert.equal(dialog_text(sent, name_of, title_of), shown);
});

test('The alert of a payout has no key, id or command', () => {
  const sent = 'A withdrawal of 5.00 by ann-roe is booked (key 81b2). Send the money only if `tally status` lists it as not sent.';
  const shown = 'A withdrawal of 5.00 by Ann Roe is booked. Send the money only if the overview lists it as not sent.';
  assert.equal(alert_text(sent, name_of), shown);
  assert.equal(alert_text('A withdrawal by will paid 5.00', name_of), 'A withdrawal by Will Lee paid 5.00');
});
