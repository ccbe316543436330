// A mock of Binance's spot and USD-M REST APIs, based on binance/binance-spot-api-docs and the types of Binance's USD-M
// connector.
import { createHmac } from "node:crypto";
import { abs, add, compare, multiply, negate, sign, subtract, truncate } from "../../kit/decimal.js";
import { type MockFill, type MockOrder, type MockOrderTerms, triggersAt } from "../../kit/mock_account.js";
import type { MockRequest } from "../../kit/mock_broker.js";
import type { OrderType, TimeInForce } from "../../kit/protocol.js";
import {
  credentials,
  dayMs,
  formParams,
  type Listing,
  leverage,
  listedAt,
  MockExchange,
  maintenanceRate,
  type Objection,
  orderLimits,
  type Params,
  Refusal,
} from "./exchange.js";

const orderTypes: Record<string, OrderType> = {
  MARKET: "market",
  LIMIT: "limit",
  STOP_LOSS: "stop",
  STOP_LOSS_LIMIT: "stop_limit",
};
const intervals: Record<string, number> = { "1s": 1000, "1m": 60_000, "15m": 900_000, "1h": 3_600_000, "1d": dayMs };

const spotStopsMax = 5;

/** One MockOrder represents both an algo (conditional) order and, from its first fill on, the regular order that it triggers. */
const hasTriggered = (order: MockOrder): boolean => sign(order.filled_quantity) > 0;

function refuse(code: number, msg: string, status = 400): never {
  throw new Refusal({ status, body: { code, msg } });
}

export class MockBinance extends MockExchange {
  protected override readonly lot = "0.00001";
  protected override readonly maximums = ["quantity" as const];

  isNewOrder({ method, path }: MockRequest) {
    return method === "POST" && /\/(order|algoOrder)$/.test(path);
  }

  refusal(fault: Objection) {
    if (fault === "halt") return { status: 400, body: { code: -1013, msg: "Market is closed." } };
    if (fault === "too_small") return { status: 400, body: { code: -1013, msg: "Filter failure: NOTIONAL" } };
    if (fault === "too_large") return { status: 400, body: { code: -1013, msg: "Filter failure: MARKET_LOT_SIZE" } };
    if (fault === "rate_limit")
      return { status: 429, headers: { "retry-after": "1" }, body: { code: -1003, msg: "Too many requests." } };
    if (this.perpetual) return { status: 400, body: { code: -2019, msg: "Margin is insufficient." } };
    return { status: 400, body: { code: -2010, msg: "Account has insufficient balance for requested action." } };
  }

  override liquidate(symbol: string, price: string): void {
    const notional = multiply(abs(this.account.position(symbol).quantity), price);
    super.liquidate(symbol, price);
    this.pay("clearance", symbol, negate(multiply(notional, "0.0125")));
  }

  protected override fee(order: MockOrderTerms, quantity: string, price: string) {
    const { currency, amount } = super.fee(order, quantity, price);
    if (!this.conditions.feesInBnb) return { currency, amount: truncate(amount, 8) };
    return { currency: "BNB", amount: truncate(multiply(multiply(quantity, price), "0.00000125"), 8) };
  }

  protected route(request: MockRequest): unknown {
    const params = { ...formParams(request.body), ...formParams(request.query) };
    const v1 = this.perpetual ? "/fapi/v1" : "/api/v3";
    const endpoint = `${request.method} ${request.path}`;
    if (endpoint === `GET ${v1}/time`) return { serverTime: this.now() };
    if (endpoint === `GET ${v1}/exchangeInfo`)
      return { serverTime: this.now(), symbols: this.selectMarkets(params).map((row) => this.symbol(row)) };
    if (endpoint === `GET ${v1}/klines`) return this.klines(params);
    if (endpoint === `GET ${v1}/ticker/24hr`) return this.statistics(params);
    this.authenticate(request, params);
    const common: Record<string, () => unknown> = {
      [`POST ${v1}/order`]: () => this.order(this.place(params)),
      [`GET ${v1}/order`]: () => this.order(this.find(params) ?? refuse(-2013, "Order does not exist.")),
      [`DELETE ${v1}/order`]: () => this.cancel(params),
      [`GET ${v1}/openOrders`]: () =>
        this.ordersOf(params)
          .filter((order) => order.status === "open")
          .map((order) => this.order(order)),
      "GET /sapi/v1/account/apiRestrictions": () => ({
        enableReading: true,
        enableWithdrawals: this.conditions.withdrawals,
        enableFutures: this.perpetual,
        enableSpotAndMarginTrading: !this.perpetual,
      }),
    };
    const handler = { ...common, ...(this.perpetual ? this.futuresRoutes(params) : this.spotRoutes(params)) }[endpoint];
    return handler ? handler() : refuse(-5000, `Path ${request.path} is invalid`, 404);
  }

