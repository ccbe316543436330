// The actor inspector, a side panel: one actor's summary, state, restarts and events, live or at the time bar's position.
// The URL parameter ?actor=KIND/KEY opens it on any screen.
import { useEffect, useRef } from 'react';
import { actor_description } from '../actor_summary';
import type { RestartRow } from '../api';
import { navigate, current_route, useRoute, format_route } from '../route';
import { capitalized } from '../rules';
import { useWatch } from '../watch';
import './actor.css';
import { ActorEvents } from './actor_events';
import { ActorOverview } from './actor_overview';
import { CrashActor } from './crash_actor';
import { Disclosure } from './disclosure';
import { EntryLink } from './entry_link';
import { WhenLoaded } from './shown';
import { SteerActor } from './steer_actor';
import { State } from './state';
import { When } from './when';

/** Returns the URL that opens an actor's panel on the current screen. */
export function actor_panel_url(entity: string): string {
  const route = current_route();
  const query = new URLSearchParams(route.query);
  query.set('actor', entity);
  return format_route({ ...route, query });
}

export function close_actor(): void {
  document.querySelector<HTMLElement>('main tr[aria-selected="true"]')?.focus(); // the row that opened the panel
  const query = new URLSearchParams(current_route().query);
  query.delete('actor');
  navigate({ query });
}

const state_labels: Record<string, string> = { running: 'running', passive: 'idle', 'at rest': '' };
/** The label of an actor's state. For a past moment, the server only knows whether the actor had stopped. */
export const state_label = (state: string): string => state_labels[state] ?? state;

export function ActorPanel(): JSX.Element | null {
  const { query } = useRoute();
  const entity = query.get('actor');
  return entity ? <Panel key={entity} entity={entity} /> : null;
}

function Panel({ entity }: { entity: string }): JSX.Element {
  const { at } = useRoute();
  const [kind = '', ...key] = entity.split('/');
  const params = { kind, key: key.join('/') };
  const view = useWatch('actors/{kind}/{key}', params);
  const panel = useRef<HTMLElement>(null);
  useEffect(() => panel.current?.focus(), []);
  return (
    <aside ref={panel} className="panel" tabIndex={-1} aria-label={entity}>
      <header>
        <h2>{key.join('/')}</h2>
        <button className="quiet" onClick={close_actor} aria-label="Close">
          ✕
        </button>
      </header>
      <p className="muted">
        {capitalized(kind.replace(/_/g, ' '))}: {actor_description(entity)}
      </p>
      <WhenLoaded watch={view} empty="The component did not exist yet at the selected time. Select a later time in the time bar.">
        {({ row }) =>
          row && (
            <>
              <SteerActor actor={row} />
              <ActorOverview name={params} actor={row} />
              {!row.stopped && <CrashActor name={params} />}
              <Disclosure title={at ? 'Full state at the selected time' : 'Full state'}>
                <State of={row.state} folded />
              </Disclosure>
              {row.restarts.length > 0 && (
                <Disclosure title={`Recent restarts (${row.restarts.length})`}>
                  <Restarts rows={row.restarts} />
                </Disclosure>
              )}
            </>
          )
        }
      </WhenLoaded>
      <h3>Messages (select one to see what it changed)</h3>
      <ActorEvents name={params} />
    </aside>
  );
}

const Restarts = ({ rows }: { rows: RestartRow[] }): JSX.Element => (
  <ul className="plain">
    {[...rows].reverse().map((restart) => (
      <li key={`${restart.offset}/${restart.attempt}`}>
        <span>
          {capitalized(restart.cause)}, <EntryLink entry={restart.input} />
          {restart.stopped && <span className="loss"> (the component stopped)</span>}
        </span>
        <span className="muted">
          <When at={restart.at} date />
        </span>
      </li>
    ))}
  </ul>
);
