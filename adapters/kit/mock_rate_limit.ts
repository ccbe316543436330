// A mock broker's limit on all its requests, counted in fixed windows.

export interface Allowance {
  remaining: number;
  resetsInMs: number;
}

/** Alpaca's allowance for a minute. Tests poll many times faster than an account does, so the default window is a second. */
export const requestsPerWindow = 200;

export class MockRateLimit {
  total = 0;
  refused = 0;
  private used = 0;
  private endsAt = 0;

  /** With a window of 0, it only counts. */
  constructor(private readonly windowMs = 1000) {}

  /** `remaining` is negative if the request must be refused. */
  spend(count = 1): Allowance {
    const now = performance.now();
    if (now >= this.endsAt) [this.used, this.endsAt] = [0, now + this.windowMs];
    this.used += count;
    this.total += count;
    if (this.used > requestsPerWindow) this.refused++;
    return { remaining: requestsPerWindow - this.used, resetsInMs: this.endsAt - now };
  }
}
