// Every HTTP request of ccxt passes through here. The transport paces queries, enforces an order's deadline, and decides whether
// a failed request may have been executed.
import { AsyncLocalStorage } from "node:async_hooks";
import { setTimeout as sleep } from "node:timers/promises";
import { errorText } from "../../kit/lines.js";
import { AdapterError } from "../../kit/protocol.js";
import type { Dialect } from "./dialect.js";

interface Call {
  /** Orders and cancels are not paced, so that queries never hold them back. */
  urgent?: boolean;
  deadline?: number;
  sent?: boolean;
  response?: { status: number; body: string; retryAfterMs?: number };
}

const paceWaitMsMax = 15_000;
const receiveWindowMsMax = 60_000;
const retryAfterMsDefault = 5_000;
const nonceAttemptsMax = 4;
const neverConnected = /\b(ECONNREFUSED|ENOTFOUND|EAI_AGAIN)\b|connect ENETUNREACH/;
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
  private budgetSpentUntil = 0;
  private lastSigned: Promise<unknown> = Promise.resolve();

  constructor(private readonly dialect: Dialect) {
    const { exchange } = dialect;
    const send = exchange.fetch2.bind(exchange);
    const receive = exchange.onRestResponse.bind(exchange);
    exchange.enableRateLimit = false;
    exchange.fetch2 = async (path, api = ["public"], method = "GET", params = {}, config = {}) => {
      const call = this.calls.getStore() ?? {};
      if (!call.urgent) await this.pace(Number(exchange.calculateRateLimiterCost(api, method, path, params, config)));
      const request = () => this.send(call, (more) => send(path, api, method, { ...params, ...more }, config));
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
  async run<Result>(work: () => Promise<Result>, options: Pick<Call, "urgent" | "deadline"> = {}): Promise<Result> {
    const call: Call = { ...options };
    try {
      return await this.calls.run(call, work);
    } catch (error) {
      throw error instanceof AdapterError ? error : this.classify(error, call);
    }
  }

  private async pace(cost: number): Promise<void> {
    const now = Date.now();
    const { burstMs, exchange } = this.dialect;
    const spentUntil = Math.max(this.budgetSpentUntil, now - burstMs) + cost * (exchange.rateLimit ?? 0);
    const waitMs = spentUntil - now;
    if (waitMs > paceWaitMsMax && this.budgetSpentUntil > now)
      throw new AdapterError("rate_limited", "queries exceed the exchange's rate limit. Increase external.pollMs", waitMs);
    this.budgetSpentUntil = spentUntil;
    if (waitMs > 0) await sleep(waitMs);
  }

  private send(call: Call, request: (params: object) => Promise<unknown>): Promise<unknown> {
    call.response = undefined;
    if (call.deadline === undefined) {
      call.sent = true;
      return request({});
    }
    const windowMs = Math.min(call.deadline - Date.now(), receiveWindowMsMax);
    if (!(windowMs > this.dialect.receiveWindowMsMin))
      throw new AdapterError(call.sent ? "unknown" : "unavailable", "the order's deadline passed before it could be sent");
    const { options } = this.dialect.exchange;
    const usual = options.recvWindow;
    call.sent = true;
    // ccxt signs the request before it first yields, so no other request sees this window.
    options.recvWindow = windowMs;
    try {
      return request(this.dialect.deadlineParams(Date.now() + windowMs));
    } finally {
      options.recvWindow = usual;
    }
  }

  private classify(error: unknown, { sent, response }: Call): AdapterError {
    const text = errorText(error);
    if (isError(error, "NotSupported")) return new AdapterError(sent ? "unknown" : "unsupported", text);
    if (!sent) return new AdapterError("rejected", text);
    if (!response) return new AdapterError(neverConnected.test(text) ? "unavailable" : "unknown", text);
    const uncertain = response.status >= 500 || this.dialect.uncertainErrors?.test(response.body);
    if (uncertain || isError(error, "DuplicateOrderId")) return new AdapterError("unknown", text);
    if (response.status === 429 || isError(error, "RateLimitExceeded", "DDoSProtection"))
      return new AdapterError("rate_limited", text, response.retryAfterMs ?? this.dialect.retryAfterMs ?? retryAfterMsDefault);
    const refused = isError(error, ...refusals) || this.dialect.certainErrors?.test(response.body);
    return new AdapterError(refused ? "rejected" : "unknown", text);
  }
}
