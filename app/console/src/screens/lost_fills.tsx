// The steps after a restore, and the dialog that confirms or edits the proposed owners of the lost fills.
import { useEffect, useState } from 'react';
import type { LostFillRow, LostFillsAssigned, LostFillTable, OwnerBasis, OwnerChoice } from '../api';
import { signed } from '../decimal';
import { CheckField } from '../parts/command_dialog';
import { Dialog } from '../parts/dialog';
import { Price } from '../parts/figures';
import { useNames, useSubscriptionTitles } from '../parts/investor_name';
import { NumberField } from '../parts/number_field';
import { ErrorNotice } from '../parts/shown';
import { When } from '../parts/when';
import { new_key, post_to_account, useRequest } from '../request';
import { holding_source } from '../sources';
import { useCondition } from '../status';
import { read_number } from '../typed_number';
import { useWatch } from '../watch';
import './lost_fills.css';

const basis_texts: Record<OwnerBasis, string> = {
  none: 'Not assigned',
  payments: 'By their payments',
  equity: 'By their equity',
  entry: 'An entry',
  exit: 'An exit',
  edited: 'As you chose',
};

const propose = (key: string, choices: OwnerChoice[]): Promise<LostFillTable> =>
  post_to_account('/lost-fills/preview', { choices }, key);
const assign = (key: string, rows: LostFillRow[]): Promise<LostFillsAssigned> =>
  post_to_account('/lost-fills', { fills: rows.map(({ fill, shares }) => ({ fill, shares })) }, key);

export function RestoreSteps(): JSX.Element {
  const is_on_hold = useCondition().problems.some(({ code }) => code === 'RESTORE_INCOMPLETE');
  const [is_open, set_open] = useState(false);
  return (
    <>
      {is_on_hold && (
        <section className="drifts">
          <h2>Complete the restore</h2>
          <ol>
            <li>Record the new investors, deposits and withdrawals since the backup, with the dates in your bank statement.</li>
            <li>Repeat any later changes to plans and subscriptions.</li>
            <li>Confirm the owners of the fills that the backup lacks. The account resumes when it agrees with the broker.</li>
          </ol>
          <button className="main" onClick={() => set_open(true)}>
            Review lost fills…
          </button>
        </section>
      )}
      {is_open && <LostFills close={() => set_open(false)} />}
    </>
  );
}

function LostFills({ close }: { close: () => void }): JSX.Element {
  const [choices, set_choices] = useState<OwnerChoice[]>([]);
  const [table, set_table] = useState<LostFillTable>();
  const [allows_difference, allow_difference] = useState(false);
  const [typed_fill, type_shares] = useState<string>();
  const preview = useRequest(propose);
  const booking = useRequest(assign);
  const title_of = useSubscriptionTitles();
  const show = async (next: OwnerChoice[]): Promise<void> => {
    const proposed = await preview.run(next);
    if (!proposed) return;
    set_table(proposed);
    set_choices(next);
    type_shares(undefined);
  };
  // Only a fresh comparison reveals a missing payment. If it fails, the table reports that.
  useEffect(() => void Promise.allSettled([post_to_account('/reconciliations', {}, new_key())]).then(() => show([])), []);
  const choose = (choice: OwnerChoice): void => void show([...choices.filter(({ fill }) => fill !== choice.fill), choice]);
  const owned = table?.fills.filter(({ shares }) => shares.length > 0) ?? [];
  const problem = preview.problem ?? booking.problem;
  const is_busy = preview.busy || booking.busy;
  return (
    <Dialog title="Owners of the lost fills" className="lost-fills" close={close}>
      {booking.answer ? (
        <div className="fields" role="status">
          <p>
            {booking.answer.transfers.length > 0
              ? 'Nothing is assigned until a second operator approves the requests, oldest first. Then review any other fills.'
              : `Assigned ${booking.answer.assigned} of ${table?.fills.length} fills. The account resumes when it agrees with the broker.`}
          </p>
          <button className="main" onClick={close}>
            Close
          </button>
        </div>
      ) : (
        <div className="fields">
          {table?.fills.length === 0 && <p>No fill lacks an owner.</p>}
          <ul className="plain">
            {table?.fills.map((row) => (
              <li key={row.fill}>
                <span>
                  <strong>
                    {signed(row.quantity)} {row.product}
                  </strong>{' '}
                  at <Price of={row.price} />, <When at={row.at} date seconds={false} />
                  <span className="muted line">
                    {basis_texts[row.basis]}
                    {row.is_estimate && ' (estimate)'}
                  </span>
                </span>
                {typed_fill === row.fill ? (
                  <TypedShares row={row} choose={choose} />
                ) : (
                  <span>
                    {row.shares.map(({ subscription, quantity }) => (
                      <span key={subscription} className="line">
                        {title_of(subscription)}: {signed(quantity ?? '0')}
                      </span>
                    ))}
                  </span>
                )}
                <OwnerMenu row={row} disabled={is_busy} choose={choose} type_shares={() => type_shares(row.fill)} />
              </li>
            ))}
          </ul>
          {table?.problem && <p className="loss">{table.problem}</p>}
          {table?.doubt && (
            <>
              <p className="loss">{table.doubt}</p>
              <CheckField on={allows_difference} set={allow_difference}>
                The difference is no investor’s payment
              </CheckField>
            </>
          )}
          {problem && <ErrorNotice problem={problem} />}
          <button
            className="main"
            disabled={is_busy || owned.length === 0 || typed_fill !== undefined || (!!table?.doubt && !allows_difference)}
            onClick={() => void booking.run(owned)}
          >
            Assign {owned.length === 1 ? '1 fill' : `${owned.length} fills`}
          </button>
        </div>
      )}
    </Dialog>
  );
}

