// The audit log: logins and changes to users and tokens from every node, and changes to the configuration.
import type { AuditEvent, AuditPage, AuditRow } from '../api';
import { useFetched } from '../request';
import { no_match, useHistoryFilters } from '../parts/history_filters';
import { all_pages, PageButtons, useCursor } from '../parts/paged';
import { Polled, Empty } from '../parts/shown';
import { Table, type Column } from '../parts/table';
import { useChoice } from '../parts/tabs';
import { When } from '../parts/when';
import { ConfigVersions } from './config_history';

const events: AuditEvent[] = [
  'login',
  'logout',
  'login_failed',
  'user_added',
  'user_removed',
  'role_changed',
  'password_changed',
  'token_created',
  'token_revoked',
  'account_assigned',
  'link_created',
  'second_factor_enabled',
  'second_factor_disabled',
  'recovery_code_used',
  'second_factor_required',
  'second_factor_optional',
  'change_requested',
  'change_rejected',
  'imported',
];

const columns: Column<AuditRow>[] = [
  { head: 'Time', cell: (row) => <When at={row.at} date /> },
  {
    head: 'Event',
    cell: ({ event, applied }) => (
      <span className={event === 'login_failed' || !applied ? 'loss' : ''}>
        {event}
        {!applied && ' (discarded)'}
      </span>
    ),
  },
  { head: 'User', cell: (row) => row.user },
  { head: 'By', cell: (row) => row.by, wide: true },
  { head: 'Address', cell: (row) => row.address, wide: true },
  { head: 'Node', cell: (row) => row.node, wide: true },
  { head: 'Details', cell: ({ text }) => <span title={text}>{text}</span>, wide: true, grow: true },
];

export function Audit(): JSX.Element {
  const [log, tabs] = useChoice('log', { users: 'Users', configuration: 'Configuration' });
  return (
    <>
      <header className="head">
        <h1>Audit log</h1>
        {tabs}
      </header>
      {log === 'users' ? <UserEvents /> : <ConfigVersions />}
    </>
  );
}

function UserEvents(): JSX.Element {
  const filters = useHistoryFilters([
    { name: 'user', label: 'User' },
    { name: 'event', label: 'Event', known: events },
  ]);
  const query = new URLSearchParams(Object.entries(filters.params).filter((pair): pair is [string, string] => !!pair[1]));
  const list = filters.active ? `/audit?${query}` : '/audit';
  const [cursor, pager] = useCursor(list);
  query.set('limit', '100');
  if (cursor) query.set('cursor', cursor);
  const page = useFetched<AuditPage>(`/audit?${query}`);
  return (
    <>
      <p className="lead muted">Logins and changes to users and API tokens, on all nodes.</p>
      {filters.form}
      <div>
        <Polled of={page}>
          {({ rows }) =>
            rows.length ? (
              <Table label="Audit log" rows={rows} all={() => all_pages<AuditRow>(list)} id={(row) => row.id} columns={columns} />
            ) : (
              <Empty>{filters.active ? no_match : 'Nothing has been recorded yet.'}</Empty>
            )
          }
        </Polled>
        <PageButtons of={pager(page.answer?.next)} />
      </div>
    </>
  );
}
