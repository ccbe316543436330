// One user's page: API tokens, password and second factor.
import { useState, type FormEvent } from 'react';
import type { PersonRow, TokenMade, TokenRow, UserChange } from '../api';
import { request, useRequest } from '../request';
import { is_operator, is_staff, useMe } from '../me';
import { Breadcrumb } from '../parts/breadcrumb';
import { CheckField } from '../parts/command_dialog';
import { PasswordField, Secret } from '../parts/credentials';
import { Dialog } from '../parts/dialog';
import { PendingNodes } from '../parts/pending_nodes';
import { Empty, ErrorNotice } from '../parts/shown';
import { to, useRoute } from '../route';
import { day } from '../time';
import { role_descriptions, Role, role_text } from './role';
import { SecondFactor } from './second_factor';
import { UserActions } from './user_access';
import { scope_of, user_path } from './user_changes';
import { Expiry, sources_of, Webhook } from './webhook';

type Props = { name: string; person: PersonRow | undefined; reload: () => void };

export function PersonPage({ name, person, reload }: Props): JSX.Element {
  const me = useMe();
  const own = name === me.name;
  return (
    <>
      <header className="head">
        <h1>
          {is_staff(me) && <Breadcrumb href={to('people')} title="Users" />}
          {name}
        </h1>
        {is_operator(me) && !own && <UserActions user={person} reload={reload} />}
      </header>
      {person ? (
        <>
          <p className="lead muted">
            {name} has the role {role_text(person.role, person.of)} and {role_descriptions[person.role]}
            {person.account && ` in account ${person.account}`}. Added on {day(person.since)}. Last login:{' '}
            {person.last_login ? day(person.last_login) : 'never'}.
            {person.link_expires && ` An unused password link expires on ${day(person.link_expires)}.`}
          </p>
          <div className="two">
            <Tokens person={person} reload={reload} />
            {own && person.password && <Password reload={reload} />}
          </div>
          {own && person.password && <SecondFactor user={person} reload={reload} />}
          {is_staff(me) && <Provider person={person} />}
        </>
      ) : (
        <Empty>No user is named {name}. Choose a user on the Users screen.</Empty>
      )}
    </>
  );
}

function Provider({ person }: { person: PersonRow }): JSX.Element | null {
  const sources = sources_of(person, useRoute().account);
  if (sources.length === 0) return null;
  return (
    <section className="user-section">
      <h2>Webhook</h2>
      <p className="lead links">
        {sources.map((source) => (
          <a key={source} href={to('strategies', source)}>
            Deliveries and results of {source}
          </a>
        ))}
      </p>
      <Webhook />
    </section>
  );
}

function Tokens({ person, reload }: { person: PersonRow; reload: () => void }): JSX.Element {
  const me = useMe();
  const can_manage = is_operator(me) || (person.name === me.name && me.role !== 'auditor');
  const [open, set_open] = useState(false);
  const [revocation, set_revocation] = useState<UserChange>();
  const revoked = (change: UserChange | undefined): void => {
    set_revocation(change);
    reload();
  };
  return (
    <section>
      <h2>API tokens</h2>
      <p className="muted">An API token lets a program use the API as {person.name} without a password.</p>
      {person.tokens.length > 0 && (
        <ul className="plain">
          {person.tokens.map((token) => (
            <Token key={token.id} of={token} owner={person} can_manage={can_manage} revoked={revoked} />
          ))}
        </ul>
      )}
      <PendingNodes of={revocation} />
      {can_manage ? (
        <div className="row pages">
          <button onClick={() => set_open(true)}>Create token…</button>
        </div>
      ) : (
        <p className="muted">Ask an operator to create an API token.</p>
      )}
      {open && <CreateToken person={person} close={() => set_open(false)} reload={reload} />}
    </section>
  );
}

type TokenProps = { of: TokenRow; owner: PersonRow; can_manage: boolean; revoked: (change: UserChange | undefined) => void };

