// The base class of the mock exchanges. It holds the API-independent parts: markets, prices, margin and order validation.
import { abs, add, compare, divide, multiply, negate, sign, subtract, truncate } from "../../kit/decimal.js";
import { MockAccount, type MockOrderTerms } from "../../kit/mock_account.js";
import type { MockBroker, MockRequest, MockResponse, MockStart, RefusalKind } from "../../kit/mock_broker.js";
import type { Amount } from "../../kit/protocol.js";
import { RateLimits } from "./rate_limits.js";

export interface Listing {
  symbol: string;
  /** The exchange's name for the market, such as BTCUSDT. */
  id: string;
  base: string;
  quote: string;
}

export interface Payment {
  id: string;
  kind: "funding" | "clearance";
  symbol: string;
  time: number;
  /** The signed change in the wallet balance. */
  amount: string;
  rate: string;
}

/** The state that a test can change with the `configure` method. */
export interface Conditions {
  price: string;
  hedged: boolean;
  withdrawals: boolean;
  halted: boolean;
  /** Coinbase and Kraken take only limit orders. Their list of markets may not show that yet. */
  limitOnly?: "listed" | "unlisted";
  clockOffsetMs: number;
  rateLimits: boolean;
  /** Binance takes its fees in BNB. */
  feesInBnb: boolean;
  /** Binance spot lists STOP_LOSS among a symbol's order types. */
  stopMarkets: boolean;
  /** A triggered Binance algo order passes its client id to the resulting order. The real behaviour is undocumented. */
  successorKeepsId: boolean;
  /** A triggered Binance algo order stays in the list of open algo orders. The real behaviour is undocumented. */
  listsTriggered: boolean;
  /** Binance's algo orders are missing from every response, stay in the status TRIGGERING, or finish without naming an order. */
  algoFault?: "missing" | "triggering" | "unnamed";
  /** Binance refuses a stop that is further from the price than this share of it. */
  priceBand: string;
  /** The ids of the markets that Binance no longer knows. */
  delisted: string[];
  /** Bybit has restarted, and its real-time list has lost the closed orders. */
  restarted: boolean;
  /** OKX has issued the key for demo trading. */
  demoKey: boolean;
  /** Bybit writes 1970 for a key that does not expire. */
  keyExpires: string;
  /** The next request to a path that ends with `path` gets this response. */
  nextResponse?: MockResponse & { path: string };
}

export const credentials = {
  apiKey: "mock-key-0a1b2c3d4e5f",
  secret: Buffer.from("mock-secret-9f8e7d6c5b4a").toString("base64"),
  password: "mock-passphrase-3c2b1a",
};
export const dayMs = 86_400_000;
export const listedAt = Date.parse("2024-01-01T00:00:00Z");
export const leverage = "10";
export const maintenanceRate = "0.005";
/** The limits of a market order. */
export const orderLimits = { valueMin: "5", valueMax: "1000000", quantityMax: "120" };
/**
 * The default clock offset of an exchange that reports its time in whole seconds. The offset plus the rounding error stays within
 * the tolerance of the conformance test.
 */
export const wholeSecondOffsetMs = -900;
/** Every Nth candle is deliberately invalid, with an open above its high. */
const flawedCandleEvery = 97;

export type Objection = RefusalKind | "too_small" | "too_large";

/** An error response that can be thrown from anywhere in a request handler. */
export class Refusal extends Error {
  constructor(readonly response: MockResponse) {
    super("refused");
  }
}

export type Params = Record<string, string | undefined>;
export const formParams = (text: string): Params => Object.fromEntries(new URLSearchParams(text));

export abstract class MockExchange implements MockBroker {
  readonly account: MockAccount;
  readonly listings: Listing[];
  readonly perpetual: boolean;
  readonly payments: Payment[] = [];
  readonly conditions: Conditions = {
    price: "40000",
    hedged: false,
    withdrawals: false,
    halted: false,
    clockOffsetMs: -1300,
    rateLimits: false,
    feesInBnb: false,
    stopMarkets: true,
    priceBand: "0.8",
    delisted: [],
    successorKeepsId: false,
    listsTriggered: false,
    restarted: false,
    demoKey: false,
    keyExpires: "1970-01-01T00:00:00Z",
  };

