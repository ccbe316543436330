// A page's one export control. Each table and chart adds its entry to it. A table's rows are rendered off screen with its own
// columns, so the file matches the screen.
import { createContext, useContext, useEffect, useRef, useState, type ReactNode } from 'react';
import { createPortal } from 'react-dom';
import { cells_of, download_csv, in_columns, type Cell } from '../csv';
import type { Problem } from '../wire';
import { ErrorNotice } from './shown';

type CsvColumn<Row> = { head: ReactNode; cell: (row: Row) => ReactNode; exported?: (row: Row) => ReactNode; figure?: boolean };
type Job<Row> = { rows: Row[]; done: number; lines: Cell[][]; body: HTMLTableSectionElement };

const rows_at_once = 1000;

export const ExportList = createContext<HTMLElement | null>(null);

/** `list` receives the element for ExportList. The control is hidden while that element is empty. */
export function ExportMenu({ list }: { list: (element: HTMLElement | null) => void }): JSX.Element {
  const menu = useRef<HTMLDetailsElement>(null);
  useEffect(() => {
    const dismiss = (event: Event): void => {
      const inside = event.target instanceof Node && menu.current?.contains(event.target);
      if (!menu.current?.open || (inside && (event as KeyboardEvent).key !== 'Escape')) return;
      menu.current.open = false;
      if (inside) menu.current.querySelector('summary')?.focus();
    };
    const listeners = new AbortController();
    for (const type of ['pointerdown', 'keyup', 'hashchange']) addEventListener(type, dismiss, { signal: listeners.signal });
    return () => listeners.abort();
  }, []);
  return (
    <details ref={menu} className="export">
      <summary>Export</summary>
      <div ref={list} />
    </details>
  );
}

export function ExportEntry({ children }: { children: ReactNode }): JSX.Element | null {
  const list = useContext(ExportList);
  return list && createPortal(children, list);
}

export const CsvButton = ({ label, download, busy }: { label: string; download: () => void; busy?: boolean }): JSX.Element => (
  <ExportEntry>
    <button type="button" disabled={busy} onClick={download}>
      {label} ({busy ? 'preparing…' : 'CSV'})
    </button>
  </ExportEntry>
);

export function CsvOfRows<Row>({
  label,
  columns,
  all,
}: {
  label: string;
  columns: CsvColumn<Row>[];
  all: () => Promise<Row[]>;
}): JSX.Element {
  const [loading, set_loading] = useState(false);
  const [problem, set_problem] = useState<Problem>();
  const [job, set_job] = useState<Job<Row>>();
  const start = (): void => {
    set_loading(true);
    set_problem(undefined);
    all()
      .then((rows) => set_job({ rows, done: 0, lines: [], body: document.createElement('tbody') }), set_problem)
      .finally(() => set_loading(false));
  };
  useEffect(() => {
    if (!job) return undefined;
    const step = setTimeout(() => {
      const lines = job.lines.concat([...job.body.rows].map(cells_of));
      const done = job.done + rows_at_once;
      if (done < job.rows.length) return set_job({ ...job, done, lines });
      const fields = in_columns(lines, true);
      // A column without a heading and without text holds only buttons or bars.
      const used = fields[0]?.map((_, column) => fields.some((line) => line[column] !== '')) ?? [];
      download_csv(
        label,
        fields.map((line) => line.filter((_, column) => used[column])),
      );
      set_job(undefined);
    });
    return () => clearTimeout(step);
  }, [job, label]);
  const cells = (content: (column: CsvColumn<Row>) => ReactNode): ReactNode =>
    columns.map((column, place) => (
      <td key={place} className={column.figure ? 'right' : undefined}>
        {content(column)}
      </td>
    ));
  return (
    <>
      <CsvButton label={label} download={start} busy={loading || job !== undefined} />
      <ExportEntry>{problem && <ErrorNotice problem={problem} />}</ExportEntry>
      {job &&
        createPortal(
          <>
            {job.done === 0 && <tr>{cells(({ head }) => head)}</tr>}
            {job.rows.slice(job.done, job.done + rows_at_once).map((row, index) => (
              <tr key={job.done + index}>{cells(({ cell, exported = cell }) => exported(row))}</tr>
            ))}
          </>,
          job.body,
        )}
    </>
  );
}
