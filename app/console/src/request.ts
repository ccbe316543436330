// HTTP requests to the server. A change carries an idempotency key, so a retry with the same key is applied only once.
import { useCallback, useEffect, useRef, useState } from 'react';
import type { CommandTold } from './api';
import { current_route } from './route';
import type { Problem } from './wire';

export type Command = { message: string; [field: string]: unknown };

export function new_key(): string {
  return [...crypto.getRandomValues(new Uint8Array(16))].map((byte) => byte.toString(16).padStart(2, '0')).join('');
}

export const base64_of = (bytes: ArrayBuffer): string =>
  btoa(Array.from(new Uint8Array(bytes), (byte) => String.fromCharCode(byte)).join(''));

const no_response: Problem = {
  title: 'No response',
  status: 504,
  detail:
    'The server did not respond, so the request may or may not have been applied. Send the same request again, which is safe.',
  kind: 'unknown',
};

const no_read_response: Problem = { ...no_response, detail: 'The server did not respond.' }; // a read changes nothing

/** The idempotency keys of the requests whose values the user has confirmed, after a denial as a possible typo. */
const confirmed_keys = new Set<string>();

/** Sends one request. A failure is thrown as a Problem. */
export async function request<Result>(
  method: 'GET' | 'POST' | 'DELETE',
  path: string,
  body?: unknown,
  key?: string,
): Promise<Result> {
  const headers: Record<string, string> = {};
  if (method !== 'GET') headers['Content-Type'] = 'application/json';
  if (key) headers['Idempotency-Key'] = key;
  const sent = method === 'GET' ? undefined : JSON.stringify(body ?? {});
  const flag = key && confirmed_keys.has(key) ? `${path.includes('?') ? '&' : '?'}as_typed=true` : '';
  const answer = await fetch(`/v1${path}${flag}`, { method, headers, body: sent, credentials: 'same-origin' }).catch(() => undefined);
  if (!answer) throw method === 'GET' ? no_read_response : no_response;
  const parsed: unknown = await answer.json().catch(() => undefined);
  if (answer.ok) return parsed as Result;
  if (parsed === undefined && (answer.status === 502 || answer.status === 504))
    throw method === 'GET' ? no_read_response : no_response; // from a proxy
  throw parsed && typeof parsed === 'object' && 'detail' in parsed
    ? parsed
    : {
        title: answer.statusText || 'Request failed',
        status: answer.status,
        detail: `The server returned HTTP status ${answer.status}. Try again, and tell an operator if the error persists.`,
        ...(answer.status === 503 && { kind: 'again' }),
      };
}

/** POSTs to a path relative to the selected account, as in post_to_account('/stop', {reason}, key). */
export const post_to_account = <Result>(path: string, body: unknown, key: string): Promise<Result> =>
  request<Result>('POST', `/accounts/${encodeURIComponent(current_route().account)}${path}`, body, key);

export const command = (body: Command, key: string): Promise<CommandTold> => post_to_account<CommandTold>('/commands', body, key);

export type RequestState<Result, Args extends unknown[]> = {
  run: (...args: Args) => Promise<Result | undefined>;
  busy: boolean;
  answer: Result | undefined;
  problem: Problem | undefined;
  forget: () => void;
  mark_as_another?: () => void; // set after a denial as a duplicate. It marks the retry as a separate payment.
  accept_as_typed?: () => void; // set after a denial as a possible typo. It confirms the values of the retry.
};

/**
 * The state of a request that a button sends: const deposit = useRequest((key, amount: string) => command({...}, key)).
 * While the outcome is unknown, a retry with the same arguments reuses the idempotency key.
 */
