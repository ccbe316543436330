// Why did this happen? Each trade leads back to a wish, and the wish to a signal; each signal leads on to what became of it.
import { useMe } from '../me';
import { Money, Price, Quantity } from '../parts/figures';
import { useFilter } from '../parts/filter';
import { Shown } from '../parts/shown';
import { Table } from '../parts/table';
import { useChoice } from '../parts/tabs';
import { When } from '../parts/when';
import { to, useRoute } from '../route';
import { useWatch } from '../watch';
import { says, SignalTable } from './signal_parts';
import { SignalStory } from './signal_story';
import { kinds, WishTable } from './wish_parts';
import { WishStory } from './wish_story';

const own = { trades: 'Fills', wishes: 'Intents' };
const lists = { ...own, signals: 'Signals' };

export function Why(): JSX.Element {
  const {
    rest: [what, source, ...key],
  } = useRoute();
  if (what === 'signal' && source) return <SignalStory source={source} name={key.join('/')} />;
  return what ? <WishStory key={what} intent={what} /> : <Begin />;
}

function Begin(): JSX.Element {
  const me = useMe();
  const [list, tabs] = useChoice<keyof typeof lists>('from', me.role === 'investor' ? own : lists); // a signal is its provider's
  return (
    <>
      <h1>Trade trace</h1>
      <p className="lead muted">
        A trading signal creates an intent (a requested position change) for each investor who follows the signal’s source. All
        investors’ buys and sells are combined into one net order, and the fills are divided among the investors. Select a row to
        trace a trade from its signal to its fills.
      </p>
      {tabs}
      {list === 'trades' ? <Trades /> : list === 'wishes' ? <Wishes /> : <Signals />}
    </>
  );
}

const many = { limit: '1000' };

function Trades(): JSX.Element {
  const fills = useWatch('fills', many);
  const [rows, filter] = useFilter(
    fills.rows,
    (row) => `${row.subscription} ${row.investor} ${row.source} ${row.product} ${row.at} ${row.cash}`,
  );
  return (
    <Shown watch={fills} empty="No fills yet.">
      {() => (
        <>
          {filter}
          <Table
            label="Fills"
            rows={rows}
            id={(row) => `${row.offset}/${row.number}`}
            href={(row) => row.intent && to('why', row.intent)}
            columns={[
              { head: 'Time', cell: (row) => <When at={row.at} date /> },
              { head: 'Subscription', cell: (row) => row.subscription },
              { head: 'Quantity', cell: (row) => <Quantity of={row.quantity} way />, figure: true },
              { head: 'Product', cell: (row) => row.product, wide: true },
              { head: 'Price', cell: (row) => <Price of={row.price} />, figure: true },
              { head: 'Fees', cell: (row) => <Money of={row.fee} currency={row.currency} />, figure: true, wide: true },
              {
                head: 'Cash flow',
                cell: (row) => <Money of={row.cash} way currency={row.currency} />,
                figure: true,
                wide: true,
                title: 'Change in the investor’s cash',
              },
              { head: 'Execution', cell: (row) => kinds[row.kind], wide: true, grow: true },
            ]}
          />
        </>
      )}
    </Shown>
  );
}

function Wishes(): JSX.Element {
  const intents = useWatch('intents', many);
  const [rows, filter] = useFilter(
    intents.rows,
    (row) => `${row.intent} ${row.investor} ${row.source} ${row.product} ${row.at} ${row.state} ${row.why}`,
  );
  return (
    <Shown
      watch={intents}
      empty="There are no intents (requested position changes) yet, because no trading signal has led to a trade."
    >
      {() => (
        <>
          {filter}
          <WishTable rows={rows} />
        </>
      )}
    </Shown>
  );
}

function Signals(): JSX.Element {
  const signals = useWatch('signals', many);
  const [rows, filter] = useFilter(
    signals.rows,
    (row) => `${row.source} ${row.product} ${row.key} ${row.at} ${says(row.direction)}`,
  );
  return (
    <Shown
      watch={signals}
      empty={
        <>
          No trading signals yet. To send a signal, run <code>tally signal send</code>.
        </>
      }
    >
      {() => (
        <>
          {filter}
          <SignalTable rows={rows} />
        </>
      )}
    </Shown>
  );
}
