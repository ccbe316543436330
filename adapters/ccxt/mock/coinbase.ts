// A mock of Coinbase's Advanced Trade REST API for spot trading, based on docs.cdp.coinbase.com.
import { generateKeyPairSync, verify } from "node:crypto";
import { multiply, subtract } from "../../kit/decimal.js";
import type { MockOrder, MockOrderTerms } from "../../kit/mock_account.js";
import type { MockRequest, MockStart } from "../../kit/mock_broker.js";
import { isoTime } from "../../kit/protocol.js";
import {
  dayMs,
  formParams,
  type Listing,
  MockExchange,
  type Objection,
  orderLimits,
  type Params,
  Refusal,
  wholeSecondOffsetMs,
} from "./exchange.js";

const intervals: Record<string, number> = { ONE_MINUTE: 60_000, FIFTEEN_MINUTE: 900_000, ONE_HOUR: 3_600_000, ONE_DAY: dayMs };
const configurations: Record<string, Pick<MockOrderTerms, "type" | "time_in_force">> = {
  market_market_ioc: { type: "market", time_in_force: "gtc" },
  limit_limit_gtc: { type: "limit", time_in_force: "gtc" },
  sor_limit_ioc: { type: "limit", time_in_force: "ioc" },
  limit_limit_fok: { type: "limit", time_in_force: "fok" },
};
const statuses = { open: "OPEN", filled: "FILLED", canceled: "CANCELLED", expired: "EXPIRED", rejected: "FAILED" };
const keyName = "organizations/mock-organization/apiKeys/mock-key";
const candlesMax = 350;
const leewayMs = 5000;

function refuse(error: string, message: string, status = 400): never {
  throw new Refusal({ status, body: { error, message } });
}

/** A refused order has HTTP status 200. */
const orderFailure = (error: string, message: string) => ({
  body: { success: false, error_response: { error, message, new_order_failure_reason: error } },
});

export class MockCoinbase extends MockExchange {
  readonly uniqueIds = true;
  protected override readonly feeRate = "0.006";
  private readonly key = generateKeyPairSync("ec", { namedCurve: "P-256" });

  constructor(start: MockStart) {
    super(start);
    this.conditions.clockOffsetMs = wholeSecondOffsetMs;
  }

  override describe(url: string) {
    const secret = String(this.key.privateKey.export({ type: "sec1", format: "pem" }));
    return { ...super.describe(url), credentials: { apiKey: keyName, secret } };
  }

  isNewOrder({ method, path }: MockRequest) {
    return method === "POST" && path.endsWith("/orders");
  }
  protected override readonly limitOnlyRefusal = {
    status: 403,
    body: { error: "PERMISSION_DENIED", message: "Orderbook is in limit only mode" },
  };

  refusal(fault: Objection) {
    if (fault === "halt") return orderFailure("ORDER_ENTRY_DISABLED", "Trading is halted");
    if (fault === "too_small") return orderFailure("PREVIEW_INVALID_QUOTE_SIZE_TOO_SMALL", "The order is too small");
    if (fault === "too_large") return orderFailure("PREVIEW_INVALID_BASE_SIZE_TOO_LARGE", "The order is too large");
    return fault === "reject" ? orderFailure("INSUFFICIENT_FUND", "Insufficient balance") : { status: 429 };
  }

  protected override marketId(base: string, quote: string): string {
    return `${base}-${quote}`;
  }

  protected override fee(order: MockOrderTerms, quantity: string, price: string) {
    return { currency: this.listing(order.symbol).quote, amount: multiply(multiply(quantity, price), this.feeRate) };
  }

