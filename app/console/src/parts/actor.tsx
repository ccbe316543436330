// The side panel for one actor: its state (live, or at the time bar's position), its inputs and events, and its restarts.
// The URL parameter ?actor=KIND/KEY opens it on any screen.
import { useEffect, useRef } from 'react';
import { event_text } from '../event_text';
import { navigate, current_route, useRoute, format_route } from '../route';
import { useWatch } from '../watch';
import { EntryLink } from './entry_link';
import { Paged, usePaged } from './paged';
import { WhenLoaded } from './shown';
import { SteerActor } from './steer_actor';
import { State } from './state';
import { When } from './when';

/** A description of each kind of actor, for display. */
const actor_descriptions: Record<string, string> = {
  signal: 'forwards trading signals to the investors who follow them',
  subscription: 'turns each trading signal into a position size for one investor',
  investor: 'holds one investor’s unallocated cash',
  netting_book: 'combines the investors’ trades into one net order and divides the fills among them',
  risk_authority: 'checks each order against the risk limits before it is sent',
  broker_session: 'sends orders to the broker and tracks their status',
  reconciliation: 'compares the account’s positions and cash with the broker’s records',
  treasury: 'allocates income, costs and fees, and checks that no withdrawal takes another investor’s money',
  transfers: 'tracks deposits, withdrawals and approvals',
};
export const actor_description = (entity: string): string =>
  actor_descriptions[entity.split('/')[0] ?? ''] ?? 'a component of the trading server';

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
  const history = usePaged('actors/{kind}/{key}/history', params, 50);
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
        {kind.replace(/_/g, ' ')}: {actor_description(entity)}
      </p>
      <WhenLoaded watch={view} empty="The component did not exist yet at the selected time. Select a later time in the time bar.">
        {({ row }) =>
          row && (
            <>
              <SteerActor actor={row} />
              <h3>{at ? 'State at the selected time' : 'Current state'}</h3>
              <State of={row.state} />
              <h3>Restarts</h3>
              {row.restarts.length === 0 && <p className="muted">No restarts.</p>}
              <ul className="plain">
                {row.restarts.map((restart) => (
                  <li key={`${restart.offset}/${restart.attempt}`}>
                    <span>
                      {restart.cause}, <EntryLink entry={restart.input} />
                      {restart.stopped && <span className="loss"> (the component stopped)</span>}
                    </span>
                    <span className="muted">
                      <When at={restart.at} date />
                    </span>
                  </li>
                ))}
              </ul>
            </>
          )
        }
      </WhenLoaded>
      <h3>Message history</h3>
      <Paged of={history} empty="No messages yet.">
        {({ rows }) => (
          <ol className="said">
            {rows.map((entry) => (
              <li key={`${entry.offset}/${entry.number}`} className={entry.said ? 'said-it' : ''}>
                <When at={entry.at} date entry={entry.offset} />
                <span>
                  <strong>
                    {entry.said ? 'emitted' : 'received'} <EntryLink entry={entry.offset}>{entry.message}</EntryLink>
                  </strong>{' '}
                  {event_text(entry.message, entry.body)}
                </span>
              </li>
            ))}
          </ol>
        )}
      </Paged>
    </aside>
  );
}
