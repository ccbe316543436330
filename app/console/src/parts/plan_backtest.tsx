// The button and the dialog that start a backtest of one of the account's plans.
import { useState } from 'react';
import type { Run } from '../api';
import { day_end, day_start } from '../configuration';
import { post_to_account, useRequest } from '../request';
import { navigate, to } from '../route';
import { ChoiceField } from './command_dialog';
import { DateField } from './date_field';
import { Dialog } from './dialog';
import { NumberField, useAmount, usePercentage } from './number_field';
import { ErrorNotice } from './shown';

const periods = ['month', 'quarter', 'year'];
const rebalances: [string, string][] = [['', 'Never'], ...periods.map((period): [string, string] => [period, `Each ${period}`])];
const payments = ['Deposit', 'Withdraw'].flatMap((kind) =>
  periods.map((period): [string, string] => [`${kind.toLowerCase()}/${period}`, `${kind} ${period}ly`]),
);
const sources: [string, string][] = [
  ['', 'Automatic'],
  ['files', 'Price files'],
  ['recorded', 'Recorded bars'],
];

export function PlanBacktestButton({ plan }: { plan: string }): JSX.Element {
  const [is_open, set_open] = useState(false);
  return (
    <>
      <button type="button" aria-label={`Backtest the plan ${plan}`} onClick={() => set_open(true)}>
        Backtest
      </button>
      {is_open && (
        <Dialog title={`Backtest the plan ${plan}`} close={() => set_open(false)}>
          <PlanBacktestForm plan={plan} />
        </Dialog>
      )}
    </>
  );
}

async function start_backtest(key: string, body: object): Promise<void> {
  const run = await post_to_account<Run>('/plans/backtest', body, key);
  navigate({ screen: 'backtests', rest: [run.id], query: new URLSearchParams() });
}

function PlanBacktestForm({ plan }: { plan: string }): JSX.Element {
  const capital = useAmount('10000', 'not negative');
  const amount = useAmount();
  const fee = usePercentage('', 'not negative');
  const [payment, set_payment] = useState('deposit/month');
  const [rebalance, set_rebalance] = useState('year');
  const [source, set_source] = useState('');
  const [from, set_from] = useState('');
  const [until, set_until] = useState('');
  const start = useRequest(start_backtest);
  const [kind = '', period] = payment.split('/');
  const body = {
    plan,
    recorded: source ? source === 'recorded' : undefined,
    from: day_start(from),
    until: day_end(until),
    capital: capital.value,
    [kind]: amount.value && `${amount.value}/${period}`,
    rebalance: rebalance || undefined,
    management_fee: fee.value,
  };
  return (
    <form
      className="fields"
      onSubmit={(event) => {
        event.preventDefault();
        void start.run(body);
      }}
    >
      <div className="field-grid">
        <NumberField of={capital}>Initial capital</NumberField>
        <ChoiceField value={rebalance} set={set_rebalance} choices={rebalances}>
          Rebalance
        </ChoiceField>
        <ChoiceField value={payment} set={set_payment} choices={payments}>
          Payments
        </ChoiceField>
        <NumberField of={amount}>Amount (optional)</NumberField>
        <DateField value={from} set={set_from}>
          First day (optional)
        </DateField>
        <DateField value={until} set={set_until}>
          Last day (optional)
        </DateField>
        <ChoiceField value={source} set={set_source} choices={sources}>
          Prices
        </ChoiceField>
        <NumberField of={fee}>Management fee (%)</NumberField>
      </div>
      <p className="muted">
        This tests the plan for one new investor, and trades nothing. By default, it uses the price files under{' '}
        <a href={to('products')}>Products</a>, or the account’s recorded bars if a file is missing.
      </p>
      {start.problem && <ErrorNotice problem={start.problem} />}
      <button className="main" disabled={!capital.value || !!amount.problem || !!fee.problem || start.busy}>
        Run backtest
      </button>
    </form>
  );
}
