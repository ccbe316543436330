// The layer through which every HTTP request of ccxt passes. It throttles queries, signs with the exchange's time, enforces order
// deadlines, and decides whether a failed request may have been executed.
import { AsyncLocalStorage } from "node:async_hooks";
import { errorText } from "../../kit/lines.js";
import { AdapterError, type NewOrder, OrderRefused } from "../../kit/protocol.js";
import { RequestBudget } from "./budget.js";
import type { Dialect } from "./dialect.js";
import { isError } from "./errors.js";

interface Call {
  /** Orders and cancels are not throttled, so that queries never hold them up. Their cost delays the queries instead. */
  urgent?: boolean;
  order?: NewOrder;
  /** A request has been sent. For an order, the queries that precede it do not count. */
  sent?: boolean;
  /** The newest request was a query on behalf of an order, such as for a price or an account id. */
  sideQuery?: boolean;
  /** The order was not sent, because its deadline had passed on the local clock or the exchange's. */
  expired?: boolean;
  /** The exchange refused the signature, which a wrong timestamp can cause. */
  unauthorized?: boolean;
  budget?: RequestBudget;
  response?: { status: number; body: string; retryAfterMs?: number };
}

const receiveWindowMsMax = 60_000;
const retryAfterMsDefault = 5_000;
/** A smaller change of the clock offset may be noise, because some exchanges report whole seconds. */
const clockStepMsMin = 1000;
const nonceAttemptsMax = 4;
const neverConnected = /\b(ECONNREFUSED|ENOTFOUND|EAI_AGAIN)\b|connect ENETUNREACH/;
const marketClosed = /market is closed|EService:Market in/i;
/** ccxt gives some of these responses a more general class. */
const lacksFunds = /insufficient[ _](fund|balance|margin)|(balance|margin) (is )?insufficient/i;
const refusals = ["InvalidOrder", "InsufficientFunds", "BadRequest", "AuthenticationError", "InvalidNonce", "OperationRejected"];

/**
 * Retries a query after a nonce error, which another process with the same key (such as `tally broker check`) can cause. Orders
 * are never retried.
 */
async function retryNonce(query: () => Promise<unknown>): Promise<unknown> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await query();
    } catch (error) {
      if (attempt === nonceAttemptsMax || !isError(error, "InvalidNonce")) throw error;
    }
  }
}

/** The exchange has certainly refused the order, because the market takes only limit orders. */
export class LimitOnlyRefusal extends AdapterError {}

export class Transport {
  private readonly calls = new AsyncLocalStorage<Call>();
  private readonly budget: RequestBudget;
  private readonly publicBudget: RequestBudget;
  private lastSigned: Promise<unknown> = Promise.resolve();
  private bannedUntil = 0;

  constructor(private readonly dialect: Dialect) {
    const { exchange } = dialect;
    const send = exchange.fetch2.bind(exchange);
    const receive = exchange.onRestResponse.bind(exchange);
    this.budget = new RequestBudget(dialect.burstMs);
    this.publicBudget = dialect.publicBurstMs ? new RequestBudget(dialect.publicBurstMs) : this.budget;
    exchange.enableRateLimit = false;
    exchange.milliseconds = () => dialect.clock.now();
    exchange.seconds = () => Math.floor(exchange.milliseconds() / 1000);
    exchange.fetch2 = async (path, api = ["public"], method = "GET", params = {}, config = {}) => {
      const call = this.calls.getStore() ?? {};
      const costMs = Number(exchange.calculateRateLimiterCost(api, method, path, params, config)) * (exchange.rateLimit ?? 0);
      call.budget = api[0] === "public" ? this.publicBudget : this.budget;
      this.requireNoBan();
      if (call.urgent) call.budget.charge(costMs);
      else await call.budget.spend(costMs);
      call.sideQuery =
        call.order && method === "GET" && !JSON.stringify(params).includes(dialect.clientIds.toExchange(call.order.client_id));
      // The parameters of a batch endpoint are an array, and must stay one.
      const request = () => this.send(call, (more) => send(path, api, method, more ? { ...params, ...more } : params, config));
      if (!dialect.orderedNonces || api[0] !== "private") return request();
      const response = this.lastSigned.then(call.urgent ? request : () => retryNonce(request));
      this.lastSigned = response.catch(() => {});
      return response;
    };
    exchange.onRestResponse = (status, reason, url, method, headers, body, ...request) => {
      const call = this.calls.getStore();
      const seconds = Number(headers["Retry-After"]);
      if (call) call.response = { status, body, retryAfterMs: seconds >= 0 ? seconds * 1000 : undefined };
      if (status === 403 && dialect.ban) this.bannedUntil = Date.now() + dialect.ban.durationMs;
      return receive(status, reason, url, method, headers, body, ...request);
    };
  }

  /** Runs ccxt calls, and turns their failure into an AdapterError. An order that has been sent is never retried. */
  async run<Result>(work: () => Promise<Result>, options: Pick<Call, "urgent" | "order"> = {}): Promise<Result> {
    const { clock, lateErrors } = this.dialect;
    const call: Call = { ...options };
    const { offsetMs } = clock;
    try {
      return await this.attempt(work, call);
    } catch (error) {
      if (error instanceof LimitOnlyRefusal) throw error; // Coinbase reports it as a lack of permission
      const late = call.expired || lateErrors?.test(call.response?.body ?? "");
      if (!(error instanceof AdapterError && (late || call.unauthorized))) throw error;
      await this.synchronize();
      const stepped = Math.abs(clock.offsetMs - offsetMs) >= clockStepMsMin;
      if (!stepped && !late) throw error;
      if (!call.order || (stepped && !call.sent)) return this.attempt(work, { ...options });
      const code = error.code === "rejected" ? "unavailable" : error.code;
      throw new AdapterError(code, [error.message, clock.advice()].filter(Boolean).join("; "), error.retryAfterMs);
    }
  }

