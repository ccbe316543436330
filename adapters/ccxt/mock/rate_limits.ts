// The exchanges' rate limits for queries at their lowest tiers, each modelled as a token bucket.

interface Charge {
  bucket: string;
  capacity: number;
  refillMs: number;
  weight: number;
}

const bucket = (name: string, capacity: number, refillMs: number, weight = 1): Charge => ({
  bucket: name,
  capacity,
  refillMs,
  weight,
});
const lookUp = (table: Record<string, number>, path: string) => table[path.slice(path.lastIndexOf("/") + 1)];

function chargeFor(path: string): Charge {
  if (path.startsWith("/0/public/")) return bucket("Kraken public", 5, 5000);
  if (path.startsWith("/0/private/"))
    return bucket("Kraken private", 15, 45_000, lookUp({ TradesHistory: 2, AddOrder: 0 }, path));
  if (path.startsWith("/v5/")) return bucket(`Bybit ${path}`, 50, 1000);
  if (path.startsWith("/api/v5/"))
    return bucket(`OKX ${path}`, lookUp({ config: 5, balance: 10, "fills-history": 10 }, path) ?? 20, 2000);
  if (path.includes("/brokerage/market/")) return bucket("Coinbase public", 10, 1000);
  if (path.includes("/brokerage/")) return bucket("Coinbase private", 30, 1000);
  if (path.startsWith("/fapi/"))
    return bucket("Binance USD-M", 2400, 60_000, lookUp({ dual: 30, income: 30, forceOrders: 20, openAlgoOrders: 1 }, path) ?? 5);
  return bucket("Binance spot", 6000, 60_000, lookUp({ klines: 2, order: 4, openOrders: 6 }, path) ?? 20);
}

export class RateLimits {
  /** The time at which each bucket is full again. */
  private readonly fullAt = new Map<string, number>();

  admits(path: string, now: number): boolean {
    const { bucket, capacity, refillMs, weight } = chargeFor(path);
    const fullAt = Math.max(this.fullAt.get(bucket) ?? 0, now) + (weight * refillMs) / capacity;
    if (fullAt - now > refillMs) return false;
    this.fullAt.set(bucket, fullAt);
    return true;
  }
}
