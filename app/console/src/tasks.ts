// Maps the problems and tasks of `tally status` to the screens that handle them.
import type { AccountStatus, StatusProblem } from './api';
import { problem_rows } from './codes';
import { type Condition, row_of } from './condition';
import { current_screen } from './route';
import { ms_of } from './time';

export const screen_for = ({ code, is_alert }: StatusProblem): string =>
  is_alert ? 'alerts' : current_screen(row_of(code).screen);

export const is_cash_task = ({ code, is_alert }: StatusProblem): boolean =>
  !is_alert && ['CASH_MISSING', 'CASH_UNASSIGNED', 'MONEY_TO_SEND', 'TRANSFER_OPEN'].includes(code);

const plan_codes = [
  'DEPOSIT_IDLE',
  'FEES_UNPAID',
  'INCOME_IDLE',
  'PLAN_DIFFERS',
  'PLAN_PART_BLOCKED',
  'HELD_PART_IDLE',
  'RESIZE_REFUSED',
  'INVESTMENT_DELAYED',
  'CASH_OVERDRAWN',
];
export const is_plan_task = ({ code, is_alert }: StatusProblem): boolean => !is_alert && plan_codes.includes(code);

export type RebalanceScope = { investor: string } | { plan: string };

/** The rebalance that a task's remedy recommends as its first step. */
export function rebalance_in({ remedy = '' }: StatusProblem): RebalanceScope | undefined {
  const [, of_plan, name] = /^[^`]*`tally investor rebalance (--plan )?([^ `]+)/.exec(remedy) ?? [];
  if (!name) return undefined;
  return of_plan ? { plan: name } : { investor: name };
}

// Rewrites the CLI commands in the server's remedies as console steps. The texts come from cash_tasks.cpp, plan_tasks.cpp,
// overdraft_tasks.cpp and answers/plan_answers.cpp in node/operations.
const console_steps: [RegExp, string][] = [
  [/run `tally transfer sent [^`]*`/g, 'mark it as sent'],
  [/run `tally transfer confirm \d+ --amount ([\d.]+)[^`]*`/g, 'mark it as seen at the broker, with the amount $1'],
  [/run `tally transfer confirm (\d+) (\d+)[^`]*`/g, 'mark it as sent, and then transfers $1 and $2 as seen at the broker'],
  [/run `tally transfer confirm [^`]*`/g, 'mark it as seen at the broker'],
  [/ with `tally transfer fund [^`]*`/g, ''],
  [/run `tally investor deposit (\S+) ([\d.]+)[^`]*`/g, 'record a deposit of $2 on the page of $1'],
  [/run `tally transfer cancel [^`]*`/g, 'cancel this transfer'],
  [/run `tally transfer reverse [^`]*`/g, 'reverse the transfer'],
  [/run `tally undo deposit [^`]*`/g, 'undo the deposit on the Money screen'],
  [/run `tally fact charge ([\d.]+) --investor ([^ `]+)[^`]*`/g, 'book a charge of $1 for $2 on the Money screen'],
  [/run `tally investor withdraw (\S+) (\S+) --date ([\d-]+)[^`]*`/g, 'withdraw $2 on the page of $1, with the value date $3'],
  [/([Rr])un `tally reconcile[^`]*`/g, '$1econcile'],
  [/with --another/g, 'as another payment'],
  [/([Rr])un `tally investor rebalance [^`]*`/g, '$1ebalance'],
  [/ To [^.`]*, run `tally (investor keep-cash|subscription accept) [^`]*`\./g, ''], // the task's button states it
  [/run `tally subscription allot (\S+) [^`]*`/g, 'allocate it to $1 on the investor’s page'],
  [/run `tally group change (\S+) [^`]*--capital [^`]*`/g, 'add it to the capital of $1 on the investor’s page'],
  [/ and then `tally subscription enter [^`]*`/g, ', and then rebalance there'],
  [/ To buy only one part, run `[^`]*`\./g, ''],
  [/`tally investor rebalance` or `tally subscription enter`/g, 'a rebalance or a late entry'],
  [/capital, run `tally subscription enter [^`]*`/g, 'capital, rebalance the investor'],
  [/Run `tally risk set maxOpenPositions=(\d+)[^`]*`/g, 'Raise the limit to $1 on the Risk screen'],
  [/gone, run `tally subscription enter [^`]*`/g, 'gone, enter again'],
  [/position, (run `tally subscription enter )/g, 'position, rebalance the investor if they follow no plan, or $1'],
  [/with `tally investor add` or `tally investor plan`/g, 'when you add them, or under Terms on their page'],
  [/\. `tally status`/g, '. The overview'],
  [/, `tally status`/g, ', the overview'],
  [/\. `tally order list[^`]*`/g, '. The Orders screen'],
];

export const with_console_steps = (text: string): string =>
  console_steps.reduce((changed, [command, step]) => changed.replace(command, step), text);

/** A cash or plan task keeps its own, more specific remedy if the console has each of its steps. */
function console_remedy(problem: StatusProblem): string {
  const own = with_console_steps(problem.remedy ?? '');
  return (is_cash_task(problem) || is_plan_task(problem)) && !own.includes('`') ? own : row_of(problem.code).remedy;
}

