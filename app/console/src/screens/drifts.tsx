// Reconciliation with the broker, and the differences that wait to be assigned.
import { useContext, useEffect, useRef, useState } from 'react';
import type { DriftRow as Drift, ReconciliationReport } from '../api';
import { below, useRequest } from '../request';
import { operates, useMe } from '../me';
import { Currency } from '../parts/figures';
import { Refused, Shown } from '../parts/shown';
import { When } from '../parts/when';
import { useRoute } from '../route';
import { useWatch } from '../watch';
import { AssignDrift, drift_text } from './assign_drift';

export function Reconciliation(): JSX.Element {
  const me = useMe();
  const { at } = useRoute();
  const drifts = useWatch('drifts');
  const compare = useRequest((key) => below<ReconciliationReport>('/reconciliations', {}, key));
  const open = drifts.rows.filter((drift) => drift.open);
  // A result is out of date once a break contradicts it, whichever console or reconciliation changed that break.
  const open_before = useRef(open.length);
  useEffect(() => {
    const change = open.length - open_before.current;
    open_before.current = open.length;
    if (compare.answer && (compare.answer.clean ? change > 0 : change < 0)) compare.forget();
  }, [open.length, compare.answer, compare.forget]);
  return (
    <>
      <header className="head">
        <h1>Reconciliation</h1>
        {operates(me) && !at && (
          <button onClick={() => void compare.run()} disabled={compare.busy}>
            {compare.busy ? 'Waiting for the broker…' : 'Reconcile now'}
          </button>
        )}
      </header>
      {compare.problem && <Refused problem={compare.problem} />}
      <div role="status">
        {compare.answer?.lines.map((line) => (
          <p key={line} className="lead">
            {line}
          </p>
        ))}
      </div>
      <Shown watch={{ ...drifts, rows: open }} empty="No reconciliation break is open.">
        {({ rows }) => <Drifts open={rows} />}
      </Shown>
    </>
  );
}

function Drifts({ open }: { open: Drift[] }): JSX.Element {
  const me = useMe();
  const { at } = useRoute();
  const currency = useContext(Currency);
  const [chosen, choose] = useState<Drift>();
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
      {chosen && <AssignDrift drift={chosen} close={() => choose(undefined)} />}
    </section>
  );
}
