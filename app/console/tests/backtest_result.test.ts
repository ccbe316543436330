import { equal, deepEqual } from 'node:assert/strict';
import { test } from 'node:test';
import { compared, differences, figure_text } from '../src/backtest_result';

test('two backtests: what differs most comes first, and knows which way is better', () => {
  const { differ, same } = differences(
    { total_return: 0.02, sharpe: 1.1, trades: 40, cost_of_fees: 30 },
    { total_return: 0.01, sharpe: 1, trades: 40, cost_of_fees: 20 },
  );
  deepEqual(
    differ.map(({ figure, by, better }) => [figure.name, by, better]),
    [
      ['total_return', '+1.00 %', true],
      ['cost_of_fees', '+10.00', false],
      ['sharpe', '+0.10', true],
    ],
  );
  equal(
    same.some(({ figure }) => figure.name === 'trades'),
    true,
  );
});

test('a figure that is not there is a dash, and no difference', () => {
  equal(figure_text(null, 'share'), '–');
  equal(figure_text(-0.5, 'share'), '−50.00 %');
  equal(differences({ sharpe: null }, { sharpe: null }).differ.length, 0);
});

test('lines of a configuration: only those that were changed are marked', () => {
  deepEqual(compared('a\nb\nc\n', 'a\nx\nc\nd\n'), [
    { text: 'a' },
    { text: 'b', only: 'here' },
    { text: 'x', only: 'there' },
    { text: 'c' },
    { text: 'd', only: 'there' },
  ]);
});
