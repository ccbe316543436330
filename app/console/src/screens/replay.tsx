// Checks that the journal is intact, and that replaying it repeats every decision.
import type { Run, RunKind } from '../api';
import { is_operator, useMe } from '../me';
import { ErrorNotice } from '../parts/shown';
import { PlainTable } from '../parts/table';
import { When } from '../parts/when';
import { to, useRoute } from '../route';
import { RunHead, Progress, RunOutput, RunStatus, RunLoader, has_finished, useRuns, useStart } from './run_parts';

const checks: { kind: RunKind & ('replay' | 'journal'); title: string; what: string; button: string }[] = [
  {
    kind: 'replay',
    title: 'Verify by replay',
    what: 'A replay processes all recorded signals, fills and commands again, and checks that every decision is the same.',
    button: 'Replay',
  },
  {
    kind: 'journal',
    title: 'Verify journal integrity',
    what: 'The integrity check verifies the event log’s checksums and hash chain to detect corruption or tampering.',
    button: 'Verify',
  },
];

export function Replay(): JSX.Element {
  const {
    rest: [run_id],
  } = useRoute();
  return run_id ? <Check key={run_id} id={run_id} /> : <Checks />;
}

function Checks(): JSX.Element {
  const me = useMe();
  const { runs = [], problem } = useRuns('replay', 'journal');
  const start = useStart('replay');
  return (
    <>
      <h1>Replay</h1>
      <p className="lead">
        Every event is recorded in the journal, the account’s permanent log. To view any screen as of an earlier time, choose that
        time in the time bar of{' '}
        <a className="link" href={to('why')}>
          Trade trace
        </a>
        , and then open the screen. You can verify the recorded history without interrupting trading.
      </p>
      {problem}
      {start.problem && <ErrorNotice problem={start.problem} />}
      <ul className="drills checks">
        {checks.map(({ kind, title, what, button }) => (
          <li key={kind}>
            <div>
              <h3>{title}</h3>
              <p className="muted">{what}</p>
            </div>
            <LastRun of={runs.find((run) => run.kind === kind)} />
            {is_operator(me) && (
              <button disabled={start.busy} onClick={() => void start.run({ kind })}>
                {button}
              </button>
            )}
          </li>
        ))}
      </ul>
    </>
  );
}

const LastRun = ({ of: run }: { of: Run | undefined }): JSX.Element =>
  run ? (
    <a href={to('replay', run.id)} className="last">
      <RunStatus of={run} /> <When at={run.asked_at} date seconds={false} />
      {has_finished(run) && <span className="muted"> {run.outcome}</span>}
    </a>
  ) : (
    <span className="last faint">Not checked yet</span>
  );

type Shard = {
  shard: string;
  checked?: number;
  decisions?: number;
  end?: number;
  events?: number;
  equal?: boolean;
  sound?: boolean;
};

/** One check returns a bare list of shards, and the other wraps the list in an object. */
const shards_of = (result: unknown): Shard[] => {
  const list = Array.isArray(result) ? result : (result as { shards?: unknown } | undefined)?.shards;
  return Array.isArray(list) ? (list as Shard[]) : [];
};

const Check = ({ id }: { id: string }): JSX.Element => (
  <RunLoader id={id}>
    {({ run, result, said }) => (
      <>
        <RunHead of={{ ...run, title: checks.find(({ kind }) => kind === run.kind)?.title ?? run.title }} back="replay" />
        {has_finished(run) ? <p className={`verdict ${run.state}`}>{run.outcome}</p> : <Progress of={run} />}
        {shards_of(result).length > 0 && <Shards of={shards_of(result)} />}
        {has_finished(run) && <RunOutput lines={said} open={run.state !== 'done'} />}
      </>
    )}
  </RunLoader>
);

const count = (of: number | undefined): string => of?.toLocaleString('en-US') ?? '–';

const Shards = ({ of }: { of: Shard[] }): JSX.Element => (
  <PlainTable label="Replay results" className="against">
    <thead>
      <tr>
        <th scope="col">Journal</th>
        <th scope="col" className="right">
          Entries
        </th>
        <th scope="col" className="right">
          {of[0]?.decisions === undefined ? 'Events' : 'Decisions'}
        </th>
        <th scope="col" className="right">
          Result
        </th>
      </tr>
    </thead>
    <tbody>
      {of.map(({ shard, checked, decisions, end, events, equal, sound }) => (
        <tr key={shard}>
          <th scope="row">{shard}</th>
          <td className="right figure">{count(checked ?? end)}</td>
          <td className="right figure">{count(decisions ?? events)}</td>
          <td className={`right ${(equal ?? sound) ? '' : 'loss'}`}>
            {equal === undefined ? (sound ? 'Valid' : 'Corrupt') : equal ? 'Identical' : 'Mismatch'}
          </td>
        </tr>
      ))}
    </tbody>
  </PlainTable>
);
