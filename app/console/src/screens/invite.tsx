// The dialog that invites a user, who then chooses a password through a link.
import { useState } from 'react';
import type { UserChange } from '../api';
import { CheckField } from '../parts/command_dialog';
import { request } from '../request';
import { role_descriptions, Role } from './role';
import { ChangeDialog, scope_of, user_path } from './user_changes';

export function Invite({ investor = '', close }: { investor?: string; close: () => void }): JSX.Element {
  const [name, set_name] = useState(investor);
  const [role, set_role] = useState('investor');
  const [of, set_of] = useState(investor);
  const [program, set_program] = useState(false);
  const token_only = program && role !== 'operator';
  const send = (): Promise<UserChange> =>
    token_only
      ? request('POST', '/people', { name, ...scope_of(role, of) })
      : request('POST', `${user_path(name)}/invitation`, scope_of(role, of));
  return (
    <ChangeDialog title="Invite user" action={token_only ? 'Add user' : 'Create invitation'} send={send} close={() => close()}>
      <label>
        Username
        <input value={name} onChange={(event) => set_name(event.target.value)} autoComplete="off" required />
      </label>
      <Role role={role} set_role={set_role} of={of} set_of={set_of} choices={Object.keys(role_descriptions)} />
      {role !== 'operator' && (
        <CheckField on={program} set={set_program}>
          This is a program, which only uses API tokens
        </CheckField>
      )}
    </ChangeDialog>
  );
}
