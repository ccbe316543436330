// Where the market's records differ from ours: what it is, what to try first, and who has to carry it.
import { useState, type FormEvent } from 'react';
import type { DriftRow as Drift } from '../api';
import { command, useAsk } from '../ask';
import { is_number, size } from '../decimal';
import { operates, useMe } from '../me';
import { Dialog } from '../parts/dialog';
import { Price, Quantity } from '../parts/figures';
import { Refused } from '../parts/shown';
import { When } from '../parts/when';
import { useRoute } from '../route';
import { useWatch } from '../watch';

export function Drifts(): JSX.Element | null {
  const me = useMe();
  const { at } = useRoute();
  const open = useWatch('drifts').rows.filter((drift) => drift.open);
  const [chosen, choose] = useState<Drift>();
  const compare = useAsk((key) => command({ message: 'RequestReconciliation', cause: 'operator' }, key));
  if (!open.length) return null;
  return (
    <section className="drifts">
      <h2>Reconciliation breaks</h2>
      <p className="muted">
        The broker’s records differ from Tallystick’s. No investor is charged for a reconciliation break until you assign it.
        Reconcile again before you assign a break, because a break caused by a delayed fill closes by itself.
      </p>
      <ul className="plain">
        {open.map((drift) => (
          <li key={drift.drift}>
            <span>
              <strong>
                {drift.product || drift.currency} <Amount of={drift} />
              </strong>{' '}
              <span className="muted">
                {drift.cause?.replace(/[:\s]+$/, '') || `expected ${drift.expected}, reported ${drift.reported}`}, since{' '}
                <When at={drift.first_seen} date />
              </span>
            </span>
            {operates(me) && !at && <button onClick={() => choose(drift)}>Assign…</button>}
          </li>
        ))}
      </ul>
      {operates(me) && !at && (
        <button onClick={() => void compare.run()} disabled={compare.busy}>
          Reconcile now{' '}
        </button>
      )}
      {compare.problem && <Refused problem={compare.problem} />}
      {chosen && <Settle drift={chosen} close={() => choose(undefined)} />}
    </section>
  );
}

/** A break is shown exactly, because rounding could hide it. */
const Amount = ({ of: drift }: { of: Drift }): JSX.Element => (
  <Quantity of={drift.kind === 'cash' ? drift.amount : drift.difference} way />
);

const holders = 'all holders'; // no subscription's name has spaces

function Settle({ drift, close }: { drift: Drift; close: () => void }): JSX.Element {
  const owners = useWatch('subscriptions').rows.filter(({ product }) => !drift.product || product === drift.product);
  const [owner, set_owner] = useState('');
  const [price, set_price] = useState('');
  const [reason, set_reason] = useState('');
  const settle = useAsk((key, subscription: string, at_price: string, why: string) =>
    command(
      {
        message: 'ResolveDrift',
        drift: Number(drift.drift),
        reason: why,
        ...(subscription === holders ? { pro_rata: true } : { subscription }),
        ...(at_price && { price: at_price }),
      },
      key,
    ),
  );
  const by_price = drift.kind !== 'cash';
  const right = owner !== '' && reason !== '' && (!by_price || is_number(price));
  const submit = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    if (right && (await settle.run(owner, price, reason))) close();
  };
  return (
    <Dialog title="Assign reconciliation break" close={close}>
      <form className="fields" onSubmit={submit}>
        <p>
          <Amount of={drift} /> {drift.product || drift.currency}. The break is booked to the subscription that you select. You
          cannot undo this.
        </p>
        <label>
          Subscription
          <select value={owner} onChange={(event) => set_owner(event.target.value)}>
            <option value="">Select…</option>
            {drift.product && owners.length > 1 && <option value={holders}>All holders, pro rata</option>}
            {owners.map(({ subscription, position }) => (
              <option key={subscription} value={subscription}>
                {subscription}, position size {size(position)}
              </option>
            ))}
          </select>
        </label>
        {by_price && (
          <label>
            Execution price
            <input inputMode="decimal" value={price} onChange={(event) => set_price(event.target.value)} />
          </label>
        )}
        <label>
          {' '}
          Reason
          <input value={reason} onChange={(event) => set_reason(event.target.value)} />
        </label>
        {settle.problem && <Refused problem={settle.problem} />}
        <button className="main" disabled={!right || settle.busy}>
          Assign to {owner || '…'}
          {by_price && is_number(price) && (
            <>
              {' '}
              at <Price of={price} />
            </>
          )}
        </button>
      </form>
    </Dialog>
  );
}
