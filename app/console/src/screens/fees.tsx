// Fee terms and each investor's accrued fees and high-water marks.
import { useState } from 'react';
import type { FactKind, FeeBalance, FeeTerms } from '../api';
import { InvestorName, useNames } from '../parts/investor_name';
import { command, useRequest } from '../request';
import { percent, sign } from '../decimal';
import { fee_kinds, kind_title } from '../fact_forms';
import { is_operator, useMe } from '../me';
import type { NameOf } from '../names';
import { ChoiceField, CommandDialog } from '../parts/command_dialog';
import { DateField } from '../parts/date_field';
import { Money } from '../parts/figures';
import { InvestorField, SourceField } from '../parts/name_fields';
import { NumberField, typed_percentage, usePercentage } from '../parts/number_field';
import { WhenLoaded } from '../parts/shown';
import { Table, type Column } from '../parts/table';
import { to, useRoute } from '../route';
import { read_percentage } from '../typed_number';
import { useWatch } from '../watch';

const periods: [string, string][] = [
  ['1', 'monthly'],
  ['3', 'quarterly'],
  ['6', 'twice a year'],
  ['12', 'yearly'],
  ['0', 'on request'],
];

const fee_title = ({ kind, source }: { kind: FactKind; source: string }): string =>
  `${kind_title(kind)}${source && ` on ${source}`}`;

function terms_text({ kind, rate, period_months, recipient, hurdle }: FeeTerms, name_of: NameOf): string {
  if (sign(rate) === 0) return 'none';
  const base = kind === 'management_fee' ? 'of equity a year' : 'of gains above the high-water mark';
  const period = periods.find(([months]) => months === period_months)?.[1];
  const above = hurdle && sign(hurdle) > 0 ? ` plus a hurdle of ${percent(hurdle, 7)} a year` : '';
  return `${percent(rate, 7)} ${base}${above}, charged ${period}${recipient && ` for ${name_of(recipient)}`}`;
}

const hurdle_column: Column<FeeBalance> = {
  head: 'Hurdle',
  title: 'The gain above the high-water mark that bears no fee so far in this period',
  cell: (row) => <Money of={row.hurdle?.accrued} />,
  figure: true,
  wide: true,
};

export function Fees(): JSX.Element {
  const name_of = useNames();
  const me = useMe();
  const { at } = useRoute();
  const terms = useWatch('fees/terms');
  const balances = useWatch('fees/balances');
  const [open, set_open] = useState<'terms' | 'charge'>();
  const close = (): void => set_open(undefined);
  return (
    <>
      <header className="head">
        <h1>Fees</h1>
        {is_operator(me) && !at && <button onClick={() => set_open('terms')}>Set a fee…</button>}
        {is_operator(me) && !at && terms.rows.length > 0 && <button onClick={() => set_open('charge')}>Charge now…</button>}
      </header>
      {open === 'terms' && <SetFee close={close} />}
      {open === 'charge' && <ChargeFees close={close} />}
      <section>
        <h2>Terms</h2>
        <WhenLoaded watch={terms} empty="No fees are set. Investors pay only their share of the broker’s costs.">
          {({ rows }) => (
            <ul className="plain terms-list">
              {rows.map((row) => (
                <li key={`${row.investor} ${row.kind} ${row.source}`}>
                  <strong>
                    {fee_title(row)}, {row.investor ? <InvestorName of={row.investor} /> : 'all investors'}
                  </strong>
                  <span>{terms_text(row, name_of)}</span>
                </li>
              ))}
            </ul>
          )}
        </WhenLoaded>
      </section>
      <section>
        <h2>Balances</h2>
        <WhenLoaded watch={balances} empty="No fee has accrued yet. Fees accrue at the end of each day and before each payout.">
          {({ rows }) => (
            <Table
              label="Fee balances"
              rows={rows}
              id={(row) => `${row.investor} ${row.kind} ${row.source}`}
              href={(row) => to('investors', row.investor)}
              columns={[
                { head: 'Investor', cell: (row) => <InvestorName of={row.investor} /> },
                { head: 'Fee', cell: fee_title, grow: true },
                { head: 'Rate', cell: (row) => percent(row.rate, 7), figure: true, wide: true },
                {
                  head: 'High-water mark',
                  cell: (row) => <Money of={row.kind === 'management_fee' ? undefined : row.high_water_mark} />,
                  figure: true,
                  wide: true,
                },
                ...(rows.some(({ hurdle }) => hurdle) ? [hurdle_column] : []),
                { head: 'Accrued', title: 'Not charged yet', cell: (row) => <Money of={row.accrued_booked} />, figure: true },
                { head: 'Due', title: 'Charged, and waiting for free cash', cell: (row) => <Money of={row.due} />, figure: true },
              ]}
            />
          )}
        </WhenLoaded>
      </section>
    </>
  );
}

