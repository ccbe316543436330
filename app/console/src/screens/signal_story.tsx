// The trace of one signal: the subscriptions that followed it, their intents, the resulting trades and their costs.
import { sign } from '../decimal';
import { Breadcrumb } from '../parts/breadcrumb';
import { Price } from '../parts/figures';
import { WhenLoaded } from '../parts/shown';
import { When } from '../parts/when';
import { to, useRoute } from '../route';
import { ms_of } from '../time';
import { just_after, range_covering } from '../time_range';
import { useWatch } from '../watch';
import { direction_text } from './signal_parts';
import { IntentTable } from './intent_parts';

export function SignalStory({ source, name }: { source: string; name: string }): JSX.Element {
  const { query } = useRoute();
  const time = query.get('time');
  const until = time && !Number.isNaN(ms_of(time)) ? just_after(time) : undefined;
  const signals = useWatch('signals', { source, product: query.get('product') ?? undefined, to: until, limit: '1000' });
  const signal = signals.rows.find(({ key }) => key === name);
  const scope = { source, product: signal?.product, limit: '1000' };
  const immediate = useWatch(signal && 'intents', { ...scope, ...(signal && range_covering([signal.at])) });
  // Intents that waited for an exit.
  const delayed = useWatch(signal && 'intents', { ...scope, from: signal && just_after(signal.at) });
  const rows = [...delayed.rows, ...immediate.rows].filter((row) => row.signal === name);
  return (
    <>
      <header className="head">
        <h1>
          <Breadcrumb href={to('why')} title="Trade trace" />
          {source}, {name}
        </h1>
      </header>
      {signal && (
        <p className="lead">
          <When at={signal.at} date entry={signal.offset} />: {source} signalled{' '}
          <strong>
            {direction_text(signal.direction)} {signal.product}
          </strong>
          {sign(signal.price) > 0 && (
            <>
              {' '}
              at <Price of={signal.price} />
            </>
          )}
          . Investor subscriptions that received the signal: {signal.subscriptions}. Intents (requested position changes) that the
          signal caused: {signal.intents}.
        </p>
      )}
      <WhenLoaded
        watch={{ ...(signal ? immediate : signals), rows, row: rows[0] }}
        empty={
          signal
            ? 'The signal led to no trade. Every subscribed investor already had the signalled position or could not open it.'
            : 'The signal was not found. Select it from the list of signals.'
        }
      >
        {() => <IntentTable rows={rows} />}
      </WhenLoaded>
    </>
  );
}