  private spotRoutes(params: Params): Record<string, () => unknown> {
    return {
      "GET /api/v3/myTrades": () => this.trades(params, dayMs),
      "GET /api/v3/account/commission": () => ({
        symbol: this.market(params).id,
        standardCommission: { taker: this.feeRate, buyer: "0" },
      }),
      "GET /api/v3/allOrders": () => this.ordersOf(params).map((order) => this.order(order)),
      "GET /api/v3/account": () => ({
        accountType: "SPOT",
        updateTime: this.now(),
        balances: this.account.allBalances().map(({ currency, amount }) => ({
          asset: currency,
          free: subtract(amount, this.locked(currency)),
          locked: this.locked(currency),
        })),
      }),
    };
  }

  private futuresRoutes(params: Params): Record<string, () => unknown> {
    const bracket = {
      bracket: 1,
      initialLeverage: 125,
      notionalFloor: 0,
      notionalCap: 1e9,
      maintMarginRatio: Number(maintenanceRate),
    };
    const created = (orders: MockOrder[], timeOf = (order: MockOrder) => this.enteredAt(order)) =>
      this.select(orders, timeOf, params, 7 * dayMs, 1000);
    return {
      "POST /fapi/v1/algoOrder": () => this.algoOrder(this.placeAlgo(params)),
      "GET /fapi/v1/algoOrder": () => {
        const order = this.findAlgo(params);
        const keptDays = order && (order.status === "open" || hasTriggered(order)) ? 90 : 3;
        return order && this.now() - order.created <= keptDays * dayMs
          ? this.algoOrder(order)
          : refuse(-2013, "Order does not exist.");
      },
      "DELETE /fapi/v1/algoOrder": () => {
        const order = this.findAlgo(params);
        if (!order || this.algoStatus(order) !== "NEW" || !this.account.requestCancel(order))
          refuse(-2011, "Unknown order sent.");
        return { algoId: this.algoOrder(order).algoId, clientAlgoId: order.client_id, code: "200", msg: "success" };
      },
      "GET /fapi/v1/openAlgoOrders": () =>
        this.algoOrders()
          .filter((order) => order.status === "open" && (this.conditions.listsTriggered || !hasTriggered(order)))
          .map((order) => this.algoOrder(order))
          .filter((row) => row.symbol === this.market(params).id),
      "GET /fapi/v1/allOrders": () => created(this.ordersOf(params)).map((order) => this.order(order)),
      "GET /fapi/v1/allAlgoOrders": () =>
        created(
          this.algoOrders().filter((order) => order.symbol === this.market(params).symbol),
          (order) => order.created,
        ).map((order) => this.algoOrder(order)),
      "GET /fapi/v1/userTrades": () => this.trades(params, 7 * dayMs),
      "GET /fapi/v1/commissionRate": () => ({ symbol: this.market(params).id, takerCommissionRate: this.feeRate }),
      "GET /fapi/v1/income": () => this.income(params),
      "GET /fapi/v1/forceOrders": () => {
        const forced = this.ordersOf(params).filter((order) => this.isForced(order));
        return this.select(forced, (order) => order.created, params, 7 * dayMs, 100).map((order) => this.order(order));
      },
      "GET /fapi/v1/positionSide/dual": () => ({ dualSidePosition: this.conditions.hedged }),
      "GET /fapi/v1/leverageBracket": () => this.listings.map(({ id }) => ({ symbol: id, brackets: [bracket] })),
      "GET /fapi/v1/symbolConfig": () =>
        this.listings.map(({ id }) => ({ symbol: id, marginType: "CROSSED", leverage: Number(leverage) })),
      "GET /fapi/v3/positionRisk": () =>
        this.listings.map((row) => this.position(row)).filter((row) => sign(row.positionAmt) !== 0),
      "GET /fapi/v3/account": () => ({ assets: this.account.allBalances().map(({ currency }) => this.marginAsset(currency)) }),
    };
  }

