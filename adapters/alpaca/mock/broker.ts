// A mock of Alpaca's trading API for a paper account. A request's path starts with the host that it was meant for.
import type { Server } from "node:http";
import { trading } from "@alpacahq/alpaca-trade-api";
import { abs, add, compare, isMultiple, multiply, round, sign, subtract } from "../../kit/decimal.js";
import { MockAccount, type MockOrder, triggersAt } from "../../kit/mock_account.js";
import type { MockBroker, MockRequest, MockResponse, RefusalKind } from "../../kit/mock_broker.js";
import { type Allowance, requestsPerWindow } from "../../kit/mock_rate_limit.js";
import { MockMarket } from "./market.js";
import { credentials, MockStreams } from "./streams.js";
import { failure, fillActivity, type MockActivity, uuid, wireActivity, wireAsset, wireOrder, wirePosition } from "./wire.js";

const price = "100";
const orderValueMax = "10000000";
/** The regulatory fee, as a fraction of the proceeds of a sale. */
const saleFeeRate = "0.0000278";
const dataHost = "/data.alpaca.markets";

function refusalByStops(open: MockOrder[], side: MockOrder["side"], stop_price?: string): MockResponse | undefined {
  if (open.some((order) => order.side !== side && (order.stop_price || stop_price)))
    return failure(403, 40310000, "potential wash trade detected. use complex orders");
  if (stop_price && !isMultiple(stop_price, "0.01")) return failure(422, 42210000, "invalid stop_price: sub-penny increment");
  if (!triggersAt({ side, stop_price }, price)) return undefined;
  return failure(422, 42210000, `stop price must be ${side === "buy" ? "greater" : "less"} than current price`);
}

function rateLimitHeaders({ remaining, resetsInMs }: Allowance): Record<string, string> {
  return {
    "x-ratelimit-limit": String(requestsPerWindow),
    "x-ratelimit-remaining": String(Math.max(remaining, 0)),
    "x-ratelimit-reset": String(Math.ceil((Date.now() + resetsInMs) / 1000)),
  };
}

/** Alpaca converts a buy stop to a stop-limit order. */
function collar(order: MockOrder): void {
  if (order.type !== "stop" || order.side !== "buy" || !order.stop_price) return;
  order.type = "stop_limit";
  order.limit_price = round(multiply(order.stop_price, compare(order.stop_price, "50") < 0 ? "1.04" : "1.025"), "0.01");
}

export class MockAlpaca implements MockBroker {
  readonly account: MockAccount;
  readonly uniqueIds = true;
  readonly market = new MockMarket();
  readonly streams = new MockStreams();
  /** The activities that are not fills. */
  readonly postings: MockActivity[] = [];
  readonly hardToBorrow = new Set<string>();
  readonly notFractionable = new Set<string>();
  fractionalTrading = true;
  /** The method, path and query of the newest requests. */
  readonly requests: string[] = [];
  /** Regulatory fees that were debited from cash but are not yet posted as an activity. Fees accrue only if this is set. */
  accruedFees?: string;
  /** Whether an open stop order reserves its shares. Alpaca does not document this. */
  stopsHoldShares = true;
  tradingHost = "/paper-api.alpaca.markets";
  private readonly shortSales = new Set<string>();

  constructor(private readonly symbols: string[]) {
    const markets = symbols.map((symbol) => ({ symbol, perpetual: false }));
    this.account = new MockAccount(markets, "USD", "100000");
    this.account.cashUnit = "0.01";
    this.account.fees = ({ side }, fill) => {
      const fee = round(multiply(multiply(fill.quantity, fill.price), saleFeeRate), "0.01");
      if (this.accruedFees && side === "sell") this.accruedFees = add(this.accruedFees, fee);
      return [];
    };
    this.account.onFill = (fill) => {
      const order = this.account.orders.find((order) => order.order_id === fill.order_id);
      const execution = { execution_id: uuid(fill.id), qty: fill.quantity, price: fill.price };
      if (order) this.streams.update(order.status === "filled" ? "fill" : "partial_fill", wireOrder(order), execution);
    };
  }

  describe(url: string) {
    return { settings: { mockUrl: url, paper: "true" }, credentials, price, quantity: "8" };
  }

  execution() {
    return { price, lot: "1", slippage: "0.0013" };
  }

  attach(server: Server): void {
    this.streams.attach(server);
  }

  outage(down: boolean): void {
    this.streams.outage(down);
  }

  isNewOrder({ method, path }: MockRequest): boolean {
    return method === "POST" && path === `${this.tradingHost}/v2/orders`;
  }

  isLimited({ path }: MockRequest): boolean {
    return !path.startsWith(dataHost);
  }

  refusal(fault: RefusalKind, allowance = { remaining: 0, resetsInMs: 0 }): MockResponse {
    if (fault === "halt") return failure(422, 42210000, "market order rejected due to trading halt");
    if (fault === "reject") return failure(403, 40310000, "insufficient buying power");
    return { ...failure(429, 42910000, "rate limit exceeded"), headers: rateLimitHeaders(allowance) };
  }

