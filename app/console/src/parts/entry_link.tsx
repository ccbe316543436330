// The number of a journal entry. It links to the entry if the user may read the journal.
import type { ReactNode } from 'react';
import { is_staff, useMe } from '../me';
import { to } from '../route';

export function EntryLink({ entry, children }: { entry: string; children?: ReactNode }): JSX.Element {
  const me = useMe();
  const text = children ?? `entry ${entry}`;
  if (!is_staff(me)) return <>{text}</>;
  return (
    <a className="then" href={to('journal', entry)}>
      {text}
    </a>
  );
}
