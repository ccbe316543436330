// An operator's changes to a user's access, and the account's login policy.
import { useState } from 'react';
import type { AccountsHere, LoginPolicy, PersonRow, TokenRow, UserChange } from '../api';
import { is_operator, useMe } from '../me';
import { CheckField } from '../parts/command_dialog';
import { request, useFetched } from '../request';
import { navigate, useRoute } from '../route';
import { is_account_bound, role_descriptions, Role, role_text } from './role';
import { ChangeDialog, scope_of, user_path } from './user_changes';

type DialogProps = { user: PersonRow; close: () => void };

export function UserActions({ user, reload }: { user: PersonRow | undefined; reload: () => void }): JSX.Element {
  // The dialog keeps its user, because it may outlast a removal.
  const [open, set_open] = useState<{ View: (props: DialogProps) => JSX.Element; user: PersonRow }>();
  const close = (): void => {
    set_open(undefined);
    reload();
  };
  return (
    <>
      {user && (
        <div className="row">
          <button onClick={() => set_open({ View: Reset, user })}>{user.password ? 'Reset password…' : 'New link…'}</button>
          <button onClick={() => set_open({ View: ChangeRole, user })}>Change role…</button>
          <button onClick={() => set_open({ View: Remove, user })}>Remove user…</button>
        </div>
      )}
      {open && <open.View user={open.user} close={close} />}
    </>
  );
}

function Reset({ user, close }: DialogProps): JSX.Element {
  const [second_factor, set_second_factor] = useState(false);
  const [revoke_tokens, set_revoke_tokens] = useState(false);
  const send = () => request<UserChange>('POST', `${user_path(user.name)}/reset`, { second_factor, revoke_tokens });
  return (
    <ChangeDialog title={`Password link for ${user.name}`} action="Create link" send={send} close={close}>
      <p>The user chooses a new password through the link. It replaces any earlier link.</p>
      {user.second_factor && (
        <CheckField on={second_factor} set={set_second_factor}>
          Also remove the second factor
        </CheckField>
      )}
      <CheckField on={revoke_tokens} set={set_revoke_tokens}>
        Also revoke the user’s API tokens
      </CheckField>
      <p className="muted">
        Revoke them if an intruder may know the password. The user’s programs and webhooks then need new tokens, created after the
        link is used.
      </p>
    </ChangeDialog>
  );
}

function ChangeRole({ user, close }: DialogProps): JSX.Element {
  const [role, set_role] = useState(user.role);
  const [of, set_of] = useState(''); // not prefilled, because the same name may belong to someone else in this account
  const send = () => request<UserChange>('POST', `${user_path(user.name)}/role`, scope_of(role, of));
  return (
    <ChangeDialog title={`Change the role of ${user.name}`} action="Change role" send={send} close={close}>
      <Role role={role} set_role={set_role} of={of} set_of={set_of} choices={Object.keys(role_descriptions)} />
      <p>The user is logged out, and their API tokens are revoked.</p>
    </ChangeDialog>
  );
}

function Remove({ user: { name }, close }: DialogProps): JSX.Element {
  const send = () => request<UserChange>('DELETE', user_path(name));
  const leave = (result?: UserChange): void => {
    close();
    if (result) navigate({ screen: 'people', rest: [] });
  };
  return (
    <ChangeDialog title={`Remove user ${name}`} action={`Remove ${name}`} send={send} close={leave}>
      <p>Removing a user logs them out and revokes their API tokens. It does not affect funds or positions.</p>
    </ChangeDialog>
  );
}

type Login = { user: PersonRow; token?: TokenRow };

const login_text = ({ user, token }: Login): string =>
  token
    ? `Token “${token.what}” of ${user.name}, ${role_text(token.role, token.of)}`
    : `${user.name}, ${role_text(user.role, user.of)}`;

function logins_without_account(user: PersonRow): Login[] {
  if (is_account_bound(user.role)) return user.account ? [] : [{ user }];
  return user.tokens.filter(({ role, account }) => is_account_bound(role) && !account).map((token) => ({ user, token }));
}

export function UnassignedLogins({ users, reload }: { users: PersonRow[]; reload: () => void }): JSX.Element {
  const [open, set_open] = useState<Login>();
  const logins = users.flatMap(logins_without_account);
  const close = (): void => {
    set_open(undefined);
    reload();
  };
  return (
    <>
      {logins.length > 0 && (
        <section className="user-section">
          <h2>Logins without an account</h2>
          <p className="muted">They have no access, because their investor or source exists in several accounts or in none.</p>
          <ul className="plain">
            {logins.map((login) => (
              <li key={`${login.user.name} ${login.token?.id}`}>
                {login_text(login)}
                <button onClick={() => set_open(login)}>Choose account…</button>
              </li>
            ))}
          </ul>
        </section>
      )}
      {open && <ChooseAccount login={open} close={close} />}
    </>
  );
}

function ChooseAccount({ login, close }: { login: Login; close: () => void }): JSX.Element {
  const accounts = useFetched<AccountsHere>('/accounts').answer?.rows ?? [];
  const [account, set_account] = useState('');
  const send = () => request<UserChange>('POST', `${user_path(login.user.name)}/account`, { account, token: login.token?.id });
  return (
    <ChangeDialog title="Choose the account" action="Assign" send={send} close={close}>
      <p>{login_text(login)}</p>
      <label>
        Account
        <select value={account} onChange={(event) => set_account(event.target.value)} required>
          <option value="">Choose…</option>
          {accounts.map((row) => (
            <option key={row.account}>{row.account}</option>
          ))}
        </select>
      </label>
    </ChangeDialog>
  );
}

export function SecondFactorPolicy(): JSX.Element | null {
  const me = useMe();
  const { account } = useRoute();
  const path = `/accounts/${encodeURIComponent(account)}/login-policy`;
  const policy = useFetched<LoginPolicy>(path);
  const [next, set_next] = useState<LoginPolicy>();
  if (!policy.answer) return null;
  const required = policy.answer.second_factor_required;
  const close = (): void => {
    set_next(undefined);
    policy.reload();
  };
  return (
    <section className="user-section">
      <h2>Second factor</h2>
      <p className="muted">
        A code from an authenticator app is {required ? 'required' : 'optional'} for account {account}.
      </p>
      {is_operator(me) && (
        <div className="row">
          <button onClick={() => set_next({ second_factor_required: !required })}>
            {required ? 'Make optional…' : 'Require…'}
          </button>
        </div>
      )}
      {next && (
        <ChangeDialog
          title={`Second factor for account ${account}`}
          action={next.second_factor_required ? 'Require' : 'Make optional'}
          send={() => request('POST', path, next)}
          close={close}
        >
          <p>
            {next.second_factor_required
              ? 'This account’s investors and providers, and all operators and auditors, must set one up before they can continue. That includes you. API tokens keep working.'
              : 'Users keep their second factor, and can turn it off.'}
          </p>
        </ChangeDialog>
      )}
    </section>
  );
}
