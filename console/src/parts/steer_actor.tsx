// What an operator can do for an actor that stopped: let it go on, or set the entry that it fails on aside.
import { useState, type FormEvent } from 'react';
import type { ActorState, CommandTold } from '../api';
import { command, useAsk, type Doing } from '../ask';
import { operates, useMe } from '../me';
import { useRoute } from '../route';
import { sentence } from '../rules';
import { Dialog } from './dialog';
import { EntryLink } from './entry_link';
import { Refused } from './shown';

export function SteerActor({ actor }: { actor: ActorState }): JSX.Element | null {
  const me = useMe();
  const { at } = useRoute();
  const [open, set_open] = useState<'resume' | 'aside'>();
  const resume = useAsk((key) => command({ message: 'EntityResumed', entity: actor.entity }, key));
  const aside = useAsk((key, input: string, cause: string) =>
    command({ message: 'InputQuarantined', entity: actor.entity, input: Number(input), cause: `${me.name}: ${cause}` }, key),
  );
  const close = (): void => set_open(undefined);
  const last = actor.restarts[actor.restarts.length - 1];
  const poison = actor.waiting[0];
  return (
    <>
      <Said by={[resume, aside]} />
      {actor.stopped && (
        <div className="refused">
          <strong>This actor stopped</strong>
          {last && (
            <>
              {' '}
              after {last.attempt} failed attempts on <EntryLink entry={last.input} />: {sentence(last.cause)}
            </>
          )}{' '}
          {waits(actor.waiting.length)}
          {operates(me) && !at && (
            <div className="row">
              <button onClick={() => set_open('resume')}>Resume actor…</button>
              {poison && <button onClick={() => set_open('aside')}>Quarantine entry {poison}…</button>}
            </div>
          )}
          {!operates(me) && ' Ask an operator to resume this stopped component.'}
        </div>
      )}
      {open === 'resume' && <Resume actor={actor} doing={resume} close={close} />}
      {open === 'aside' && poison && <Aside actor={actor} input={poison} doing={aside} close={close} />}
    </>
  );
}

const waits = (count: number): string =>
  count === 0 ? 'Its queue is empty.' : `${count} journal ${count === 1 ? 'entry is' : 'entries are'} queued for it.`;

const Said = ({ by }: { by: { answer: CommandTold | undefined }[] }): JSX.Element => (
  <div role="status">
    {by
      .flatMap(({ answer }) => (answer ? [...answer.said, ...answer.remarks] : []))
      .map((said) => (
        <p key={said}>{sentence(said)}</p>
      ))}
  </div>
);

type Acts<Args extends unknown[]> = { actor: ActorState; doing: Doing<CommandTold, Args>; close: () => void };

function Resume({ actor, doing, close }: Acts<[]>): JSX.Element {
  const submit = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    if (await doing.run()) close();
  };
  return (
    <Dialog title={`Resume ${actor.entity}`} close={close}>
      <form className="fields" onSubmit={submit}>
        <p>
          After resuming, the actor processes its queued messages in order. The actor closes positions as requested, but does not
          open positions for stale signals.
        </p>
        <p className="muted">If the actor fails on the same journal entry again, quarantine that journal entry.</p>
        {doing.problem && <Refused problem={doing.problem} />}
        <button className="main" disabled={doing.busy}>
          Resume actor
        </button>
      </form>
    </Dialog>
  );
}

function Aside({ actor, input, doing, close }: Acts<[string, string]> & { input: string }): JSX.Element {
  const [cause, set_cause] = useState('');
  const submit = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    if (await doing.run(input, cause)) close();
  };
  return (
    <Dialog title={`Quarantine journal entry ${input}`} close={close}>
      <form className="fields" onSubmit={submit}>
        <p>
          {actor.entity} will skip this journal entry permanently. <strong>This halts trading for the whole account</strong>: no
          position is opened until the account is reconciled with the broker and an operator resumes trading.
        </p>
        <label>
          {' '}
          Reason
          <input value={cause} onChange={(event) => set_cause(event.target.value)} required />
        </label>
        <p className="muted">After the quarantine, resume the actor so that it processes the rest of its queue.</p>
        {doing.problem && <Refused problem={doing.problem} />}
        <button className="stop" disabled={doing.busy || !cause.trim()}>
          Quarantine
        </button>
      </form>
    </Dialog>
  );
}