function Token({ of: token, owner, can_manage, revoked }: TokenProps): JSX.Element {
  const [confirming, set_confirming] = useState(false);
  const revoke = useRequest(() =>
    request<UserChange>('DELETE', `${user_path(owner.name)}/tokens/${encodeURIComponent(token.id)}`),
  );
  const parent = owner.tokens.find(({ id }) => id === token.parent);
  const is_restricted = token.role !== owner.role || token.of !== owner.of;
  return (
    <li>
      <span>
        <strong>{token.what}</strong>{' '}
        <span className="muted">
          {is_restricted &&
            `restricted to the role ${role_text(token.role, token.of)}${token.account && ` in ${token.account}`}, `}
          <Expiry of={token} />
          {parent && `, or when the token “${parent.what}” is revoked`}
        </span>
        {revoke.problem && <ErrorNotice problem={revoke.problem} />}
      </span>
      {can_manage && (
        <button
          className={confirming ? 'stop' : ''}
          disabled={revoke.busy}
          aria-label={`${confirming ? 'Confirm: revoke' : 'Revoke'} the token for ${token.what}`}
          onClick={() => (confirming ? void revoke.run().then(revoked) : set_confirming(true))}
        >
          {confirming ? 'Confirm: revoke' : 'Revoke…'}
        </button>
      )}
    </li>
  );
}

function CreateToken({ person, close, reload }: { person: PersonRow; close: () => void; reload: () => void }): JSX.Element {
  const [what, set_what] = useState('');
  const [days, set_days] = useState('90');
  const [role, set_role] = useState('');
  const [of, set_of] = useState('');
  const [password, set_password] = useState('');
  const create = useRequest((_key, payload: object) => request<TokenMade>('POST', `${user_path(person.name)}/tokens`, payload));
  const submit = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    if (await create.run({ what, days: Number(days), password, ...(role && scope_of(role, of)) })) reload();
  };
  if (create.answer) return <NewTokenSecret made={create.answer} close={close} />;
  return (
    <Dialog title={`New API token for ${person.name}`} close={close}>
      <form className="fields" onSubmit={submit}>
        <label>
          Description
          <input
            value={what}
            onChange={(event) => set_what(event.target.value)}
            placeholder="Webhook for chart alerts"
            required
          />
        </label>
        <label>
          Expires after (days)
          <input inputMode="numeric" pattern="[0-9]+" value={days} onChange={(event) => set_days(event.target.value)} required />
        </label>
        {person.role === 'operator' && (
          <Role role={role} set_role={set_role} of={of} set_of={set_of} choices={['', 'auditor', 'provider', 'investor']} />
        )}
        <PasswordField value={password} set={set_password}>
          Your password
        </PasswordField>
        {create.problem && <ErrorNotice problem={create.problem} />}
        <button className="main" disabled={create.busy}>
          Create token
        </button>
      </form>
    </Dialog>
  );
}

function NewTokenSecret({ made, close }: { made: TokenMade; close: () => void }): JSX.Element {
  const { secret, token } = made;
  return (
    <Dialog title={`API token: ${token.what}`} close={close}>
      <p>
        <strong>Copy the token now.</strong> The token will not be shown again.
      </p>
      <Secret label="API token" text={secret} />
      <p className="muted">
        A program sends the token with every request, in the HTTP header <code>Authorization: Bearer …</code>
      </p>
      {token.role === 'provider' && <Webhook made={made} />}
      <PendingNodes of={made} />
      <button className="main" onClick={close}>
        Done
      </button>
    </Dialog>
  );
}

function Password({ reload }: { reload: () => void }): JSX.Element {
  const me = useMe();
  const [old, set_old] = useState('');
  const [fresh, set_fresh] = useState('');
  const [revoke_tokens, set_revoke_tokens] = useState(false);
  const change = useRequest((_key, before: string, after: string) =>
    request<UserChange>('POST', '/password', { old: before, fresh: after, revoke_tokens }),
  );
  const submit = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    if (!(await change.run(old, fresh))) return;
    set_old('');
    set_fresh('');
    reload();
  };
  return (
    <section>
      <h2>Change password</h2>
      <form className="fields" onSubmit={submit}>
        <input hidden readOnly autoComplete="username" value={me.name} />
        <PasswordField value={old} set={set_old}>
          Current password
        </PasswordField>
        <PasswordField value={fresh} set={set_fresh} fresh>
          New password
        </PasswordField>
        <CheckField on={revoke_tokens} set={set_revoke_tokens}>
          Also revoke my API tokens, in case of an intruder
        </CheckField>
        {change.problem && <ErrorNotice problem={change.problem} />}
        <div role="status">{change.answer && <p>Password changed. Your other sessions have been logged out.</p>}</div>
        <PendingNodes of={change.answer} />
        <button disabled={change.busy}>Change password</button>
      </form>
    </section>
  );
}
