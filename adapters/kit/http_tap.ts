// The recording and replay of an adapter's HTTP exchange, for `tally broker selftest`.
// Request headers are never reported. The self-test removes the other secrets before it stores an exchange.
import { machineTime } from "./broker_clock.js";
import { errorText, writeLine } from "./lines.js";
import { AdapterError, type Setup } from "./protocol.js";

export interface HttpExchange {
  method: string;
  url: string;
  body: string;
  /** The machine's clock when the exchange ended, in milliseconds. */
  ended?: string;
  response?: { status: string; headers: Record<string, string>; body: string };
  failure?: { message: string; code?: string };
}

const reportedHeaders = /^(content-type|retry-after|x-ratelimit-.*)$/;

let mode: Setup["http_tap"];
let recorded: HttpExchange[] = [];
let replayTime = 0;

export function startTap(setup: Setup): void {
  mode = setup.http_tap;
  if (mode !== "replay") return;
  replayTime = Date.now();
  Date.now = () => replayTime;
}

/** Sets the clock and the broker's responses for the next call. */
export function loadReplay({ started, exchanges }: { started: string; exchanges: HttpExchange[] }): void {
  if (mode !== "replay") throw new AdapterError("unsupported", "the adapter was not initialized for a replay");
  replayTime = Number(started);
  recorded = exchanges;
}

/** Concurrent requests may end in any order, so the exchange with the most parameters in common is taken. */
function replay(request: HttpExchange): Response {
  const route = ({ method, url }: HttpExchange) => `${method} ${url.split("?")[0]}`;
  const fields = ({ url, body }: HttpExchange) => `${url}&${body}`.split(/[?&,{}]/);
  const shared = (other: HttpExchange) => fields(other).filter((field) => fields(request).includes(field)).length;
  const [match] = recorded.filter((other) => route(other) === route(request)).sort((a, b) => shared(b) - shared(a));
  if (!match) throw new TypeError(`the recording has no response to ${route(request)}`);
  recorded = recorded.filter((other) => other !== match);
  replayTime = Math.max(replayTime, Number(match.ended));
  const { response, failure } = match;
  if (!response) throw new TypeError("fetch failed", { cause: Object.assign(new Error(), failure) });
  return new Response(response.body || null, { status: Number(response.status), headers: response.headers });
}

export type Fetch = (url: string | URL, init?: RequestInit) => Promise<Response>;

/** Outside a self-test, this is `send`. */
export async function tappedFetch(url: string | URL, init?: RequestInit, send: Fetch = fetch): Promise<Response> {
  if (!mode) return send(url, init);
  const exchange: HttpExchange = { method: init?.method ?? "GET", url: String(url), body: String(init?.body ?? "") };
  try {
    if (mode === "replay") return replay(exchange);
    const response = await send(url, { ...init, redirect: "error" });
    const headers = Object.fromEntries([...response.headers].filter(([name]) => reportedHeaders.test(name)));
    exchange.response = { status: String(response.status), headers, body: await response.clone().text() };
    return response;
  } catch (error) {
    const cause = (error as Error).cause ?? error;
    exchange.failure = { message: errorText(cause), code: (cause as NodeJS.ErrnoException).code };
    throw error;
  } finally {
    writeLine({ event: "http", data: { ...exchange, ended: String(machineTime()) } });
  }
}
