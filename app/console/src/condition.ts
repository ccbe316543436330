// Condition of an account as the page must present it: the server's status, corrected for what the browser knows about its own
// connection. The page is live only while a recent status has confirmed it. Pure.
import type { AccountStatus, ClusterNodeRow, ConsoleStatus, StatusProblem, StrategyCondition } from './api';
import { type ProblemRow, problem_rows, unknown_problem } from './codes';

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

const disconnected: StatusProblem = {
  code: 'DISCONNECTED',
  severity: 'critical',
  text: 'The console does not respond. The figures on this page are out of date, and the state of trading is unknown.',
};

/** Problems that may concern only the serving node. Without a leader, this node may be the one that is cut off. */
const local_problems = ['DISCONNECTED', 'NODE_UNREACHABLE', 'NO_LEADER'];

/** `cut_since` is the time at which the connection was lost, if it is down. */
export function condition_of(
  account: string,
  latest: ReceivedStatus | undefined,
  cut_since: number | undefined,
  now: number,
): Condition {
  const own = latest?.status.accounts.find((each) => each.account === account);
  const silence_ms = latest ? Math.max(0, now - latest.received_at) : 0;
  const reachable = silence_ms <= status_timeout_ms && (cut_since === undefined || now - cut_since <= reconnect_grace_ms);
  const problems = reachable ? (own?.problems ?? []) : [disconnected];
  const current = reachable && cut_since === undefined && own?.current === true;
  const failed_here = problems.some(({ code }) => local_problems.includes(code));
  return {
    ...headline(problems[0], current),
    current,
    reachable,
    node: latest?.status.node ?? '',
    leader: reachable ? known_leader(own) : undefined,
    age_ms: own?.age_ms === undefined ? undefined : Number(own.age_ms) + silence_ms,
    broker: (current && own?.broker) || 'unknown',
    mode: own?.mode,
    problems,
    tasks: (current && own?.tasks) || [],
    strategies: (current && own?.strategies) || [],
    alternatives: failed_here ? other_consoles(latest?.status.nodes ?? []) : [],
  };
}

function headline(worst: StatusProblem | undefined, current: boolean): Pick<Condition, 'label' | 'tone'> {
  if (worst) return { label: label_of(worst), tone: worst.severity === 'critical' ? 'critical' : 'warning' };
  return current ? { label: 'Up to date', tone: 'live' } : { label: 'Connecting', tone: 'waiting' };
}

const known_leader = (own: AccountStatus | undefined): string | undefined =>
  own?.problems.some(({ code }) => code === 'NODE_UNREACHABLE') ? undefined : own?.leader;

const other_consoles = (nodes: ClusterNodeRow[]): ClusterNodeRow[] =>
  nodes
    .filter((node) => !node.self && /^https?:\/\//.test(node.console))
    .sort((a, b) => Number(b.reachable) - Number(a.reachable) || a.name.localeCompare(b.name));

/** Keeps the previous list of nodes. A console whose node is down sends an empty list, just when the user needs another node. */
export const with_known_nodes = (status: ConsoleStatus, previous: ConsoleStatus | undefined): ConsoleStatus =>
  status.nodes.length === 0 && previous ? { ...status, nodes: previous.nodes } : status;
