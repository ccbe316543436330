// Loads Binance's markets without repeating the download of all of them, which has about 17 MB on spot.
import type * as ccxt from "ccxt";
import { isError } from "./errors.js";

const wholeListAgeMsMax = { spot: 3_600_000, perpetual: 900_000 };

export class BinanceMarkets {
  private wholeListAt = 0;
  /** The symbols in the last whole list. */
  private listed = new Set<string>();

  constructor(
    private readonly exchange: ccxt.Exchange,
    private readonly perpetual: boolean,
  ) {}

  load(symbols: string[], rulesInDoubt: boolean): Promise<void> {
    return this.perpetual ? this.loadPerpetuals(symbols, rulesInDoubt) : this.loadSpot(symbols);
  }

  /** USD-M cannot filter by symbol. The host sends no order during a halt, so the end of one must be noticed soon. */
  private async loadPerpetuals(symbols: string[], rulesInDoubt: boolean): Promise<void> {
    const anyHalted = symbols.some((symbol) => this.exchange.markets?.[symbol]?.active === false);
    if (rulesInDoubt || anyHalted || !this.hasRecentList()) await this.loadAll();
  }

  /** One unknown symbol fails the whole request. The whole list then shows which symbols to leave out for a while. */
  private async loadSpot(symbols: string[]): Promise<void> {
    const markets = this.exchange.markets ?? {};
    const wanted = this.hasRecentList() ? symbols.filter((symbol) => this.listed.has(symbol)) : symbols;
    if (wanted.length === 0) return this.hasRecentList() ? undefined : this.loadAll();
    const ids = new Set(wanted.map((symbol) => markets[symbol]?.id ?? symbol.replace("/", "")));
    try {
      await this.fetch({ symbols: JSON.stringify([...ids]) });
    } catch (error) {
      if (!isError(error, "BadRequest")) throw error;
      await this.loadAll();
    }
  }

  private async loadAll(): Promise<void> {
    await this.fetch({});
    this.listed = new Set(this.exchange.symbols);
    this.wholeListAt = Date.now();
  }

  /** With ccxt's `loadMarkets`, a concurrent order would wait for this request, and fail with it. */
  private async fetch(filter: object): Promise<void> {
    this.exchange.setMarkets(await this.exchange.fetchMarkets(filter));
  }

  private hasRecentList(): boolean {
    return Math.abs(Date.now() - this.wholeListAt) < wholeListAgeMsMax[this.perpetual ? "perpetual" : "spot"];
  }
}
