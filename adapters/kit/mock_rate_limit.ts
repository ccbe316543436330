// A mock broker's rate limit across all endpoints, counted in fixed windows.

export interface Allowance {
  remaining: number;
  resetsInMs: number;
}

/** Alpaca's limit per minute. Tests poll many times faster than a real account, so the default window is one second. */
export const requestsPerWindow = 200;

export class MockRateLimit {
  total = 0;
  refused = 0;
  private used = 0;
  private endsAt = 0;

  /** With a window of 0, requests are counted but not limited. */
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
