// The page of one journal entry, with its causes and its effects.
import type { EntryStory, EventRow } from '../api';
import { fields_summary } from '../message_text';
import { actor_panel_url, ActorPanel } from '../parts/actor';
import { Breadcrumb } from '../parts/breadcrumb';
import { EntryLink } from '../parts/entry_link';
import { WhenLoaded } from '../parts/shown';
import { State } from '../parts/state';
import { When } from '../parts/when';
import { current_route, to, format_route } from '../route';
import { useWatch } from '../watch';
import { author_of } from './said_by';

export function EntryPage({ entry }: { entry: string }): JSX.Element {
  const story = useWatch('entries/{entry}', { entry });
  const last = useWatch('span', {}).row?.last.offset;
  const number = Number(entry);
  return (
    <>
      <header className="head">
        <h1>
          <Breadcrumb href={to('journal')} title="Journal" />
          {entry}
        </h1>
        {number > 1 && (
          <a className="button" href={to('journal', String(number - 1))}>
            Previous
          </a>
        )}
        {number < Number(last ?? 0) && (
          <a className="button" href={to('journal', String(number + 1))}>
            Next
          </a>
        )}
      </header>
      <WhenLoaded
        watch={story}
        empty="The journal (the account’s event log) has no entry with that number. Choose an entry on the Journal screen."
      >
        {({ row }) => row && <CausesAndEffects of={row} entry={entry} />}
      </WhenLoaded>
      <ActorPanel />
    </>
  );
}

function CausesAndEffects({
  of: { events, causes, followed, events_in_all, more_followed },
  entry,
}: {
  of: EntryStory;
  entry: string;
}): JSX.Element {
  const first = events[0];
  return (
    <div className="story">
      <section>
        <h2>Causes</h2>
        {causes.length > 0 ? (
          <Lines of={causes} />
        ) : (
          <p className="muted">
            The event came from outside the account
            {first?.producer && (
              <>
                {' '}
                from <strong>{first.producer}</strong>
              </>
            )}
            .
          </p>
        )}
      </section>
      <section>
        <h2>Events</h2>
        <p className="muted">
          <When at={first?.at} date />.{' '}
          <a className="link" href={format_route({ ...current_route(), at: entry })}>
            View the account as it was at that time
          </a>
        </p>
        {events.map((event) => (
          <Event key={event.number} of={event} />
        ))}
        {Number(events_in_all) > events.length && (
          <p className="muted">Events not shown: {Number(events_in_all) - events.length}.</p>
        )}
      </section>
      <section>
        <h2>Effects</h2>
        {followed.length > 0 ? <Lines of={followed} /> : <p className="muted">The event caused no further events.</p>}
        {more_followed && (
          <p className="muted">Only the first 100 resulting events are listed. To see all events, open the Journal screen.</p>
        )}
      </section>
    </div>
  );
}

const Lines = ({ of: rows }: { of: EventRow[] }): JSX.Element => (
  <ol>
    {rows.map((row) => (
      <li key={row.offset}>
        <EntryLink entry={row.offset} />
        <span>
          <strong>{row.message}</strong> <span className="muted">{fields_summary(row.body)}</span>
        </span>
        <span className="faint wide">{author_of(row)}</span>
      </li>
    ))}
  </ol>
);

function Event({ of: event }: { of: EventRow }): JSX.Element {
  const { message: _, schema_version: version, ...fields } = event.body as { [name: string]: unknown };
  return (
    <>
      <h3 title={`${event.topic}, version ${String(version)}`}>
        {event.message}{' '}
        <span className="muted">
          {event.stream ? (
            <>
              emitted by{' '}
              <a className="link" href={actor_panel_url(event.stream)}>
                {event.stream}
              </a>
            </>
          ) : (
            `from ${event.producer || 'an external source'}`
          )}
        </span>
      </h3>
      <State of={fields} />
    </>
  );
}
