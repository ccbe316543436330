// The journal: everything that happened, newest first. Each entry leads to what caused it and what followed: entry.tsx.
import { useFilter } from '../parts/filter';
import { Shown } from '../parts/shown';
import { in_short } from '../parts/state';
import { Table } from '../parts/table';
import { useChoice } from '../parts/tabs';
import { When } from '../parts/when';
import { here, to, useRoute, write } from '../route';
import { useWatch } from '../watch';
import { EntryPage } from './entry';
import { said_by } from './said_by';

export function Journal(): JSX.Element {
  const { rest } = useRoute();
  return rest[0] ? <EntryPage key={rest[0]} entry={rest[0]} /> : <All />;
}

const topics = {
  all: 'All',
  strategy: 'Signals',
  risk: 'Risk',
  order: 'Orders',
  pnl: 'Cash and P&L',
  md: 'Market data',
  system: 'System',
};

const page = 300;

function All(): JSX.Element {
  const { query } = useRoute();
  const [topic, tabs] = useChoice('of', topics);
  const before = query.get('before') ?? undefined;
  const entries = useWatch('entries', { limit: String(page), topic: topic === 'all' ? undefined : `${topic}.*`, before });
  const [rows, filter] = useFilter(
    entries.rows,
    (row) => `${row.offset} ${row.message} ${row.topic} ${row.producer} ${row.stream ?? ''} ${in_short(row.body)}`,
  );
  const oldest = entries.rows[entries.rows.length - 1]?.offset;
  return (
    <>
      <h1>Journal</h1>
      <p className="lead muted">The journal is the account’s permanent log of every command, decision and fill.</p>
      {tabs}
      <Shown
        watch={entries}
        empty={
          topic === 'all'
            ? 'No events have been recorded yet.'
            : 'None of the last 20,000 recorded events is in the selected category. To see older events, drag the time bar.'
        }
      >
        {() => (
          <>
            {filter}
            <Table
              label="Entries"
              rows={rows}
              id={(row) => `${row.offset}.${row.number}`}
              href={(row) => to('journal', row.offset)}
              columns={[
                { head: 'Entry', cell: (row) => <span className="figure">{row.offset}</span> },
                { head: 'Time', cell: (row) => <When at={row.at} date /> },
                { head: 'Message', cell: (row) => row.message },
                { head: 'Source', cell: (row) => <span className="muted">{said_by(row)}</span>, wide: true },
                { head: '', cell: (row) => <span className="muted">{in_short(row.body)}</span>, wide: true, grow: true },
              ]}
            />
            <div className="pages">
              {before !== undefined && (
                <a className="button" href={leading(undefined)}>
                  Newest
                </a>
              )}
              {entries.rows.length >= page && oldest !== undefined && (
                <a className="button" href={leading(oldest)}>
                  Older
                </a>
              )}
            </div>
          </>
        )}
      </Shown>
    </>
  );
}

function leading(before: string | undefined): string {
  const query = new URLSearchParams(here().query);
  if (before === undefined) query.delete('before');
  else query.set('before', before);
  return write({ ...here(), query });
}