  private authenticate({ headers, query, body }: MockRequest, params: Params): void {
    if (headers["x-mbx-apikey"] !== credentials.apiKey) refuse(-2015, "Invalid API-key, IP, or permissions for action.", 401);
    const signed = (query + body).replace(/&signature=\w+$/, "");
    if (params.signature !== createHmac("sha256", credentials.secret).update(signed).digest("hex"))
      refuse(-1022, "Signature for this request is not valid.");
    const window = Number(params.recvWindow ?? 5000);
    if (!(window <= 60_000)) refuse(-1131, "recvWindow must be less than 60000");
    const age = this.now() - Number(params.timestamp);
    if (!(age > -1000 && age <= window)) refuse(-1021, "Timestamp for this request is outside of the recvWindow.");
  }

  private market(params: Params): Listing {
    return this.listings.find(({ id }) => id === params.symbol) ?? refuse(-1121, "Invalid symbol.");
  }

  /** USD-M ignores the filter. */
  private selectMarkets(params: Params): Listing[] {
    const listed = this.listings.filter(({ id }) => !this.conditions.delisted.includes(id));
    if (this.perpetual || !params.symbols) {
      this.wholeLists++;
      return listed;
    }
    if (!/^\["[A-Z0-9_.-]+"(,"[A-Z0-9_.-]+")*]$/.test(params.symbols)) refuse(-1100, "Illegal characters found in a parameter.");
    const ids: string[] = JSON.parse(params.symbols);
    return ids.map((id) => listed.find((row) => row.id === id) ?? refuse(-1121, "Invalid symbol."));
  }

  private bandFilter() {
    const [down, up] = [subtract("1", this.conditions.priceBand), add("1", this.conditions.priceBand)];
    if (this.perpetual) return { filterType: "PERCENT_PRICE", multiplierDown: down, multiplierUp: up };
    const bids = { bidMultiplierDown: down, bidMultiplierUp: up };
    return { filterType: "PERCENT_PRICE_BY_SIDE", ...bids, askMultiplierDown: down, askMultiplierUp: up, avgPriceMins: 0 };
  }

  private requireWithinBand({ stop_price }: MockOrderTerms): void {
    const { price, priceBand } = this.conditions;
    if (stop_price && compare(abs(subtract(stop_price, price)), multiply(price, priceBand)) > 0)
      refuse(-1013, `Filter failure: ${this.bandFilter().filterType}`);
  }

  private symbol({ id, base, quote }: Listing) {
    const stepSize = this.perpetual ? "0.001" : "0.00001000";
    const filters = [
      { filterType: "PRICE_FILTER", minPrice: "0.10000000", maxPrice: "1000000.00000000", tickSize: "0.10000000" },
      { filterType: "LOT_SIZE", minQty: stepSize, maxQty: "1000", stepSize },
      { filterType: "MARKET_LOT_SIZE", minQty: "0", maxQty: "120", stepSize: "0" },
      this.bandFilter(),
      this.perpetual
        ? { filterType: "MIN_NOTIONAL", notional: "5" }
        : { filterType: "NOTIONAL", minNotional: "5.00000000", maxNotional: orderLimits.valueMax, applyMaxToMarket: false },
    ];
    const common = {
      symbol: id,
      status: this.conditions.halted ? "BREAK" : "TRADING",
      baseAsset: base,
      quoteAsset: quote,
      filters,
    };
    const precisions = { baseAssetPrecision: 8, quotePrecision: 8 };
    const spotTypes = Object.keys(orderTypes).filter((name) => name !== "STOP_LOSS" || this.conditions.stopMarkets);
    if (!this.perpetual) return { ...common, ...precisions, orderTypes: spotTypes, isSpotTradingAllowed: true };
    const contract = {
      pair: id,
      contractType: "PERPETUAL",
      deliveryDate: 4133404800000,
      onboardDate: listedAt,
      marginAsset: quote,
    };
    return { ...common, ...precisions, ...contract, pricePrecision: 2, quantityPrecision: 3, orderTypes: ["LIMIT", "MARKET"] };
  }

