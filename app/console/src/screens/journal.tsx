// The Journal screen: all entries, newest first. Each links to a page with its causes and effects (entry.tsx).
import { fields_summary } from '../message_text';
import { no_match, useHistoryFilters } from '../parts/history_filters';
import { Paged, usePaged } from '../parts/paged';
import { Table } from '../parts/table';
import { useChoice } from '../parts/tabs';
import { When } from '../parts/when';
import { to, useRoute } from '../route';
import { EntryPage } from './entry';
import { author_of } from './said_by';

export function Journal(): JSX.Element {
  const { rest } = useRoute();
  return rest[0] ? <EntryPage key={rest[0]} entry={rest[0]} /> : <EntryList />;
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

function EntryList(): JSX.Element {
  const [topic, tabs] = useChoice('of', topics);
  const filters = useHistoryFilters([]);
  const entries = usePaged('entries', { topic: topic === 'all' ? undefined : `${topic}.*`, ...filters.params });
  return (
    <>
      <h1>Journal</h1>
      <p className="lead muted">The journal is the account’s permanent log of every command, decision and fill.</p>
      {tabs}
      {filters.form}
      <Paged of={entries} empty={filters.active || topic !== 'all' ? no_match : 'No events have been recorded yet.'}>
        {({ rows, all }) => (
          <Table
            label="Entries"
            rows={rows}
            all={all}
            id={(row) => `${row.offset}.${row.number}`}
            href={(row) => to('journal', row.offset)}
            columns={[
              { head: 'Entry', cell: (row) => <span className="figure">{row.offset}</span> },
              { head: 'Time', cell: (row) => <When at={row.at} date /> },
              { head: 'Message', cell: (row) => row.message },
              { head: 'Source', cell: (row) => <span className="muted">{author_of(row)}</span>, wide: true },
              {
                head: 'Details',
                cell: (row) => <span className="muted">{fields_summary(row.body)}</span>,
                wide: true,
                grow: true,
              },
            ]}
          />
        )}
      </Paged>
    </>
  );
}
