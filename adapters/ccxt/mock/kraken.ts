// A mock of Kraken's spot REST API, based on krakenfx/api-specs and docs.kraken.com.
import { createHash, createHmac } from "node:crypto";
import { divide, multiply, truncate } from "../../kit/decimal.js";
import type { MockOrder, MockOrderTerms } from "../../kit/mock_account.js";
import type { MockRequest, MockStart } from "../../kit/mock_broker.js";
import type { OrderType, TimeInForce } from "../../kit/protocol.js";
import {
  credentials,
  formParams,
  type Listing,
  MockExchange,
  type Objection,
  type Params,
  Refusal,
  wholeSecondOffsetMs,
} from "./exchange.js";

const orderTypes: Record<string, OrderType> = {
  market: "market",
  limit: "limit",
  "stop-loss": "stop",
  "stop-loss-limit": "stop_limit",
};
const legacyAssetIds: Record<string, string> = { BTC: "XXBT", ETH: "XETH", USD: "ZUSD", EUR: "ZEUR" };
const assetId = (asset: string) => legacyAssetIds[asset] ?? asset;
const altname = (asset: string) => (asset === "BTC" ? "XBT" : asset);
const pairName = ({ base, quote }: Listing) => altname(base) + altname(quote);
const rowsPerPage = 50;
const refusals: Record<Objection, string> = {
  reject: "EOrder:Insufficient funds",
  rate_limit: "EOrder:Rate limit exceeded",
  halt: "EService:Market in cancel_only mode",
  too_small: "EOrder:Cost minimum not met",
  too_large: "EGeneral:Invalid arguments:volume",
};

/** Kraken reports errors with HTTP status 200. */
function refuse(error: string): never {
  throw new Refusal({ body: { error: [error] } });
}

export class MockKraken extends MockExchange {
  protected override readonly feeRate = "0.0025";
  protected override readonly maximums = [];
  private lastNonce = 0;
  /** Orders whose fee is taken in the base asset, which is the default for a sale. */
  private readonly feeInBase = new Set<MockOrderTerms>();

  constructor(start: MockStart) {
    super(start);
    this.conditions.clockOffsetMs = wholeSecondOffsetMs;
  }

  isNewOrder({ path }: MockRequest) {
    return path === "/0/private/AddOrder";
  }
  protected override readonly limitOnlyRefusal = { status: 200, body: { error: ["EService:Market in limit_only mode"] } };

  refusal(fault: Objection) {
    return { body: { error: [refusals[fault]] } };
  }

  protected override marketId(base: string, quote: string): string {
    return legacyAssetIds[base] && legacyAssetIds[quote] ? assetId(base) + assetId(quote) : altname(base) + altname(quote);
  }

  protected override fee(order: MockOrderTerms, quantity: string, price: string) {
    const { base, quote } = this.listing(order.symbol);
    const amount = this.quoteFee(quantity, price);
    return this.feeInBase.has(order)
      ? { currency: base, amount: truncate(divide(amount, price), 8) }
      : { currency: quote, amount };
  }

