// The rules that protect other investors' money, on one investor's page: shortfalls, held withdrawals and ceilings.
import { useState, type FormEvent } from 'react';
import type { StatementRow } from '../api';
import { command, useRequest, type Command } from '../request';
import { percent, sign } from '../decimal';
import { is_operator, useMe } from '../me';
import { Dialog } from '../parts/dialog';
import { Money, Price } from '../parts/figures';
import { NumberField, useNumber, usePercentage } from '../parts/number_field';
import { ErrorNotice } from '../parts/shown';
import { useRoute } from '../route';
import { sentence } from '../rules';
import { useWatch } from '../watch';
import { SettleInvestor } from './settle_investor';

type Props = { of: StatementRow };

/** Lists everything that delays or reduces a withdrawal, and warns of a close-out. Renders nothing if none of these applies. */
export function WithdrawalNotices({ of: statement }: Props): JSX.Element {
  const { investor, shortfall, pending_deposits, suspense, shortfall_share, withdrawal_hold, pending_withdrawal } = statement;
  const total = statement.held_for_costs; // it includes the deposits and the suspense
  const me = useMe();
  const { at } = useRoute();
  const request = useRequest((key, body: Command) => command(body, key));
  const [checked, check] = useState<string>(); // the product whose price awaits a second click
  const held = statement.subscriptions.filter(({ position }) => sign(position) !== 0);
  const marks = new Map(held.map(({ product, mark }) => [product, mark]));
  const protection = useWatch('protection', { investor }).row;
  const margin = protection?.instructions.close_out.enabled && protection.margins.find(({ status }) => status !== 'sufficient');
  return (
    <>
      {margin && <p className="refused">{margin.text}</p>}
      {sign(shortfall) > 0 && (
        <p className="refused">
          <strong>
            {statement.name || investor} has lost more than all their funds and owes the account <Money of={shortfall} />.
          </strong>{' '}
          An investor with negative equity cannot open positions until a deposit covers the debt.
        </p>
      )}
      {sign(shortfall_share) > 0 && (
        <p className="refused">
          <Money of={shortfall_share} /> cannot be withdrawn until another investor’s negative balance is covered.
        </p>
      )}
      {sign(pending_deposits) > 0 && (
        <p className="muted">
          Deposits of <Money of={pending_deposits} /> cannot be withdrawn until they are seen at the broker.
        </p>
      )}
      {sign(suspense) > 0 && (
        <p className="refused">
          <Money of={suspense} /> cannot be withdrawn until a difference in the broker’s cash balance is explained.
        </p>
      )}
      {sign(total) > 0 && total !== pending_deposits && total !== suspense && (
        <p className="refused">
          In total, <Money of={total} /> cannot be withdrawn until the account’s open costs and transfers are settled.
        </p>
      )}
      {sign(statement.reserve) > 0 && (
        <p className="muted">
          <Money of={statement.reserve} /> is reserved for borrow fees and interest that the broker has not posted yet.
        </p>
      )}
      {sign(statement.unconfirmed_income) > 0 && (
        <p className="refused">
          Income of <Money of={statement.unconfirmed_income} /> cannot be withdrawn until the broker’s balance confirms it.
        </p>
      )}
      {is_operator(me) && !at && <SettleInvestor of={statement} />}
      {(withdrawal_hold || pending_withdrawal) && (
        <div className="refused">
          {pending_withdrawal && (
            <strong>
              A withdrawal of <Money of={pending_withdrawal} /> is waiting to be paid.{' '}
            </strong>
          )}
          {withdrawal_hold && sentence(`Withdrawals are on hold: ${statement.withdrawal_hold_reason}`)}
          {!at && me.role !== 'auditor' && (
            <div className="row">
              {pending_withdrawal && withdrawal_hold && (
                <button disabled={request.busy} onClick={() => void request.run({ message: 'CancelWithdrawal', investor })}>
                  Cancel withdrawal
                </button>
              )}
              {is_operator(me) &&
                withdrawal_hold === 'PRICE_JUMP' &&
                [...marks].map(([product, mark]) => (
                  <button
                    key={product}
                    disabled={request.busy}
                    className={checked === product ? 'main' : ''}
                    onClick={() =>
                      checked === product ? void request.run({ message: 'ConfirmPrice', product }) : check(product)
                    }
                  >
                    {checked === product ? 'Confirm: pay withdrawals with' : 'No stock split: accept'} {product} at{' '}
                    <Price of={mark} />
                    {checked !== product && '…'}
                  </button>
                ))}
            </div>
          )}
        </div>
      )}
      {request.problem && <ErrorNotice problem={request.problem} />}
    </>
  );
}

/** The highest leverage and risk fraction that the investor may choose. */
export function Ceiling({ of: statement }: Props): JSX.Element | null {
  const { leverage_ceiling, risk_ceiling } = statement;
  const name = statement.name || statement.investor;
  const me = useMe();
  const { at } = useRoute();
  const [open, set_open] = useState(false);
  const limits = [
    leverage_ceiling && `a leverage of up to ${leverage_ceiling}×`,
    risk_ceiling && `a risk fraction (the share of capital that sizes each trade) of up to ${percent(risk_ceiling, 7)}`,
  ].filter(Boolean);
  const editable = is_operator(me) && !at;
  if (limits.length === 0 && !editable) return null;
  return (
    <div className="row ceiling">
      <span className="muted">
        {limits.length > 0
          ? `The operator allows ${name} ${limits.join(' and ')}.`
          : `${name} can lower the leverage and risk that an operator has set, but cannot raise them.`}
      </span>
      {editable && <button onClick={() => set_open(true)}>Edit ceiling…</button>}
      {open && <CeilingDialog of={statement} close={() => set_open(false)} />}
    </div>
  );
}

function CeilingDialog({ of: statement, close }: Props & { close: () => void }): JSX.Element {
  const [{ investor, leverage_ceiling, risk_ceiling }] = useState(statement);
  const leverage = useNumber(leverage_ceiling);
  const risk = usePercentage(risk_ceiling);
  const edits = {
    ...(leverage.value && leverage.value !== leverage_ceiling && { leverage_max: leverage.value }),
    ...(risk.value && risk.value !== risk_ceiling && { risk_fraction: risk.value }),
  };
  const ready = !leverage.problem && !risk.problem && Object.keys(edits).length > 0;
  const change = useRequest((key, fields: object) => command({ message: 'SetInvestorCeiling', investor, ...fields }, key));
  const submit = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    if (ready && (await change.run(edits))) close();
  };
  return (
    <Dialog title={`Leverage and risk ceiling for ${statement.name || investor}`} close={close}>
      <form className="fields" onSubmit={submit}>
        <NumberField of={leverage}>Highest leverage</NumberField>
        <NumberField of={risk}>Highest risk fraction (% of capital)</NumberField>
        <p className="muted">
          Leverage above 1 borrows from the other investors in the account. If an investor’s current leverage or risk is above the
          new ceiling, the setting is lowered to the ceiling. Leave a field empty to keep its present ceiling.
        </p>
        {change.problem && <ErrorNotice problem={change.problem} />}
        <button className="main" disabled={!ready || change.busy}>
          Save
        </button>
      </form>
    </Dialog>
  );
}
