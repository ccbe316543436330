// A source's exposure and its budget, which is a share of the account's gross exposure limit.
import { useState, type FormEvent } from 'react';
import type { RiskRow } from '../api';
import { command, useRequest } from '../request';
import { is_number, percent } from '../decimal';
import { operates, useMe } from '../me';
import { Dialog } from '../parts/dialog';
import { Money } from '../parts/figures';
import { NumberField, usePercentage } from '../parts/number_field';
import { Refused } from '../parts/shown';
import { useRoute } from '../route';
import { useWatch } from '../watch';

export type Budgets = {
  on: boolean;
  all: string | undefined; // the gross exposure limit
  share: (source: string) => string | undefined;
  of: (source: string) => string | undefined;
  open_of: (source: string) => string;
};

/** Undefined if the limit is not set. */
export const limit_of = (risk: RiskRow, name: string): string | undefined =>
  risk.limits.find((limit) => limit.name === name && is_number(limit.value))?.value;

export function useBudgets(): Budgets | undefined {
  const risk = useWatch('risk').row;
  if (!risk) return undefined;
  const sources = new Map(risk.usage.sources.map((row) => [row.source, row]));
  return {
    on: risk.usage.budgets_on,
    all: risk.usage.gross_limit,
    share: (source) => sources.get(source)?.weight,
    of: (source) => sources.get(source)?.budget,
    open_of: (source) => sources.get(source)?.exposure ?? '0',
  };
}

/** Shows the budget as "0.4 of 50,000,000". An operator can also change it. */
export function Budget({ source, budgets }: { source: string; budgets: Budgets }): JSX.Element {
  const me = useMe();
  const { at } = useRoute();
  const [open, set_open] = useState(false);
  const share = budgets.share(source);
  return (
    <>
      <p>
        {share ? (
          <>
            The exposure budget is <Money of={budgets.of(source)} />, or {percent(share)} of the account’s gross exposure limit.
          </>
        ) : (
          'No exposure budget (a limit on the value of open positions) is set.'
        )}{' '}
        <span className="muted">
          {budgets.on
            ? !share && 'A strategy or signal provider cannot open positions until it has an exposure budget.'
            : 'Exposure budgets are switched off, so only the account’s risk limits apply.'}
        </span>
      </p>
      {operates(me) && !at && (
        <div className="row">
          <button onClick={() => set_open(true)}>Edit budget…</button>
        </div>
      )}
      {open && <Change source={source} budgets={budgets} close={() => set_open(false)} />}
    </>
  );
}

function Change({ source, budgets, close }: { source: string; budgets: Budgets; close: () => void }): JSX.Element {
  const share = usePercentage(budgets.share(source), 'not negative', '100');
  const [on, set_on] = useState(budgets.on);
  const right = share.problem === undefined;
  const change = useRequest((key, weight: string | undefined, binds: boolean) =>
    command({ message: 'ChangeBudgets', on: binds, budgets: [{ source, ...(weight !== undefined && { weight }) }] }, key),
  );
  const submit = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    if (right && (await change.run(share.value, on))) close();
  };
  return (
    <Dialog title={`Exposure budget for ${source}`} close={close}>
      <form className="fields" onSubmit={submit}>
        <NumberField of={share}>Share of the account’s gross exposure limit (%)</NumberField>
        <p className="muted">
          {share.value && budgets.all ? (
            <>
              The gross exposure limit is <Money of={budgets.all} />.
            </>
          ) : (
            'Leave the percentage empty to remove the exposure budget.'
          )}
        </p>
        <label className="check">
          <input type="checkbox" checked={on} onChange={(event) => set_on(event.target.checked)} />
          Enforce budgets for all signal sources (a source without a budget cannot open positions)
        </label>
        {change.problem && <Refused problem={change.problem} />}
        <button className="main" disabled={!right || change.busy}>
          Save
        </button>
      </form>
    </Dialog>
  );
}
