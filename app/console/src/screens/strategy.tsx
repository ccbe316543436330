// One strategy or signal provider: its results and subscriptions, with a strategy's rules or a provider's deliveries.
import type { FiredRow, StrategySource } from '../api';
import { InvestorName } from '../parts/investor_name';
import { useRequest } from '../request';
import { switch_strategy, useStrategies, type Strategy } from '../request_strategy';
import { Flatten } from '../flatten';
import { is_operator, useMe } from '../me';
import { Breadcrumb } from '../parts/breadcrumb';
import { EntryLink } from '../parts/entry_link';
import { Gain, Money } from '../parts/figures';
import { PriceChart } from '../parts/price_chart';
import { ErrorNotice, WhenLoaded } from '../parts/shown';
import { Table } from '../parts/table';
import { ClosedTrades, OpenPositions } from '../parts/trades';
import { When } from '../parts/when';
import { to, useRoute } from '../route';
import { holding_source, source_label } from '../sources';
import { at_ns } from '../time';
import { useWatch } from '../watch';
import { Budget, useBudgets } from './budget';
import { LiveAndBacktest } from './live_comparison';
import { SendSignalButton } from './send_signal';
import { blocked_entry_count, LiveStatusNote, EnabledStatus, targets_text, WarmUp } from './strategy_parts';
import { StrategyVersions } from './strategy_versions';
import { SourceFigures } from './track_record';
import { Deliveries } from './webhook';

export function StrategyPage({ name }: { name: string }): JSX.Element {
  const me = useMe();
  const { at } = useRoute();
  const strategies = useStrategies();
  const row = strategies.rows.find(({ strategy }) => strategy === name);
  const pnl = useWatch('sources').rows.find(({ source }) => source === name);
  const is_provider = strategies.state !== 'loading' && !row && !pnl?.strategy && name !== holding_source;
  const source = useWatch(row && 'strategies/{strategy}', { strategy: name }, 'now');
  return (
    <>
      <header className="head wrapping">
        <h1>
          <Breadcrumb href={to('strategies')} title="Strategies" />
          {source_label(name)}
        </h1>
        {row && <StrategyActions of={row} />}
        {is_provider && is_operator(me) && !at && <SendSignalButton source={name} />}
      </header>
      {at && <LiveStatusNote />}
      <SourceFigures
        source={name}
        first={
          <div className="first" title="Realized and unrealized, over all subscriptions and versions">
            <dt>Net P&L</dt>
            <dd>
              <Gain of={pnl?.net} />
            </dd>
          </div>
        }
      />
      {row && <StrategyStatus of={row} />}
      {is_provider && !at && <Deliveries source={name} />}
      <OpenPositions source={name} />
      {row?.roles[0] && (
        <section className="strategy-chart">
          <div className="section-head">
            <h2>{row.roles[0].product}</h2>
            {row.roles.length > 1 && (
              <a className="link" href={to('charts')}>
                Other products
              </a>
            )}
          </div>
          <PriceChart product={row.roles[0].product} source={name} strategy={name} />
        </section>
      )}
      <ClosedTrades source={name} />
      {row && !at && <LiveAndBacktest key={row.version} strategy={name} />}
      <div className="two">
        {row && (
          <section>
            <h2>Rules and latest decisions</h2>
            <WhenLoaded
              watch={source}
              empty="The strategy file cannot be read. Check that the file exists and that the server may read it."
            >
              {({ row: text }) => text && <Source of={text} />}
            </WhenLoaded>
          </section>
        )}
        <BudgetAndFollowers name={name} has_versions={!is_provider} />
      </div>
    </>
  );
}

function StrategyActions({ of: { strategy, running } }: { of: Strategy }): JSX.Element | null {
  const me = useMe();
  const { at } = useRoute();
  const change = useRequest(switch_strategy);
  if (!is_operator(me) || at) return null;
  return (
    <>
      {change.problem && <ErrorNotice problem={change.problem} />}
      <a className="button" href={`${to('strategies', strategy)}?edit`}>
        Edit and backtest
      </a>
      <button
        onClick={() => void change.run(strategy, !running)}
        disabled={change.busy}
        title={
          running
            ? 'Stop the strategy from opening positions. The strategy can still close positions.'
            : 'Allow the strategy to open positions from the next price bar'
        }
      >
        {running ? 'Disable' : 'Enable'}
      </button>
    </>
  );
}

