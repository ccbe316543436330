// What may be open in the whole account because of one source: a share of all that may be. The risk authority knows both.
import { useState, type FormEvent } from 'react';
import { command, useRequest } from '../request';
import { percent, rounded, times } from '../decimal';
import { operates, useMe } from '../me';
import { Dialog } from '../parts/dialog';
import { Money } from '../parts/figures';
import { NumberField, usePercentage } from '../parts/number_field';
import { Refused } from '../parts/shown';
import { useRoute } from '../route';
import { useWatch } from '../watch';

type Judge = {
  limits: { gross_notional_max?: string };
  budgets_on: boolean;
  budgets: { [source: string]: string };
  sources: { [source: string]: { exposed: string } };
};
export type Budgets = {
  on: boolean;
  all: string | undefined; // what may be open in all
  share: (source: string) => string | undefined;
  of: (source: string) => string | undefined;
  open_of: (source: string) => string;
};

export function useBudgets(): Budgets | undefined {
  const { account } = useRoute();
  const judge = useWatch('actors/{kind}/{key}', { kind: 'risk_authority', key: account }).row?.state as Judge | undefined;
  if (!judge) return undefined;
  const all = judge.limits.gross_notional_max;
  const share = (source: string): string | undefined => judge.budgets[source];
  return {
    on: judge.budgets_on,
    all,
    share,
    of: (source) => (all && share(source) ? rounded(times(all, share(source)!), 2) : undefined),
    open_of: (source) => judge.sources[source]?.exposed ?? '0',
  };
}

/** "0.4 of 50,000,000", and for an operator how to change it. */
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
              The budget allows positions worth up to <Money of={times(budgets.all, share.value)} />.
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
