// An operator's buttons that write off an investor's negative balance (shortfall), undo a write-off, and release the cash that is
// reserved for costs that the broker has not posted yet.
import { useState } from 'react';
import type { StatementRow } from '../api';
import { sign } from '../decimal';
import { CommandDialog, TextField } from '../parts/command_dialog';
import { useNames } from '../parts/investor_name';
import { command, useRequest, type Command } from '../request';

const settlements = {
  write_off: {
    title: 'Write off shortfall',
    effect: 'The guarantor bears the loss first, and then the other investors in proportion to their equity.',
  },
  undo: { title: 'Undo write-off', effect: 'This investor repays the last write-off to the investors who bore it.' },
  release: { title: 'Release reserve', effect: 'If the broker posts a cost after the payout, other investors may have to bear it.' },
};
type Settlement = keyof typeof settlements;

function SettleDialog({ investor, kind, close }: { investor: string; kind: Settlement; close: () => void }): JSX.Element {
  const [reason, set_reason] = useState('');
  const request = useRequest((key, fields: Command) => command(fields, key));
  const name = useNames()(investor);
  const { title, effect } = settlements[kind];
  const body: Command =
    kind === 'release'
      ? { message: 'ReleaseReserve', investor }
      : { message: 'WriteOffShortfall', investor, reason: reason.trim(), undo: kind === 'undo' };
  return (
    <CommandDialog
      title={`${title} of ${name}`}
      summary={(kind === 'release' || reason.trim() !== '') && `${title} of ${name}? ${effect}`}
      confirm={title}
      request={request}
      send={() => void request.run(body)}
      close={close}
    >
      {kind !== 'release' && (
        <TextField value={reason} set={set_reason}>
          Reason
        </TextField>
      )}
      <p className="muted">{effect}</p>
    </CommandDialog>
  );
}

export function SettleInvestor({ of: { investor, shortfall, reserve, income } }: { of: StatementRow }): JSX.Element {
  const [open, set_open] = useState<Settlement>();
  const offered: Settlement[] = [];
  if (sign(shortfall) > 0) offered.push('write_off');
  if (income.some(({ key, amount }) => key === 'write_offs' && sign(amount) > 0)) offered.push('undo');
  if (sign(reserve) > 0) offered.push('release');
  return (
    <>
      {offered.length > 0 && (
        <div className="row">
          {offered.map((kind) => (
            <button key={kind} type="button" onClick={() => set_open(kind)}>
              {settlements[kind].title}…
            </button>
          ))}
        </div>
      )}
      {open && <SettleDialog investor={investor} kind={open} close={() => set_open(undefined)} />}
    </>
  );
}
