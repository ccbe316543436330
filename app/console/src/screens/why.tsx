// The Trade trace screen. It traces each fill back to its intent and signal, and each signal forward to its trades.
import { useMe } from '../me';
import { Money, Price, Quantity } from '../parts/figures';
import { no_match, useHistoryFilters, type Filters } from '../parts/history_filters';
import { InvestorName, useNames } from '../parts/investor_name';
import { Paged, usePaged } from '../parts/paged';
import { Table } from '../parts/table';
import { useChoice } from '../parts/tabs';
import { When } from '../parts/when';
import { useRoute } from '../route';
import { capitalized } from '../rules';
import { source_label } from '../sources';
import { useWatch } from '../watch';
import { is_of_stop } from '../trade_marks';
import { SignalTable } from './signal_parts';
import { SignalStory } from './signal_story';
import { fill_kind_labels, IntentTable } from './intent_parts';
import { IntentTimeline, StopTimeline, trace_address } from './intent_timeline';

const investor_lists = { trades: 'Fills', wishes: 'Intents' };
const lists = { ...investor_lists, signals: 'Signals' };
const filter_names = ['investor', 'subscription', 'source', 'product'] as const;

export function TradeTrace(): JSX.Element {
  const {
    rest: [subject, source, ...key],
  } = useRoute();
  if (subject === 'signal' && source) return <SignalStory source={source} name={key.join('/')} />;
  if (subject && is_of_stop(subject)) return <StopTimeline intent={subject} filled_at={source} />;
  return subject ? <IntentTimeline key={subject} intent={subject} /> : <TraceLists />;
}

function TraceLists(): JSX.Element {
  const me = useMe();
  // Investors may not see a provider's signals.
  const [list, tabs] = useChoice<keyof typeof lists>('from', me.role === 'investor' ? investor_lists : lists);
  const subscriptions = useWatch('subscriptions').rows;
  const names = list === 'signals' ? (['source', 'product'] as const) : filter_names.slice(me.role === 'investor' ? 1 : 0);
  const name_of = useNames();
  const filters = useHistoryFilters(
    names.map((name) => ({
      name,
      label: capitalized(name),
      known: subscriptions.map((row) => row[name]),
      name_of: name === 'investor' ? name_of : undefined,
    })),
  );
  return (
    <>
      <h1>Trade trace</h1>
      <p className="lead muted">
        A trading signal creates an intent (a requested position change) for each investor who follows the signal’s source. All
        investors’ buys and sells are combined into one net order, and the fills are divided among the investors. Select a row to
        trace a trade from its signal to its fills.
      </p>
      {tabs}
      {filters.form}
      {list === 'trades' ? (
        <Trades filters={filters} />
      ) : list === 'wishes' ? (
        <IntentList filters={filters} />
      ) : (
        <Signals filters={filters} />
      )}
    </>
  );
}

function Trades({ filters }: { filters: Filters }): JSX.Element {
  const fills = usePaged('fills', filters.params);
  return (
    <Paged of={fills} empty={filters.active ? no_match : 'No fills yet.'}>
      {({ rows, all }) => (
        <Table
          label="Fills"
          rows={rows}
          all={all}
          id={(row) => `${row.offset}/${row.number}`}
          href={trace_address}
          columns={[
            { head: 'Time', cell: (row) => <When at={row.at} date /> },
            { head: 'Investor', cell: (row) => <InvestorName of={row.investor} /> },
            { head: 'Source', cell: (row) => source_label(row.source), wide: true },
            { head: 'Quantity', cell: (row) => <Quantity of={row.quantity} with_sign />, figure: true },
            { head: 'Product', cell: (row) => row.product },
            { head: 'Price', cell: (row) => <Price of={row.price} />, figure: true },
            { head: 'Fees', cell: (row) => <Money of={row.fee} currency={row.currency} />, figure: true, wide: true },
            {
              head: 'Cash flow',
              cell: (row) => <Money of={row.cash} with_sign currency={row.currency} />,
              figure: true,
              wide: true,
              title: 'Change in the investor’s cash',
            },
            { head: 'Execution', cell: (row) => fill_kind_labels[row.kind], wide: true, grow: true },
          ]}
        />
      )}
    </Paged>
  );
}

function IntentList({ filters }: { filters: Filters }): JSX.Element {
  const intents = usePaged('intents', filters.params);
  const none = 'There are no intents (requested position changes) yet, because no trading signal has led to a trade.';
  return (
    <Paged of={intents} empty={filters.active ? no_match : none}>
      {(page) => <IntentTable {...page} />}
    </Paged>
  );
}

function Signals({ filters }: { filters: Filters }): JSX.Element {
  const signals = usePaged('signals', filters.params);
  const none = 'No trading signals yet.';
  return (
    <Paged of={signals} empty={filters.active ? no_match : none}>
      {(page) => <SignalTable {...page} />}
    </Paged>
  );
}
