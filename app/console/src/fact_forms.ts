// The form for each kind of fact (a corporate action, or a payment that is not a trade), and its conversion to a request. Pure.
import type { FactKind, FactToBook } from './api';
import { negative, ratio } from './decimal';
import { read_number, type NumberRules } from './typed_number';

type FieldType = 'product' | 'investor' | 'text' | 'date' | 'count' | 'positive' | 'price' | 'amount' | 'cost' | 'percentage';
/** `name` is a field of AccountFact, or one of the request's dates. A `cost` is typed as a positive amount. */
export type FactField = { name: string; label: string; type: FieldType; required?: boolean };
export type FactForm = { title: string; date: string; fields: FactField[] };

const optional = (name: string, label: string, type: FieldType): FactField => ({ name, label, type });
const required = (name: string, label: string, type: FieldType): FactField => ({ name, label, type, required: true });

const product = required('product', 'Product', 'product');
const into = required('into', 'Product that is delivered', 'product');
const shares = [required('new_shares', 'New shares', 'count'), required('old_shares', 'For old shares', 'count')];
const per_share = required('per_unit', 'Amount per share', 'positive');
const pay_date = optional('pay_date', 'Pay date', 'date');
const from_date = optional('from_date', 'Start of the period', 'date');
const currency = optional('currency', 'Currency', 'text');
const cost = required('broker_amount', 'Amount charged (a refund is negative)', 'cost');
const paid = optional('broker_amount', 'Amount that the broker booked (negative if paid)', 'amount');
const fee = optional('broker_fee', 'Broker’s fee', 'positive');
const fraction = [
  optional('broker_amount', 'Broker’s cash for the fraction of a share', 'amount'),
  optional('broker_position', 'Broker’s position afterwards, if it rounded up', 'amount'),
];
const last_close = optional('price', 'Last close before the change', 'price');
const underlying = optional('price', 'Price of the underlying', 'price');
const form = (title: string, date: string, ...fields: FactField[]): FactForm => ({ title, date, fields });

export const fact_forms: Partial<Record<FactKind, FactForm>> = {
  dividend: form(
    'Dividend',
    'Ex-date',
    product,
    per_share,
    pay_date,
    optional('rate', 'Withholding tax (%)', 'percentage'),
    paid,
    optional('broker_tax', 'Tax that the broker withheld', 'positive'),
  ),
  withholding_tax: form('Withholding tax', 'Date', product, cost, optional('from_date', 'Ex-date of the dividend', 'date')),
  return_of_capital: form('Return of capital', 'Ex-date', product, per_share, pay_date, paid),
  funding: form(
    'Funding',
    'Time',
    product,
    optional('rate', 'Funding rate (%)', 'percentage'),
    optional('price', 'Mark price', 'price'),
    paid,
  ),
  borrow_fee: form('Borrow fee', 'End of the period', product, cost, from_date),
  interest: form(
    'Interest',
    'End of the period',
    required('broker_amount', 'Interest received (negative if charged)', 'amount'),
    from_date,
    currency,
  ),
  account_charge: form(
    'Account charge',
    'Date',
    cost,
    from_date,
    optional('investor', 'Investor who bears it alone', 'investor'),
    currency,
  ),
  broker_fee: form('Broker fee', 'Date', product, cost, optional('trade', 'Execution id of the fill', 'text'), currency),
  cash_in_lieu: form('Cash in lieu', 'Date', product, required('broker_amount', 'Broker’s whole payment', 'amount')),
  split: form('Split', 'First day in new shares', product, ...shares, last_close, ...fraction),
  ticker_change: form('Ticker change', 'Date', product, required('symbol', 'New ticker', 'text')),
  share_exchange: form(
    'Share exchange',
    'Date',
    product,
    into,
    ...shares,
    optional('per_unit', 'Cash per old share', 'amount'),
    optional('quantity', 'Old shares, if not all', 'positive'),
    last_close,
    ...fraction,
    fee,
  ),
  spin_off: form(
    'Spin-off',
    'Ex-date',
    product,
    into,
    ...shares,
    optional('rate', 'Cost basis that moves (%)', 'percentage'),
    optional('price', 'Price of one delivered share', 'price'),
    ...fraction,
    fee,
  ),
  expiry: form('Expiry', 'Last trading day', product, optional('price', 'Settlement price', 'price'), fee),
  exercise: form('Exercise', 'Date', product, underlying, optional('quantity', 'Contracts exercised early', 'positive'), fee),
  assignment: form('Assignment', 'Date', product, required('quantity', 'Contracts assigned', 'positive'), underlying, fee),
  cash_offer: form(
    'Cash offer',
    'Date',
    product,
    required('price', 'Amount per share', 'price'),
    optional('quantity', 'Shares, if not all', 'positive'),
    fee,
  ),
  delisting: form('Delisting', 'Date', product, optional('price', 'Amount per share', 'price'), fee),
};

export const fee_kinds: FactKind[] = ['management_fee', 'performance_fee', 'provider_share'];

const other_kinds: Partial<Record<FactKind, string>> = {
  conversion: 'Currency conversion',
  opening_balance: 'Opening balance',
  lending_income: 'Lending income',
  coupon: 'Coupon',
  management_fee: 'Management fee',
  performance_fee: 'Performance fee',
  provider_share: 'Provider’s share',
  write_off: 'Write-off',
};
export const kind_title = (kind: FactKind): string => fact_forms[kind]?.title ?? other_kinds[kind] ?? kind;

/** Validation rules of the numeric field types. */
export const number_rules: Partial<Record<FieldType, NumberRules>> = {
  count: { places: 0 },
  positive: {},
  price: { sign: 'any' },
  amount: { sign: 'any' },
  cost: { sign: 'any' },
  percentage: { sign: 'any', places: 7 },
};

const is_date = (text: string): boolean => /^\d{4}-\d\d-\d\d(T\d\d:\d\d:\d\d(\.\d+)?Z)?$/.test(text);

function value_of({ type }: FactField, text: string): string | number | undefined {
  if (type === 'date') return is_date(text) ? text : undefined;
  const rules = number_rules[type];
  const value = rules ? read_number(text, rules).value : text;
  if (value === undefined) return undefined;
  if (type === 'count') return Number(value);
  if (type === 'percentage') return ratio(value, '100', 9);
  return type === 'cost' ? negative(value) : value;
}

/**
 * Builds the request, or returns undefined if a required field is empty or any field is invalid. `typed.date` is the effective
 * date.
 */
export function fact_request(kind: FactKind, typed: Record<string, string>): FactToBook | undefined {
  const values: Record<string, string | number> = {};
  for (const field of [required('date', '', 'date'), ...(fact_forms[kind]?.fields ?? [])]) {
    const text = (typed[field.name] ?? '').trim();
    if (text === '' && !field.required) continue;
    const value = text === '' ? undefined : value_of(field, text);
    if (value === undefined) return undefined;
    values[field.name] = value;
  }
  const { date, pay_date: pay, from_date: from, ...fact } = values;
  return {
    fact: { kind, ...fact },
    date: String(date),
    ...(pay !== undefined && { pay_date: String(pay) }),
    ...(from !== undefined && { from_date: String(from) }),
  };
}
