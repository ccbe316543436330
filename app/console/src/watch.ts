// useWatch subscribes to an API path of the selected account, live or as of the time bar's moment. api.ts supplies the types.
//   useWatch('orders', { open: 'true' })
//   useWatch('investors/{investor}/statement', { investor })
//   useWatch(known && 'risk')                                    requests nothing while the path is false
//   useWatch('span', {}, 'now')                                  always live, ignoring the time bar
import { useCallback, useMemo, useRef, useSyncExternalStore } from 'react';
import type { Reads } from './api';
import { in_order } from './fold';
import { useRoute } from './route';
import { stream, type Link } from './stream';
import { full_path, type Named } from './watch_path';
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
  named: Named = {},
  when?: 'now',
): Watch<RowOf<Path>> {
  type Row = RowOf<Path>;
  const { account, at: moment } = useRoute();
  const at = when === 'now' ? undefined : moment;
  const wanted = path === false || path === undefined || !account ? null : full_path(account, path, named, undefined);
  const full = wanted === null || path === false || path === undefined ? null : full_path(account, path, named, at);
  const link = useLink();
  const gone = link.phase === 'cut' || link.node_gone !== undefined;
  const held = useSyncExternalStore(
    useCallback((listener) => (full === null ? () => undefined : stream.watch(full, listener)), [full]),
    () => (full === null ? null : stream.held(full)),
  );
  const rows = useMemo(() => (held ? in_order<Row>(held.rows) : []), [held?.rows]);

  // While the time bar moves, keep the previous data until the next moment has loaded.
  const shown = useRef<{ wanted: string | null; watch: Watch<Row> }>();
  const watch = useMemo<Watch<Row>>(() => {
    if (held?.problem) return { state: 'refused', rows: [], row: undefined, problem: held.problem };
    if (!held?.reached) {
      const waiting = gone ? 'disconnected' : 'loading';
      const before = shown.current;
      if (wanted === null || before?.wanted !== wanted || before.watch.state === 'refused')
        return { state: waiting, rows: [], row: undefined };
      return waiting === 'disconnected' ? { ...before.watch, state: waiting } : before.watch;
    }
    const state = at !== undefined ? 'past' : gone ? 'disconnected' : 'live';
    return { state, rows, row: rows[0], offset: held.offset, at: held.at, next: held.next };
  }, [held, rows, gone, wanted, at]);
  shown.current = { wanted, watch };
  return watch;
}

export const useLink = (): Link =>
  useSyncExternalStore(
    (listener) => stream.on_link(listener),
    () => stream.link,
  );
