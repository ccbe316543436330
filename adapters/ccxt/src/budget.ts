// One rate limit of an exchange, as a token bucket. A request's cost is the time that the exchange takes to refill its tokens.
import { AdapterError } from "../../kit/protocol.js";

/** The longest that a query waits for tokens. It is half of the host's default request timeout. */
const waitMsMax = 15_000;
/** The maximum delay that orders and cancels can impose on the next query, which is needed to confirm them. */
const debtMsMax = 2000;

export class RequestBudget {
  private spentUntil = 0;
  private pausedUntil = 0;
  private spentAt = 0;

  constructor(private readonly burstMs: number) {}

  static sleep(durationMs: number): Promise<void> {
    return new Promise((resolve) => setTimeout(resolve, durationMs));
  }

  /** Waits until the request may be sent. Throws `rate_limited` instead of waiting long. */
  async spend(costMs: number): Promise<void> {
    const now = this.now();
    if (this.pausedUntil > now)
      throw new AdapterError("rate_limited", "the exchange has reported that its rate limit is exceeded", this.pausedUntil - now);
    const spentUntil = Math.max(this.spentUntil, now - this.burstMs) + costMs;
    const waitMs = spentUntil - now;
    if (waitMs > waitMsMax && this.spentUntil > now)
      throw new AdapterError("rate_limited", "queries exceed the exchange's rate limit. Increase external.pollMs", waitMs);
    this.spentUntil = spentUntil;
    if (waitMs > 0) await RequestBudget.sleep(waitMs);
  }

  /** Charges an urgent request without delaying it. Later queries wait instead. */
  charge(costMs: number): void {
    const now = this.now();
    const spentUntil = Math.max(this.spentUntil, now - this.burstMs) + costMs;
    this.spentUntil = Math.max(this.spentUntil, Math.min(spentUntil, now + debtMsMax));
  }

  pause(durationMs: number): void {
    this.pausedUntil = Math.max(this.pausedUntil, Date.now() + durationMs);
  }

  /** Returns the current time. If the clock was set back, the stored times are shifted by the same amount. */
  private now(): number {
    const now = Date.now();
    const setBackMs = Math.max(this.spentAt - now, 0);
    this.spentUntil -= setBackMs;
    this.pausedUntil -= setBackMs;
    this.spentAt = now;
    return now;
  }
}
