// Reader for numbers that a user types. It never guesses: a comma is a decimal mark in half the world. Pure.
import { compare, minus, ratio, sum, times } from './decimal';

/** Either `value`, a plain decimal, or a `problem` with the `readings` that the user may have meant. Blank text has neither. */
export type TypedNumber = { value?: string; problem?: string; readings: string[] };

export type NumberRules = {
  places?: number; // the most decimal places, such as those of the currency
  sign?: 'positive' | 'not negative' | 'any'; // default: positive
};

const decimal_places = (plain: string): number => plain.split('.')[1]?.length ?? 0;
const without_leading_zeros = (plain: string): string => plain.replace(/^(-?)0+(?=\d)/, '$1');

/** Parses the text with the given separators, or returns undefined. Thousands separators must divide groups of three digits. */
function reading(text: string, thousands: ',' | '.', point: ',' | '.'): string | undefined {
  const whole = `\\d*|[1-9]\\d{0,2}(?:[${thousands}]\\d{3})+|[1-9]\\d{0,2}(?:[\\s'’]\\d{3})+`;
  const found = new RegExp(`^(-?)(${whole})(?:[${point}](\\d+))?$`).exec(text);
  if (!found || !/\d/.test(text)) return undefined;
  const [, sign = '', digits = '', fraction] = found;
  return without_leading_zeros(`${sign}${digits.replace(/\D/g, '') || '0'}${fraction === undefined ? '' : `.${fraction}`}`);
}

const trimmed = (plain: string): string => (plain.includes('.') ? plain.replace(/\.?0+$/, '') : plain);

export function read_number(typed: string, { places = 9, sign = 'positive' }: NumberRules = {}): TypedNumber {
  const text = typed.trim().replace('−', '-').replace(/^\+/, '');
  if (text === '') return { readings: [] };
  const refuse = (problem: string, readings: string[] = []): TypedNumber => ({ problem, readings });
  const with_point = reading(text, ',', '.');
  const with_comma = reading(text, '.', ',');
  const fits = (plain: string): boolean => decimal_places(plain) <= places;

  // The console writes a decimal point, so 1.250 is 1.25, unless the field has no room for three decimal places.
  const plain_point = !text.includes(',') && with_point !== undefined && fits(with_point);
  const ambiguous = with_comma !== undefined && with_comma !== with_point && !plain_point;
  if (ambiguous) {
    const readings = [with_point, with_comma].flatMap((plain) =>
      plain === undefined ? [] : fits(plain) ? plain : trimmed(plain),
    );
    return refuse(
      `“${text}” is ambiguous, so type the number with a decimal point and no thousands separator, such as 1000.50.`,
      readings.filter(fits),
    );
  }
  if (text.endsWith('%')) return refuse('Type a plain number without a percent sign, such as 2 or 1000.50.');
  if (with_point === undefined) return refuse(`“${text}” is not a number, so type digits and a decimal point, such as 2.5.`);
  if (!fits(trimmed(with_point)))
    return refuse(places === 0 ? 'Enter a whole number.' : `Enter a number with at most ${places} decimal places.`);
  const zero = !/[1-9]/.test(with_point);
  const negative = with_point.startsWith('-') && !zero;
  if (sign === 'positive' && (zero || negative)) return refuse('Enter a number above zero.');
  if (sign === 'not negative' && negative) return refuse('Enter zero or a positive number.');
  return { value: trimmed(zero ? '0' : with_point), readings: [] };
}

/** A percentage, with or without the percent sign. `value` is the fraction: "0.2" for "20". `most` is a percentage too. */
export function read_percentage(typed: string, sign: NumberRules['sign'] = 'positive', most?: string): TypedNumber {
  const read = read_number(typed.replace(/(\d)\s*%\s*$/, '$1'), { places: 7, sign });
  if (read.value === undefined) return read;
  if (most !== undefined && compare(read.value, most) > 0) return { problem: `Enter at most ${most} %.`, readings: [] };
  return { ...read, value: ratio(read.value, '100', 9) };
}

/** The inverse of `read_percentage`. */
export const percentage_to_edit = (fraction: string): string => times(fraction, '100');

/** The sum of the typed fractions that can be read, and what it lacks of 1. */
export function total_of(fractions: TypedNumber[]): { total: string; rest: string } {
  const total = sum(...fractions.map(({ value = '0' }) => value));
  return { total, rest: minus('1', total) };
}