  respond(request: MockRequest): MockResponse {
    const { method, path, headers } = request;
    if (this.requests.push(`${method} ${path}?${request.query}`) > 1000) this.requests.shift();
    const known = headers["apca-api-key-id"] === credentials.keyId && headers["apca-api-secret-key"] === credentials.secret;
    const query = new URLSearchParams(request.query);
    if (known && path.startsWith(dataHost)) return this.respondWithData(path.slice(dataHost.length), query);
    if (!known || !path.startsWith(this.tradingHost)) return failure(401, 40110000, "request is not authorized");
    if (
      request.checksClientId &&
      this.account.orders.some((order) => order.client_id === JSON.parse(request.body).client_order_id)
    )
      return failure(422, 40010001, "client_order_id must be unique");
    const response = this.respondToTrading(`${method} ${path.slice(this.tradingHost.length)}`, query, request);
    return { ...response, headers: request.allowance && rateLimitHeaders(request.allowance) };
  }

  private respondWithData(path: string, query: URLSearchParams): MockResponse {
    if (path === "/v1/corporate-actions") return this.market.corporateActions(query);
    const [, symbol = "", resource] = /^\/v2\/stocks\/([A-Z.]+)\/(.*)$/.exec(path) ?? [];
    if (resource === "trades/latest") return this.market.latestTrade(symbol);
    if (resource === "quotes/latest") return this.market.latestQuote(symbol);
    return resource === "bars" ? this.market.bars(symbol, query) : { status: 404, body: { message: "endpoint not found" } };
  }

  private respondToTrading(route: string, query: URLSearchParams, { body, silent }: MockRequest): MockResponse {
    const last = route.slice(route.lastIndexOf("/") + 1);
    const { orders } = this.account;
    const numbered = orders.find((order) => uuid(order.order_id) === last);
    const show = (order?: MockOrder) => (order ? { body: wireOrder(order) } : failure(404, 40410000, "order not found"));
    switch (route.replace(/(\/orders|\/assets)\/.*/, "$1/ID")) {
      case "GET /v2/account":
        return { body: trading.AccountToJSON(this.summary()) };
      case "GET /v2/account/configurations":
        return { body: trading.AccountConfigurationsToJSON({ fractionalTrading: this.fractionalTrading }) };
      case "GET /v2/clock":
        return this.market.clock();
      case "GET /v2/calendar":
        return this.market.calendar(query);
      case "GET /v2/assets":
        return { body: [...this.symbols, "OTHER"].map((symbol) => this.asset(symbol)) };
      case "GET /v2/assets/ID":
        if (!this.symbols.includes(last)) return failure(404, 40410000, `asset not found for ${last}`);
        return { body: this.asset(last) };
      case "GET /v2/positions":
        return { body: this.positions().map(({ symbol, quantity, entry }) => wirePosition(symbol, quantity, entry, price)) };
      case "GET /v2/account/activities":
        return { body: this.activities(query).map(wireActivity) };
      case "POST /v2/orders":
        return this.place(trading.CreateOrderRequestFromJSON(JSON.parse(body)), silent);
      case "GET /v2/orders": {
        const open = orders.filter(
          (order) => order.status === "open" && uuid(order.order_id) > (query.get("after_order_id") ?? ""),
        );
        return { body: open.slice(0, Number(query.get("limit") ?? 50)).map(wireOrder) };
      }
      case "GET /v2/orders:by_client_order_id":
        return show(orders.find((order) => order.client_id === query.get("client_order_id")));
      case "GET /v2/orders/ID":
        return show(numbered);
      case "DELETE /v2/orders/ID":
        if (!numbered) return show();
        if (this.account.requestCancel(numbered, () => this.streams.update("canceled", wireOrder(numbered))))
          return { status: 204 };
        return failure(
          422,
          42210000,
          numbered.cancel_pending ? "order pending cancel" : `order is already in "${numbered.status}" state`,
        );
      default:
        return { status: 404, body: { message: "endpoint not found" } };
    }
  }

  private asset(symbol: string): unknown {
    return wireAsset(symbol, !this.hardToBorrow.has(symbol), !this.notFractionable.has(symbol));
  }

  private positions() {
    const all = this.symbols.map((symbol) => ({ symbol, ...this.account.position(symbol) }));
    return all.filter(({ quantity }) => sign(quantity) !== 0);
  }

  private summary(): trading.Account {
    const cash = subtract(this.account.balance("USD"), this.accruedFees ?? "0");
    const values = this.positions().map(({ quantity }) => multiply(quantity, price));
    const gross = add(...values.map(abs));
    return {
      id: uuid(0),
      status: "ACTIVE",
      currency: "USD",
      cash,
      equity: add(cash, ...values),
      buyingPower: subtract(multiply(add(cash, ...values), "2"), gross),
      pendingRegTafFees: this.accruedFees ?? "0",
      initialMargin: multiply(gross, "0.5"),
      maintenanceMargin: multiply(gross, "0.3"),
      shortingEnabled: true,
      tradingBlocked: false,
    };
  }

