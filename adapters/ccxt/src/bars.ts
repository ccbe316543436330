// Closed bars from an exchange's candles: pages of history, and a live feed that polls after each close.
import { setTimeout as sleep } from "node:timers/promises";
import { plain } from "../../kit/decimal.js";
import { errorText } from "../../kit/lines.js";
import { AdapterError, type Bar, type Emit, type HistoryPage, type HistoryRequest, isoTime } from "../../kit/protocol.js";
import type { Dialect } from "./dialect.js";
import type { Transport } from "./transport.js";

/** Without a later candle as proof, a candle counts as closed this long after its end. It covers a clock that is ahead. */
const closeDelayMs = 5000;
const pollDelayMs = 250;
const retryMsMax = 60_000;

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
  const requested = Date.now();
  const candles = await dialect.candles(symbol, timeframe.name, from, limit);
  const closed = candles.filter(
    ([time], row) => row < candles.length - 1 || Number(time) + timeframe.ms + closeDelayMs <= requested,
  );
  return closed.map(([time, open, high, low, close, volume]) => ({
    time: isoTime(Number(time)),
    open: plain(open),
    high: plain(high),
    low: plain(low),
    close: plain(close),
    volume: plain(volume ?? 0),
  }));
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

/** Emits the newest closed bar, and then each new one, until the process ends. The host fills any gap from history. */
export async function followBars(dialect: Dialect, transport: Transport, symbol: string, timeframe: Timeframe, emit: Emit) {
  let newest = 0;
  let retryMs = 0;
  for (;;) {
    let waitMs: number;
    try {
      const from = Date.now() - 3 * timeframe.ms;
      const bars = await transport.run(() => closedBars(dialect, symbol, timeframe, from, 5));
      for (const bar of newest ? bars.filter((bar) => Date.parse(bar.time) > newest) : bars.slice(-1)) {
        emit("bar", { ...bar, symbol });
        newest = Date.parse(bar.time);
        retryMs = 0;
      }
      waitMs = newest + 2 * timeframe.ms + pollDelayMs - Date.now();
    } catch (error) {
      if (retryMs === 0) console.error(`cannot fetch bars of ${symbol}: ${errorText(error)}`);
      waitMs = error instanceof AdapterError ? (error.retryAfterMs ?? 0) : 0;
    }
    retryMs = Math.min(Math.max(2 * retryMs, pollDelayMs), retryMsMax);
    await sleep(Math.max(waitMs, retryMs), undefined, { ref: false });
  }
}
