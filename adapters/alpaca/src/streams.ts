// Order updates and live bars. A stream that fails reconnects by itself, and the host's polling covers the gap.
import { streaming } from "@alpacahq/alpaca-trade-api";
import { errorText } from "../../kit/lines.js";
import { type Emit, isoTime } from "../../kit/protocol.js";
import { dayMs, isRegular, minuteMs, newYorkDate, type Session, sessions } from "./calendar.js";
import type { Client } from "./client.js";
import { history, intervalMs, toBar } from "./history.js";
import { toOrder } from "./orders.js";

/** Alpaca completes a bar a few seconds after its end. */
const barDelayMs = 5000;
const barRetryMs = 30_000;

export class Streams {
  private updates?: streaming.TradingStream;
  private prices?: streaming.StockDataStream;
  private polling = false;
  private today?: { date: string; sessions: Session[] };

  constructor(
    private readonly client: Client,
    private readonly symbols: string[],
    private readonly emit: Emit,
  ) {}

  /** May be called again. That reopens a stream which Alpaca has refused. */
  start(barInterval?: string): void {
    const length = barInterval === undefined ? undefined : intervalMs(barInterval);
    this.updates ??= this.orderStream();
    this.updates.connect();
    if (length === minuteMs) {
      this.prices ??= this.barStream();
      this.prices.connect();
    } else if (barInterval !== undefined && !this.polling) {
      this.polling = true;
      for (const symbol of this.symbols) void this.pollBars(symbol, barInterval);
    }
  }

  private optionsFor(path: string) {
    const url = this.client.options.mockUrl?.replace("http", "ws").concat(path);
    return { url, maxReconnectAttempts: streaming.UNLIMITED_RECONNECT_ATTEMPTS, maxReconnectMs: 30_000 };
  }

  // Fills are taken from the account activities alone, so that each has one id. An update makes the host fetch them.
  private orderStream(): streaming.TradingStream {
    const stream = this.client.sdk.trading.stream(this.optionsFor("/stream"));
    stream.onError((error) => console.error(`order stream: ${error}`));
    stream.onTradeUpdate(({ order }) => {
      if (this.symbols.includes(order.symbol ?? "")) this.emit("order", toOrder(order));
    });
    stream.subscribeTradeUpdates();
    return stream;
  }

  private barStream(): streaming.StockDataStream {
    const { feed } = this.client.options;
    const stream = this.client.sdk.marketData.stockStream({ feed, ...this.optionsFor(`/v2/${feed}`) });
    let previous = Promise.resolve();
    stream.onError((error) => console.error(`bar stream: ${error}`));
    stream.onBar((bar) => {
      previous = previous.then(() => this.publish(bar)).catch((error) => console.error(`skipped a bar: ${errorText(error)}`));
    });
    stream.subscribeForBars(this.symbols);
    return stream;
  }

  private async publish({ symbol, timestamp, open, high, low, close, volume }: streaming.StreamBar): Promise<void> {
    const time = timestamp.getTime();
    if (!this.client.options.extendedHours) {
      const date = newYorkDate(time);
      if (this.today?.date !== date) this.today = { date, sessions: await sessions(this.client, time, time) };
      if (!isRegular(this.today.sessions, time)) return;
    }
    this.emit("bar", { symbol, ...toBar(time, { o: open, h: high, l: low, c: close, v: volume }) });
  }

  // Alpaca streams only minute bars. A longer one is fetched when it has closed, and so equals the downloaded one.
  private async pollBars(symbol: string, interval: string): Promise<never> {
    const length = intervalMs(interval);
    const grid = Math.min(length, dayMs);
    const untilNext = () => grid - ((Date.now() - barDelayMs) % grid);
    for (let wait = untilNext(); ; ) {
      await new Promise((resolve) => setTimeout(resolve, wait));
      const closed = Date.now() - (Date.now() % grid);
      try {
        const { bars } = await history(this.client, { symbol, interval, from: isoTime(closed - length), to: isoTime(closed) });
        for (const bar of bars) this.emit("bar", { symbol, ...bar });
        wait = untilNext();
      } catch (error) {
        console.error(`cannot fetch the bar of ${symbol}: ${errorText(error)}`);
        wait = Math.min(barRetryMs, untilNext());
      }
    }
  }
}
