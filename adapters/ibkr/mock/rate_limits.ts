// IBKR's rate limits: ten requests a second, and one in five seconds for three endpoints. An excess blocks the address.

const slowPaths = ["/iserver/account/orders", "/iserver/account/trades", "/portfolio/accounts"];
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
    if (slowPaths.includes(path)) this.lastUse.set(path, now);
    const isWithin = (time: number | undefined, ms: number) => time !== undefined && now - time < ms * this.factor;
    if (!isWithin(tenthLast, 1000) && !isWithin(previous, 5000)) return true;
    this.excesses.push(path);
    this.blockedUntil = now + blockMs * this.factor;
    return false;
  }
}