/** The fees that one investor pays. */
export function InvestorFees({ investor }: { investor: string }): JSX.Element {
  const terms = useWatch('fees/terms', { investor });
  const balances = useWatch('fees/balances', { investor }).rows;
  const followed = useWatch('subscriptions', { investor }).rows.map(({ source }) => source);
  const name_of = useNames();
  const paid = terms.rows.filter(({ source }) => !source || followed.includes(source));
  return (
    <section>
      <h2>Fees</h2>
      {terms.offset !== undefined && paid.length === 0 && <p className="muted">No fees are set.</p>}
      <ul className="plain terms-list">
        {paid.map((row) => {
          const balance = balances.find(({ kind, source }) => kind === row.kind && source === row.source);
          return (
            <li key={`${row.kind} ${row.source}`}>
              <span>
                <strong>{fee_title(row)}:</strong> {terms_text(row, name_of)}
              </span>
              {balance && (
                <span className="muted">
                  {row.kind !== 'management_fee' && (
                    <>
                      high-water mark <Money of={balance.high_water_mark} />,{' '}
                    </>
                  )}
                  {balance.hurdle && (
                    <>
                      hurdle <Money of={balance.hurdle.accrued} />,{' '}
                    </>
                  )}
                  accrued <Money of={balance.accrued_booked} />
                </span>
              )}
            </li>
          );
        })}
      </ul>
    </section>
  );
}

function useInvestorChoices(none: string): [string, string][] {
  const name_of = useNames();
  return [['', none], ...useWatch('investors').rows.map(({ investor }): [string, string] => [investor, name_of(investor)])];
}

function SetFee({ close }: { close: () => void }): JSX.Element {
  const [kind, set_kind] = useState<FactKind>('management_fee');
  const [typed_recipient, set_recipient] = useState<string>();
  const [investor, set_investor] = useState('');
  const [typed_source, set_source] = useState('');
  const [chosen_period, set_period] = useState<string>();
  const [typed_hurdle, set_hurdle] = useState<string>();
  const rate = usePercentage('', 'not negative');
  const payers = useInvestorChoices('All investors without their own terms');
  const [date, set_date] = useState('');
  const set = useRequest((key, one: object) =>
    command({ ...(date ? { message: 'AmendBooks', kind: 'fee', date } : { message: 'SetFeeTerms' }), terms: [one] }, key),
  );
  const source = kind === 'provider_share' ? typed_source.trim() : '';
  const of_kind = useWatch('fees/terms').rows.filter((row) => row.kind === kind && row.source === source);
  const present = of_kind.find((row) => row.investor === investor) ?? of_kind.find((row) => !row.investor);
  const recipient = typed_recipient ?? present?.recipient ?? '';
  const period_months = chosen_period ?? present?.period_months ?? '1';
  const hurdle_text = kind === 'performance_fee' ? (typed_hurdle ?? typed_percentage(present?.hurdle)) : '';
  const hurdle_input = { ...read_percentage(hurdle_text, 'not negative'), text: hurdle_text, set: set_hurdle };
  const hurdle = sign(hurdle_input.value ?? '0') > 0 && sign(rate.value ?? '0') > 0 ? hurdle_input.value : undefined;
  const name_of = useNames();
  const payer = name_of(investor) || 'all investors';
  const complete = !hurdle_input.problem && recipient.trim() !== '' && (kind !== 'provider_share' || source !== '');
  const terms = complete &&
    rate.value && { kind, rate: rate.value, recipient: recipient.trim(), investor, source, period_months, hurdle };
  return (
    <CommandDialog
      title="Set a fee"
      summary={terms && `${fee_title(terms)} for ${payer}: ${terms_text(terms, name_of)}${date && `, since ${date}`}?`}
      confirm="Confirm fee"
      request={set}
      send={() => terms && void set.run({ ...terms, period_months: Number(period_months) })}
      close={close}
    >
      <ChoiceField
        value={kind}
        set={(next) => set_kind(next as FactKind)}
        choices={fee_kinds.map((one) => [one, kind_title(one)])}
      >
        Kind
      </ChoiceField>
      <NumberField of={rate}>{kind === 'management_fee' ? 'Rate (% of equity a year)' : 'Rate (% of gains)'}</NumberField>
      {kind === 'performance_fee' && <NumberField of={hurdle_input}>Hurdle (% a year that bears no fee, optional)</NumberField>}
      {kind === 'provider_share' && (
        <SourceField value={typed_source} set={set_source}>
          Signal source
        </SourceField>
      )}
      <InvestorField value={recipient} set={set_recipient} also={['manager']} other="Somebody else…">
        Recipient
      </InvestorField>
      <ChoiceField value={investor} set={set_investor} choices={payers}>
        Paid by
      </ChoiceField>
      <ChoiceField value={period_months} set={set_period} choices={periods}>
        Charged
      </ChoiceField>
      <DateField value={date} set={set_date}>
        Value date (empty: from now on)
      </DateField>
      <p className="muted">Accrued fees are first charged under the old terms. A rate of 0 ends the fee.</p>
    </CommandDialog>
  );
}

function ChargeFees({ close }: { close: () => void }): JSX.Element {
  const [investor, set_investor] = useState('');
  const payers = useInvestorChoices('All investors');
  const name_of = useNames();
  const charge = useRequest((key, payer: string) => command({ message: 'ChargeFees', investor: payer }, key));
  return (
    <CommandDialog
      title="Charge accrued fees"
      summary={`End the fee period now, and charge the accrued fees of ${name_of(investor) || 'all investors'}?`}
      confirm="Confirm charge"
      request={charge}
      send={() => void charge.run(investor)}
      close={close}
    >
      <ChoiceField value={investor} set={set_investor} choices={payers}>
        Investor
      </ChoiceField>
    </CommandDialog>
  );
}
