// The messages of one actor, by journal entry. Selecting an entry shows how it changed the actor's state.
import { useState } from 'react';
import type { ActorState, HistoryRow } from '../api';
import { actor_event_text } from '../decision_text';
import { useFetched } from '../request';
import { format_route, useRoute } from '../route';
import { changes_between, type Change, type Json } from '../state_fields';
import { full_path } from '../watch_path';
import type { ActorName } from './actor_overview';
import { EntryLink } from './entry_link';
import { useAccrualSwitch } from './history_filters';
import { Paged, usePaged } from './paged';
import { ErrorNotice, Loading } from './shown';
import { State } from './state';
import { When } from './when';

export function ActorEvents({ name }: { name: ActorName }): JSX.Element {
  const accruals = useAccrualSwitch();
  const history = usePaged('actors/{kind}/{key}/history', { ...name, ...accruals.params }, 50);
  const [chosen, set_chosen] = useState<string>();
  return (
    <>
      {accruals.form}
      <Paged of={history} empty="No messages yet.">
        {({ rows }) => (
          <ol className="actor-events">
            {[...new Set(rows.map(({ offset }) => offset))].map((entry) => (
              <li key={entry}>
                <button aria-expanded={entry === chosen} onClick={() => set_chosen(entry === chosen ? undefined : entry)}>
                  <Messages rows={messages_in(rows, entry)} />
                </button>
                {entry === chosen && <EntryChanges name={name} entry={entry} />}
              </li>
            ))}
          </ol>
        )}
      </Paged>
    </>
  );
}

/** An entry can also hold messages for other actors. A supervisor's record is neither emitted nor delivered. */
function messages_in(rows: HistoryRow[], entry: string): HistoryRow[] {
  const all = rows.filter(({ offset }) => offset === entry);
  const own = all.filter(({ said, delivered }) => said || delivered);
  return own.length > 0 ? own : all;
}

const Messages = ({ rows }: { rows: HistoryRow[] }): JSX.Element => (
  <>
    <When at={rows[0]?.at} date />
    <span>
      {rows.map(({ number, said, delivered, message, body }) => (
        <span key={number} className={said ? 'emitted' : ''}>
          <strong>
            {said ? 'emitted' : delivered && 'received'} {message}
          </strong>{' '}
          {actor_event_text(message, body)}
        </span>
      ))}
    </span>
  </>
);

const first_changes = 12;

function EntryChanges({ name, entry }: { name: ActorName; entry: string }): JSX.Element {
  const route = useRoute();
  const path = (at: number): string => full_path(route.account, 'actors/{kind}/{key}', name, String(at)).replace('/v1', '');
  const before = useFetched<{ row: ActorState }>(path(Number(entry) - 1), 'once');
  const after = useFetched<{ row: ActorState }>(path(Number(entry)), 'once');
  const [shows_all, set_shows_all] = useState(false);
  const problem = [before.problem, after.problem].find((one) => one && one.status !== 404); // 404: it did not exist yet
  if (problem) return <ErrorNotice problem={problem} />;
  if ([before, after].some((state) => !state.answer && !state.problem)) return <Loading />;
  const changes = changes_between((before.answer?.row.state ?? {}) as Json, (after.answer?.row.state ?? {}) as Json);
  return (
    <section className="entry-changes" aria-label={`Changes by entry ${entry}`}>
      {changes.length === 0 && <p>This entry did not change the actor’s state.</p>}
      <dl className="state">
        {(shows_all ? changes : changes.slice(0, first_changes)).map((change, index) => (
          <ChangeRow key={index} of={change} />
        ))}
      </dl>
      {changes.length > first_changes && (
        <button className="small" onClick={() => set_shows_all(!shows_all)}>
          {shows_all ? 'Show fewer' : `Show all ${changes.length} changes`}
        </button>
      )}
      <p className="links">
        <a href={format_route({ ...route, at: entry })}>View the account at this moment</a>
        <EntryLink entry={entry} />
      </p>
    </section>
  );
}

function ChangeRow({ of: { path, before, after } }: { of: Change }): JSX.Element {
  const is_replaced = before !== null && after !== null;
  return (
    <div className={typeof (after ?? before) === 'object' ? 'deep' : ''}>
      <dt>
        {path.join(' › ')}
        {!is_replaced && (after === null ? ' (removed)' : ' (added)')}
      </dt>
      <dd>
        {before !== null && (
          <del>
            <State of={before} folded />
          </del>
        )}
        {is_replaced && (
          <span role="img" aria-label="became">
            {' → '}
          </span>
        )}
        {after !== null && (
          <ins>
            <State of={after} folded />
          </ins>
        )}
      </dd>
    </div>
  );
}
