// Converts the parts of an investment plan to text, and to and from the editor's fields. Pure. The server validates the whole
// plan.
import type { PlanPart, PlanRow } from './api';
import { compare, percent, rounded, sign, size } from './decimal';
import { holding_source } from './sources';
import { percentage_to_edit, read_number, read_percentage, total_of } from './typed_number';

export const products_in = (text: string): string[] => text.split(/[\s,]+/).filter((name) => name !== '');

export const abridged = (names: string[], most = 5): string =>
  names.slice(0, most).join(', ') + (names.length > most ? ` and ${names.length - most} more` : '');

export const is_held = ({ source }: { source: string }): boolean => source === '' || source === holding_source;

export const part_text = ({ weight, source, products, slots }: EditedPart): string =>
  is_held({ source })
    ? `${percent(weight, 2)} ${abridged(products)} held`
    : `${percent(weight, 2)} ${source} on ${slots === '0' ? abridged(products) : `${slots} of ${products.length} products`}`;

export const plan_text = ({ parts, cash_weight }: Pick<PlanRow, 'parts' | 'cash_weight'>): string =>
  abridged(parts.map(part_text)) + (sign(rounded(cash_weight, 4)) > 0 ? `, ${percent(cash_weight, 2)} cash` : '');

export const plan_settings_text = ({ reinvest, waits_for_signal, parts }: PlanRow): string =>
  (reinvest ? 'Dividends and interest are reinvested.' : 'Dividends and interest stay cash.') +
  (waits_for_signal && !parts.every(is_held) ? ' New money for a source waits for its next signal.' : '');

/** `before` keeps the settings that the editor does not show. */
export type PartDraft = Record<'source' | 'products' | 'weight' | 'risk' | 'leverage' | 'slots', string> & { before?: PlanPart };

export const empty_draft: PartDraft = { source: '', products: '', weight: '', risk: '100', leverage: '1', slots: '' };

export const draft_of = (part: PlanPart): PartDraft => ({
  source: is_held(part) ? '' : part.source,
  products: part.products.join(', '),
  weight: percentage_to_edit(part.weight),
  risk: percentage_to_edit(part.terms.risk_fraction),
  leverage: part.terms.leverage_max,
  slots: part.slots === '0' ? '' : part.slots,
  before: part,
});

export const is_rotation = ({ products, slots }: PartDraft): boolean => products_in(products).length > 1 || slots !== '';

export const numbers_of = (draft: PartDraft) => ({
  weight: read_percentage(draft.weight),
  risk: read_percentage(draft.risk),
  leverage: read_number(draft.leverage),
  slots: read_number(draft.slots, { places: 0 }),
});

/** The running total of the weights that can be read. */
export function weight_total(drafts: PartDraft[]): { total: string; remark: string; is_excessive: boolean } {
  const { total, rest } = total_of(drafts.map((draft) => numbers_of(draft).weight));
  const amount = percent(size(rest), 7);
  const remark = [`That is ${amount} too much.`, 'Nothing stays cash.', `The other ${amount} stays cash.`][sign(rest) + 1]!;
  return { total: percent(total, 7), remark, is_excessive: sign(rest) < 0 };
}

/** The texts to suggest for a part's products. A source can trade several, so its suggestions extend the typed list. */
export function product_suggestions(draft: PartDraft, known: string[]): string[] {
  const listed = is_held(draft) ? '' : draft.products.replace(/[^\s,]*$/, '');
  const taken = products_in(listed);
  return known.filter((product) => !taken.includes(product)).map((product) => listed + product);
}

export type EditedPart = Partial<PlanPart> & Pick<PlanPart, 'source' | 'products' | 'weight' | 'slots' | 'terms'>;

/** Returns undefined while a field is incomplete. As in a plan file, a new risk fraction below 100 % requires a stop ratio. */
export function part_of(typed: PartDraft): EditedPart | undefined {
  const draft = is_held(typed) ? { ...typed, risk: '100', leverage: '1', slots: '' } : typed;
  const { before, source } = draft;
  const { weight, risk, leverage, slots: typed_slots } = numbers_of(draft);
  const products = products_in(draft.products);
  const slots = is_rotation(draft) ? typed_slots.value : '0';
  if (products.length === 0 || !weight.value || !risk.value || !leverage.value || !slots) return undefined;
  const is_partial = (fraction: string): boolean => compare(fraction, '1') < 0;
  const keeps_rule = before && !is_held(draft) && is_partial(before.terms.risk_fraction) === is_partial(risk.value);
  const stop_required = keeps_rule ? before.terms.stop_required : is_partial(risk.value);
  const terms = { active: true, ...before?.terms, risk_fraction: risk.value, leverage_max: leverage.value, stop_required };
  const part: EditedPart = { ...before, source, products, weight: weight.value, slots, terms };
  // The server's default for the conversion depends on whether the part is held, and a domestic product never converts.
  const is_same_holding = before && is_held(before) && is_held(draft) && before.products[0] === products[0];
  if (before && (is_held(before) || is_held(draft)) && !is_same_holding) delete part.auto_convert;
  return part;
}

const integers = ['slots', 'ticks', 'limit_ticks', 'patience_ms', 'window_ms', 'exit_wait_ms'];

/** A response has its integers as text, but a command takes numbers. */
export const command_parts = (parts: EditedPart[]): object[] =>
  JSON.parse(JSON.stringify(parts), (name, value) => (integers.includes(name) ? Number(value) : value));
