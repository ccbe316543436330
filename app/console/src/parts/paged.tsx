// History in pages, newest first. The server applies the filters and the time range, so they reach all of the history.
//   const fills = usePaged('fills', { investor }, 50);
//   <Paged of={fills} empty="No fills yet.">{({ rows, all }) => <Table rows={rows} all={all} ... />}</Paged>
import { useState, type ReactNode } from 'react';
import type { Reads } from '../api';
import { request } from '../request';
import { useRoute } from '../route';
import { useWatch, type RowOf, type Watch } from '../watch';
import { full_path, type RequestParams } from '../watch_path';
import type { Problem } from '../wire';
import { WhenLoaded } from './shown';

export type Pager = { number: number; newer?: () => void; older?: () => void; newest: () => void };
export type Page<Row> = { watch: Watch<Row>; pager: Pager; all: () => Promise<Row[]> };

const page_rows_max = 1000; // the API's limit
const download_rows_max = 500_000;
const too_many_rows: Problem = {
  title: 'Too many rows',
  status: 413,
  detail: 'A download is limited to 500,000 rows. Select a shorter time range, or add a filter.',
};

/** Fetches every page of a list. `path` is relative to /v1 and has no `limit` or `cursor`. */
export async function all_pages<Row>(path: string): Promise<Row[]> {
  const rows: Row[] = [];
  const first = `${path}${path.includes('?') ? '&' : '?'}limit=${page_rows_max}`;
  for (let next = first; ;) {
    const page = await request<{ rows: Row[]; next?: string }>('GET', next);
    rows.push(...page.rows);
    if (!page.next) return rows;
    if (rows.length >= download_rows_max) throw too_many_rows;
    next = `${first}&cursor=${encodeURIComponent(page.next)}`;
  }
}

/** The cursor of the current page, and the pager for a given next cursor. A different `list` starts at the newest page. */
export function useCursor(list: string): [string | undefined, (next: string | undefined) => Pager] {
  const [visited, set_visited] = useState({ list, cursors: [] as string[] });
  if (visited.list !== list) set_visited({ list, cursors: [] });
  const cursors = visited.list === list ? visited.cursors : [];
  const turn = (to: string[]) => (): void => set_visited({ list, cursors: to });
  return [
    cursors[cursors.length - 1],
    (next) => ({
      number: cursors.length + 1,
      newer: cursors.length > 0 ? turn(cursors.slice(0, -1)) : undefined,
      older: next ? turn([...cursors, next]) : undefined,
      newest: turn([]),
    }),
  ];
}

export function usePaged<Path extends keyof Reads>(path: Path, params: RequestParams, size = 100): Page<RowOf<Path>> {
  const { account, at } = useRoute();
  const list = full_path(account, path, params, at);
  const [cursor, pager] = useCursor(list);
  const watch = useWatch(path, { ...params, limit: String(size), cursor });
  return { watch, pager: pager(watch.next), all: () => all_pages(list.replace(/^\/v1/, '')) };
}

export function Paged<Row>({
  of: { watch, pager, all },
  empty,
  by_name,
  children,
}: {
  of: Page<Row>;
  empty: ReactNode;
  by_name?: boolean; // the rows are sorted by name, not by time
  children: (page: { rows: Row[]; all: () => Promise<Row[]> }) => ReactNode;
}): JSX.Element {
  return (
    <div>
      <WhenLoaded
        watch={watch}
        empty={pager.older ? 'Nothing matches in this part of the history. Select Older to search further.' : empty}
      >
        {({ rows }) => children({ rows, all })}
      </WhenLoaded>
      <PageButtons of={pager} by_name={by_name} />
    </div>
  );
}

export function PageButtons({
  of: { number, newer, older, newest },
  by_name,
}: {
  of: Pager;
  by_name?: boolean;
}): JSX.Element | null {
  if (!newer && !older) return null;
  const turn = (to: (() => void) | undefined) => (event: { currentTarget: HTMLElement }) => {
    const list = event.currentTarget.closest('.pages')?.parentElement;
    if (list && list.getBoundingClientRect().top < 0) list.scrollIntoView();
    to?.();
  };
  return (
    <div className="pages">
      <button disabled={!newer} onClick={turn(newest)}>
        {by_name ? 'First' : 'Newest'}
      </button>
      <button disabled={!newer} onClick={turn(newer)}>
        {by_name ? 'Previous' : 'Newer'}
      </button>
      <button disabled={!older} onClick={turn(older)}>
        {by_name ? 'Next' : 'Older'}
      </button>
      <span className="muted" role="status">
        Page {number}
      </span>
    </div>
  );
}