export function useRequest<Result, Args extends unknown[]>(
  send: (key: string, ...args: Args) => Promise<Result>,
): RequestState<Result, Args> {
  const [state, set_state] = useState<{ busy: boolean; answer?: Result; problem?: Problem }>({ busy: false });
  const unresolved = useRef<{ key: string; args: string }>();
  const sent_args = useRef<string>();
  const confirmed_args = useRef<string>();
  const latest = useRef(send);
  latest.current = send;
  const run = useCallback(async (...args: Args) => {
    const args_json = JSON.stringify(args);
    const key = unresolved.current?.args === args_json ? unresolved.current.key : new_key();
    unresolved.current = { key, args: args_json };
    sent_args.current = args_json;
    if (confirmed_args.current === args_json) confirmed_keys.add(key);
    set_state({ busy: true });
    try {
      const answer = await latest.current(key, ...args);
      unresolved.current = confirmed_args.current = undefined;
      set_state({ busy: false, answer });
      return answer;
    } catch (thrown) {
      const problem = thrown as Problem;
      if (problem.kind === undefined) unresolved.current = undefined;
      set_state({ busy: false, problem });
      return undefined;
    }
  }, []);
  const forget = useCallback(() => {
    confirmed_args.current = undefined;
    set_state({ busy: false });
  }, []);
  const accept_as_typed = (): void => {
    confirmed_args.current = sent_args.current;
  };
  const is_doubted = state.problem?.rule === 'POSSIBLE_TYPO';
  return { run, busy: state.busy, answer: state.answer, problem: state.problem, forget, ...(is_doubted && { accept_as_typed }) };
}

/** Like useRequest, for a command that may book a payment. `pay` sends it with the payment's flags. */
export function usePayment<Result, Args extends unknown[]>(
  send: (key: string, pay: (body: Command, keep_cash?: boolean) => Promise<CommandTold>, ...args: Args) => Promise<Result>,
): RequestState<Result, Args> {
  const another = useRef(false);
  const state = useRequest((key, ...args: Args) => {
    const pay = (body: Command, keep_cash = false): Promise<CommandTold> => {
      const flags = another.current || keep_cash ? `?another=${another.current}&keep_cash=${keep_cash}` : '';
      return post_to_account(`/commands${flags}`, body, key);
    };
    return send(key, pay, ...args);
  });
  const forget = (): void => {
    another.current = false;
    state.forget();
  };
  const mark_as_another = (): void => {
    another.current = true;
  };
  const is_duplicate = state.problem?.rule === 'DEPOSIT_DUPLICATE' || state.problem?.rule === 'WITHDRAWAL_DUPLICATE';
  return { ...state, forget, ...(is_duplicate && { mark_as_another }) };
}

const outage_retry_ms = 2000;
const is_outage = (problem: Problem | undefined): boolean =>
  problem === no_read_response || problem?.status === 502 || problem?.status === 503;

/** Polls a resource that the stream does not carry. With 'once', the request is repeated only during an outage. */
export function useFetched<Result>(
  path: string,
  every_ms: number | 'once' = 5000,
): { answer: Result | undefined; problem: Problem | undefined; reload: () => void } {
  const [state, set_state] = useState<{ answer?: Result; problem?: Problem }>({});
  const requests = useRef({ path, sent: 0, shown: 0 }).current;
  requests.path = path;
  const load = useCallback(() => {
    const number = ++requests.sent;
    const show: typeof set_state = (next) => {
      if (requests.path !== path || number < requests.shown) return; // a newer request has overtaken this one
      requests.shown = number;
      set_state(next);
    };
    request<Result>('GET', path).then(
      (answer) => show({ answer }),
      (problem: Problem) => show((before) => ({ ...before, problem })),
    );
  }, [path, requests]);
  useEffect(() => {
    load();
    if (every_ms === 'once') return undefined;
    const timer = setInterval(() => document.hidden || load(), every_ms);
    return () => clearInterval(timer);
  }, [load, every_ms]);
  useEffect(() => {
    if (every_ms !== 'once' || !is_outage(state.problem)) return undefined;
    const timer = setTimeout(load, outage_retry_ms);
    return () => clearTimeout(timer);
  }, [load, every_ms, state]);
  return { answer: state.answer, problem: state.problem, reload: load };
}
