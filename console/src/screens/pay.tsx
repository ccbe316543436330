// Money that comes in or goes out.
import { useContext, useState, type FormEvent, type ReactNode } from 'react';
import { below, command, useAsk } from '../ask';
import { operates, useMe } from '../me';
import { is_number, money, sign } from '../decimal';
import { Dialog } from '../parts/dialog';
import { Money, MoneyPlaces } from '../parts/figures';
import { Refused } from '../parts/shown';

export function PayIn({ investor, close }: { investor: string; close: () => void }): JSX.Element {
  const me = useMe();
  const pay = useAsk((key, amount: string): Promise<Told> =>
    operates(me)
      ? command({ message: 'DepositFunds', investor, amount }, key)
      : below<object>('/deposits', { amount }, key).then(() => ({ said: [], remarks: [] })),
  );
  return operates(me) ? (
    <Pay title={`Record a deposit for ${investor}`} button="Record deposit of" done="Deposit recorded." pay={pay} close={close}>
      <p className="muted">
        Record only funds that have arrived at the broker. A deposit is free cash until you allocate it to a subscription.
      </p>
    </Pay>
  ) : (
    <Pay
      title="Announce a deposit"
      button="Announce"
      done="Deposit announced. The deposit is credited once an operator confirms that the funds have arrived."
      pay={pay}
      close={close}
    >
      <p className="muted">Enter the amount that you are sending. An operator records the deposit when the funds arrive.</p>
    </Pay>
  );
}

/** Somebody new is there with their first payment. */
export function NewInvestor({ close }: { close: () => void }): JSX.Element {
  const [name, set_name] = useState('');
  const pay = useAsk((key, amount: string) => command({ message: 'DepositFunds', investor: name.trim(), amount }, key));
  return (
    <Pay
      title="New investor"
      button="Add investor and deposit"
      done="Investor added."
      pay={pay}
      close={close}
      lacks={!name.trim()}
    >
      <label>
        Name
        <input value={name} onChange={(event) => set_name(event.target.value)} autoComplete="off" />
      </label>
    </Pay>
  );
}

export function TakeOut({
  investor,
  free,
  close,
}: {
  investor: string;
  free: string | undefined;
  close: () => void;
}): JSX.Element {
  const [immediate, set_immediate] = useState(false);
  const pay = useAsk((key, amount: string) => command({ message: 'WithdrawFunds', investor, amount, immediate }, key));
  return (
    <Pay title="Withdraw funds" button="Withdraw" done="Withdrawal requested." pay={pay} close={close}>
      <p className="muted">
        <Money of={free} /> is available to withdraw without closing positions.
      </p>
      <label className="check">
        <input type="checkbox" checked={immediate} onChange={(event) => set_immediate(event.target.checked)} />
        If needed, reduce positions at market to raise the cash (trading costs apply)
      </label>
    </Pay>
  );
}

type Told = { said: string[]; remarks: string[] };

export function Pay({
  title,
  button,
  done,
  pay,
  close,
  lacks = false,
  children,
}: {
  title: string;
  button: string;
  done: string; // where the answer has no words of its own
  pay: ReturnType<typeof useAsk<Told, [string]>>;
  close: () => void;
  lacks?: boolean; // something else, that the children ask for
  children: ReactNode;
}): JSX.Element {
  const places = useContext(MoneyPlaces);
  const [amount, set_amount] = useState('');
  const plain = amount.replace(/[,\s]/g, '');
  const right = is_number(plain) && sign(plain) > 0 && !lacks;
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    if (right) void pay.run(plain);
  };
  return (
    <Dialog title={title} close={close}>
      {pay.answer ? (
        <div className="fields" role="status">
          {[pay.answer.said.join(' ') || done, ...pay.answer.remarks].map((said) => (
            <p key={said}>{said}</p>
          ))}
          <button className="main" onClick={close}>
            Close
          </button>
        </div>
      ) : (
        <form className="fields" onSubmit={submit}>
          <label>
            Amount
            <input
              className="figure"
              inputMode="decimal"
              value={amount}
              onChange={(event) => set_amount(event.target.value)}
              autoComplete="off"
            />
          </label>
          {children}
          {pay.problem && <Refused problem={pay.problem} />}
          <button className="main" disabled={!right || pay.busy}>
            {button}
            {right && ` ${money(plain, places)}`}
          </button>
        </form>
      )}
    </Dialog>
  );
}
