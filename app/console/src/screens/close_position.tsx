// The dialog that closes one subscription's position at the market price.
import { useState } from 'react';
import type { FlattenTold, SubscriptionStatement } from '../api';
import { post_to_account, useRequest } from '../request';
import { sign, size } from '../decimal';
import { ClosingPositions } from '../flatten';
import { useMe } from '../me';
import { Dialog } from '../parts/dialog';
import { Quantity } from '../parts/figures';
import { ErrorNotice } from '../parts/shown';
import { useRoute } from '../route';
import { holding_source } from '../sources';

export function ClosePosition({ line }: { line: SubscriptionStatement }): JSX.Element | null {
  const { role } = useMe();
  const { at } = useRoute();
  const [open, set_open] = useState(false);
  const offered = !at && sign(line.position) !== 0 && (role === 'operator' || role === 'investor');
  if (!offered && !open) return null;
  return (
    <div className="close-position">
      {offered && <button onClick={() => set_open(true)}>Close position…</button>}
      {open && <Confirmation line={line} close={() => set_open(false)} />}
    </div>
  );
}

function Confirmation({ line, close }: { line: SubscriptionStatement; close: () => void }): JSX.Element {
  const path = `/subscriptions/${encodeURIComponent(line.subscription)}/close`;
  const request = useRequest((key) => post_to_account<FlattenTold>(path, { confirm: true }, key));
  return (
    <Dialog title={`Close the position in ${line.product}`} close={close}>
      {request.answer ? (
        <>
          <ClosingPositions of={request.answer} />
          <button className="main" onClick={close}>
            Done
          </button>
        </>
      ) : (
        <>
          <p>
            {sign(line.position) > 0 ? 'Sell' : 'Buy'} <Quantity of={size(line.position)} /> {line.product} at the market price?
          </p>
          {line.active && (
            <p className="muted">
              {line.source === holding_source
                ? 'Its money, and its share of new deposits, then stay cash until a rebalance or a late entry buys it again.'
                : `The subscription stays active, so a later signal from ${line.source} can open a new position.`}
            </p>
          )}
          {request.problem && <ErrorNotice problem={request.problem} />}
          <div className="row">
            <button onClick={close}>Cancel</button>
            <button className="stop" disabled={request.busy} onClick={() => void request.run()}>
              {request.busy ? 'Closing…' : 'Confirm: close at market'}
            </button>
          </div>
        </>
      )}
    </Dialog>
  );
}
