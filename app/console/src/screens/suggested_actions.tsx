// The buttons for the actions that a task or a result suggests. Each opens a dialog, or else the screen that can do it.
import type { DriftRow, HoldingRow, Me, PositionMismatch, RecentBooking, SuggestedAction, TransferRow } from '../api';
import { action_rows } from '../codes';
import { is_operator, useMe } from '../me';
import { known_actions, type ActionKind } from '../notices';
import { ConfirmCommand } from '../parts/command_dialog';
import { useNames, useSubscriptionTitles } from '../parts/investor_name';
import type { ActionsProps } from '../parts/notice';
import type { Command } from '../request';
import { to, useRoute } from '../route';
import { ResumeDialog } from '../stop';
import { steps_of, type Step } from '../transfer_steps';
import { useWatch } from '../watch';
import { AssignDrift } from './assign_drift';
import { BrokerDialog, end_of_dry_run, old_machine_gone, order_resolution, takeover } from './broker_dialogs';
import { CloseInvestor } from './close_investor';
import { Reconcile } from './drifts';
import { FundDeposit } from './fund_deposit';
import { CollectFees, ReinvestIncome } from './income_and_fees';
import { Rebalance } from './investing';
import { LateEntry } from './mismatches';
import { DepositDialog } from './pay';
import { TakeStep } from './transfers';
import { ReverseBooking } from './undo';

type Context = {
  me: Me;
  name_of: (investor: string) => string;
  title_of: (subscription: string) => string;
  transfers: TransferRow[];
  bookings: RecentBooking[];
  drifts: DriftRow[];
  missed: PositionMismatch[];
  concerned: string[]; // the subscriptions that the task lists
  subscriptions: HoldingRow[];
  close: () => void;
};

/** Returns a dialog or an address, or nothing if the action is not open to this user now. */
type Target = (context: Context, ...args: string[]) => JSX.Element | string | undefined;

const transfer_step =
  (step: Step): Target =>
  ({ me, transfers, close }, number, amount) => {
    const transfer = transfers.find((row) => row.number === number);
    if (!transfer) return to('money');
    if (!steps_of(transfer, me).includes(step)) return undefined;
    return <TakeStep transfer={transfer} step={step} amount={step === 'confirm' ? amount : undefined} close={close} />;
  };

const confirmation = (kind: ActionKind, question: string, sends: Command, close: () => void): JSX.Element => (
  <ConfirmCommand title={action_rows[kind].label} question={question} sends={sends} close={close} />
);

const late_entry =
  (accept: boolean): Target =>
  ({ missed, title_of, close }, subscription) => {
    const rows = missed.filter((row) => row.subscription === subscription);
    if (rows.length > 0) return <LateEntry rows={rows} accept={accept} close={close} />;
    const entry = { message: 'EnterLate', subscription };
    return accept
      ? confirmation('ACCEPT', `Leave ${title_of(subscription)} as it is? No order is sent.`, { ...entry, accept }, close)
      : confirmation('ENTER', `Invest the cash of ${title_of(subscription)} at the current price?`, entry, close);
  };

const late_entries =
  (accept: boolean): Target =>
  ({ missed, concerned, close }) => {
    const rows = missed.filter((row) => concerned.includes(row.subscription)); // others may have left the position on purpose
    return rows.length > 0 ? <LateEntry rows={rows} accept={accept} close={close} /> : undefined;
  };

const any_investor = 'INVESTOR'; // the server's placeholder if it does not know whose money it is
const investor_page: Target = (_, investor) => (investor === any_investor ? to('investors') : to('investors', investor));
const strategy_page: Target = (_, source) => to('strategies', source);
const subscription_page: Target = ({ subscriptions }, subscription) => {
  const owner = subscriptions.find((row) => row.subscription === subscription)?.investor;
  return owner ? to('investors', owner, subscription) : to('investors');
};

