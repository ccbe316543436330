// Exact decimal arithmetic and formatting on strings. It uses BigInt, so no amount ever passes through a JavaScript number.
type Exact = { units: bigint; places: number };

function exact(text: string): Exact {
  const found = /^([+-]?)(\d+)(?:\.(\d+))?$/.exec(text);
  if (!found) throw new Error(`not a number: ${text}`);
  const [, sign = '', whole = '', part = ''] = found;
  return { units: BigInt(`${sign === '-' ? '-' : ''}${whole}${part}`), places: part.length };
}

function to_text({ units, places }: Exact): string {
  const digits = (units < 0n ? -units : units).toString().padStart(places + 1, '0');
  const part = places ? digits.slice(-places).replace(/0+$/, '') : '';
  const whole = digits.slice(0, digits.length - places);
  return `${units < 0n ? '-' : ''}${whole}${part && `.${part}`}`;
}

const scaled = ({ units, places }: Exact, to: number): bigint => units * 10n ** BigInt(to - places);

/** Integer division that rounds half away from zero. */
function divided(units: bigint, by: bigint): bigint {
  const negative = units < 0n !== by < 0n;
  const [a, b] = [units < 0n ? -units : units, by < 0n ? -by : by];
  const result = (a * 2n + b) / (b * 2n);
  return negative ? -result : result;
}

export const is_number = (text: string): boolean => /^[+-]?\d+(\.\d+)?$/.test(text);

export function sign(text: string): -1 | 0 | 1 {
  const { units } = exact(text);
  return units < 0n ? -1 : units > 0n ? 1 : 0;
}

export const negative = (text: string): string => to_text({ ...exact(text), units: -exact(text).units });
export const size = (text: string): string => (sign(text) < 0 ? negative(text) : to_text(exact(text)));

export function sum(...texts: string[]): string {
  const all = texts.map(exact);
  const places = Math.max(0, ...all.map((one) => one.places));
  return to_text({ units: all.reduce((total, one) => total + scaled(one, places), 0n), places });
}

export const minus = (a: string, b: string): string => sum(a, negative(b));
export const compare = (a: string, b: string): -1 | 0 | 1 => sign(minus(a, b));

export function times(a: string, b: string): string {
  const [x, y] = [exact(a), exact(b)];
  return to_text({ units: x.units * y.units, places: x.places + y.places });
}

/** Returns a / b rounded to `places` decimal places, or undefined if b is 0. */
export function ratio(a: string, b: string, places: number): string | undefined {
  const [x, y] = [exact(a), exact(b)];
  if (y.units === 0n) return undefined;
  const shift = places + y.places - x.places;
  const [numerator, denominator] =
    shift >= 0 ? [x.units * 10n ** BigInt(shift), y.units] : [x.units, y.units * 10n ** BigInt(-shift)];
  return to_text({ units: divided(numerator, denominator), places });
}

/** Rounds or pads to exactly `places` decimal places. */
export function rounded(text: string, places: number): string {
  const one = exact(text);
  const units = one.places <= places ? scaled(one, places) : divided(one.units, 10n ** BigInt(one.places - places));
  const digits = (units < 0n ? -units : units).toString().padStart(places + 1, '0');
  const point = digits.length - places;
  return `${units < 0n ? '-' : ''}${digits.slice(0, point)}${places ? `.${digits.slice(point)}` : ''}`;
}

/** Formats for display, with thousands separators and a typographic minus sign. */
export function grouped(text: string): string {
  const [whole = '', part] = text.replace(/^[+-]/, '').split('.');
  const separated = whole.replace(/\B(?=(\d{3})+$)/g, ',');
  return `${text.startsWith('-') ? '−' : ''}${separated}${part === undefined ? '' : `.${part}`}`;
}

/** The decimal places of a currency's smallest unit: 2 for "0.01", 0 for "1". */
export const places_of = (unit: string): number => exact(to_text(exact(unit))).places;

export const money = (text: string, places = 2): string => grouped(rounded(text, places));

/** Formats a gain or a loss with an explicit sign. Zero has no sign. */
export function signed(text: string, places?: number): string {
  const shown = places === undefined ? text : rounded(text, places);
  return sign(shown) > 0
    ? `+${grouped(shown)}`
    : sign(shown) < 0
      ? grouped(shown)
      : grouped(size(shown) === '0' ? shown.replace('-', '') : shown);
}

/** Formats a price with at least two decimal places. Further places are shown up to six significant digits. */
export function price(text: string): string {
  const [whole = '', part = ''] = text.replace(/^[+-]/, '').split('.');
  const places_max = Math.max(2, whole === '0' ? 6 + part.search(/[1-9]|$/) : 6 - whole.length);
  return grouped(rounded(text, Math.min(places_max, Math.max(2, part.length))).replace(/(\.\d\d\d*?)0+$/, '$1'));
}

/** Formats a ratio as a percentage: "0.01" becomes "1 %". */
export const percent = (text: string, places = 1): string => `${grouped(to_text(exact(rounded(times(text, '100'), places))))} %`;

/** Formats a ratio in percent, without the unit: "0.01" with one place becomes "1.0". */
export const hundredths = (text: string, places: number, with_sign = false): string =>
  (with_sign ? signed : money)(times(text, '100'), places);

/** Formats a ratio as a percentage with exactly two decimal places: "0.01" becomes "+1.00 %". */
export const fixed_percent = (text: string, with_sign: boolean): string => `${hundredths(text, 2, with_sign)} %`;
