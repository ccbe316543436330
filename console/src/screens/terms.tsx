// A subscription's sizing terms, and whether it is enabled. The terms size each entry. They do not limit its loss.
import { useState, type FormEvent } from 'react';
import type { CommandTold, HoldingRow as Holding } from '../api';
import { command, useAsk } from '../ask';
import { is_number, percent, ratio, times } from '../decimal';
import { operates, useMe } from '../me';
import { Dialog } from '../parts/dialog';
import { Money } from '../parts/figures';
import { Refused } from '../parts/shown';
import { SizingNote, TakeBack } from './capital';

type Terms = { [name: string]: string | boolean };

const terms_of = ({ risk_fraction, leverage_max, loss_max, notional_max, stop_required, active }: Holding): Terms => ({
  risk_fraction,
  leverage_max,
  stop_required,
  active,
  ...(loss_max && { loss_max }),
  ...(notional_max && { notional_max }),
});

export function TermsOf({ holding }: { holding: Holding }): JSX.Element {
  const me = useMe();
  const [open, set_open] = useState(false);
  const [taking, set_taking] = useState(false);
  const change = useAsk<CommandTold, [Terms]>((key, terms) =>
    command(
      {
        message: 'ChangeSubscription',
        subscription: holding.subscription,
        investor: holding.investor,
        terms,
        ...(holding.entry && { entry: holding.entry }),
      },
      key,
    ),
  );
  return (
    <div className="terms">
      <p className="muted">
        Position sizing: risk fraction {percent(holding.risk_fraction, 2)}
        {holding.loss_max && (
          <>
            {' '}
            (capped at <Money of={holding.loss_max} />)
          </>
        )}
        , maximum leverage {holding.leverage_max}×
        {holding.notional_max && (
          <>
            , maximum notional <Money of={holding.notional_max} />
          </>
        )}
        . These terms set the size of a position and do not limit its loss.
        {holding.entry && ` Positions are opened with ${holding.entry.type.replace('_', '-')} orders.`}
      </p>
      <div className="row">
        <button onClick={() => void change.run({ ...terms_of(holding), active: !holding.active })} disabled={change.busy}>
          {holding.active ? 'Disable' : 'Enable'}
        </button>
        <button onClick={() => set_open(true)}>Edit sizing…</button>
        {operates(me) && <button onClick={() => set_taking(true)}>Release capital…</button>}
      </div>
      {change.problem && <Refused problem={change.problem} />}
      {taking && <TakeBack investor={holding.investor} subscription={holding.subscription} close={() => set_taking(false)} />}
      {open && (
        <Change
          holding={holding}
          close={() => set_open(false)}
          run={change.run}
          problem={change.problem && <Refused problem={change.problem} />}
        />
      )}
    </div>
  );
}

function Change({
  holding,
  close,
  run,
  problem,
}: {
  holding: Holding;
  close: () => void;
  run: (terms: Terms) => Promise<CommandTold | undefined>;
  problem: JSX.Element | undefined;
}): JSX.Element {
  const [risk, set_risk] = useState(times(holding.risk_fraction, '100'));
  const [leverage, set_leverage] = useState(holding.leverage_max);
  const right = is_number(risk) && is_number(leverage);
  const submit = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    if (right && (await run({ ...terms_of(holding), risk_fraction: ratio(risk, '100', 9) ?? '0', leverage_max: leverage })))
      close();
  };
  return (
    <Dialog title={`Position sizing for ${holding.subscription}`} close={close}>
      <form className="fields" onSubmit={submit}>
        <label>
          Risk fraction (% of capital)
          <input inputMode="decimal" value={risk} onChange={(event) => set_risk(event.target.value)} />
        </label>
        <label>
          Maximum leverage
          <input inputMode="decimal" value={leverage} onChange={(event) => set_leverage(event.target.value)} />
        </label>
        <SizingNote />
        <p className="muted">Changes apply to the next position that the subscription opens.</p>
        {problem}
        <button className="main" disabled={!right}>
          Save
        </button>
      </form>
    </Dialog>
  );
}
