// The interface between a mock broker and its server.
import type { IncomingHttpHeaders, Server } from "node:http";
import type { MockAccount } from "./mock_account.js";
import type { Allowance } from "./mock_rate_limit.js";

export type RefusalKind = "reject" | "rate_limit" | "halt";
export type Fault = RefusalKind | "none" | "lose_request" | "lose_response" | "late_arrival" | "repeated_id";

export interface MockStart {
  symbols: string[];
  currency: string;
  settings: Record<string, string>;
  list_lag_ms?: string;
  cancel_lag_ms?: string;
  /** The length of the rate limit's window. "0" turns the limit off. */
  rate_window_ms?: string;
  /** Injects faults: some orders hit a trading halt, and some are processed after their request has timed out. */
  mishaps?: boolean;
}

export interface MockRequest {
  method: string;
  path: string;
  /** The query string as it was sent, without the question mark. */
  query: string;
  headers: IncomingHttpHeaders;
  body: string;
  /** The state of the rate limit after this request. */
  allowance?: Allowance;
  /** The broker's clock when a delayed order arrives. */
  arrival?: number;
  /** Treat a known client id as the real broker does, instead of accepting it. */
  checksClientId?: boolean;
  /** The order will be processed late, so no stream may announce it yet. */
  silent?: boolean;
}

export interface MockResponse {
  status?: number;
  headers?: Record<string, string>;
  /** Sent as JSON. */
  body?: unknown;
  /** Sent as it is, instead of `body`. */
  text?: string;
}

export interface MockBroker {
  readonly account: MockAccount;
  /** The real broker never executes a client id twice. */
  readonly uniqueIds?: boolean;
  /** The terms at which a market order fills. Each partial fill's price is worse than the previous one by `slippage`. */
  execution(): { price: string; lot: string; slippage: string };
  /** The result of `start`, for a server at this URL. */
  describe(url: string): { settings: object; credentials: Record<string, string>; price: string; quantity: string };
  isNewOrder(request: MockRequest): boolean;
  /** Whether the request counts toward the rate limit. By default, all do. */
  isLimited?(request: MockRequest): boolean;
  refusal(fault: RefusalKind, allowance?: Allowance): MockResponse;
  respond(request: MockRequest): MockResponse;
  /** Adds streams to the server. */
  attach?(server: Server): void;
  /** Closes the streams, and refuses new ones while `down` is true. */
  outage?(down: boolean): void;
}
