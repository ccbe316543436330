// The Halt and Resume buttons. A halt blocks new entries and cancels open entry orders. Positions are kept and exits still run.
import { useState, type FormEvent } from 'react';
import type { RearmTold, StopTold } from './api';
import { below, useRequest } from './request';
import { Flatten } from './flatten';
import { operates, useMe } from './me';
import { Dialog } from './parts/dialog';
import { Quantity } from './parts/figures';
import { Refused } from './parts/shown';
import { useRoute } from './route';

export function Stop(): JSX.Element | null {
  const me = useMe();
  const { account } = useRoute();
  const [open, set_open] = useState(false);
  const stop = useRequest((key) => below<StopTold>('/stop', {}, key));
  if (!operates(me) || !account) return null;
  const press = (): void => {
    set_open(true);
    void stop.run();
  };
  return (
    <>
      <button
        className="stop"
        onClick={press}
        title="Block new positions and cancel the orders that would open them. Existing positions are kept."
      >
        Halt
      </button>
      {open && (
        <Dialog
          title={stop.busy ? 'Halting…' : stop.answer ? 'Trading halted' : 'Halt not confirmed'}
          close={() => set_open(false)}
        >
          <div role="status">
            {stop.problem && (
              <>
                <Refused problem={stop.problem} />
                <button className="main" onClick={press}>
                  Retry halt
                </button>
              </>
            )}
            {stop.answer && <WhatStopped answer={stop.answer} />}
          </div>
        </Dialog>
      )}
    </>
  );
}

const still_open = 'still works'; // the API's status value for an order that has not ended

function WhatStopped({ answer }: { answer: StopTold }): JSX.Element {
  return (
    <>
      <p>
        New positions are blocked. Existing positions are kept and can still be closed.{' '}
        {answer.orders.length === 0 && answer.working === 0 && 'No orders needed to be cancelled.'}
        {answer.working > 0 && (
          <strong>
            {answer.working === 1 ? '1 order is' : `${answer.working} orders are`} still open. To retry the cancellation, press
            Halt again.
          </strong>
        )}
      </p>
      {answer.orders.length > 0 && (
        <ul className="plain">
          {answer.orders.map(({ order, product, side, quantity, filled, now }) => (
            <li key={order} title={order}>
              <span>
                {side} <Quantity of={quantity} /> {product}
              </span>
              <span className={now === still_open ? 'loss' : 'muted'}>
                {now === still_open ? 'still open' : now}
                {filled !== '0' && (
                  <>
                    , <Quantity of={filled} /> filled
                  </>
                )}
              </span>
            </li>
          ))}
        </ul>
      )}
      {[answer.note, ...answer.remarks].filter(Boolean).map((said) => (
        <p key={said} className="muted">
          {said}
        </p>
      ))}
      <h3>Close positions</h3>
      <Flatten />
      <h3>Resume trading</h3>
      <Rearm />
    </>
  );
}

function Rearm({ done }: { done?: () => void }): JSX.Element {
  const [reason, set_reason] = useState('');
  const rearm = useRequest((key, why: string) => below<RearmTold>('/rearm', { reason: why }, key));
  const submit = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    if (await rearm.run(reason)) done?.();
  };
  if (rearm.answer)
    return (
      <div role="status">
        <p>Trading resumed.</p>
        {rearm.answer.remarks.map((remark) => (
          <p key={remark} className="muted">
            {remark}
          </p>
        ))}
      </div>
    );
  return (
    <form className="row" onSubmit={submit}>
      <input
        aria-label="Reason"
        placeholder="Reason for resuming"
        value={reason}
        onChange={(event) => set_reason(event.target.value)}
        required
      />
      <button disabled={rearm.busy}>Resume</button>
      {rearm.problem && <Refused problem={rearm.problem} />}
    </form>
  );
}

/** The button in the banner of a halt. */
export function Resume(): JSX.Element {
  const [open, set_open] = useState(false);
  return (
    <>
      <button onClick={() => set_open(true)}>Resume…</button>
      {open && (
        <Dialog title="Resume trading" close={() => set_open(false)}>
          <p>
            Trading signals that arrived during the halt are not executed afterwards. Trading restarts with the next new signal.
          </p>
          <Rearm done={() => set_open(false)} />
        </Dialog>
      )}
    </>
  );
}
