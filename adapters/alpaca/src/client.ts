// Alpaca's SDK without its retries and its request queue, and with its errors translated.
import { Alpaca, ApiError, AuthError, FetchError, NotFoundError, RateLimitError } from "@alpacahq/alpaca-trade-api";
import { tappedFetch } from "../../kit/http_tap.js";
import { errorText } from "../../kit/lines.js";
import { AdapterError, OrderRefused } from "../../kit/protocol.js";
import type { Options } from "./options.js";
import { RateLimit, type RequestKind } from "./rate_limit.js";

const requestTimeoutMs = 10_000;
const unsentCodes = ["ECONNREFUSED", "ENOTFOUND", "EAI_AGAIN", "ENETUNREACH", "UND_ERR_CONNECT_TIMEOUT"];

function wasNeverSent(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  return ("code" in error && unsentCodes.includes(String(error.code))) || wasNeverSent(error.cause);
}

function translate(error: unknown, paper: boolean): unknown {
  if (error instanceof FetchError) {
    const cause = errorText(error.cause.cause ?? error.cause);
    return wasNeverSent(error)
      ? new AdapterError("unavailable", `cannot reach Alpaca: ${cause}`)
      : new AdapterError("unknown", `no response from Alpaca: ${cause}`);
  }
  if (!(error instanceof ApiError)) return error;
  const text = `Alpaca responded ${error.status}: ${error.message}`;
  if (error instanceof RateLimitError) return new AdapterError("rate_limited", text, error.retryAfterMs ?? 5000);
  if (error instanceof AuthError || (error.status === 403 && error.code === undefined)) {
    const [kind, other] = paper ? ["paper", "live"] : ["live", "paper"];
    return new AdapterError("rejected", `${text}. Check that the key file has the keys of a ${kind} account, not a ${other} one`);
  }
  if ([403, 422].includes(error.status)) {
    // Alpaca has one code for many causes, so only the message distinguishes them.
    if (/market hours|market (is )?closed/i.test(error.message)) return new OrderRefused("market_closed", text);
    if (/insufficient .*(buying power|balance|funds)/i.test(error.message)) return new OrderRefused("insufficient_funds", text);
    if (/exceeds .*max.* per order/i.test(error.message)) return new OrderRefused("order_too_large", text);
    if (/\bhalt/i.test(error.message)) return new AdapterError("unavailable", text);
  }
  // A repeated client id means that the order exists.
  const certain = error.status < 500 && error.status !== 408 && !/client_order_id must be unique/i.test(error.message);
  return new AdapterError(certain ? "rejected" : "unknown", text);
}

export class Client {
  readonly sdk: Alpaca;
  readonly rateLimit = new RateLimit();

  constructor(readonly options: Options) {
    const { keyId, secret, paper } = options;
    const fetchApi: typeof fetch = (url, init) => this.fetch(new URL(String(url)), init);
    this.sdk = new Alpaca({ keyId, secret, paper, retry: false, rateLimit: false, timeoutMs: requestTimeoutMs, fetchApi });
  }

  /** A request to the market data API, which has a rate limit of its own. */
  async send<Result>(request: (sdk: Alpaca) => Promise<Result>): Promise<Result> {
    try {
      return await request(this.sdk);
    } catch (error) {
      throw translate(error, this.options.paper);
    }
  }

  /** A request to the trading API. */
  trade<Result>(kind: RequestKind, request: (trading: Alpaca["trading"]) => Promise<Result>): Promise<Result> {
    return this.rateLimit.spend(kind, () => this.send((sdk) => request(sdk.trading)));
  }

  query<Result>(request: (trading: Alpaca["trading"]) => Promise<Result>): Promise<Result> {
    return this.trade("query", request);
  }

  private async fetch(url: URL, init?: RequestInit): Promise<Response> {
    const { mockUrl } = this.options;
    const response = await tappedFetch(mockUrl ? `${mockUrl}/${url.host}${url.pathname}${url.search}` : url, init);
    if (!url.host.startsWith("data.")) this.rateLimit.read(response.headers);
    return response;
  }
}

/** Whether Alpaca refused the request with this message. */
export const isRefusal = (error: unknown, message: RegExp): error is AdapterError =>
  error instanceof AdapterError && error.code === "rejected" && message.test(error.message);

/** Turns Alpaca's own "not found" into `undefined`. A 404 without its error code may come from a proxy, and proves nothing. */
export function unlessMissing(error: unknown): undefined {
  if (error instanceof NotFoundError && error.code !== undefined) return undefined;
  throw error;
}

/** The SDK declares most fields as optional. */
export function required<Value>(value: Value | null | undefined, name: string): Value {
  if (value === null || value === undefined) throw new AdapterError("unknown", `a response from Alpaca lacks the field ${name}`);
  return value;
}
