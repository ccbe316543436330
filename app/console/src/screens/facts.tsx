// Facts are corporate actions and payments that are not trades, such as splits and dividends. This file has their list, each
// one's allocation to investors, and the dialogs that book and reverse them.
import { useState } from 'react';
import type { FactKind, FactListRow, FactToBook } from '../api';
import type { Outcome } from '../notices';
import { WhenLoaded } from '../parts/shown';
import { post_to_account, useRequest } from '../request';
import { fact_forms, fact_request, kind_title, number_rules, type FactField } from '../fact_forms';
import { is_operator, useMe } from '../me';
import { Breadcrumb } from '../parts/breadcrumb';
import { AccountDay, DatedText } from '../parts/calendar';
import { ChoiceField, CommandDialog, TextField } from '../parts/command_dialog';
import { InvestorField } from '../parts/name_fields';
import { NumberField } from '../parts/number_field';
import { Paged, type Page } from '../parts/paged';
import { Table } from '../parts/table';
import { to, useRoute } from '../route';
import { read_number } from '../typed_number';
import { useWatch } from '../watch';
import { Bookings } from './bookings';
import { ReverseBooking } from './undo';

const title_of = ({ fact }: FactListRow): string => `${kind_title(fact.kind)}${fact.product && ` of ${fact.product}`}`;

export function Facts({ facts }: { facts: Page<FactListRow> }): JSX.Element {
  return (
    <>
      <p className="lead muted">
        Dividends, interest, charges, splits and expiries are allocated to the investors who held the position at their effective
        time.
      </p>
      <Paged of={facts} empty="Nothing has been booked yet.">
        {({ rows, all }) => (
          <Table
            label="Facts"
            all={all}
            rows={[...rows].sort((a, b) => Number(b.number) - Number(a.number))}
            id={(row) => row.number}
            href={(row) => to('money', row.number)}
            columns={[
              { head: 'No.', cell: (row) => row.number, figure: true, wide: true },
              { head: 'Effective', cell: (row) => <AccountDay at={row.fact.effective_at} /> },
              { head: 'Kind', cell: (row) => kind_title(row.fact.kind) },
              { head: 'Product', cell: (row) => row.fact.product },
              { head: 'Status', cell: (row) => row.status },
              { head: 'Details', cell: (row) => <DatedText of={row.details} />, grow: true, wide: true },
            ]}
            export_columns={[
              { head: 'Per unit', cell: (row) => row.fact.per_unit, figure: true },
              { head: 'Broker amount', cell: (row) => row.fact.broker_amount, figure: true },
              { head: 'Broker tax', cell: (row) => row.fact.broker_tax, figure: true },
              { head: 'Broker fee', cell: (row) => row.fact.broker_fee, figure: true },
              { head: 'Currency', cell: (row) => row.fact.currency },
            ]}
          />
        )}
      </Paged>
    </>
  );
}

export function Fact({ facts: { watch }, number }: { facts: Page<FactListRow>; number: string }): JSX.Element {
  const rows = watch.rows.filter((row) => row.number === number);
  return (
    <WhenLoaded watch={{ ...watch, rows }} empty={`Fact ${number} is not among the recent ones.`}>
      {() => rows[0] && <FactPage of={rows[0]} />}
    </WhenLoaded>
  );
}

function FactPage({ of: row }: { of: FactListRow }): JSX.Element {
  const me = useMe();
  const { at } = useRoute();
  const [reversing, set_reversing] = useState(false);
  const verb = row.status === 'scheduled' ? 'Cancel' : 'Reverse';
  return (
    <>
      <header className="head">
        <h1>
          <Breadcrumb href={to('facts')} title="Account facts" />
          {title_of(row)}
        </h1>
        {is_operator(me) && !at && row.status !== 'reversed' && <button onClick={() => set_reversing(true)}>{verb}…</button>}
      </header>
      <p className="lead">
        Fact {row.number} is {row.status}, effective <DatedText of={row.fact.effective_at} />
        {row.details && <DatedText of={`: ${row.details}`} />}.
      </p>
      <Bookings fact={row.number} />
      {reversing && (
        <ReverseBooking
          of={{ kind: 'fact', number: row.number, title: title_of(row) }}
          verb={verb}
          close={() => set_reversing(false)}
        />
      )}
    </>
  );
}

export function BookFact({ close }: { close: () => void }): JSX.Element {
  const [kind, set_kind] = useState<FactKind>('dividend');
  const [typed, set_typed] = useState<Record<string, string>>({});
  const book = useRequest((key, body: FactToBook) => post_to_account<Outcome>('/facts', body, key));
  const products = useWatch('prices').rows.map((row) => row.product);
  const { date = '', fields: own = [] } = fact_forms[kind] ?? {};
  const fields: FactField[] = [{ name: 'date', label: date, type: 'date', required: true }, ...own];
  const request = fact_request(kind, typed);
  const given = fields.filter(({ name }) => typed[name]?.trim()).map(({ name, label }) => `${label}: ${typed[name]}`);
  const choose = (next: string): void => {
    set_kind(next as FactKind);
    set_typed({ date: typed.date ?? '', product: typed.product ?? '' }); // the other fields change their meaning
  };
  return (
    <CommandDialog
      title="Book income, a charge or a corporate action"
      summary={request && `Book this ${kind_title(kind).toLowerCase()}? ${given.join('. ')}.`}
      preview={request && { path: '/facts/preview', body: request }}
      confirm="Confirm booking"
      request={book}
      send={() => request && void book.run(request)}
      close={close}
    >
      <ChoiceField value={kind} set={choose} choices={Object.entries(fact_forms).map(([name, { title }]) => [name, title])}>
        Kind
      </ChoiceField>
      {fields.map(({ name, label, type, required }) => {
        const text = typed[name] ?? '';
        const set = (next: string): void => set_typed({ ...typed, [name]: next });
        const rules = number_rules[type];
        const caption = required ? label : `${label} (optional)`;
        if (type === 'investor')
          return (
            <InvestorField key={name} value={text} set={set} none="Shared by all investors">
              {caption}
            </InvestorField>
          );
        return rules ? (
          <NumberField key={name} of={{ ...read_number(text, rules), text, set }}>
            {caption}
          </NumberField>
        ) : (
          <TextField
            key={name}
            value={text}
            set={set}
            known={type === 'product' ? products : []}
            hint={type === 'date' ? '2026-03-20 or 2026-03-20T08:00:00Z' : undefined}
          >
            {caption}
          </TextField>
        );
      })}
      <p className="muted">A date is in the account’s time zone. A fact with a future date is scheduled.</p>
    </CommandDialog>
  );
}
