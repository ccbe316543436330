// On an account that is new: what to do, in order, and what is done already.
import type { Overview } from '../api';
import { to } from '../route';
import { useWatch } from '../watch';

export function FirstSteps({ of: row }: { of: Overview }): JSX.Element | null {
  const subscriptions = useWatch('subscriptions');
  const signals = useWatch('signals', { limit: '1' });
  const follows = subscriptions.rows.length > 0;
  const signalled = signals.rows.length > 0;
  const known = subscriptions.offset !== undefined && signals.offset !== undefined;
  if (!known || (row.investors && follows && signalled)) return null;
  const steps = [
    {
      done: row.investors > 0,
      what: <a href={to('investors')}>Add an investor</a>,
      how: 'and record their first deposit.',
    },
    {
      done: row.prices_at !== undefined,
      what: 'Load market data',
      how: <code>tally play --bars BTC-USD=generate:1000:1 --speed 60</code>,
    },
    {
      done: follows,
      what: <a href={to('investors')}>Add a subscription</a>,
      how: 'so that an investor copies the trades of a strategy or signal provider.',
    },
    { done: signalled, what: 'Wait for a trading signal', how: 'or send one with ', or: <code>tally signal send</code> },
  ];
  return (
    <section className="steps">
      <h2>Getting started</h2>
      <ol>
        {steps.map(({ done, what, how, or }, index) => (
          <li key={index} className={done ? 'done' : ''}>
            <span className="unseen">{done ? 'done: ' : 'to do: '}</span>
            <strong>{what}</strong> {how}
            {or}
          </li>
        ))}
      </ol>
    </section>
  );
}
