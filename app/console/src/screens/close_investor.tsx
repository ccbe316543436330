// The dialog that closes an investor's account and shows the progress. The closing continues if the dialog is dismissed.
import { useContext, useEffect, useState } from 'react';
import type { InvestorClosingResult } from '../api';
import { post_to_account, useRequest } from '../request';
import { rounded, sign } from '../decimal';
import { ConfirmedForm } from '../parts/confirmed_form';
import { Dialog } from '../parts/dialog';
import { Amount, MoneyPlaces } from '../parts/figures';
import { InvestorName } from '../parts/investor_name';
import { InvestorField } from '../parts/name_fields';
import { ServerText } from '../parts/server_text';
import { ErrorNotice } from '../parts/shown';
import { to } from '../route';
import { useWatch } from '../watch';

const close_investor = (key: string, investor: string): Promise<InvestorClosingResult> =>
  post_to_account('/close-investor', { investor }, key);

export function CloseInvestor({ of = '', close }: { of?: string; close: () => void }): JSX.Element {
  const [investor, set_investor] = useState(of);
  const chosen = useWatch('investors').rows.find((row) => row.investor === investor);
  const start = useRequest(close_investor);
  const summary = chosen && (
    <>
      Close all positions of <InvestorName of={investor} /> at the market price, and pay out their equity, which is now{' '}
      <Amount of={chosen.virtual_capital} />?
    </>
  );
  return (
    <Dialog title="Close an investor" close={close}>
      {start.answer ? (
        <div className="fields" role="status">
          <Progress first={start.answer} />
          <button className="main" onClick={close}>
            Close
          </button>
        </div>
      ) : (
        <ConfirmedForm summary={summary} confirm="Confirm closing" send={() => void start.run(investor)} request={start}>
          <InvestorField value={investor} set={set_investor}>
            Investor
          </InvestorField>
          <p className="muted">
            Their subscriptions end, and their fees are charged. Only they bear the trading costs. If the broker cannot sell a
            fraction of a share, the other holders buy it, or their own fractions are sold with it.
          </p>
        </ConfirmedForm>
      )}
    </Dialog>
  );
}

function Progress({ first }: { first: InvestorClosingResult }): JSX.Element {
  const places = useContext(MoneyPlaces);
  const status_query = useRequest(() => close_investor(first.key, first.investor));
  const { investor, closed, pending, paid, remaining, transfer, period, unsent } = status_query.answer ?? first;
  // Each status query adds a journal entry, so query only when a payout arrives instead of polling.
  const withdrawals = useWatch('investors').rows.find((row) => row.investor === investor)?.withdrawals;
  useEffect(() => {
    if (!first.closed && withdrawals !== undefined) void status_query.run();
  }, [first.closed, withdrawals, status_query.run]);
  if (status_query.problem) return <ErrorNotice problem={status_query.problem} />;
  if (!closed)
    return (
      <>
        <p>
          The closing has started, and continues if you leave this dialog. <ServerText of={pending} />
        </p>
        <p>When it ends, the overview lists the payout as money to send.</p>
      </>
    );
  return (
    <>
      <p>
        Investor <InvestorName of={investor} /> is closed, with a payout of <Amount of={paid} />.{' '}
        {sign(paid) > 0 && (transfer === '0' ? 'Order the payment at your broker.' : 'The payment is listed on the overview.')}
      </p>
      {sign(rounded(remaining, places)) !== 0 && (
        <p>
          Their remaining equity is <Amount of={remaining} />.
          {sign(remaining) > 0 && ' When it can be paid, the overview lists it as money to send, unless it is very small.'}
        </p>
      )}
      {unsent.map((payout) => (
        <p key={payout.transfer}>
          A later payout of <Amount of={payout.amount} /> is not marked as sent yet.
        </p>
      ))}
      <a className="link" href={to('statements', period)}>
        Final statement
      </a>
    </>
  );
}