  protected route(request: MockRequest): unknown {
    const params = formParams(request.query);
    const path = request.path.replace("/api/v3/brokerage/", "");
    const id = path.split("/")[2] ?? "";
    if (!/^(time|market\/)/.test(path)) this.authenticate(request);
    const routes: Record<string, () => unknown> = {
      "GET time": () => ({ iso: isoTime(this.now()), epochSeconds: String(Math.floor(this.now() / 1000)) }),
      "GET market/products": () => ({
        products: params.product_type === "FUTURE" ? [] : this.listings.map((row) => this.product(row)),
      }),
      [`GET market/products/${id}/candles`]: () => this.candles(id, params),
      [`GET market/products/${id}/ticker`]: () => {
        const { last, bid, ask } = this.ticker();
        const trade = { product_id: this.market(id).id, price: last, size: "1", time: isoTime(this.now() - 600_000) };
        return { trades: [trade], best_bid: bid, best_ask: ask };
      },
      "GET key_permissions": () => ({ can_view: true, can_trade: true, can_transfer: this.conditions.withdrawals }),
      "GET transaction_summary": () => ({ fee_tier: { taker_fee_rate: this.feeRate, maker_fee_rate: "0.006" } }),
      "GET accounts": () => this.accounts(params),
      "POST orders": () => this.place(request),
      "POST orders/batch_cancel": () => ({ results: JSON.parse(request.body).order_ids.map((id: string) => this.cancel(id)) }),
      [`GET orders/historical/${id}`]: () => ({
        order: this.order(this.find(id) ?? refuse("NOT_FOUND", "order not found", 404)),
      }),
      "GET orders/historical/batch": () => this.orders(params),
      "GET orders/historical/fills": () => this.fills(params),
    };
    return (routes[`${request.method} ${path}`] ?? refuse("NOT_FOUND", "no such endpoint", 404))();
  }

  /** Each request has a JWT of its own, which names the method and the path. */
  private authenticate({ method, path, headers }: MockRequest): void {
    const [header, payload = "", signature = ""] = (headers.authorization ?? "").replace("Bearer ", "").split(".");
    const key = { key: this.key.publicKey, dsaEncoding: "ieee-p1363" } as const;
    const bytes = Buffer.from(signature, "base64url");
    const signed = bytes.length === 64 && verify("sha256", Buffer.from(`${header}.${payload}`), key, bytes);
    const { sub, uri = "", nbf, exp } = signed ? JSON.parse(Buffer.from(payload, "base64url").toString()) : ({} as Params);
    if (
      sub !== keyName ||
      !uri.startsWith(`${method} `) ||
      !uri.endsWith(path) ||
      !(nbf * 1000 - leewayMs < this.now() && this.now() < exp * 1000)
    )
      throw new Refusal({ status: 401 });
  }

  private market(productId: string): Listing {
    return this.listings.find(({ id }) => id === productId) ?? refuse("INVALID_ARGUMENT", "invalid product_id");
  }

  /** Newest first. The cursor counts from the oldest row, so a new row does not move it. */
  private page<Row>(all: Row[], params: Params) {
    const end = Number(params.cursor ?? all.length);
    const start = Math.max(0, end - Number(params.limit ?? 100));
    return { rows: all.slice(start, end).reverse(), cursor: start > 0 ? String(start) : "", has_next: start > 0 };
  }

  private product({ id, base, quote }: Listing) {
    return {
      product_id: id,
      product_type: "SPOT",
      base_currency_id: base,
      quote_currency_id: quote,
      base_increment: "0.00000001",
      quote_increment: "0.01",
      price_increment: "0.1",
      base_min_size: "0.00000001",
      base_max_size: "120",
      quote_min_size: "5",
      quote_max_size: orderLimits.valueMax,
      status: "online",
      limit_only: this.conditions.limitOnly === "listed",
      trading_disabled: this.conditions.halted,
    };
  }

  private candles(productId: string, params: Params) {
    this.market(productId);
    const ms = intervals[params.granularity ?? ""] ?? refuse("INVALID_ARGUMENT", "invalid granularity");
    const [from, to] = [Number(params.start) * 1000, Number(params.end) * 1000];
    if (!((to - from) / ms < candlesMax) || from > this.now()) refuse("INVALID_ARGUMENT", "invalid start or end");
    const candles = this.candleTimes(ms, from, to, candlesMax, "newest").map((time) => {
      const [open, high, low, close, volume] = this.candle(time, ms);
      return { start: String(time / 1000), low, high, open, close, volume };
    });
    return { candles: candles.reverse() };
  }

