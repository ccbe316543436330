// The dialog that assigns a reconciliation break (drift): to a subscription or an investor, to all holders pro rata, or in
// shares.
import { useContext, useState } from 'react';
import type { DriftRow } from '../api';
import { command, useRequest } from '../request';
import { compare, signed, sum } from '../decimal';
import { ConfirmedForm } from '../parts/confirmed_form';
import { Dialog } from '../parts/dialog';
import { Currency, Price } from '../parts/figures';
import { useNames, useSubscriptionTitles } from '../parts/investor_name';
import { NumberField, useNumber } from '../parts/number_field';
import { read_number } from '../typed_number';
import { useWatch } from '../watch';

/** A break is shown exactly, because rounding could hide it. */
const size_of_drift = (drift: DriftRow): string => (drift.kind === 'cash' ? (drift.amount ?? '0') : drift.difference);
export const drift_text = (drift: DriftRow, account_currency: string): string =>
  `${signed(size_of_drift(drift))} ${drift.kind === 'cash' ? drift.currency || account_currency : drift.product}`;

// The choices besides a single subscription, whose name cannot contain a space.
const by_shares = 'several subscriptions, in shares that you enter';
const free_cash_of = 'the free cash of ';
const pro_rata: Record<string, object> = {
  'the holders at the time, pro rata (sides chosen by the cause)': { pro_rata: true },
  'longs and shorts, with opposite signs (as for a dividend)': { pro_rata: true, among: 'all_holders' },
  'the side that the account held (as for a fee or tax)': { pro_rata: true, among: 'net_side' },
};

export function AssignDrift({ drift, close }: { drift: DriftRow; close: () => void }): JSX.Element {
  const candidates = useWatch('subscriptions').rows.filter(({ product }) => !drift.product || product === drift.product);
  const difference = drift_text(drift, useContext(Currency));
  const name_of = useNames();
  const title_of = useSubscriptionTitles();
  const is_cash = drift.kind === 'cash';
  const [bearer, set_bearer] = useState('');
  const [reason, set_reason] = useState('');
  const [typed, set_typed] = useState<Record<string, string>>({});
  const price = useNumber('', { sign: 'any' });
  const assign = useRequest((key, fields: object) => command({ message: 'ResolveDrift', ...fields }, key));
  const investors = useWatch(is_cash && 'investors').rows;
  const mark = useWatch(!is_cash && 'positions').rows.find(({ product }) => product === drift.product)?.mark;

  const inputs = candidates.map(({ subscription, position }) => {
    const text = typed[subscription] ?? '';
    const set = (next: string): void => set_typed({ ...typed, [subscription]: next });
    return { subscription, position, input: { ...read_number(text, { sign: 'any', places: is_cash ? 18 : 9 }), text, set } };
  });
  const shares = inputs.flatMap(({ subscription, input: { value } }) =>
    value && value !== '0' ? [{ subscription, value }] : [],
  );
  const total = sum(...shares.map(({ value }) => value));
  const shares_valid = inputs.every(({ input }) => !input.problem) && compare(total, size_of_drift(drift)) === 0;
  const in_shares = bearer === by_shares;

  const single = bearer.startsWith(free_cash_of) ? { investor: bearer.slice(free_cash_of.length) } : { subscription: bearer };
  const to = in_shares
    ? { shares: shares.map(({ subscription, value }) => ({ subscription, [is_cash ? 'amount' : 'quantity']: value })) }
    : (pro_rata[bearer] ?? single);
  const body = { drift: Number(drift.drift), ...to, reason, price: price.value };
  const preview = { path: '/drifts/preview', body } as const;
  const send = async (): Promise<void> => {
    if (await assign.run(body)) close();
  };
  const complete =
    bearer !== '' && reason.trim() !== '' && (is_cash || price.value !== undefined) && (!in_shares || shares_valid);
  const one = single.investor ? free_cash_of + name_of(single.investor) : title_of(bearer);
  const bearers = in_shares
    ? shares.map(({ subscription, value }) => `${title_of(subscription)} (${signed(value)})`).join(', ')
    : one;
  const summary = complete && (
    <>
      Book <strong>{difference}</strong>
      {!is_cash && ` at a price of ${price.value}`} to {bearers}? An assignment changes investors’ balances.{' '}
      {mark && (
        <>
          For comparison, the mark price is <Price of={mark} />.
        </>
      )}
    </>
  );
  return (
    <Dialog title="Assign reconciliation break" close={close}>
      <ConfirmedForm summary={summary} preview={preview} confirm="Confirm assignment" send={() => void send()} request={assign}>
        <p>The broker’s records differ from the account’s by {difference}. Choose which investors bear the difference.</p>
        <p className="muted">Reconcile first, because a delayed fill needs no assignment. Record an investor’s payment as a deposit.</p>
        <label>
          Assign to
          <select value={bearer} onChange={(event) => set_bearer(event.target.value)}>
            <option value="">Select…</option>
            {[...(drift.product ? Object.keys(pro_rata) : []), by_shares].map((choice) => (
              <option key={choice}>{choice}</option>
            ))}
            {candidates.map(({ subscription, position }) => (
              <option key={subscription} value={subscription}>
                {title_of(subscription)}, position {signed(position)}
              </option>
            ))}
            {investors.map(({ investor }) => (
              <option key={investor} value={free_cash_of + investor}>
                {free_cash_of + name_of(investor)}
              </option>
            ))}
          </select>
        </label>
        {in_shares && (
          <>
            {inputs.map(({ subscription, position, input }) => (
              <NumberField key={subscription} of={input}>
                Share of {title_of(subscription)} (position {signed(position)})
              </NumberField>
            ))}
            <p className={shares_valid ? 'muted' : 'loss'} role="status">
              The shares that you entered add up to {signed(total)}, and must add up to {difference}.
            </p>
          </>
        )}
        {!is_cash && <NumberField of={price}>Execution price</NumberField>}
        {is_cash && drift.currency && <NumberField of={price}>Exchange rate (empty if the account holds this currency)</NumberField>}
        <label>
          Reason
          <input value={reason} onChange={(event) => set_reason(event.target.value)} />
        </label>
      </ConfirmedForm>
    </Dialog>
  );
}
