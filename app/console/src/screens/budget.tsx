// A signal source's exposure and its budget, which is a share of the account's gross exposure limit.
import { useState, type FormEvent } from 'react';
import type { RiskRow } from '../api';
import { command, useRequest } from '../request';
import { is_number, percent } from '../decimal';
import { is_operator, useMe } from '../me';
import { Dialog } from '../parts/dialog';
import { Money } from '../parts/figures';
import { NumberField, usePercentage } from '../parts/number_field';
import { ErrorNotice } from '../parts/shown';
import { useRoute } from '../route';
import { useWatch } from '../watch';

export type Budgets = {
  on: boolean; // whether budgets are enforced
  gross_limit: string | undefined; // the gross exposure limit
  share: (source: string) => string | undefined;
  amount_of: (source: string) => string | undefined;
  exposure_of: (source: string) => string;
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
    gross_limit: risk.usage.gross_limit,
    share: (source) => sources.get(source)?.weight,
    amount_of: (source) => sources.get(source)?.budget,
    exposure_of: (source) => sources.get(source)?.exposure ?? '0',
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
            The exposure budget is <Money of={budgets.amount_of(source)} />, or {percent(share)} of the account’s gross exposure
            limit.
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
      {is_operator(me) && !at && (
        <div className="row">
          <button onClick={() => set_open(true)}>Edit budget…</button>
        </div>
      )}
      {open && <BudgetDialog source={source} budgets={budgets} close={() => set_open(false)} />}
    </>
  );
}

function BudgetDialog({ source, budgets, close }: { source: string; budgets: Budgets; close: () => void }): JSX.Element {
  const share = usePercentage(budgets.share(source), 'not negative', '100');
  const [on, set_on] = useState(budgets.on);
  const is_valid = share.problem === undefined;
  const change = useRequest((key, weight: string | undefined, enforced: boolean) =>
    command({ message: 'ChangeBudgets', on: enforced, budgets: [{ source, ...(weight !== undefined && { weight }) }] }, key),
  );
  const submit = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    if (is_valid && (await change.run(share.value, on))) close();
  };
  return (
    <Dialog title={`Exposure budget for ${source}`} close={close}>
      <form className="fields" onSubmit={submit}>
        <NumberField of={share}>Share of the account’s gross exposure limit (%)</NumberField>
        <p className="muted">
          {share.value && budgets.gross_limit ? (
            <>
              The gross exposure limit is <Money of={budgets.gross_limit} />.
            </>
          ) : (
            'Leave the percentage empty to remove the exposure budget.'
          )}
        </p>
        <label className="check">
          <input type="checkbox" checked={on} onChange={(event) => set_on(event.target.checked)} />
          Enforce budgets for all signal sources (a source without a budget cannot open positions)
        </label>
        {change.problem && <ErrorNotice problem={change.problem} />}
        <button className="main" disabled={!is_valid || change.busy}>
          Save
        </button>
      </form>
    </Dialog>
  );
}
