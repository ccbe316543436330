// What a signal provider said, who follows it, and a new word.
import { useState, type FormEvent } from 'react';
import type { CommandTold } from '../api';
import { below, useAsk } from '../ask';
import { is_number, ratio } from '../decimal';
import { useMe } from '../me';
import { useFilter } from '../parts/filter';
import { Refused, Shown } from '../parts/shown';
import { useRoute } from '../route';
import { useWatch } from '../watch';
import { says, SignalTable } from './signal_parts';

export function Signals(): JSX.Element {
  const me = useMe();
  const { at } = useRoute();
  const signals = useWatch('signals', { limit: '1000' });
  const [rows, filter] = useFilter(signals.rows, (row) => `${row.product} ${row.key} ${row.at} ${says(row.direction)}`);
  return (
    <>
      <h1>{me.of}</h1>
      {!at && <Send />}
      <Shown watch={signals} empty="You have not sent any signals yet. Your subscribers trade on each signal that you send.">
        {() => (
          <>
            <h2>Sent signals</h2>
            {filter}
            <SignalTable rows={rows} />
          </>
        )}
      </Shown>
    </>
  );
}

const ways = [
  { direction: 1, title: 'Long' },
  { direction: -1, title: 'Short' },
  { direction: 0, title: 'Flat' },
];

function Send(): JSX.Element {
  const prices = useWatch('prices').rows;
  const [product, set_product] = useState('');
  const [direction, set_direction] = useState<number>();
  const [stop, set_stop] = useState('1');
  const send = useAsk<CommandTold, [object]>((key, signal) => below('/signals', signal, key));
  const chosen = product || prices[0]?.product;
  const needs_stop = direction !== 0;
  const right = chosen !== undefined && direction !== undefined && (!needs_stop || is_number(stop));
  const submit = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    if (!right) return;
    const signal = { product: chosen, direction, ...(needs_stop && { stop_loss_ratio: ratio(stop, '100', 9) }) };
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
        {ways.map((way) => (
          <button
            key={way.direction}
            type="button"
            role="radio"
            aria-checked={way.direction === direction}
            onClick={() => set_direction(way.direction)}
          >
            {way.title}
          </button>
        ))}
      </div>
      {needs_stop && (
        <label title="A smaller stop ratio gives your subscribers a larger position">
          Stop ratio (%)
          <input inputMode="decimal" value={stop} onChange={(event) => set_stop(event.target.value)} />
        </label>
      )}
      <button className="main" disabled={!right || send.busy}>
        Send signal
      </button>
      {send.answer && direction === undefined && <p role="status">Signal sent.</p>}
      {send.problem && <Refused problem={send.problem} />}
      {needs_stop && (
        <p className="muted">
          No stop order is placed, so send a flat signal to exit. The stop ratio (the stop distance as a fraction of the price) is
          used only to calculate the position size.
        </p>
      )}
    </form>
  );
}
