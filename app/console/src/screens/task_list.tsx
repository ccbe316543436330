// The problems and tasks of `tally status`. Each row has a dialog that resolves it, or else a link to the relevant screen.
import { useState } from 'react';
import type { StatusProblem } from '../api';
import { label_of } from '../condition';
import { is_operator, useMe } from '../me';
import { ConfirmCommand } from '../parts/command_dialog';
import { useNames } from '../parts/investor_name';
import type { Command } from '../request';
import { to } from '../route';
import { Explanation, useCondition } from '../status';
import { ResumeDialog } from '../stop';
import { is_cash_task, is_plan_task, rebalance_in, screen_for, pending_tasks } from '../tasks';
import { steps_of } from '../transfer_steps';
import { useWatch } from '../watch';
import { AssignDrift } from './assign_drift';
import { BrokerDialog, broker_decision } from './broker_dialogs';
import { CloseInvestor } from './close_investor';
import { CollectFees, ReinvestIncome } from './income_and_fees';
import { Rebalance } from './investing';
import { FundDeposit, fund_label, fundable_deposit } from './fund_deposit';
import { LateEntry, can_enter_late } from './mismatches';
import { Acknowledge } from './open_alerts';
import { DepositDialog } from './pay';
import { TakeStep, step_labels } from './transfers';

type Action = { label: string; dialog: JSX.Element };

const transfer_codes = ['MONEY_TO_SEND', 'TRANSFER_OPEN', 'APPROVAL_PENDING']; // their subject is a transfer's number
const self_explaining_codes = ['FEES_UNPAID', 'INCOME_IDLE']; // their buttons state the remedy
const investor_codes = ['NEGATIVE_EQUITY', 'WITHDRAWAL_WAITING', 'RESERVE_HELD', 'DEPOSIT_IDLE', 'FEES_UNPAID', 'CASH_OVERDRAWN'];

export function TaskList(): JSX.Element {
  const me = useMe();
  const waiting = pending_tasks(useCondition());
  const [dialog, set_dialog] = useState<JSX.Element>(); // kept here, because it outlives the row that it settles
  const actions_of = useActions(() => set_dialog(undefined));
  const row_of = (task: StatusProblem): JSX.Element => {
    const { code, subject = '', severity, is_alert } = task;
    const actions = is_operator(me) && !is_alert ? actions_of(task) : [];
    // The remedy text is hidden if the row has an action, or if a critical problem's banner already shows it. Cash and plan tasks
    // keep it beside their actions, because it explains which one to choose.
    const has_choices = is_cash_task(task) || (is_plan_task(task) && !self_explaining_codes.includes(code));
    const shows_remedy = has_choices ? severity !== 'critical' : actions.length === 0 && !is_alert && severity === 'warning';
    const shows_link = actions.length === 0 || code === 'DEPOSIT_IDLE';
    return (
      <li key={`${code} ${subject} ${task.text}`} className={severity} data-code={code}>
        <div>
          <strong>{label_of(task)}</strong>
          <p>
            <Explanation of={shows_remedy ? task : { ...task, remedy: undefined }} />
          </p>
        </div>
        <div className="row">
          {actions.map((action) => (
            <button key={action.label} onClick={() => set_dialog(action.dialog)}>
              {action.label}…
            </button>
          ))}
          {is_alert && is_operator(me) ? <Acknowledge rule={code} subject={subject} /> : shows_link && <TaskLink of={task} />}
        </div>
      </li>
    );
  };
  return (
    <>
      {waiting.length > 0 && (
        <section className="tasks" aria-label="Waiting for an operator">
          <h2>Waiting for an operator</h2>
          <ul className="plain transfers">{waiting.map(row_of)}</ul>
        </section>
      )}
      {dialog}
    </>
  );
}

