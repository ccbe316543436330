// The ccxt overrides for Bybit spot and linear perpetuals, in a unified trading account.
import type * as ccxt from "ccxt";
import { add, negate, plain, subtract } from "../../kit/decimal.js";
import { allPages } from "../../kit/pages.js";
import {
  AdapterError,
  type Check,
  type Fact,
  type Fill,
  type NewOrder,
  type OrderType,
  type Position,
} from "../../kit/protocol.js";
import { Balances } from "./balances.js";
import { Dialect, eachSymbol, type FeeRate, permissionChecks, type Wallet } from "./dialect.js";
import { continuedAt, dayMs, type Listing, listAll, type Range } from "./paging.js";
import { optional, toFill, toFunding, toPosition } from "./translate.js";

const historyLimits = { spanMs: 7 * dayMs, retentionMs: 729 * dayMs };

/** ccxt stores the next page's cursor in one of the page's rows. */
const nextCursor = (rows: { info: { nextPageCursor?: string } }[]) =>
  rows.find((row) => row.info.nextPageCursor)?.info.nextPageCursor;

function toExecution(trade: ccxt.Trade): Fill {
  const { execType, feeCurrency, orderLinkId } = trade.info;
  const fill = toFill(trade);
  return {
    ...fill,
    client_id: orderLinkId || undefined,
    fees: fill.fees?.map((fee) => ({ ...fee, currency: feeCurrency || fee.currency })),
    liquidation: ["BustTrade", "AdlTrade"].includes(execType),
  };
}

export class BybitDialect extends Dialect {
  override readonly clientIdLengthMax = 36;
  /** A query endpoint allows 50 requests a second, and ccxt's default rate is 10. The difference is available for bursts. */
  override readonly burstMs = 3500;
  override readonly guarantees = { late_orders: "deadline", balance_rounding: "0.00000001" } as const;
  override readonly lateErrors = /"retCode":\s*10002\b/;
  override readonly retryAfterMs = 1000;
  override readonly uncertainErrors = /"retCode":\s*(10000|10016|110072|170007|170141|170146|170147)\b/;
  override readonly tooLargeErrors = /"retCode":\s*(170124|17019[78]|170341|17038[12])\b/;
  override readonly haltErrors = /"retCode":\s*170151\b/;
  override readonly ban = {
    durationMs: 600_000,
    text:
      "Bybit has blocked this IP address (403), so no request is sent for ten minutes. " +
      "If this recurs, raise settings.rateLimitMs, and check settings.region and that Bybit serves your country",
  };
  override readonly regions = {
    ae: "bybit.ae",
    eu: "bybit.eu",
    ge: "bybitgeorgia.ge",
    id: "bybit.id",
    kz: "bybit.kz",
    nl: "bybit.nl",
    tr: "bybit.tr",
  };
  private readonly bybit = this.exchange as ccxt.bybit;

  override configure(): void {
    this.exchange.has.fetchCurrencies = false;
    this.exchange.options.fetchMarkets = { types: [this.perpetual ? "linear" : "spot"] };
  }

  override async prepare(): Promise<void> {
    const [, unified] = await this.bybit.isUnifiedEnabled();
    if (!unified)
      throw new AdapterError("unsupported", "this is a classic Bybit account. Upgrade it to a unified trading account");
  }

  /** Spot stops are not supported. They need different cancel requests before and after triggering, so a cancel could miss. */
  override orderTypes(): OrderType[] {
    return this.perpetual ? ["market", "limit", "stop", "stop_limit"] : super.orderTypes();
  }

  override orderParams(order: NewOrder) {
    const triggerDirection = order.side === "buy" ? "ascending" : "descending";
    return { ...super.orderParams(order), ...(order.stop_price && { triggerPrice: order.stop_price, triggerDirection }) };
  }

  override rules(market: ccxt.MarketInterface) {
    const { maxMktOrderQty, maxMarketOrderQty } = market.info.lotSizeFilter;
    const rules = super.rules(market);
    return { ...rules, max_quantity: optional(maxMktOrderQty ?? maxMarketOrderQty) ?? rules.max_quantity };
  }

  /** Demo trading has no endpoint for fee rates, nor for the key information that `keyExpiry` needs. */
  override async feeRates(symbols: string[]): Promise<FeeRate[]> {
    return this.exchange.options.enableDemoTrading ? [] : super.feeRates(symbols);
  }

  /** A key that is restricted to IP addresses does not expire, and has a date in 1970. */
  override async keyExpiry(): Promise<number | undefined> {
    if (this.exchange.options.enableDemoTrading) return undefined;
    const { expiredAt, deadlineDay } = (await this.bybit.privateGetV5UserQueryApi()).result;
    if (Date.parse(expiredAt) > 0) return Date.parse(expiredAt);
    return deadlineDay > 0 ? this.clock.now() + deadlineDay * dayMs : undefined;
  }