function StrategyStatus({ of: row }: { of: Strategy }): JSX.Element {
  const budgets = useBudgets();
  const blocked_counts: [number, string][] = [
    [row.withheld_switched_off, 'while disabled'],
    [row.withheld_rate_limit, 'by the limit on new positions per period'],
    [row.withheld_stop, 'without a valid stop distance or exit level'],
    [row.withheld_by_model, 'by a model'],
    [row.late_openings, 'as too late'],
  ];
  return (
    <>
      <dl className="figures minor">
        <div>
          <dt>Warm-up</dt>
          <dd>
            <WarmUp of={row} />
          </dd>
        </div>
        <div>
          <dt>Status</dt>
          <dd>
            <EnabledStatus of={row} />
          </dd>
        </div>
        <div>
          <dt>Target direction</dt>
          <dd>{targets_text(row)}</dd>
        </div>
        <div>
          <dt>Exposure</dt>
          <dd>
            <Money of={budgets?.exposure_of(row.strategy)} />
          </dd>
        </div>
        <div title={blocked_counts.map(([count, why]) => `${count} ${why}`).join(', ')}>
          <dt>Blocked entry signals</dt>
          <dd>
            {blocked_entry_count(row)}{' '}
            <small>
              {blocked_counts
                .filter(([count]) => count)
                .map(([, why]) => why)
                .join(', ')}
            </small>
          </dd>
        </div>
        <div>
          <dt>Last bar evaluated</dt>
          <dd>{row.moment ? <When at={at_ns(row.moment)} date seconds={false} /> : 'none yet'}</dd>
        </div>
      </dl>
      {row.mistakes.length > 0 && (
        <div className="refused" role="alert">
          <strong>The strategy needs attention.</strong> Version {row.version} stays in use.
          <ul>
            {row.mistakes.map((mistake) => (
              <li key={mistake} className="traceback">
                {mistake}
              </li>
            ))}
          </ul>
        </div>
      )}
    </>
  );
}

function Source({ of: { file, text, version, taken, fired } }: { of: StrategySource }): JSX.Element {
  const by_line = new Map<number, FiredRow[]>();
  for (const one of fired) if (one.line) by_line.set(one.line, [...(by_line.get(one.line) ?? []), one]);
  return (
    <>
      {fired.length === 0 && <p className="muted">No rule of the strategy has triggered yet.</p>}
      <ul className="decided">
        {fired.map((one) => (
          <li key={one.decision.role}>
            <LastDecision by={one} />
          </li>
        ))}
      </ul>
      <p className="muted">
        {file} ({taken ? `version ${version}` : `may differ from version ${version}, which is in use`})
      </p>
      <ol className="source" aria-label={file} tabIndex={0}>
        {text
          .replace(/\n$/, '')
          .split('\n')
          .map((line, index) => {
            const fired_rules = by_line.get(index + 1);
            return (
              <li key={index} className={fired_rules && 'fired'}>
                <code>{line || ' '}</code>
                {fired_rules && <span className="unseen">The rule on this line triggered most recently.</span>}
              </li>
            );
          })}
      </ol>
    </>
  );
}

const direction_label = (direction: number): string => (direction > 0 ? 'long' : direction < 0 ? 'short' : 'flat');

const causes: Record<string, string> = {
  stop: 'the stop-loss',
  take: 'the take-profit',
  trail: 'the trailing stop',
  bars: 'the time limit',
  program: 'the program',
};

function cause_of(rule: string, line: number | undefined, version: string): string {
  const cause = causes[rule];
  if (line) return cause ? `${cause} in line ${line}` : `line ${line}`;
  return `${cause ?? `“${rule}”`} of version ${version}`;
}

/** "BTC-USD: short since 2 Jan 06:12, set by line 19. Inputs: fast 101.2, slow 101.4." */
function LastDecision({ by: { decision, line } }: { by: FiredRow }): JSX.Element {
  const { product, direction, closed_at, rule, evidence, offset, version } = decision;
  return (
    <>
      <strong>
        {product}: {direction_label(direction)}
      </strong>{' '}
      since <When at={closed_at} date seconds={false} />, set by {cause_of(rule, line, version)} (
      <EntryLink entry={offset} />
      ).{' '}
      {evidence.length > 0 && (
        <span className="muted">Inputs: {evidence.map(({ name, value }) => `${name} ${short(value)}`).join(', ')}.</span>
      )}
    </>
  );
}
/** Shortens an indicator value. These are doubles and not money, so rounding is safe. */
const short = (value: string): string => (/^-?\d+\.\d{5,}$/.test(value) ? Number(value).toPrecision(7) : value);

function BudgetAndFollowers({ name, has_versions }: { name: string; has_versions: boolean }): JSX.Element {
  const me = useMe();
  const { at } = useRoute();
  const budgets = useBudgets();
  const followers = useWatch('subscriptions');
  const subscriptions = followers.rows.filter(({ source }) => source === name);
  return (
    <div>
      <section>
        <h2>Exposure budget</h2>
        {budgets && <Budget source={name} budgets={budgets} />}
      </section>
      <section>
        <h2>Subscriptions</h2>
        <WhenLoaded
          watch={{ ...followers, rows: subscriptions }}
          empty="No investor follows it, so its signals are recorded but not traded."
        >
          {() => (
            <Table
              label="Subscriptions"
              rows={subscriptions}
              id={({ subscription }) => subscription}
              href={({ investor, subscription }) => to('investors', investor, subscription)}
              columns={[
                { head: 'Investor', cell: ({ investor }) => <InvestorName of={investor} /> },
                { head: 'Product', cell: ({ product }) => product },
                { head: '', cell: ({ active }) => (active ? '' : <span className="muted">disabled</span>), grow: true },
              ]}
            />
          )}
        </WhenLoaded>
        {is_operator(me) && !at && subscriptions.some(({ position }) => position !== '0') && (
          <Flatten scope={{ kind: 'source', name }} />
        )}
      </section>
      {has_versions && !at && <StrategyVersions strategy={name} />}
    </div>
  );
}
