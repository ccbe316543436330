// A subscription's settings: its sizing terms, its loss limit, and whether it is enabled. Only the loss limit closes a position.
import { useState, type FormEvent } from 'react';
import type { CommandTold, HoldingRow as Holding, SubscriptionStatement } from '../api';
import { command, useRequest, type RequestState } from '../request';
import { compare, percent } from '../decimal';
import { is_operator, useMe } from '../me';
import { ConfirmedForm } from '../parts/confirmed_form';
import { Dialog } from '../parts/dialog';
import { Amount, Money } from '../parts/figures';
import { NumberField, useAmount, useNumber, usePercentage } from '../parts/number_field';
import { ErrorNotice } from '../parts/shown';
import { follows_signals } from '../trade_text';
import { SizingNote, ReleaseCapital } from './capital';
import { Convert } from './convert';
import { CoverQuestion, is_leveraged } from './shortfall_cover';

/** The settings to change. A loss limit of null switches the limit off. */
type Edits = {
  risk_fraction?: string;
  leverage_max?: string;
  active?: boolean;
  loss_limit?: string | null;
  auto_convert?: boolean;
};
type Props = { line: SubscriptionStatement; holding: Holding };

/** The server takes only the fields named in `only`, so a page that is out of date cannot undo another change. */
function useChange({ subscription, investor, risk_fraction, leverage_max }: Holding): RequestState<CommandTold, [Edits]> {
  return useRequest((key, edits: Edits) => {
    const { loss_limit, auto_convert, ...terms } = edits;
    return command(
      {
        message: 'ChangeSubscription',
        subscription,
        investor,
        terms: { risk_fraction, leverage_max, ...terms },
        only: Object.keys(edits).filter((name) => name !== 'auto_convert'),
        auto_convert,
        ...(loss_limit && { loss_limit }),
      },
      key,
    );
  });
}

export function TermsOf({ line, holding }: Props): JSX.Element {
  const me = useMe();
  const [open, set_open] = useState<'sizing' | 'loss limit' | 'release' | 'convert'>();
  const change = useChange(holding);
  const close = (): void => set_open(undefined);
  const follows = follows_signals(line.source);
  return (
    <section className="terms">
      <h4>Settings</h4>
      {is_operator(me) && (
        <p className="muted">
          Capital, including its cash and unpaid amounts: <Money of={line.virtual_capital} />
        </p>
      )}
      {follows && <SizingTerms of={holding} />}
      {line.loss_limit ? (
        <p className="muted">
          Loss limit: if the equity in {line.product} falls below <Money of={line.loss_limit} />, the position is closed and the
          remaining money is withdrawn.
        </p>
      ) : (
        follows && (
          <p className="muted">
            No loss limit is set, so a losing position stays open until a signal or a standing instruction closes it.
          </p>
        )
      )}
      <div className="row">
        <button onClick={() => void change.run({ active: !holding.active })} disabled={change.busy}>
          {holding.active ? 'Disable' : 'Enable'}
        </button>
        {follows && <button onClick={() => set_open('sizing')}>Edit sizing…</button>}
        <button onClick={() => set_open('loss limit')}>Loss limit…</button>
        {is_operator(me) && <button onClick={() => set_open('release')}>Release capital…</button>}
        {line.currency && <button onClick={() => set_open('convert')}>Convert cash…</button>}
        {line.currency && (
          <button onClick={() => void change.run({ auto_convert: !holding.auto_convert })} disabled={change.busy}>
            {holding.auto_convert ? 'Stop converting automatically' : `Buy ${line.currency} before each entry`}
          </button>
        )}
      </div>
      {change.problem && <ErrorNotice problem={change.problem} />}
      {open === 'sizing' && <Sizing line={line} holding={holding} close={close} />}
      {open === 'loss limit' && <LossLimit line={line} holding={holding} close={close} />}
      {open === 'convert' && <Convert line={line} holding={holding} close={close} />}
      {open === 'release' && <ReleaseCapital investor={holding.investor} subscription={holding.subscription} close={close} />}
    </section>
  );
}

const SizingTerms = ({ of: holding }: { of: Holding }): JSX.Element => (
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
        , maximum position value <Money of={holding.notional_max} />
      </>
    )}
    . The sizing settings determine how large a position is, and do not limit its loss.
    {holding.entry && ` Positions are opened with ${holding.entry.type.replace('_', '-')} orders.`}
  </p>
);

function Sizing({ line: { ceiling }, holding, close }: Props & { close: () => void }): JSX.Element {
  const me = useMe();
  const [before] = useState(holding);
  const risk = usePercentage(before.risk_fraction);
  const leverage = useNumber(before.leverage_max);
  const change = useChange(holding);
  const edits: Edits = {
    ...(risk.value !== before.risk_fraction && { risk_fraction: risk.value }),
    ...(leverage.value !== before.leverage_max && { leverage_max: leverage.value }),
  };
  const above = (value: string | undefined, most: string): boolean => value !== undefined && compare(value, most) > 0;
  const too_high = !is_operator(me) && (above(risk.value, ceiling.risk_fraction) || above(leverage.value, ceiling.leverage_max));
  const ready = !too_high && risk.value !== undefined && leverage.value !== undefined && Object.keys(edits).length > 0;
  const submit = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    if (ready && (await change.run(edits))) close();
  };
  return (
    <Dialog title={`Position sizing for ${holding.product}`} close={close}>
      <form className="fields" onSubmit={submit}>
        <NumberField of={risk}>Risk fraction (% of capital)</NumberField>
        <NumberField of={leverage}>Maximum leverage</NumberField>
        <p className={too_high ? 'loss' : 'muted'}>
          {is_operator(me)
            ? 'A value that you set as an operator also becomes the highest value that the investor may choose.'
            : `The operator allows you a risk fraction of up to ${percent(ceiling.risk_fraction, 7)} and a leverage of up to ` +
              `${ceiling.leverage_max}×.`}{' '}
          New sizing settings apply from the next position that is opened.
        </p>
        <SizingNote />
        <CoverQuestion shorts={false} leverage={is_leveraged(leverage.value)} />
        {change.problem && <ErrorNotice problem={change.problem} />}
        <button className="main" disabled={!ready || change.busy}>
          Save
        </button>
      </form>
    </Dialog>
  );
}

function LossLimit({ line, holding, close }: Props & { close: () => void }): JSX.Element {
  const level = useAmount(line.loss_limit);
  const change = useChange(holding);
  const send = async (): Promise<void> => {
    if (await change.run({ loss_limit: level.value ?? null })) close();
  };
  const summary = level.value ? (
    <>
      Close the position and withdraw the remaining money if the equity in {line.product} falls below{' '}
      <Amount of={level.value} />?
    </>
  ) : (
    !level.problem && line.loss_limit && `Remove the loss limit for ${line.product}?`
  );
  return (
    <Dialog title={`Loss limit for ${line.product}`} close={close}>
      <ConfirmedForm summary={summary} confirm="Confirm" send={() => void send()} request={change}>
        <NumberField of={level}>
          Withdraw if equity falls below (now <Money of={line.virtual_capital} />)
        </NumberField>
        <p className="muted">
          When the loss limit is reached, the position is closed at the market price, it is not opened again, and the remaining
          money is withdrawn. If the price jumps, the position can be closed well below the loss limit. Leave the amount empty to
          have no loss limit.
        </p>
      </ConfirmedForm>
    </Dialog>
  );
}
