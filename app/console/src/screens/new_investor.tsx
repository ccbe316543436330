// The dialog that adds an investor. The server derives the id, and refuses a name that exists.
import { useState } from 'react';
import { below, useRequest } from '../request';
import { CommandDialog, TextField, type Outcome } from '../parts/command_dialog';
import { Amount } from '../parts/figures';
import { NumberField, useAmount } from '../parts/number_field';

export function NewInvestor({ close }: { close: () => void }): JSX.Element {
  const [name, set_name] = useState('');
  const [id, set_id] = useState('');
  const amount = useAmount();
  const add = useRequest((key, sent: object) => below<Outcome>('/investors', sent, key));
  const body = { name: name.trim(), amount: amount.value, investor: id.trim() || undefined };
  const summary = body.name && amount.value && (
    <>
      Add investor <bdi>{body.name}</bdi> with a first deposit of <Amount of={amount.value} />?
    </>
  );
  return (
    <CommandDialog
      title="New investor"
      summary={summary}
      preview={{ path: '/investors/preview', body }}
      confirm="Confirm deposit"
      done="Investor added."
      request={add}
      send={() => void add.run(body)}
      close={close}
    >
      <TextField value={name} set={set_name} hint="Ann Smith">
        Name
      </TextField>
      <NumberField of={amount}>Amount</NumberField>
      <TextField value={id} set={set_id} hint="derived from the name">
        Id (optional)
      </TextField>
      <p className="muted">Record the first deposit only after the money has arrived at the broker.</p>
    </CommandDialog>
  );
}
