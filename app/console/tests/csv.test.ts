import assert from 'node:assert/strict';
import { test } from 'node:test';
import { csv_field, csv_text, displayed_figure, in_columns, split_figures } from '../src/csv';

test('Typed text never becomes a formula or another number', () => {
  for (const text of ['=1+1', '+1', '-2', '@SUM(A1)', ' =1', '\t1', '\n=1', '007', '1e5', '12345678901234567'])
    assert.equal(csv_field(text), `"'${text}"`);
  assert.equal(csv_field({ number: '-1+cmd' }), `"'-1+cmd"`);
});

test('Numbers stay exact, and text is quoted so that no separator splits it', () => {
  const row = [{ number: '-0.000000000000000001' }, 'a;=b,"c"\nd', ''];
  assert.equal(csv_text([row]), '\ufeff-0.000000000000000001,"a;=b,""c""\nd",\r\n');
});

test('A displayed figure becomes a plain number', () => {
  assert.deepEqual(['−1,234.5', '+2.1 %', '3 of 4'].map(displayed_figure), [{ number: '-1234.5' }, { number: '2.1%' }, '3 of 4']);
});

test('An amount with a currency, or within a text, becomes a number in a column of its own', () => {
  const row = [split_figures('-12.5 EUR', ['-12.5']), split_figures('buy 3 SPY', ['3'])];
  assert.deepEqual(in_columns([[{ field: 'Cash' }, { field: 'Order' }], row], true), [
    ['Cash', 'Order', 'Cash unit', 'Order figure 1'],
    [{ number: '-12.5' }, 'buy 3 SPY', 'EUR', { number: '3' }],
  ]);
});
