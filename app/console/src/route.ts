// Hash routing: #/ACCOUNT/SCREEN/REST?at=MOMENT&... The URL holds the whole view, so any view at any moment can be shared.
import { useMemo, useSyncExternalStore } from 'react';

export type Route = {
  account: string;
  screen: string;
  rest: string[]; // the item that is open on the screen, such as an investor
  at: string | undefined; // a past moment, as a journal offset or a time. Undefined for the live view.
  query: URLSearchParams; // the screen's own parameters, without `at`
};

/** Maps the names of former screens to the Money screen. Bookmarks and the table of problem codes still use them. */
export const current_screen = (name: string): string =>
  ['transfers', 'undo', 'facts', 'reconciliation'].includes(name) ? 'money' : name;

export function parse_route(hash: string): Route {
  const [path = '', search = ''] = hash.replace(/^#\/?/, '').split('?', 2);
  const [account = '', screen = '', ...rest] = path.split('/').map(decoded);
  const query = new URLSearchParams(search);
  const at = query.get('at') ?? undefined;
  query.delete('at');
  if (screen === 'facts' || screen === 'transfers') query.set('show', screen);
  return { account, screen: current_screen(screen), rest: rest.filter((part) => part !== ''), at, query };
}

export function format_route({ account, screen, rest, at, query }: Route): string {
  const path = [account, screen, ...rest].map(encodeURIComponent).join('/');
  const all = new URLSearchParams(query);
  if (at) all.set('at', at);
  const search = all.toString();
  return `#/${path}${search && `?${search}`}`;
}

/** The URL of a screen for the current account and moment, as in to('investors', 'bea'). */
export const to = (screen: string, ...rest: string[]): string =>
  format_route({ ...current_route(), screen, rest, query: new URLSearchParams() });

export const current_route = (): Route => parse_route(location.hash);

/** Navigates. With `replace`, it replaces the browser's history entry instead of adding one. */
export function navigate(change: Partial<Route>, replace = false): void {
  const hash = format_route({ ...current_route(), ...change });
  if (hash === location.hash) return;
  if (replace) history.replaceState(null, '', hash);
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
  return useMemo(() => parse_route(hash), [hash]);
}

function decoded(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}
