// Shared components for runs (backtests, drills and journal checks). The server executes runs in the background, one at a time,
// and they continue after the page is closed.
import { useEffect, useState, type ReactNode } from 'react';
import type { Run, RunAsked, RunDetail, RunFile, RunKind, RunList, RunState } from '../api';
import { request, useRequest, useFetched } from '../request';
import { is_operator, useMe } from '../me';
import { Loading, ErrorNotice } from '../parts/shown';
import { When } from '../parts/when';
import { navigate } from '../route';
import { ms_of, format_duration } from '../time';
import './runs.css';

export const has_finished = ({ state }: Run): boolean => state !== 'waiting' && state !== 'running';

/** Polls the list of runs: every second while a run is active, and otherwise every five seconds. */
export function useRuns(...kinds: RunKind[]): { runs: Run[] | undefined; problem: JSX.Element | undefined; reload: () => void } {
  const [any_active, set_any_active] = useState(true);
  const { answer, problem, reload } = useFetched<RunList>('/runs', any_active ? 1000 : 5000);
  useEffect(() => {
    if (answer) set_any_active(answer.rows.some((run) => !has_finished(run)));
  }, [answer]);
  const runs = answer?.rows.filter(({ kind }) => kinds.includes(kind));
  return { runs, problem: runs || !problem ? undefined : <ErrorNotice problem={problem} />, reload };
}

/** A request that starts a run and navigates to it. */
export function useStart(screen: string): ReturnType<typeof useRequest<Run, [RunAsked]>> {
  return useRequest(async (key, body: RunAsked) => {
    const run = await request<Run>('POST', '/runs', body, key);
    navigate({ screen, rest: [run.id], query: new URLSearchParams() });
    return run;
  });
}

const state_labels: Record<RunState, string> = {
  waiting: 'Queued',
  running: 'Running',
  done: 'Completed',
  found: 'Check failed',
  failed: 'Error',
  stopped: 'Stopped',
  lost: 'Interrupted',
};

export const RunStatus = ({ of: run }: { of: Run }): JSX.Element => (
  <span className={`standing ${run.state}`}>
    {state_labels[run.state]}
    {run.state === 'running' && run.percent !== undefined && ` ${run.percent} %`}
  </span>
);

const duration_text = ({ began_at, ended_at }: Run): string | undefined =>
  began_at &&
  ended_at &&
  (ms_of(ended_at) - ms_of(began_at) < 1000 ? 'less than a second' : format_duration(ms_of(ended_at) - ms_of(began_at)));

/** The header of a run's page: its title, status and actions. */
export function RunHead({ of: run, back, children }: { of: Run; back: string; children?: ReactNode }): JSX.Element {
  const me = useMe();
  const stop = useRequest(() => request('POST', `/runs/${run.id}/stop`));
  const remove = useRequest(async () => {
    await request('DELETE', `/runs/${run.id}`);
    navigate({ screen: back, rest: [], query: new URLSearchParams() }, true);
  });
  const problem = stop.problem ?? remove.problem;
  return (
    <>
      <header className="head run-head">
        <h1>{run.title}</h1>
        {has_finished(run) && children}
        {is_operator(me) &&
          (has_finished(run) ? (
            <button className="quiet" onClick={() => void remove.run()} disabled={remove.busy}>
              Delete
            </button>
          ) : (
            <button onClick={() => void stop.run()} disabled={stop.busy || stop.answer !== undefined}>
              {stop.answer !== undefined ? 'Stopping…' : 'Stop run'}
            </button>
          ))}
      </header>
      <p className="muted run-facts">
        <RunStatus of={run} />
        <span>
          Run {run.id}, submitted by {run.by} <When at={run.asked_at} date />
        </span>
        {duration_text(run) && <span>Duration: {duration_text(run)}</span>}
      </p>
      {problem && <ErrorNotice problem={problem} />}
    </>
  );
}

/** The progress bar of an unfinished run. */
export const Progress = ({ of: run }: { of: Run }): JSX.Element => (
  <div className="run-progress">
    <progress max={100} value={run.state === 'waiting' ? 0 : run.percent} aria-label="Progress" />
    <p className="muted">
      {run.state === 'waiting'
        ? 'The job is queued and starts when the earlier jobs finish.'
        : run.percent === undefined
          ? 'The job is running, and continues if you leave the page.'
          : `The job is ${run.percent} % complete, and continues if you leave the page.`}
    </p>
  </div>
);

export const RunOutput = ({ lines, open = false }: { lines: string[]; open?: boolean }): JSX.Element | null =>
  lines.length === 0 ? null : (
    <details open={open} className="said-lines">
      <summary>Output</summary>
      <pre tabIndex={0}>{lines.join('\n')}</pre>
    </details>
  );

const size_of = (bytes: string): string =>
  Number(bytes) < 1000
    ? `${bytes} B`
    : Number(bytes) < 1_000_000
      ? `${Math.round(Number(bytes) / 1000)} kB`
      : `${(Number(bytes) / 1e6).toFixed(1)} MB`;

export const file_of = (run: Run, name: string): string => `/v1/runs/${run.id}/files/${encodeURIComponent(name)}`;

export const Files = ({ of: run, files }: { of: Run; files: RunFile[] }): JSX.Element | null =>
  files.length === 0 ? null : (
    <details className="run-files">
      <summary>Files</summary>
      <ul>
        {files.map(({ name, bytes }) => (
          <li key={name}>
            <a className="link" href={file_of(run, name)} download={`${run.title}-${run.id}-${name}`}>
              {name}
            </a>
            <span className="faint figure">{size_of(bytes)}</span>
          </li>
        ))}
      </ul>
    </details>
  );

/** Loads a run's details, and polls them until the run has ended. */
export function RunLoader({ id, children }: { id: string; children: (detail: RunDetail) => ReactNode }): JSX.Element {
  const [ended, set_ended] = useState(false);
  const { answer, problem } = useFetched<RunDetail>(`/runs/${encodeURIComponent(id)}`, ended ? 'once' : 500);
  useEffect(() => {
    if (answer && has_finished(answer.run)) set_ended(true);
  }, [answer]);
  if (answer) return <>{children(answer)}</>;
  return problem ? <ErrorNotice problem={problem} /> : <Loading />;
}
