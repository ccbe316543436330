// An investor's free money: put it to work, take it back, or follow somebody new.
import { useState, type FormEvent } from 'react';
import type { CommandTold } from '../api';
import { command, useAsk } from '../ask';
import { compare, is_number, ratio, sign } from '../decimal';
import { fresh_name } from '../fresh_name';
import { Dialog } from '../parts/dialog';
import { Money } from '../parts/figures';
import { Refused } from '../parts/shown';
import { useWatch } from '../watch';
import { Pay } from './pay';

type Props = { investor: string; free: string; close: () => void };

export function PutToWork({ investor, free, subscriptions, close }: Props & { subscriptions: string[] }): JSX.Element {
  const [subscription, choose] = useState(subscriptions[0] ?? '');
  const pay = useAsk((key, amount: string) => command({ message: 'AllotCapital', investor, subscription, amount }, key));
  return (
    <Pay title="Allocate capital" button="Allocate" done="Capital allocated." pay={pay} close={close}>
      <p className="muted">
        Available cash: <Money of={free} />
      </p>
      <label>
        {' '}
        Subscription
        <select value={subscription} onChange={(event) => choose(event.target.value)}>
          {subscriptions.map((each) => (
            <option key={each}>{each}</option>
          ))}
        </select>
      </label>
    </Pay>
  );
}

export function TakeBack({
  investor,
  subscription,
  close,
}: {
  investor: string;
  subscription: string;
  close: () => void;
}): JSX.Element {
  const pay = useAsk((key, amount: string) => command({ message: 'ReleaseCapital', investor, subscription, amount }, key));
  return (
    <Pay title={`Release capital from ${subscription}`} button="Release" done="Capital released." pay={pay} close={close}>
      <p className="muted">Positions stay open. You can release only cash that is not needed as margin.</p>
    </Pay>
  );
}

/** Shown wherever a user sets the risk fraction, which is easily mistaken for a loss limit. */
export const SizingNote = (): JSX.Element => (
  <p className="muted">
    Position size = capital × risk fraction ÷ the signal’s stop ratio, capped by the maximum leverage. No stop order is placed, so
    a trade can lose more than the risk fraction.
  </p>
);

export function Follow({ investor, free, close }: Props): JSX.Element {
  const known = useWatch('subscriptions').rows;
  const prices = useWatch('prices').rows;
  const [wish, set_wish] = useState({ source: '', product: '', capital: '', risk: '1', leverage: '1' });
  const product = wish.product || prices[0]?.product || '';
  const follow = useAsk<CommandTold, [object]>((key, body) => command({ message: 'AddSubscription', ...body }, key));
  const numbers = [wish.capital, wish.risk, wish.leverage].every((text) => is_number(text) && sign(text) > 0);
  const right = wish.source !== '' && product !== '' && numbers && compare(wish.capital, free) <= 0;
  const submit = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    if (!right) return;
    const names = known.map(({ subscription }) => subscription);
    const terms = { risk_fraction: ratio(wish.risk, '100', 9), leverage_max: wish.leverage, stop_required: true, active: true };
    const body = { subscription: fresh_name(investor, product, names), investor, source: wish.source, product };
    if (await follow.run({ ...body, capital: wish.capital, terms })) close();
  };
  const field = (name: keyof typeof wish): { value: string; onChange: (event: { target: { value: string } }) => void } => ({
    value: wish[name],
    onChange: (event) => set_wish({ ...wish, [name]: event.target.value.trim() }),
  });
  return (
    <Dialog title={`New subscription for ${investor}`} close={close}>
      <form className="fields" onSubmit={submit}>
        <label>
          Signal source (strategy or signal provider)
          <input list="sources" {...field('source')} autoComplete="off" />
          <datalist id="sources">
            {[...new Set(known.map(({ source }) => source))].map((source) => (
              <option key={source} value={source} />
            ))}
          </datalist>
        </label>
        <label>
          {' '}
          Product
          <select {...field('product')} value={product}>
            {prices.map((price) => (
              <option key={price.product}>{price.product}</option>
            ))}
          </select>
        </label>
        <label>
          <span>
            Capital (<Money of={free} /> available)
          </span>
          <input inputMode="decimal" {...field('capital')} />
        </label>
        <label>
          Risk fraction (% of capital)
          <input inputMode="decimal" {...field('risk')} />
        </label>
        <label>
          Maximum leverage
          <input inputMode="decimal" {...field('leverage')} />
        </label>
        <SizingNote />
        {follow.problem && <Refused problem={follow.problem} />}
        <button className="main" disabled={!right || follow.busy}>
          Subscribe
        </button>
      </form>
    </Dialog>
  );
}
