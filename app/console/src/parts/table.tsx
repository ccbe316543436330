// A virtualized table, which renders only the visible rows. The table is a single Tab stop. The arrow keys (or j and k), Page Up,
// Page Down, Home and End move between rows, and Enter opens a row.
import { memo, useEffect, useLayoutEffect, useRef, useState, type KeyboardEvent, type MouseEvent, type ReactNode } from 'react';
import { cells_of, download_csv, in_columns } from '../csv';
import { CsvButton, CsvOfRows } from './csv_download';
import './table.css';

export type Column<Row> = {
  head: ReactNode;
  cell: (row: Row) => ReactNode;
  figure?: boolean; // right-aligned
  wide?: boolean; // hidden on a phone
  grow?: boolean; // takes the remaining width
  title?: string; // the heading's tooltip
  exported?: (row: Row) => ReactNode; // replaces `cell` in the download
};

type Props<Row> = {
  label: string;
  rows: Row[];
  columns: Column<Row>[];
  export_columns?: Column<Row>[]; // added to the download, for figures that the screen shows within a text
  id: (row: Row) => string;
  href?: (row: Row) => string | undefined; // the row's link target
  chosen?: (row: Row) => boolean;
  all?: () => Promise<Row[]>; // every page, for the download; default: `rows`
};

const full_render_max = 120; // shorter tables are rendered in full
const overscan_rows = 12;

export function Table<Row>({ label, rows, columns, export_columns = [], id, href, chosen, all }: Props<Row>): JSX.Element {
  const body = useRef<HTMLTableSectionElement>(null);
  const [height, set_height] = useState(33);
  const [current, set_current] = useState(0);
  const row_to_focus = useRef<number>();
  const [from, to] = useVisibleRange(body, rows.length, height);
  const focused_index = Math.min(current, Math.max(0, rows.length - 1));
  // Tab must always reach a rendered row.
  const tab_stop = focused_index >= from && focused_index < to ? focused_index : Math.min(from + overscan_rows, to - 1);

  useLayoutEffect(() => {
    const measured = body.current?.querySelector<HTMLElement>('tr[data-row]')?.offsetHeight;
    if (measured) set_height(measured);
  }, [rows.length > 0]);
  useEffect(() => {
    if (row_to_focus.current === undefined) return;
    const row = body.current?.querySelector<HTMLElement>(`tr[data-row="${row_to_focus.current}"]`);
    if (!row) return; // the row will exist after the next render
    row_to_focus.current = undefined;
    row.focus({ preventScroll: true });
    row.scrollIntoView({ block: 'nearest' });
  });

  const move = (index: number): void => {
    const next = Math.max(0, Math.min(rows.length - 1, index));
    row_to_focus.current = next;
    set_current(next);
    if (next < from || next >= to) {
      const top = body.current?.getBoundingClientRect().top ?? 0;
      scrollBy({ top: top + next * height - innerHeight / 2 });
    }
  };
  const on_key_down = (event: KeyboardEvent): void => {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const page = Math.max(1, Math.floor(innerHeight / height) - 6);
    const steps: Record<string, number> = {
      ArrowDown: focused_index + 1,
      j: focused_index + 1,
      ArrowUp: focused_index - 1,
      k: focused_index - 1,
      PageDown: focused_index + page,
      PageUp: focused_index - page,
      Home: 0,
      End: rows.length - 1,
    };
    const next = steps[event.key];
    if (next !== undefined) move(next);
    else if (event.key === 'Enter' && event.target instanceof HTMLTableRowElement)
      open(rows[focused_index] && href?.(rows[focused_index]!));
    else return;
    event.preventDefault();
    event.stopPropagation();
  };

  return (
    <div className="table">
      <CsvOfRows label={label} columns={[...columns, ...export_columns]} all={all ?? (async () => rows)} />
      <Overflow label={label}>
        <table aria-label={label} aria-rowcount={rows.length + 1} onKeyDown={on_key_down} className={href ? 'leads' : undefined}>
          <thead>
            <tr aria-rowindex={1}>
              {columns.map((column, index) => (
                <th key={index} scope="col" className={cell_class(column)} title={column.title}>
                  {column.head === '' ? <span className="unseen">Details</span> : column.head}
                </th>
              ))}
            </tr>
          </thead>
          <tbody ref={body}>
            {from > 0 && (
              <tr aria-hidden className="room">
                <td colSpan={columns.length} style={{ height: from * height }} />
              </tr>
            )}
            {rows.slice(from, to).map((row, index) => (
              <Line
                key={id(row)}
                row={row}
                index={from + index}
                columns={columns}
                link={href?.(row)}
                chosen={chosen?.(row)}
                tab_stop={from + index === tab_stop}
                focused={set_current}
              />
            ))}
            {to < rows.length && (
              <tr aria-hidden className="room">
                <td colSpan={columns.length} style={{ height: (rows.length - to) * height }} />
              </tr>
            )}
          </tbody>
        </table>
      </Overflow>
    </div>
  );
}