type EditProps = { row: LostFillRow; choose: (choice: OwnerChoice) => void };

const useCandidates = ({ product }: LostFillRow) => useWatch('subscriptions').rows.filter((row) => row.product === product);

function OwnerMenu({ row, choose, disabled, type_shares }: EditProps & { disabled: boolean; type_shares: () => void }): JSX.Element {
  const candidates = useCandidates(row);
  const plans = useWatch('plans').rows;
  const name_of = useNames();
  const options = new Map<string, Omit<OwnerChoice, 'fill'>>([['As proposed', {}]]);
  for (const { investor } of candidates) options.set(`Only ${name_of(investor)}`, { investor });
  for (const { name } of plans) options.set(`The plan ${name}`, { plan: name });
  for (const { source } of candidates) if (source !== holding_source) options.set(`The followers of ${source}`, { source });
  options.set('Assign later', { later: true });
  const select = (label: string): void => (options.has(label) ? choose({ fill: row.fill, ...options.get(label) }) : type_shares());
  return (
    <select aria-label={`Change the owners of fill ${row.fill}`} value="" disabled={disabled} onChange={(event) => select(event.target.value)}>
      <option value="">Change…</option>
      {[...options.keys(), 'Enter quantities'].map((label) => (
        <option key={label}>{label}</option>
      ))}
    </select>
  );
}

function TypedShares({ row, choose }: EditProps): JSX.Element {
  const title_of = useSubscriptionTitles();
  const [typed, set_typed] = useState(Object.fromEntries(row.shares.map((share) => [share.subscription, share.quantity])));
  const inputs = useCandidates(row).map(({ subscription }) => {
    const text = typed[subscription] ?? '';
    const set = (next: string): void => set_typed({ ...typed, [subscription]: next });
    return { subscription, input: { ...read_number(text, { sign: 'any', places: 9 }), text, set } };
  });
  const shares = inputs.flatMap(({ subscription, input: { value } }) => (value && value !== '0' ? [{ subscription, quantity: value }] : []));
  return (
    <div className="fields">
      {inputs.map(({ subscription, input }) => (
        <NumberField key={subscription} of={input}>
          {title_of(subscription)}
        </NumberField>
      ))}
      <button disabled={inputs.some(({ input }) => input.problem)} onClick={() => choose({ fill: row.fill, shares })}>
        Use these quantities
      </button>
    </div>
  );
}
