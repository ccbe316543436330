// Binance spot and USD-M perpetuals.
import type * as ccxt from "ccxt";
import { plain } from "../../kit/decimal.js";
import type { Check, Fact, Fill, NewOrder, OrderType } from "../../kit/protocol.js";
import { Dialect, eachSymbol, permissionChecks, type Wallet } from "./dialect.js";
import { dayMs, halving, listPages, listWindows } from "./paging.js";
import { toFill, toFunding } from "./translate.js";
import { isError } from "./transport.js";

const rowsMax = 1000;
const forcedOrdersMax = 100;
const rememberedOrdersMax = 10_000;

/** USD-M keeps three months of trades and income. */
const retained = (since: number) => Math.max(since, Date.now() - 89 * dayMs);

export class BinanceDialect extends Dialect {
  override readonly clientIdLengthMax = 36;
  override readonly uncertainErrors = /"code":\s*-100[01678]\b|Duplicate order/;
  override readonly certainErrors = /"code":\s*-(11\d\d|20\d\d|4\d{3}|502[12])\b/;
  private readonly binance = this.exchange as ccxt.binance;
  /** Whether an order is a liquidation, by symbol and id. The query for it is too heavy to repeat at each poll. */
  private readonly forced = new Map<string, boolean>();

  override configure(): void {
    this.exchange.has.fetchCurrencies = false;
    Object.assign(this.exchange.options, { fetchMargins: false, fetchMarkets: { types: [this.perpetual ? "linear" : "spot"] } });
  }

  /** On USD-M a stop is an algo order, whose fills belong to a second order with another id. */
  override orderTypes(): OrderType[] {
    return this.perpetual ? super.orderTypes() : ["market", "limit", "stop", "stop_limit"];
  }

  override orderParams(order: NewOrder) {
    return { ...super.orderParams(order), ...(order.stop_price && { triggerPrice: order.stop_price }) };
  }

  override orderById(symbol: string, id: string) {
    return this.lookUp(symbol, id, {});
  }

  override orderByClientId(symbol: string, clientOrderId: string) {
    return this.lookUp(symbol, "", { clientOrderId });
  }

  override fills(symbols: string[], since: number): Promise<Fill[]> {
    return eachSymbol(symbols, async (symbol) => {
      if (!this.perpetual) return (await this.spotTrades(symbol, since)).map(toFill);
      const fills = (await this.trades(symbol, retained(since), 7 * dayMs)).map(toFill);
      return this.markLiquidations(symbol, fills);
    });
  }

  override async facts(symbols: string[], since: number): Promise<Fact[]> {
    const income = async (incomeType: string) => {
      const page = (from: number, until: number) =>
        this.exchange.fetchFundingHistory(undefined, from, rowsMax, { until, incomeType });
      const rows = await listWindows(retained(since), 7 * dayMs, halving(rowsMax, page));
      return rows.map(toFunding).filter((fact) => symbols.includes(fact.symbol ?? ""));
    };
    const funding = await income("FUNDING_FEE");
    const clearance = (await income("INSURANCE_CLEAR")).map(
      (fact): Fact => ({
        ...fact,
        id: fact.id.replace("funding", "clearance"),
        kind: "other",
        text: "liquidation clearance fee",
      }),
    );
    return [...funding, ...clearance];
  }

  /** For perpetuals, ccxt's total is the margin balance, which includes unrealized P&L. */
  override async wallet(): Promise<Wallet> {
    if (!this.perpetual) return super.wallet();
    const { assets } = (await this.binance.fapiPrivateV3GetAccount()) as { assets: Record<string, string>[] };
    const own = assets.find((row) => row.asset === this.currency);
    return {
      totals: Object.fromEntries(assets.map((row) => [row.asset, plain(row.walletBalance)])),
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

  private async lookUp(symbol: string, id: string, params: object): Promise<ccxt.Order | undefined> {
    try {
      return await this.exchange.fetchOrder(id, symbol, params);
    } catch (error) {
      if (isError(error, "OrderNotFound")) return undefined;
      throw error;
    }
  }

  private trades(symbol: string, since: number, spanMs: number): Promise<ccxt.Trade[]> {
    const page = (from: number, until: number) => this.exchange.fetchMyTrades(symbol, from, rowsMax, { until });
    return listWindows(since, spanMs, halving(rowsMax, page));
  }

  /** A request by time covers one day at most, so a long period is cheaper by trade id. */
  private async spotTrades(symbol: string, since: number): Promise<ccxt.Trade[]> {
    if (Date.now() - since < 30 * dayMs) return this.trades(symbol, since, dayMs);
    const trades = await listPages(
      (fromId: number | undefined) => this.exchange.fetchMyTrades(symbol, undefined, rowsMax, { fromId: fromId ?? 0 }),
      (page) => (page.length < rowsMax ? undefined : Math.max(...page.map((trade) => Number(trade.id))) + 1),
    );
    return trades.filter((trade) => (trade.timestamp ?? 0) >= since);
  }

  private async markLiquidations(symbol: string, fills: Fill[]): Promise<Fill[]> {
    const key = (orderId: unknown) => `${symbol} ${orderId}`;
    if (this.forced.size > rememberedOrdersMax) this.forced.clear();
    const unseen = fills.filter((fill) => !this.forced.has(key(fill.order_id)));
    if (unseen.length > 0) {
      const page = async (startTime: number, endTime: number) => {
        const request = { symbol: this.exchange.market(symbol).id, startTime, endTime, limit: forcedOrdersMax };
        return (await this.binance.fapiPrivateGetForceOrders(request)) as { orderId: unknown }[];
      };
      const oldest = unseen.reduce((time, fill) => Math.min(time, Date.parse(fill.time)), Date.now());
      const orders = await listWindows(oldest - 60_000, 7 * dayMs, halving(forcedOrdersMax, page));
      for (const fill of unseen) this.forced.set(key(fill.order_id), false);
      for (const order of orders) this.forced.set(key(order.orderId), true);
    }
    return fills.map((fill) => ({ ...fill, liquidation: this.forced.get(key(fill.order_id)) }));
  }
}