/** A short table whose rows the caller renders. It also offers a CSV download. */
export function PlainTable({
  label,
  className,
  children,
}: {
  label: string;
  className?: string;
  children: ReactNode;
}): JSX.Element {
  const table = useRef<HTMLTableElement>(null);
  const download = (): void =>
    download_csv(label, in_columns([...(table.current?.rows ?? [])].map(cells_of), Boolean(table.current?.tHead)));
  return (
    <div className="table plain">
      <Overflow label={label}>
        <table ref={table} aria-label={label} className={className}>
          {children}
        </table>
      </Overflow>
      <CsvButton label={label} download={download} />
    </div>
  );
}

/** Scrolls sideways only if the table is too wide, because a scroll container breaks the sticky header. */
function Overflow({ label, children }: { label: string; children: ReactNode }): JSX.Element {
  const box = useRef<HTMLDivElement>(null);
  const [scrolls, set_scrolls] = useState(false);
  useLayoutEffect(() => {
    const [outer, table] = [box.current, box.current?.querySelector('table')];
    if (!outer || !table) return undefined;
    const measure = (): void => set_scrolls(table.offsetWidth > outer.clientWidth + 1);
    measure();
    const observer = new ResizeObserver(measure);
    observer.observe(outer);
    observer.observe(table);
    return () => observer.disconnect();
  }, []);
  return (
    <div ref={box} {...(scrolls && { className: 'scrolls', tabIndex: 0, role: 'group', 'aria-label': `${label}, scrollable` })}>
      {children}
    </div>
  );
}

const open = (link: string | undefined): void => {
  if (link !== undefined) location.hash = link;
};
const cell_class = ({ figure, wide, grow }: Column<never>): string =>
  [figure && 'right', wide && 'wide', grow && 'grow'].filter(Boolean).join(' ');

type LineProps<Row> = {
  row: Row;
  index: number;
  columns: Column<Row>[];
  link: string | undefined;
  chosen: boolean | undefined;
  tab_stop: boolean; // whether this row is the table's Tab stop
  focused: (index: number) => void;
};

/** One row. It is memoized, so that scrolling does not render it again. */
const Line = memo(function Line<Row>({ row, index, columns, link, chosen, tab_stop, focused }: LineProps<Row>): JSX.Element {
  const click = (event: MouseEvent): void => {
    if (!(event.target as Element).closest('a,button,input') && !getSelection()?.toString()) open(link);
  };
  return (
    <tr
      data-row={index}
      aria-rowindex={index + 2}
      aria-selected={chosen}
      tabIndex={tab_stop ? 0 : -1}
      onFocus={() => focused(index)}
      onClick={click}
    >
      {columns.map((column, place) => (
        <td key={place} className={cell_class(column)}>
          {place === 0 && link !== undefined ? (
            <a href={link} tabIndex={-1}>
              {column.cell(row)}
            </a>
          ) : (
            column.cell(row)
          )}
        </td>
      ))}
    </tr>
  );
}) as <Row>(props: LineProps<Row>) => JSX.Element;

/** Returns the range of rows in the viewport, plus a margin on both sides. */
function useVisibleRange(body: React.RefObject<HTMLElement>, count: number, height: number): [number, number] {
  const [[from, to], set_range] = useState<[number, number]>([0, 60]);
  useLayoutEffect(() => {
    if (count <= full_render_max) return undefined;
    const update_range = (): void => {
      const above = -(body.current?.getBoundingClientRect().top ?? 0) / height;
      const first = Math.max(0, Math.min(count - 1, Math.floor(above / overscan_rows) * overscan_rows - overscan_rows));
      const last = first + Math.ceil(innerHeight / height / overscan_rows) * overscan_rows + 3 * overscan_rows;
      set_range((before) => (before[0] === first && before[1] === last ? before : [first, last]));
    };
    update_range();
    addEventListener('scroll', update_range, { passive: true });
    addEventListener('resize', update_range);
    return () => {
      removeEventListener('scroll', update_range);
      removeEventListener('resize', update_range);
    };
  }, [count, height, body]);
  return count <= full_render_max ? [0, count] : [Math.min(from, count), Math.min(to, count)];
}
