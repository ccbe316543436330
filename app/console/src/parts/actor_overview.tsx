// The top of the actor inspector: the actor's main figures, what it waits for, and its last decision.
import { useContext } from 'react';
import { summary_of } from '../actor_summary';
import type { ActorDecision, ActorState } from '../api';
import { decision_text } from '../decision_text';
import { useWatch } from '../watch';
import { EntryLink } from './entry_link';
import { Figures, MoneyPlaces } from './figures';
import { When } from './when';

export type ActorName = { kind: string; key: string };

export function ActorOverview({ name: { kind, key }, actor }: { name: ActorName; actor: ActorState }): JSX.Element | null {
  const investor = kind === 'investor' ? key : (actor.state as { investor?: string } | null)?.investor;
  const statement = useWatch(!!investor && 'investors/{investor}/statement', { investor }).row;
  const summary = summary_of(kind, actor.state, { key, statement, places: useContext(MoneyPlaces) });
  if (!summary) return null;
  return (
    <section className="actor-summary" aria-label="Summary">
      <Figures of={summary.figures} />
      <dl className="actor-status">
        <dt>Waits for</dt>
        {(actor.stopped ? ['An operator to resume it'] : summary.waits_for).map((line) => (
          <dd key={line}>{line}</dd>
        ))}
        <dt>Last decision</dt>
        {actor.last_decision ? <Decision of={actor.last_decision} /> : <dd className="faint">–</dd>}
      </dl>
    </section>
  );
}

function Decision({ of }: { of: ActorDecision }): JSX.Element {
  const { decision, reason } = decision_text(of);
  return (
    <>
      <dd>
        {decision}
        <div className="muted">
          <When at={of.at} date />, <EntryLink entry={of.offset} />
        </div>
      </dd>
      {reason && <dt>Reason</dt>}
      {reason && <dd>{reason}</dd>}
    </>
  );
}
