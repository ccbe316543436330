// Writing a backtest's configuration: from an example or an earlier run, with the files that may be read at hand.
import { useEffect, useRef, useState } from 'react';
import type { RunChoices, RunDetail } from '../api';
import { request, useFetched } from '../request';
import { operates, useMe } from '../me';
import { Empty, Loading, Refused } from '../parts/shown';
import { go, useRoute } from '../route';
import type { Problem } from '../wire';
import { plainly, useStart } from './run_parts';

export function NewBacktest(): JSX.Element {
  const me = useMe();
  const { query } = useRoute();
  const like = query.get('like');
  const { answer: choices, problem } = useFetched<RunChoices>('/runs/choices', 3_600_000);
  const [config, set_config] = useState<string>();
  const [refused, refuse] = useState<Problem>();
  const [earlier, set_earlier] = useState(''); // why the run that this one begins with failed
  const start = useStart('backtests');
  const example = choices?.configs.find(({ text }) => text === config);

  useEffect(() => {
    if (like)
      request<RunDetail>('GET', `/runs/${encodeURIComponent(like)}`).then(({ run, asked }) => {
        set_config(asked.config ?? '');
        if (run.state === 'failed') set_earlier(plainly(run.outcome));
      }, refuse);
  }, [like]);
  useEffect(() => {
    if (!like && choices) set_config((before) => before ?? choices.configs.find(({ name }) => name === 'crossing')?.text ?? '');
  }, [like, choices]);

  if (!operates(me)) return <Empty>Your role cannot start a backtest. Ask an operator to start the backtest for you.</Empty>;
  const trouble = problem ?? refused;
  if (trouble) return <Refused problem={trouble} />;
  if (!choices || config === undefined) return <Loading />;
  return (
    <>
      <div className="write-top">
        <header className="head run-head">
          <h1>New backtest</h1>
          <button className="quiet" onClick={() => go({ rest: [], query: new URLSearchParams() })}>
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
        {start.problem ? <Refused problem={start.problem} /> : earlier && <p className="refused">{earlier}</p>}
      </div>
      <div className="two write">
        <Editor text={config} change={set_config} wrong={line_in(start.problem?.detail ?? earlier)} />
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

const line_in = (text: string | undefined): number | undefined => Number(/line[: ](\d+):/i.exec(text ?? '')?.[1]) || undefined;

function DataFiles({ of: { data_folder, data_files } }: { of: RunChoices }): JSX.Element {
  if (!data_folder)
    return (
      <p className="muted">
        Only synthetic prices are available. To backtest on your own price files, start the console with{' '}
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

/** As long as its text, so that the page scrolls and nothing in it. */
function Editor({
  text,
  change,
  wrong,
}: {
  text: string;
  change: (text: string) => void;
  wrong: number | undefined;
}): JSX.Element {
  const area = useRef<HTMLTextAreaElement>(null);
  const lines = text.split('\n');
  useEffect(() => {
    if (!wrong || !area.current) return;
    const from = lines.slice(0, wrong - 1).join('\n').length + (wrong > 1 ? 1 : 0);
    area.current.focus({ preventScroll: true });
    area.current.setSelectionRange(from, from + (lines[wrong - 1]?.length ?? 0));
    area.current.parentElement?.querySelector('.wrong')?.scrollIntoView({ block: 'center' });
  }, [wrong]);
  return (
    <div className="editor">
      <ol aria-hidden>
        {lines.map((_, index) => (
          <li key={index} className={index + 1 === wrong ? 'wrong' : undefined}>
            {index + 1}
          </li>
        ))}
      </ol>
      <textarea
        ref={area}
        aria-label="Configuration (YAML)"
        value={text}
        rows={lines.length}
        wrap="off"
        spellCheck={false}
        autoCapitalize="off"
        onChange={(event) => change(event.target.value)}
      />
    </div>
  );
}
