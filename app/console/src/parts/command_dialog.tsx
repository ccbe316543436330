// A dialog that sends one command: fields, then a summary to confirm, then the server's description of the outcome.
import { useContext, useId, useState, type ReactNode } from 'react';
import type { Outcome } from '../notices';
import { command, useRequest, type Command, type RequestState } from '../request';
import type { Previewed, PreviewRequest } from './booking_preview';
import { ConfirmedForm } from './confirmed_form';
import { Dialog } from './dialog';
import { NoticeBody, ResultActions } from './notice';
import { ServerLines } from './server_text';

export function CommandDialog({
  title,
  summary,
  preview,
  confirm,
  done,
  afterwards,
  request,
  send,
  close,
  children,
}: {
  title: string;
  summary: ReactNode; // empty while the fields are incomplete
  preview?: PreviewRequest;
  confirm: string;
  done?: string; // shown above the server's own description of the outcome
  afterwards?: ReactNode; // shown below the server's description
  request: Omit<RequestState<Outcome, []>, 'run'>;
  send: (preview?: Previewed) => void;
  close: () => void;
  children?: ReactNode;
}): JSX.Element {
  const notice = request.answer?.notice;
  const Actions = useContext(ResultActions);
  const [next_dialog, open_next] = useState<JSX.Element>();
  if (next_dialog) return next_dialog;
  return (
    <Dialog title={title} close={close}>
      {notice ? (
        <div className="fields" role="status">
          <ServerLines of={[done ?? (notice.summary ? '' : 'Done')]} />
          <NoticeBody of={notice} />
          {afterwards}
          <Actions of={notice.actions} open={open_next} close={close} />
          <button className="main" onClick={close}>
            Close
          </button>
        </div>
      ) : (
        <ConfirmedForm summary={summary} preview={preview} confirm={confirm} send={send} request={request}>
          {children}
        </ConfirmedForm>
      )}
    </Dialog>
  );
}

type QuestionProps = { title: string; question: string; sends: Command; close: () => void };

/** A command without fields. */
export function ConfirmCommand({ title, question, sends, close }: QuestionProps): JSX.Element {
  const request = useRequest((key) => command(sends, key));
  const send = (): void => void request.run();
  return <CommandDialog title={title} summary={question} confirm="Confirm" request={request} send={send} close={close} />;
}

type FieldProps = { value: string; set: (value: string) => void; children: ReactNode };

export function TextField({
  value,
  set,
  children,
  known = [],
  hint,
}: FieldProps & { known?: string[]; hint?: string }): JSX.Element {
  const list = useId();
  return (
    <label>
      {children}
      <input list={list} value={value} placeholder={hint} onChange={(event) => set(event.target.value)} autoComplete="off" />
      <datalist id={list}>
        {[...new Set(known)].map((each) => (
          <option key={each} value={each} />
        ))}
      </datalist>
    </label>
  );
}

/** `choices` are pairs of a value and its label. */
export const ChoiceField = ({ value, set, children, choices }: FieldProps & { choices: [string, string][] }): JSX.Element => (
  <label>
    {children}
    <select value={value} onChange={(event) => set(event.target.value)}>
      {choices.map(([choice, label]) => (
        <option key={choice} value={choice}>
          {label}
        </option>
      ))}
    </select>
  </label>
);

export const CheckField = ({ on, set, children }: { on: boolean; set: (on: boolean) => void; children: ReactNode }) => (
  <label className="check">
    <input type="checkbox" checked={on} onChange={(event) => set(event.target.checked)} />
    {children}
  </label>
);
