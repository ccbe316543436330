// Every HTTP request of ccxt passes through here. The transport paces queries, enforces an order's deadline, and decides whether
// a failed request may have been executed.
import { AsyncLocalStorage } from "node:async_hooks";
import { errorText } from "../../kit/lines.js";
import { AdapterError, MarketClosed, type NewOrder } from "../../kit/protocol.js";
import { RequestBudget } from "./budget.js";
import type { Dialect } from "./dialect.js";

interface Call {
  /** Orders and cancels are not paced, so that queries never hold them back. */
  urgent?: boolean;
  order?: NewOrder;
  /** A request has left. For an order, the queries that precede it do not count. */
  sent?: boolean;
  /** The newest request was a query on behalf of an order, such as for a price or an account id. */
  sideQuery?: boolean;
  budget?: RequestBudget;
  response?: { status: number; body: string; retryAfterMs?: number };
}

const receiveWindowMsMax = 60_000;
const retryAfterMsDefault = 5_000;
const nonceAttemptsMax = 4;
const neverConnected = /\b(ECONNREFUSED|ENOTFOUND|EAI_AGAIN)\b|connect ENETUNREACH/;
const marketClosed = /market is closed|EService:Market in/i;
const refusals = ["InvalidOrder", "InsufficientFunds", "BadRequest", "AuthenticationError", "InvalidNonce", "OperationRejected"];

/** Whether the error is of one of these ccxt classes. */
export function isError(error: unknown, ...names: string[]): boolean {
  for (let type = error; type instanceof Error; type = Object.getPrototypeOf(type))
    if (names.includes(type.constructor.name)) return true;
  return false;
}

/** Another process with the same key, such as `tally broker check`, can overtake a query. Orders are never repeated. */
async function retryNonce(query: () => Promise<unknown>): Promise<unknown> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await query();
    } catch (error) {
      if (attempt === nonceAttemptsMax || !isError(error, "InvalidNonce")) throw error;
    }
  }
}

export class Transport {
  private readonly calls = new AsyncLocalStorage<Call>();
  private readonly budget: RequestBudget;
  private readonly publicBudget: RequestBudget;
  private lastSigned: Promise<unknown> = Promise.resolve();

  constructor(private readonly dialect: Dialect) {
    const { exchange } = dialect;
    const send = exchange.fetch2.bind(exchange);
    const receive = exchange.onRestResponse.bind(exchange);
    this.budget = new RequestBudget(dialect.burstMs);
    this.publicBudget = dialect.publicBurstMs ? new RequestBudget(dialect.publicBurstMs) : this.budget;
    exchange.enableRateLimit = false;
    exchange.fetch2 = async (path, api = ["public"], method = "GET", params = {}, config = {}) => {
      const call = this.calls.getStore() ?? {};
      const costMs = Number(exchange.calculateRateLimiterCost(api, method, path, params, config)) * (exchange.rateLimit ?? 0);
      call.budget = api[0] === "public" ? this.publicBudget : this.budget;
      if (!call.urgent) await call.budget.spend(costMs);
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
      return receive(status, reason, url, method, headers, body, ...request);
    };
  }

  /** Runs ccxt calls, and turns their failure into an AdapterError. */
  async run<Result>(work: () => Promise<Result>, options: Pick<Call, "urgent" | "order"> = {}): Promise<Result> {
    const call: Call = { ...options };
    try {
      return await this.calls.run(call, work);
    } catch (error) {
      if (error instanceof AdapterError) throw error;
      const failure = this.classify(error, call);
      // Exchanges ban a client that goes on after a 429. A limit on orders is a separate one.
      if (failure.retryAfterMs && !call.urgent) call.budget?.pause(failure.retryAfterMs);
      throw failure;
    }
  }

  private send(call: Call, request: (params?: object) => Promise<unknown>): Promise<unknown> {
    call.response = undefined;
    if (!call.order || call.sideQuery) {
      call.sent ||= !call.sideQuery;
      return request();
    }
    const now = Date.now();
    const windowMs = Math.min(Date.parse(call.order.deadline) - now, receiveWindowMsMax);
    if (!(windowMs > this.dialect.receiveWindowMsMin))
      throw new AdapterError(call.sent ? "unknown" : "unavailable", "the order's deadline passed before it could be sent");
    const { exchange } = this.dialect;
    const { headers, milliseconds, options } = exchange;
    const { recvWindow } = options;
    const fields = this.dialect.deadlineFields(now + windowMs);
    call.sent = true;
    // ccxt signs the request before it first yields, so no other request sees these values. Its clock is stopped, because a
    // later timestamp would move the end of the window beyond the deadline.
    Object.assign(exchange, { headers: { ...headers, ...fields.headers }, milliseconds: () => now });
    options.recvWindow = windowMs;
    try {
      return request(fields.params);
    } finally {
      Object.assign(exchange, { headers, milliseconds });
      options.recvWindow = recvWindow;
    }
  }

  private classify(error: unknown, { order, sent, sideQuery, response }: Call): AdapterError {
    const text = errorText(error);
    if (isError(error, "NotSupported")) return new AdapterError(sent ? "unknown" : "unsupported", text);
    if (!sent) return new AdapterError(sideQuery && !isError(error, ...refusals) ? "unavailable" : "rejected", text);
    // Some of ccxt's classes query an order after they have placed it. That query's failure says nothing about the order.
    if (sideQuery) return new AdapterError("unknown", text);
    if (!response) return new AdapterError(neverConnected.test(text) ? "unavailable" : "unknown", text);
    const uncertain = response.status >= 500 || this.dialect.uncertainErrors?.test(response.body);
    if (uncertain || isError(error, "DuplicateOrderId")) return new AdapterError("unknown", text);
    if (response.status === 429 || isError(error, "RateLimitExceeded", "DDoSProtection"))
      return new AdapterError("rate_limited", text, response.retryAfterMs ?? this.dialect.retryAfterMs ?? retryAfterMsDefault);
    if (isError(error, "MarketClosed") || marketClosed.test(response.body)) return new MarketClosed(text);
    if (order && this.dialect.lateErrors?.test(response.body)) return new AdapterError("unavailable", text);
    const refused = isError(error, ...refusals) || this.dialect.certainErrors?.test(response.body);
    return new AdapterError(refused ? "rejected" : "unknown", text);
  }
}
