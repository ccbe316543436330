// Tracks the rate limit of Alpaca's trading API. Exits, stops and cancels are always sent. Other requests are refused before they
// use up the quota that is reserved for those.
import { errors } from "@alpacahq/alpaca-trade-api";
import { AdapterError } from "../../kit/protocol.js";

const windowMs = 60_000;
/** Half of the usual limit, so that a large account can still be queried. */
const reserveMax = 100;
/** The quota that each kind of request leaves unused on top of the reserve. An entry needs no query, so it has priority. */
const margins = { entry: 10, query: 20 };

export type RequestKind = "exit" | keyof typeof margins;

export class RateLimit {
  /** The number of requests that would close every position. */
  reserve = (): number => 0;
  private remaining = 0;
  private resetsAt = 0;
  private inFlight = 0;

  async spend<Result>(kind: RequestKind, request: () => Promise<Result>): Promise<Result> {
    const pauseMs = this.resetsAt - Date.now();
    const isKnown = pauseMs > 0 && pauseMs <= windowMs; // a longer pause was set before the clock went back
    if (kind !== "exit" && isKnown && this.remaining - this.inFlight <= Math.min(this.reserve(), reserveMax) + margins[kind])
      throw new AdapterError("rate_limited", "the rest of Alpaca's rate limit is reserved for exits", pauseMs);
    this.inFlight++;
    try {
      return await request();
    } finally {
      this.inFlight--;
    }
  }

  read(headers: Headers): void {
    const limit = errors.parseRateLimit(headers);
    if (limit?.remaining === undefined) return;
    const now = Date.now();
    this.remaining = limit.remaining;
    this.resetsAt = Math.min(Math.max(limit.reset?.getTime() ?? 0, now + 1000), now + windowMs);
  }
}
