// The Money screen: the last reconciliation and all pending items, then the history of bookings, transfers and corporate actions.
import { useState } from 'react';
import { is_operator, useMe } from '../me';
import { usePaged } from '../parts/paged';
import { useChoice } from '../parts/tabs';
import { useRoute } from '../route';
import { useWatch } from '../watch';
import { Reconciliation } from './drifts';
import { BookFact, Fact, Facts } from './facts';
import { EditPaymentInstructions } from './payment_instructions';
import { CompletedTransfers, EditPolicy, PendingTransfers } from './transfers';
import { RecentBookings } from './undo';
import { PendingUserChanges } from './user_changes';

export function MoneyScreen(): JSX.Element {
  const { at, rest } = useRoute();
  const can_edit = is_operator(useMe()) && !at;
  const policy = useWatch('transfers/policy').row;
  const facts = usePaged('facts', {}, 1000);
  const [list, tabs] = useChoice('show', { bookings: 'Bookings', transfers: 'Transfers', facts: 'Account facts' });
  const [dialog, set_dialog] = useState<'book' | 'policy' | 'instructions'>();
  const close = (): void => set_dialog(undefined);
  if (rest[0]) return <Fact facts={facts} number={rest[0]} />;
  return (
    <>
      <header className="head">
        <h1>Money</h1>
        {can_edit && (
          <div className="row">
            <button onClick={() => set_dialog('book')}>Book…</button>
            <button onClick={() => set_dialog('instructions')}>Payment instructions…</button>
            <button onClick={() => set_dialog('policy')}>Policy…</button>
          </div>
        )}
      </header>
      <Reconciliation />
      <section aria-label="Pending">
        <h2>Pending</h2>
        <PendingTransfers />
        {can_edit && <PendingUserChanges />}
      </section>
      <section className="wrapping">
        <h2>History</h2>
        {tabs}
        {list === 'bookings' && <RecentBookings />}
        {list === 'transfers' && <CompletedTransfers policy={policy} />}
        {list === 'facts' && <Facts facts={facts} />}
      </section>
      {dialog === 'book' && <BookFact close={close} />}
      {dialog === 'instructions' && <EditPaymentInstructions close={close} />}
      {dialog === 'policy' && policy && <EditPolicy of={policy} close={close} />}
    </>
  );
}
