// Decisions about the broker that only an operator can take. Each is recorded with a reason.
import { useState } from 'react';
import { outcome_of } from '../notices';
import { post_to_account, useRequest } from '../request';
import type { PreviewRequest } from '../parts/booking_preview';
import { CommandDialog, TextField } from '../parts/command_dialog';

type Decision = { title: string; caution: string; question: string; path: string; fields?: object; preview?: PreviewRequest };

export const order_resolution = (order: string): Decision => ({
  title: 'Resolve order',
  caution: `First make sure at the broker that order ${order} cannot fill. Otherwise the trade may be made twice.`,
  question: `End order ${order}, which the broker does not have?`,
  path: '/broker/resolutions',
  fields: { order },
});

export const takeover: Decision = {
  title: 'Confirm takeover',
  caution: 'First make sure that the previous broker process has stopped. Two of them could send the same order twice.',
  question: 'Confirm that the previous broker process has stopped?',
  path: '/broker/confirmation',
};

export const old_machine_gone: Decision = {
  title: 'Confirm that it is gone',
  caution: 'Replace the keys instead if the old machine was lost or stolen. If it starts with these keys, both machines trade.',
  question: 'Confirm that the old machine can never start again?',
  path: '/broker/confirmation',
  fields: { gone: true },
};

export const end_of_dry_run: Decision = {
  title: 'Approve trading',
  caution: 'After the approval, orders go to the broker. In a real account, they trade the investors’ money.',
  question: 'End the dry run, and send orders from now on?',
  path: '/broker/mode',
  fields: { live: true },
  preview: { path: '/broker/preview', body: {} },
};

export function BrokerDialog({ of, close }: { of: Decision; close: () => void }): JSX.Element {
  const [reason, set_reason] = useState('');
  const decide = useRequest((key, body: object) => post_to_account(of.path, body, key).then(() => outcome_of()));
  return (
    <CommandDialog
      title={of.title}
      summary={reason.trim() && of.question}
      preview={of.preview}
      confirm="Confirm"
      request={decide}
      send={() => void decide.run({ ...of.fields, reason })}
      close={close}
    >
      <p>{of.caution}</p>
      <TextField value={reason} set={set_reason}>
        Reason
      </TextField>
    </CommandDialog>
  );
}
