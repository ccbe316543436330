// The dialog that sets the name on an investor's statements.
import { useState } from 'react';
import type { StatementRow } from '../api';
import { command, useRequest } from '../request';
import { CommandDialog, TextField } from '../parts/command_dialog';

export function NameInvestor({ of: { investor, name }, close }: { of: StatementRow; close: () => void }): JSX.Element {
  const [typed, set_typed] = useState(name);
  const next = typed.trim();
  const rename = useRequest((key, text: string) => command({ message: 'NameInvestor', investor, name: text }, key));
  return (
    <CommandDialog
      title={`Display name of ${investor}`}
      summary={next ? `Print “${next}” on the statements of ${investor}?` : `Remove the display name of ${investor}?`}
      confirm="Confirm name"
      request={rename}
      send={() => void rename.run(next)}
      close={close}
    >
      <TextField value={typed} set={set_typed}>
        Display name
      </TextField>
      <p className="muted">Statements of closed periods keep the name that they were sealed with.</p>
    </CommandDialog>
  );
}