  protected route(request: MockRequest): unknown {
    const params = formParams(request.method === "POST" ? request.body : request.query);
    if (request.path.startsWith("/0/private/")) this.authenticate(request, params);
    const ownOrders = (open: boolean) =>
      this.account.orders.filter(
        (order) => (order.status === "open") === open && order.client_id === (params.cl_ord_id ?? order.client_id),
      );
    const routes: Record<string, () => unknown> = {
      "GET /0/public/Time": () => ({ unixtime: Math.floor(this.now() / 1000), rfc1123: new Date(this.now()).toUTCString() }),
      "GET /0/public/Assets": () => this.assets(),
      "GET /0/public/AssetPairs": () => Object.fromEntries(this.listings.map((listing) => [listing.id, this.pair(listing)])),
      "GET /0/public/OHLC": () => this.candles(params),
      "GET /0/public/Ticker": () => {
        const { last, bid, ask } = this.ticker();
        return { [this.market(params).id]: { a: [ask, "1", "1.000"], b: [bid, "1", "1.000"], c: [last, "0.01"] } };
      },
      "POST /0/private/BalanceEx": () => this.balances(),
      "POST /0/private/TradeVolume": () => ({
        fees: Object.fromEntries(this.listings.map(({ id }) => [id, { fee: multiply(this.feeRate, "100") }])),
      }),
      "POST /0/private/AddOrder": () => this.place(params),
      "POST /0/private/CancelOrder": () => {
        const order = this.find(params);
        return order && this.account.requestCancel(order) ? { count: 1 } : refuse("EOrder:Unknown order");
      },
      "POST /0/private/QueryOrders": () => this.orders([this.find(params) ?? refuse("EOrder:Invalid order")]),
      "POST /0/private/OpenOrders": () => ({ open: this.orders(ownOrders(true)) }),
      "POST /0/private/ClosedOrders": () => ({
        closed: this.orders(this.page(ownOrders(false), params)),
        count: ownOrders(false).length,
      }),
      "POST /0/private/TradesHistory": () => this.trades(params),
    };
    const handler = routes[`${request.method} ${request.path}`] ?? refuse("EGeneral:Unknown method");
    return { error: [], result: handler() };
  }

  private authenticate({ path, headers, body }: MockRequest, params: Params): void {
    if (headers["api-key"] !== credentials.apiKey) refuse("EAPI:Invalid key");
    const digest = createHash("sha256").update(`${params.nonce}${body}`).digest();
    const signature = createHmac("sha512", Buffer.from(credentials.secret, "base64"))
      .update(path)
      .update(digest)
      .digest("base64");
    if (headers["api-sign"] !== signature) refuse("EAPI:Invalid signature");
    if (!(Number(params.nonce) > this.lastNonce)) refuse("EAPI:Invalid nonce");
    this.lastNonce = Number(params.nonce);
  }

  private quoteFee(quantity: string, price: string): string {
    return truncate(multiply(multiply(quantity, price), this.feeRate), 5);
  }

  private market(params: Params): Listing {
    return (
      this.listings.find((row) => [row.id, pairName(row)].includes(params.pair ?? "")) ?? refuse("EQuery:Unknown asset pair")
    );
  }

  private find(params: Params): MockOrder | undefined {
    return this.account.orders.find((order) => order.order_id === params.txid);
  }

  /** Newest first. */
  private page<Row>(rows: Row[], params: Params): Row[] {
    const offset = Number(params.ofs ?? 0);
    return [...rows].reverse().slice(offset, offset + rowsPerPage);
  }

  private assets() {
    const assets = this.listings.flatMap(({ base, quote }) => [base, quote]);
    const common = { aclass: "currency", decimals: 10, display_decimals: 5, status: "enabled" };
    return Object.fromEntries(assets.map((asset) => [assetId(asset), { ...common, altname: altname(asset) }]));
  }

  private pair(listing: Listing) {
    return {
      altname: pairName(listing),
      wsname: `${altname(listing.base)}/${altname(listing.quote)}`,
      base: assetId(listing.base),
      quote: assetId(listing.quote),
      pair_decimals: 1,
      lot_decimals: 8,
      leverage_buy: [],
      fees: [[0, 0.4]],
      fees_maker: [[0, 0.25]],
      ordermin: "0.00005",
      costmin: "5",
      tick_size: "0.1",
      status: this.conditions.halted ? "cancel_only" : this.conditions.limitOnly === "listed" ? "limit_only" : "online",
    };
  }

  /** Only the newest 720 candles exist, whatever `since` is. */
  private candles(params: Params) {
    if (!["1", "15", "60", "1440"].includes(params.interval ?? "1")) refuse("EGeneral:Invalid arguments");
    const ms = Number(params.interval ?? 1) * 60_000;
    const times = this.candleTimes(ms, Number(params.since ?? 0) * 1000 + 1, Infinity, 720, "newest");
    const rows = times.map((time) => {
      const [open, high, low, close, volume] = this.candle(time, ms);
      return [time / 1000, open, high, low, close, close, volume, 100];
    });
    return { [this.market(params).id]: rows, last: (times.at(-2) ?? 0) / 1000 };
  }

