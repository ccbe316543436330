// Dialogs that move an investor's cash into a subscription and back, and that add a subscription.
import { useEffect, useState } from 'react';
import type { CommandTold } from '../api';
import { InvestorName, useNames, useSubscriptionTitles } from '../parts/investor_name';
import { command, useRequest } from '../request';
import { useStrategies } from '../request_strategy';
import { useProducts } from '../configuration';
import { percent } from '../decimal';
import { fresh_name } from '../fresh_name';
import { ConfirmedForm } from '../parts/confirmed_form';
import { Dialog } from '../parts/dialog';
import { Amount, Money } from '../parts/figures';
import { SourceField } from '../parts/name_fields';
import { NumberField, typed_percentage, useAmount, useNumber, usePercentage, type NumberInput } from '../parts/number_field';
import { useWatch } from '../watch';
import { AmountDialog } from './pay';
import { CoverQuestion, is_leveraged } from './shortfall_cover';

type Props = { investor: string; free: string; close: () => void };

export function AllocateCapital({ investor, free, subscriptions, close }: Props & { subscriptions: string[] }): JSX.Element {
  const title_of = useSubscriptionTitles();
  const [subscription, choose] = useState(subscriptions[0] ?? '');
  const pay = useRequest((key, amount: string) => command({ message: 'AllotCapital', investor, subscription, amount }, key));
  return (
    <AmountDialog
      title="Allocate capital"
      summary={(amount) => (
        <>
          Allocate {amount} of free cash to {title_of(subscription)}?
        </>
      )}
      confirm="Confirm allocation"
      done="Capital allocated."
      pay={pay}
      close={close}
    >
      <p className="muted">
        Cash outside the subscriptions: <Money of={free} />
      </p>
      <label>
        Subscription
        <select value={subscription} onChange={(event) => choose(event.target.value)}>
          {subscriptions.map((each) => (
            <option key={each} value={each}>
              {title_of(each)}
            </option>
          ))}
        </select>
      </label>
    </AmountDialog>
  );
}

type ReleaseProps = { investor: string; subscription: string; close: () => void };

export function ReleaseCapital({ investor, subscription, close }: ReleaseProps): JSX.Element {
  const title_of = useSubscriptionTitles();
  const pay = useRequest((key, amount: string) => command({ message: 'ReleaseCapital', investor, subscription, amount }, key));
  return (
    <AmountDialog
      title="Release capital"
      summary={(amount) => (
        <>
          Move {amount} from {title_of(subscription)} back to free cash?
        </>
      )}
      confirm="Confirm release"
      done="Capital released."
      pay={pay}
      close={close}
    >
      <p className="muted">Releasing capital closes no position, so you can release only cash that is not needed as margin.</p>
    </AmountDialog>
  );
}

/** Shown wherever a user sets the risk fraction, which is easily mistaken for a loss limit. */
export const SizingNote = (): JSX.Element => (
  <p className="muted">
    Position size = capital × risk fraction ÷ the stop distance that the trading signal states, up to the maximum leverage. No
    stop-loss order is placed unless the operator has set a protective stop, so a trade can lose more than the percentage that was
    used to size the position.
  </p>
);

/** Fills in `text` whenever it changes, unless the user has typed something else. */
function useSuggestion(input: NumberInput, text: string): void {
  const [suggested, suggest] = useState('');
  useEffect(() => {
    if (input.text === suggested) input.set(text);
    suggest(text);
  }, [text]);
}

