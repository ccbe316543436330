// Typed numbers are read as the user meant them, or refused.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { read_number, read_percentage } from '../src/typed_number';

const cents = { places: 2 };

test('An amount with only one possible meaning is accepted', () => {
  const rows = {
    '12.50': '12.5',
    '1250': '1250',
    ' 1,250.00 ': '1250',
    '1,250,000': '1250000',
    '1 250.5': '1250.5',
    '.5': '0.5',
    '100': '100',
  };
  for (const [typed, value] of Object.entries(rows)) assert.equal(read_number(typed, cents).value, value, typed);
});

test('An amount that may have a decimal comma is refused, and its readings are offered', () => {
  const rows = {
    '12,50': ['12.50'],
    '0,5': ['0.5'],
    '1,250': ['1250', '1.25'],
    '1.250': ['1.25', '1250'],
    '1.250,00': ['1250.00'],
    '1 250,5': ['1250.5'],
    '1.250.000': ['1250000'],
  };
  for (const [typed, readings] of Object.entries(rows)) {
    const read = read_number(typed, cents);
    assert.equal(read.value, undefined, typed);
    assert.match(read.problem ?? '', /ambiguous/, typed);
    assert.deepEqual(read.readings, readings, typed);
    for (const reading of readings) assert.notEqual(read_number(reading, cents).value, undefined, reading);
  }
});

test('Anything else is refused with a remedy', () => {
  for (const typed of ['12 50', '1,2,3', '12,50.1', '1e3', '$5', '.', '-', '0', '-5', '0.001']) {
    const read = read_number(typed, cents);
    assert.equal(read.value, undefined, typed);
    assert.match(read.problem ?? '', /type|Enter/, typed);
  }
  assert.deepEqual(read_number('  '), { readings: [] });
});

test('A field that is not money takes more decimal places, and a sign if its rules allow one', () => {
  assert.equal(read_number('1.125').value, '1.125');
  assert.equal(read_number('1,5').value, undefined);
  assert.equal(read_number('−2.5', { sign: 'any' }).value, '-2.5');
  assert.equal(read_number('0.0', { sign: 'not negative' }).value, '0');
  assert.equal(read_number('2.5', { places: 0 }).problem, 'Enter a whole number.');
});

test('A percentage is typed as a percentage, with or without its sign', () => {
  assert.deepEqual(
    ['20', '20 %', '0.5%', '100'].map((text) => read_percentage(text, 'positive', '100').value),
    ['0.2', '0.2', '0.005', '1'],
  );
  for (const text of ['2000', '%', '20%%', '12,5']) assert.ok(read_percentage(text, 'positive', '100').problem, text);
});
