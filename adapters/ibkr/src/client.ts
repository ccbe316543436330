// Single requests to the Web API: signed, paced, and with their failures translated.
import { tappedFetch } from "../../kit/http_tap.js";
import { errorText } from "../../kit/lines.js";
import { AdapterError } from "../../kit/protocol.js";
import { hourMs, minuteMs } from "./durations.js";
import { requestToken, signRequest, type TokenResponse } from "./oauth.js";
import { manual, type Options } from "./options.js";
import { Pacer } from "./pacing.js";
import { fetchWith, unsentCode } from "./transport.js";

export interface Request {
  method?: "POST" | "DELETE";
  query?: Record<string, string | number>;
  body?: object;
  /** The caller runs inside `Pacer.exclusively`. */
  isExclusive?: boolean;
  deadline?: number;
}

/** IBKR has refused the request, because the login or the trading session has ended. */
export class SessionEnded extends AdapterError {
  constructor(message: string) {
    super("unavailable", message);
  }
}

/** A repeated client id means that the order exists, and a failure inside IBKR leaves its outcome open. */
const doubtfulText =
  /already registered|local order id|duplicate|reply id not found|time.?out|timed out|exception|system error|internal|try again/i;
const sessionText = /no bridge|not authenticated|query \/accounts first/i;

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

export class Client {
  readonly pacer: Pacer;
  private session?: { token: Buffer; expires: number };

  constructor(readonly options: Options) {
    this.pacer = new Pacer(options);
  }

  get loginRemedy(): string {
    const { gateway } = this.options;
    return gateway
      ? `Log in at ${gateway.url} in a browser`
      : "Check the OAuth keys and this machine's clock. IBKR can take two weeks to activate new keys";
  }

  /** Renews the OAuth token if it is about to expire or was refused. Returns whether it did. */
  async renewToken(): Promise<boolean> {
    const { oauth, apiUrl } = this.options;
    if (!oauth || (this.session && Date.now() < this.session.expires - hourMs)) return false;
    const url = new URL(`${apiUrl}/oauth/live_session_token`);
    // It bypasses the self-test's recording.
    this.session = await requestToken(oauth, url, (authorization) =>
      this.read<TokenResponse>(this.pacer.run(false, () => fetchWith({})(url, { method: "POST", headers: { authorization } }))),
    );
    return true;
  }

  async send<Result>(path: string, request: Request = {}): Promise<Result> {
    const { apiUrl, oauth, gateway } = this.options;
    const { method = "GET", query = {}, body, deadline } = request;
    const url = new URL(apiUrl + path);
    for (const [name, value] of Object.entries(query)) url.searchParams.set(name, String(value));
    const send = () => {
      const headers: Record<string, string> = body ? { "content-type": "application/json" } : {};
      if (oauth && this.session) headers.authorization = signRequest(oauth, this.session.token, method, url);
      const init = { method, headers, body: body && JSON.stringify(body) };
      return tappedFetch(url, init, fetchWith({ certificate: gateway?.certificate, deadline }));
    };
    return this.read(this.pacer.run(request.isExclusive ?? false, send));
  }

  private async read<Result>(pending: Promise<Response>): Promise<Result> {
    const response = await pending.catch((error) => Promise.reject(this.connectionFailure(error)));
    const { status, headers } = response;
    const body = parse(await response.text());
    const [first] = [body].flat() as ({ error?: unknown } | null | undefined)[];
    const reason = typeof first?.error === "string" ? first.error.replace(/\s+/g, " ").trim() : "";
    if (status === 200 && body !== undefined && !reason) return body as Result;
    const text = status === 200 && reason ? `IBKR responded: ${reason}` : `IBKR responded ${status} ${reason}`.trim();
    if (status === 429) throw new AdapterError("rate_limited", text, Number(headers.get("retry-after")) * 1000 || minuteMs);
    if (status === 401 || status === 302 || (status < 500 && sessionText.test(reason))) {
      if (this.session) this.session.expires = 0;
      throw new SessionEnded(`the login at Interactive Brokers has ended. ${this.loginRemedy}`);
    }
    // An error page may come from a proxy, so only IBKR's own explanation proves a refusal.
    const isCertain = status < 500 && status !== 408 && reason && !doubtfulText.test(reason);
    throw new AdapterError(isCertain ? "rejected" : "unknown", text);
  }

  private connectionFailure(error: Error): AdapterError {
    const cause = (error.cause ?? error) as NodeJS.ErrnoException;
    const text = errorText(cause);
    if (cause.code !== unsentCode) return new AdapterError("unknown", `no response from IBKR: ${text}`);
    const { gateway } = this.options;
    if (/deadline/.test(text)) return new AdapterError("unavailable", text);
    if (!gateway) return new AdapterError("unavailable", `cannot reach IBKR: ${text}`);
    const remedy = /certificate|cert's/.test(text)
      ? `It must use the certificate in the key file. See ${manual}`
      : "Start it, and log in there in a browser";
    return new AdapterError("unavailable", `cannot connect to the gateway at ${gateway.url}: ${text}. ${remedy}`);
  }
}

export function required<Value>(value: Value | null | undefined, name: string): Value {
  if (value === null || value === undefined) throw new AdapterError("unknown", `a response from IBKR lacks the field ${name}`);
  return value;
}

export function requiredList<Row>(rows: Row[] | undefined, name: string): Row[] {
  if (!Array.isArray(rows)) throw new AdapterError("unknown", `a response from IBKR is not a list of ${name}`);
  return rows;
}
