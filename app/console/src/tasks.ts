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

// The commands in the remedies of lib/node/operations/cash_tasks.cpp.
const console_steps: [RegExp, string][] = [
  [/run `tally transfer sent [^`]*`/g, 'mark it as sent'],
  [/run `tally transfer confirm \d+ --amount ([\d.]+)[^`]*`/g, 'mark it as seen at the broker, with the amount $1'],
  [/run `tally transfer confirm [^`]*`/g, 'mark it as seen at the broker'],
  [/run `tally transfer cancel [^`]*`/g, 'cancel this transfer'],
  [/run `tally transfer reverse [^`]*`/g, 'reverse the transfer'],
  [/run `tally undo deposit [^`]*`/g, 'undo the deposit on the Money screen'],
  [/run `tally fact charge ([\d.]+) --investor ([^ `]+)[^`]*`/g, 'book a charge of $1 for $2 on the Money screen'],
  [/run `tally investor withdraw (\S+) (\S+) --date ([\d-]+)[^`]*`/g, 'withdraw $2 on the page of $1, with the value date $3'],
  [/([Rr])un `tally reconcile[^`]*`/g, '$1econcile'],
  [/with --another/g, 'as another payment'],
];

/** A cash task keeps its own remedy, which names the transfer, if the console has each of its steps. */
function console_remedy(problem: StatusProblem): string {
  const own = console_steps.reduce((text, [command, step]) => text.replace(command, step), problem.remedy ?? '');
  return is_cash_task(problem) && !own.includes('`') ? own : row_of(problem.code).remedy;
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

/** Empty if the problem blocks neither entries nor exits. */
export const obstacle_of = ({ code, severity }: Pick<StatusProblem, 'code' | 'severity'>): string =>
  (severity === 'critical' ? row_of(code).critical_obstacle : row_of(code).obstacle).replace(/\.$/, '');

/** Why the overview must not state that trading is enabled. */
export function trading_obstacle({ problems, tasks }: Pick<Condition, 'problems' | 'tasks'>): string | undefined {
  // The broker process of an earlier release reports low margin only by an alert.
  const counts = ({ code, severity, is_alert }: StatusProblem): boolean =>
    code === 'MARGIN_LOW' ? severity === 'warning' : !is_alert && code in problem_rows;
  return [...problems, ...tasks.filter(counts)].map(obstacle_of).find((text) => text);
}
