// The ccxt overrides for OKX spot, without margin.
import type * as ccxt from "ccxt";
import { allPages } from "../../kit/pages.js";
import { AdapterError, type Check, type Fill, type NewOrder } from "../../kit/protocol.js";
import { Balances } from "./balances.js";
import { Dialect, permissionChecks, type Wallet } from "./dialect.js";
import { unlessNotFound } from "./errors.js";
import { continuedAt, dayMs, type Listing, type Range } from "./paging.js";
import { lowest, toFill } from "./translate.js";

const limit = 100;
/** Spot mode and futures mode. The two margin modes take no cash orders, and may borrow. */
const cashAccountModes = ["1", "2"];

export class OkxDialect extends Dialect {
  override readonly guarantees = { late_orders: "deadline" } as const;
  /** OKX counts requests in windows of two seconds. ccxt's default rate leaves a tenth of each window for bursts. */
  override readonly burstMs = 200;
  override readonly retryAfterMs = 2000;
  override readonly uncertainErrors = /"(code|sCode)":\s*"(50004|50013|50026|51016|51149)"/;
  /** Every other code of an order, except 0, is a refusal. */
  override readonly certainErrors = /"sCode":\s*"[1-9]\d*"/;
  override readonly lateErrors = /"(code|sCode)":\s*"(50036|50102|50112)"/;
  override readonly tooLargeErrors = /"sCode":\s*"(51185|5120[123])"/;
  override readonly haltErrors = /"sCode":\s*"51022"/;
  override readonly regions = { eu: "eea.okx.com", us: "us.okx.com" };
  override readonly hasRegionalDemo = true;
  override readonly regionErrors = /"code":\s*"50119"/;
  private readonly okx = this.exchange as ccxt.okx;

  override configure(): void {
    this.exchange.has.fetchCurrencies = false;
    this.exchange.options.fetchMarkets = { types: ["spot"] };
  }

  /** Demo trading uses the live host name, and is selected by a header. */
  override selectEnvironment(environment: "testnet" | "demo"): boolean {
    if (environment === "demo") this.exchange.setSandboxMode(true);
    return environment === "demo";
  }

  override async prepare(): Promise<void> {
    const { acctLv } = await this.accountConfiguration();
    if (acctLv && !cashAccountModes.includes(acctLv))
      throw new AdapterError("unsupported", "this OKX account is in a margin mode. Switch it to spot mode at the exchange");
  }

  /** Without `banAmend`, OKX shrinks a market order that the balance does not cover. */
  override orderParams(order: NewOrder) {
    return { ...super.orderParams(order), ...(order.type === "market" && { banAmend: true }) };
  }

  override deadlineFields(deadline: number) {
    return { headers: { expTime: String(deadline) } };
  }

  /** On spot, both market order limits are in dollars. For other quote currencies, the limit is unknown until a rejection. */
  override rules(market: ccxt.MarketInterface) {
    const inDollars = market.quote?.startsWith("USD");
    return { ...super.rules(market), max_notional: inDollars ? lowest(market.info.maxMktSz, market.info.maxMktAmt) : undefined };
  }

  override orderById(symbol: string, id: string) {
    return this.exchange.fetchOrder(id, symbol).catch(unlessNotFound);
  }

  override orderByClientId(symbol: string, clientOrderId: string) {
    return this.exchange.fetchOrder("", symbol, { clientOrderId }).catch(unlessNotFound);
  }

  override openOrders(): Promise<ccxt.Order[]> {
    return allPages(async (after) => {
      const { data } = await this.okx.privateGetTradeOrdersPending({ instType: "SPOT", limit, after });
      return { rows: this.exchange.parseOrders(data), next: data[limit - 1]?.ordId };
    });
  }

  /** OKX lists each type separately, and without a filled quantity. Only the newest page of each is read. */
  override async conditionalOrders(symbol: string): Promise<ccxt.Order[]> {
    const orders: ccxt.Order[] = [];
    for (const ordType of ["conditional", "oco", "trigger", "move_order_stop"])
      orders.push(...(await this.exchange.fetchOpenOrders(symbol, undefined, limit, { trigger: true, ordType })));
    return orders.map((order) => ({ ...order, filled: 0 }));
  }

  /** One list covers all pairs, newest first. */
  override trades(): Listing<ccxt.Trade> {
    const fetch = async (range: Range) => {
      const request = { instType: "SPOT", begin: range.from - 1, limit, after: range.token };
      const { data } = await this.okx.privateGetTradeFillsHistory(request);
      return continuedAt(range, this.exchange.parseTrades(data), data[limit - 1]?.billId);
    };
    return { retentionMs: 89 * dayMs, fetch };
  }

  /** A block trade has no order id. */
  override async toFills(trades: ccxt.Trade[]): Promise<Fill[]> {
    return trades.map((trade) => ({
      ...toFill({ ...trade, order: trade.order ?? `bill-${trade.info.billId}` }),
      client_id: trade.info.clOrdId || undefined,
    }));
  }

  /** ccxt's total is the equity, which includes the P&L of derivatives and the funds of OKX's trading bots. */
  override async wallet(): Promise<Wallet> {
    const { data } = (await this.okx.privateGetAccountBalance()) as { data: { details: Record<string, string>[] }[] };
    return { totals: Balances.from(data?.[0]?.details, (row) => [this.exchange.safeCurrencyCode(row.ccy), row.cashBal]) };
  }

  override async checks(): Promise<Check[]> {
    const permissions = (await this.accountConfiguration()).perm?.split(",") ?? [];
    return permissionChecks(permissions.includes("trade"), permissions.includes("withdraw"));
  }

  private async accountConfiguration(): Promise<{ acctLv?: string; perm?: string }> {
    return (await this.okx.privateGetAccountConfig()).data[0] ?? {};
  }
}
