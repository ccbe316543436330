// The dialogs that reinvest a plan's income and collect unpaid fees.
import { useState } from 'react';
import type { CommandTold } from '../api';
import { CheckField, CommandDialog } from '../parts/command_dialog';
import { useNames } from '../parts/investor_name';
import { command, useRequest } from '../request';

type ReinvestProps = { plan: string; when: 'once' | 'always'; close: () => void };

export function ReinvestIncome({ plan, when, close }: ReinvestProps): JSX.Element {
  const reinvest = useRequest((key) => command({ message: 'ReinvestIncome', plan, when }, key));
  return (
    <CommandDialog
      title="Reinvest income"
      summary={`Invest the dividends and interest of the plan ${plan} at market prices${when === 'always' ? ', now and from now on' : ''}?`}
      preview={{ path: '/reinvestments/preview', body: { plan } }}
      confirm="Confirm purchases"
      request={reinvest}
      send={() => void reinvest.run()}
      close={close}
    />
  );
}

type CollectProps = { of?: string; plan?: string; close: () => void };

/** Without `of`, it collects from all investors, or from those of `plan`. */
export function CollectFees({ of: investor = '', plan, close }: CollectProps): JSX.Element {
  const name = useNames()(investor);
  const [from_all, set_from_all] = useState(!investor);
  const collect = useRequest((key, scope: object) => command({ message: 'CollectFees', ...scope }, key));
  const scope = from_all ? { plan } : { investor };
  const everybody = plan ? `all investors of the plan ${plan}` : 'all investors';
  return (
    <CommandDialog
      title="Collect fees"
      summary={`Sell just enough at market prices to pay the fees of ${from_all ? everybody : name}?`}
      preview={{ path: '/fee-collections/preview', body: scope }}
      confirm="Confirm sales"
      request={collect}
      send={() => void collect.run(scope)}
      close={close}
    >
      {investor && (
        <CheckField on={from_all} set={set_from_all}>
          Collect from all investors, not only from {name}
        </CheckField>
      )}
    </CommandDialog>
  );
}

/** A plan's setting for its income. `after` records a change once the plan's own command has succeeded. */
export function useReinvestSetting(initial: boolean, in_force: boolean) {
  const [reinvests, set_reinvests] = useState(initial);
  return {
    reinvests,
    field: (
      <CheckField on={reinvests} set={set_reinvests}>
        Reinvest dividends and interest
      </CheckField>
    ),
    after: async (saved: Promise<CommandTold>, plan: string, key: string): Promise<CommandTold> => {
      const result = await saved;
      const when = reinvests ? 'always' : 'never';
      if (reinvests !== in_force) await command({ message: 'ReinvestIncome', plan, when }, `${key}-income`);
      return result;
    },
  };
}
