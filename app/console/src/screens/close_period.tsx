// The dialog that closes a period and seals its statements.
import { useState } from 'react';
import type { ClosedSeal, PeriodToClose } from '../api';
import { CheckField, CommandDialog, TextField, type Outcome } from '../parts/command_dialog';
import { is_period, recent_periods } from '../periods';
import { post_to_account, useRequest } from '../request';
import { useWatch } from '../watch';

export function ClosePeriod({ period: proposed, close }: { period?: string; close: () => void }): JSX.Element {
  const now = useWatch('span', {}, 'now').row?.last.at;
  const offered = now ? recent_periods(now).slice(1, -1) : [];
  const [typed, set_period] = useState(proposed);
  const period = typed ?? offered[0] ?? '';
  const [note, set_note] = useState('');
  const [reason, set_reason] = useState('');
  const [allow_stale, set_allow_stale] = useState(false);
  const request = useRequest(async (key, body: PeriodToClose): Promise<Outcome> => {
    const { seal, repeated } = await post_to_account<ClosedSeal>('/periods', body, key);
    const closed = repeated ? `${seal.period} was already closed` : `${seal.period} is closed`;
    const remarks = seal.note === body.note ? [] : [`Every statement has this note: ${seal.note}`];
    return { said: [closed, `Send this root hash to all investors in one message: ${seal.root}`], remarks };
  });
  return (
    <CommandDialog
      title="Close a period"
      summary={is_period(period) && `Close ${period}? This cannot be undone, and its statements will never change.`}
      confirm="Confirm closing"
      request={request}
      send={() => void request.run({ period, note, allow_stale, reason })}
      close={close}
    >
      <TextField value={period} set={(text) => set_period(text.trim())} known={offered}>
        Month, quarter or year
      </TextField>
      <TextField value={note} set={set_note}>
        Note on every statement (optional)
      </TextField>
      <TextField value={reason} set={set_reason}>
        Reason for closing over an open break (only if there is one)
      </TextField>
      <CheckField on={allow_stale} set={set_allow_stale}>
        Close even if the last price of a held product is old
      </CheckField>
      <p className="muted">Anything that is booked later appears in a later statement.</p>
    </CommandDialog>
  );
}
