// IBKR's rate limits: ten requests a second, and longer pauses for four endpoints. An excess blocks the address.

const gapsMs: Record<string, number> = {
  "/iserver/account/orders": 5000,
  "/iserver/account/trades": 5000,
  "/portfolio/accounts": 5000,
  "/tickle": 1000,
};
const blockMs = 600_000;

export class RateLimits {
  /** The paths of the requests that exceeded a limit. */
  readonly excesses: string[] = [];
  private readonly recent: number[] = [];
  private readonly lastUse = new Map<string, number>();
  private blockedUntil = 0;

  /** All periods are multiplied by `factor`, so that tests run faster. */
  constructor(private readonly factor: number) {}

  admits(path: string): boolean {
    const now = performance.now();
    if (now < this.blockedUntil) return false;
    const tenthLast = this.recent.push(now) > 10 ? this.recent.shift() : undefined;
    const previous = this.lastUse.get(path);
    if (path in gapsMs) this.lastUse.set(path, now);
    const isWithin = (time: number | undefined, ms: number) => time !== undefined && now - time < ms * this.factor;
    if (!isWithin(tenthLast, 1000) && !isWithin(previous, gapsMs[path] ?? 0)) return true;
    this.excesses.push(path);
    this.blockedUntil = now + blockMs * this.factor;
    return false;
  }
}