  /** Measures the offset of the exchange's clock. After a failure, the previous offset stays in use. */
  async synchronize(): Promise<void> {
    if (this.dialect.exchange.has.fetchTime)
      await this.attempt(() => this.dialect.clock.read(), { urgent: true }).catch(() => {});
  }

  private async attempt<Result>(work: () => Promise<Result>, call: Call): Promise<Result> {
    try {
      return await this.calls.run(call, work);
    } catch (error) {
      if (error instanceof AdapterError) throw error;
      call.unauthorized = !this.dialect.orderedNonces && isError(error, "AuthenticationError", "InvalidNonce");
      const failure = this.classify(error, call);
      // Exchanges ban a client that continues after a 429. Orders have a separate rate limit, so theirs does not pause queries.
      if (failure.retryAfterMs && !call.urgent) call.budget?.pause(failure.retryAfterMs);
      throw failure;
    }
  }

  /** Any request would prolong a ban, so orders and cancels wait too. */
  private requireNoBan(): void {
    const { ban } = this.dialect;
    const remainingMs = this.bannedUntil - Date.now();
    if (ban && remainingMs > 0) throw new AdapterError("rate_limited", ban.text, remainingMs);
  }

  private send(call: Call, request: (params?: object) => Promise<unknown>): Promise<unknown> {
    this.requireNoBan();
    call.response = undefined;
    if (!call.order || call.sideQuery) {
      call.sent ||= !call.sideQuery;
      return request();
    }
    // If the host relies on the exchange to enforce the deadline, the deadline must hold on both machines' clocks.
    const { clock, guarantees } = this.dialect;
    const { deadline } = call.order;
    const end = guarantees.late_orders === "deadline" ? clock.earliest(deadline) : Date.parse(deadline) + clock.offsetMs;
    const now = clock.now();
    const windowMs = Math.min(end - now, receiveWindowMsMax);
    call.expired = !(windowMs > this.dialect.receiveWindowMsMin);
    if (call.expired)
      throw new AdapterError(call.sent ? "unknown" : "unavailable", "the order's deadline passed before it could be sent");
    const { exchange } = this.dialect;
    const { headers, milliseconds, options } = exchange;
    const { recvWindow } = options;
    const fields = this.dialect.deadlineFields(now + windowMs);
    call.sent = true;
    // ccxt signs the request before it first yields, so no other request sees these values. Freeze ccxt's clock, because a later
    // timestamp would move the end of the receive window beyond the deadline.
    Object.assign(exchange, { headers: { ...headers, ...fields.headers }, milliseconds: () => now });
    options.recvWindow = windowMs;
    try {
      return request(fields.params);
    } finally {
      Object.assign(exchange, { headers, milliseconds });
      options.recvWindow = recvWindow;
    }
  }

  private regionAdvice(body = ""): string {
    const { regionErrors, regions } = this.dialect;
    const choices = ["global", ...Object.keys(regions)].join(", ");
    return regionErrors?.test(body) ? `. A key works only in its own region. Check the setting \`region\` (${choices})` : "";
  }

  private classify(error: unknown, { order, sent, sideQuery, response }: Call): AdapterError {
    const text = errorText(error) + this.regionAdvice(response?.body);
    if (isError(error, "NotSupported")) return new AdapterError(sent ? "unknown" : "unsupported", text);
    if (!sent) return new AdapterError(sideQuery && !isError(error, ...refusals) ? "unavailable" : "rejected", text);
    // Some of ccxt's classes query an order after they have placed it. That query's failure says nothing about the order.
    if (sideQuery) return new AdapterError("unknown", text);
    if (!response) return new AdapterError(neverConnected.test(text) ? "unavailable" : "unknown", text);
    const uncertain = response.status >= 500 || this.dialect.uncertainErrors?.test(response.body);
    if (uncertain || isError(error, "DuplicateOrderId")) return new AdapterError("unknown", text);
    const { ban, tooLargeErrors, haltErrors, priceBandErrors } = this.dialect;
    if (ban && response.status === 403) return new AdapterError("rate_limited", `${ban.text}. ${text}`, ban.durationMs);
    if (response.status === 429 || isError(error, "RateLimitExceeded", "DDoSProtection"))
      return new AdapterError("rate_limited", text, response.retryAfterMs ?? this.dialect.retryAfterMs ?? retryAfterMsDefault);
    if (order && this.dialect.limitOnlyErrors?.test(response.body)) return new LimitOnlyRefusal("unavailable", text);
    if (isError(error, "MarketClosed") || marketClosed.test(response.body)) return new OrderRefused("market_closed", text);
    if (order && this.dialect.lateErrors?.test(response.body)) return new AdapterError("unavailable", text);
    if (order && haltErrors?.test(response.body)) return new AdapterError("unavailable", text);
    if (order && tooLargeErrors?.test(response.body)) return new OrderRefused("order_too_large", text);
    if (order?.protective && priceBandErrors?.test(response.body)) return new OrderRefused("stop_too_far", text);
    const refused = isError(error, ...refusals) || this.dialect.certainErrors?.test(response.body);
    if (order && refused && (isError(error, "InsufficientFunds") || lacksFunds.test(response.body)))
      return new OrderRefused("insufficient_funds", text);
    return new AdapterError(refused ? "rejected" : "unknown", text);
  }
}
