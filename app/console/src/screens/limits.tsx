// The dialog that edits the account's risk limits.
import { useState, type FormEvent } from 'react';
import { command, useRequest } from '../request';
import { is_operator, useMe } from '../me';
import { CheckField } from '../parts/command_dialog';
import { Dialog } from '../parts/dialog';
import { NumberField, useAmount, useNumber, usePercentage } from '../parts/number_field';
import { ErrorNotice } from '../parts/shown';
import { useRoute } from '../route';
import { useWatch } from '../watch';

type Limits = { [name: string]: string | number | boolean };

export function ChangeLimits(): JSX.Element | null {
  const me = useMe();
  const { account, at } = useRoute();
  const state = useWatch(is_operator(me) && 'actors/{kind}/{key}', { kind: 'risk_authority', key: account }, 'now').row?.state;
  const { limits, equity_limits } = (state ?? {}) as { limits?: Limits; equity_limits?: Limits };
  const [opened_with, open] = useState<Limits>();
  if (!is_operator(me) || at || !limits) return null;
  return (
    <>
      <button onClick={() => open({ ...limits, ...equity_limits })}>Edit limits…</button>
      {opened_with && <LimitsDialog limits={opened_with} close={() => open(undefined)} />}
    </>
  );
}

/** Only the edited limits are sent, so that a change that someone else made in the meantime is kept. */
function LimitsDialog({ limits, close }: { limits: Limits; close: () => void }): JSX.Element {
  const before = (name: string): string => String(limits[name] ?? '');
  const sign = 'not negative';
  const inputs = {
    gross_notional_max: { title: 'Maximum gross exposure', input: useAmount(before('gross_notional_max'), sign) },
    gross_notional_fraction_max: {
      title: 'Gross exposure, at most (× equity)',
      input: useNumber(before('gross_notional_fraction_max'), { sign }),
    },
    order_notional_max: { title: 'Maximum order value', input: useAmount(before('order_notional_max'), sign) },
    order_notional_fraction_max: {
      title: 'Order value, at most (× equity)',
      input: useNumber(before('order_notional_fraction_max'), { sign }),
    },
    leverage_max: { title: 'Maximum leverage', input: useNumber(before('leverage_max'), { sign }) },
    drawdown_max: { title: 'Maximum drawdown (%)', input: usePercentage(before('drawdown_max'), sign, '100') },
    daily_loss_max: { title: 'Maximum daily loss', input: useAmount(before('daily_loss_max'), sign) },
    daily_loss_fraction_max: {
      title: 'Daily loss, at most (% of equity)',
      input: usePercentage(before('daily_loss_fraction_max'), sign, '100'),
    },
    open_positions_max: { title: 'Maximum open positions', input: useNumber(before('open_positions_max'), { sign, places: 0 }) },
  };
  const fields = Object.entries(inputs).map(([name, field]) => ({ name, ...field }));
  const edited = fields.filter(({ name, input }) => (input.value ?? '') !== before(name));
  const [halt_ends, set_halt_ends] = useState(limits.daily_loss_halt_ends === true);
  const names = edited.map(({ name }) => name);
  if (halt_ends !== (limits.daily_loss_halt_ends === true)) names.push('daily_loss_halt_ends');
  const [allow_short, set_allow_short] = useState(limits.allow_short === true);
  if (allow_short !== (limits.allow_short === true)) names.push('allow_short');
  const ready = names.length > 0 && fields.every(({ input }) => input.problem === undefined);
  const change = useRequest((key, next: Limits, equity_limits: Limits, only: string[]) =>
    command({ message: 'ChangeLimits', limits: next, equity_limits, only }, key),
  );
  const submit = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    const next: Limits = names.includes('allow_short') ? { allow_short } : {};
    const of_equity: Limits = names.includes('daily_loss_halt_ends') ? { daily_loss_halt_ends: halt_ends } : {};
    for (const { name, input } of edited)
      if (input.value !== undefined)
        (name.includes('fraction') ? of_equity : next)[name] = name === 'open_positions_max' ? Number(input.value) : input.value;
    if (ready && (await change.run(next, of_equity, names))) close();
  };
  return (
    <Dialog title="Account risk limits" close={close}>
      <form className="fields" onSubmit={submit}>
        {fields.map(({ name, title, input }) => (
          <NumberField key={name} of={input}>
            {title}
          </NumberField>
        ))}
        <CheckField on={halt_ends} set={set_halt_ends}>
          End a halt for a daily loss at midnight UTC
        </CheckField>
        <CheckField on={allow_short} set={set_allow_short}>
          Allow short sales
        </CheckField>
        <p className="muted">
          Risk limits block new positions, but never close a position or prevent closing one. If you leave a risk limit empty, no
          position can be opened. A share of equity can replace its amount. If you set both, the lower one applies.
        </p>
        {change.problem && <ErrorNotice problem={change.problem} />}
        <button className="main" disabled={!ready || change.busy}>
          Save
        </button>
      </form>
    </Dialog>
  );
}
