// The dialog that adds a product to the account's configuration.
import { useState } from 'react';
import type { ConfigResult, NewProduct, ProductSetup } from '../api';
import { outcome_of } from '../notices';
import { base_version, reload_notice } from '../configuration';
import { CommandDialog, TextField } from '../parts/command_dialog';
import { NumberField, useNumber, usePercentage } from '../parts/number_field';
import { post_to_account, useRequest } from '../request';
import { useWatch } from '../watch';

type Props = { setup: ProductSetup; changed: () => void; close: () => void };

export function AddProduct({ setup: { broker_completes, products }, changed, close }: Props): JSX.Element {
  const [name, set_name] = useState('');
  const [symbol, set_symbol] = useState('');
  const [currency, set_currency] = useState('');
  const [base_currency, set_base_currency] = useState('');
  const lot = useNumber(broker_completes ? '' : '1');
  const tick = useNumber(broker_completes ? '' : '0.01');
  const multiplier = useNumber();
  const margin = usePercentage();
  const positions_max = useWatch('risk', {}, 'now').row?.limits.find((limit) => limit.name === 'maxOpenPositions')?.value;
  const add = useRequest(async (key, body: Omit<NewProduct, 'base'>) => {
    const { notes } = await post_to_account<ConfigResult>('/products', { ...body, base: await base_version(key) }, key);
    if (Number(positions_max) <= products.length)
      notes.push(`The limit on open positions is ${positions_max}. To hold more products at once, raise it under Risk and P&L`);
    changed();
    return outcome_of('', notes);
  });
  const body = {
    product: name.trim(),
    symbol: symbol.trim() || undefined,
    currency: currency.trim() || undefined,
    base_currency: base_currency.trim() || undefined,
    lot: lot.value,
    tick: tick.value,
    multiplier: multiplier.value,
    margin: margin.value,
  };
  const complete =
    body.product &&
    (broker_completes || (lot.value && tick.value)) &&
    [lot, tick, multiplier, margin].every(({ problem }) => !problem);
  const similar = products.find(({ product }) => product.toLowerCase() === body.product.toLowerCase());
  const step = (noun: string, value?: string): string => (value ? `a ${noun} of ${value}` : `the broker’s ${noun}`);
  return (
    <CommandDialog
      title="Add product"
      summary={complete && `Add ${body.product} with ${step('lot', lot.value)} and ${step('tick', tick.value)}. ${reload_notice}`}
      confirm="Confirm product"
      done={`${body.product} was added`}
      request={add}
      send={() => void add.run(body)}
      close={close}
    >
      <TextField value={name} set={set_name} hint="SPY">
        Name
      </TextField>
      {similar && (
        <p className="loss" role="status">
          The account already has a product named {similar.product}.
        </p>
      )}
      {broker_completes && (
        <>
          <TextField value={symbol} set={set_symbol} hint={body.product}>
            Symbol at the broker
          </TextField>
          <p className="muted">Leave the lot and the tick empty to request them from the broker.</p>
        </>
      )}
      <NumberField of={lot}>Lot (smallest quantity step)</NumberField>
      <NumberField of={tick}>Tick (smallest price step)</NumberField>
      <details>
        <summary>Derivatives and currencies</summary>
        <div className="fields">
          <NumberField of={multiplier}>Contract multiplier</NumberField>
          <NumberField of={margin}>Margin (% of the notional)</NumberField>
          <TextField value={currency} set={set_currency} hint="The account’s">
            Currency of its prices
          </TextField>
          <TextField value={base_currency} set={set_base_currency}>
            Base currency, if it is a currency pair
          </TextField>
        </div>
      </details>
    </CommandDialog>
  );
}
