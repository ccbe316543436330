// A virtualized table, which renders only the visible rows. The table is a single Tab stop. The arrow keys (or j and k), Page Up,
// Page Down, Home and End move between rows, and Enter opens a row.
import { memo, useEffect, useLayoutEffect, useRef, useState, type KeyboardEvent, type MouseEvent, type ReactNode } from 'react';
import { download_csv, fields_of } from '../csv';
import { CsvButton, CsvOfRows } from './csv_download';
import './table.css';

export type Column<Row> = {
  head: ReactNode;
  cell: (row: Row) => ReactNode;
  figure?: boolean; // right-aligned
  wide?: boolean; // hidden on a phone
  grow?: boolean; // takes the remaining width
  title?: string; // the heading's tooltip
};

type Props<Row> = {
  label: string;
  rows: Row[];
  columns: Column<Row>[];
  id: (row: Row) => string;
  href?: (row: Row) => string | undefined; // the row's link target
  chosen?: (row: Row) => boolean;
  all?: () => Promise<Row[]>; // every page, for the download; default: `rows`
};

const full_render_max = 120; // shorter tables are rendered in full
const ahead = 12;

export function Table<Row>({ label, rows, columns, id, href, chosen, all }: Props<Row>): JSX.Element {
  const body = useRef<HTMLTableSectionElement>(null);
  const [height, set_height] = useState(33);
  const [current, set_current] = useState(0);
  const wanted = useRef<number>();
  const [from, to] = useVisibleRange(body, rows.length, height);
  const at = Math.min(current, Math.max(0, rows.length - 1));
  const stop = at >= from && at < to ? at : Math.min(from + ahead, to - 1); // Tab must always reach a rendered row

  useLayoutEffect(() => {
    const measured = body.current?.querySelector<HTMLElement>('tr[data-row]')?.offsetHeight;
    if (measured) set_height(measured);
  }, [rows.length > 0]);
  useEffect(() => {
    if (wanted.current === undefined) return;
    const row = body.current?.querySelector<HTMLElement>(`tr[data-row="${wanted.current}"]`);
    if (!row) return; // the row will exist after the next render
    wanted.current = undefined;
    row.focus({ preventScroll: true });
    row.scrollIntoView({ block: 'nearest' });
  });

  const move = (index: number): void => {
    const next = Math.max(0, Math.min(rows.length - 1, index));
    wanted.current = next;
    set_current(next);
    if (next < from || next >= to) {
      const top = body.current?.getBoundingClientRect().top ?? 0;
      scrollBy({ top: top + next * height - innerHeight / 2 });
    }
  };
  const key = (event: KeyboardEvent): void => {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const page = Math.max(1, Math.floor(innerHeight / height) - 6);
    const steps: Record<string, number> = {
      ArrowDown: at + 1,
      j: at + 1,
      ArrowUp: at - 1,
      k: at - 1,
      PageDown: at + page,
      PageUp: at - page,
      Home: 0,
      End: rows.length - 1,
    };
    const next = steps[event.key];
    if (next !== undefined) move(next);
    else if (event.key === 'Enter' && event.target instanceof HTMLTableRowElement) open(rows[at] && href?.(rows[at]!));
    else return;
    event.preventDefault();
    event.stopPropagation();
  };

  return (
    <div className="table">
      <CsvOfRows label={label} columns={columns} all={all ?? (async () => rows)} />
      <Overflow label={label}>
        <table aria-label={label} aria-rowcount={rows.length + 1} onKeyDown={key} className={href ? 'leads' : undefined}>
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
                where={href?.(row)}
                chosen={chosen?.(row)}
                stop={from + index === stop}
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
  return (
    <div className="table plain">
      <Overflow label={label}>
        <table ref={table} aria-label={label} className={className}>
          {children}
        </table>
      </Overflow>
      <CsvButton label={label} download={() => download_csv(label, [...(table.current?.rows ?? [])].map(fields_of))} />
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

const open = (where: string | undefined): void => {
  if (where !== undefined) location.hash = where;
};
const cell_class = ({ figure, wide, grow }: Column<never>): string =>
  [figure && 'right', wide && 'wide', grow && 'grow'].filter(Boolean).join(' ');

type LineProps<Row> = {
  row: Row;
  index: number;
  columns: Column<Row>[];
  where: string | undefined;
  chosen: boolean | undefined;
  stop: boolean; // whether this row is the table's Tab stop
  focused: (index: number) => void;
};

/** One row. It is memoized, so that scrolling does not render it again. */
const Line = memo(function Line<Row>({ row, index, columns, where, chosen, stop, focused }: LineProps<Row>): JSX.Element {
  const click = (event: MouseEvent): void => {
    if (!(event.target as Element).closest('a,button,input') && !getSelection()?.toString()) open(where);
  };
  return (
    <tr
      data-row={index}
      aria-rowindex={index + 2}
      aria-selected={chosen}
      tabIndex={stop ? 0 : -1}
      onFocus={() => focused(index)}
      onClick={click}
    >
      {columns.map((column, place) => (
        <td key={place} className={cell_class(column)}>
          {place === 0 && where !== undefined ? (
            <a href={where} tabIndex={-1}>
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
      const first = Math.max(0, Math.min(count - 1, Math.floor(above / ahead) * ahead - ahead));
      const last = first + Math.ceil(innerHeight / height / ahead) * ahead + 3 * ahead;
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
