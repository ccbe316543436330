// The exchange's clock, as an offset from this machine's.
import type { Exchange } from "ccxt";
import { AdapterError, type Check } from "../../kit/protocol.js";
import { required } from "./translate.js";

const noticeableMs = 1000;
const offsetMsMax = 60_000;

export class ExchangeClock {
  /** Positive if the exchange is ahead. */
  offsetMs = 0;
  /** Deadlines come from this machine's clock and are never extended. If it lags this much, every order arrives too late. */
  lagMsMax = Infinity;

  constructor(private readonly exchange: Exchange) {}

  now(): number {
    return Date.now() + this.offsetMs;
  }

  /** Returns the exchange's time at the moment when either clock (local or exchange) first reaches `time`. */
  earliest(time: string): number {
    return Date.parse(time) + Math.min(this.offsetMs, 0);
  }

  /** Fetches the exchange's time, and sets the smallest offset that is consistent with it, so that latency adds no error. */
  async read(): Promise<number> {
    const before = Date.now();
    const time = required(await this.exchange.fetchTime(), "time");
    const resolution = time % 1000 === 0 ? 999 : 0; // Kraken and Coinbase report whole seconds
    this.offsetMs = time + resolution < before ? time - before : Math.max(0, time - Date.now());
    return time;
  }

  /** Returns a message about the clock difference, or "" if the clocks agree. */
  advice(): string {
    if (Math.abs(this.offsetMs) < noticeableMs) return "";
    const difference = `${Math.round(Math.abs(this.offsetMs) / 1000)} s ${this.offsetMs > 0 ? "behind" : "ahead of"}`;
    return `this machine's clock is ${difference} the exchange's. Synchronize it with NTP`;
  }

  /** Throws while the local clock lags too much to send orders, so that the status shows the problem before an exit is due. */
  async requireUsable(): Promise<void> {
    if (this.offsetMs >= this.lagMsMax) await this.read();
    if (this.offsetMs >= this.lagMsMax)
      throw new AdapterError("unavailable", `every order would miss its deadline, because ${this.advice()}`);
  }

  check(): Check {
    const text = this.advice();
    if (!text) return { name: "clock", result: "good", text: "within a second of the exchange's" };
    return {
      name: "clock",
      result: Math.abs(this.offsetMs) < offsetMsMax && this.offsetMs < this.lagMsMax ? "warning" : "missing",
      text,
    };
  }
}
