// Dialect holds the exchange-specific behaviour. The base class uses ccxt's unified API and serves untested exchanges. Subclasses
// override it wherever a tested exchange's documentation differs from the unified API.
import type * as ccxt from "ccxt";
import { plain } from "../../kit/decimal.js";
import {
  AdapterError,
  type Capabilities,
  type Check,
  type Fact,
  type Fill,
  type Instrument,
  type Margin,
  type NewOrder,
  type Order,
  type OrderQuery,
  type OrderReference,
  type OrderType,
  type Position,
  type TimeInForce,
} from "../../kit/protocol.js";
import { Balances } from "./balances.js";
import { ClientIds } from "./client_ids.js";
import { ExchangeClock } from "./clock.js";
import { dayMs, halvedIfFull, type Listing } from "./paging.js";
import { lowest, optional, toFill, toFunding, toPosition } from "./translate.js";

export interface Wallet {
  /** The total of each asset, without unrealized P&L. */
  totals: Balances;
  margin?: Margin;
}

export type FeeRate = [symbol: string, taker: unknown];

export interface OrderForm {
  /** The prefix that the exchange's ccxt class adds to each client id. */
  clientIdPrefix: string;
  /** A market buy would be sized in money, so an IOC limit order takes its place. */
  buysAtLimit: boolean;
  /** A market sell would need a price, so an IOC limit order takes its place. */
  sellsAtLimit?: boolean;
}

/** Protective stops that an exchange keeps apart from its other orders. */
export interface SeparateStops {
  owns(reference: OrderReference): boolean;
  place(stop: NewOrder): Promise<string>;
  cancel(stop: OrderReference): Promise<void>;
  lookUp(query: OrderQuery): Promise<Order | null>;
  /** Lists the stops that have not triggered. */
  resting(symbol: string, withForeign: boolean): Promise<Order[]>;
}

interface Features {
  limit?: number;
  untilDays?: number;
  timeInForce?: Record<string, boolean>;
  marketBuyRequiresPrice?: boolean;
}

/** The ccxt classes of these exchanges take IOC as an order type, and do not list it among their features. */
const iocOrderTypes: Record<string, string> = { bittrade: "ioc" };

export class Dialect {
  readonly clientIdLengthMax: number = 16;
  /** The optional capabilities that the exchange's documentation supports. */
  readonly guarantees: Pick<Capabilities, "late_orders" | "balance_rounding" | "protective_stops"> = {};
  readonly separateStops?: SeparateStops;
  /** The burst capacity for queries, in milliseconds of rate limit (see RequestBudget). */
  readonly burstMs: number = 2000;
  /** The burst capacity for public requests, if they have a separate rate limit. */
  readonly publicBurstMs?: number;
  /** The pause after a rate limit error that does not specify one. */
  readonly retryAfterMs?: number;
  /** Signed requests must arrive in the order of their nonces. */
  readonly orderedNonces: boolean = false;
  readonly receiveWindowMsMin: number = 0;
  /** Error responses after which an order may exist, whatever class ccxt gives them. */
  readonly uncertainErrors?: RegExp;
  /** Error responses that are refusals, although ccxt has no class for them. */
  readonly certainErrors?: RegExp;
  /** Refusals of an order that arrived after its deadline. */
  readonly lateErrors?: RegExp;
  /** Refusals of an order above the maximum size or value. */
  readonly tooLargeErrors?: RegExp;
  /** Refusals of a price that is too far from the market. */
  readonly priceBandErrors?: RegExp;
  /** Refusals during a trading halt. */
  readonly haltErrors?: RegExp;
  /** Refusals of an order's type while the market takes only limit orders. */
  readonly limitOnlyErrors?: RegExp;
  /** After HTTP status 403, the exchange requires that no request be sent for this long. */
  readonly ban?: { durationMs: number; text: string };
  /** The API domain for each value of the `region` setting. */
  readonly regions: Record<string, string> = {};
  /** The simulated environments have regional hosts too. */
  readonly hasRegionalDemo: boolean = false;
  /** Refusals of a key that may belong to another region's host. */
  readonly regionErrors?: RegExp;
  /** The number of symbols that one call of `feeRates` can serve within the rate limit. */
  readonly feeSymbolsMax: number = 4;
  readonly clientIds: ClientIds;
  readonly clock: ExchangeClock;

  constructor(
    readonly exchange: ccxt.Exchange,
    readonly perpetual: boolean,
    readonly currency: string,
    readonly form: OrderForm = { clientIdPrefix: "", buysAtLimit: false },
  ) {
    exchange.options.defaultType = perpetual ? "swap" : "spot";
    this.clientIds = new ClientIds(exchange.id, perpetual);
    this.clock = new ExchangeClock(exchange);
  }

  configure(): void {}

