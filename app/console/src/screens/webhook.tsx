// A provider's webhook: its address, a message for TradingView, and the log of deliveries.
import './webhook.css';
import { useState } from 'react';
import type { PeopleRow, PersonRow, SignalDeliveries, SignalDelivery, TokenMade, TokenRow } from '../api';
import { account_path } from '../configuration';
import { ChoiceField } from '../parts/command_dialog';
import { CopyButton, Secret } from '../parts/credentials';
import { LocalOnly, usePublicOrigin } from '../parts/public_address';
import { Polled, Empty } from '../parts/shown';
import { Table } from '../parts/table';
import { When } from '../parts/when';
import { useFetched } from '../request';
import { to, useRoute } from '../route';
import { day } from '../time';
import { useWatch } from '../watch';
import { direction_text } from './signal_parts';

const days_left = (token: TokenRow): number => (Date.parse(token.expires) - Date.now()) / 86_400_000;
const ends_soon = (token: TokenRow): boolean => days_left(token) <= 14;

export const Expiry = ({ of: token }: { of: TokenRow }): JSX.Element => (
  <span className={ends_soon(token) ? 'loss' : ''}>
    {days_left(token) > 0 ? 'expires' : 'expired'} {day(token.expires)}
  </span>
);

/** Warns a provider of a token that expires soon. For a provider, /people returns only their own user. */
export function TokenNotice(): JSX.Element | null {
  const tokens = useFetched<PeopleRow>('/people', 'once').answer?.rows[0]?.tokens;
  const first = tokens?.find(ends_soon);
  if (!tokens || (tokens.length > 0 && !first)) return null;
  return (
    <p className="lead">
      {first ? (
        <>
          Your token “{first.what}” <Expiry of={first} />. A webhook cannot close a position without a working token.
        </>
      ) : (
        'You have no token for webhooks.'
      )}{' '}
      <a href={to('people')}>Create a token</a>
    </p>
  );
}

/** The sources for which somebody may send signals to this account, even if nobody follows them yet. */
export function useProviders(): string[] {
  const { account } = useRoute();
  const users = useFetched<PeopleRow>('/people', 'once').answer?.rows ?? [];
  return users.flatMap((user) => sources_of(user, account));
}

/** The sources for which a user may send signals. This includes an operator's tokens that are restricted to a source. */
export function sources_of(user: PersonRow, account: string): string[] {
  const logins = [user, ...user.tokens].filter((login) => login.role === 'provider' && login.account === account);
  return [...new Set(logins.map(({ of }) => of))];
}

/** With `made`, the message contains that new token. */
export function Webhook({ made }: { made?: TokenMade }): JSX.Element {
  const { account } = useRoute();
  const origin = usePublicOrigin();
  const products = useWatch('prices', {}, 'now').rows.map((row) => row.product);
  const [chosen, choose] = useState('');
  const product = chosen || products[0] || 'PRODUCT';
  const token = made?.secret ?? 'YOUR_TOKEN';
  const fields = {
    token,
    product,
    market_position: '{{strategy.market_position}}',
    prev_market_position: '{{strategy.prev_market_position}}',
    key: '{{time}}',
    stop_loss_ratio: 0.02,
  };
  const message = JSON.stringify(fields, null, 1).replace(/\n */g, ' ');
  return (
    <div className="webhook">
      <p className="muted">
        Paste this webhook URL and message into the alert of a TradingView strategy. Replace {!made && 'YOUR_TOKEN with a token, and '}
        0.02 with the distance of your stop, which sets the position size.
      </p>
      <p className="muted">
        Partial exits are not copied, and neither are additions. Followers exit when your position is flat or reverses.
      </p>
      <Secret label="Webhook URL" text={`${origin}/v1/hooks/${encodeURIComponent(made?.token.account || account)}`} />
      <LocalOnly origin={origin} noun="address" />
      {products.length === 0 && <p className="muted">Replace PRODUCT with the name that the operator gives you.</p>}
      {products.length > 1 && (
        <ChoiceField value={product} set={choose} choices={products.map((name) => [name, name])}>
          Message for
        </ChoiceField>
      )}
      <div className="row">
        <pre className="secret">{message}</pre>
        <CopyButton key={message} text={message} />
      </div>
    </div>
  );
}

// The API's `duplicate` also covers a partial exit or an addition. The reason tells them apart.
const outcomes = { accepted: 'Accepted', duplicate: 'Ignored', refused: 'Refused', failed: 'Failed' };

const is_lost = ({ outcome }: SignalDelivery): boolean => outcome === 'refused' || outcome === 'failed';

const Result = ({ of: row }: { of: SignalDelivery }): JSX.Element => (
  <>
    <span className={is_lost(row) ? 'loss' : ''}>{outcomes[row.outcome]}</span> {row.product}
    {row.direction !== undefined && ` ${direction_text(row.direction)}`}
    {row.summary && <div className="muted">{row.summary}</div>}
  </>
);

export function Deliveries({ source }: { source: string }): JSX.Element {
  const deliveries = useFetched<SignalDeliveries>(account_path(`/deliveries?source=${encodeURIComponent(source)}`));
  const [shown, set_shown] = useState(10);
  return (
    <section className="wrapping">
      <h2>Deliveries</h2>
      <Polled of={deliveries}>
        {({ rows }) =>
          rows.length === 0 ? (
            <Empty>Nothing has arrived yet. A message without a known token is not listed.</Empty>
          ) : (
            <>
              <Table
                label="Deliveries"
                rows={rows.slice(0, shown)}
                all={async () => rows}
                id={(row) => row.id}
                columns={[
                  { head: 'Time', cell: (row) => <When at={row.at} date /> },
                  { head: 'Result', cell: (row) => <Result of={row} />, grow: true },
                ]}
              />
              {rows.length > shown && <button onClick={() => set_shown(Infinity)}>Show the last {rows.length}</button>}
            </>
          )
        }
      </Polled>
    </section>
  );
}
