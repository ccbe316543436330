// A form that moves money, in two steps: the user fills it in, then confirms a summary. Nothing is sent before the confirmation.
import { useEffect, useRef, useState, type FormEvent, type ReactNode } from 'react';
import { post_to_account, useRequest, type RequestState } from '../request';
import { Preview, type Previewed, type PreviewRequest } from './booking_preview';
import { ErrorNotice } from './shown';

export function ConfirmedForm({
  summary,
  preview,
  confirm,
  send,
  request,
  children,
}: {
  summary: ReactNode; // exactly what will be sent, or empty while the fields are incomplete
  preview?: PreviewRequest; // it must succeed before the user can confirm
  confirm: string; // the label of the second step's button
  send: (preview?: Previewed) => void;
  request: Omit<RequestState<unknown, []>, 'run' | 'answer'>;
  children?: ReactNode; // without fields, the form starts at its summary
}): JSX.Element {
  const [reviewing, set_reviewing] = useState(!children);
  const preview_request = useRequest((key, { path, body }: PreviewRequest) => post_to_account<Previewed>(path, body, key));
  const blocked = request.busy || (preview !== undefined && !preview_request.answer);
  const question = useRef<HTMLParagraphElement>(null);
  // The focus goes to the summary and not to the button, so that pressing Enter twice confirms nothing.
  useEffect(() => question.current?.focus(), [reviewing]);
  const load_preview = (): void => preview && void preview_request.run(preview);
  useEffect(() => (children ? undefined : load_preview()), []);
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    if (!summary || request.busy) return;
    if (reviewing && !blocked) {
      request.accept_as_typed?.();
      send(preview_request.answer);
    }
    if (!reviewing) load_preview();
    set_reviewing(true);
  };
  const back = (): void => {
    request.forget();
    set_reviewing(false);
  };
  const send_as_another = (): void => {
    request.mark_as_another?.();
    send(preview_request.answer);
  };
  if (request.mark_as_another)
    return (
      <div className="fields">
        <p className="summary">{summary}</p>
        <p className="refused" role="alert">
          <strong>Is this another payment?</strong> A payment of about this amount is already in this investor’s books, so nothing
          was booked now. Continue only if the broker’s statement shows both.
          {request.problem?.rule === 'DEPOSIT_DUPLICATE' && ' Otherwise cancel any open announcement of it.'}
        </p>
        <div className="row">
          <button onClick={back}>Back</button>
          <button onClick={(event) => event.detail < 2 && send_as_another()}>It is another payment</button>
        </div>
      </div>
    );
  if (!reviewing)
    return (
      <form key="fields" className="fields" onSubmit={submit}>
        {children}
        <button className="main" disabled={!summary}>
          Review…
        </button>
      </form>
    );
  return (
    <form key="summary" className="fields" onSubmit={submit}>
      <p ref={question} className="summary" tabIndex={-1}>
        {summary}
      </p>
      {request.problem ? <ErrorNotice problem={request.problem} /> : preview && <Preview {...preview_request} />}
      <div className="row">
        {children && (
          <button type="button" onClick={back} disabled={request.busy || preview_request.busy}>
            Back
          </button>
        )}
        {preview_request.problem?.kind && (
          <button type="button" onClick={load_preview}>
            Try again
          </button>
        )}
        <button className="main" disabled={blocked} onClick={(event) => event.detail > 1 && event.preventDefault()}>
          {request.accept_as_typed ? 'It is correct' : confirm}
        </button>
      </div>
    </form>
  );
}