  /** Returns false if the exchange has no such environment. */
  selectEnvironment(environment: "testnet" | "demo"): boolean {
    const { exchange } = this;
    const before = JSON.stringify(exchange.urls.api);
    if (environment === "testnet" && exchange.urls.test) exchange.setSandboxMode(true);
    if (environment === "demo") exchange.enableDemoTrading(true);
    return !!exchange.urls.api && JSON.stringify(exchange.urls.api) !== before;
  }

  /** Loads at least the markets of these symbols. The rules are in doubt if an order has failed since the last call. */
  async loadMarkets(_symbols: string[], _rulesInDoubt: boolean): Promise<void> {
    await this.exchange.loadMarkets(true);
  }

  /** Makes the requests that ccxt would otherwise make before the first order. */
  async prepare(): Promise<void> {}

  orderTypes(): OrderType[] {
    return ["market", "limit"];
  }

  timeInForce(): TimeInForce[] {
    if (iocOrderTypes[this.exchange.id]) return ["gtc", "ioc"];
    const supported = this.features("createOrder").timeInForce ?? {};
    return ["gtc", ...(["ioc", "fok"] as const).filter((name) => supported[name.toUpperCase()])];
  }

  /**
   * Whether a market buy is sized in money. The request alone may not show this: Bitget reads the same field as a quantity in a
   * sell, and as money in a buy.
   */
  marketBuyTakesCost(): boolean {
    return !this.perpetual && this.features("createOrder").marketBuyRequiresPrice === true;
  }

  /** Whether the market is open, but refuses market orders. */
  isLimitOnly(_market: ccxt.MarketInterface): boolean {
    return false;
  }

  /** Returns the exchange's order id. */
  async createOrder(order: NewOrder): Promise<string | undefined> {
    const [quantity, limit] = [order.quantity, order.limit_price] as unknown as [number, number | undefined];
    const iocType = order.time_in_force === "ioc" ? iocOrderTypes[this.exchange.id] : undefined;
    const type = limit ? (iocType ?? "limit") : "market";
    const params = this.orderParams(iocType ? { ...order, time_in_force: "gtc" } : order);
    return (await this.exchange.createOrder(order.symbol, type, order.side, quantity, limit, params)).id;
  }

  /** Returns the host's original client id for an order. */
  clientIdOf({ clientOrderId }: ccxt.Order): string | undefined {
    const prefix = this.form.clientIdPrefix;
    const id = clientOrderId?.startsWith(prefix) ? clientOrderId.slice(prefix.length) : clientOrderId;
    return id ? this.clientIds.fromExchange(id) : undefined;
  }

  orderParams(order: NewOrder): Record<string, unknown> {
    return {
      [this.clientIds.parameter]: this.clientIds.toExchange(order.client_id),
      ...(order.limit_price && order.time_in_force !== "gtc" && { timeInForce: order.time_in_force.toUpperCase() }),
      ...(this.perpetual && order.reduce_only && { reduceOnly: true }),
    };
  }

  /** Additions to an order's request, for an exchange that does not take its deadline as a receive window. */
  deadlineFields(_deadline: number): { params?: object; headers?: object } {
    return {};
  }

  rules(market: ccxt.MarketInterface): Pick<Instrument, "lot" | "tick" | "max_quantity" | "max_notional" | "stop_lot"> {
    const { precision, limits } = market;
    return {
      lot: plain(precision.amount),
      tick: plain(precision.price),
      max_quantity: lowest(limits.market?.max, limits.amount?.max),
      max_notional: optional(limits.cost?.max),
    };
  }

  /** Fetches the account's taker fee rates, as fractions of the notional. */
  async feeRates(symbols: string[]): Promise<FeeRate[]> {
    if (!this.exchange.has.fetchTradingFee) return [];
    return eachSymbol(symbols, async (symbol) => [[symbol, (await this.exchange.fetchTradingFee(symbol)).taker]]);
  }

  /** Returns undefined if the key does not expire, or if the exchange does not report the expiry. */
  async keyExpiry(): Promise<number | undefined> {
    return undefined;
  }

  /** Called for perpetuals only. */
  async leverages(symbols: string[]): Promise<Record<string, ccxt.Leverage>> {
    const { exchange } = this;
    if (exchange.has.fetchLeverage === "emulated") return exchange.fetchLeverages(symbols);
    if (!exchange.has.fetchLeverage) return {};
    return Object.fromEntries(await eachSymbol(symbols, async (symbol) => [[symbol, await exchange.fetchLeverage(symbol)]]));
  }

  /** Returns undefined only if the order certainly does not exist. */
  async orderById(symbol: string, id: string, _since: number): Promise<ccxt.Order | undefined> {
    return this.exchange.fetchOrder(id, symbol);
  }

