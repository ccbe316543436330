// The dialog of a change to a user, and the changes that wait for a second operator.
import { useState, type FormEvent, type ReactNode } from 'react';
import type { UserChange, UserRequestRow, UserRequests } from '../api';
import { is_operator, useMe } from '../me';
import { Secret } from '../parts/credentials';
import { Dialog } from '../parts/dialog';
import { PendingNodes } from '../parts/pending_nodes';
import { LocalOnly, usePublicOrigin } from '../parts/public_address';
import { ErrorNotice } from '../parts/shown';
import { request, useFetched, useRequest } from '../request';
import { current_route } from '../route';
import { moment } from '../time';
import { is_account_bound } from './role';

export const user_path = (name: string): string => `/people/${encodeURIComponent(name)}`;

/** A role as the API takes it. Investors and providers belong to the account that is open. */
export const scope_of = (role: string, of: string): object =>
  is_account_bound(role) ? { role, of, account: current_route().account } : { role };

type ChangeProps = {
  title: string;
  action: string;
  send: () => Promise<UserChange>;
  close: (result?: UserChange) => void;
  children: ReactNode;
};

/** The dialog closes automatically if the response has nothing to show. */
export function ChangeDialog({ title, action, send, close, children }: ChangeProps): JSX.Element {
  const change = useRequest(() => send());
  const submit = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    const result = await change.run();
    if (result && !result.request && !result.link && !result.code && result.pending_nodes.length === 0) close(result);
  };
  return (
    <Dialog title={title} close={() => close(change.answer)}>
      {change.answer ? (
        <div className="fields" role="status">
          <ChangeDetails of={change.answer} />
          <button className="main" onClick={() => close(change.answer)}>
            Done
          </button>
        </div>
      ) : (
        <form className="fields" onSubmit={submit}>
          {children}
          {change.problem && <ErrorNotice problem={change.problem} />}
          <button className="main" disabled={change.busy}>
            {action}
          </button>
        </form>
      )}
    </Dialog>
  );
}

export function ChangeDetails({ of: result }: { of: UserChange }): JSX.Element {
  const origin = usePublicOrigin();
  const until = result.expires && moment(result.expires);
  return (
    <>
      {result.request && (
        <p>
          <strong>Another operator must approve this change</strong> by {until}.
        </p>
      )}
      {result.link && (
        <>
          <p>
            Send this link to the user over a private channel. It is not shown again.{' '}
            {result.request
              ? 'The user also needs a code from the approver. Do not show the link to another operator.'
              : `It works once, until ${until}.`}
          </p>
          <Secret label="Link" text={`${origin}/#link=${result.link}`} />
          <LocalOnly origin={origin} noun="link" />
        </>
      )}
      {result.code && (
        <>
          <p>
            <strong>Give this code to the user yourself, never to another operator.</strong> It is not shown again. Together with
            the requester’s link, it works until {until}.
          </p>
          <Secret label="Confirmation code" text={result.code} />
        </>
      )}
      <PendingNodes of={result} />
    </>
  );
}

type Decision = { row: UserRequestRow; action: 'Approve' | 'Reject' | 'Withdraw' };

function decide({ row, action }: Decision): Promise<UserChange> {
  const path = `/user-requests/${encodeURIComponent(row.id)}`;
  return action === 'Approve' ? request('POST', `${path}/approval`) : request('DELETE', path);
}

export function PendingUserChanges({ decided }: { decided?: () => void }): JSX.Element {
  const me = useMe();
  const requests = useFetched<UserRequests>('/user-requests', 2000);
  const [decision, set_decision] = useState<Decision>();
  const rows = requests.answer?.rows ?? [];
  const actions_of = (row: UserRequestRow): Decision['action'][] => (row.by === me.name ? ['Withdraw'] : ['Approve', 'Reject']);
  const close = (): void => {
    set_decision(undefined);
    requests.reload();
    decided?.();
  };
  return (
    <>
      {rows.length > 0 && (
        <section className="user-section">
          <h2>User changes to approve</h2>
          <ul className="plain">
            {rows.map((row) => (
              <li key={row.id}>
                <span>
                  {row.text} <span className="muted">Expires {moment(row.expires)}.</span>
                </span>
                <span className="row">
                  {is_operator(me) &&
                    actions_of(row).map((action) => (
                      <button key={action} onClick={() => set_decision({ row, action })}>
                        {action}…
                      </button>
                    ))}
                </span>
              </li>
            ))}
          </ul>
        </section>
      )}
      {decision && (
        <ChangeDialog
          title={`${decision.action} the request`}
          action={decision.action}
          send={() => decide(decision)}
          close={close}
        >
          <p>{decision.row.text}</p>
        </ChangeDialog>
      )}
    </>
  );
}
