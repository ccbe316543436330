// The timeline of one intent (a subscription's requested trade), from the signal to the ledger. Each step shows its journal
// entry.
import type { FillRow, IntentRow, IntentTrace, TraceRecord, TraceStage } from '../api';
import { minus, sign } from '../decimal';
import { useMe } from '../me';
import { Breadcrumb } from '../parts/breadcrumb';
import { Money, Price, Quantity } from '../parts/figures';
import { InvestorName } from '../parts/investor_name';
import { WhenLoaded } from '../parts/shown';
import { PlainTable } from '../parts/table';
import { When } from '../parts/when';
import { to } from '../route';
import { range_covering } from '../time_range';
import { is_of_stop } from '../trade_marks';
import { useWatch } from '../watch';
import { signal_address } from './signal_parts';
import { fill_kind_labels, outcome, position_change_text } from './intent_parts';

/** The heading of each stage of a trace. */
const headings: Record<string, string> = {
  S01: 'Intent (requested position change)',
  S02: 'Target position',
  S03: 'Risk check',
  S04: 'Order',
  S05: 'Execution',
  S06: 'Reconciliation',
  S07: 'Outcome',
};

export const trace_address = ({ intent, at }: Pick<FillRow, 'intent' | 'at'>): string | undefined =>
  intent && (is_of_stop(intent) ? to('why', intent, at) : to('why', intent));

/** A resting stop is traced with the last intent before its fill. */
export function StopTimeline({ intent, filled_at }: { intent: string; filled_at?: string }): JSX.Element {
  const before = useWatch('intents', { subscription: intent.split('#')[0], to: filled_at, limit: '1' });
  return (
    <WhenLoaded watch={before} empty="A protective stop closed a position that no intent had opened.">
      {({ row }) => row && <IntentTimeline intent={row.intent} stopped_at={filled_at} />}
    </WhenLoaded>
  );
}

export function IntentTimeline({ intent, stopped_at }: { intent: string; stopped_at?: string }): JSX.Element {
  const [subscription = '', number = ''] = intent.split('#');
  const trace = useWatch('intents/{subscription}/{number}', { subscription, number });
  const range = range_covering(trace.row?.stages.flatMap(({ records }) => records.map(({ at }) => at)) ?? []);
  const during = { subscription, limit: '1000', ...range };
  const intent_row = useWatch(range && 'intents', during).rows.find((row) => row.intent === intent);
  const fills = useWatch(range && 'fills', during).rows.filter((row) => row.intent === intent);
  return (
    <>
      <header className="head">
        <h1>
          <Breadcrumb href={to('why')} title="Trade trace" />
          {intent}
        </h1>
        <span>
          {Number(number) > 1 && (
            <a className="button" href={to('why', `${subscription}#${Number(number) - 1}`)}>
              Previous
            </a>
          )}{' '}
          <a className="button" href={to('why', `${subscription}#${Number(number) + 1}`)}>
            Next
          </a>
        </span>
      </header>
      {stopped_at && (
        <p className="lead">
          This position’s protective stop was filled on <When at={stopped_at} date />.
        </p>
      )}
      <WhenLoaded
        watch={trace}
        empty="The trade had not been requested yet at the selected time. Select a later time in the time bar."
      >
        {({ row }) =>
          row && (
            <div className="story">
              {intent_row && <Trigger intent_row={intent_row} trace={row} />}
              {row.stages
                .filter(({ records }) => records.length)
                .map((stage) => (
                  <Step key={stage.stage} stage={stage} />
                ))}
              {fills.length > 0 && <Ledger fills={fills} trace={row} />}
            </div>
          )
        }
      </WhenLoaded>
    </>
  );
}

const triggers: Record<IntentRow['reason'], string> = {
  signal: 'A signal',
  forced_flat: 'A request to close the position',
  late_fill: 'A late fill',
  withdrawal: 'A withdrawal',
  conversion: 'A currency conversion',
  operator_command: 'An operator command',
  protective_stop: 'A protective stop',
  rebalance: 'A rebalance',
};

