// Entries and exits for a price chart, from a subscription's fills or a source's signals. Pure.
import { is_trade } from './activity_text';
import type { FillRow, IntentRow, SignalRow } from './api';
import { compare, grouped, minus, price, sign, size } from './decimal';
import { ms_of } from './time';

export type MarkKind = 'Long entry' | 'Short entry' | 'Exit' | 'Other fill';
export type TradeMark = { at: string; kind: MarkKind; price: string | undefined; text: string };

type Fill = Pick<FillRow, 'at' | 'quantity' | 'price' | 'intent' | 'moved'>;
type Intent = Pick<IntentRow, 'intent' | 'target' | 'wanted'>;

/** A resting stop has no intent, so its fills have the number 0. */
export const is_of_stop = (intent = ''): boolean => intent.endsWith('#0');

/** A reversal counts as an entry in its new direction. */
function kind_of({ target, wanted }: Intent): MarkKind {
  const before = minus(target, wanted);
  if (sign(target) === 0 || (sign(target) === sign(before) && compare(size(target), size(before)) < 0)) return 'Exit';
  return sign(target) > 0 ? 'Long entry' : 'Short entry';
}

export function marks_of_fills(fills: Fill[], intents: Intent[]): TradeMark[] {
  const kinds = new Map(intents.map((intent) => [intent.intent, kind_of(intent)]));
  return fills
    .filter((fill) => is_trade(fill) && sign(fill.quantity) !== 0)
    .map((fill) => ({
      at: fill.at,
      kind: kinds.get(fill.intent ?? '') ?? (is_of_stop(fill.intent) ? 'Exit' : 'Other fill'),
      price: fill.price,
      text: `${sign(fill.quantity) < 0 ? 'sold' : 'bought'} ${grouped(size(fill.quantity))} at ${price(fill.price)}`,
    }));
}

export const marks_of_signals = (signals: Pick<SignalRow, 'at' | 'direction' | 'price' | 'source'>[]): TradeMark[] =>
  signals.map((signal) => ({
    at: signal.at,
    kind: signal.direction > 0 ? 'Long entry' : signal.direction < 0 ? 'Short entry' : 'Exit',
    price: sign(signal.price) === 0 ? undefined : signal.price,
    text: `signal from ${signal.source}`,
  }));

/** The index of the candle in which `at` falls, or -1. A trade at a close belongs to the candle that caused it. */
export function candle_index(candles: { opened_at: string; closed_at: string }[], at: string): number {
  const time = ms_of(at);
  if (!candles[0] || time <= ms_of(candles[0].opened_at)) return -1;
  const index = candles.findIndex(({ closed_at }) => ms_of(closed_at) >= time);
  return index < 0 ? candles.length - 1 : index;
}
