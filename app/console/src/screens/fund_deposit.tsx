// The offer to take a pending deposit from another investor, because a paper account's balance may be fixed.
import type { TransferRow } from '../api';
import { CommandDialog } from '../parts/command_dialog';
import { Amount } from '../parts/figures';
import { InvestorName } from '../parts/investor_name';
import { command, useRequest } from '../request';
import { useWatch } from '../watch';

export const fund_label = 'Fund on paper';

const fundable_deposit = (transfers: TransferRow[], investor: string): TransferRow | undefined =>
  transfers.find((row) => row.investor === investor && row.paper_payer);

export function FundDeposit({ of: deposit, close }: { of: TransferRow; close: () => void }): JSX.Element {
  const { amount, paper_payer: investor = '', paper_payee: payee } = deposit;
  const request = useRequest((key) => command({ message: 'WithdrawFunds', investor, amount, payee, immediate: true }, key));
  const summary = (
    <>
      Withdraw <Amount of={amount} /> from <InvestorName of={investor} /> to pay the deposit of{' '}
      <InvestorName of={deposit.investor} />? This may sell positions. No money moves at the broker.
    </>
  );
  const send = (): void => void request.run();
  return <CommandDialog title={fund_label} summary={summary} confirm="Confirm" request={request} send={send} close={close} />;
}

type OfferProps = { investor: string; accept: (deposit: TransferRow) => void };

/** Renders nothing unless the investor has a deposit that can be funded. */
export function FundingOffer({ investor, accept }: OfferProps): JSX.Element | null {
  const deposit = fundable_deposit(useWatch('transfers', { investor, open: 'true' }).rows, investor);
  return deposit?.paper_payer ? (
    <>
      <p>
        If you cannot add paper money at the broker, take it from <InvestorName of={deposit.paper_payer} />.
      </p>
      <button onClick={() => accept(deposit)}>{fund_label}…</button>
    </>
  ) : null;
}