/** An action that is not listed opens the screen that the catalogue gives it. */
const targets: Partial<Record<ActionKind, Target>> = {
  APPROVE_TRANSFER: transfer_step('approve'),
  REJECT_TRANSFER: transfer_step('cancel'),
  CANCEL_TRANSFER: transfer_step('cancel'),
  MARK_SENT: transfer_step('send'),
  CONFIRM_TRANSFER: transfer_step('confirm'),
  CONFIRM_AMOUNT: transfer_step('confirm'),
  CONFIRM_ANOTHER: transfer_step('confirm'),
  REVERSE_TRANSFER: transfer_step('reverse'),
  FUND_DEPOSIT: ({ transfers, close }, number) => {
    const deposit = transfers.find((row) => row.number === number && row.paper_payer);
    return deposit && <FundDeposit of={deposit} close={close} />;
  },
  UNDO: ({ bookings, close }, kind, number) => {
    const booking = bookings.find((row) => row.kind === kind && row.number === number);
    return booking ? <ReverseBooking of={booking} close={close} /> : to('money');
  },
  RECORD_DEPOSIT: ({ close }, investor, amount) =>
    investor === any_investor ? to('investors') : <DepositDialog investor={investor} amount={amount} close={close} />,
  RECORD_WITHDRAWAL: investor_page,
  ASSIGN_DRIFT: ({ drifts, close }, number) => {
    const drift = drifts.find((row) => row.open && row.drift === number);
    return drift && <AssignDrift drift={drift} close={close} />;
  },
  RECONCILE: ({ close }) => <Reconcile close={close} />,
  CLOSE_PERIOD: (_, period) => `${to('statements', period)}?close`,
  CLOSE_INVESTOR: ({ close }, investor) => <CloseInvestor of={investor} close={close} />,
  RELEASE_RESERVE: investor_page,
  CHOOSE_PLAN: investor_page,
  REBALANCE: ({ close }, investor) => <Rebalance of={{ investor }} close={close} />,
  REBALANCE_PLAN: ({ close }, plan) => <Rebalance of={{ plan }} close={close} />,
  KEEP_CASH: ({ name_of, close }, investor) => {
    const question = `Leave the uninvested deposits of ${name_of(investor)} as free cash?`;
    return confirmation('KEEP_CASH', question, { message: 'KeepCash', investor }, close);
  },
  COLLECT_FEES: ({ close }, investor) => <CollectFees of={investor} close={close} />,
  COLLECT_ALL_FEES: ({ close }) => <CollectFees close={close} />,
  REINVEST: ({ close }, plan) => <ReinvestIncome plan={plan} when="once" close={close} />,
  REINVEST_ALWAYS: ({ close }, plan) => <ReinvestIncome plan={plan} when="always" close={close} />,
  REINVEST_NEVER: ({ close }, plan) => {
    const question = `Keep the dividends and interest of the plan ${plan} as cash from now on?`;
    return confirmation('REINVEST_NEVER', question, { message: 'ReinvestIncome', plan, when: 'never' }, close);
  },
  ALLOT: subscription_page,
  RELEASE: subscription_page,
  CONVERT: subscription_page,
  DISABLE: subscription_page,
  FLATTEN_SUBSCRIPTION: subscription_page,
  ADD_TO_GROUP: (context, _group, investor) => investor_page(context, investor),
  FLATTEN_INVESTOR: investor_page,
  ENTER: late_entry(false),
  ACCEPT: late_entry(true),
  ENTER_ALL: late_entries(false),
  ACCEPT_ALL: late_entries(true),
  FLATTEN_SOURCE: strategy_page,
  SWITCH_ON: strategy_page,
  SEND_FLAT: ({ close }, source, product) => {
    const question = `Record that ${source} has no position in ${product}? Its next buy then opens a long position.`;
    return confirmation('SEND_FLAT', question, { message: 'SendSignal', source, product, direction: 0 }, close);
  },
  CONFIRM_POSITIONS: ({ close }, subject) => {
    const sends = { message: 'AlertAcknowledged', rule: 'SIGNALS_MAY_BE_LOST', subject };
    return confirmation('CONFIRM_POSITIONS', `Does ${subject} still hold the positions that its followers hold?`, sends, close);
  },
  RESUME: ({ close }) => <ResumeDialog close={close} />,
  RESET_PEAK: ({ close }) => <ResumeDialog close={close} />,
  RESUME_SCOPE: ({ close }, kind, name) => <ResumeDialog scope={{ kind, name }} close={close} />,
  APPROVE_TRADING: ({ close }) => <BrokerDialog of={end_of_dry_run} close={close} />,
  RESOLVE_ORDER: ({ close }, order) => <BrokerDialog of={order_resolution(order)} close={close} />,
  CONFIRM_TAKEOVER: ({ close }) => <BrokerDialog of={takeover} close={close} />,
  CONFIRM_GONE: ({ close }) => <BrokerDialog of={old_machine_gone} close={close} />,
};

export type Offer = { label: string; target: JSX.Element | string };

/** Returns a function that finds the offers for a list of actions. Only an operator gets any. */
export function useOffers(needed: boolean, close: () => void): (actions: SuggestedAction[], concerned?: string[]) => Offer[] {
  const me = useMe();
  const { screen, rest } = useRoute();
  const here = to(screen || 'now', ...rest);
  const watches = needed && is_operator(me);
  const context = {
    me,
    name_of: useNames(),
    title_of: useSubscriptionTitles(watches),
    transfers: useWatch(watches && 'transfers', { open: 'true' }).rows,
    bookings: useWatch(watches && 'reversible').rows,
    drifts: useWatch(watches && 'drifts').rows,
    missed: useWatch(watches && 'mismatches').rows.filter(({ status }) => status === 'missed'),
    subscriptions: useWatch(watches && 'subscriptions', {}, 'now').rows,
    close,
  };
  return (actions, concerned = []) => {
    const offers = new Map<string, Offer>();
    for (const { kind, arguments: args } of watches ? known_actions(actions) : []) {
      const { label, screen: place } = action_rows[kind];
      const target = kind in targets ? targets[kind]?.({ ...context, concerned }, ...args) : to(place);
      if (target && target !== here && !offers.has(label)) offers.set(label, { label, target });
    }
    return [...offers.values()];
  };
}

export const OfferButtons = ({ of, open }: { of: Offer[]; open: ActionsProps['open'] }): JSX.Element => (
  <>
    {of.map(({ label, target }) =>
      typeof target === 'string' ? (
        <a key={label} className="button" href={target}>
          {label}
        </a>
      ) : (
        <button key={label} onClick={() => open(target)}>
          {label}…
        </button>
      ),
    )}
  </>
);

export function SuggestedActions({ of, open, close }: ActionsProps): JSX.Element | null {
  const offers = useOffers(of.length > 0, close)(of);
  return offers.length === 0 ? null : (
    <div className="row">
      <OfferButtons of={offers} open={open} />
    </div>
  );
}
