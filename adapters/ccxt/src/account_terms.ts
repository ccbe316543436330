// The account's fee rates and its API key's expiry. Trading does not need them, so a failed query keeps the previous values.
import { compare, isDecimal, plain, sign } from "../../kit/decimal.js";
import { errorText } from "../../kit/lines.js";
import { type Check, isoTime } from "../../kit/protocol.js";
import type { Dialect } from "./dialect.js";
import type { Transport } from "./transport.js";

/** Rates at or above this fraction are ignored, because they can only be percentages or placeholders. */
const feeRateMax = "0.1";

export class AccountTerms {
  /** Taker rates, by symbol. */
  readonly feeRates = new Map<string, string>();
  keyExpires?: string;
  private feeQueue: string[] = [];
  private readonly failing = new Set<string>();

  constructor(
    private readonly dialect: Dialect,
    private readonly transport: Transport,
  ) {}

  /** Refreshes up to `feeSymbolsMax` symbols per call, round-robin, because some exchanges need one request per symbol. */
  refreshFees(symbols: string[]): Promise<void> {
    if (this.feeQueue.length === 0) this.feeQueue = [...symbols];
    const due = this.feeQueue.splice(0, this.dialect.feeSymbolsMax);
    return this.attempt("fee rates", async () => {
      for (const [symbol, rate] of await this.dialect.feeRates(due))
        if (isDecimal(rate) && compare(plain(rate), feeRateMax) < 0)
          this.feeRates.set(symbol, sign(plain(rate)) > 0 ? plain(rate) : "0");
    });
  }

  refreshKey(): Promise<void> {
    return this.attempt("key's expiry", async () => {
      const expiry = await this.dialect.keyExpiry();
      this.keyExpires = expiry ? isoTime(expiry) : undefined;
    });
  }

  checks(): Check[] {
    if (!this.keyExpires) return [];
    const text = `the key expires on ${this.keyExpires.slice(0, 10)}. Replace it before then, or restrict it to your IP address`;
    return [{ name: "key expiry", result: "warning", text }];
  }

  private async attempt(subject: string, query: () => Promise<void>): Promise<void> {
    try {
      await this.transport.run(query);
      this.failing.delete(subject);
    } catch (error) {
      if (!this.failing.has(subject)) console.error(`cannot fetch the ${subject}: ${errorText(error)}`);
      this.failing.add(subject);
    }
  }
}
