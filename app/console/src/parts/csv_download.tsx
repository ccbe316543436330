// The download button of a table. Rows are rendered off screen with the table's own columns, so the file matches the screen.
import { useEffect, useState, type ReactNode } from 'react';
import { createPortal } from 'react-dom';
import { download_csv, fields_of, type Field } from '../csv';
import type { Problem } from '../wire';
import { Refused } from './shown';

type CsvColumn<Row> = { head: ReactNode; cell: (row: Row) => ReactNode; figure?: boolean };
type Job<Row> = { rows: Row[]; done: number; lines: Field[][]; body: HTMLTableSectionElement };

const rows_at_once = 1000;

export function CsvButton({ label, download, busy }: { label: string; download: () => void; busy?: boolean }): JSX.Element {
  return (
    <div className="csv">
      <button type="button" className="quiet" aria-label={`Download CSV: ${label}`} disabled={busy} onClick={download}>
        {busy ? 'Preparing…' : 'Download CSV'}
      </button>
    </div>
  );
}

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
      const lines = job.lines.concat([...job.body.rows].map(fields_of));
      const done = job.done + rows_at_once;
      if (done < job.rows.length) return set_job({ ...job, done, lines });
      // A column without a heading and without text holds only buttons or bars.
      const used = lines[0]?.map((_, column) => lines.some((line) => line[column] !== '')) ?? [];
      download_csv(
        label,
        lines.map((line) => line.filter((_, column) => used[column])),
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
      {problem && <Refused problem={problem} />}
      {job &&
        createPortal(
          <>
            {job.done === 0 && <tr>{cells(({ head }) => head)}</tr>}
            {job.rows.slice(job.done, job.done + rows_at_once).map((row, index) => (
              <tr key={job.done + index}>{cells(({ cell }) => cell(row))}</tr>
            ))}
          </>,
          job.body,
        )}
    </>
  );
}
