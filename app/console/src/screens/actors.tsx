// The supervision tree of the account, or the actors of one investor with a timeline of their events.
import { useState } from 'react';
import { event_text } from '../event_text';
import { is_staff, useMe } from '../me';
import { ActorPanel, actor_panel_url } from '../parts/actor';
import { Breadcrumb } from '../parts/breadcrumb';
import { EntryLink } from '../parts/entry_link';
import { no_match, useAccrualSwitch, useHistoryFilters } from '../parts/history_filters';
import { InvestorName } from '../parts/investor_name';
import { Paged, usePaged } from '../parts/paged';
import { SupervisionTree } from '../parts/supervision_tree';
import { Table } from '../parts/table';
import { When } from '../parts/when';
import { to, useRoute } from '../route';

export function Actors(): JSX.Element {
  const me = useMe();
  const { rest } = useRoute();
  const investor = is_staff(me) ? rest[0] : me.of;
  return (
    <>
      {investor ? <InvestorActors key={investor} investor={investor} /> : <AllActors />}
      <ActorPanel />
    </>
  );
}

function AllActors(): JSX.Element {
  const [search, set_search] = useState('');
  return (
    <>
      <header className="head">
        <h1>Actors</h1>
        <span className="filter">
          <input
            type="search"
            placeholder="Filter…"
            aria-label="Filter actors"
            value={search}
            onChange={(event) => set_search(event.target.value)}
          />
        </span>
      </header>
      <p className="lead muted">
        An actor is a component that has one job. Its supervisor restarts it after a failure. The actors run on the account’s
        leader, and move to a standby node if the leader fails.
      </p>
      <SupervisionTree search={search} />
    </>
  );
}

function InvestorActors({ investor }: { investor: string }): JSX.Element {
  const me = useMe();
  return (
    <>
      <header className="head">
        {is_staff(me) ? (
          <h1>
            <Breadcrumb href={to('actors')} title="Actors" />
            <InvestorName of={investor} />
          </h1>
        ) : (
          <h1>My actors</h1>
        )}
      </header>
      <p className="lead muted">
        An actor is a component of the trading server that has one job. One actor holds the investor’s cash, and one runs each
        subscription. Select an actor to see its state and messages.
      </p>
      <SupervisionTree investor={investor} />
      <Timeline investor={investor} />
    </>
  );
}

function Timeline({ investor }: { investor: string }): JSX.Element {
  const filters = useHistoryFilters([]);
  const accruals = useAccrualSwitch();
  const events = usePaged('investors/{investor}/timeline', { investor, ...filters.params, ...accruals.params }, 50);
  return (
    <section className="timeline wrapping">
      <h2>Timeline</h2>
      {filters.form}
      {accruals.form}
      <Paged of={events} empty={filters.active ? no_match : 'No events yet.'}>
        {({ rows, all }) => (
          <Table
            label="Timeline"
            rows={rows}
            all={all}
            id={(row) => row.cursor}
            columns={[
              { head: 'Time', cell: (row) => <When at={row.at} date entry={row.offset} /> },
              {
                head: 'Actor',
                cell: ({ entity }) => (
                  <a className="link" href={actor_panel_url(entity)} title={entity}>
                    {entity.slice(entity.indexOf('/') + 1)}
                  </a>
                ),
              },
              { head: 'Event', cell: (row) => <EntryLink entry={row.offset}>{row.message}</EntryLink>, wide: true },
              { head: 'Details', cell: ({ message, body }) => event_text(message, body), grow: true },
            ]}
          />
        )}
      </Paged>
    </section>
  );
}