function Trigger({ intent_row, trace }: { intent_row: IntentRow; trace: IntentTrace }): JSX.Element {
  const me = useMe();
  return (
    <section>
      <h2>Trigger</h2>
      <p>
        <When at={intent_row.at} date entry={intent_row.offset} />{' '}
        {intent_row.signal.startsWith('close-out:') ? (
          'A close-out'
        ) : !trace.trigger && intent_row.signal && ['signal', 'forced_flat'].includes(intent_row.reason) ? (
          <>
            A signal from{' '}
            {me.role === 'investor' ? (
              intent_row.source
            ) : (
              <a className="link" href={signal_address(intent_row, intent_row.signal)}>
                {intent_row.source}
              </a>
            )}
          </>
        ) : (
          trace.trigger || triggers[intent_row.reason]
        )}{' '}
        changed the {intent_row.product} target position of{' '}
        <a className="link" href={to('investors', intent_row.investor, intent_row.subscription)}>
          <InvestorName of={intent_row.investor} />
        </a>{' '}
        {position_change_text(intent_row.target, minus(intent_row.target, intent_row.wanted))}. Status: {outcome(intent_row)}.
      </p>
    </section>
  );
}

const Step = ({ stage: { stage, name, records } }: { stage: TraceStage }): JSX.Element => (
  <section>
    <h2 title={`${stage}, ${name}`}>{headings[stage] ?? name}</h2>
    {records.length <= shown_max ? (
      <Records of={records} />
    ) : (
      <>
        <Records of={records.slice(0, 2)} />
        <details>
          <summary>{records.length - 2} more</summary>
          <Records of={records.slice(2)} />
        </details>
      </>
    )}
  </section>
);
const shown_max = 6;

const Records = ({ of: records }: { of: TraceRecord[] }): JSX.Element => (
  <ol>
    {records.map((record, index) => (
      <Record key={`${record.offset}/${index}`} record={record} />
    ))}
  </ol>
);

const Record = ({ record: { at, offset, what, text, note } }: { record: TraceRecord }): JSX.Element => (
  <li className={/Rejected|Denied|Released/.test(what) ? 'refusal' : ''}>
    <When at={at} date entry={offset} />
    <span>
      {text}
      {note && <span className="faint"> {note}</span>}
    </span>
    <span className="faint wide">
      {what} {offset}
    </span>
  </li>
);

function Ledger({ fills, trace }: { fills: FillRow[]; trace: IntentTrace }): JSX.Element {
  return (
    <section>
      <h2>Fills and cash flow</h2>
      <PlainTable label="Fills and cash flow">
        <thead>
          <tr>
            <th>Time</th>
            <th className="right">Quantity</th>
            <th className="right">Price</th>
            <th className="right">Fees</th>
            <th className="right">Cash flow</th>
            <th className="wide">Execution</th>
          </tr>
        </thead>
        <tbody>
          {[...fills].reverse().map((fill) => (
            <tr key={`${fill.offset}/${fill.number}`}>
              <td>
                <When at={fill.at} entry={fill.offset} />
              </td>
              <td className="right">
                <Quantity of={fill.quantity} with_sign />
              </td>
              <td className="right">
                <Price of={fill.price} />
              </td>
              <td className="right">
                <Money of={fill.fee} currency={fill.currency} />
              </td>
              <td className="right">
                <Money of={fill.cash} with_sign currency={fill.currency} />
              </td>
              <td className="wide muted">{fill_kind_labels[fill.kind]}</td>
            </tr>
          ))}
        </tbody>
        <tfoot>
          <tr>
            <th scope="row">{sign(trace.filled) < 0 ? 'Sold' : 'Bought'}</th>
            <td className="right">
              <Quantity of={trace.filled} with_sign />
            </td>
            <td />
            <td className="right">
              <Money of={trace.fees} currency={fills[0]?.currency} />
            </td>
            <td className="right">
              <Money of={trace.cash} with_sign currency={fills[0]?.currency} />
            </td>
            <td className="wide" />
          </tr>
        </tfoot>
      </PlainTable>
    </section>
  );
}
