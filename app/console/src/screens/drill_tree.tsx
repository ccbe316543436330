// The supervision tree of a drill's own cluster. It follows the drill, unless the user selects an earlier phase.
import { useState } from 'react';
import type { Run, SupervisionRow } from '../api';
import { ErrorNotice } from '../parts/shown';
import { TreeTable } from '../parts/supervision_tree';
import { useFetched } from '../request';
import { has_finished } from './run_parts';

type Phase = { at: string; summary: string; rows: SupervisionRow[] };

export const seconds = (ms: number): string => (ms < 0 ? 'never' : `${(ms / 1000).toFixed(1)} s`);

export function DrillTree({ of: run }: { of: Run }): JSX.Element | null {
  const { answer: phases = [], problem } = useFetched<Phase[]>(
    `/runs/${run.id}/files/tree.json`,
    has_finished(run) ? 'once' : 400,
  );
  const [chosen, choose] = useState<string>();
  const latest = phases[phases.length - 1];
  const shown = phases.find(({ at }) => at === chosen) ?? latest;
  // The file does not exist until the drill's nodes have started.
  if (!shown) return problem && problem.status !== 404 ? <ErrorNotice problem={problem} /> : null;
  return (
    <section className="drill-tree">
      <h2>Supervision tree of the test cluster</h2>
      <ol aria-label="Phases">
        {phases.map((phase) => (
          <li key={phase.at}>
            <button aria-pressed={phase === shown} onClick={() => choose(phase === latest ? undefined : phase.at)}>
              <span className="figure muted">{seconds(Number(phase.at))}</span> {phase.summary}
            </button>
          </li>
        ))}
      </ol>
      <TreeTable rows={shown.rows} empty="No node responded in this phase." recorded />
    </section>
  );
}
