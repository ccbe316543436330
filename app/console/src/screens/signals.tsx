// A signal provider's page: track record, earned share, a form for a new signal, and the outcome of each one sent.
import { useState, type FormEvent } from 'react';
import type { CommandTold } from '../api';
import { post_to_account, useRequest } from '../request';
import { useMe } from '../me';
import { no_match, useHistoryFilters } from '../parts/history_filters';
import { NumberField, usePercentage } from '../parts/number_field';
import { Paged, usePaged } from '../parts/paged';
import { ErrorNotice } from '../parts/shown';
import { useRoute } from '../route';
import { useWatch } from '../watch';
import { SignalTable } from './signal_parts';
import { EarnedShare, TrackRecord } from './track_record';
import { Deliveries, TokenNotice, Webhook } from './webhook';

export function Signals(): JSX.Element {
  const me = useMe();
  const { at } = useRoute();
  const filters = useHistoryFilters([{ name: 'product', label: 'Product' }]);
  const signals = usePaged('signals', filters.params);
  const none = 'You have not sent any signals yet. Investors who subscribe to you copy each trading signal that you send.';
  return (
    <>
      <header className="head">
        <h1>{me.of}</h1>
      </header>
      <TokenNotice />
      <TrackRecord source={me.of} />
      <EarnedShare source={me.of} />
      {!at && (
        <section>
          <h2>New signal</h2>
          <SignalForm />
        </section>
      )}
      <section>
        <h2>Webhook</h2>
        <Webhook />
      </section>
      {!at && <Deliveries source={me.of} />}
      <section>
        <h2>Sent signals</h2>
        {filters.form}
        <Paged of={signals} empty={filters.active ? no_match : none}>
          {(page) => <SignalTable {...page} own />}
        </Paged>
      </section>
    </>
  );
}

const directions = [
  { direction: 1, title: 'Long' },
  { direction: -1, title: 'Short' },
  { direction: 0, title: 'Flat' },
];

function SignalForm(): JSX.Element {
  const prices = useWatch('prices').rows;
  const [product, set_product] = useState('');
  const [direction, set_direction] = useState<number>();
  const stop = usePercentage('0.01');
  const send = useRequest<CommandTold, [object]>((key, signal) => post_to_account('/signals', signal, key));
  const chosen = product || prices[0]?.product;
  const needs_stop = direction !== 0;
  const is_valid = chosen !== undefined && direction !== undefined && (!needs_stop || stop.value !== undefined);
  const submit = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    if (!is_valid) return;
    const signal = { product: chosen, direction, ...(needs_stop && { stop_loss_ratio: stop.value }) };
    if (await send.run(signal)) set_direction(undefined);
  };
  return (
    <form className="say" onSubmit={submit}>
      <label>
        Product
        <select value={chosen} onChange={(event) => set_product(event.target.value)}>
          {prices.map((price) => (
            <option key={price.product}>{price.product}</option>
          ))}
        </select>
      </label>
      <div className="ways" role="radiogroup" aria-label="Direction">
        {directions.map((choice) => (
          <button
            key={choice.direction}
            type="button"
            role="radio"
            aria-checked={choice.direction === direction}
            onClick={() => set_direction(choice.direction)}
          >
            {choice.title}
          </button>
        ))}
      </div>
      {needs_stop && <NumberField of={stop}>Stop ratio (% of price)</NumberField>}
      <button className="main" disabled={!is_valid || send.busy}>
        Send signal
      </button>
      {send.answer && direction === undefined && <p role="status">Signal sent.</p>}
      {send.problem && <ErrorNotice problem={send.problem} />}
      {needs_stop && (
        <p className="muted">
          The stop ratio (the assumed stop-loss distance) sets the position size: a smaller ratio gives a larger position. Unless
          the operator has set a protective stop, no stop-loss order is placed. Send the signal Flat to close a position.
        </p>
      )}
    </form>
  );
}
