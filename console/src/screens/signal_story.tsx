// One signal, and forward: who followed, what they wished for, what was traded and what it cost.
import { sign } from '../decimal';
import { Price } from '../parts/figures';
import { Paged, usePaged } from '../parts/paged';
import { When } from '../parts/when';
import { to } from '../route';
import { useWatch } from '../watch';
import { says } from './signal_parts';
import { WishTable } from './wish_parts';

export function SignalStory({ source, name }: { source: string; name: string }): JSX.Element {
  const signal = useWatch('signals', { source, key: name, limit: '1' }).row;
  const intents = usePaged('intents', { source, signal: name });
  return (
    <>
      <header className="head">
        <h1>
          <a className="muted" href={to('why')}>
            Trade trace
          </a>{' '}
          <span className="faint">/</span> {source}, {name}
        </h1>
      </header>
      {signal && (
        <p className="lead">
          <When at={signal.at} date entry={signal.offset} />: {source} signalled{' '}
          <strong>
            {says(signal.direction)} {signal.product}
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
      <Paged
        of={intents}
        empty="The signal led to no trade. Every subscribed investor already had the signalled position or could not open it."
      >
        {(page) => <WishTable {...page} />}
      </Paged>
    </>
  );
}
