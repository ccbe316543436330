// Where the market's records differ from ours: what it is, what to try first, and who has to carry it.
import { useContext, useState } from 'react';
import type { DriftRow as Drift } from '../api';
import { command, useRequest } from '../request';
import { operates, useMe } from '../me';
import { Currency } from '../parts/figures';
import { Refused } from '../parts/shown';
import { When } from '../parts/when';
import { useRoute } from '../route';
import { useWatch } from '../watch';
import { AssignDrift, drift_text } from './assign_drift';

export function Drifts(): JSX.Element | null {
  const me = useMe();
  const { at } = useRoute();
  const currency = useContext(Currency);
  const open = useWatch('drifts').rows.filter((drift) => drift.open);
  const [chosen, choose] = useState<Drift>();
  const compare = useRequest((key) => command({ message: 'RequestReconciliation', cause: 'operator' }, key));
  if (!open.length) return null;
  return (
    <section className="drifts">
      <h2>Reconciliation breaks</h2>
      <p className="muted">
        A reconciliation break is a difference between the broker’s records and the account’s. Withdrawals of the affected
        investors are delayed or reduced until an operator decides who bears a difference from the broker’s records. Reconcile
        with the broker again before you assign a difference, because a difference caused by a delayed fill disappears by itself.
      </p>
      <ul className="plain">
        {open.map((drift) => (
          <li key={drift.drift}>
            <span>
              <strong>{drift_text(drift, currency)}</strong>{' '}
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
          Reconcile now
        </button>
      )}
      {compare.problem && <Refused problem={compare.problem} />}
      {chosen && <AssignDrift drift={chosen} close={() => choose(undefined)} />}
    </section>
  );
}
