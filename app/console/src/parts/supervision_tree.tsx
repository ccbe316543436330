// The supervision tree: cluster, node, account, supervisor, actor. Selecting an actor opens it beside the screen.
import { useMemo, useState } from 'react';
import { actor_description } from '../actor_summary';
import type { SupervisionRow } from '../api';
import { useRoute } from '../route';
import { tree_lines, is_unhealthy, type TreeLine } from '../tree';
import { useConnection, useWatch } from '../watch';
import { actor_panel_url, state_label } from './actor';
import { EntryLink } from './entry_link';
import { Empty, WhenLoaded } from './shown';
import { Table, type Column } from './table';
import './supervision_tree.css';

const searchable = ({ name, entity, state, restarts }: SupervisionRow): string =>
  `${name} ${entity} ${state} ${state_label(state)} ${restarts === '0' ? '' : 'restarted'}`.toLowerCase();

/** `investor` limits the tree to that investor's actors. `search` keeps the rows that contain all of its words. */
export function SupervisionTree({ investor, search = '' }: { investor?: string; search?: string }): JSX.Element {
  const { at } = useRoute();
  const tree = useWatch('tree', { investor }, 'now');
  const is_current = useConnection().phase === 'open' && tree.state !== 'disconnected';
  return (
    <WhenLoaded watch={tree} empty="No actors have started yet.">
      {({ rows }) => (
        <>
          {at && <p className="muted">The tree shows the present. Select an actor to see its state at the selected time.</p>}
          <TreeTable rows={rows} search={search} is_current={is_current} empty="No actor matches." />
        </>
      )}
    </WhenLoaded>
  );
}

type TreeProps = {
  rows: SupervisionRow[];
  empty: string;
  search?: string;
  is_current?: boolean; // false: the states are out of date
  recorded?: boolean; // the tree of a drill's cluster, whose actors and journal the console cannot open
};

export function TreeTable({ rows, empty, search = '', is_current = true, recorded = false }: TreeProps): JSX.Element {
  const open = useRoute().query.get('actor');
  const [toggled, set_toggled] = useState<ReadonlyMap<string, boolean>>(new Map());
  const matches = useMemo(() => {
    const words = search.toLowerCase().split(/\s+/).filter(Boolean);
    return words.length ? (row: SupervisionRow) => words.every((word) => searchable(row).includes(word)) : undefined;
  }, [search]);
  const lines = useMemo(() => tree_lines(rows, toggled, matches, recorded), [rows, toggled, matches, recorded]);
  const everything = async (): Promise<TreeLine[]> => tree_lines(rows, new Map(rows.map(({ id }) => [id, true])), matches);
  const toggle = ({ row, expanded }: TreeLine): void => set_toggled(new Map(toggled).set(row.id, !expanded));
  const columns: Column<TreeLine>[] = [
    { head: 'Name', cell: (line) => <Branch line={line} toggle={() => toggle(line)} /> },
    { head: 'State', cell: ({ row }) => (is_current ? <RowState of={row} /> : <span className="muted">unknown</span>) },
    ...figures,
    ...(recorded ? [] : details),
    ...(recorded || open !== null ? [] : [purpose]),
  ];
  if (lines.length === 0) return <Empty>{empty}</Empty>;
  return (
    <div className="tree">
      <Table
        label="Supervision tree"
        rows={lines}
        all={everything}
        id={({ row }) => row.id}
        href={recorded ? undefined : ({ row }) => (row.entity ? actor_panel_url(row.entity) : undefined)}
        chosen={({ row }) => row.entity === open}
        columns={columns}
      />
    </div>
  );
}

function Branch({ line: { row, guides, children, expanded }, toggle }: { line: TreeLine; toggle: () => void }): JSX.Element {
  const name = row.level === 'supervisor' ? row.name.replace(/_/g, ' ') : row.name;
  return (
    <span className={`branch ${row.level}`}>
      {guides.map((continues, level) => (
        <i key={level} className={`${continues ? 'continues' : ''} ${level === guides.length - 1 ? 'own' : ''}`} />
      ))}
      {children > 0 && <button aria-label={`${row.level} ${name}`} aria-expanded={expanded} onClick={toggle} />}
      <span>
        {row.level !== 'actor' && <span className="level">{row.level} </span>}
        {name}
      </span>
      {children > 0 && !expanded && <span className="faint figure">({children})</span>}
    </span>
  );
}

const RowState = ({ of: row }: { of: SupervisionRow }): JSX.Element => (
  <span className={is_unhealthy(row) ? 'loss' : row.state === 'leader' ? 'leader' : 'muted'}>
    {state_label(row.state)}
    {row.state === 'standby' && Number(row.lag) > 0 && `, ${row.lag} behind`}
  </span>
);

const count = (row: SupervisionRow, of: string): JSX.Element | null =>
  ['actor', 'supervisor', 'process', 'worker'].includes(row.level) ? (
    <span className={of === '0' ? 'faint' : ''}>{of}</span>
  ) : null;

const figures: Column<TreeLine>[] = [
  { head: 'Mailbox', title: 'Messages that wait to be processed', cell: ({ row }) => count(row, row.mailbox), figure: true },
  { head: 'Restarts', cell: ({ row }) => count(row, row.restarts), figure: true },
];

const details: Column<TreeLine>[] = [
  {
    head: 'Emitted',
    title: 'Messages that the actor has emitted, without those that it received',
    cell: ({ row }) => row.level === 'actor' && count(row, row.version),
    figure: true,
    wide: true,
  },
  {
    head: 'Last input',
    cell: ({ row }) => row.level === 'actor' && row.last_input !== '0' && <EntryLink entry={row.last_input} />,
    wide: true,
  },
];

const purpose: Column<TreeLine> = {
  head: 'Purpose',
  cell: ({ row }) => row.entity && <span className="muted">{actor_description(row.entity)}</span>,
  wide: true,
  grow: true,
};
