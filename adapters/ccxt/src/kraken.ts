// The ccxt overrides for Kraken spot.
import type * as ccxt from "ccxt";
import { machineTime } from "../../kit/broker_clock.js";
import { divide } from "../../kit/decimal.js";
import { type Check, isoTime, type NewOrder, type OrderType, type TimeInForce } from "../../kit/protocol.js";
import { Balances } from "./balances.js";
import { Dialect, type FeeRate, type Wallet } from "./dialect.js";
import { continuedAt, type Listing, type Range } from "./paging.js";
import { optional } from "./translate.js";

const tradesPerPage = 50;

export class KrakenDialect extends Dialect {
  override readonly clientIdLengthMax = 18;
  override readonly guarantees = { late_orders: "deadline" } as const;
  /** At the lowest tier, the rate limit allows a burst of 15 calls and refills one call every three seconds. */
  override readonly burstMs = 42_000;
  override readonly publicBurstMs = 5000;
  override readonly orderedNonces = true;
  /** Kraken refuses a deadline that is less than two seconds away. */
  override readonly receiveWindowMsMin = 2000;
  override readonly uncertainErrors = /EService:(Unavailable|Busy)|Internal error/;
  override readonly certainErrors = /"(EOrder:|EGeneral:Invalid arguments)/;
  override readonly lateErrors = /EService:Deadline elapsed|Invalid arguments:deadline/;
  override readonly limitOnlyErrors = /Market in limit_only mode/;
  override readonly feeSymbolsMax = Infinity;
  private readonly kraken = this.exchange as ccxt.kraken;

  /** Nonces must keep increasing, even across restarts, so they ignore the measured offset of the exchange's clock. */
  override configure(): void {
    this.exchange.nonce = () => Math.max(Date.now(), machineTime());
  }

  override orderTypes(): OrderType[] {
    return ["market", "limit", "stop", "stop_limit"];
  }

  override timeInForce(): TimeInForce[] {
    return ["gtc", "ioc"];
  }

  /** ccxt reports such a market as inactive. */
  override isLimitOnly(market: ccxt.MarketInterface): boolean {
    return market.info.status === "limit_only";
  }

  /** A trade reports its fee in the quote currency, even if paid in the base asset. `fciq` makes Kraken charge it as reported. */
  override orderParams(order: NewOrder) {
    return { ...super.orderParams(order), oflags: "fciq", ...(order.stop_price && { stopLossPrice: order.stop_price }) };
  }

  override deadlineFields(deadline: number) {
    return { params: { deadline: isoTime(deadline) } };
  }

  override rules(market: ccxt.MarketInterface) {
    const rules = super.rules(market);
    return { ...rules, tick: optional(market.info.tick_size) ?? rules.tick };
  }

  /** Kraken reports fee rates in percent. */
  override async feeRates(symbols: string[]): Promise<FeeRate[]> {
    const pair = symbols.map((symbol) => this.exchange.market(symbol).id).join();
    const fees: Record<string, { fee: string }> = (await this.kraken.privatePostTradeVolume({ pair })).result.fees;
    return Object.entries(fees).map(([id, { fee }]) => [this.exchange.safeSymbol(id), divide(fee, "100")]);
  }

  /** An order only moves from the open list to the closed one, so reading them in this order cannot miss it. */
  override async orderByClientId(symbol: string, clientOrderId: string): Promise<ccxt.Order | undefined> {
    for (const list of ["fetchOpenOrders", "fetchClosedOrders"] as const) {
      const orders = await this.exchange[list](symbol, undefined, undefined, { clientOrderId });
      const order = orders.find((order) => order.clientOrderId === clientOrderId);
      if (order) return order;
    }
    return undefined;
  }

  override openOrders(): Promise<ccxt.Order[]> {
    return this.exchange.fetchOpenOrders();
  }

  /** The list covers all pairs, newest first. A trade that arrives between two pages repeats a row, but hides none. */
  override trades(): Listing<ccxt.Trade> {
    const fetch = async (range: Range) => {
      const ofs = Number(range.token ?? 0);
      const request = { start: Math.max(0, Math.floor(range.from / 1000) - 1), consolidate_taker: "false", ofs };
      const trades = await this.exchange.fetchMyTrades(undefined, undefined, undefined, request);
      return continuedAt(range, trades, trades.length < tradesPerPage ? undefined : String(ofs + trades.length));
    };
    return { fetch };
  }

  override async checks(): Promise<Check[]> {
    const text =
      "not verified. The key must be able to query funds, orders and trades, and to create and cancel orders, but not withdraw";
    return [{ name: "key permissions", result: "warning", text }];
  }

  /** A balance that earns rewards automatically has the suffix .F, and can still be traded. */
  override async wallet(): Promise<Wallet> {
    const { result } = (await this.kraken.privatePostBalanceEx()) as { result?: Record<string, { balance?: string }> };
    const assetOf = (id: string) => this.exchange.safeCurrencyCode(id)?.replace(/\.F$/, "");
    return { totals: Balances.from(result && Object.entries(result), ([id, row]) => [assetOf(id), row?.balance]) };
  }
}
