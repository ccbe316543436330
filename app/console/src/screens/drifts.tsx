// Reconciliation with the broker, and the differences that wait to be assigned.
import { useContext, useEffect, useRef, useState } from 'react';
import type { DriftRow as Drift, ReconciliationReport } from '../api';
import { differences_of, no_differences } from '../differences';
import { post_to_account, useRequest } from '../request';
import { is_operator, useMe } from '../me';
import { CommandDialog } from '../parts/command_dialog';
import { Currency, MoneyPlaces } from '../parts/figures';
import { NoticeBody } from '../parts/notice';
import { ErrorNotice } from '../parts/shown';
import { When } from '../parts/when';
import { useRoute } from '../route';
import { useWatch } from '../watch';
import { AssignDrift, drift_text } from './assign_drift';
import { RestoreSteps } from './lost_fills';

const reconcile = (key: string): Promise<ReconciliationReport> => post_to_account('/reconciliations', {}, key);

export function Reconcile({ close }: { close: () => void }): JSX.Element {
  const request = useRequest(reconcile);
  return (
    <CommandDialog
      title="Reconcile"
      summary="Compare the books with the broker’s cash and positions now?"
      confirm={request.busy ? 'Waiting for the broker…' : 'Reconcile'}
      request={request}
      send={() => void request.run()}
      close={close}
    />
  );
}

export function Reconciliation(): JSX.Element {
  const me = useMe();
  const { at } = useRoute();
  const drifts = useWatch('drifts');
  const overview = useWatch('').row;
  const places = useContext(MoneyPlaces);
  const differences = overview ? differences_of(overview, places) : [];
  const compare = useRequest(reconcile);
  const open = drifts.rows.filter((drift) => drift.open);
  // Discard the displayed result once the list of breaks contradicts it, even if another console or reconciliation changed the
  // list.
  const open_before = useRef(open.length);
  useEffect(() => {
    const change = open.length - open_before.current;
    open_before.current = open.length;
    if (compare.answer && (compare.answer.clean ? change > 0 : change < 0)) compare.forget();
  }, [open.length, compare.answer, compare.forget]);
  return (
    <section aria-label="Reconciliation">
      <div className="broker-check">
        {overview && (
          <ul className="health">
            <li className={overview.reconciled_at ? '' : 'bad'}>
              Broker last checked: {overview.reconciled_at ? <When at={overview.reconciled_at} date seconds={false} /> : 'never'}
            </li>
            {overview.reconciled_at && differences.length === 0 && <li>{no_differences}</li>}
            {differences.map((text) => (
              <li key={text} className="bad">
                {text}
              </li>
            ))}
          </ul>
        )}
        {is_operator(me) && !at && (
          <button onClick={() => void compare.run()} disabled={compare.busy}>
            {compare.busy ? 'Waiting for the broker…' : 'Reconcile now'}
          </button>
        )}
      </div>
      {compare.problem && <ErrorNotice problem={compare.problem} />}
      <div role="status">{compare.answer && <NoticeBody of={compare.answer.notice} />}</div>
      {is_operator(me) && !at && <RestoreSteps />}
      {open.length > 0 && <Drifts open={open} />}
    </section>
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
        Withdrawals can be delayed or reduced until you decide who bears a break. Reconcile again first, because a break that a
        delayed fill caused disappears by itself.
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
            {is_operator(me) && !at && <button onClick={() => choose(drift)}>Assign…</button>}
          </li>
        ))}
      </ul>
      {chosen && <AssignDrift drift={chosen} close={() => choose(undefined)} />}
    </section>
  );
}
