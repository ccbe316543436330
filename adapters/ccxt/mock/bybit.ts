// A mock of Bybit's V5 REST API for a unified trading account, based on bybit-exchange/docs.
import { createHmac } from "node:crypto";
import { abs, add, multiply, negate, sign, subtract, truncate } from "../../kit/decimal.js";
import type { MockFill, MockOrder, MockOrderTerms } from "../../kit/mock_account.js";
import type { MockRequest } from "../../kit/mock_broker.js";
import type { TimeInForce } from "../../kit/protocol.js";
import {
  credentials,
  dayMs,
  formParams,
  type Listing,
  leverage,
  listedAt,
  MockExchange,
  type Objection,
  type Params,
  type Payment,
  Refusal,
} from "./exchange.js";

const intervals: Record<string, number> = { 1: 60_000, 15: 900_000, 60: 3_600_000, D: dayMs };
const envelope = (retCode: number, retMsg: string, result: unknown = {}) => ({
  retCode,
  retMsg,
  result,
  retExtInfo: {},
  time: Date.now(),
});
const sideName = (side: string) => (side === "buy" ? "Buy" : "Sell");

/** Bybit reports errors with HTTP status 200. */
function refuse(code: number, message: string): never {
  throw new Refusal({ body: envelope(code, message) });
}

export class MockBybit extends MockExchange {
  protected override readonly lot = "0.000001";
  protected override readonly maximums = ["quantity" as const];
  private readonly category = this.perpetual ? "linear" : "spot";

  isNewOrder({ path }: MockRequest) {
    return path === "/v5/order/create";
  }

  refusal(fault: Objection) {
    if (fault === "halt") return { body: envelope(170151, "The pair is not open") };
    if (fault === "too_small") return { body: envelope(170140, "Order value is too low") };
    if (fault === "too_large") return { body: envelope(170381, "Order quantity is too large") };
    if (fault === "rate_limit") return { body: envelope(10006, "Too many visits!") };
    return {
      body: this.perpetual ? envelope(110007, "Available balance is insufficient") : envelope(170131, "Balance insufficient"),
    };
  }

  protected route(request: MockRequest): unknown {
    const params = request.method === "POST" ? JSON.parse(request.body) : formParams(request.query);
    if (!request.path.startsWith("/v5/market/")) this.authenticate(request);
    const routes: Record<string, () => unknown> = {
      "GET /v5/market/time": () => ({ timeSecond: String(Math.floor(this.now() / 1000)), timeNano: `${this.now()}000000` }),
      "GET /v5/market/instruments-info": () =>
        this.page(params.category === this.category ? this.listings.map((row) => this.instrument(row)) : [], params, 500, 1000),
      "GET /v5/market/kline": () => this.klines(params),
      "GET /v5/market/tickers": () => {
        const { last, bid, ask } = this.ticker();
        return {
          category: this.category,
          list: [{ symbol: this.market(params).id, lastPrice: last, bid1Price: bid, ask1Price: ask }],
        };
      },
      "GET /v5/user/query-api": () => this.keyInformation(),
      "GET /v5/account/fee-rate": () => ({ list: [{ symbol: this.market(params).id, takerFeeRate: this.feeRate }] }),
      "GET /v5/account/info": () => ({ marginMode: "REGULAR_MARGIN", unifiedMarginStatus: 5 }),
      "GET /v5/account/wallet-balance": () => this.wallet(params),
      "GET /v5/position/list": () => this.page(this.positions(this.market(params)), params, 20, 200),
      "POST /v5/order/create": () => this.acknowledge(this.place(params)),
      "POST /v5/order/cancel": () => this.cancel(params),
      "GET /v5/order/realtime": () => this.realtimeOrders(params),
      "GET /v5/order/history": () => this.orderHistory(params),
      "GET /v5/execution/list": () => this.executions(params),
    };
    const handler = routes[`${request.method} ${request.path}`];
    if (!handler) throw new Refusal({ status: 404 });
    return { ...envelope(0, "OK", handler()), time: this.now() };
  }

