// Order updates and live bars. A stream that fails reconnects by itself, and the host's polling covers the gap.
import { streaming } from "@alpacahq/alpaca-trade-api";
import { type BarSource, pollBars } from "../../kit/bar_poller.js";
import { readBar } from "../../kit/bar_values.js";
import { errorText } from "../../kit/lines.js";
import { type Emit, isoTime } from "../../kit/protocol.js";
import { closureMsMax, isRegular, minuteMs, sessions } from "./calendar.js";
import type { Client } from "./client.js";
import { barDelayMs, history, intervalMs } from "./history.js";
import type { OrderChains } from "./order_chains.js";

export class Streams {
  private updates?: streaming.TradingStream;
  private prices?: streaming.StockDataStream;
  private polling = false;

  constructor(
    private readonly client: Client,
    private readonly chains: OrderChains,
    private readonly symbols: string[],
    private readonly emit: Emit,
  ) {}

  /** Connects the streams. A repeated call reopens any stream that Alpaca has refused. */
  start(barInterval?: string): void {
    const length = barInterval === undefined ? undefined : intervalMs(barInterval);
    this.updates ??= this.orderStream();
    this.updates.connect();
    if (length === minuteMs) {
      this.prices ??= this.barStream();
      this.prices.connect();
    } else if (barInterval !== undefined && !this.polling) {
      this.polling = true;
      pollBars(this.barSource(barInterval), this.symbols, this.emit);
    }
  }

  private optionsFor(path: string) {
    const url = this.client.options.mockUrl?.replace("http", "ws").concat(path);
    return { url, maxReconnectAttempts: streaming.UNLIMITED_RECONNECT_ATTEMPTS, maxReconnectMs: 30_000 };
  }

  // Fills come only from the account activities, so that each has a single id. An order update prompts the host to fetch them.
  private orderStream(): streaming.TradingStream {
    const stream = this.client.sdk.trading.stream(this.optionsFor("/stream"));
    stream.onError((error) => console.error(`order stream: ${error}`));
    stream.onTradeUpdate(({ order }) => {
      if (!this.symbols.includes(order.symbol ?? "")) return;
      this.chains.report(order).then(
        (report) => this.emit("order", report),
        (error) => console.error(`skipped an order update: ${errorText(error)}`),
      );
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
    if (!this.client.options.extendedHours && !isRegular(await sessions(this.client, time, time), time)) return;
    const bar = readBar(symbol, time, [open, high, low, close, volume]);
    if (bar) this.emit("bar", { symbol, ...bar });
  }

  // Alpaca streams only minute bars. Longer bars are polled after they close, so they match the historical bars.
  private barSource(interval: string): BarSource {
    const lengthMs = intervalMs(interval);
    const recentBars = async (symbol: string, wanted: number) => {
      const from = isoTime(Math.max(wanted, Date.now() - closureMsMax - 2 * lengthMs));
      return (await history(this.client, { symbol, interval, from, to: isoTime(Date.now()) })).bars;
    };
    return { lengthMs, delayMs: barDelayMs, recentBars };
  }
}