  override orderById(symbol: string, orderId: string, since: number) {
    return this.lookUp(symbol, { orderId }, since);
  }

  override orderByClientId(symbol: string, orderLinkId: string, since: number) {
    return this.lookUp(symbol, { orderLinkId }, since);
  }

  override openOrders(symbols: string[]): Promise<ccxt.Order[]> {
    return eachSymbol(symbols, (symbol) =>
      allPages(async (cursor) => {
        const rows = await this.exchange.fetchOpenOrders(symbol, undefined, 50, { cursor });
        return { rows, next: nextCursor(rows) };
      }),
    );
  }

  /** By default ccxt requests only the execution type Trade, which omits liquidations. */
  override trades(symbols: string[]): Listing<ccxt.Trade> {
    const fetch = async (range: Range) => {
      const params = { until: range.to, cursor: range.token, execType: undefined };
      const trades = await this.exchange.fetchMyTrades(range.key, range.from, 100, params);
      const fills = trades.filter(({ info }) => !["Funding", "Settle"].includes(info.execType));
      return continuedAt(range, fills, nextCursor(trades));
    };
    return { keys: symbols, ...historyLimits, fetch };
  }

  override async toFills(trades: ccxt.Trade[]): Promise<Fill[]> {
    return trades.map(toExecution);
  }

  override payments(symbols: string[]): Listing<ccxt.FundingHistory> {
    const fetch = async (range: Range) => {
      const params = { until: range.to, cursor: range.token, limit: 100 };
      const payments = await this.exchange.fetchFundingHistory(range.key, range.from, undefined, params);
      return continuedAt(range, payments, nextCursor(payments));
    };
    return { keys: symbols, ...historyLimits, fetch };
  }

  /** ccxt passes on Bybit's `execFee`, which is positive for a payment, and always names USDT as its currency. */
  override toFact(payment: ccxt.FundingHistory): Fact {
    return { ...toFunding(payment), amount: negate(plain(payment.amount)), currency: this.currency };
  }

  override async wallet(): Promise<Wallet> {
    const response = await this.bybit.privateGetV5AccountWalletBalance({ accountType: "UNIFIED" });
    const coins: Record<string, string>[] = response.result?.list?.[0]?.coin;
    const totals = Balances.from(coins, (row) => [row.coin, row.walletBalance]);
    const own = coins.find((row) => row.coin === this.currency);
    // In portfolio margin mode, the margin fields are empty.
    if (!this.perpetual || !own?.totalPositionMM) return { totals };
    const equity = plain(own.equity);
    const used = add(plain(own.totalPositionIM), plain(own.totalOrderIM), plain(own.locked));
    return { totals, margin: { equity, available: subtract(equity, used), maintenance: plain(own.totalPositionMM) } };
  }

  override positions(symbols: string[]): Promise<ccxt.Position[]> {
    return eachSymbol(symbols, (symbol) => this.exchange.fetchPositions([symbol]));
  }

  /** USDC perpetuals settle their P&L into the wallet every session, so `sessionAvgPrice` is the effective entry price. */
  override toPosition(row: ccxt.Position): Position {
    return { ...toPosition(row), entry_price: optional(row.info.sessionAvgPrice || row.entryPrice) };
  }

  override async hedged(symbols: string[]): Promise<boolean> {
    return (await this.positions(symbols)).some((position) => position.hedged);
  }

  /** Bybit returns the newest candles of a range, so the range must not be longer than a page. */
  override candles(symbol: string, timeframe: string, since: number, limit: number) {
    const until = since + limit * this.exchange.parseTimeframe(timeframe) * 1000 - 1;
    return this.exchange.fetchOHLCV(symbol, timeframe, since, limit, { until });
  }

  override async checks(): Promise<Check[]> {
    // Demo trading does not have this endpoint.
    if (this.exchange.options.enableDemoTrading) return [];
    const { readOnly, permissions } = (await this.bybit.privateGetV5UserQueryApi()).result;
    const trades = this.perpetual ? permissions.ContractTrade?.includes("Order") : permissions.Spot?.includes("SpotTrade");
    return permissionChecks(Number(readOnly) === 0 && !!trades, !!permissions.Wallet?.includes("Withdraw"));
  }

  /** The real-time list has open and recently closed orders. It loses the closed ones when Bybit restarts its servers. */
  private async lookUp(symbol: string, id: object, since: number): Promise<ccxt.Order | undefined> {
    const [recent] = await this.exchange.fetchOpenOrders(symbol, undefined, undefined, id);
    if (recent) return recent;
    const fetch = async ({ from: startTime, to: until }: Range) => ({
      rows: await this.exchange.fetchCanceledAndClosedOrders(symbol, undefined, undefined, { ...id, startTime, until }),
    });
    return (await listAll({ ...historyLimits, fetch }, since))[0];
  }
}
