// Descriptions of the user roles, and the field that selects one.
import { InvestorField, SourceField } from '../parts/name_fields';

/** A short description of each role's permissions. */
export const role_descriptions: { [role: string]: string } = {
  operator: 'has full access',
  auditor: 'can read everything and change nothing',
  investor: 'can view and manage one investor’s portfolio',
  provider: 'can send trading signals for one signal source',
};
/** "investor (for bob)" */
export const role_text = (role: string, of: string): string => (of ? `${role} (for ${of})` : role);
export const is_account_bound = (role: string): boolean => role === 'investor' || role === 'provider';

/** Fields that select a role, and its investor or source in the current account. */
export function Role({
  role,
  set_role,
  of,
  set_of,
  choices,
}: {
  role: string;
  set_role: (role: string) => void;
  of: string;
  set_of: (of: string) => void;
  choices: string[];
}): JSX.Element {
  const Owner = role === 'investor' ? InvestorField : SourceField;
  const choose = (next: string): void => {
    set_role(next);
    set_of('');
  };
  return (
    <>
      <label>
        Role
        <select value={role} onChange={(event) => choose(event.target.value)}>
          {choices.map((choice) => (
            <option key={choice} value={choice}>
              {choice || 'same as the user'}
              {choice && `: ${role_descriptions[choice]}`}
            </option>
          ))}
        </select>
      </label>
      {is_account_bound(role) && (
        <Owner value={of} set={set_of}>
          {role === 'investor' ? 'Investor' : 'Signal source'}
        </Owner>
      )}
    </>
  );
}