function plan_actions(task: StatusProblem, name: string, close: () => void): Action[] {
  const { code, subject = '', remedy = '' } = task;
  const scope = rebalance_in(task);
  const actions: Action[] = scope ? [{ label: 'Rebalance', dialog: <Rebalance of={scope} close={close} /> }] : [];
  const offer = (label: string, question: string, sends: Command): void => {
    actions.push({ label, dialog: <ConfirmCommand title={label} question={question} sends={sends} close={close} /> });
  };
  if (code === 'DEPOSIT_IDLE')
    offer('Keep as cash', `Leave the uninvested deposits of ${name} as free cash?`, { message: 'KeepCash', investor: subject });
  if (code === 'FEES_UNPAID' && !scope) actions.push({ label: 'Collect fees', dialog: <CollectFees of={subject} close={close} /> });
  if (code === 'INCOME_IDLE') {
    actions.push({ label: 'Invest now', dialog: <ReinvestIncome plan={subject} when="once" close={close} /> });
    actions.push({ label: 'Always reinvest', dialog: <ReinvestIncome plan={subject} when="always" close={close} /> });
    offer('Keep as cash', `Keep the dividends and interest of the plan ${subject} as cash from now on?`, {
      message: 'ReinvestIncome',
      plan: subject,
      when: 'never',
    });
  }
  if (code === 'RESIZE_REFUSED' && remedy.includes('subscription accept')) {
    const entry = { message: 'EnterLate', subscription: subject };
    if (remedy.includes('subscription enter')) offer('Enter now', `Invest the cash of ${subject} at the current price?`, entry);
    offer('Accept', `Leave the position of ${subject} as it is? No order is sent.`, { ...entry, accept: true });
  }
  return actions;
}

function useActions(close: () => void): (task: StatusProblem) => Action[] {
  const me = useMe();
  const name_of = useNames();
  const transfers = useWatch('transfers', { open: 'true' }).rows;
  const drifts = useWatch('drifts').rows.filter(({ open }) => open);
  const mismatches = useWatch('mismatches').rows;
  return (task) => {
    const { code, subject = '' } = task;
    const deposit = task.remedy?.includes('transfer fund') && fundable_deposit(transfers, subject);
    if (deposit) return [{ label: fund_label, dialog: <FundDeposit of={deposit} close={close} /> }];
    if (is_plan_task(task)) return plan_actions(task, name_of(subject), close);
    const transfer = transfer_codes.includes(code) && transfers.find(({ number }) => number === subject);
    if (transfer)
      return steps_of(transfer, me).map((step) => ({
        label: step_labels[step],
        dialog: <TakeStep transfer={transfer} step={step} close={close} />,
      }));
    const drift =
      (code === 'CASH_UNASSIGNED' && drifts.find((one) => one.drift === subject)) ||
      (['DRIFT_OPEN', 'EXIT_HELD'].includes(code) &&
        drifts.find(({ kind, product }) => kind === 'position' && product === subject));
    if (drift) return [{ label: 'Assign', dialog: <AssignDrift drift={drift} close={close} /> }];
    const missed = code === 'POSITIONS_DIFFER' && mismatches.find(({ subscription }) => subscription === subject);
    if (missed && can_enter_late(missed)) return [{ label: 'Enter now', dialog: <LateEntry rows={[missed]} close={close} /> }];
    const group = mismatches.filter(({ subscription }) => task.subscriptions?.includes(subscription));
    if (group.length > 0)
      return [
        { label: group[0]?.entry_size ? 'Complete entry' : 'Enter now', dialog: <LateEntry rows={group} close={close} /> },
        { label: 'Accept', dialog: <LateEntry rows={group} accept close={close} /> },
      ];
    if (code === 'NEGATIVE_EQUITY')
      return [{ label: 'Record a deposit', dialog: <DepositDialog investor={subject} close={close} /> }];
    if (code === 'LEAVER_TO_PAY' || (code === 'PAYOUT_INCOMPLETE' && task.remedy?.includes('investor close')))
      return [{ label: 'Pay out', dialog: <CloseInvestor of={subject} close={close} /> }];
    if (code === 'TRADING_HALTED') return [{ label: 'Resume trading', dialog: <ResumeDialog close={close} /> }];
    const decision = broker_decision(code, subject);
    return decision ? [{ label: decision.title, dialog: <BrokerDialog of={decision} close={close} /> }] : [];
  };
}

function TaskLink({ of: task }: { of: StatusProblem }): JSX.Element {
  const me = useMe();
  const { code, subject = '' } = task;
  const screen = screen_for(task);
  const of_subscription = screen === 'investors' && !investor_codes.includes(code);
  const owner = useWatch(of_subscription && 'subscriptions').rows.find(({ subscription }) => subscription === subject)?.investor;
  const has_page = ['investors', 'strategies', 'statements'].includes(screen) && !of_subscription && code !== 'STRATEGY_MISSING';
  const href = owner ? to(screen, owner, subject) : has_page && subject ? to(screen, subject) : to(screen);
  const closes = code === 'PERIOD_TO_CLOSE' && is_operator(me);
  return (
    <a className="button" href={closes ? `${href}?close` : href}>
      {closes ? 'Close period…' : 'Details'}
    </a>
  );
}
