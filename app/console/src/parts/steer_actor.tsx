// An operator's controls for a stopped actor: resume it, or skip the journal entry on which it fails.
import { useState, type FormEvent } from 'react';
import type { ActorState, CommandTold } from '../api';
import { command, useRequest, type RequestState } from '../request';
import { is_operator, useMe } from '../me';
import { useRoute } from '../route';
import { sentence } from '../rules';
import { Dialog } from './dialog';
import { EntryLink } from './entry_link';
import { NoticeBody } from './notice';
import { ErrorNotice } from './shown';

export function SteerActor({ actor }: { actor: ActorState }): JSX.Element | null {
  const me = useMe();
  const { at } = useRoute();
  const [open, set_open] = useState<'resume' | 'aside'>();
  const resume = useRequest((key) => command({ message: 'EntityResumed', entity: actor.entity }, key));
  const quarantine = useRequest((key, input: string, cause: string) =>
    command({ message: 'InputQuarantined', entity: actor.entity, input: Number(input), cause: `${me.name}: ${cause}` }, key),
  );
  const close = (): void => set_open(undefined);
  const last = actor.restarts[actor.restarts.length - 1];
  const failing_input = actor.waiting[0];
  return (
    <>
      <CommandResults by={[resume, quarantine]} />
      {actor.stopped && (
        <div className="refused">
          <strong>The component stopped</strong>
          {last && (
            <>
              {' '}
              after {last.attempt} failed attempts on <EntryLink entry={last.input} />: {sentence(last.cause)}
            </>
          )}{' '}
          {waiting_text(actor.waiting.length)}
          {is_operator(me) && !at && (
            <div className="row">
              <button onClick={() => set_open('resume')}>Resume component…</button>
              {failing_input && <button onClick={() => set_open('aside')}>Quarantine (skip) message {failing_input}…</button>}
            </div>
          )}
          {!is_operator(me) && ' Ask an operator to resume the stopped component.'}
        </div>
      )}
      {open === 'resume' && <Resume actor={actor} request={resume} close={close} />}
      {open === 'aside' && failing_input && (
        <QuarantineDialog actor={actor} input={failing_input} request={quarantine} close={close} />
      )}
    </>
  );
}

const waiting_text = (count: number): string =>
  count === 0
    ? 'No messages are waiting for the stopped component.'
    : `${count} ${count === 1 ? 'message is' : 'messages are'} waiting for the stopped component.`;

const CommandResults = ({ by }: { by: { answer: CommandTold | undefined }[] }): JSX.Element => (
  <div role="status">
    {by.map(({ answer }) => answer && <NoticeBody key={answer.key} of={answer.notice} />)}
  </div>
);

type DialogProps<Args extends unknown[]> = { actor: ActorState; request: RequestState<CommandTold, Args>; close: () => void };

function Resume({ actor, request, close }: DialogProps<[]>): JSX.Element {
  const submit = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    if (await request.run()) close();
  };
  return (
    <Dialog title={`Resume ${actor.entity}`} close={close}>
      <form className="fields" onSubmit={submit}>
        <p>
          A resumed component processes its waiting messages in order. Signals that waited for a stopped component can close
          positions, but cannot open new ones.
        </p>
        <p className="muted">If a component keeps failing on the same message, quarantine (skip) the message.</p>
        {request.problem && <ErrorNotice problem={request.problem} />}
        <button className="main" disabled={request.busy}>
          Resume component
        </button>
      </form>
    </Dialog>
  );
}

function QuarantineDialog({ actor, input, request, close }: DialogProps<[string, string]> & { input: string }): JSX.Element {
  const [cause, set_cause] = useState('');
  const submit = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    if (await request.run(input, cause)) close();
  };
  return (
    <Dialog title={`Quarantine (skip) message ${input}`} close={close}>
      <form className="fields" onSubmit={submit}>
        <p>
          The component {actor.entity} will skip message {input} permanently.{' '}
          <strong>Skipping a message halts trading for the whole account.</strong> No position is opened until the account is
          reconciled with the broker and an operator resumes trading.
        </p>
        <label>
          {' '}
          Reason
          <input value={cause} onChange={(event) => set_cause(event.target.value)} required />
        </label>
        <p className="muted">
          After you skip the failing message, resume the component so that it processes its remaining messages.
        </p>
        {request.problem && <ErrorNotice problem={request.problem} />}
        <button className="stop" disabled={request.busy || !cause.trim()}>
          Quarantine
        </button>
      </form>
    </Dialog>
  );
}
