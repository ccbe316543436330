// Dialogs for deposits and withdrawals, and the amount dialog that they share with capital.tsx.
import { useState, type ReactNode } from 'react';
import type { StatementRow } from '../api';
import { below, command, useRequest, type Doing } from '../request';
import { operates, useMe } from '../me';
import { CommandDialog, TextField, type Outcome } from '../parts/command_dialog';
import { Amount, Money } from '../parts/figures';
import { NumberField, useAmount } from '../parts/number_field';
import { useWatch } from '../watch';

export function PayIn({ investor, close }: { investor: string; close: () => void }): JSX.Element {
  const me = useMe();
  const tracked = useWatch('transfers/policy').row?.enabled;
  const [reference, set_reference] = useState('');
  const pay = useRequest((key, amount: string): Promise<Outcome> =>
    operates(me)
      ? command({ message: 'DepositFunds', investor, amount }, key)
      : below<object>('/deposits', { amount, reference }, key).then(() => ({ said: [], remarks: [] })),
  );
  return operates(me) ? (
    <Pay
      title={`Record a deposit for ${investor}`}
      summary={(amount) => (
        <>
          Record a deposit of {amount} for {investor}?
        </>
      )}
      confirm="Confirm deposit"
      done="Deposit recorded."
      pay={pay}
      close={close}
    >
      <p className="muted">
        Record a deposit only after the money has arrived at the broker. Deposited money is not traded until you allocate the
        money to a strategy that the investor follows.
      </p>
    </Pay>
  ) : (
    <Pay
      title="Announce a deposit"
      summary={(amount) => <>Announce that you are sending {amount}?</>}
      confirm="Confirm announcement"
      done="Your deposit is announced, and will be credited once an operator confirms that the money has arrived."
      pay={pay}
      close={close}
    >
      <p className="muted">
        Enter the amount that you are sending to the brokerage account. An operator credits your deposit when the money arrives.
      </p>
      {tracked && (
        <TextField value={reference} set={set_reference}>
          Reference of your bank transfer (optional)
        </TextField>
      )}
    </Pay>
  );
}

export function TakeOut({ of: statement, close }: { of: StatementRow; close: () => void }): JSX.Element {
  const me = useMe();
  const { investor, withdrawable } = statement;
  const [immediate, set_immediate] = useState(false);
  const tracked = useWatch('transfers/policy').row?.enabled;
  const [typed_payee, set_payee] = useState('');
  const payee = typed_payee.trim();
  const pay = useRequest((key, amount: string) => command({ message: 'WithdrawFunds', investor, amount, immediate, payee }, key));
  return (
    <Pay
      title="Withdraw funds"
      summary={(amount) => (
        <>
          Withdraw {amount} from the funds of {investor}
          {payee && ` to ${payee}`}?{immediate && ' If the cash is not enough, positions are reduced at the market price.'}
        </>
      )}
      confirm="Confirm withdrawal"
      done={operates(me) ? 'Withdrawal requested.' : 'Withdrawal requested. An operator is notified, and will send the money.'}
      pay={pay}
      close={close}
    >
      <p className="muted">
        <Money of={withdrawable} /> is available to withdraw without closing positions.
      </p>
      {tracked && (
        <TextField value={typed_payee} set={set_payee}>
          Payee (empty: the usual bank account)
        </TextField>
      )}
      <label className="check">
        <input type="checkbox" checked={immediate} onChange={(event) => set_immediate(event.target.checked)} />
        If needed, reduce positions at the market price to raise the cash (trading costs apply)
      </label>
    </Pay>
  );
}

export function Pay({
  title,
  summary,
  confirm,
  done,
  pay,
  close,
  children,
}: {
  title: string;
  summary: (amount: JSX.Element) => ReactNode; // the question of the second step; nothing while another field is incomplete
  confirm: string;
  done: string; // shown above the server's own description of the outcome
  pay: Doing<Outcome, [string]>;
  close: () => void;
  children: ReactNode;
}): JSX.Element {
  const amount = useAmount();
  const { value } = amount;
  return (
    <CommandDialog
      title={title}
      summary={value && summary(<Amount of={value} />)}
      confirm={confirm}
      done={done}
      request={pay}
      send={() => value && void pay.run(value)}
      close={close}
    >
      <NumberField of={amount}>Amount</NumberField>
      {children}
    </CommandDialog>
  );
}