  private accounts(params: Params) {
    const { rows, ...paging } = this.page(this.account.allBalances(), params);
    const accounts = rows.map(({ currency, amount }) => ({
      currency,
      type: currency === "USD" ? "ACCOUNT_TYPE_FIAT" : "ACCOUNT_TYPE_CRYPTO",
      available_balance: { currency, value: subtract(amount, this.locked(currency)) },
      hold: { currency, value: this.locked(currency) },
    }));
    return { accounts, ...paging };
  }

  /** For a duplicate client id, Coinbase returns the original order. */
  private place({ body, checksClientId }: MockRequest) {
    const { client_order_id, product_id, side, order_configuration } = JSON.parse(body);
    const [kind = "", sizes = {}] = Object.entries<Params>(order_configuration)[0] ?? [];
    const form = configurations[kind];
    if (!client_order_id || !["BUY", "SELL"].includes(side)) refuse("INVALID_ARGUMENT", "client_order_id and side are required");
    if (!form || typeof sizes.base_size !== "string" || sizes.quote_size || (form.type === "limit") !== !!sizes.limit_price)
      throw new Refusal(orderFailure("UNSUPPORTED_ORDER_CONFIGURATION", "The mock takes only orders with a base_size"));
    const terms: MockOrderTerms = {
      ...form,
      client_id: client_order_id,
      symbol: this.market(product_id).symbol,
      side: side === "BUY" ? "buy" : "sell",
      quantity: sizes.base_size,
      limit_price: sizes.limit_price,
      reduce_only: false,
    };
    const first = this.account.orders.find((order) => checksClientId && order.client_id === client_order_id);
    const { order_id } = first ?? this.admit(terms);
    return { success: true, success_response: { order_id, product_id, side, client_order_id }, order_configuration };
  }

  private find(id: string): MockOrder | undefined {
    return this.account.orders.find((order) => order.order_id === id);
  }

  private cancel(order_id: string) {
    const order = this.find(order_id);
    const success = !!order && this.account.requestCancel(order);
    return { order_id, success, failure_reason: success ? "UNKNOWN_CANCEL_FAILURE_REASON" : "UNKNOWN_CANCEL_ORDER" };
  }

  private order(order: MockOrder) {
    const [kind = ""] =
      Object.entries(configurations).find(([, form]) => form.type === order.type && form.time_in_force === order.time_in_force) ??
      [];
    return {
      order_id: order.order_id,
      client_order_id: order.client_id,
      product_id: this.listing(order.symbol).id,
      side: order.side.toUpperCase(),
      order_type: order.type.toUpperCase(),
      order_configuration: { [kind]: { base_size: order.quantity, limit_price: order.limit_price } },
      status: statuses[order.status],
      pending_cancel: !!order.cancel_pending,
      filled_size: order.filled_quantity,
      created_time: isoTime(order.created),
    };
  }

  private orders(params: Params) {
    const matching = this.account.orders
      .filter((order) => !(order.created < Date.parse(params.start_date ?? "")))
      .map((order) => this.order(order))
      .filter(
        (row) => row.product_id === (params.product_ids ?? row.product_id) && row.status === (params.order_status ?? row.status),
      );
    const { rows, ...paging } = this.page(matching, params);
    return { orders: rows, ...paging };
  }

  private fills(params: Params) {
    const after = Date.parse(params.start_sequence_timestamp ?? "");
    const matching = this.account.listedFills().filter((fill) => !(Date.parse(fill.time) <= after));
    const { rows, cursor } = this.page(matching, params);
    const fills = rows.map((fill) => ({
      entry_id: `entry-${fill.id}`,
      trade_id: fill.id,
      order_id: fill.order_id,
      product_id: this.listing(fill.symbol).id,
      trade_type: "FILL",
      trade_time: fill.time,
      side: fill.side.toUpperCase(),
      size: fill.quantity,
      size_in_quote: false,
      price: fill.price,
      commission: fill.fees[0]?.amount,
    }));
    return { fills, cursor };
  }
}
