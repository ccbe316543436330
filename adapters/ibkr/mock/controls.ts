// The mock's control methods: the standard ones for the conformance tests, and others for IBKR's logins, nights and statements.
import { once } from "node:events";
import { type AddressInfo, connect } from "node:net";
import { pipeline } from "node:stream";
import { createServer } from "node:tls";
import type { MockStart } from "../../kit/mock_broker.js";
import { MockServer } from "../../kit/mock_server.js";
import { isoTime } from "../../kit/protocol.js";
import { dayMs } from "../src/durations.js";
import { MockIbkr } from "./broker.js";
import { flexDate, flexTime, type Row } from "./flex.js";

export function createMock() {
  const server = new MockServer((start) => new MockIbkr(start));
  const standard = server.controls();
  let httpPort = 0;

  const controls = {
    ...standard,

    async start(params: MockStart) {
      const started = await standard.start(params);
      httpPort = Number(new URL((started.settings as { mockUrl: string }).mockUrl).port);
      return started;
    },

    /** Also serves the API over TLS, like IBKR's gateway. */
    async gateway({ cert, key, port = 0 }: { cert: string; key: string; port?: number }) {
      const gateway = createServer({ cert, key }, (socket) => pipeline(socket, connect(httpPort, "127.0.0.1"), socket, () => {}));
      await once(gateway.listen(port, "127.0.0.1").unref(), "listening");
      return { url: `https://localhost:${(gateway.address() as AddressInfo).port}` };
    },

    /** From now on, requests need OAuth signatures. Returns the keys. */
    oauth: () => server.broker.useOAuth(),

    /** The gateway's login expires. */
    log_out() {
      Object.assign(server.broker.sessions, { isLoggedIn: false, trading: undefined });
    },

    /** A login in the browser. An account whose id does not start with D is live. */
    log_in({ accounts }: { accounts?: string[] }) {
      server.broker.accounts = accounts ?? server.broker.accounts;
      server.broker.sessions.logIn();
    },

    /** The nightly pause, which ends the trading session. */
    pause({ paused }: { paused: boolean }) {
      Object.assign(server.broker.sessions, { isPaused: paused, trading: undefined });
    },

    /** Moves all orders and fills into the past. */
    age({ days }: { days: number }) {
      const { account, sessions } = server.broker;
      for (const order of account.orders) {
        order.created -= days * dayMs;
        order.updated -= days * dayMs;
      }
      for (const fill of account.fills) fill.time = isoTime(Date.parse(fill.time) - days * dayMs);
      sessions.trading = undefined;
    },

    /** Moves the market's hours, so that it has closed an hour ago. */
    close_market() {
      server.broker.market.opensAt -= dayMs / 3;
    },

    /** Sets field 6509 of all quotes. */
    quotes({ availability }: { availability: string }) {
      server.broker.market.availability = availability;
    },

    /** The market moves, and the quotes do not show it yet. */
    fills_at({ price }: { price: string }) {
      server.broker.fillPrice = price;
    },

    questions({ ids, ignore_suppression = false }: { ids: string[]; ignore_suppression?: boolean }) {
      Object.assign(server.broker.desk, { extraQuestions: ids, ignoresSuppression: ignore_suppression });
    },

    /** A position from before the adapter's time. */
    hold: ({ symbol, quantity, entry }: { symbol: string; quantity: string; entry: string }) =>
      server.broker.account.setPosition(symbol, quantity, entry),

    /** Changes the cash, and adds a row to the statement's cash transactions. */
    post(row: Row) {
      const { account, flex } = server.broker;
      const date = flexDate(Date.now());
      const defaults = { currency: account.currency, conid: "", symbol: "", dateTime: flexTime(Date.now()), reportDate: date };
      flex.cash.push({ ...defaults, transactionID: String(9001 + flex.cash.length), levelOfDetail: "DETAIL", ...row });
      account.credit(row.currency ?? account.currency, row.amount ?? "0");
    },

    statement: () => ({ xml: server.broker.flex.statement() }),

    flex_error({ code }: { code: string }) {
      server.broker.flex.errorCode = code;
    },

    /** The requests that exceeded a rate limit. */
    excesses: () => ({ paths: server.broker.limits.excesses }),
  };
  return { server, controls };
}