  private statistics(params: Params) {
    const { last, bid, ask } = this.ticker();
    const spread = this.perpetual ? {} : { bidPrice: bid, bidQty: "1", askPrice: ask, askQty: "1" };
    return { symbol: this.market(params).id, lastPrice: last, closeTime: this.now(), ...spread };
  }

  private klines(params: Params) {
    this.market(params);
    const ms = intervals[params.interval ?? ""];
    if (!ms || (this.perpetual && ms === 1000)) refuse(-1120, "Invalid interval.");
    const [from, to] = [Number(params.startTime ?? 0), Number(params.endTime ?? Infinity)];
    const times = this.candleTimes(
      ms,
      from,
      to,
      Math.min(Number(params.limit ?? 500), 1000),
      params.startTime ? "oldest" : "newest",
    );
    return times.map((time) => [time, ...this.candle(time, ms), time + ms - 1, "500000", 100, "6", "240000", "0"]);
  }

  private place(params: Params): MockOrder {
    if (this.perpetual && params.type?.startsWith("STOP")) refuse(-4120, "Use the Algo Order API for this order type.");
    const type = orderTypes[params.type ?? ""] ?? refuse(-1116, "Invalid orderType.");
    const limited = type.endsWith("limit");
    if (!/^[\w.:/-]{1,36}$/.test(params.newClientOrderId ?? "")) refuse(-1100, "Illegal characters found in a parameter.");
    if (!params.quantity || (limited && !(params.price && params.timeInForce)) || (type.startsWith("stop") && !params.stopPrice))
      refuse(-1102, "A mandatory parameter was not sent, was empty/null, or malformed.");
    if ((!limited && (params.timeInForce || params.price)) || (!this.perpetual && params.reduceOnly))
      refuse(-1106, "A parameter was sent when not required.");
    const terms: MockOrderTerms = {
      client_id: params.newClientOrderId ?? "",
      symbol: this.market(params).symbol,
      side: params.side === "BUY" ? "buy" : "sell",
      type,
      quantity: params.quantity,
      limit_price: params.price,
      stop_price: params.stopPrice,
      time_in_force: (params.timeInForce ?? "GTC").toLowerCase() as TimeInForce,
      reduce_only: params.reduceOnly === "true",
    };
    if (this.reducesNothing(terms)) refuse(-2022, "ReduceOnly Order is rejected.");
    if (triggersAt(terms, this.conditions.price)) refuse(-2010, "Stop price would trigger immediately.");
    this.requireWithinBand(terms);
    const stops = this.ordersOf(params).filter((order) => order.stop_price && order.status === "open");
    if (terms.stop_price && stops.length >= spotStopsMax) refuse(-2010, "Filter failure: MAX_NUM_ALGO_ORDERS");
    return this.admit(terms);
  }

  private placeAlgo(params: Params): MockOrder {
    const { algoType, type, quantity, triggerPrice, clientAlgoId } = params;
    if (algoType !== "CONDITIONAL" || type !== "STOP_MARKET" || !quantity || !triggerPrice || !clientAlgoId)
      refuse(-1102, "A mandatory parameter was not sent, was empty/null, or malformed.");
    const terms: MockOrderTerms = {
      client_id: clientAlgoId,
      symbol: this.market(params).symbol,
      side: params.side === "BUY" ? "buy" : "sell",
      type: "stop",
      quantity,
      stop_price: triggerPrice,
      time_in_force: "gtc",
      reduce_only: params.reduceOnly === "true",
    };
    if (triggersAt(terms, this.conditions.price)) refuse(-2021, "Order would immediately trigger.");
    this.requireWithinBand(terms);
    return this.admit(terms);
  }

