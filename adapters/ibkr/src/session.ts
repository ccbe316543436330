// The trading session at IBKR. It ends after six idle minutes, and every night. A request first renews it if necessary, and the
// host's polls keep it alive.
//
// Invariant: every session is checked to be of the configured account, because a user can log in to the gateway with another.
import { setTimeout as sleep } from "node:timers/promises";
import { AdapterError } from "../../kit/protocol.js";
import { type Client, type Request, requiredList, SessionEnded } from "./client.js";
import { minuteMs } from "./durations.js";
import { SlowEndpoint } from "./pacing.js";

interface AuthStatus {
  authenticated?: boolean;
  /** False until the session has loaded the account. Older gateways omit it. */
  established?: boolean;
  competing?: boolean;
}

const startPollsMax = 3;
const startPollMs = 1000;
const isReady = (status?: AuthStatus): boolean => status?.authenticated === true && status.established !== false;

interface Tickle {
  session?: string;
  iserver?: { authStatus?: AuthStatus };
}

interface TradingAccounts {
  accounts?: string[];
  selectedAccount?: string;
  isPaper?: boolean;
}

export class Session {
  /** Counts the sessions. A session's first lists may be falsely empty. */
  number = 0;
  account: string;
  /** The account's base currency. */
  currency = "";
  private id?: string;
  private isOpen = false;
  private checkedAt?: number;
  private checking?: Promise<void>;
  private readonly portfolioAccounts: SlowEndpoint<{ accountId: string; currency: string }[]>;
  private readonly tickles: SlowEndpoint<Tickle>;

  constructor(readonly client: Client) {
    this.account = client.options.account ?? "";
    this.portfolioAccounts = new SlowEndpoint("accounts", client.options, () => client.send("/portfolio/accounts"));
    this.tickles = new SlowEndpoint("tickle", client.options, () => client.send("/tickle", { method: "POST" }), 1000);
  }

  async ensure(): Promise<void> {
    if (this.checkedAt !== undefined && Math.abs(Date.now() - this.checkedAt) < minuteMs) return;
    this.checking ??= this.check().finally(() => {
      this.checking = undefined;
    });
    await this.checking;
  }

  /** A query. It is repeated once if the session has ended. */
  async query<Result>(path: string, request?: Request): Promise<Result> {
    await this.ensure();
    try {
      return await this.send<Result>(path, request);
    } catch (error) {
      if (!(error instanceof SessionEnded)) throw error;
      await this.ensure();
      return this.send<Result>(path, request);
    }
  }

  /** A query that the rate limit forbids to repeat at once. Returns undefined if the session had to be renewed. */
  async queryOnce<Result>(path: string, request?: Request): Promise<Result | undefined> {
    await this.ensure();
    return this.send<Result>(path, request).catch((error) =>
      error instanceof SessionEnded ? this.ensure().then(() => undefined) : Promise.reject(error),
    );
  }

  /** One request in the current session. A failure makes the next `ensure` check the session. */
  async send<Result>(path: string, request?: Request): Promise<Result> {
    try {
      return await this.client.send<Result>(path, request);
    } catch (error) {
      if (error instanceof SessionEnded) this.isOpen = false;
      if (!(error instanceof AdapterError && error.code === "rate_limited")) this.checkedAt = undefined;
      throw error;
    }
  }

  private async check(): Promise<void> {
    const wasOpen = this.isOpen;
    this.isOpen = false;
    this.checkedAt = undefined;
    const { session, iserver } = await this.tickle();
    const isAuthenticated = isReady(iserver?.authStatus);
    if (!isAuthenticated) await this.startTrading();
    if (!wasOpen || !isAuthenticated || session !== this.id) {
      this.number++;
      await this.selectAccount();
    }
    [this.id, this.isOpen, this.checkedAt] = [session, true, Date.now()];
  }

  private async tickle(): Promise<Tickle> {
    const send = () => this.tickles.request();
    try {
      const isNewToken = await this.client.renewToken();
      return await send().catch(async (error) =>
        error instanceof SessionEnded && !isNewToken && (await this.client.renewToken()) ? send() : Promise.reject(error),
      );
    } catch (error) {
      throw this.explained(error);
    }
  }

  private async startTrading(): Promise<void> {
    // A check or a download must not end the session of the machine that trades.
    const body = { publish: true, compete: this.client.options.purpose === "trade" };
    let status: AuthStatus | undefined = await this.client
      .send<AuthStatus>("/iserver/auth/ssodh/init", { method: "POST", body })
      .catch((error) => Promise.reject(this.explained(error)));
    for (let polls = 0; polls < startPollsMax && !isReady(status); polls++) {
      await sleep(startPollMs * this.client.options.pauseFactor);
      status = (await this.tickle()).iserver?.authStatus;
    }
    if (isReady(status)) return;
    throw new SessionEnded(
      status?.competing
        ? "another program uses this username at Interactive Brokers. Close it, or give Tallystick a username of its own"
        : `Interactive Brokers did not start a trading session. ${this.client.loginRemedy}`,
    );
  }

  private explained(error: unknown): unknown {
    if (!(error instanceof AdapterError) || error.code === "unavailable" || error.code === "rate_limited") return error;
    const advice = `It pauses briefly each night. If this lasts: ${this.client.loginRemedy}`;
    return new AdapterError("unavailable", `${error.message}. ${advice}`);
  }

  private async selectAccount(): Promise<void> {
    const { paper, purpose } = this.client.options;
    const { accounts, selectedAccount, isPaper } = await this.client.send<TradingAccounts>("/iserver/accounts");
    const ids = requiredList(accounts, "accounts").filter((id) => id !== "All");
    if (purpose === "history") return;
    const refuse = (reason: string) => new AdapterError("unsupported", reason);
    if ((isPaper === true) !== paper)
      throw refuse(
        `this login is of a ${paper ? "live" : "paper"} account, but the configuration is for ` +
          `${paper ? "a paper account" : "real money"}. Log in with the other username, or correct --money`,
      );
    const account = this.account || (ids.length === 1 ? ids[0] : undefined);
    if (!account) throw refuse(`this login has the accounts ${ids.join(", ")}. Choose one, as in --setting account=${ids[0]}`);
    if (!ids.includes(account))
      throw refuse(`this login has no account ${account}. Log in with its username, or correct the setting \`account\``);
    this.account = account;
    if (selectedAccount !== account) await this.client.send("/iserver/account", { method: "POST", body: { acctId: account } });
    // IBKR requires this request before any other for balances or positions.
    const described = requiredList(await this.portfolioAccounts.request(), "accounts");
    this.currency = described.find(({ accountId }) => accountId === account)?.currency ?? "";
  }
}
