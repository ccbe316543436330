// Tests of exact decimal arithmetic and formatting.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  compare,
  grouped,
  minus,
  money,
  percent,
  places_of,
  price,
  ratio,
  rounded,
  sign,
  signed,
  size,
  sum,
  times,
} from '../src/decimal';

test('Sums keep every digit, beyond the precision of a JavaScript number', () => {
  assert.equal(sum('90071992547409931.000000001', '0.000000001'), '90071992547409931.000000002');
  assert.equal(sum('0.1', '0.2'), '0.3');
  assert.equal(sum(), '0');
  assert.equal(minus('15000.07', '15000.07'), '0');
  assert.equal(minus('-0.318', '-0.32'), '0.002');
  assert.equal(times('-0.318', '41761.56'), '-13280.17608');
});

test('Positive and negative halves round away from zero', () => {
  assert.equal(rounded('2.005', 2), '2.01');
  assert.equal(rounded('-2.005', 2), '-2.01');
  assert.equal(rounded('-0.004', 2), '0.00');
  assert.equal(rounded('7', 2), '7.00');
  assert.equal(rounded('999.999', 0), '1000');
});

test('Amounts have thousands separators, and gains and losses have a sign', () => {
  assert.equal(grouped('-1234567.891'), '−1,234,567.891');
  assert.equal(money('14072.824264184'), '14,072.82');
  assert.equal(signed('927.245', 2), '+927.25');
  assert.equal(signed('-927.245', 2), '−927.25');
  assert.equal(signed('-0.001', 2), '0.00');
  assert.equal(price('1.10028'), '1.10028');
  assert.equal(price('41851.3731761'), '41,851.37');
  assert.equal(price('471'), '471.00');
  assert.equal(price('471.58009'), '471.58');
  assert.equal(price('1.10100'), '1.101');
  assert.equal(price('0.000000123'), '0.000000123');
  assert.equal(price('0.012345678'), '0.0123457');
  assert.equal(price('0.000'), '0.00');
  assert.equal(percent('0.01'), '1 %');
});

test('Money is rounded to the unit of its currency', () => {
  assert.equal(money('1234567.5', places_of('1')), '1,234,568');
  assert.equal(money('1234.5', places_of('0.010')), '1,234.50');
  assert.equal(money('0.123456789', places_of('0.00000001')), '0.12345679');
});

test('Ratios are rounded, and division by zero returns undefined', () => {
  assert.equal(ratio('-927.245', '15000', 4), '-0.0618');
  assert.equal(ratio('1', '0', 2), undefined);
  assert.equal(ratio('0.001', '1000', 2), '0');
});

test('Comparison and sign use the exact value', () => {
  assert.equal(compare('10', '9.99'), 1);
  assert.equal(compare('-1', '-1.0'), 0);
  assert.equal(sign('-0.00'), 0);
  assert.equal(size('-3.10'), '3.1');
  assert.throws(() => sum('1e5'), /not a number/);
});
