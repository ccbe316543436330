// A mock of IBKR's Web API and Flex Web Service. docs/internals/adapter-testing.md lists the rules that it enforces.
import { MockAccount } from "../../kit/mock_account.js";
import type { MockBroker, MockRequest, MockResponse, MockStart, RefusalKind } from "../../kit/mock_broker.js";
import { flexKeys, MockFlex } from "./flex.js";
import { MockMarket, price, symbolOf } from "./market.js";
import { MockOAuth } from "./oauth.js";
import { OrderDesk, type Ticket } from "./order_desk.js";
import { RateLimits } from "./rate_limits.js";
import { failure, ok, refused, unavailable } from "./responses.js";
import { Sessions, type TradingSession } from "./sessions.js";

type Fields = Partial<Record<string, string>>;
/** The fields of all request bodies. */
type Body = { acctId: string; messageIds: string[]; orders: [Ticket]; confirmed: boolean; conid: number };

const apiPrefix = "/v1/api";

/** The ledger's numbers have single precision. */
const single = (amount: string): number => Number(Math.fround(Number(amount)).toPrecision(8));

export class MockIbkr implements MockBroker {
  readonly account: MockAccount;
  readonly market: MockMarket;
  readonly desk: OrderDesk;
  readonly flex: MockFlex;
  readonly limits: RateLimits;
  readonly sessions = new Sessions();
  /** Every request to the Web API. */
  readonly requests: MockRequest[] = [];
  oauth?: MockOAuth;
  /** The login's accounts. The first has the orders and the money. */
  accounts = ["DU1234567"];
  /** Replaces the response to a request, if it returns one. */
  intercept?: (request: MockRequest) => MockResponse | undefined;
  private selected?: string;
  fillPrice = price;
  private readonly pauseFactor: string;

  constructor({ symbols, currency, settings }: MockStart) {
    this.market = new MockMarket(symbols, currency);
    const markets = this.market.contracts.map((contract) => ({ symbol: symbolOf(contract), perpetual: false }));
    this.account = new MockAccount(markets, currency, "100000");
    this.account.cashUnit = "0.01";
    const minimum = currency === "USD" ? "1" : "3";
    this.account.fees = (order, fill) => [{ currency, amount: order.filled_quantity === fill.quantity ? minimum : "0" }];
    this.desk = new OrderDesk(this.account, this.market, () => this.accountId);
    this.flex = new MockFlex(this.account, () => this.accountId);
    this.pauseFactor = settings.mockPauseFactor ?? "0.03";
    this.limits = new RateLimits(Number(this.pauseFactor));
  }

  get accountId(): string {
    return this.accounts[0] ?? "";
  }

  execution() {
    return { price: this.fillPrice, lot: "1", slippage: "0" };
  }

  describe(mockUrl: string) {
    return { settings: { mockUrl, mockPauseFactor: this.pauseFactor }, credentials: flexKeys, price, quantity: "8" };
  }

  useOAuth(): Record<string, string> {
    this.oauth = new MockOAuth();
    return this.oauth.credentials;
  }

  isNewOrder({ method, path }: MockRequest): boolean {
    return method === "POST" && path.endsWith("/orders");
  }

  isLimited(): boolean {
    return false; // `limits` applies instead
  }

  refusal(fault: RefusalKind): MockResponse {
    if (fault === "rate_limit") return { status: 429, headers: { "retry-after": "1" } };
    if (fault === "halt") return refused("Trading in this contract is halted.");
    return refused("Your order is not accepted. Your Available Funds are insufficient to cover the change in your margin.");
  }

