// Rotation groups. A group follows one signal source in many products with one pool of capital. Each open position takes one of
// its slots.
import { useState } from 'react';
import type { GroupRow } from '../api';
import { command, useRequest } from '../request';
import { sign, size } from '../decimal';
import { is_operator, useMe } from '../me';
import { CheckField, CommandDialog, TextField } from '../parts/command_dialog';
import { Amount, Money } from '../parts/figures';
import { useNames } from '../parts/investor_name';
import { SourceField } from '../parts/name_fields';
import { NumberField, useAmount, useNumber } from '../parts/number_field';
import { useRoute } from '../route';
import { products_in } from '../plan_parts';
import { useWatch } from '../watch';
import { CoverQuestion, is_leveraged } from './shortfall_cover';

/** Nothing is shown if the investor has no group. */
export function Groups({ investor }: { investor: string }): JSX.Element | null {
  const me = useMe();
  const { at } = useRoute();
  const { rows } = useWatch('groups', { investor });
  const [changing, change] = useState<GroupRow>();
  return rows.length === 0 ? null : (
    <section>
      <h2>Rotation groups</h2>
      <ul className="plain transfers">
        {rows.map((row) => (
          <li key={row.group}>
            <div>
              <strong>{row.group}</strong> follows {row.source} in {row.products.length} products
              <p className="muted">
                Slots in use: {row.held.length} of {row.slots}
                {row.held.length > 0 && ` (${row.held.join(', ')})`}. <Money of={row.pool} /> of the free cash is reserved for its
                next entries.
              </p>
            </div>
            <div className="row">{me.role !== 'auditor' && !at && <button onClick={() => change(row)}>Change…</button>}</div>
          </li>
        ))}
      </ul>
      {changing && <ChangeGroup of={changing} close={() => change(undefined)} />}
    </section>
  );
}

export function AddGroup({ investor, free, close }: { investor: string; free: string; close: () => void }): JSX.Element {
  const name = useNames()(investor);
  const [group, set_group] = useState(`${investor}-rotation`);
  const [source, set_source] = useState('');
  const [listed, set_listed] = useState('');
  const [auto_convert, set_auto_convert] = useState(false);
  const capital = useAmount();
  const slots = useNumber('2', { places: 0 });
  const leverage = useNumber('1');
  const add = useRequest((key, body: object) => command({ message: 'AddGroup', investor, ...body }, key));
  const products = products_in(listed);
  const product_list = products.length > 30 ? `${products.length} products` : products.join(', ');
  const summary = group && source && products.length > 0 && capital.value && slots.value && leverage.value && (
    <>
      Reserve <Amount of={capital.value} /> of the cash of {name} to follow {source} in {product_list}, with at most{' '}
      {slots.value} positions at a leverage of up to {leverage.value}×?
    </>
  );
  const terms = { risk_fraction: '1', leverage_max: leverage.value, stop_required: false, active: true };
  const body = { group, source, products, capital: capital.value, slots: Number(slots.value), terms, auto_convert };
  return (
    <CommandDialog
      title={`New rotation for ${name}`}
      summary={summary}
      confirm="Confirm rotation"
      request={add}
      send={() => void add.run(body)}
      close={close}
    >
      <TextField value={group} set={(text) => set_group(text.trim())}>
        Name
      </TextField>
      <SourceField value={source} set={set_source}>
        Signal source (strategy or signal provider)
      </SourceField>
      <TextField value={listed} set={set_listed} hint="SPY, QQQ, EEM">
        Products
      </TextField>
      <NumberField of={capital}>
        Capital (<Money of={free} /> available)
      </NumberField>
      <NumberField of={slots}>Slots (positions that can be open at once)</NumberField>
      <NumberField of={leverage}>Maximum leverage</NumberField>
      <CheckField on={auto_convert} set={set_auto_convert}>
        Convert currency before each entry in a foreign product, and back after the exit
      </CheckField>
      <p className="muted">Each entry invests the group’s equity divided by its slots. It is skipped if no slot is free.</p>
      <CoverQuestion shorts={source !== ''} leverage={is_leveraged(leverage.value)} />
    </CommandDialog>
  );
}

function ChangeGroup({ of: row, close }: { of: GroupRow; close: () => void }): JSX.Element {
  const me = useMe();
  const [listed, set_listed] = useState('');
  const slots = useNumber(row.slots, { places: 0 });
  const capital = useAmount('0', 'any');
  const change = useRequest((key, body: object) =>
    command({ message: 'ChangeGroup', group: row.group, investor: row.investor, ...body }, key),
  );
  const products = products_in(listed);
  const summary = slots.value && capital.value && (
    <>
      Give {row.group} {slots.value} slots
      {products.length > 0 && `, add ${products.join(', ')}`}
      {sign(capital.value) !== 0 && (
        <>
          , and {sign(capital.value) > 0 ? 'reserve another' : 'release'} <Amount of={size(capital.value)} />
        </>
      )}
      ?
    </>
  );
  return (
    <CommandDialog
      title={`Change ${row.group}`}
      summary={summary}
      confirm="Confirm change"
      request={change}
      send={() => void change.run({ slots: Number(slots.value), capital: capital.value, products })}
      close={close}
    >
      <NumberField of={slots}>Slots</NumberField>
      {is_operator(me) && (
        <>
          <NumberField of={capital}>Capital to add (negative to release)</NumberField>
          <TextField value={listed} set={set_listed}>
            Products to add (optional)
          </TextField>
        </>
      )}
      <p className="muted">Open positions are not resized or closed.</p>
    </CommandDialog>
  );
}
