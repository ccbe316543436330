// The ccxt overrides for Binance spot and USD-M perpetuals.
import type * as ccxt from "ccxt";
import { add, plain } from "../../kit/decimal.js";
import type { Check, Fact, Fill, NewOrder, OrderType } from "../../kit/protocol.js";
import { Balances } from "./balances.js";
import { BinanceAlgoStops } from "./binance_algo_stops.js";
import { BinanceMarkets } from "./binance_markets.js";
import { priceBandChecks } from "./binance_price_bands.js";
import { perpetualLimits } from "./binance_successors.js";
import { Dialect, eachSymbol, type FeeRate, permissionChecks, type Wallet } from "./dialect.js";
import { unlessNotFound } from "./errors.js";
import { dayMs, halvedIfFull, type Listing, listAll, newestWindow, type Range, type Slice } from "./paging.js";
import { required, toFill, toFunding } from "./translate.js";

const rowsMax = 1000;
const forcedOrdersMax = 100;
const rememberedOrdersMax = 10_000;

export class BinanceDialect extends Dialect {
  override readonly clientIdLengthMax = 36;
  /** Binance's rate limit is per minute. This burst is enough to query thirty pairs without a pause. */
  override readonly burstMs = this.perpetual ? 30_000 : 12_000;
  override readonly guarantees = { late_orders: "deadline", balance_rounding: "0.00000001", protective_stops: true } as const;
  override readonly lateErrors = /"code":\s*-(1021|5028)\b/;
  override readonly uncertainErrors = /"code":\s*-100[01678]\b|Duplicate order/;
  override readonly certainErrors = /"code":\s*-(11\d\d|20\d\d|4\d{3}|502[12])\b/;
  override readonly tooLargeErrors = /"code":\s*-4005\b|MARKET_LOT_SIZE/;
  override readonly priceBandErrors = /"code":\s*-(4016|4024)\b|PERCENT_PRICE/;
  private readonly markets = new BinanceMarkets(this.exchange, this.perpetual);
  private readonly binance = this.exchange as ccxt.binance;
  override readonly separateStops = this.perpetual ? new BinanceAlgoStops(this.binance) : undefined;
  /** Whether an order is a liquidation, by symbol and id. The query for it is too heavy to repeat at each poll. */
  private readonly forced = new Map<string, boolean>();

  override configure(): void {
    // On spot, ccxt's default request rate would use the whole rate limit, leaving no room for bursts. On USD-M it uses half.
    if (!this.perpetual) this.exchange.rateLimit = 60;
    this.exchange.has.fetchCurrencies = false;
    Object.assign(this.exchange.options, { fetchMargins: false, fetchMarkets: { types: [this.perpetual ? "linear" : "spot"] } });
  }

  override loadMarkets(symbols: string[], rulesInDoubt: boolean): Promise<void> {
    return this.markets.load(symbols, rulesInDoubt);
  }

  override marketChecks(market: ccxt.MarketInterface): Check[] {
    return this.rules(market).stop_lot === "0" ? [] : priceBandChecks(market);
  }

  /** On USD-M a stop is an algo order, which this adapter uses only for protective stops. */
  override orderTypes(): OrderType[] {
    return this.perpetual ? super.orderTypes() : ["market", "limit", "stop", "stop_limit"];
  }

  override orderParams(order: NewOrder) {
    return { ...super.orderParams(order), ...(order.stop_price && { triggerPrice: order.stop_price }) };
  }

  override rules(market: ccxt.MarketInterface) {
    const exempt = market.info.filters?.some((filter: { applyMaxToMarket?: boolean }) => filter.applyMaxToMarket === false);
    const takesStops = this.perpetual || market.info.orderTypes?.includes("STOP_LOSS");
    return { ...super.rules(market), ...(exempt && { max_notional: undefined }), ...(!takesStops && { stop_lot: "0" }) };
  }

  /**
   * Queries spot commissions directly, because the endpoint that ccxt uses omits taxes and is missing on the testnets. The BNB
   * discount is ignored, because it ends when the BNB balance runs out.
   */
  override feeRates(symbols: string[]): Promise<FeeRate[]> {
    if (this.perpetual) return super.feeRates(symbols);
    return eachSymbol(symbols, async (symbol) => {
      const rates = await this.binance.privateGetAccountCommission({ symbol: this.exchange.market(symbol).id });
      const parts = [required(rates.standardCommission, "commission"), rates.specialCommission, rates.taxCommission];
      return [[symbol, add(...parts.flatMap((part) => (part ? [part.taker, part.buyer ?? "0"] : [])))]];
    });
  }

  override orderById(symbol: string, id: string) {
    return this.exchange.fetchOrder(id, symbol).catch(unlessNotFound);
  }

  override orderByClientId(symbol: string, clientOrderId: string) {
    return this.exchange.fetchOrder("", symbol, { clientOrderId }).catch(unlessNotFound);
  }