  requests = 0;
  /** The number of requests for all of Binance's markets. */
  wholeLists = 0;
  protected readonly feeRate: string;
  protected readonly lot: string = "0.00000001";
  protected readonly maximums: ("quantity" | "value")[] = ["quantity", "value"];

  /** The time at which the current request arrives, if a fault has delayed it. */
  private arrival?: number;
  private readonly limits = new RateLimits();

  constructor({ symbols, currency }: MockStart) {
    this.perpetual = symbols.some((symbol) => symbol.includes(":"));
    this.feeRate = this.perpetual ? "0.0005" : "0.001";
    this.listings = symbols.map((symbol) => {
      const [base = "", quote = ""] = symbol.split(/[/:]/);
      return { symbol, id: this.marketId(base, quote), base, quote };
    });
    const { perpetual } = this;
    const markets = this.listings.map(({ symbol, base }) => ({ symbol, perpetual, base: perpetual ? undefined : base }));
    this.account = new MockAccount(markets, currency, "1000000");
    this.account.now = () => Date.now() + this.conditions.clockOffsetMs;
    this.account.fees = (order, fill) => [this.fee(order, fill.quantity, fill.price)];
  }

  abstract isNewOrder(request: MockRequest): boolean;
  protected readonly limitOnlyRefusal?: MockResponse;
  abstract refusal(fault: Objection): MockResponse;
  /** Returns the body of a successful response, or throws a Refusal. */
  protected abstract route(request: MockRequest): unknown;

  describe(url: string): ReturnType<MockBroker["describe"]> {
    return { settings: { url, rateLimitMs: "0" }, credentials, price: this.conditions.price, quantity: "0.04" };
  }

  execution() {
    return { price: this.conditions.price, lot: this.perpetual ? "0.001" : this.lot, slippage: "0.1" };
  }

  respond(request: MockRequest): MockResponse {
    this.requests++;
    const { nextResponse } = this.conditions;
    if (nextResponse && request.path.endsWith(nextResponse.path)) {
      this.conditions.nextResponse = undefined;
      return nextResponse;
    }
    this.arrival = request.arrival;
    if (this.conditions.rateLimits && !this.limits.admits(request.path, this.now())) return this.refusal("rate_limit");
    try {
      return { body: this.route(request) };
    } catch (error) {
      if (error instanceof Refusal) return error.response;
      throw error;
    }
  }

  /** A long position pays a positive rate. */
  payFunding(symbol: string, rate: string): void {
    const amount = negate(multiply(multiply(this.account.position(symbol).quantity, this.conditions.price), rate));
    this.pay("funding", symbol, truncate(amount, 8), rate);
  }

  /** Closes the position with a liquidation order placed by the exchange. */
  liquidate(symbol: string, price: string): void {
    const { quantity } = this.account.position(symbol);
    const order = this.account.place({
      client_id: "",
      symbol,
      side: sign(quantity) > 0 ? "sell" : "buy",
      type: "market",
      quantity: abs(quantity),
      time_in_force: "ioc",
      reduce_only: true,
    });
    this.account.fill(order, { quantity: order.quantity, price, liquidation: true });
  }

  protected marketId(base: string, quote: string): string {
    return base + quote;
  }

  protected now(): number {
    return this.arrival ?? this.account.now();
  }

  protected ticker() {
    const last = this.conditions.price;
    return { last, bid: subtract(last, "0.1"), ask: add(last, "0.1") };
  }

  listing(symbol: string): Listing {
    return this.listings.find((listing) => listing.symbol === symbol) as Listing;
  }

  /** Returns the unrounded fee. A spot order pays it in the asset received, and a perpetual pays it on the notional. */
  protected fee(order: MockOrderTerms, quantity: string, price: string): Amount {
    const { base, quote } = this.listing(order.symbol);
    if (!this.perpetual && order.side === "buy") return { currency: base, amount: multiply(quantity, this.feeRate) };
    return { currency: quote, amount: multiply(multiply(quantity, price), this.feeRate) };
  }

  protected pay(kind: Payment["kind"], symbol: string, amount: string, rate = "0"): void {
    this.payments.push({ id: String(9001 + this.payments.length), kind, symbol, time: Date.now(), amount, rate });
    this.account.credit(this.account.currency, amount);
  }