  private authenticate({ method, headers, query, body }: MockRequest): void {
    const { "x-bapi-api-key": key, "x-bapi-timestamp": timestamp, "x-bapi-recv-window": window } = headers;
    if (key !== credentials.apiKey) refuse(10003, "API key is invalid.");
    const signed = `${timestamp}${key}${window}${method === "POST" ? body : query}`;
    if (headers["x-bapi-sign"] !== createHmac("sha256", credentials.secret).update(signed).digest("hex"))
      refuse(10004, `error sign! origin_string[${signed}]`);
    const age = this.now() - Number(timestamp);
    if (!(age > -1000 && age <= Number(window))) refuse(10002, "The request time exceeds the time window range.");
  }

  private market(params: Params): Listing {
    const listing = this.listings.find(({ id }) => id === params.symbol);
    return listing && params.category === this.category ? listing : refuse(10001, "params error: symbol invalid");
  }

  private page(rows: object[], params: Params, limitDefault: number, limitMax: number) {
    const limit = Number(params.limit ?? limitDefault);
    if (!(limit >= 1 && limit <= limitMax)) refuse(10001, "params error: limit invalid");
    // Bybit's cursors arrive percent-encoded, and must be sent back unchanged.
    const start = params.cursor
      ? Number(/^row:(\d+)$/.exec(params.cursor)?.[1] ?? refuse(10001, "params error: cursor invalid"))
      : 0;
    const nextPageCursor = start + limit < rows.length ? `row%3A${start + limit}` : "";
    return { category: this.category, list: rows.slice(start, start + limit), nextPageCursor };
  }

  /** A history request covers seven days at most. */
  private period(params: Params): (time: number) => boolean {
    const week = 7 * dayMs;
    const to = Number(params.endTime ?? (params.startTime ? Number(params.startTime) + week : this.now()));
    const from = Number(params.startTime ?? to - week);
    if (to - from > week) refuse(10001, "The time range between startTime and endTime cannot exceed 7 days");
    return (time) => time >= from && time <= to;
  }

  private instrument({ id, base, quote }: Listing) {
    const common = { symbol: id, baseCoin: base, quoteCoin: quote, status: this.conditions.halted ? "Closed" : "Trading" };
    if (!this.perpetual) {
      const sizes = { basePrecision: "0.000001", minOrderQty: "0.000001", maxOrderQty: "1000", maxMarketOrderQty: "120" };
      return {
        ...common,
        marginTrading: "none",
        lotSizeFilter: { ...sizes, minOrderAmt: "5" },
        priceFilter: { tickSize: "0.1" },
      };
    }
    return {
      ...common,
      contractType: "LinearPerpetual",
      settleCoin: quote,
      launchTime: String(listedAt),
      deliveryTime: "0",
      leverageFilter: { minLeverage: "1", maxLeverage: "100.00", leverageStep: "0.01" },
      priceFilter: { minPrice: "0.10", maxPrice: "1000000.00", tickSize: "0.10" },
      lotSizeFilter: {
        qtyStep: "0.001",
        minOrderQty: "0.001",
        maxOrderQty: "1000",
        maxMktOrderQty: "120",
        minNotionalValue: "5",
      },
    };
  }

  private klines(params: Params) {
    const ms = intervals[params.interval ?? ""] ?? refuse(10001, "params error: interval invalid");
    const limit = Math.min(Number(params.limit ?? 200), 1000);
    const times = this.candleTimes(ms, Number(params.start ?? 0), Number(params.end ?? Infinity), limit, "newest").reverse();
    const list = times.map((time) => [String(time), ...this.candle(time, ms), "500000"]);
    return { category: this.category, symbol: this.market(params).id, list };
  }

  private keyInformation() {
    const Wallet = this.conditions.withdrawals ? ["Withdraw"] : [];
    return {
      readOnly: 0,
      expiredAt: this.conditions.keyExpires,
      uta: 1,
      unified: 0,
      permissions: { ContractTrade: ["Order", "Position"], Spot: ["SpotTrade"], Wallet },
    };
  }

