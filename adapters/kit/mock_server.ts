// A mock broker's HTTP server on loopback, and the control methods of docs/reference/adapter-protocol.md.
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import type { Methods } from "./lines.js";
import type { FillTerms } from "./mock_account.js";
import type { Fault, MockBroker, MockRequest, MockResponse, MockStart } from "./mock_broker.js";
import { MockMatching } from "./mock_matching.js";
import { MockRateLimit } from "./mock_rate_limit.js";
import { AdapterError } from "./protocol.js";

const cancelLagMsDefault = 300;

export class MockServer<Broker extends MockBroker> {
  private started?: Broker;
  private fault?: Fault;
  private arrival?: number;
  private matching?: MockMatching;
  private rateLimit = new MockRateLimit();
  private down = false;

  constructor(private readonly create: (start: MockStart) => Broker) {}

  get broker(): Broker {
    if (!this.started) throw new AdapterError("unavailable", "the mock is not started");
    return this.started;
  }

  /** Pass these to `serveLines`, together with the mock's own methods. */
  controls() {
    return {
      start: (params: MockStart) => this.start(params),
      fill: (params: FillTerms & { client_id: string }) => {
        const { account } = this.broker;
        account.fill(account.byClientId(params.client_id), params);
      },
      expire: (params: { client_id: string; status?: "canceled" | "rejected" }) => {
        const { account } = this.broker;
        account.cancel(account.byClientId(params.client_id), params.status ?? "expired");
      },
      /** Turns on automatic fills of market orders. Returns the fault and fill counts, and the first symbol's position. */
      match: () => {
        this.matching ??= new MockMatching(this.broker);
        this.matching.fillsOrders = true;
        const { fills, orders, markets } = this.broker.account;
        return {
          ...this.matching.mishaps,
          position: this.broker.account.position(markets[0]?.symbol ?? "").quantity,
          fills: fills.length,
          filled: orders.filter((order) => order.status === "filled").length,
        };
      },
      /** From now on, the mock is a paper account without mishaps: marketable orders fill, and client ids are checked. */
      paper: () => {
        this.matching = new MockMatching(this.broker, true);
        this.matching.fillsOrders = true;
      },
      credit: (params: { currency: string; amount: string }) => this.broker.account.credit(params.currency, params.amount),
      /** Simulates `spend` requests from another client, and returns the request counts so far. */
      traffic: ({ spend }: { spend?: number }) => {
        if (spend) this.rateLimit.spend(spend);
        const { total, refused } = this.rateLimit;
        return { requests: total, rate_limited: refused, repeated_cancels: this.broker.account.repeatedCancels };
      },
      release: () => this.broker.account.release(),
      fault: (params: { kind: Fault; time?: string }) => {
        this.arrival = params.time ? Date.parse(params.time) : undefined;
        this.fault = params.kind;
      },
      outage: (params: { down: boolean }) => {
        this.down = params.down;
        this.broker.outage?.(params.down);
      },
      books: () => {
        const { account } = this.broker;
        const positions = account.markets.map(({ symbol, perpetual }) => {
          const { quantity, entry } = account.position(symbol);
          return { symbol, quantity, entry_price: perpetual ? entry : undefined };
        });
        const orders = account.orders.map(({ created, updated, ...order }) => order);
        return { orders, fills: account.fills, positions, balances: account.allBalances() };
      },
    } satisfies Methods;
  }

  private async start(params: MockStart) {
    this.started = this.create(params);
    this.started.account.listLagMs = Number(params.list_lag_ms ?? 0);
    this.started.account.cancelLagMs = Number(params.cancel_lag_ms ?? cancelLagMsDefault);
    if (params.rate_window_ms) this.rateLimit = new MockRateLimit(Number(params.rate_window_ms));
    if (params.mishaps) this.matching = new MockMatching(this.started);
    const server = createServer((request, response) => {
      this.serve(request, response).catch((error) => {
        console.error("the mock failed:", error);
        response.destroy();
      });
    });
    // Never close idle connections. A close that races with the client's reuse would be an unintended fault.
    server.keepAliveTimeout = 0;
    server.on("connection", (socket) => socket.unref());
    this.started.attach?.(server);
    await once(server.listen(0, "127.0.0.1").unref(), "listening");
    return this.started.describe(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  }

  private async serve(incoming: IncomingMessage, outgoing: ServerResponse): Promise<void> {
    const body = await text(incoming).catch(() => undefined);
    if (body === undefined) return;
    const [path = "", query = ""] = (incoming.url ?? "").split("?");
    const response = this.respond({ method: incoming.method ?? "", path, query, headers: incoming.headers, body });
    if (!response) {
      outgoing.destroy();
      return;
    }
    outgoing.writeHead(response.status ?? 200, { "content-type": "application/json", ...response.headers });
    outgoing.end(response.text ?? JSON.stringify(response.body));
  }

  /** Returns undefined to drop the connection without a response. */
  private respond(request: MockRequest): MockResponse | undefined {
    if (this.down) return { status: 503, body: "Service Unavailable" };
    if (this.broker.isLimited?.(request) ?? true) request.allowance = this.rateLimit.spend();
    if (request.allowance && request.allowance.remaining < 0) return this.broker.refusal("rate_limit", request.allowance);
    const fault = this.broker.isNewOrder(request) ? this.fault : undefined;
    if (fault) this.fault = undefined;
    if (fault === "reject" || fault === "rate_limit" || fault === "halt") return this.broker.refusal(fault);
    if (this.matching && !fault && this.broker.isNewOrder(request)) return this.matching.respond(request);
    if (fault === "lose_request") return undefined;
    const arrival = fault === "late_arrival" ? this.arrival : undefined;
    const response = this.broker.respond({ ...request, arrival, checksClientId: fault === "repeated_id" });
    return fault === "lose_response" ? undefined : response;
  }
}