  protected reducesNothing(order: MockOrderTerms): boolean {
    return order.reduce_only && sign(this.account.position(order.symbol).quantity) !== (order.side === "sell" ? 1 : -1);
  }

  /** Places the order, or throws the exchange's refusal. */
  protected admit(order: MockOrderTerms) {
    if (this.conditions.limitOnly && this.limitOnlyRefusal && order.type !== "limit") throw new Refusal(this.limitOnlyRefusal);
    const objection = this.objection(order);
    if (objection) throw new Refusal(this.refusal(objection));
    return this.account.place(order);
  }

  private objection(order: MockOrderTerms): Objection | undefined {
    const price = order.limit_price ?? this.conditions.price;
    const size = { quantity: order.quantity, value: multiply(order.quantity, price) };
    const exceeds = (kind: keyof typeof size) => compare(size[kind], orderLimits[`${kind}Max`]) > 0;
    if (this.conditions.halted) return "halt";
    if (compare(size.value, orderLimits.valueMin) < 0 && !order.reduce_only) return "too_small";
    if (order.type === "market" && this.maximums.some(exceeds)) return "too_large";
    const { base, quote } = this.listing(order.symbol);
    const lacks = (asset: string, ...needs: string[]) =>
      compare(add(this.locked(asset), ...needs), this.account.balance(asset)) > 0 ? "reject" : undefined;
    if (this.perpetual)
      return order.reduce_only ? undefined : lacks(quote, this.totalExposure("initial"), divide(size.value, leverage));
    if (order.side === "sell") return lacks(base, order.quantity);
    const fee = this.fee(order, order.quantity, price);
    return lacks(quote, size.value, fee.currency === quote ? fee.amount : "0");
  }

  /** Returns the part of a spot balance that is reserved for open limit buys and open sells. */
  protected locked(asset: string): string {
    const holds = this.account.orders.map((order) => {
      if (this.perpetual || order.status !== "open") return "0";
      const { base, quote } = this.listing(order.symbol);
      const open = subtract(order.quantity, order.filled_quantity);
      if (order.side === "sell") return asset === base ? open : "0";
      return asset === quote ? multiply(open, order.limit_price ?? "0") : "0";
    });
    return add(...holds);
  }

  protected exposure(symbol: string) {
    const { quantity, entry } = this.account.position(symbol);
    const notional = multiply(quantity, this.conditions.price);
    return {
      quantity,
      entry,
      notional,
      unrealized: subtract(notional, multiply(quantity, entry)),
      initial: divide(abs(notional), leverage),
      maintenance: multiply(abs(notional), maintenanceRate),
      liquidation: multiply(entry, sign(quantity) > 0 ? "0.905" : "1.095"),
    };
  }

  protected totalExposure(field: "unrealized" | "initial" | "maintenance"): string {
    return this.perpetual ? add(...this.listings.map(({ symbol }) => this.exposure(symbol)[field])) : "0";
  }

  /**
   * Returns the open times of the oldest or newest `limit` candles in a range, which may include the current, unfinished candle.
   */
  protected candleTimes(ms: number, from: number, to: number, limit: number, keep: "oldest" | "newest"): number[] {
    const first = Math.ceil(Math.max(from, listedAt) / ms);
    const last = Math.floor(Math.min(to, this.now()) / ms);
    const count = Math.max(0, Math.min(limit, last - first + 1));
    return Array.from({ length: count }, (_, row) => ((keep === "oldest" ? first : last - count + 1) + row) * ms);
  }

  /** Open, high, low, close and volume. Older candles oscillate, and those of the last ten minutes are at the current price. */
  protected candle(time: number, ms: number): [string, string, string, string, string] {
    const priceAt = (at: number) =>
      Number(this.conditions.price) + (this.now() - at < 600_000 ? 0 : Math.round(2000 * Math.sin(at / dayMs)));
    const [open, close] = [priceAt(time), priceAt(time + ms)];
    const flawed = (time / ms) % flawedCandleEvery === 0 && this.now() - time > 600_000;
    return [
      (flawed ? Math.max(open, close) + 5.1 : open).toFixed(1),
      (Math.max(open, close) + 5).toFixed(1),
      (Math.min(open, close) - 5).toFixed(1),
      close.toFixed(1),
      "12.5",
    ];
  }
}