  private isAlgo(order: MockOrder): boolean {
    return this.perpetual && order.type === "stop";
  }

  private algoOrders(): MockOrder[] {
    return this.conditions.algoFault === "missing" ? [] : this.account.orders.filter((order) => this.isAlgo(order));
  }

  private findAlgo(params: Params): MockOrder | undefined {
    return this.algoOrders().findLast((order) => order.client_id === params.clientAlgoId);
  }

  private algoStatus(order: MockOrder): string {
    if (this.conditions.algoFault === "triggering") return "TRIGGERING";
    if (hasTriggered(order)) return order.status === "open" ? "TRIGGERED" : "FINISHED";
    if (this.conditions.algoFault === "unnamed" && order.status === "expired") return "FINISHED";
    return order.status === "open" ? "NEW" : order.status.toUpperCase();
  }

  /** The algo id deliberately collides with an earlier regular order's id, because Binance numbers the two kinds separately. */
  private algoOrder(order: MockOrder) {
    return {
      algoId: Number(order.order_id) - 1,
      clientAlgoId: order.client_id,
      algoType: "CONDITIONAL",
      orderType: "STOP_MARKET",
      symbol: this.listing(order.symbol).id,
      side: order.side.toUpperCase(),
      quantity: order.quantity,
      algoStatus: this.algoStatus(order),
      actualOrderId: hasTriggered(order) && !this.conditions.algoFault ? order.order_id : "",
      triggerPrice: order.stop_price,
      reduceOnly: order.reduce_only,
      createTime: order.created,
      triggerTime: hasTriggered(order) ? this.enteredAt(order) : 0,
      updateTime: order.updated,
    };
  }

  /** The time at which the order reached the matching engine. */
  private enteredAt(order: MockOrder): number {
    const trigger = this.isAlgo(order) && this.account.fills.find((fill) => fill.order_id === order.order_id);
    return trigger ? Date.parse(trigger.time) : order.created;
  }

  private isForced(order: MockOrder): boolean {
    return this.account.fills.some((fill) => fill.liquidation && fill.order_id === order.order_id);
  }

  /** On spot, a cancelled order takes the client id of the cancel request. */
  private clientId(order: MockOrder): string {
    if (this.isAlgo(order) && !this.conditions.successorKeepsId) return `triggered${order.order_id}`;
    if (!order.client_id) return `${this.isForced(order) ? "autoclose-" : "web_"}${order.order_id}`;
    return order.status === "canceled" && !this.perpetual ? `cancel${order.order_id}` : order.client_id;
  }

  private ordersOf(params: Params): MockOrder[] {
    const { symbol } = this.market(params);
    return this.account.orders.filter((order) => order.symbol === symbol && (!this.isAlgo(order) || hasTriggered(order)));
  }

  private find(params: Params): MockOrder | undefined {
    return this.ordersOf(params).findLast((order) =>
      params.orderId ? order.order_id === params.orderId : this.clientId(order) === params.origClientOrderId,
    );
  }

  private cancel(params: Params) {
    const order = this.find(params);
    if (!order || !this.account.requestCancel(order)) refuse(-2011, "Unknown order sent.");
    return { ...this.order(order), ...(!this.perpetual && { origClientOrderId: order.client_id }) };
  }

