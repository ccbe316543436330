// The dialog that converts a subscription's cash between the account's currency and its product's.
import type { HoldingRow, SubscriptionStatement } from '../api';
import { command, useRequest } from '../request';
import { sign, size } from '../decimal';
import { CommandDialog } from '../parts/command_dialog';
import { Money } from '../parts/figures';
import { NumberField, useNumber } from '../parts/number_field';

type Props = { line: SubscriptionStatement; holding: HoldingRow; close: () => void };

export function Convert({ line, holding: { investor, subscription }, close }: Props): JSX.Element {
  const { currency } = line;
  const amount = useNumber('', { sign: 'any' });
  const { value } = amount;
  const convert = useRequest((key, fields: object) => command({ message: 'ConvertCash', investor, subscription, ...fields }, key));
  const summary = value
    ? sign(value) !== 0 && `${sign(value) > 0 ? 'Buy' : 'Sell'} ${size(value)} ${currency} for ${line.product} at the market?`
    : !amount.problem && `Bring the ${currency} balance for ${line.product} to zero at the market?`;
  return (
    <CommandDialog
      title={`Convert cash for ${line.product}`}
      summary={summary}
      confirm="Confirm conversion"
      request={convert}
      send={() => void convert.run(value ? { amount: value } : {})}
      close={close}
    >
      <p className="muted">
        The balance is <Money of={line.foreign_cash[0]?.amount ?? '0'} currency={currency} />.
      </p>
      <NumberField of={amount}>{currency} to buy (negative to sell, empty for the whole balance)</NumberField>
    </CommandDialog>
  );
}
