// The editor of a backtest's configuration. It starts from an example or an earlier run, and lists the available input files.
import { useEffect, useMemo, useState } from 'react';
import type { Run, RunChoices, RunDetail } from '../api';
import { request, useFetched } from '../request';
import { is_operator, useMe } from '../me';
import { CodeEditor, type LineError } from '../parts/code_editor';
import { Empty, Loading, ErrorNotice } from '../parts/shown';
import { navigate, to, useRoute } from '../route';
import { summary_of, type Problem } from '../wire';
import { useStart } from './run_parts';

export function NewBacktest(): JSX.Element {
  const me = useMe();
  const { query } = useRoute();
  const copied_run_id = query.get('like');
  const { answer: choices, problem } = useFetched<RunChoices>('/runs/choices', 'once');
  const [config, set_config] = useState<string>();
  const [copy_problem, set_copy_problem] = useState<Problem>();
  const [failure, set_failure] = useState<Run>(); // the failed run from which this one was copied
  const start = useStart('backtests');
  const errors = useMemo((): LineError[] => {
    const [line, message = ''] = start.problem ? [start.problem.line, summary_of(start.problem)] : [failure?.line, failure?.outcome];
    return line ? [{ line, message }] : [];
  }, [start.problem, failure]);
  const example = choices?.configs.find(({ text }) => text === config);

  useEffect(() => {
    if (copied_run_id)
      request<RunDetail>('GET', `/runs/${encodeURIComponent(copied_run_id)}`).then(({ run, asked }) => {
        set_config(asked.config ?? '');
        if (run.state === 'failed') set_failure(run);
      }, set_copy_problem);
  }, [copied_run_id]);
  useEffect(() => {
    if (!copied_run_id && choices)
      set_config((before) => before ?? choices.configs.find(({ name }) => name === 'crossing')?.text ?? '');
  }, [copied_run_id, choices]);

  if (!is_operator(me)) return <Empty>Your role cannot start a backtest. Ask an operator to start the backtest for you.</Empty>;
  const load_problem = problem ?? copy_problem;
  if (load_problem) return <ErrorNotice problem={load_problem} />;
  if (!choices || config === undefined) return <Loading />;
  return (
    <>
      <div className="write-top">
        <header className="head run-head">
          <h1>New backtest</h1>
          <button className="quiet" onClick={() => navigate({ rest: [], query: new URLSearchParams() })}>
            Cancel
          </button>
          <button
            className="main"
            disabled={start.busy || config.trim() === ''}
            onClick={() => void start.run({ kind: 'backtest', config })}
          >
            {start.busy ? 'Starting…' : 'Start'}
          </button>
        </header>
        {start.problem ? <ErrorNotice problem={start.problem} /> : failure && <p className="refused">{failure.outcome}</p>}
      </div>
      <div className="two write">
        <CodeEditor label="Configuration (YAML)" text={config} change={set_config} errors={errors} />
        <aside>
          <h2>Examples</h2>
          <ul className="begin">
            {choices.configs.map(({ name, what, text }) => (
              <li key={name}>
                <button aria-pressed={example?.name === name} onClick={() => set_config(text)}>
                  <strong>{name}</strong>
                  <span className="muted">{what}</span>
                </button>
              </li>
            ))}
          </ul>
          <h2>Your own price data</h2>
          <DataFiles of={choices} />
        </aside>
      </div>
    </>
  );
}

function DataFiles({ of: { data_folder, data_files } }: { of: RunChoices }): JSX.Element {
  if (!data_folder)
    return (
      <p className="muted">
        To backtest on your own prices, <a href={to('products')}>upload them</a> and use the{' '}
        <a href={to('strategies')}>strategy editor</a>. To name files in this configuration, start the console with{' '}
        <code>tally console --data-files DIR</code>.
      </p>
    );
  if (data_files.length === 0)
    return (
      <p className="muted">
        The folder for price files is empty. Copy your price files into the folder that was passed to{' '}
        <code>tally console --data-files</code>.
      </p>
    );
  return (
    <>
      <p className="muted">
        To use a price file, replace the <code>generate</code> line in the configuration with one of the following lines:
      </p>
      <ul className="data-files">
        {data_files.map(({ name }) => (
          <li key={name}>
            <code>file: {name}</code>
          </li>
        ))}
      </ul>
    </>
  );
}
