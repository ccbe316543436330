// Maps the problems and tasks of `tally status` to the screens that handle them.
import type { AccountStatus, StatusProblem } from './api';
import { problem_rows } from './codes';
import { type Condition, row_of } from './condition';
import { current_screen } from './route';
import { ms_of } from './time';

export const screen_for = ({ code, is_alert }: StatusProblem): string =>
  is_alert ? 'alerts' : current_screen(row_of(code).screen);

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

export type RaisedAlert = { rule: string; subject: string; at: string; transfer?: string };
type CheckedCauses = Partial<Pick<AccountStatus, 'ended_causes' | 'alerts_checked_through' | 'tasks'>>;

/** The alert of a payout ends with its own transfer, although another payout may still be waiting. */
function has_payout_ended({ rule, transfer: number }: RaisedAlert, tasks: StatusProblem[]): boolean {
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
  const is_relevant = ({ code, is_alert }: StatusProblem): boolean => !is_alert && code in problem_rows;
  return [...problems, ...tasks.filter(is_relevant)].map(obstacle_of).find((text) => text);
}
