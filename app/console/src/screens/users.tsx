// The list of users. Investors and providers see only their own page.
import { useState } from 'react';
import type { PeopleRow, PersonRow } from '../api';
import { useFetched } from '../request';
import { operates, sees_all, useMe } from '../me';
import { useFilter } from '../parts/filter';
import { Polled } from '../parts/shown';
import { Table } from '../parts/table';
import { to, useRoute } from '../route';
import { day } from '../time';
import { Invite } from './invite';
import { PersonPage } from './person';
import { is_of, reach, role_text } from './role';
import { SecondFactorPolicy, UnassignedLogins } from './user_access';
import { PendingUserChanges } from './user_changes';

export function Users(): JSX.Element {
  const me = useMe();
  const { rest } = useRoute();
  const people = useFetched<PeopleRow>('/people');
  const name = sees_all(me) ? rest[0] : me.name;
  return (
    <Polled of={people}>
      {({ rows }) =>
        name === undefined ? (
          <All people={rows} again={people.again} />
        ) : (
          <PersonPage key={name} name={name} person={rows.find((row) => row.name === name)} again={people.again} />
        )
      }
    </Polled>
  );
}

function login_method({ password, second_factor, link_expires }: PersonRow): string {
  if (password) return second_factor ? 'password and code' : 'password';
  return link_expires ? 'invited' : 'no password';
}

function All({ people, again }: { people: PersonRow[]; again: () => void }): JSX.Element {
  const me = useMe();
  const [open, set_open] = useState(false);
  const [rows, filter] = useFilter(people, (row) => `${row.name} ${row.role} ${row.of} ${row.account}`);
  const close = (): void => {
    set_open(false);
    again();
  };
  return (
    <>
      <header className="head">
        <h1>Users</h1>
        {filter}
        {operates(me) && <button onClick={() => set_open(true)}>Invite user…</button>}
      </header>
      <PendingUserChanges decided={again} />
      {operates(me) && <UnassignedLogins users={people} again={again} />}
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
          { head: 'Account', cell: ({ role, account }) => (is_of(role) ? account || 'none' : 'all') },
          { head: 'Login', cell: login_method, wide: true },
          {
            head: 'Last login',
            cell: ({ last_login }) => (last_login ? day(last_login) : <span className="faint">never</span>),
            wide: true,
          },
          {
            head: 'API tokens',
            cell: ({ tokens }) => <span className={tokens.length ? '' : 'faint'}>{tokens.length}</span>,
            figure: true,
            wide: true,
          },
          { head: '', cell: ({ role }) => <span className="muted">{reach[role]}</span>, wide: true, grow: true },
        ]}
      />
      <SecondFactorPolicy />
      {open && <Invite close={close} />}
    </>
  );
}