export function AddSubscription({ investor, free, close }: Props): JSX.Element {
  const investor_name = useNames()(investor);
  const existing = useWatch('subscriptions').rows;
  const configured = useProducts().answer?.products ?? [];
  const priced = useWatch('prices').rows;
  const [source, set_source] = useState('');
  const [chosen, choose] = useState('');
  const all = [...new Set([...priced, ...configured].map((row) => row.product))];
  const followed = useStrategies().rows.find(({ strategy }) => strategy === source);
  const roles = followed?.roles ?? [];
  // A strategy role that rolls contracts is not bound to a single product.
  const traded = roles.length > 0 && roles.every((role) => all.includes(role.product));
  const products = all.filter((name) => !traded || roles.some((role) => role.product === name));
  const product = products.includes(chosen) ? chosen : (products[0] ?? '');
  const capital = useAmount();
  const usual_terms = useWatch('suggested-terms').rows.find((row) => row.source === source)?.terms;
  // Only the user knows whether a program sends stops, so no value is suggested for its first follower.
  const stops_unknown = followed !== undefined && !followed.default_sizing;
  const risk = usePercentage();
  useSuggestion(
    risk,
    typed_percentage(usual_terms?.risk_fraction ?? (followed ? followed.default_sizing?.risk_fraction : '0.01')),
  );
  const leverage = useNumber();
  useSuggestion(leverage, usual_terms?.leverage_max ?? '1');
  // A program needs no stop if it invests the whole capital.
  const stop_required =
    usual_terms && (!stops_unknown || risk.value === usual_terms.risk_fraction)
      ? usual_terms.stop_required
      : !followed || (followed.default_sizing?.stop_required ?? risk.value !== '1');
  const follow = useRequest<CommandTold, [object]>((key, body) => command({ message: 'AddSubscription', ...body }, key));
  // The name is fixed at the first attempt, so that a retry cannot add a second subscription.
  const [attempt, set_attempt] = useState<{ product: string; name: string }>();
  const send = async (): Promise<void> => {
    const names = existing.map(({ subscription }) => subscription);
    const subscription = attempt?.product === product ? attempt.name : fresh_name(investor, product, names);
    set_attempt({ product, name: subscription });
    const terms = { risk_fraction: risk.value, leverage_max: leverage.value, stop_required, active: true };
    if (await follow.run({ subscription, investor, source, product, capital: capital.value, terms })) close();
  };
  const summary = source && product && capital.value && risk.value && leverage.value && (
    <>
      Allocate <Amount of={capital.value} /> of the cash of <InvestorName of={investor} /> to copy the {product} signals of{' '}
      {source}, with a risk fraction of {percent(risk.value, 7)} and a maximum leverage of {leverage.value}×?
      {stops_unknown &&
        (stop_required
          ? ' Entries without a stop ratio will be denied.'
          : ' An entry without a stop ratio will invest the whole capital, and one with a stop ratio up to the maximum leverage.')}
    </>
  );
  return (
    <Dialog title={`New subscription for ${investor_name}`} close={close}>
      <ConfirmedForm summary={summary} confirm="Confirm subscription" send={() => void send()} request={follow}>
        <SourceField value={source} set={set_source}>
          Signal source (strategy or signal provider)
        </SourceField>
        <label>
          Product
          <select value={product} onChange={(event) => choose(event.target.value)}>
            {products.map((name) => (
              <option key={name}>{name}</option>
            ))}
          </select>
        </label>
        <NumberField of={capital}>
          Capital (<Money of={free} /> available)
        </NumberField>
        <NumberField of={risk}>Risk fraction (% of capital)</NumberField>
        {stops_unknown && !usual_terms && (
          <p>
            The console cannot tell whether {source} sends stop ratios. To match its default backtest, enter 1 if every entry has
            one. Otherwise enter 100, which invests the whole capital. With any value but 100, entries without a stop ratio are
            denied.
          </p>
        )}
        <NumberField of={leverage}>Maximum leverage</NumberField>
        {usual_terms && (
          <p>
            The usual terms of this source’s followers are a risk fraction of {percent(usual_terms.risk_fraction, 7)} and a
            maximum leverage of {usual_terms.leverage_max}×.
          </p>
        )}
        <SizingNote />
        <CoverQuestion shorts={source !== ''} leverage={is_leveraged(leverage.value)} />
      </ConfirmedForm>
    </Dialog>
  );
}
