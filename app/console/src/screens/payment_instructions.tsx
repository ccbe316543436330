// The manager's instructions for making a deposit. They are always shown as plain text.
import { useState } from 'react';
import type { ConfigResult, PaymentInstructions } from '../api';
import { outcome_of } from '../notices';
import { base_version, account_path } from '../configuration';
import { CommandDialog } from '../parts/command_dialog';
import { Polled } from '../parts/shown';
import { post_to_account, useFetched, useRequest } from '../request';

const useInstructions = () => useFetched<PaymentInstructions>(account_path('/payment-instructions'), 'once');

export function PaymentInstructionsText(): JSX.Element | null {
  const text = useInstructions().answer?.text;
  return text ? (
    <div className="payment-instructions">
      <h3>How to deposit</h3>
      <p className="verbatim">{text}</p>
    </div>
  ) : null;
}

export function EditPaymentInstructions({ close }: { close: () => void }): JSX.Element {
  const present = useInstructions();
  const [typed, set_typed] = useState<string>();
  const set = useRequest(async (key, text: string) => {
    const { outcome, notes } = await post_to_account<ConfigResult>(
      '/payment-instructions',
      { text, base: await base_version(key) },
      key,
    );
    return outcome_of(outcome === 'requested' ? 'A second operator must approve the change.' : 'Saved.', notes);
  });
  const text = typed?.trim();
  const question = text ? `Show this to every investor?\n\n${text}` : 'Remove the payment instructions?';
  return (
    <CommandDialog
      title="Payment instructions"
      summary={text !== undefined && <span className="verbatim">{question}</span>}
      confirm="Confirm instructions"
      request={set}
      send={() => void set.run(text ?? '')}
      close={close}
    >
      <Polled of={present}>
        {(saved) => (
          <label>
            Bank details and reference for deposits
            <textarea rows={6} value={typed ?? saved.text} onChange={(event) => set_typed(event.target.value)} />
          </label>
        )}
      </Polled>
    </CommandDialog>
  );
}
