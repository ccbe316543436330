// The account's products, and the price file of each.
import { useState } from 'react';
import type { ConfiguredProduct } from '../api';
import { useProducts } from '../configuration';
import { is_operator, useMe } from '../me';
import { Polled } from '../parts/shown';
import { Table } from '../parts/table';
import { to, useRoute } from '../route';
import { AddProduct } from './add_product';
import { PlayPrices } from './play_prices';
import { price_range, ProductPrices } from './product_prices';
import './strategy_editor.css';

export const Products = (): JSX.Element => <ProductList key={useRoute().account} />;

function ProductList(): JSX.Element {
  const can_edit = is_operator(useMe());
  const setup = useProducts();
  const [dialog, open] = useState<'add' | 'play' | ConfiguredProduct>();
  const close = (): void => open(undefined);
  const has_prices = setup.answer?.products.some(({ prices }) => prices);
  return (
    <>
      <header className="head wrapping">
        <h1>Products</h1>
        {can_edit && has_prices && setup.answer?.plays_files && <button onClick={() => open('play')}>Play prices…</button>}
        {can_edit && setup.answer && <button onClick={() => open('add')}>Add product…</button>}
      </header>
      <Polled of={setup}>
        {(answer) => (
          <section className="product-list">
            <p className="lead muted">
              A product’s price file is used to backtest and warm up <a href={to('strategies')}>strategies</a>.
            </p>
            <Table
              label="Products"
              rows={answer.products}
              id={({ product }) => product}
              columns={[
                { head: 'Product', cell: ({ product }) => product },
                { head: 'Symbol', cell: ({ product, symbol }) => symbol || product, wide: true },
                { head: 'Currency', cell: ({ currency }) => currency, wide: true },
                { head: 'Lot', cell: ({ lot }) => lot, figure: true, wide: true },
                { head: 'Tick', cell: ({ tick }) => tick, figure: true, wide: true },
                {
                  head: 'Price file',
                  cell: ({ prices, problem }) =>
                    prices ? price_range(prices) : <span className={problem ? 'loss' : 'muted'}>{problem || 'none'}</span>,
                  grow: true,
                },
                {
                  head: '',
                  cell: (row) =>
                    can_edit && (
                      <button className="small" aria-label={`Prices of ${row.product}`} onClick={() => open(row)}>
                        Prices…
                      </button>
                    ),
                },
              ]}
            />
            {dialog === 'add' && <AddProduct setup={answer} changed={setup.reload} close={close} />}
            {dialog === 'play' && <PlayPrices close={close} />}
            {typeof dialog === 'object' && (
              <ProductPrices of={dialog} has_broker={answer.has_broker} changed={setup.reload} close={close} />
            )}
          </section>
        )}
      </Polled>
    </>
  );
}