  private wallet(params: Params) {
    if (params.accountType !== "UNIFIED") refuse(10001, "accountType only support UNIFIED.");
    const balances = this.account.allBalances().filter(({ amount }) => sign(amount) !== 0);
    const coin = balances.map(({ currency, amount }) => {
      const total = (field: "unrealized" | "initial" | "maintenance") =>
        currency === this.account.currency ? this.totalExposure(field) : "0";
      return {
        coin: currency,
        walletBalance: truncate(amount, 8),
        equity: add(amount, total("unrealized")),
        unrealisedPnl: total("unrealized"),
        locked: this.locked(currency),
        totalOrderIM: "0",
        totalPositionIM: total("initial"),
        totalPositionMM: total("maintenance"),
        availableToWithdraw: "",
      };
    });
    return { list: [{ accountType: "UNIFIED", coin }] };
  }

  /** A symbol has a row even without a position, and two rows in hedge mode. */
  private positions({ symbol, id }: Listing) {
    const exposure = this.exposure(symbol);
    const direction = sign(exposure.quantity);
    const ifOpen = (value: string) => (direction === 0 ? "" : value);
    return (this.conditions.hedged ? [1, 2] : [0]).map((positionIdx) => ({
      positionIdx,
      symbol: id,
      side: ifOpen(direction > 0 ? "Buy" : "Sell"),
      size: abs(exposure.quantity),
      avgPrice: exposure.entry,
      positionValue: ifOpen(abs(exposure.notional)),
      leverage,
      markPrice: this.conditions.price,
      liqPrice: ifOpen(exposure.liquidation),
      positionIM: ifOpen(exposure.initial),
      positionMM: ifOpen(exposure.maintenance),
      unrealisedPnl: ifOpen(exposure.unrealized),
      sessionAvgPrice: "",
      bustPrice: "",
      tradeMode: 0,
    }));
  }

  private place(params: Params): MockOrder {
    const limited = params.orderType === "Limit";
    if (typeof params.qty !== "string" || (limited && typeof params.price !== "string"))
      refuse(10001, "params error: qty or price");
    if (!/^[\w-]{1,36}$/.test(params.orderLinkId ?? "")) refuse(10001, "params error: orderLinkId invalid");
    const side = params.side === "Buy" ? "buy" : "sell";
    // Without marketUnit, the real exchange would read the quantity of a spot market buy as an amount of money.
    if (!this.perpetual && !limited && side === "buy" && params.marketUnit !== "baseCoin")
      refuse(170140, "Order value is too low");
    if (params.triggerPrice && Number(params.triggerDirection) !== (side === "buy" ? 1 : 2))
      refuse(110092, "wrong trigger direction");
    const terms: MockOrderTerms = {
      client_id: params.orderLinkId ?? "",
      symbol: this.market(params).symbol,
      side,
      type: params.triggerPrice ? (limited ? "stop_limit" : "stop") : limited ? "limit" : "market",
      quantity: params.qty,
      limit_price: params.price,
      stop_price: params.triggerPrice,
      time_in_force: (params.timeInForce ?? "GTC").toLowerCase() as TimeInForce,
      reduce_only: String(params.reduceOnly) === "true",
    };
    if (this.reducesNothing(terms)) refuse(110017, "orderQty will be truncated to zero");
    return this.admit(terms);
  }

  private acknowledge(order: MockOrder) {
    return { orderId: order.order_id, orderLinkId: order.client_id };
  }

  /** Newest first. */
  private matchingOrders(params: Params): MockOrder[] {
    const { symbol } = this.market(params);
    const matches = (order: MockOrder) =>
      params.orderId ? order.order_id === params.orderId : !params.orderLinkId || order.client_id === params.orderLinkId;
    return this.account.orders.filter((order) => order.symbol === symbol && matches(order)).reverse();
  }

