// Derives the account status that the page shows. It combines the server's last status with the state of the browser's own
// connection. The page counts as live only while a recent status confirms it. Pure.
import type { AccountStatus, ClusterNodeRow, ConsoleStatus, StatusProblem, StrategyCondition } from './api';
import { type ProblemRow, problem_rows, unknown_problem } from './codes';
import { notice_of } from './notices';

export type ReceivedStatus = { status: ConsoleStatus; received_at: number };

export type Condition = {
  label: string;
  tone: 'live' | 'waiting' | 'warning' | 'critical';
  current: boolean; // false: the figures on the screen may be out of date
  reachable: boolean; // whether the console responds
  node: string;
  leader: string | undefined; // empty if there is none, undefined if it is unknown
  age_ms: number | undefined;
  broker: string;
  mode: string | undefined; // paper, real or dry_run
  problems: StatusProblem[]; // worst first
  tasks: StatusProblem[]; // items that wait for an operator but do not prevent trading
  strategies: StrategyCondition[];
  alternatives: ClusterNodeRow[]; // consoles to offer instead of this one
};

const reconnect_grace_ms = 1500; // a shorter disconnection shows no banner
const status_timeout_ms = 6000; // the server sends its status every two seconds

export const row_of = (code: string): ProblemRow => problem_rows[code] ?? unknown_problem;
export const label_of = ({ code, is_alert }: StatusProblem): string =>
  is_alert ? 'Alert' : code === disconnected.code ? 'Disconnected' : row_of(code).label;

/** One banner for each code, so that thirty stuck products do not fill the screen. */
export function banners_of(problems: StatusProblem[]): { problem: StatusProblem; more: StatusProblem[] }[] {
  return problems
    .filter((problem) => problems.find(({ code }) => code === problem.code) === problem)
    .map((problem) => ({ problem, more: problems.filter((other) => other.code === problem.code && other !== problem) }));
}

const no_response = 'The console does not respond. The figures on this page are out of date, and the state of trading is unknown.';
const disconnected: StatusProblem = {
  code: 'DISCONNECTED',
  severity: 'critical',
  text: no_response,
  notice: notice_of(no_response),
};

/** Problems that may concern only the serving node. Without a leader, this node may be the one that is cut off. */
const local_problems = ['DISCONNECTED', 'NODE_UNREACHABLE', 'NO_LEADER'];

/** `disconnected_at` is the time at which the connection was lost, if it is down. */
export function condition_of(
  account: string,
  latest: ReceivedStatus | undefined,
  disconnected_at: number | undefined,
  now: number,
): Condition {
  const account_status = latest?.status.accounts.find((each) => each.account === account);
  const silence_ms = latest ? Math.max(0, now - latest.received_at) : 0;
  const reachable =
    silence_ms <= status_timeout_ms && (disconnected_at === undefined || now - disconnected_at <= reconnect_grace_ms);
  const problems = reachable ? (account_status?.problems ?? []) : [disconnected];
  const current = reachable && disconnected_at === undefined && account_status?.current === true;
  const failed_here = problems.some(({ code }) => local_problems.includes(code));
  return {
    ...headline(problems[0], current),
    current,
    reachable,
    node: latest?.status.node ?? '',
    leader: reachable ? known_leader(account_status) : undefined,
    age_ms: account_status?.age_ms === undefined ? undefined : Number(account_status.age_ms) + silence_ms,
    broker: (current && account_status?.broker) || 'unknown',
    mode: account_status?.mode,
    problems,
    tasks: (current && account_status?.tasks) || [],
    strategies: (current && account_status?.strategies) || [],
    alternatives: failed_here ? other_consoles(latest?.status.nodes ?? []) : [],
  };
}

function headline(worst: StatusProblem | undefined, current: boolean): Pick<Condition, 'label' | 'tone'> {
  if (worst) return { label: label_of(worst), tone: worst.severity === 'critical' ? 'critical' : 'warning' };
  return current ? { label: 'Up to date', tone: 'live' } : { label: 'Connecting', tone: 'waiting' };
}

const known_leader = (account_status: AccountStatus | undefined): string | undefined =>
  account_status?.problems.some(({ code }) => code === 'NODE_UNREACHABLE') ? undefined : account_status?.leader;

const other_consoles = (nodes: ClusterNodeRow[]): ClusterNodeRow[] =>
  nodes
    .filter((node) => !node.self && /^https?:\/\//.test(node.console))
    .sort((a, b) => Number(b.reachable) - Number(a.reachable) || a.name.localeCompare(b.name));

/** Keeps the previous list of nodes. A console whose node is down sends an empty list, just when the user needs another node. */
export const with_known_nodes = (status: ConsoleStatus, previous: ConsoleStatus | undefined): ConsoleStatus =>
  status.nodes.length === 0 && previous ? { ...status, nodes: previous.nodes } : status;
