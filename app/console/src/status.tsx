// Status of the account on every screen and for every role: the indicator in the header, and a banner for each problem.
import { useEffect, useState } from 'react';
import type { ClusterNodeRow, StatusProblem } from './api';
import { banners_of, condition_of, label_of, type Condition } from './condition';
import { useLatestStatus } from './latest_status';
import { is_operator, is_staff, useMe } from './me';
import { DatedText } from './parts/calendar';
import { NoticeDetails } from './parts/notice';
import { to, useRoute } from './route';
import { Resume } from './stop';
import { stream } from './stream';
import { count_for, pending_tasks, screen_for } from './tasks';
import { format_duration } from './time';
import { useConnection } from './watch';
import './status.css';

/** Renders the caller again every second, because the condition gets worse when nothing arrives. */
export function useCondition(): Condition {
  const { account } = useRoute();
  const link = useConnection();
  const latest = useLatestStatus();
  const [, tick] = useState(0);
  useEffect(() => {
    const timer = setInterval(() => tick((count) => count + 1), 1000);
    return () => clearInterval(timer);
  }, []);
  return condition_of(account, latest, link.phase === 'cut' ? link.since : undefined, Date.now());
}

const modes: Record<string, [label: string, meaning: string]> = {
  paper: ['Paper', 'Trades are simulated, and no real money is at stake'],
  real: ['Real money', 'Orders go to a real broker'],
  dry_run: ['Dry run', 'No orders are sent to the broker'],
};

/** The badge, and a band along the top of the window. */
export function TradingMode(): JSX.Element | null {
  const { mode = '' } = useCondition();
  const [label, meaning] = modes[mode] ?? [];
  return label ? (
    <strong className={`mode ${mode}`} title={meaning}>
      {label}
    </strong>
  ) : null;
}

export function StatusIndicator({ nodes }: { nodes?: boolean }): JSX.Element {
  const { at } = useRoute();
  const me = useMe();
  const { label, tone, node, leader, age_ms } = useCondition();
  const past = at !== undefined && tone === 'live';
  return (
    <div className="status">
      <strong role="status" className={past ? 'waiting' : tone}>
        {past ? 'Historical' : label}
      </strong>
      <dl>
        {nodes && (
          <>
            <div title="The server that serves this page">
              <dt>Node</dt>
              <dd>{node || 'unknown'}</dd>
            </div>
            <div title="The server that trades for this account">
              <dt>Leader</dt>
              <dd>{leader === '' ? 'none' : (leader ?? 'unknown')}</dd>
            </div>
          </>
        )}
        {is_staff(me) && (
          <div title="Time since this page last had confirmation that its data is complete">
            <dt>Data age</dt>
            <dd className="figure">{age_ms === undefined ? 'unknown' : age_ms < 3000 ? '< 3 s' : format_duration(age_ms)}</dd>
          </div>
        )}
      </dl>
    </div>
  );
}

export function StatusBanners(): JSX.Element | null {
  const me = useMe();
  const { screen, at } = useRoute();
  const { problems: all, current, reachable, alternatives } = useCondition();
  const listed_below = is_staff(me) && current && !at && (screen === 'now' || screen === ''); // on the overview
  const problems = all.filter(({ severity }) => severity === 'critical' || !listed_below);
  if (problems.length === 0) return null;
  return (
    <section className="banners" aria-label="Status">
      {banners_of(problems).map(({ problem, more }, index) => (
        <div key={problem.code} className={`banner ${problem.severity}`}>
          <p role={problem.severity === 'critical' ? 'alert' : 'status'}>
            <strong>{label_of(problem)}.</strong> <DatedText of={problem.notice.summary} />
          </p>
          <NoticeDetails of={problem.notice} />
          {more.length > 0 && (
            <details>
              <summary>{more.length} more</summary>
              {more.map((other) => (
                <p key={other.text}>
                  <DatedText of={other.notice.summary} />
                </p>
              ))}
            </details>
          )}
          {problem.code === 'TRADING_HALTED' ? is_operator(me) && <Resume of={problem} /> : <RemedyLink of={problem} />}
          {!reachable && <button onClick={() => stream.retry()}>Retry now</button>}
          {index === 0 && alternatives.length > 0 && <Alternatives nodes={alternatives} />}
        </div>
      ))}
    </section>
  );
}

/** The number beside a screen's link in the menu. */
export function TaskCount({ screens }: { screens: string[] }): JSX.Element | null {
  const me = useMe();
  const waiting = pending_tasks(useCondition());
  const count = screens.reduce((total, screen) => total + count_for(screen, waiting), 0);
  return count > 0 && is_staff(me) ? (
    <span className="task-count" title="Waiting for an operator">
      {count}
    </span>
  ) : null;
}

function RemedyLink({ of }: { of: StatusProblem }): JSX.Element | null {
  const shown = useRoute().screen || 'now';
  const screen = of.notice.actions.length > 0 ? 'now' : screen_for(of); // the overview has the buttons
  return is_staff(useMe()) && of.remedy && screen !== shown ? (
    <a className="button" href={to(screen)}>
      Open {screen === 'now' ? 'overview' : screen}
    </a>
  ) : null;
}

/** Links to the same screen at the other nodes. */
const Alternatives = ({ nodes }: { nodes: ClusterNodeRow[] }): JSX.Element => (
  <div className="row alternatives">
    {nodes.map(({ name, console: url, reachable }) => (
      <a key={name} className="button" href={`${url.replace(/\/*$/, '/')}${location.hash}`} title={url}>
        Continue on node {name}
        {!reachable && ' (may be down)'}
      </a>
    ))}
  </div>
);