  override trades(symbols: string[]): Listing<ccxt.Trade> {
    if (!this.perpetual) return { keys: symbols, fetch: (range) => this.spotTrades(range) };
    return { keys: symbols, ...perpetualLimits, fetch: (range) => this.tradesIn(range) };
  }

  /** A page has only one symbol. */
  override async toFills(trades: ccxt.Trade[]): Promise<Fill[]> {
    const fills = trades.map(toFill);
    return this.perpetual && fills[0] ? this.markLiquidations(fills[0].symbol, fills) : fills;
  }

  override payments(): Listing<ccxt.FundingHistory> {
    const fetch = async (range: Range) => {
      const { key: incomeType, from, to: until } = range;
      const payments = await this.exchange.fetchFundingHistory(undefined, from, rowsMax, { until, incomeType });
      return halvedIfFull(range, payments, rowsMax);
    };
    return { keys: ["FUNDING_FEE", "INSURANCE_CLEAR"], ...perpetualLimits, fetch };
  }

  override toFact(payment: ccxt.FundingHistory): Fact {
    const fact = toFunding(payment);
    if (payment.info.incomeType !== "INSURANCE_CLEAR") return fact;
    return { ...fact, id: fact.id.replace("funding", "clearance"), kind: "other", text: "liquidation clearance fee" };
  }

  /** For perpetuals, ccxt's total is the margin balance, which includes unrealized P&L. */
  override async wallet(): Promise<Wallet> {
    if (!this.perpetual) {
      const { balances } = (await this.binance.privateGetAccount()) as { balances: Record<string, string>[] };
      return { totals: Balances.from(balances, (row) => [this.exchange.safeCurrencyCode(row.asset), row.free, row.locked]) };
    }
    const { assets } = (await this.binance.fapiPrivateV3GetAccount()) as { assets: Record<string, string>[] };
    const totals = Balances.from(assets, (row) => [row.asset, row.walletBalance]);
    const own = assets.find((row) => row.asset === this.currency);
    return {
      totals,
      margin: own && {
        equity: plain(own.marginBalance),
        available: plain(own.availableBalance),
        maintenance: plain(own.maintMargin),
      },
    };
  }

  override async checks(): Promise<Check[]> {
    // The test networks do not have this endpoint.
    if (this.exchange.isSandboxModeEnabled || this.exchange.options.enableDemoTrading) return [];
    const key = (await this.binance.sapiGetAccountApiRestrictions()) as Record<string, boolean>;
    return permissionChecks(
      key[this.perpetual ? "enableFutures" : "enableSpotAndMarginTrading"] === true,
      !!key.enableWithdrawals,
    );
  }

  private async tradesIn(range: Range): Promise<Slice<ccxt.Trade>> {
    const trades = await this.exchange.fetchMyTrades(range.key, range.from, rowsMax, { until: range.to });
    return halvedIfFull(range, trades, rowsMax);
  }

  /**
   * A request with a time range covers one day at most. For a longer range, first request the newest trades without a range,
   * which is usually enough.
   */
  private async spotTrades(range: Range): Promise<Slice<ccxt.Trade>> {
    const [day, ...older] = newestWindow(range, dayMs);
    if (older.length === 0 || range.token) {
      const { rows, rest = [] } = await this.tradesIn(day);
      return { rows, rest: [...rest, ...older] };
    }
    const trades = await this.exchange.fetchMyTrades(range.key, undefined, rowsMax);
    const oldest = trades[0]?.timestamp ?? 0;
    const complete = trades.length < rowsMax || oldest < range.from;
    return { rows: trades, rest: complete ? [] : [{ ...range, to: oldest, token: "by day" }] };
  }

  private async markLiquidations(symbol: string, fills: Fill[]): Promise<Fill[]> {
    const key = (orderId: unknown) => `${symbol} ${orderId}`;
    if (this.forced.size > rememberedOrdersMax) this.forced.clear();
    const unseen = fills.filter((fill) => !this.forced.has(key(fill.order_id)));
    if (unseen.length > 0) {
      const fetch = async (range: Range) => {
        const request = { symbol: this.exchange.market(symbol).id, startTime: range.from, endTime: range.to };
        const orders = await this.binance.fapiPrivateGetForceOrders({ ...request, limit: forcedOrdersMax });
        return halvedIfFull(range, orders as { orderId: unknown }[], forcedOrdersMax);
      };
      const oldest = unseen.reduce((time, fill) => Math.min(time, Date.parse(fill.time)), Date.now());
      const orders = await listAll({ ...perpetualLimits, fetch }, oldest - 60_000);
      for (const fill of unseen) this.forced.set(key(fill.order_id), false);
      for (const order of orders) this.forced.set(key(order.orderId), true);
    }
    return fills.map((fill) => ({ ...fill, liquidation: this.forced.get(key(fill.order_id)) }));
  }
}
