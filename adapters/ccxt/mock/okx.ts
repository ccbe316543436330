// A mock of OKX's V5 REST API for spot trading, based on okx.com/docs-v5.
import { createHmac } from "node:crypto";
import { negate, sign, subtract } from "../../kit/decimal.js";
import type { MockFill, MockOrder, MockOrderTerms } from "../../kit/mock_account.js";
import type { MockRequest } from "../../kit/mock_broker.js";
import {
  credentials,
  dayMs,
  formParams,
  type Listing,
  listedAt,
  MockExchange,
  type Objection,
  orderLimits,
  type Params,
  Refusal,
} from "./exchange.js";

/** Daily bars must be requested as "1Dutc", because OKX's "1D" bars open at midnight Hong Kong time. */
const intervals: Record<string, number> = { "1m": 60_000, "15m": 900_000, "1H": 3_600_000, "1Dutc": dayMs };
const recentCandlesMax = 1440;
const rowsMax = 100;

function refuse(code: string, msg: string, status = 200): never {
  throw new Refusal({ status, body: { code, msg, data: [] } });
}

/** OKX reports an order's failure in a per-order code, `sCode`. */
const orderFailure = (sCode: string, sMsg: string) => ({
  body: { code: "1", msg: "All operations failed", data: [{ ordId: "", sCode, sMsg }] },
});

export class MockOkx extends MockExchange {
  isNewOrder({ method, path }: MockRequest) {
    return method === "POST" && /\/trade\/(order|batch-orders)$/.test(path);
  }

  refusal(fault: Objection) {
    if (fault === "halt") return orderFailure("51022", "Trading is suspended");
    if (fault === "too_small") return orderFailure("51020", "The order is below the minimum");
    if (fault === "too_large") return orderFailure("51201", "The market order's value is above the maximum");
    if (fault === "reject") return orderFailure("51008", "Order failed. Insufficient balance");
    return { status: 429, body: { code: "50011", msg: "Too Many Requests" } };
  }

  protected override marketId(base: string, quote: string): string {
    return `${base}-${quote}`;
  }

