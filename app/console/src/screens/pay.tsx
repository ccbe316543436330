// Dialogs for deposits and withdrawals, and the amount dialog that they share with capital.tsx.
import { useState, type ReactNode } from 'react';
import type { CommandTold, StatementRow } from '../api';
import { outcome_of, type Outcome } from '../notices';
import { compare, sign } from '../decimal';
import { InvestorName, useNames } from '../parts/investor_name';
import { post_to_account, usePayment, type RequestState } from '../request';
import { is_operator, useMe } from '../me';
import { CheckField, CommandDialog, TextField } from '../parts/command_dialog';
import { DateField } from '../parts/date_field';
import { Amount, Money } from '../parts/figures';
import { NumberField, useAmount } from '../parts/number_field';
import { to } from '../route';
import { useWatch } from '../watch';
import { useKeepCash } from './investing';
import { PaymentInstructionsText } from './payment_instructions';

/** Renders nothing if the investor has announced no deposit. */
function AnnouncedDeposits({ investor, children }: { investor: string; children: ReactNode }): JSX.Element {
  const { rows } = useWatch('transfers', { investor, open: 'true' });
  return (
    <>
      {rows
        .filter(({ status }) => status === 'announced')
        .map(({ number, amount }) => (
          <p key={number} className="lead announced">
            A deposit of <Amount of={amount} /> is announced. {children}
          </p>
        ))}
    </>
  );
}

export function DepositDialog({ investor, amount: initial, close }: { investor: string; amount?: string; close: () => void }): JSX.Element {
  const me = useMe();
  const name = useNames()(investor);
  const [reference, set_reference] = useState('');
  const [date, set_date] = useState('');
  const deposit = date ? { message: 'AmendBooks', kind: 'deposit', date } : { message: 'DepositFunds' };
  const keep = useKeepCash(investor);
  const pay = usePayment((key, send, amount: string): Promise<Outcome> =>
    is_operator(me)
      ? send({ ...deposit, investor, amount }, keep.keeps)
      : post_to_account<object>('/deposits', { amount, reference }, key).then(() => outcome_of()),
  );
  return is_operator(me) ? (
    <AmountDialog
      title={`Record a deposit for ${name}`}
      summary={(amount) => (
        <>
          Record a deposit of {amount} for {name}
          {date && ` with the value date ${date}`}?{keep.outcome}
        </>
      )}
      confirm="Confirm deposit"
      initial={initial}
      done="Deposit recorded."
      pay={pay}
      close={close}
    >
      <DateField value={date} set={set_date}>
        Value date (empty: today)
      </DateField>
      {keep.field}
      <AnnouncedDeposits investor={investor}>
        If this is the same money, <a href={to('money')}>confirm that transfer</a> instead, so that it is credited only once.
      </AnnouncedDeposits>
      <p className="muted">
        The deposit is credited at once.{' '}
        {keep.plan
          ? 'Unless you keep it as cash, the plan invests it when the broker’s balance shows it, or at once if the broker reports no cash.'
          : 'It is not traded until you allocate it to a subscription. Do that only after the money has arrived at the broker.'}
      </p>
    </AmountDialog>
  ) : (
    <AmountDialog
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
      <PaymentInstructionsText />
      <TextField value={reference} set={set_reference}>
        Reference of your bank transfer (optional)
      </TextField>
    </AmountDialog>
  );
}

export function WithdrawalDialog({ of: statement, close }: { of: StatementRow; close: () => void }): JSX.Element {
  const me = useMe();
  const { investor, withdrawable, withdrawable_without_sales: available } = statement;
  const [consents, set_consents] = useState(false);
  const needs_consent = (amount?: string): boolean => amount !== undefined && compare(amount, available) > 0;
  const has_positions = statement.subscriptions.some(({ position }) => sign(position) !== 0);
  const has_fractions = statement.subscriptions.some(({ position }) => position.includes('.'));
  const tracked = useWatch('transfers/policy').row?.enabled;
  const [typed_payee, set_payee] = useState('');
  const payee = typed_payee.trim();
  const [date, set_date] = useState('');
  const pay = usePayment(async (key, send, amount: string) => {
    if (!date) return post_to_account<CommandTold>('/withdrawals', { investor, amount, immediate: consents, payee }, key);
    await post_to_account<object>('/reconciliations', {}, key);
    return send({ message: 'AmendBooks', kind: 'withdrawal', investor, amount, date });
  });
  return (
    <AmountDialog
      title="Withdraw funds"
      summary={(amount, value) => (
        <>
          Withdraw {amount} from the funds of <InvestorName of={investor} />
          {payee && ` to ${payee}`}?
          {consents && has_positions && !date && compare(value, statement.virtual_capital) >= 0 && (
            <strong>
              {' '}
              The equity is only <Amount of={statement.virtual_capital} />, so every position is sold.
            </strong>
          )}
          {date
            ? ` It is recorded as paid on ${date}. Nothing is sold or sent.`
            : consents
              ? ' If the cash is not enough, positions are reduced at the market price. Further sales may follow to restore a plan’s weights.'
              : !needs_consent(value) &&
                compare(value, withdrawable) > 0 &&
                ' It includes idle cash of the subscriptions, so their next positions are smaller. If the withdrawal is cancelled, the manager must allocate that cash again.'}
          {consents && !date && is_operator(me) && has_fractions && (
            <> If the broker cannot sell a fraction of a share, the other holders buy it, or their own fractions are sold with it.</>
          )}
        </>
      )}
      confirm="Confirm withdrawal"
      done={
        date
          ? 'Do not pay it again.'
          : is_operator(me)
            ? 'Withdrawal requested.'
            : 'Withdrawal requested. An operator is notified, and will send the money.'
      }
      pay={pay}
      close={close}
      option={(value) =>
        !date &&
        (consents || needs_consent(value)) && (
          <CheckField on={consents} set={set_consents}>
            {has_positions
              ? 'Reduce positions at the market price to raise the rest (trading costs apply)'
              : 'Also take the cash that is reserved for open orders, loss limits or other currencies'}
          </CheckField>
        )
      }
    >
      <p className="muted">
        <Money of={available} /> is available to withdraw without closing positions.
      </p>
      {is_operator(me) && (
        <DateField value={date} set={set_date}>
          Value date (only if it was already paid)
        </DateField>
      )}
      {tracked && !date && (
        <TextField value={typed_payee} set={set_payee}>
          Payee (empty: the usual bank account)
        </TextField>
      )}
    </AmountDialog>
  );
}

export function AmountDialog({
  title,
  summary,
  confirm,
  initial,
  done,
  pay,
  close,
  option,
  children,
}: {
  title: string;
  // The text of the confirmation step, or empty while another field is incomplete.
  summary: (amount: JSX.Element, value: string) => ReactNode;
  confirm: string;
  initial?: string;
  done: string; // shown above the server's own description of the outcome
  pay: RequestState<Outcome, [string]>;
  close: () => void;
  option?: (value?: string) => ReactNode; // a last field, which depends on the amount
  children: ReactNode;
}): JSX.Element {
  const amount = useAmount(initial);
  const { value } = amount;
  return (
    <CommandDialog
      title={title}
      summary={value && summary(<Amount of={value} />, value)}
      confirm={confirm}
      done={done}
      request={pay}
      send={() => value && void pay.run(value)}
      close={close}
    >
      <NumberField of={amount}>Amount</NumberField>
      {children}
      {option?.(value)}
    </CommandDialog>
  );
}