  private order(order: MockOrder) {
    const open = sign(order.filled_quantity) > 0 ? "PARTIALLY_FILLED" : "NEW";
    return {
      symbol: this.listing(order.symbol).id,
      orderId: Number(order.order_id),
      clientOrderId: this.clientId(order),
      price: order.limit_price ?? "0.00000000",
      stopPrice: order.stop_price ?? "0.00000000",
      origQty: order.quantity,
      executedQty: order.filled_quantity,
      status: order.status === "open" ? open : order.status.toUpperCase(),
      timeInForce: order.time_in_force.toUpperCase(),
      type: this.isAlgo(order) ? "MARKET" : Object.keys(orderTypes).find((name) => orderTypes[name] === order.type),
      side: order.side.toUpperCase(),
      time: this.enteredAt(order),
      updateTime: order.updated,
      ...(this.perpetual ? { reduceOnly: order.reduce_only, positionSide: "BOTH" } : { orderListId: -1 }),
    };
  }

  private select<Row>(rows: Row[], timeOf: (row: Row) => number, params: Params, spanMs: number, limitMax: number): Row[] {
    const [from, to] = [Number(params.startTime ?? 0), Number(params.endTime ?? Infinity)];
    if (params.startTime && params.endTime && to - from > spanMs) refuse(-1127, "Lookup interval is too big.");
    const limit = Number(params.limit ?? limitMax / 2);
    if (limit > limitMax) refuse(-1130, "Invalid data sent for a parameter.");
    const selected = rows.filter((row) => timeOf(row) >= from && timeOf(row) <= to);
    return params.startTime || params.fromId ? selected.slice(0, limit) : selected.slice(-limit);
  }

  private trades(params: Params, spanMs: number) {
    const { symbol, id } = this.market(params);
    if (params.fromId && (params.startTime || params.endTime)) refuse(-1128, "Combination of optional parameters invalid.");
    const fills = this.account
      .listedFills()
      .filter((fill) => fill.symbol === symbol && Number(fill.id) >= Number(params.fromId ?? 0));
    return this.select(fills, (fill: MockFill) => Date.parse(fill.time), params, spanMs, 1000).map((fill) => ({
      symbol: id,
      id: Number(fill.id),
      orderId: Number(fill.order_id),
      price: fill.price,
      qty: fill.quantity,
      quoteQty: multiply(fill.quantity, fill.price),
      commission: fill.fees[0]?.amount,
      commissionAsset: fill.fees[0]?.currency,
      time: Date.parse(fill.time),
      ...(this.perpetual
        ? { side: fill.side.toUpperCase(), buyer: fill.side === "buy", maker: false, positionSide: "BOTH" }
        : { orderListId: -1, isBuyer: fill.side === "buy", isMaker: false, isBestMatch: true }),
    }));
  }

  private income(params: Params) {
    const rows = this.payments.map((payment) => ({
      symbol: this.listing(payment.symbol).id,
      incomeType: payment.kind === "funding" ? "FUNDING_FEE" : "INSURANCE_CLEAR",
      income: payment.amount,
      asset: this.account.currency,
      time: payment.time,
      tranId: Number(payment.id),
      tradeId: "",
    }));
    const matching = rows.filter((row) => row.incomeType === (params.incomeType ?? row.incomeType));
    return this.select(matching, (row) => row.time, params, Infinity, 1000);
  }

  private position({ symbol, id, quote }: Listing) {
    const exposure = this.exposure(symbol);
    return {
      symbol: id,
      positionSide: "BOTH",
      positionAmt: exposure.quantity,
      entryPrice: exposure.entry,
      markPrice: this.conditions.price,
      unRealizedProfit: exposure.unrealized,
      liquidationPrice: exposure.liquidation,
      isolatedMargin: "0",
      notional: exposure.notional,
      marginAsset: quote,
      initialMargin: exposure.initial,
      maintMargin: exposure.maintenance,
      updateTime: this.now(),
    };
  }

  private marginAsset(asset: string) {
    const total = (field: "unrealized" | "initial" | "maintenance") =>
      asset === this.account.currency ? this.totalExposure(field) : "0";
    const marginBalance = add(this.account.balance(asset), total("unrealized"));
    return {
      asset,
      walletBalance: this.account.balance(asset),
      unrealizedProfit: total("unrealized"),
      marginBalance,
      maintMargin: total("maintenance"),
      initialMargin: total("initial"),
      availableBalance: subtract(marginBalance, total("initial")),
      updateTime: this.now(),
    };
  }
}
