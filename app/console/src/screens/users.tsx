// The list of users. Investors and providers see only their own page.
import { useState } from 'react';
import type { PeopleRow, PersonRow } from '../api';
import { useFetched } from '../request';
import { is_operator, is_staff, useMe } from '../me';
import { useFilter } from '../parts/filter';
import { PublicAddressAdvice } from '../parts/public_address';
import { Polled } from '../parts/shown';
import { Table } from '../parts/table';
import { to, useRoute } from '../route';
import { day } from '../time';
import { Invite } from './invite';
import { PersonPage } from './person';
import { is_account_bound, role_descriptions, role_text } from './role';
import { SecondFactorPolicy, UnassignedLogins } from './user_access';
import { PendingUserChanges } from './user_changes';

export function Users(): JSX.Element {
  const me = useMe();
  const { rest } = useRoute();
  const people = useFetched<PeopleRow>('/people');
  const name = is_staff(me) ? rest[0] : me.name;
  return (
    <Polled of={people}>
      {({ rows }) =>
        name === undefined ? (
          <UserList people={rows} reload={people.reload} />
        ) : (
          <PersonPage key={name} name={name} person={rows.find((row) => row.name === name)} reload={people.reload} />
        )
      }
    </Polled>
  );
}

function login_method({ password, second_factor, link_expires }: PersonRow): string {
  if (password) return second_factor ? 'password and code' : 'password';
  return link_expires ? 'invited' : 'no password';
}

function UserList({ people, reload }: { people: PersonRow[]; reload: () => void }): JSX.Element {
  const me = useMe();
  const [open, set_open] = useState(false);
  const [rows, filter] = useFilter(people, (row) => `${row.name} ${row.role} ${row.of} ${row.account}`);
  const close = (): void => {
    set_open(false);
    reload();
  };
  return (
    <>
      <header className="head">
        <h1>Users</h1>
        {filter}
        {is_operator(me) && <button onClick={() => set_open(true)}>Invite user…</button>}
      </header>
      <PendingUserChanges decided={reload} />
      {is_operator(me) && <UnassignedLogins users={people} reload={reload} />}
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
          { head: 'Account', cell: ({ role, account }) => (is_account_bound(role) ? account || 'none' : 'all') },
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
          { head: '', cell: ({ role }) => <span className="muted">{role_descriptions[role]}</span>, wide: true, grow: true },
        ]}
      />
      {is_operator(me) && <PublicAddressAdvice />}
      <SecondFactorPolicy />
      {open && <Invite close={close} />}
    </>
  );
}
