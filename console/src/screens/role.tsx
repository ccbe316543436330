// Roles of people, and choosing one.
import { useWatch } from '../watch';

/** What a role means, in a few words. */
export const reach: { [role: string]: string } = {
  operator: 'has full access',
  auditor: 'can read everything and change nothing',
  investor: 'can view and manage one investor’s portfolio',
  provider: 'can send trading signals for one signal source',
};
/** "investor (for bob)" */
export const role_text = (role: string, of: string): string => (of ? `${role} (for ${of})` : role);
export const is_of = (role: string): boolean => role === 'investor' || role === 'provider';

/** A role, and whose: an investor or a source of the account that is open, or any other by its name. */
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
  const investors = useWatch(role === 'investor' && 'investors', {}, 'now').rows.map(({ investor }) => investor);
  const sources = useWatch(role === 'provider' && 'subscriptions', {}, 'now').rows.map(({ source }) => source);
  const known = [...new Set(role === 'investor' ? investors : sources)];
  return (
    <>
      <label>
        Role
        <select value={role} onChange={(event) => set_role(event.target.value)}>
          {choices.map((choice) => (
            <option key={choice} value={choice}>
              {choice || 'same as the user'}
              {choice && `: ${reach[choice]}`}
            </option>
          ))}
        </select>
      </label>
      {is_of(role) && (
        <label>
          {role === 'investor' ? 'Investor' : 'Signal source'}
          <input value={of} onChange={(event) => set_of(event.target.value)} list="known" autoComplete="off" required />
          <datalist id="known">
            {known.map((one) => (
              <option key={one} value={one} />
            ))}
          </datalist>
        </label>
      )}
    </>
  );
}
