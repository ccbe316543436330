// Maps the problems and tasks of `tally status` to the screens that handle them.
import type { AccountStatus, StatusProblem } from './api';
import type { Condition } from './condition';
import { ms_of } from './time';

const codes_by_screen: Record<string, string[]> = {
  transfers: ['MONEY_TO_SEND', 'APPROVAL_PENDING', 'TRANSFER_OPEN'],
  reconciliation: ['DRIFT_OPEN', 'CASH_UNASSIGNED', 'CASH_MISSING', 'NOT_RECONCILED', 'EXIT_HELD'],
  investors: [
    'NEGATIVE_EQUITY',
    'EQUITY_LOW',
    'CLOSE_OUT_WAITING',
    'WITHDRAWAL_WAITING',
    'LEAVER_TO_PAY',
    'RESERVE_HELD',
    'POSITIONS_DIFFER',
    'POSITION_UNPROTECTED',
    'SUBSCRIPTION_IDLE',
  ],
  orders: ['ORDER_IN_DOUBT', 'STOP_NOT_RESTING', 'PRODUCT_STUCK', 'EXIT_OVERDUE', 'ENTRY_DELAYED', 'ENTRY_MISSED'],
  strategies: ['STRATEGY_PAUSED', 'STRATEGY_STALLED', 'STRATEGY_MISSING', 'STRATEGY_WARMING_UP', 'STRATEGIES_OFF'],
  risk: ['TRADING_HALTED', 'LIMIT_MISSING', 'ENTRIES_DENIED', 'NO_ENTRY_POSSIBLE', 'MARGIN_LOW', 'DAILY_LOSS_PAUSE'],
  products: ['RATE_MISSING', 'RATE_STALE', 'PRICES_NOT_PLAYED'],
  cluster: ['NODE_LOST', 'NODE_NOT_READY', 'PROCESS_DOWN', 'CONFIRMATION_NEEDED'],
  statements: ['PERIOD_TO_CLOSE'],
  people: ['USER_APPROVAL_PENDING', 'USERS_UNREADABLE', 'TOKEN_EXPIRING', 'PROVIDER_WITHOUT_TOKEN'],
  actors: ['ACTOR_STOPPED', 'WORKER_FAILING', 'WORKER_SILENT'],
  charts: ['PRICES_STALE', 'PRICE_UNCONFIRMED'],
};

export const screen_for = ({ code, is_alert }: StatusProblem): string =>
  (!is_alert && Object.entries(codes_by_screen).find(([, codes]) => codes.includes(code))?.[0]) || 'alerts';

/** The server's remedies name commands. These replace them if the console can do the same. */
const remedies: Record<string, string> = {
  DRIFT_OPEN: 'Reconcile again, and assign the break if it remains.',
  NOT_RECONCILED: 'Reconcile, and assign any breaks.',
  CASH_UNASSIGNED: 'Undo a wrong booking, record a missing one, or wait for a transfer. Otherwise assign the break.',
  CASH_MISSING: 'Compare the broker’s statement with the recorded deposits and withdrawals, and reconcile again.',
  LEAVER_TO_PAY: 'Close the investor again.',
  RESERVE_HELD: 'Book the broker’s next posting, or release the reserve on the investor’s page.',
  TRADING_HALTED: 'Resume trading when the cause is gone.',
  LIMIT_MISSING: 'Set the missing limits.',
  ENTRIES_DENIED: 'Review the limits and budgets.',
  ACTOR_STOPPED: 'Resume the stopped actors.',
  ORDER_IN_DOUBT: 'If this lasts, make sure at the broker that the order cannot fill, and resolve it on the overview.',
  PRODUCT_STUCK:
    'Check its orders and alerts. Exit at the broker only while it refuses the node’s orders, and never while one is open or in doubt.',
  EXIT_HELD: 'If that trade was the exit, assign it to the subscriptions that wait.',
  ENTRY_MISSED: 'Enter late, or accept the missed entry.',
  STRATEGY_PAUSED: 'Fix the cause, or close the strategy’s positions.',
  STRATEGY_STALLED: 'Restore the strategy’s prices, or close its positions.',
  STRATEGY_MISSING: 'Deploy it again under that name, or close its positions.',
  POSITION_UNPROTECTED: 'Close the position on its investor’s page.',
  DRY_RUN: 'Approve trading on the overview, or start a separate broker process with `--live`.',
};