  protected route(request: MockRequest): unknown {
    const params = request.method === "POST" ? JSON.parse(request.body) : formParams(request.query);
    const path = request.path.replace("/api/v5/", "");
    if (!/^(public|market)\//.test(path)) this.authenticate(request);
    if (this.isNewOrder(request) && Number(request.headers.exptime) < this.now()) refuse("50036", "The expTime has passed");
    const routes: Record<string, () => unknown[]> = {
      "GET public/time": () => [{ ts: String(this.now()) }],
      "GET public/instruments": () => (params.instType === "SPOT" ? this.listings.map((row) => this.instrument(row)) : []),
      "GET market/ticker": () => {
        const { last, bid, ask } = this.ticker();
        return [{ instType: "SPOT", instId: this.market(params).id, last, bidPx: bid, askPx: ask, ts: String(this.now()) }];
      },
      "GET market/candles": () => this.candles(params, recentCandlesMax),
      "GET market/history-candles": () => this.candles(params, Infinity),
      "GET account/config": () => [{ acctLv: "1", perm: `read_only,${this.conditions.withdrawals ? "withdraw," : ""}trade` }],
      "GET account/trade-fee": () => [{ instType: "SPOT", taker: negate(this.feeRate) }],
      "GET account/balance": () => [{ uTime: String(this.now()), details: this.balances() }],
      "POST trade/order": () => [this.place(params)],
      "POST trade/batch-orders": () =>
        Array.isArray(params) ? params.map((row) => this.place(row)) : refuse("50002", "JSON syntax error", 400),
      "POST trade/cancel-order": () => [this.cancel(params)],
      "GET trade/order": () => [this.order(this.find(params) ?? refuse("51603", "Order does not exist"))],
      "GET trade/orders-pending": () => {
        const open = this.account.orders.filter((order) => order.status === "open" && order.type !== "stop");
        return this.page(open, (order) => order.order_id, params).map((order) => this.order(order));
      },
      "GET trade/orders-algo-pending": () => this.algoOrders(params),
      "GET trade/fills-history": () => this.fills(params),
    };
    const handler = routes[`${request.method} ${path}`];
    if (!handler) throw new Refusal({ status: 404 });
    return { code: "0", msg: "", data: handler() };
  }

  private authenticate({ method, path, query, headers, body }: MockRequest): void {
    const timestamp = String(headers["ok-access-timestamp"]);
    if (headers["ok-access-key"] !== credentials.apiKey) refuse("50111", "Invalid OK-ACCESS-KEY", 401);
    if (headers["ok-access-passphrase"] !== credentials.password) refuse("50105", "Incorrect OK-ACCESS-PASSPHRASE", 401);
    if ((headers["x-simulated-trading"] === "1") !== this.conditions.demoKey)
      refuse("50101", "Wrong environment for this key", 401);
    const signed = `${timestamp}${method}${path}${query && `?${query}`}${body}`;
    if (headers["ok-access-sign"] !== createHmac("sha256", credentials.secret).update(signed).digest("base64"))
      refuse("50113", "Invalid signature", 401);
    if (!(Math.abs(this.now() - Date.parse(timestamp)) <= 30_000)) refuse("50102", "Timestamp request expired", 401);
  }

  private market(params: Params): Listing {
    return this.listings.find(({ id }) => id === params.instId) ?? refuse("51001", "Instrument ID does not exist");
  }

  /** Newest first. `after` selects the rows with a lower id. */
  private page<Row>(rows: Row[], idOf: (row: Row) => string, params: Params): Row[] {
    const limit = Number(params.limit ?? rowsMax);
    if (!(limit <= rowsMax)) refuse("51000", "Parameter limit error", 400);
    return rows
      .filter((row) => Number(idOf(row)) < Number(params.after ?? Infinity))
      .reverse()
      .slice(0, limit);
  }

  private instrument({ id, base, quote }: Listing) {
    const sizes = { tickSz: "0.1", lotSz: "0.00000001", minSz: "0.00001", maxLmtSz: "120", maxMktSz: orderLimits.valueMax };
    const state = this.conditions.halted ? "suspend" : "live";
    return {
      instType: "SPOT",
      instId: id,
      baseCcy: base,
      quoteCcy: quote,
      settleCcy: "",
      listTime: String(listedAt),
      state,
      ...sizes,
    };
  }

  /** `before` and `after` are exclusive, and `after` is the newer end. */
  private candles(params: Params, depth: number) {
    this.market(params);
    const ms = intervals[params.bar ?? "1m"] ?? refuse("51000", "Parameter bar error", 400);
    const from = Math.max(Number(params.before ?? 0) + 1, this.now() - depth * ms);
    const times = this.candleTimes(
      ms,
      from,
      Number(params.after ?? Infinity) - 1,
      Math.min(Number(params.limit ?? 100), 300),
      "newest",
    );
    return times
      .reverse()
      .map((time) => [String(time), ...this.candle(time, ms), "500000", "500000", time + ms <= this.now() ? "1" : "0"]);
  }

  private balances() {
    const held = this.account.allBalances().filter(({ amount }) => sign(amount) !== 0);
    return held.map(({ currency, amount }) => {
      const frozenBal = this.locked(currency);
      return { ccy: currency, cashBal: amount, eq: amount, availEq: "", availBal: subtract(amount, frozenBal), frozenBal };
    });
  }

  private place(params: Params) {
    const { ordType = "", clOrdId = "", sz, px } = params;
    const side = params.side === "buy" ? "buy" : "sell";
    const market = ordType === "market";
    const wellFormed = market || (["limit", "ioc", "fok"].includes(ordType) && typeof px === "string");
    if (!wellFormed || typeof sz !== "string" || params.tdMode !== "cash" || !/^[A-Za-z0-9]{1,32}$/.test(clOrdId))
      throw new Refusal(orderFailure("51000", "Parameter error"));
    // Without tgtCcy, the real exchange would read a buy's size as an amount of money. Without banAmend, it might reduce the
    // size.
    if (market && ((side === "buy" && params.tgtCcy !== "base_ccy") || !params.banAmend))
      throw new Refusal(orderFailure("51000", "The mock takes only market orders of an exact size"));
    const terms: MockOrderTerms = {
      client_id: clOrdId,
      symbol: this.market(params).symbol,
      side,
      type: market ? "market" : "limit",
      quantity: sz,
      limit_price: px,
      time_in_force: ordType === "ioc" || ordType === "fok" ? ordType : "gtc",
      reduce_only: false,
    };
    return this.acknowledge(this.admit(terms));
  }

  private acknowledge(order: MockOrder) {
    return { ordId: order.order_id, clOrdId: order.client_id, ts: String(this.now()), sCode: "0", sMsg: "" };
  }

  private find(params: Params): MockOrder | undefined {
    const { symbol } = this.market(params);
    return this.account.orders.findLast(
      (order) => order.symbol === symbol && (params.ordId ? order.order_id === params.ordId : order.client_id === params.clOrdId),
    );
  }

  private cancel(params: Params) {
    const order = this.find(params);
    if (!order || !this.account.requestCancel(order)) throw new Refusal(orderFailure("51400", "The order is not open"));
    return this.acknowledge(order);
  }

  private order(order: MockOrder) {
    const open = sign(order.filled_quantity) > 0 ? "partially_filled" : "live";
    return {
      instType: "SPOT",
      instId: this.listing(order.symbol).id,
      ordId: order.order_id,
      clOrdId: order.client_id,
      algoId: "",
      side: order.side,
      ordType: order.time_in_force === "gtc" ? order.type : order.time_in_force,
      tgtCcy: order.type === "market" ? "base_ccy" : "",
      px: order.limit_price ?? "",
      sz: order.quantity,
      accFillSz: order.filled_quantity,
      state: order.status === "open" ? open : order.status,
      cTime: String(order.created),
      uTime: String(order.updated),
    };
  }

  private algoOrders(params: Params) {
    const ordType = params.ordType ?? refuse("51000", "Parameter ordType error", 400);
    const { id: instId, symbol } = this.market(params);
    const stops = this.account.orders.filter((row) => row.symbol === symbol && row.status === "open" && row.type === "stop");
    const common = { instType: "SPOT", instId, ordType, ordId: "", state: "live" };
    const rows = stops.map((stop) => ({ ...common, algoId: stop.order_id, side: stop.side, sz: stop.quantity }));
    return ordType === "conditional" ? rows : [];
  }

  /** A fee that the account pays is negative. */
  private fills(params: Params) {
    if (params.instType !== "SPOT") refuse("51000", "Parameter instType error", 400);
    const billId = (fill: MockFill) => `7${fill.id}`;
    const fills = this.account.listedFills().filter((fill) => Date.parse(fill.time) > Number(params.begin ?? 0));
    return this.page(fills, billId, params).map((fill) => ({
      instType: "SPOT",
      instId: this.listing(fill.symbol).id,
      tradeId: fill.id,
      billId: billId(fill),
      ordId: fill.order_id,
      clOrdId: fill.client_id,
      side: fill.side,
      fillSz: fill.quantity,
      fillPx: fill.price,
      fee: negate(fill.fees[0]?.amount ?? "0"),
      feeCcy: fill.fees[0]?.currency,
      execType: "T",
      ts: String(Date.parse(fill.time)),
    }));
  }
}
