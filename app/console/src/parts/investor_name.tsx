// Shows investors by their display names. The whole screen shares one stream subscription for the names.
import { createContext, useContext, useMemo, type ReactNode } from 'react';
import { useMe } from '../me';
import { names_of } from '../names';
import { useWatch } from '../watch';

const Names = createContext(names_of([]));
export const useNames = () => useContext(Names);

export function InvestorNames({ children }: { children: ReactNode }): JSX.Element {
  const { rows } = useWatch(useMe().role !== 'provider' && 'investors', {}, 'now');
  const pairs = JSON.stringify(rows.map(({ investor, name }) => [investor, name])); // the rows change with every price
  const name_of = useMemo(() => names_of(JSON.parse(pairs)), [pairs]);
  return <Names.Provider value={name_of}>{children}</Names.Provider>;
}

export const InvestorName = ({ of }: { of: string }): JSX.Element => <bdi title={of}>{useNames()(of)}</bdi>;
