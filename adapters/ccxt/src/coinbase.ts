// The ccxt overrides for Coinbase spot, through the Advanced Trade API.
import type * as ccxt from "ccxt";
import { add, multiply } from "../../kit/decimal.js";
import { allPages } from "../../kit/pages.js";
import { AdapterError, type Check, isoTime, type NewOrder, type TimeInForce } from "../../kit/protocol.js";
import { Balances } from "./balances.js";
import { Dialect, type FeeRate, permissionChecks, type Wallet } from "./dialect.js";
import { continuedAt, type Listing, type Range } from "./paging.js";
import { required } from "./translate.js";

const limit = 100;
const accountsPerPage = 250;
/** A margin in case the exchange's clock is behind the local clock. */
const clockMarginMs = 120_000;
const limitConfigurations: Partial<Record<TimeInForce, string>> = {
  gtc: "limit_limit_gtc",
  ioc: "sor_limit_ioc",
  fok: "limit_limit_fok",
};

interface AccountRow {
  type?: string;
  currency?: string;
  available_balance?: { value?: string; currency?: string };
  hold?: { value?: string };
}

const nextCursor = ({ has_next, cursor }: { has_next?: boolean; cursor?: string }) =>
  (has_next ?? cursor) ? required(cursor || undefined, "cursor for its next page") : undefined;

/** A list that Coinbase withholds must not be taken for an empty one. */
function requireComplete(response: { proof_token_required?: boolean }): void {
  if (response.proof_token_required)
    throw new AdapterError(
      "unknown",
      "Coinbase demands two-factor authentication for this account's history, which the adapter cannot provide. Contact Coinbase",
    );
}

export class CoinbaseDialect extends Dialect {
  override readonly guarantees = { late_orders: "unique_id" } as const;
  override readonly burstMs = 200;
  override readonly retryAfterMs = 1000;
  override readonly uncertainErrors = /DUPLICATE_CLIENT_ORDER_ID|"success":\s*true/;
  override readonly certainErrors = /"(PREVIEW_)?(INSUFFICIENT_|INVALID_|UNSUPPORTED_|INELIGIBLE_|UNTRADABLE_|PERMISSION_DENIED)/;
  override readonly tooLargeErrors = /_SIZE_TOO_LARGE/;
  override readonly haltErrors = /ORDER_ENTRY_DISABLED|TRADING_DISABLED/;
  override readonly limitOnlyErrors = /limit[ _-]only/i;
  override readonly feeSymbolsMax = Infinity;
  private readonly coinbase = this.exchange as ccxt.coinbase;

  override configure(): void {
    this.exchange.has.fetchCurrencies = false;
    this.exchange.options.fetchTime = "v3PublicGetBrokerageTime";
  }

  override isLimitOnly(market: ccxt.MarketInterface): boolean {
    return market.active !== false && market.info.limit_only === true;
  }

  /** One tier applies to all pairs. Some countries add a sales tax to the fee. */
  override async feeRates(symbols: string[]): Promise<FeeRate[]> {
    const summary = await this.coinbase.v3PrivateGetBrokerageTransactionSummary({ product_type: "SPOT" });
    const tax = summary.goods_and_services_tax?.type === "EXCLUSIVE" ? summary.goods_and_services_tax.rate : "0";
    return symbols.map((symbol) => [symbol, multiply(summary.fee_tier.taker_fee_rate, add("1", tax))]);
  }

  /** ccxt reads only the first page, and skips a row whose type or fields it does not know. */
  override async wallet(): Promise<Wallet> {
    const accounts = await allPages<AccountRow>(async (cursor) => {
      const response = await this.coinbase.v3PrivateGetBrokerageAccounts({ limit: accountsPerPage, cursor });
      return { rows: required(response.accounts, "list of balances"), next: nextCursor(response) };
    });
    const tradable = accounts.filter((row) => !/VAULT|FUTURES/.test(row.type ?? ""));
    const assetOf = (row: AccountRow) => this.exchange.safeCurrencyCode(row.currency ?? row.available_balance?.currency);
    return { totals: Balances.from(tradable, (row) => [assetOf(row), row.available_balance?.value, row.hold?.value]) };
  }

  /** ccxt replaces the client id with a random one, and sizes a market buy in money, although Coinbase takes a quantity. */
  override async createOrder(order: NewOrder): Promise<string | undefined> {
    const kind = order.limit_price ? limitConfigurations[order.time_in_force] : "market_market_ioc";
    const response = await this.coinbase.v3PrivatePostBrokerageOrders({
      client_order_id: order.client_id,
      product_id: this.exchange.market(order.symbol).id,
      side: order.side.toUpperCase(),
      order_configuration: { [String(kind)]: { base_size: order.quantity, limit_price: order.limit_price } },
    });
    return response.success ? response.success_response?.order_id : undefined;
  }

  override async orderById(_symbol: string, order_id: string): Promise<ccxt.Order> {
    return this.parseOrder((await this.coinbase.v3PrivateGetBrokerageOrdersHistoricalOrderId({ order_id })).order);
  }

  /** No query takes a client id, but one list has the orders of every status. */
  override async orderByClientId(symbol: string, clientId: string, since: number): Promise<ccxt.Order | undefined> {
    const orders = await this.orders({
      product_ids: [this.exchange.market(symbol).id],
      start_date: isoTime(since - clockMarginMs),
    });
    return orders.find((order) => order.clientOrderId === clientId);
  }

  override openOrders(): Promise<ccxt.Order[]> {
    return this.orders({ order_status: ["OPEN"], product_type: "SPOT" });
  }

  /** One list covers all pairs. A reversal or correction changes only the balance here, so the reconciliation finds it. */
  override trades(): Listing<ccxt.Trade> {
    const fetch = async (range: Range) => {
      const request = { start_sequence_timestamp: isoTime(range.from - 1), limit, cursor: range.token };
      const response = await this.coinbase.v3PrivateGetBrokerageOrdersHistoricalFills(request);
      requireComplete(response);
      const trades = this.exchange.parseTrades(response.fills);
      const fills = trades.filter(({ info }) => (info.trade_type ?? "FILL") === "FILL");
      return continuedAt(range, fills, trades.length > 0 ? response.cursor : undefined);
    };
    return { fetch };
  }

  override async checks(): Promise<Check[]> {
    const key = await this.coinbase.v3PrivateGetBrokerageKeyPermissions();
    return permissionChecks(key.can_trade === true, key.can_transfer === true);
  }

  private orders(filter: object): Promise<ccxt.Order[]> {
    return allPages(async (cursor) => {
      const response = await this.coinbase.v3PrivateGetBrokerageOrdersHistoricalBatch({ ...filter, limit, cursor });
      requireComplete(response);
      return { rows: response.orders.map(this.parseOrder, this), next: nextCursor(response) };
    });
  }

  /** ccxt misses the quantity of a FOK order, and reports a failed order as cancelled. */
  private parseOrder(row: { status: string; order_configuration?: Record<string, { base_size?: number }> }): ccxt.Order {
    const order = this.exchange.parseOrder(row);
    const amount = Object.values(row.order_configuration ?? {})[0]?.base_size;
    return { ...order, amount, status: row.status === "FAILED" ? "rejected" : order.status };
  }
}