/** Only operators and auditors get a remedy. `screen` is where to apply it. */
export function remedy_of(problem: StatusProblem): { text: string | undefined; screen?: string } {
  const text = problem.remedy && !problem.is_alert ? console_remedy(problem) : undefined;
  if (!text) return { text: problem.remedy };
  return { text, screen: ['ORDER_IN_DOUBT', 'DRY_RUN', 'ENTRY_MISSED'].includes(problem.code) ? 'now' : screen_for(problem) };
}

const severities = ['critical', 'warning', 'info'];

const is_covered = ({ code, subject = '' }: StatusProblem, problems: StatusProblem[]): boolean =>
  code === 'POSITIONS_DIFFER' && problems.some(({ subscriptions }) => subscriptions?.includes(subject));

/** An unedited local file that a later version has replaced. Every change in the console leaves one, and it needs no action. */
const is_replaced_file = ({ code }: StatusProblem): boolean => code === 'CONFIG_FILE_DIFFERS';

/** Returns the problems and tasks to list, worst first. Empty while the data is out of date. */
export const pending_tasks = ({ current, problems, tasks }: Pick<Condition, 'current' | 'problems' | 'tasks'>): StatusProblem[] =>
  current
    ? [...problems, ...tasks.filter((task) => !is_covered(task, problems) && !is_replaced_file(task))].sort(
        (a, b) => severities.indexOf(a.severity) - severities.indexOf(b.severity),
      )
    : [];

/** The number of tasks for a screen. The overview ('now') counts all of them. */
export const count_for = (screen: string, waiting: StatusProblem[]): number =>
  waiting.filter((row) => screen === 'now' || screen_for(row) === screen).reduce((count, row) => count + 1 + (row.more ?? 0), 0);

export type RaisedAlert = { rule: string; subject: string; at: string; text?: string };
type CheckedCauses = Partial<Pick<AccountStatus, 'ended_causes' | 'alerts_checked_through' | 'tasks'>>;

/** The alert of a payout ends with its own transfer, although another payout may still be waiting. */
function has_payout_ended({ rule, text = '' }: RaisedAlert, tasks: StatusProblem[]): boolean {
  const [, number] = /^Transfer (\d+),/.exec(text) ?? [];
  const unsent = tasks.filter(({ code }) => code === 'MONEY_TO_SEND');
  const is_other = ({ subject, more }: StatusProblem): boolean => subject !== number && !more;
  return rule === 'WITHDRAWAL_COLLECTED' && number !== undefined && unsent.length > 0 && unsent.every(is_other);
}

export function has_ended(alert: RaisedAlert, status: CheckedCauses): boolean {
  const { rule, subject, at } = alert;
  const { ended_causes = [], alerts_checked_through: checked, tasks = [] } = status;
  const covered =
    ended_causes.some((cause) => cause.rule === rule && !cause.except.includes(subject)) || has_payout_ended(alert, tasks);
  return covered && checked !== undefined && ms_of(at) <= ms_of(checked);
}

/** Empty if the problem blocks neither entries nor exits. */
export const obstacle_of = ({ code, severity }: Pick<StatusProblem, 'code' | 'severity'>): string =>
  (severity === 'critical' ? row_of(code).critical_obstacle : row_of(code).obstacle).replace(/\.$/, '');

/** Returns the first reason why trading is blocked. If there is one, the overview must not state that trading is enabled. */
export function trading_obstacle({ problems, tasks }: Pick<Condition, 'problems' | 'tasks'>): string | undefined {
  // The broker process of an earlier release reports low margin only by an alert.
  const is_relevant = ({ code, severity, is_alert }: StatusProblem): boolean =>
    code === 'MARGIN_LOW' ? severity === 'warning' : !is_alert && code in problem_rows;
  return [...problems, ...tasks.filter(is_relevant)].map(obstacle_of).find((text) => text);
}
