// The Drills screen: the available fault-injection drills, and the last result of each. A drill uses its own simulated account.
import { useState } from 'react';
import type { DrillOffered, Run, RunChoices } from '../api';
import { useFetched } from '../request';
import { is_operator, useMe } from '../me';
import { Disclosure } from '../parts/disclosure';
import { useFilter } from '../parts/filter';
import { Loading, ErrorNotice } from '../parts/shown';
import { When } from '../parts/when';
import { to, useRoute } from '../route';
import { Drill } from './drill';
import { drill_title } from './drill_title';
import { RunStatus, has_finished, useRuns, useStart } from './run_parts';

export function Drills(): JSX.Element {
  const {
    rest: [run_id],
  } = useRoute();
  return run_id ? <Drill key={run_id} id={run_id} /> : <DrillList />;
}

const groups: { title: string; of: RegExp }[] = [
  { title: 'Certificates and clocks', of: /certificate|clock|sleeps/ },
  { title: 'Disks', of: /disk|sync|bit-/ },
  { title: 'Network faults', of: /cut-off|apart|unheard|deaf|mesh|network|half-open|packets|partition/ },
  { title: 'Node and venue crashes or hangs', of: /killed|stopped|silent|hand-over/ },
  { title: 'Load, limits and failures', of: /./ },
];
const group_of = ({ name }: DrillOffered): string => groups.find(({ of }) => of.test(name))!.title;

/** The drills that the page leads with: one for each kind of failure, with the question that it answers. */
const featured: Record<string, string> = {
  'leader-killed': 'The node that trades crashes. Does trading continue, with no order lost or sent twice?',
  'leader-cut-off': 'The leader loses its network to the other nodes. Does it stop trading before another one starts?',
  'venue-killed': 'The exchange crashes with orders in flight. Is every fill booked exactly once?',
  'disk-wiped': 'A standby node loses its disk. Does it get the whole journal back from the others?',
  poison: 'One command crashes an actor again and again. Does the rest of the account keep running?',
};

function DrillList(): JSX.Element {
  const me = useMe();
  const { answer: choices, problem } = useFetched<RunChoices>('/runs/choices', 'once');
  const { runs = [] } = useRuns('drill');
  const start = useStart('drills');
  const [nodes, set_nodes] = useState(3);
  const all = choices?.drills ?? [];
  const active_runs = runs.filter((run) => !has_finished(run)).reverse();
  const start_drill = ({ name, nodes: nodes_min }: DrillOffered): void =>
    void start.run({ kind: 'drill', drill: name, nodes: Math.max(nodes_min, nodes) });
  const row = (drill: DrillOffered): JSX.Element => (
    <Row
      key={drill.name}
      of={drill}
      last={runs.find((run) => run.title === drill.name && has_finished(run))}
      start={is_operator(me) ? start_drill : undefined}
      busy={start.busy}
    />
  );
  const leading = Object.entries(featured).flatMap(([name, what]) =>
    all.filter((drill) => drill.name === name && drill.missing === '').map((drill) => ({ ...drill, what })),
  );
  return (
    <>
      <h1>Drills</h1>
      <p className="lead">
        A drill is a failure test that starts its own servers and simulated exchange, puts them under load and injects a fault.
        Each failure test checks that no command was lost, no order was sent twice and no risk limit was exceeded. Failure tests
        never affect your real accounts.
      </p>
      {problem && <ErrorNotice problem={problem} />}
      {start.problem && <ErrorNotice problem={start.problem} />}
      {!choices && !problem && <Loading />}
      {active_runs.length > 0 && (
        <section>
          <h2>In progress</h2>
          <ul className="drills">
            {active_runs.map((run) => (
              <li key={run.id}>
                <h3>
                  <a className="link" href={to('drills', run.id)}>
                    {drill_title(run.title)}
                  </a>
                </h3>
                <RunStatus of={run} />
              </li>
            ))}
          </ul>
        </section>
      )}
      {choices && (
        <div className="drills-head">
          <h2>Start with these</h2>
          {is_operator(me) && (
            <label>
              Cluster size
              <select value={nodes} onChange={({ target }) => set_nodes(Number(target.value))}>
                <option value={1}>Minimum for the drill</option>
                <option value={3}>3 nodes</option>
                <option value={5}>5 nodes</option>
              </select>
            </label>
          )}
        </div>
      )}
      <ul className="featured-drills">{leading.map(row)}</ul>
      {choices && (
        <Disclosure title={`All drills (${all.length})`}>
          <AllDrills all={all} row={row} />
        </Disclosure>
      )}
    </>
  );
}

function AllDrills({ all, row }: { all: DrillOffered[]; row: (drill: DrillOffered) => JSX.Element }): JSX.Element {
  const available = all.filter(({ missing }) => missing === '');
  const [found, filter] = useFilter(available, (drill) => `${drill.name} ${drill.what} ${group_of(drill)}`);
  return (
    <>
      <div className="drills-head">{filter}</div>
      {[...groups.slice(2), ...groups.slice(0, 2)].map(({ title }) => {
        const drills = found.filter((drill) => group_of(drill) === title);
        return drills.length === 0 ? null : (
          <section key={title}>
            <h2>{title}</h2>
            <ul className="drills">{drills.map(row)}</ul>
          </section>
        );
      })}
      {available.length < all.length && (
        <details className="run-rest">
          <summary>Unavailable on this machine ({all.length - available.length})</summary>
          <ul className="drills">
            {all
              .filter(({ missing }) => missing !== '')
              .map(({ name, what, missing }) => (
                <li key={name}>
                  <div>
                    <h3>{drill_title(name)}</h3>
                    <p className="muted">{what}</p>
                    <p className="faint">{missing}</p>
                  </div>
                </li>
              ))}
          </ul>
        </details>
      )}
    </>
  );
}

type RowProps = { of: DrillOffered; last: Run | undefined; start: ((drill: DrillOffered) => void) | undefined; busy: boolean };

const Row = ({ of: drill, last, start, busy }: RowProps): JSX.Element => (
  <li>
    <div>
      <h3>{drill_title(drill.name)}</h3>
      <p className="muted">{drill.what[0]?.toUpperCase() + drill.what.slice(1)}</p>
    </div>
    {last && (
      <a href={to('drills', last.id)} className="last">
        <RunStatus of={last} /> <When at={last.asked_at} date seconds={false} />
      </a>
    )}
    {start && (
      <button disabled={busy} onClick={() => start(drill)} aria-label={`Start ${drill_title(drill.name)}`}>
        Start
      </button>
    )}
  </li>
);
