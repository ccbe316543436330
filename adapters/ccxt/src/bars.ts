// Closed bars from an exchange's candles: pages of history, and the source of live bars.
import type { BarSource } from "../../kit/bar_poller.js";
import { readBar } from "../../kit/bar_values.js";
import { AdapterError, type Bar, type HistoryPage, type HistoryRequest, isoTime } from "../../kit/protocol.js";
import type { Dialect } from "./dialect.js";
import type { Transport } from "./transport.js";

/** If no later candle exists yet, a candle counts as closed this long after its end. The delay allows for a fast clock. */
const closeDelayMs = 5000;
const pollDelayMs = 250;

export interface Timeframe {
  name: string;
  ms: number;
}

/** Finds the exchange's name for an interval, such as 1h for 60m. */
export function findTimeframe({ exchange }: Dialect, interval: string): Timeframe {
  if (!exchange.has.fetchOHLCV) throw new AdapterError("unsupported", `ccxt cannot fetch bars from ${exchange.id}`);
  const names = Object.keys(exchange.timeframes ?? {}).filter((name) => /^\d+[smhdw]$/.test(name));
  const seconds = /^\d+[smhdw]$/.test(interval) ? exchange.parseTimeframe(interval) : 0;
  const name = names.find((name) => exchange.parseTimeframe(name) === seconds);
  if (!name) throw new AdapterError("unsupported", `${exchange.id} has no ${interval} bars. Use one of ${names.join(", ")}`);
  return { name, ms: seconds * 1000 };
}

async function closedBars(dialect: Dialect, symbol: string, timeframe: Timeframe, from: number, limit: number): Promise<Bar[]> {
  const requested = Math.min(Date.now(), dialect.clock.now());
  const candles = await dialect.candles(symbol, timeframe.name, from, limit);
  const closed = candles.filter(
    ([time], row) => row < candles.length - 1 || Number(time) + timeframe.ms + closeDelayMs <= requested,
  );
  return closed.flatMap(([time, ...values]) => readBar(symbol, Number(time), values) ?? []);
}

export async function historyPage(dialect: Dialect, timeframe: Timeframe, request: HistoryRequest): Promise<HistoryPage> {
  const listed = dialect.exchange.market(request.symbol).created ?? 0;
  const from = Math.max(Date.parse(request.from), listed - timeframe.ms, 1);
  const to = Date.parse(request.to);
  const now = Date.now();
  if (from >= Math.min(to, now)) return { bars: [] };
  const limit = dialect.candlesPerPage();
  const bars = await closedBars(dialect, request.symbol, timeframe, from, limit);
  const last = bars.at(-1);
  const next = last ? Date.parse(last.time) + timeframe.ms : from + limit * timeframe.ms;
  return {
    bars: bars.filter((bar) => Date.parse(bar.time) < to),
    next: next < to && next + timeframe.ms <= now ? isoTime(next) : undefined,
  };
}

export function barSource(dialect: Dialect, transport: Transport, timeframe: Timeframe): BarSource {
  return {
    lengthMs: timeframe.ms,
    delayMs: pollDelayMs,
    recentBars: (symbol) => transport.run(() => closedBars(dialect, symbol, timeframe, Date.now() - 4 * timeframe.ms, 5)),
  };
}
