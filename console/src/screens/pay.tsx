// Dialogs for deposits and withdrawals, and the amount dialog that they share with capital.tsx.
import { useState, type ReactNode } from 'react';
import type { StatementRow } from '../api';
import { below, command, useAsk, type Doing } from '../ask';
import { operates, useMe } from '../me';
import { ConfirmedForm } from '../parts/confirmed_form';
import { Dialog } from '../parts/dialog';
import { Amount, Money } from '../parts/figures';
import { NumberField, useAmount } from '../parts/number_field';
import { capitalized, sentence } from '../rules';

type Outcome = { said: string[]; remarks: string[] };

export function PayIn({ investor, close }: { investor: string; close: () => void }): JSX.Element {
  const me = useMe();
  const pay = useAsk((key, amount: string): Promise<Outcome> =>
    operates(me)
      ? command({ message: 'DepositFunds', investor, amount }, key)
      : below<object>('/deposits', { amount }, key).then(() => ({ said: [], remarks: [] })),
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
    </Pay>
  );
}

/** The first deposit creates an investor. */
export function NewInvestor({ close }: { close: () => void }): JSX.Element {
  const [name, set_name] = useState('');
  const investor = name.trim();
  const pay = useAsk((key, amount: string) => command({ message: 'DepositFunds', investor, amount }, key));
  return (
    <Pay
      title="New investor"
      summary={(amount) =>
        investor && (
          <>
            Add investor {investor} with a first deposit of {amount}?
          </>
        )
      }
      confirm="Confirm deposit"
      done="Investor added."
      pay={pay}
      close={close}
    >
      <label>
        Name
        <input value={name} onChange={(event) => set_name(event.target.value)} autoComplete="off" />
      </label>
    </Pay>
  );
}

export function TakeOut({ of: statement, close }: { of: StatementRow; close: () => void }): JSX.Element {
  const { investor, withdrawable } = statement;
  const [immediate, set_immediate] = useState(false);
  const pay = useAsk((key, amount: string) => command({ message: 'WithdrawFunds', investor, amount, immediate }, key));
  return (
    <Pay
      title="Withdraw funds"
      summary={(amount) => (
        <>
          Withdraw {amount} from the funds of {investor}?
          {immediate && ' If the cash is not enough, positions are reduced at the market price.'}
        </>
      )}
      confirm="Confirm withdrawal"
      done="Withdrawal requested."
      pay={pay}
      close={close}
    >
      <p className="muted">
        <Money of={withdrawable} /> is available to withdraw without closing positions.
      </p>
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
    <Dialog title={title} close={close}>
      {pay.answer ? (
        <div className="fields" role="status">
          {[done, ...pay.answer.remarks.map(capitalized), ...pay.answer.said].map((line) => (
            <p key={line}>{sentence(line)}</p>
          ))}
          <button className="main" onClick={close}>
            Close
          </button>
        </div>
      ) : (
        <ConfirmedForm
          summary={value && summary(<Amount of={value} />)}
          confirm={confirm}
          send={() => value && void pay.run(value)}
          request={pay}
        >
          <NumberField of={amount}>Amount</NumberField>
          {children}
        </ConfirmedForm>
      )}
    </Dialog>
  );
}