/** Only operators and auditors get a remedy. `screen` is where to apply it. */
export function remedy_of(problem: StatusProblem): { text: string | undefined; screen?: string } {
  const text = problem.remedy && !problem.is_alert ? remedies[problem.code] : undefined;
  if (!text) return { text: problem.remedy };
  return { text, screen: ['ORDER_IN_DOUBT', 'DRY_RUN', 'ENTRY_MISSED'].includes(problem.code) ? 'now' : screen_for(problem) };
}

const severities = ['critical', 'warning', 'info'];

const is_covered = ({ code, subject = '' }: StatusProblem, problems: StatusProblem[]): boolean =>
  code === 'POSITIONS_DIFFER' && problems.some(({ subscriptions }) => subscriptions?.includes(subject));

/** An unedited local file that a later version has replaced. Every change in the console leaves one, and it needs no action. */
const is_replaced_file = ({ code }: StatusProblem): boolean => code === 'CONFIG_FILE_DIFFERS';

/** Worst first. Nothing is listed while the data is not current. */
export const waiting_in = ({ current, problems, tasks }: Pick<Condition, 'current' | 'problems' | 'tasks'>): StatusProblem[] =>
  current
    ? [...problems, ...tasks.filter((task) => !is_covered(task, problems) && !is_replaced_file(task))].sort(
        (a, b) => severities.indexOf(a.severity) - severities.indexOf(b.severity),
      )
    : [];

/** The overview counts everything. */
export const count_for = (screen: string, waiting: StatusProblem[]): number =>
  waiting.filter((row) => screen === 'now' || screen_for(row) === screen).reduce((count, row) => count + 1 + (row.more ?? 0), 0);

export type RaisedAlert = { rule: string; subject: string; at: string };

export function has_ended(
  { rule, subject, at }: RaisedAlert,
  { ended_causes = [], alerts_checked_through: checked }: Pick<AccountStatus, 'ended_causes' | 'alerts_checked_through'>,
): boolean {
  const covered = ended_causes.some((cause) => cause.rule === rule && !cause.except.includes(subject));
  return covered && checked !== undefined && ms_of(at) <= ms_of(checked);
}

/** A problem that this page does not know counts as an obstacle. */
const allows_trading = ({ code, severity }: StatusProblem): boolean =>
  severity !== 'critical' &&
  (['NODE_LOST', 'NODE_NOT_READY', 'PROCESS_DOWN', 'ENTRY_MISSED', 'KEY_EXPIRING'].includes(code) ||
    /^(CONFIG|WORKER|LINK|CLOCK)_/.test(code) ||
    ['NO_FAILOVER', 'ALERTS_UNDELIVERED', 'SWITCH_FAILING'].includes(code));

export const not_reconciled = 'New positions are blocked until the account is reconciled with the broker';

/** Why the overview must not state that trading is enabled, apart from a halt. */
export function trading_obstacle({ problems, tasks }: Pick<Condition, 'problems' | 'tasks'>): string | undefined {
  const present = (code: string): boolean => problems.some((problem) => problem.code === code);
  if (present('BROKER_DISCONNECTED')) return 'No order can be sent until the broker is connected';
  if (present('NOT_RECONCILED')) return not_reconciled;
  if (present('DRY_RUN')) return 'No order is sent during a dry run';
  if (present('LIMIT_MISSING') || present('ENTRIES_DENIED')) return 'The risk limits deny every entry';
  if (present('MARGIN_LOW')) return 'Entries are rejected, because the margin is low';
  if (present('RATE_MISSING') || present('RATE_STALE')) return 'Entries in a foreign currency are denied without a current rate';
  const listed = (code: string): StatusProblem | undefined => tasks.find((task) => task.code === code);
  if (listed('DAILY_LOSS_PAUSE')) return 'Entries wait until midnight UTC, because the daily loss limit is reached';
  if (listed('NO_ENTRY_POSSIBLE')) return 'The risk limits leave no room for another entry';
  if (listed('STRATEGIES_OFF')) return 'Every followed strategy is switched off';
  if (listed('PRICES_NOT_PLAYED')) return 'Every entry is denied until a followed product has prices';
  // The broker process of an earlier release only raises the alert.
  if (listed('MARGIN_LOW')?.severity === 'warning') return 'The broker reported low margin, so entries may be rejected';
  if (!problems.every(allows_trading)) return 'Some entries and stop-losses may not be executed now';
  return undefined;
}
