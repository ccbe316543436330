// The lines of a plan's page, and the editor's running total and suggestions.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PlanPart, PortfolioWeights } from '../src/api';
import { empty_draft, product_suggestions, weight_total } from '../src/plan_parts';
import { drift_text, slices_of, weight_lines, weight_text } from '../src/plan_weights';

const part = (source: string, product: string, weight: string) => ({ source, products: [product], weight }) as PlanPart;
const plan = { parts: [part('tally:hold', 'SPY', '0.6'), part('desk', 'GLD', '0.3')], cash_weight: '0.1' };

function portfolio(equity: number, spy: number, gld: number, reserved: number, outside = 0): PortfolioWeights {
  const of = (value: number) => ({ value: String(value), weight: equity > 0 ? String(value / equity) : undefined });
  const part_of = (value: number, reserve: number, target: number) => ({
    ...of(value),
    reserved: of(reserve),
    with_reserve: of(value + reserve).weight,
    drift: equity > 0 ? ((value + reserve) / (equity - outside) - target).toFixed(9) : undefined,
  });
  const parts = [part_of(spy, 0, 0.6), part_of(gld, reserved, 0.3)];
  const cash = of(equity - spy - gld - reserved - outside);
  return { equity: String(equity), pnl: '0', parts, outside: of(outside), cash, idle_cash: '0' };
}

const table = (weights?: PortfolioWeights): string[] =>
  weight_lines(plan, weights).map(
    ({ name, target, actual, drift }) => `${name} | ${weight_text(target)} | ${weight_text(actual.weight)} | ${drift_text(drift, true)}`,
  );

test('A source’s reserve counts towards its weight', () => {
  const weights = portfolio(1000, 650, 0, 280);
  assert.deepEqual(table(weights), ['SPY | 60.0 % | 65.0 % | +5.0 pp', 'GLD | 30.0 % | 0.0 % | −2.0 pp', 'Cash | 10.0 % | 7.0 % | –']);
  assert.deepEqual(
    weight_lines(plan, weights).map(({ source, share }) => [source, share]),
    [[undefined, '0.65'], ['desk', '0.28'], [undefined, '0.07']],
  );
});

test('Money outside the plan has a line, and causes no drift', () => {
  assert.deepEqual(table(portfolio(2000, 600, 300, 0, 1000)), [
    'SPY | 60.0 % | 30.0 % | 0.0 pp',
    'GLD | 30.0 % | 15.0 % | 0.0 pp',
    'Cash | 10.0 % | 5.0 % | –',
    'Outside the plan | – | 50.0 % | –',
  ]);
  const [{ mark, share } = {}] = weight_lines(plan, portfolio(2000, 600, 300, 0, 1000));
  assert.deepEqual([mark, share], [0.3, '0.3']);
});

test('Without equity, or before its weights have arrived, a plan has only targets', () => {
  for (const weights of [undefined, portfolio(0, 0, 0, 0), { ...portfolio(0, 0, 0, 0), parts: [] }])
    assert.deepEqual(table(weights), ['SPY | 60.0 % | – | –', 'GLD | 30.0 % | – | –', 'Cash | 10.0 % | – | –']);
});

test('Slices fit their bar even if the cash is overdrawn', () => {
  const ends = (...weights: (string | undefined)[]): number[] => slices_of(weights).map(({ start, length }) => start + length);
  assert.deepEqual(ends('0.5', undefined, '0.25'), [50, 50, 75]);
  assert.deepEqual(ends('1.5', '0.5', '-1'), [75, 100, 100]);
});

test('The running total is exact, and skips a weight that cannot be read', () => {
  const total = (...weights: string[]): unknown[] => Object.values(weight_total(weights.map((weight) => ({ ...empty_draft, weight }))));
  assert.deepEqual(total(), ['0 %', 'The other 100 % stays cash.', false]);
  assert.deepEqual(total('60', '', 'x', '12.5 %'), ['72.5 %', 'The other 27.5 % stays cash.', false]);
  assert.deepEqual(total('33.3', '33.3', '33.4'), ['100 %', 'Nothing stays cash.', false]);
  assert.deepEqual(total('60', '40.001'), ['100.001 %', 'That is 0.001 % too much.', true]);
});

test('Suggestions extend the list of a source, and replace the product of a held part', () => {
  const suggested = (source: string, products: string) => product_suggestions({ ...empty_draft, source, products }, ['QQQ', 'SPY']);
  assert.deepEqual(suggested('', 'SPY, '), ['QQQ', 'SPY']);
  assert.deepEqual(suggested('trend', 'S'), ['QQQ', 'SPY']);
  assert.deepEqual(suggested('trend', 'SPY, Q'), ['SPY, QQQ']);
});
