// The backtest of a draft, beside that of the running version. The ids of the runs are kept in the address.
import { useEffect, useRef, useState } from 'react';
import type { ConfiguredProduct, DraftBacktestRequest, DraftBacktests, RunDetail, StrategyDraft } from '../api';
import { is_result } from '../backtest_result';
import { day_end, day_start } from '../configuration';
import { ChoiceField } from '../parts/command_dialog';
import { DateField } from '../parts/date_field';
import { NumberField, useAmount, useNumber, usePercentage } from '../parts/number_field';
import { ErrorNotice } from '../parts/shown';
import { post_to_account, useRequest } from '../request';
import { navigate, to, useRoute } from '../route';
import { sentence } from '../rules';
import { BacktestNotes, Comparison, BacktestResults, Failed } from './backtest';
import { has_finished, Progress, RunLoader } from './run_parts';

async function start_backtests(key: string, body: DraftBacktestRequest): Promise<DraftBacktests> {
  const runs = await post_to_account<DraftBacktests>('/drafts/backtest', body, key);
  navigate({ query: new URLSearchParams({ edit: '', run: runs.draft, with: runs.running ?? '' }) }, true);
  return runs;
}

/** `draft` is undefined while the strategy has errors. */
export function DraftBacktestForm({ draft, products }: { draft?: StrategyDraft; products: ConfiguredProduct[] }): JSX.Element {
  const [chosen, choose] = useState<string>();
  const [from, set_from] = useState('');
  const [until, set_until] = useState('');
  const capital = useAmount('100000');
  const risk = usePercentage();
  const leverage = useNumber('1');
  const slots = useNumber('', { places: 0 });
  const start = useRequest(start_backtests);
  const without_file = products.find(({ prices }) => !prices);
  const source = chosen ?? (without_file ? 'recorded' : 'files');
  const body = draft &&
    capital.value &&
    !risk.problem &&
    leverage.value &&
    !slots.problem && {
      draft,
      recorded: source === 'recorded',
      from: day_start(from),
      until: day_end(until),
      capital: capital.value,
      risk_fraction: risk.value,
      leverage_max: leverage.value,
      slots: products.length > 1 ? Number(slots.value ?? 0) : 0,
    };
  return (
    <>
      <h2>Backtest</h2>
      <div className="field-grid">
        <ChoiceField
          value={source}
          set={choose}
          choices={[
            ['files', 'Price files'],
            ['recorded', 'Recorded bars'],
          ]}
        >
          Prices
        </ChoiceField>
        <NumberField of={capital}>Capital</NumberField>
        <DateField value={from} set={set_from}>
          First day (optional)
        </DateField>
        <DateField value={until} set={set_until}>
          Last day (optional)
        </DateField>
        <NumberField of={risk}>Risk per trade (%)</NumberField>
        <NumberField of={leverage}>Maximum leverage</NumberField>
        {products.length > 1 && <NumberField of={slots}>Shared slots (optional)</NumberField>}
      </div>
      <p className="muted">
        If the risk is empty, a trade risks 1 % of the capital at its stop. Without a stop, or in a shared slot, it invests
        everything.
      </p>
      {without_file && (
        <p className="muted">
          {without_file.product} has no price file. To test more than the bars that the account has recorded,{' '}
          <a href={to('products')}>add its prices</a>.
        </p>
      )}
      <button disabled={!body || start.busy} onClick={() => body && void start.run(body)}>
        Run backtest
      </button>
      {start.problem && <ErrorNotice problem={start.problem} />}
      {start.answer?.problem && <p className="refused">The running version was not tested: {sentence(start.answer.problem)}</p>}
    </>
  );
}

export function DraftResults({ text }: { text: string }): JSX.Element | null {
  const { query } = useRoute();
  const [id, other] = [query.get('run'), query.get('with')];
  if (!id) return null;
  return (
    <RunLoader key={id} id={id}>
      {(draft) =>
        other ? (
          <RunLoader id={other}>{(running) => <Results text={text} draft={draft} running={running} />}</RunLoader>
        ) : (
          <Results text={text} draft={draft} />
        )
      }
    </RunLoader>
  );
}

function Results({ text, draft, running }: { text: string; draft: RunDetail; running?: RunDetail }): JSX.Element {
  const unfinished = [draft, running].find((detail) => detail && !has_finished(detail.run));
  const section = useRef<HTMLElement>(null);
  useEffect(() => {
    if (!document.activeElement?.closest('.code-editor')) section.current?.scrollIntoView();
  }, [!unfinished]);
  return (
    <section ref={section} className="draft-results" aria-label="Backtest result">
      <div className="section-head">
        <h2>{running ? 'The draft and the running version' : 'Backtest result'}</h2>
        <a className="link" href={to('backtests', draft.run.id)}>
          Details
        </a>
      </div>
      {draft.tested?.text !== text && <p className="loss">You have edited the strategy since this backtest.</p>}
      {unfinished ? <Progress of={unfinished.run} /> : <Finished draft={draft} running={running} />}
    </section>
  );
}

function Finished({ draft, running }: { draft: RunDetail; running?: RunDetail }): JSX.Element {
  if (draft.run.state !== 'done' || !is_result(draft.result)) return <Failed of={draft} />;
  const compares = running?.run.state === 'done';
  return (
    <>
      <BacktestNotes of={draft} />
      {running && !compares && <p className="refused">The running version was not tested: {sentence(running.run.outcome)}</p>}
      {compares ? (
        <Comparison first={draft} second={running} names={['Draft', 'Running']} />
      ) : (
        <BacktestResults of={draft} result={draft.result} />
      )}
    </>
  );
}
