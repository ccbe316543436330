// Where we are: #/ACCOUNT/SCREEN/REST?at=MOMENT&... All of it is in the address, so that any view at any moment can be sent on.
import { useMemo, useSyncExternalStore } from 'react';

export type Route = {
  account: string;
  screen: string;
  rest: string[]; // what on the screen is open, such as an investor
  at: string | undefined; // a past moment: an offset of the journal or a time. None: now
  query: URLSearchParams; // the screen's own choices, without `at`
};

/** The screens that Money has replaced. Bookmarks and the table of problem codes still name them. */
export const current_screen = (name: string): string =>
  ['transfers', 'undo', 'facts', 'reconciliation'].includes(name) ? 'money' : name;

export function read(hash: string): Route {
  const [path = '', asked = ''] = hash.replace(/^#\/?/, '').split('?', 2);
  const [account = '', screen = '', ...rest] = path.split('/').map(decoded);
  const query = new URLSearchParams(asked);
  const at = query.get('at') ?? undefined;
  query.delete('at');
  if (screen === 'facts' || screen === 'transfers') query.set('show', screen);
  return { account, screen: current_screen(screen), rest: rest.filter((part) => part !== ''), at, query };
}

export function write({ account, screen, rest, at, query }: Route): string {
  const path = [account, screen, ...rest].map(encodeURIComponent).join('/');
  const all = new URLSearchParams(query);
  if (at) all.set('at', at);
  const asked = all.toString();
  return `#/${path}${asked && `?${asked}`}`;
}

/** The address of a screen in this account at this moment: to('investors', 'bea'). */
export const to = (screen: string, ...rest: string[]): string => write({ ...here(), screen, rest, query: new URLSearchParams() });

export const here = (): Route => read(location.hash);

/** Goes there. With `quietly` the browser's way back does not remember each step. */
export function go(change: Partial<Route>, quietly = false): void {
  const hash = write({ ...here(), ...change });
  if (hash === location.hash) return;
  if (quietly) history.replaceState(null, '', hash);
  else history.pushState(null, '', hash);
  dispatchEvent(new HashChangeEvent('hashchange'));
}

const listen = (listener: () => void): (() => void) => {
  addEventListener('hashchange', listener);
  addEventListener('popstate', listener);
  return () => {
    removeEventListener('hashchange', listener);
    removeEventListener('popstate', listener);
  };
};

export function useRoute(): Route {
  const hash = useSyncExternalStore(listen, () => location.hash);
  return useMemo(() => read(hash), [hash]);
}

function decoded(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}