  /** Returns undefined only if the order certainly does not exist. */
  async orderByClientId(symbol: string, clientId: string, since: number): Promise<ccxt.Order | undefined> {
    const { exchange } = this;
    const lists = ["fetchOpenOrders", "fetchClosedOrders", "fetchCanceledOrders", "fetchOrders"] as const;
    for (const list of lists.filter((name) => exchange.has[name])) {
      const order = (await exchange[list](symbol, since)).find((order) => this.clientIdOf(order) === clientId);
      if (order) return order;
    }
    // These lists may be incomplete, so absence from them proves nothing.
    throw new AdapterError(
      "unknown",
      `${exchange.id} does not list order ${clientId}. Check there, then use \`tally broker resolve\``,
    );
  }

  /** The list may include other symbols. */
  async openOrders(symbols: string[]): Promise<ccxt.Order[]> {
    return eachSymbol(symbols, (symbol) => this.exchange.fetchOpenOrders(symbol));
  }

  /** The user's own conditional orders that neither `openOrders` nor `separateStops` lists. */
  async conditionalOrders(_symbol: string): Promise<ccxt.Order[]> {
    return [];
  }

  /** The listing may include other symbols and older trades. */
  trades(symbols: string[]): Listing<ccxt.Trade> {
    const { limit = 100, untilDays = 7 } = this.features("fetchMyTrades");
    return {
      keys: symbols,
      spanMs: untilDays * dayMs,
      fetch: async (range) => {
        const trades = await this.exchange.fetchMyTrades(range.key, range.from, limit, { until: range.to });
        return halvedIfFull(range, trades, limit);
      },
    };
  }

  /** Translates the wanted trades of one page. */
  async toFills(trades: ccxt.Trade[]): Promise<Fill[]> {
    return trades.map(toFill);
  }

  /** Lists funding payments. Called for perpetuals only. The listing may include other symbols. */
  payments(symbols: string[]): Listing<ccxt.FundingHistory> {
    const limit = 100;
    return {
      keys: symbols,
      spanMs: 7 * dayMs,
      fetch: async (range) => {
        const payments = await this.exchange.fetchFundingHistory(range.key, range.from, limit, { until: range.to });
        return halvedIfFull(range, payments, limit);
      },
    };
  }

  toFact(payment: ccxt.FundingHistory): Fact {
    return toFunding(payment);
  }

  async wallet(): Promise<Wallet> {
    const { total } = await this.exchange.fetchBalance();
    return { totals: Balances.from(total && Object.entries(total), (row) => row) };
  }

  /** Called for perpetuals only. The list may include other symbols. */
  positions(symbols: string[]): Promise<ccxt.Position[]> {
    return this.exchange.fetchPositions(symbols);
  }

  toPosition(position: ccxt.Position): Position {
    return toPosition(position);
  }

  /** Whether the account keeps separate long and short positions (hedge mode), or undefined if that is unknown. */
  async hedged(symbols: string[]): Promise<boolean | undefined> {
    if (!this.exchange.has.fetchPositionMode) return undefined;
    return ((await this.exchange.fetchPositionMode(symbols[0])) as { hedged?: boolean }).hedged;
  }

  /** Returns at most `limit` candles from `since` on, or from the oldest one that the exchange has. */
  async candles(symbol: string, timeframe: string, since: number, limit: number): Promise<ccxt.OHLCV[]> {
    return this.exchange.fetchOHLCV(symbol, timeframe, since, limit);
  }

  candlesPerPage(): number {
    return this.features("fetchOHLCV").limit ?? 100;
  }

  async checks(): Promise<Check[]> {
    const text = `${this.exchange.id} is untested. Trade a small amount first, and compare the books with its statement`;
    return [{ name: "exchange", result: "warning", text }];
  }

  marketChecks(_market: ccxt.MarketInterface): Check[] {
    return [];
  }

  private features(method: string): Features {
    const { spot, swap } = this.exchange.features ?? {};
    return (this.perpetual ? swap?.linear : spot)?.[method] ?? {};
  }
}

export async function eachSymbol<Row>(symbols: string[], list: (symbol: string) => Promise<Row[]>): Promise<Row[]> {
  const lists: Row[][] = [];
  for (const symbol of symbols) lists.push(await list(symbol));
  return lists.flat();
}

export function permissionChecks(trades: boolean, withdraws: boolean): Check[] {
  return [
    trades
      ? { name: "trading permission", result: "good", text: "the key may trade" }
      : { name: "trading permission", result: "missing", text: "the key may not trade these markets. Enable that for the key" },
    withdraws
      ? { name: "withdrawal permission", result: "missing", text: "the key may withdraw funds. Create a key that may not" }
      : { name: "withdrawal permission", result: "good", text: "the key may not withdraw funds" },
  ];
}
