// Live bars for a broker that does not stream them. Each symbol is polled after each close until its bar has appeared.
import { errorText } from "./lines.js";
import { AdapterError, type Bar, type Emit } from "./protocol.js";

export interface BarSource {
  lengthMs: number;
  /** The time from a close to the first request, and the shortest pause between two requests for one symbol. */
  delayMs: number;
  /** The newest closed bars, oldest first. It may omit those that open before `from`. */
  recentBars(symbol: string, from: number): Promise<Bar[]>;
}

interface Subscription {
  symbol: string;
  /** The open time of the last bar that was emitted. */
  newest: number;
  due: number;
  failures: number;
}

const dayMs = 86_400_000;
const retryMsMax = 60_000;
/**
 * How often to check for due polls. One long timer would fire hours late after a laptop sleeps. Tests with a shifted clock
 * shorten this interval.
 */
export const clockCheck = { intervalMs: 250 };
/** More parallel requests would queue in the rate limiter ahead of the host's queries. */
const parallelRequests = 4;
/** The host fills a longer gap from history. */
const barsPerPollMax = 3;

function nextPoll({ lengthMs, delayMs }: BarSource, newest: number, requested: number): number {
  const expected = newest + 2 * lengthMs + delayMs;
  if (expected > requested) return expected;
  // The bar is late, or the market was closed. The pause grows with the time since the last close.
  const period = Math.min(lengthMs, dayMs);
  const overdueMs = (requested - expected) % period;
  return requested + Math.min(delayMs + 2 * overdueMs, Math.max(retryMsMax, period / 288), period - overdueMs);
}

async function poll(source: BarSource, subscription: Subscription, emit: Emit): Promise<void> {
  const { symbol, newest } = subscription;
  const requested = Date.now();
  try {
    const bars = (await source.recentBars(symbol, newest + 1)).filter((bar) => Date.parse(bar.time) > newest);
    if (Date.now() < requested - 1000) {
      subscription.due = 0; // the clock was ahead, so the last bar may not have closed
      return;
    }
    for (const bar of bars.slice(newest ? -barsPerPollMax : -1)) {
      emit("bar", { symbol, ...bar });
      subscription.newest = Date.parse(bar.time);
    }
    subscription.failures = 0;
    subscription.due = nextPoll(source, subscription.newest, requested);
  } catch (error) {
    if (subscription.failures === 0) console.error(`cannot fetch the bars of ${symbol}: ${errorText(error)}`);
    const backoffMs = Math.min(source.delayMs * 2 ** subscription.failures++, retryMsMax);
    subscription.due = Date.now() + Math.max(backoffMs, error instanceof AdapterError ? (error.retryAfterMs ?? 0) : 0);
  }
}

/** Emits each symbol's newest closed bar, and then each new one, until the process ends. */
export function pollBars(source: BarSource, symbols: string[], emit: Emit): void {
  const idle = new Set<Subscription>(symbols.map((symbol) => ({ symbol, newest: 0, due: 0, failures: 0 })));
  let last = Date.now();
  const dispatch = () => {
    const setBack = Date.now() < last - 1000;
    last = Date.now();
    if (setBack) for (const subscription of idle) subscription.due = subscription.newest = 0;
    for (const subscription of idle) {
      if (symbols.length - idle.size === parallelRequests) return;
      if (subscription.due > Date.now()) continue;
      idle.delete(subscription);
      void poll(source, subscription, emit).then(() => {
        idle.add(subscription);
        dispatch();
      });
    }
  };
  setInterval(dispatch, clockCheck.intervalMs).unref();
  dispatch();
}
