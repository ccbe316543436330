// The page of one failure drill: its progress while it runs, and then the verdict on each guarantee.
import type { RunDetail } from '../api';
import { is_operator, useMe } from '../me';
import { Figures } from '../parts/figures';
import { drill_title } from './drill_title';
import { DrillTree, seconds } from './drill_tree';
import { Files, Progress, RunHead, RunOutput, RunLoader, has_finished, useStart } from './run_parts';

type Verdict = { invariant: string; claim: string; finding: 'held' | 'broken' | 'not_judged'; why: string };
type Report = {
  what: string;
  skipped: string;
  nodes: number;
  faults: { what: string; at: number; healed: number }[];
  timings: { acknowledged: number };
  counts: { acknowledged: number; refused: number; unknown: number; orders: number; executions: number; entries: number };
  verdicts: Verdict[];
};
const is_report = (of: unknown): of is Report => typeof of === 'object' && of !== null && 'verdicts' in of;

export const Drill = ({ id }: { id: string }): JSX.Element => (
  <RunLoader id={id}>{(detail) => <DrillPage of={detail} />}</RunLoader>
);

function DrillPage({ of: { run, asked, result, said, files } }: { of: RunDetail }): JSX.Element {
  const me = useMe();
  const start = useStart('drills');
  return (
    <>
      <RunHead of={{ ...run, title: drill_title(run.title) }} back="drills">
        {is_operator(me) && (
          <button disabled={start.busy} onClick={() => void start.run(asked)}>
            Run again
          </button>
        )}
      </RunHead>
      {!has_finished(run) && <Progress of={run} />}
      {has_finished(run) && <p className={`verdict ${run.state}`}>{run.outcome}</p>}
      <DrillTree of={run} />
      {!has_finished(run) && <LiveOutput lines={said} />}
      {is_report(result) && <DrillReport of={result} />}
      {has_finished(run) && (
        <section className="run-rest">
          <RunOutput lines={said} open={!is_report(result)} />
          <Files of={run} files={files} />
        </section>
      )}
    </>
  );
}

const LiveOutput = ({ lines }: { lines: string[] }): JSX.Element => (
  <ol className="happening" aria-live="polite">
    {lines.map((line, index) => (
      <li key={index}>{line.trim()}</li>
    ))}
  </ol>
);

const marks = { held: '✓', broken: '✕', not_judged: '–' };
const finding_labels = { held: 'Passed', broken: 'Failed', not_judged: 'Not checked' };
const order = { broken: 0, held: 1, not_judged: 2 };

function DrillReport({ of: { faults, timings, counts, nodes, verdicts } }: { of: Report }): JSX.Element {
  return (
    <>
      <ol className="happening">
        {faults.slice(0, 20).map(({ what, at, healed }, index) => (
          <li key={index}>
            At {seconds(at)}: {what} ({healed < at ? 'not cleared' : `cleared after ${seconds(healed - at)}`})
          </li>
        ))}
      </ol>
      <Figures
        of={{
          'Time until commands were accepted again': seconds(timings.acknowledged),
          'Commands acknowledged': counts.acknowledged,
          Orders: counts.orders,
          Fills: counts.executions,
          Nodes: nodes,
        }}
      />
      <ul className="verdicts">
        {[...verdicts]
          .sort((a, b) => order[a.finding] - order[b.finding])
          .map(({ invariant, claim, finding, why }) => (
            <li key={invariant} className={finding}>
              <span aria-label={finding_labels[finding]} title={finding_labels[finding]}>
                {marks[finding]}
              </span>
              <strong>{`${claim[0]?.toUpperCase()}${claim.slice(1)}`}</strong>
              <span className="muted">{why}</span>
            </li>
          ))}
      </ul>
    </>
  );
}