  private cancel(params: Params) {
    const [order] = params.orderId || params.orderLinkId ? this.matchingOrders(params) : [];
    if (!order || !this.account.requestCancel(order)) refuse(this.perpetual ? 110001 : 170213, "Order does not exist.");
    return this.acknowledge(order);
  }

  private realtimeOrders(params: Params) {
    const closedToo = (params.orderId || params.orderLinkId) && !this.conditions.restarted;
    const orders = this.matchingOrders(params).filter((order) => closedToo || order.status === "open");
    return this.orderPage(orders, params);
  }

  private orderHistory(params: Params) {
    const inPeriod = this.period(params);
    const orders = this.matchingOrders(params).filter((order) => order.status !== "open" && inPeriod(order.created));
    return this.orderPage(orders, params);
  }

  private status(order: MockOrder): string {
    const traded = sign(order.filled_quantity) > 0;
    if (order.status === "open") return traded ? "PartiallyFilled" : order.stop_price ? "Untriggered" : "New";
    if (order.status === "filled") return "Filled";
    return traded && !this.perpetual ? "PartiallyFilledCanceled" : "Cancelled";
  }

  private orderPage(orders: MockOrder[], params: Params) {
    const rows = orders.map((order) => ({
      ...this.acknowledge(order),
      symbol: this.listing(order.symbol).id,
      side: sideName(order.side),
      orderType: order.limit_price ? "Limit" : "Market",
      orderStatus: this.status(order),
      price: order.limit_price ?? "0",
      triggerPrice: order.stop_price ?? "",
      qty: order.quantity,
      cumExecQty: order.filled_quantity,
      leavesQty: order.status === "open" ? subtract(order.quantity, order.filled_quantity) : "0",
      avgPrice: "",
      timeInForce: order.time_in_force.toUpperCase(),
      reduceOnly: order.reduce_only,
      createdTime: String(order.created),
      updatedTime: String(order.updated),
      ...(this.perpetual ? { createType: "CreateByUser", positionIdx: 0 } : { marketUnit: "baseCoin" }),
    }));
    return this.page(rows, params, 20, 50);
  }

  private trade(fill: MockFill) {
    return {
      execId: fill.id,
      execType: fill.liquidation ? "BustTrade" : "Trade",
      orderId: fill.order_id,
      orderLinkId: fill.client_id,
      side: sideName(fill.side),
      execQty: fill.quantity,
      execPrice: fill.price,
      execValue: multiply(fill.quantity, fill.price),
      execFee: fill.fees[0]?.amount,
      feeCurrency: fill.fees[0]?.currency,
      execTime: String(Date.parse(fill.time)),
    };
  }

  /** A funding row looks like a trade of the whole position. Its fee is positive if the account pays. */
  private funding(payment: Payment) {
    const { quantity } = this.account.position(payment.symbol);
    return {
      execId: payment.id,
      execType: "Funding",
      orderId: `funding-${payment.id}`,
      orderLinkId: "",
      side: sign(quantity) > 0 ? "Buy" : "Sell",
      execQty: abs(quantity),
      execPrice: this.conditions.price,
      execFee: negate(payment.amount),
      feeRate: payment.rate,
      execTime: String(payment.time),
    };
  }

  private executions(params: Params) {
    const { symbol, id } = this.market(params);
    const inPeriod = this.period(params);
    const rows = [
      ...this.account.listedFills().flatMap((fill) => (fill.symbol === symbol ? [this.trade(fill)] : [])),
      ...this.payments.flatMap((payment) => (payment.symbol === symbol ? [this.funding(payment)] : [])),
    ]
      .filter((row) => inPeriod(Number(row.execTime)) && row.execType === (params.execType ?? row.execType))
      .sort((a, b) => Number(b.execTime) - Number(a.execTime))
      .map((row) => ({ symbol: id, isMaker: false, ...row }));
    return this.page(rows, params, 50, 100);
  }
}
