// The dialog that closes positions at market. Flattening is a separate decision, and is never part of a halt.
import { useState } from 'react';
import type { FlattenTold } from './api';
import { post_to_account, useRequest } from './request';
import { Quantity } from './parts/figures';
import { useSubscriptionTitles } from './parts/investor_name';
import { NoticeBody } from './parts/notice';
import { ErrorNotice } from './parts/shown';

type Scope = { kind: 'investor' | 'subscription' | 'source'; name: string };

export function Flatten({ scope }: { scope?: Scope }): JSX.Element {
  const [confirming, set_confirming] = useState(false);
  const close = useRequest((key) => post_to_account<FlattenTold>('/flatten', { confirm: true, ...(scope && { scope }) }, key));
  if (close.answer) return <ClosingPositions of={close.answer} />;
  return (
    <div className="row">
      {confirming ? (
        <button className="stop" onClick={() => void close.run()} disabled={close.busy}>
          {close.busy ? 'Closing…' : 'Confirm: close at market now'}
        </button>
      ) : (
        <button onClick={() => set_confirming(true)}>Close all positions{scope && ` of ${scope.name}`}…</button>
      )}
      {close.problem && <ErrorNotice problem={close.problem} />}
    </div>
  );
}

export function ClosingPositions({ of: { positions, notice } }: { of: FlattenTold }): JSX.Element {
  const title_of = useSubscriptionTitles();
  return (
    <div role="status">
      <p>{positions.length ? 'The following positions are being closed at the market price:' : 'There are no open positions.'}</p>
      <ul className="plain">
        {positions.map(({ subscription, held, left, closed }) => (
          <li key={subscription}>
            <span>
              {title_of(subscription)}: <Quantity of={held} with_sign />
            </span>
            <span className="muted">
              {!closed ? (
                <>
                  <Quantity of={left} with_sign /> still to close
                </>
              ) : (
                'closed'
              )}
            </span>
          </li>
        ))}
      </ul>
      <NoticeBody of={notice} />
    </div>
  );
}
