import { equal, deepEqual } from 'node:assert/strict';
import { test } from 'node:test';
import { line_diff, differences, figure_text, figures_of, type Statistics } from '../src/backtest_result';

test('A comparison of two backtests lists the largest difference first, and marks the better value', () => {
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

test('A missing statistic is shown as a dash and is not a difference', () => {
  equal(figure_text(null, 'share'), '–');
  equal(figure_text(-0.5, 'share'), '−50.00 %');
  equal(differences({ sharpe: null }, { sharpe: null }).differ.length, 0);
});

test('A diff of two configurations marks only the changed lines', () => {
  deepEqual(line_diff('a\nb\nc\n', 'a\nx\nc\nd\n'), [
    { text: 'a' },
    { text: 'b', only: 'here' },
    { text: 'x', only: 'there' },
    { text: 'c' },
    { text: 'd', only: 'there' },
  ]);
});

test('Only a plan that closed no trade leaves out the trade statistics', () => {
  const has_win_rate = (one: Statistics, other?: Statistics): boolean => figures_of(one, other).some(({ title }) => title === 'Win rate');
  const held = { total_fees: 3, trades: 0 };
  equal(has_win_rate(held), false);
  equal(has_win_rate({ ...held, trades: 2 }), true);
  equal(has_win_rate({ trades: 0 }), true);
  equal(has_win_rate(held, { ...held, trades: 2 }), true);
});