  respond(request: MockRequest): MockResponse {
    const query = Object.fromEntries(new URLSearchParams(request.query));
    if (!request.headers["user-agent"]) return { status: 403, text: "Access Denied" };
    if (!request.path.startsWith(apiPrefix)) return this.flex.respond(request.path.replace(/.*\//, ""), query);
    const path = request.path.slice(apiPrefix.length);
    this.requests.push(request);
    if (!this.limits.admits(path)) return { status: 429 };
    if (this.sessions.isPaused) return unavailable();
    const intercepted = this.intercept?.(request);
    if (intercepted) return intercepted;
    if (path === "/oauth/live_session_token") {
      const token = this.oauth?.issueToken(request);
      return token ? ok(token) : failure(401, "invalid consumer");
    }
    if (this.oauth ? !this.oauth.accepts(request) : !this.sessions.isLoggedIn) return { status: 401 };
    this.sessions.noteRequest();
    this.desk.expireDayOrders();
    if (!path.startsWith("/iserver/reply/")) this.desk.interrupt();
    const [route, body] = [`${request.method} ${path}`, JSON.parse(request.body || "{}")];
    const response = this.loginRoute(route, body) ?? this.portfolioRoute(route);
    if (response) return response;
    const { trading } = this.sessions;
    if (!trading) return failure(400, "Bad Request: no bridge");
    if (route === "GET /iserver/accounts") return this.tradingAccounts(trading);
    if (!trading.has("accounts")) return failure(400, "Please query /accounts first");
    return (
      this.orderRoute(route, query, body, trading, request.checksClientId) ??
      this.marketRoute(route, query, body, trading) ??
      failure(404, "Resource not found")
    );
  }

  private tradingAccounts(trading: TradingSession): MockResponse {
    if (trading.isFirst("accounts")) this.selected = this.accounts.at(-1);
    return ok({ accounts: this.accounts, selectedAccount: this.selected, isPaper: this.accountId.startsWith("D") });
  }

  private loginRoute(route: string, body: { compete?: boolean }): MockResponse | undefined {
    const { sessions } = this;
    if (route === "POST /tickle")
      return ok({ session: `mocksession${sessions.logins}`, iserver: { authStatus: sessions.status() } });
    return route === "POST /iserver/auth/ssodh/init" ? ok(sessions.start(body.compete === true)) : undefined;
  }

  /** These need no trading session. */
  private portfolioRoute(route: string): MockResponse | undefined {
    const { account } = this;
    if (route === "GET /portfolio/accounts")
      return ok(this.accounts.map((accountId) => ({ accountId, currency: account.currency })));
    if (route === `GET /portfolio/${this.accountId}/ledger`) {
      const rows = [...account.allBalances(), { currency: "BASE", amount: account.balance(account.currency) }];
      const row = (amount: string) => ({ cashbalance: single(amount), netliquidationvalue: single(amount) });
      return ok(Object.fromEntries(rows.map(({ currency, amount }) => [currency, row(amount)])));
    }
    if (route !== `GET /portfolio2/${this.accountId}/positions`) return undefined;
    const positions = this.market.contracts.map((contract) => {
      const { quantity, entry } = account.position(symbolOf(contract));
      const prices = { avgPrice: Number(entry), marketPrice: Number(price) };
      return { conid: String(contract.conid), description: contract.ticker, position: Number(quantity), ...prices };
    });
    return ok(positions.filter((row) => row.position !== 0));
  }

  private orderRoute(route: string, query: Fields, body: Body, trading: TradingSession, checksClientId?: boolean) {
    const { desk, accountId } = this;
    const id = route.replace(/.*\//, "");
    // The lists show only the selected account.
    const isSelected = this.selected === accountId;
    switch (route) {
      case "POST /iserver/account":
        this.selected = body.acctId;
        return ok({ set: true, acctId: body.acctId });
      case "POST /iserver/questions/suppress":
        for (const messageId of body.messageIds) trading.suppressed.add(messageId);
        return ok({ status: "submitted" });
      case `POST /iserver/account/${accountId}/orders`:
        return desk.submit(body.orders[0], trading, checksClientId);
      case `POST /iserver/reply/${id}`:
        return desk.reply(id, body.confirmed);
      case `DELETE /iserver/account/${accountId}/order/${id}`:
        return desk.cancel(id);
      case `GET /iserver/account/order/status/${id}`:
        return isSelected ? desk.status(id) : unavailable();
      case "GET /iserver/account/orders":
        return ok(isSelected ? desk.orders(trading) : { orders: [], snapshot: true });
      case "GET /iserver/account/trades":
        return ok(isSelected ? desk.trades(trading, Number(query.days ?? 1)) : []);
      default:
        return undefined;
    }
  }

  private marketRoute(route: string, query: Fields, body: Body, trading: TradingSession) {
    const { market } = this;
    const conids = query.conids?.split(",") ?? [];
    switch (route) {
      case "GET /iserver/secdef/search":
        return ok(market.search(query.symbol ?? "", query.name === "true"));
      case "GET /trsrv/secdef":
        return ok(market.definitions(conids));
      case "POST /iserver/contract/rules":
        return ok(market.rules(body.conid, this.accountId));
      case "GET /contract/trading-schedule":
        return ok(market.schedule());
      case "GET /iserver/marketdata/snapshot":
        return ok(conids.map((conid) => market.snapshot(Number(conid), trading.isFirst(`quote ${conid}`))));
      case "GET /iserver/marketdata/history":
        return ok(market.history(query));
      default:
        return undefined;
    }
  }
}
