// useWatch subscribes to an API path of the selected account, live or as of the time bar's moment. api.ts supplies the types.
//   useWatch('orders', { open: 'true' })
//   useWatch('investors/{investor}/statement', { investor })
//   useWatch(known && 'risk')                                    requests nothing while the path is false
//   useWatch('span', {}, 'now')                                  always live, ignoring the time bar
import { useCallback, useMemo, useRef, useSyncExternalStore } from 'react';
import type { Reads } from './api';
import { in_order } from './fold';
import { useRoute } from './route';
import { stream, type Connection } from './stream';
import { full_path, type RequestParams } from './watch_path';
import type { Problem } from './wire';

export type State = 'loading' | 'live' | 'disconnected' | 'refused' | 'past';
export type Watch<Row> = {
  state: State;
  rows: Row[]; // newest first if the rows have an offset, otherwise by name
  row: Row | undefined; // for a path that returns a single object
  offset?: string;
  at?: string;
  next?: string; // the cursor of the next page, if there is one
  problem?: Problem;
};
export type RowOf<Path extends keyof Reads> = Reads[Path] extends (infer Row)[] ? Row : Reads[Path];

export function useWatch<Path extends keyof Reads>(
  path: Path | false | undefined,
  params: RequestParams = {},
  when?: 'now',
): Watch<RowOf<Path>> {
  type Row = RowOf<Path>;
  const { account, at: moment } = useRoute();
  const at = when === 'now' ? undefined : moment;
  const live_url = path === false || path === undefined || !account ? null : full_path(account, path, params, undefined);
  const url = live_url === null || path === false || path === undefined ? null : full_path(account, path, params, at);
  const link = useConnection();
  const disconnected = link.phase === 'cut' || link.node_gone !== undefined;
  const cache = useSyncExternalStore(
    useCallback((listener) => (url === null ? () => undefined : stream.watch(url, listener)), [url]),
    () => (url === null ? null : stream.cache(url)),
  );
  const rows = useMemo(() => (cache ? in_order<Row>(cache.rows) : []), [cache?.rows]);

  // While the time bar moves, keep the previous data until the next moment has loaded.
  const shown = useRef<{ wanted: string | null; watch: Watch<Row> }>();
  const watch = useMemo<Watch<Row>>(() => {
    if (cache?.problem) return { state: 'refused', rows: [], row: undefined, problem: cache.problem };
    if (!cache?.reached) {
      const waiting = disconnected ? 'disconnected' : 'loading';
      const before = shown.current;
      if (live_url === null || before?.wanted !== live_url || before.watch.state === 'refused')
        return { state: waiting, rows: [], row: undefined };
      return waiting === 'disconnected' ? { ...before.watch, state: waiting } : before.watch;
    }
    const state = at !== undefined ? 'past' : disconnected ? 'disconnected' : 'live';
    return { state, rows, row: rows[0], offset: cache.offset, at: cache.at, next: cache.next };
  }, [cache, rows, disconnected, live_url, at]);
  shown.current = { wanted: live_url, watch };
  return watch;
}

export const useConnection = (): Connection =>
  useSyncExternalStore(
    (listener) => stream.on_link(listener),
    () => stream.link,
  );
