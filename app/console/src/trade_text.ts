// Labels and chart price levels for trades. Pure.
import type { OpenTradeRow } from './api';
import { capitalized } from './rules';
import { holding_source } from './sources';

/** A held part and delivered shares get no signals, so they have no stop and no sizing. */
export const follows_signals = (source: string): boolean => source !== holding_source && source !== 'delivered';

const exit_reasons: Record<string, string> = {
  stop: 'Protective stop',
  stop_loss: 'Stop-loss rule',
  take_profit: 'Take-profit',
  close_out: 'Close-out',
  operator: 'Closed by hand',
  reconciliation: 'Closed at the broker',
};

export const exit_reason_text = (reason: string): string => exit_reasons[reason] ?? capitalized(reason.replaceAll('_', ' '));

export type Level = { name: 'Entry' | 'Stop' | 'Sizing stop (no order)'; price: string; since: string };

/** The lines of the position that was opened first. A protective stop replaces the level that only sized the position. */
export function levels_of(trades: OpenTradeRow[]): Level[] {
  const [first] = [...trades].sort((a, b) => Date.parse(a.opened_at) - Date.parse(b.opened_at));
  if (!first) return [];
  const { entry_price, opened_at: since, sizing_stop, stop } = first;
  const levels: Level[] = [{ name: 'Entry', price: entry_price, since }];
  if (stop?.level) levels.push({ name: 'Stop', price: stop.level, since });
  else if (sizing_stop) levels.push({ name: 'Sizing stop (no order)', price: sizing_stop, since });
  return levels;
}

export type PlacedLevel = { y: number; beyond?: 'above' | 'below' };

/** The candles, from `low` to `high`, set the axis. A level more than half of their range away is marked at its edge. */
export function place_level(level: number, low: number, high: number): PlacedLevel {
  const reach = (high - low) / 2;
  if (reach > 0 && level > high + reach) return { y: high, beyond: 'above' };
  if (reach > 0 && level < low - reach) return { y: low, beyond: 'below' };
  return { y: level };
}
