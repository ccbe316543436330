// Who gets in, and as what. Whoever does not see everybody sees themselves: tokens and password.
import { useState, type FormEvent } from 'react';
import type { PeopleRow, PersonRow, UserChange } from '../api';
import { request, new_key, useRequest, useFetched } from '../request';
import { operates, sees_all, useMe } from '../me';
import { Dialog } from '../parts/dialog';
import { useFilter } from '../parts/filter';
import { PendingNodes } from '../parts/pending_nodes';
import { Asked, Refused } from '../parts/shown';
import { Table } from '../parts/table';
import { to, useRoute } from '../route';
import { day } from '../time';
import { PersonPage } from './person';
import { is_of, reach, Role, role_text } from './role';

export function Users(): JSX.Element {
  const me = useMe();
  const { rest } = useRoute();
  const people = useFetched<PeopleRow>('/people');
  const name = sees_all(me) ? rest[0] : me.name;
  return (
    <Asked of={people}>
      {({ rows }) =>
        name === undefined ? (
          <All people={rows} again={people.again} />
        ) : (
          <PersonPage key={name} name={name} person={rows.find((row) => row.name === name)} again={people.again} />
        )
      }
    </Asked>
  );
}

function All({ people, again }: { people: PersonRow[]; again: () => void }): JSX.Element {
  const me = useMe();
  const [open, set_open] = useState(false);
  const [rows, filter] = useFilter(people, (row) => `${row.name} ${row.role} ${row.of}`);
  return (
    <>
      <header className="head">
        <h1>Users</h1>
        {filter}
        {operates(me) && <button onClick={() => set_open(true)}>Add user…</button>}
      </header>
      <Table
        label="Users"
        rows={rows}
        id={(row) => row.name}
        href={(row) => to('people', row.name)}
        columns={[
          {
            head: 'Username',
            cell: (row) => (
              <>
                {row.name}
                {row.name === me.name && <span className="faint"> (you)</span>}
              </>
            ),
          },
          { head: 'Role', cell: ({ role, of }) => role_text(role, of) },
          {
            head: 'Last login',
            cell: ({ last_login }) => (last_login ? day(last_login) : <span className="faint">never</span>),
            wide: true,
          },
          {
            head: 'API tokens',
            cell: ({ tokens }) => <span className={tokens.length ? '' : 'faint'}>{tokens.length}</span>,
            figure: true,
          },
          { head: '', cell: ({ role }) => <span className="muted">{reach[role]}</span>, wide: true, grow: true },
        ]}
      />
      {open && <Add close={() => set_open(false)} again={again} />}
    </>
  );
}

function Add({ close, again }: { close: () => void; again: () => void }): JSX.Element {
  const [name, set_name] = useState('');
  const [role, set_role] = useState('investor');
  const [of, set_of] = useState('');
  const [password, set_password] = useState(() => new_key().slice(0, 16));
  const add = useRequest((_key, person: object) => request<UserChange>('POST', '/people', person));
  const submit = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    if (await add.run({ name, role, ...(is_of(role) && { of }), ...(password && { password }) })) again();
  };
  if (add.answer)
    return (
      <Dialog title={`User ${name} added`} close={close}>
        <div role="status">
          <p>Send the following login details to the new user over a private channel:</p>
          <dl className="state">
            <div>
              <dt>URL</dt>
              <dd>{location.origin}</dd>
            </div>
            <div>
              <dt>Username</dt>
              <dd>{name}</dd>
            </div>
            {password && (
              <div>
                <dt>Password</dt>
                <dd>
                  <code>{password}</code>
                </dd>
              </div>
            )}
          </dl>
          <p className="muted">
            {password
              ? 'The password will not be shown again. The user can change the password after logging in.'
              : 'The new user has no password. Create an API token to give the user access.'}
          </p>
        </div>
        <PendingNodes of={add.answer} />
        <button className="main" onClick={close}>
          Close
        </button>
      </Dialog>
    );
  return (
    <Dialog title="Add user" close={close}>
      <form className="fields" onSubmit={submit}>
        <label>
          {' '}
          Username
          <input value={name} onChange={(event) => set_name(event.target.value)} autoComplete="off" required />
        </label>
        <Role role={role} set_role={set_role} of={of} set_of={set_of} choices={Object.keys(reach)} />
        <label>
          Password
          <input
            value={password}
            onChange={(event) => set_password(event.target.value)}
            autoComplete="off"
            spellCheck={false}
            required={role === 'operator'}
          />
        </label>
        <p className="muted">
          A password needs at least 8 characters. Leave the password empty if the user is a program that only uses an API token.
        </p>
        {add.problem && <Refused problem={add.problem} />}
        <button className="main" disabled={add.busy}>
          Add user
        </button>
      </form>
    </Dialog>
  );
}
