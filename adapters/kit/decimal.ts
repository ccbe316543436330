// Exact arithmetic on decimal strings with up to 18 decimals. Further decimals are truncated.

const decimals = 18;
const one = 10n ** BigInt(decimals);
const pattern = /^([+-]?)(?=\.?\d)(\d*)(?:\.(\d*))?(?:e([+-]?\d{1,3}))?$/i;

export const isDecimal = (value: unknown): value is string | number => pattern.test(String(value));

function toUnits(value: string | number): bigint {
  const parts = pattern.exec(String(value));
  if (!parts) throw new Error(`expected a decimal number, but got "${value}"`);
  const [, sign, whole = "", fraction = "", exponent = "0"] = parts;
  const digits = BigInt(whole + fraction);
  const shift = decimals - fraction.length + Number(exponent);
  const units = shift >= 0 ? digits * 10n ** BigInt(shift) : digits / 10n ** BigInt(-shift);
  return sign === "-" ? -units : units;
}

function toText(units: bigint): string {
  const size = units < 0n ? -units : units;
  const fraction = (size % one).toString().padStart(decimals, "0").replace(/0+$/, "");
  return `${units < 0n ? "-" : ""}${size / one}${fraction ? `.${fraction}` : ""}`;
}

/** Formats without an exponent or trailing zeros: "1e-8" becomes "0.00000001". Throws if the value is missing or not a number. */
export const plain = (value: string | number | undefined): string => toText(toUnits(value ?? "nothing"));
export const add = (...terms: string[]): string => toText(terms.reduce((sum, term) => sum + toUnits(term), 0n));
export const subtract = (a: string, b: string): string => toText(toUnits(a) - toUnits(b));
export const multiply = (a: string, b: string): string => toText((toUnits(a) * toUnits(b)) / one);
export const divide = (a: string, b: string): string => toText((toUnits(a) * one) / toUnits(b));
export const negate = (value: string): string => toText(-toUnits(value));
export const abs = (value: string): string => plain(value).replace("-", "");
export const sign = (value: string): number => Math.sign(Number(toUnits(value)));
export const compare = (a: string, b: string): number => sign(subtract(a, b));
export const isMultiple = (value: string, step: string): boolean => toUnits(value) % toUnits(step) === 0n;

/** Rounds toward zero. */
export function truncate(value: string, places: number): string {
  const units = toUnits(value);
  return toText(units - (units % 10n ** BigInt(decimals - places)));
}

/** Rounds to the nearest multiple of `step`. Ties round away from zero. */
export function round(value: string, step: string): string {
  const [units, stepUnits] = [toUnits(value), toUnits(step)];
  const shifted = units + (units < 0n ? -stepUnits : stepUnits) / 2n;
  return toText(shifted - (shifted % stepUnits));
}