  private activities(query: URLSearchParams): MockActivity[] {
    const fills = this.account.listedFills().map((fill) => fillActivity(fill, this.shortSales.has(fill.order_id)));
    const [after, until] = [Date.parse(query.get("after") ?? ""), Date.parse(query.get("until") ?? "")];
    const listed = (query.get("category") === "non_trade_activity" ? this.postings : fills).filter((activity) => {
      const time = (activity.transactionTime ?? activity.date)?.getTime() ?? 0;
      return !(time <= after) && !(time >= until) && activity.id > (query.get("page_token") ?? "");
    });
    return listed.sort((a, b) => a.id.localeCompare(b.id)).slice(0, Math.min(Number(query.get("page_size") ?? 100), 100));
  }

  /** Alpaca does not document two cases. Here a sale has the minimum too, and a held fraction of any asset can be sold. */
  private refusalOfFraction(request: trading.CreateOrderRequest): MockResponse | undefined {
    const { symbol = "", side, qty = "0", timeInForce, limitPrice } = request;
    if (isMultiple(qty, "1")) return undefined;
    if (!isMultiple(qty, "0.000000001")) return failure(422, 42210000, "qty has more than 9 decimals");
    if (timeInForce !== "day") return failure(422, 42210000, "fractional orders must be DAY orders");
    if (!this.fractionalTrading) return failure(403, 40310000, "fractional trading is disabled");
    if (side === "buy" && this.notFractionable.has(symbol)) return failure(403, 40310000, "requested asset is not fractionable");
    const after = (side === "buy" ? add : subtract)(this.account.position(symbol).quantity, qty);
    if (sign(after) < 0) return failure(422, 42210000, "fractional orders cannot be sold short");
    if (compare(multiply(qty, limitPrice ?? price), "1") >= 0) return undefined;
    return failure(403, 40310000, "cost basis must be >= minimal amount of order 1");
  }

  private place(request: trading.CreateOrderRequest, silent = false): MockResponse {
    const { symbol = "", side, qty = "0", type, timeInForce, clientOrderId = "", positionIntent } = request;
    if (!this.symbols.includes(symbol)) return failure(422, 42210000, `asset "${symbol}" not found`);
    const valid = side && sign(qty) > 0 && type !== "trailing_stop" && timeInForce !== "opg" && timeInForce !== "cls";
    if (
      !valid ||
      type.endsWith("limit") !== Boolean(request.limitPrice) ||
      type.startsWith("stop") !== Boolean(request.stopPrice)
    )
      return failure(422, 40010001, "invalid order");
    const fractionRefusal = this.refusalOfFraction(request);
    if (fractionRefusal) return fractionRefusal;
    if (this.hardToBorrow.has(symbol) && timeInForce !== "day")
      return failure(422, 42210000, `only day orders are allowed for hard-to-borrow asset "${symbol}"`);
    if (!this.market.open && ["ioc", "fok"].includes(timeInForce))
      return failure(422, 42210000, `${timeInForce} orders are only accepted during market hours`);
    const held = this.account.position(symbol).quantity;
    const closes = sign(held) === (side === "buy" ? -1 : 1);
    const intent = `${side}_to_${closes ? "close" : "open"}`;
    if (positionIntent && positionIntent !== intent)
      return failure(422, 42210000, `position intent mismatch, inferred: ${intent}, specified: ${positionIntent}`);
    const open = this.account.orders.filter((order) => order.status === "open" && order.symbol === symbol);
    const stopRefusal = refusalByStops(open, side, request.stopPrice);
    if (stopRefusal) return stopRefusal;
    const rivals = open.filter((order) => order.side === side && (this.stopsHoldShares || !order.stop_price));
    const available = rivals.reduce((left, order) => subtract(left, subtract(order.quantity, order.filled_quantity)), abs(held));
    if (closes && compare(qty, available) > 0)
      return failure(403, 40310000, `insufficient qty available for order (requested: ${qty}, available: ${available})`);
    const value = multiply(qty, request.limitPrice ?? price);
    if (compare(value, orderValueMax) > 0) return failure(403, 40310000, "order notional exceeds max notional per order");
    if (!closes && compare(value, this.summary().buyingPower ?? "0") > 0) return this.refusal("reject");
    const shortSale = intent === "sell_to_open";
    if (shortSale && this.hardToBorrow.has(symbol)) return failure(422, 42210000, `asset "${symbol}" cannot be sold short`);
    const order = this.account.place({
      client_id: clientOrderId,
      symbol,
      side,
      type,
      quantity: qty,
      limit_price: request.limitPrice,
      stop_price: request.stopPrice,
      time_in_force: timeInForce,
      reduce_only: positionIntent !== undefined && closes,
    });
    collar(order);
    if (shortSale) this.shortSales.add(order.order_id);
    if (!silent) this.streams.update("new", wireOrder(order));
    return { body: wireOrder(order) };
  }
}