  private balances() {
    const balances = this.account.allBalances();
    return Object.fromEntries(
      balances.map((row) => [
        assetId(row.currency),
        { balance: truncate(row.amount, row.currency === "USD" ? 4 : 10), hold_trade: this.locked(row.currency) },
      ]),
    );
  }

  private description(order: MockOrder): string {
    const price = order.limit_price ? `limit ${order.limit_price}` : "market";
    const terms = order.stop_price ? `stop loss ${order.stop_price}${order.limit_price ? ` -> ${price}` : ""}` : price;
    return `${order.side} ${order.quantity} ${pairName(this.listing(order.symbol))} @ ${terms}`;
  }

  private place(params: Params) {
    const type = orderTypes[params.ordertype ?? ""] ?? refuse("EGeneral:Invalid arguments:ordertype");
    if (!/^([ -~]{1,18}|[0-9a-f]{32})$/.test(params.cl_ord_id ?? "")) refuse("EGeneral:Invalid arguments:cl_ord_id");
    if (!params.volume) refuse("EGeneral:Invalid arguments:volume");
    if (!["GTC", "IOC"].includes(params.timeinforce ?? "GTC")) refuse("EGeneral:Invalid arguments:timeinforce");
    const remainingMs = params.deadline ? Date.parse(params.deadline) - this.now() : 1;
    if (!(remainingMs <= 60_000)) refuse("EGeneral:Invalid arguments:deadline");
    if (remainingMs < 0) refuse("EService:Deadline elapsed");
    const stops = type.startsWith("stop");
    const terms: MockOrderTerms = {
      client_id: params.cl_ord_id ?? "",
      symbol: this.market(params).symbol,
      side: params.type === "buy" ? "buy" : "sell",
      type,
      quantity: params.volume,
      limit_price: stops ? params.price2 : params.price,
      stop_price: stops ? params.price : undefined,
      time_in_force: (params.timeinforce ?? "GTC").toLowerCase() as TimeInForce,
      reduce_only: false,
    };
    const order = this.admit(terms);
    if (order.side === "sell" && !params.oflags?.includes("fciq")) this.feeInBase.add(order);
    return { descr: { order: this.description(order) }, txid: [order.order_id] };
  }

  private orders(orders: MockOrder[]) {
    const rows = orders.map((order) => [
      order.order_id,
      {
        refid: null,
        userref: null,
        cl_ord_id: order.client_id || undefined,
        status: order.status === "filled" ? "closed" : order.status,
        opentm: order.created / 1000,
        closetm: order.status === "open" ? undefined : order.updated / 1000,
        descr: {
          pair: pairName(this.listing(order.symbol)),
          type: order.side,
          ordertype: Object.keys(orderTypes).find((name) => orderTypes[name] === order.type),
          price: order.stop_price ?? order.limit_price ?? "0",
          price2: (order.stop_price && order.limit_price) ?? "0",
          leverage: "none",
          order: this.description(order),
        },
        vol: order.quantity,
        vol_exec: order.filled_quantity,
        misc: "",
        oflags: this.feeInBase.has(order) ? "fcib" : "fciq",
      },
    ]);
    return Object.fromEntries(rows);
  }

  /** The trades of all pairs. `start` is exclusive, and `fee` is always in the quote currency. */
  private trades(params: Params) {
    const fills = this.account.fills.filter((fill) => !fill.late && Date.parse(fill.time) / 1000 > Number(params.start ?? 0));
    const rows = this.page(fills, params).map((fill) => [
      fill.id,
      {
        ordertxid: fill.order_id,
        postxid: "TAAAAA-AAAAA-AAAAAA",
        pair: this.listing(fill.symbol).id,
        time: Date.parse(fill.time) / 1000,
        type: fill.side,
        price: fill.price,
        cost: multiply(fill.quantity, fill.price),
        fee: this.quoteFee(fill.quantity, fill.price),
        vol: fill.quantity,
        margin: "0.00000",
        misc: "",
        maker: false,
      },
    ]);
    return { trades: Object.fromEntries(rows), count: fills.length };
  }
}
