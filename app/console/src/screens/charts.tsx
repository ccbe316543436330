// Price charts of any product that the user may see. The choices are kept in the address.
import { useStrategies } from '../request_strategy';
import { is_staff, useMe } from '../me';
import { PriceChart } from '../parts/price_chart';
import { WhenLoaded } from '../parts/shown';
import { navigate, useRoute } from '../route';
import { useWatch } from '../watch';

export function Charts(): JSX.Element {
  const me = useMe();
  const { query } = useRoute();
  const prices = useWatch('prices', {}, 'now');
  const product = prices.rows.find((row) => row.product === query.get('product'))?.product ?? prices.rows[0]?.product ?? '';
  return (
    <>
      <header className="head">
        <h1>Price charts</h1>
      </header>
      <WhenLoaded watch={prices} empty="No prices yet. Charts appear once a traded product has a price.">
        {({ rows }) => {
          const products = <Choice label="Product" name="product" choices={rows.map((row) => row.product)} chosen={product} />;
          if (is_staff(me)) return <SourceChart product={product} products={products} />;
          if (me.role === 'investor') return <SubscriptionChart product={product} products={products} />;
          return (
            <>
              <div className="chart-tools">{products}</div>
              <PriceChart product={product} source={me.of} />
            </>
          );
        }}
      </WhenLoaded>
    </>
  );
}

type Props = { product: string; products: JSX.Element };

function SourceChart({ product, products }: Props): JSX.Element {
  const { query } = useRoute();
  const strategies = useStrategies()
    .rows.filter(({ roles }) => roles.some((role) => role.product === product))
    .map(({ strategy }) => strategy);
  const signals = useWatch('signals', { product, limit: '200' }, 'now');
  const sources = [...new Set([...strategies, ...signals.rows.map(({ source }) => source).sort()])];
  const source = sources.find((each) => each === query.get('source')) ?? sources[0];
  return (
    <>
      <div className="chart-tools">
        {products}
        {source && <Choice label="Signals of" name="source" choices={sources} chosen={source} />}
      </div>
      <PriceChart product={product} source={source} strategy={strategies.find((each) => each === source)} />
    </>
  );
}

function SubscriptionChart({ product, products }: Props): JSX.Element {
  const { query } = useRoute();
  const own = useWatch('subscriptions', {}, 'now')
    .rows.filter((row) => row.product === product)
    .map((row) => row.subscription);
  const subscription = own.find((each) => each === query.get('subscription')) ?? own[0];
  return (
    <>
      <div className="chart-tools">
        {products}
        {subscription && <Choice label="Fills of" name="subscription" choices={own} chosen={subscription} />}
      </div>
      <PriceChart product={product} subscription={subscription} />
    </>
  );
}

function Choice({
  label,
  name,
  choices,
  chosen,
}: {
  label: string;
  name: string;
  choices: string[];
  chosen: string;
}): JSX.Element {
  const { query } = useRoute();
  const choose = (value: string): void => {
    const next = new URLSearchParams(query);
    next.set(name, value);
    navigate({ query: next });
  };
  return (
    <label>
      {label}
      <select value={chosen} onChange={(event) => choose(event.target.value)}>
        {choices.map((choice) => (
          <option key={choice}>{choice}</option>
        ))}
      </select>
    </label>
  );
}
