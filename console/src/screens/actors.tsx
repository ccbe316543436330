// The supervision tree as a list that can be searched: whoever needs help first, then each kind with its actors.
import { useMemo } from 'react';
import type { ActorRow, EntityKind } from '../api';
import { ActorPanel, beside, duty_of, life_of, troubled } from '../parts/actor';
import { EntryLink } from '../parts/entry_link';
import { useFilter } from '../parts/filter';
import { Shown } from '../parts/shown';
import { Table, type Column } from '../parts/table';
import { useRoute } from '../route';
import { useWatch } from '../watch';

/** Those that there is one of in an account, and then the many. */
const single: Partial<Record<EntityKind, string>> = {
  risk_authority: 'Risk authority',
  broker_session: 'Broker session',
  reconciliation: 'Reconciliation',
  treasury: 'Treasury',
  transfers: 'Transfers',
};
const many: Partial<Record<EntityKind, string>> = {
  netting_book: 'Netting books',
  signal: 'Signals',
  investor: 'Investors',
  subscription: 'Subscriptions',
};
const order = Object.keys({ ...single, ...many });
const place_of = (kind: string): number => (order.includes(kind) ? order.indexOf(kind) : order.length);

type Line = { id: string; name: string; duty?: string; count?: number; actor?: ActorRow };

function tree(actors: ActorRow[]): Line[] {
  const lines: Line[] = [];
  const add = (name: string, duty: string, some: ActorRow[]): void => {
    lines.push({ id: name, name, duty, count: some.length });
    for (const actor of some) {
      const title = single[actor.kind];
      lines.push({ id: `${name}/${actor.entity}`, name: title ?? actor.key, duty: title && duty_of(actor.entity), actor });
    }
  };
  const by_kind = new Map<string, ActorRow[]>();
  for (const actor of [...actors].sort((a, b) => place_of(a.kind) - place_of(b.kind))) {
    const kind = actor.kind in single ? '' : actor.kind;
    const some = by_kind.get(kind);
    if (some) some.push(actor);
    else by_kind.set(kind, [actor]);
  }
  const in_need = actors.filter(troubled);
  if (in_need.length) add('Need attention', 'restarting, or stopped after repeated failures', in_need);
  for (const [kind, some] of by_kind)
    if (kind) add(many[kind as EntityKind] ?? kind.replace(/_/g, ' '), duty_of(kind), some);
    else add('Account-wide', '', some);
  return lines;
}

export function Actors(): JSX.Element {
  const { query } = useRoute();
  const actors = useWatch('actors');
  const [found, filter] = useFilter(
    actors.rows,
    (row) => `${row.entity} ${row.state} ${life_of(row.state)} ${duty_of(row.entity)} ${row.restarts !== '0' ? 'restarted' : ''}`,
  );
  const lines = useMemo(() => tree(found), [found]);
  const open = query.get('actor');
  return (
    <>
      <header className="head">
        <h1>Actors</h1>
        {filter}
      </header>
      <p className="lead muted">
        An actor is a component of the trading server that has one job and restarts by itself after a failure.
      </p>
      <Shown watch={actors} empty="No server components have started yet.">
        {() => (
          <Table
            label="Actors"
            rows={lines}
            id={(line) => line.id}
            href={({ actor }) => actor && beside(actor.entity)}
            chosen={({ actor }) => open !== null && actor?.entity === open}
            columns={open === null ? [...columns, duties] : columns}
          />
        )}
      </Shown>
      <ActorPanel />
    </>
  );
}

const columns: Column<Line>[] = [
  {
    head: 'Actor',
    cell: ({ name, count: of, actor }) =>
      actor ? (
        <span className="below">{name}</span>
      ) : (
        <strong>
          {name} <span className="faint figure">{of}</span>
        </strong>
      ),
  },
  {
    head: 'State',
    cell: ({ actor }) => actor && <span className={troubled(actor) ? 'loss' : 'muted'}>{life_of(actor.state)}</span>,
  },
  {
    head: 'Queued',
    cell: ({ actor }) => actor && count(actor.mailbox),
    figure: true,
    title: 'Messages that the component has not processed yet',
  },
  { head: 'Restarts', cell: ({ actor }) => actor && count(actor.restarts), figure: true, wide: true },
  {
    head: 'Events',
    cell: ({ actor }) => actor && count(actor.version),
    figure: true,
    wide: true,
    title: 'Events that the component has recorded',
  },
  {
    head: 'Last input',
    cell: ({ actor }) => actor && actor.last_input !== '0' && <EntryLink entry={actor.last_input} />,
    wide: true,
    title: 'The last message that the component processed',
  },
];
const duties: Column<Line> = { head: '', cell: ({ duty }) => <span className="muted">{duty}</span>, wide: true, grow: true };

const count = (of: string): JSX.Element => <span className={of === '0' ? 'faint' : ''}>{of}</span>;
