// Shows investors and subscriptions by name. The whole screen shares one stream subscription for the names.
import { createContext, useContext, useEffect, useMemo, useReducer, type ReactNode } from 'react';
import { useMe } from '../me';
import { names_of, subscription_titles } from '../names';
import { source_label } from '../sources';
import { useWatch } from '../watch';

const Names = createContext(names_of([]));
export const useNames = () => useContext(Names);

const Titles = createContext({ title_of: names_of([]), add_users: (_count: number): void => undefined });

/** An account may have thousands of subscriptions, so they are watched only while a component uses their titles. */
export function useSubscriptionTitles(needed = true): (subscription: string) => string {
  const { title_of, add_users } = useContext(Titles);
  useEffect(() => {
    if (!needed) return undefined;
    add_users(1);
    return () => add_users(-1);
  }, [add_users, needed]);
  return title_of;
}

export function InvestorNames({ children }: { children: ReactNode }): JSX.Element {
  const sees_investors = useMe().role !== 'provider';
  const { rows } = useWatch(sees_investors && 'investors', {}, 'now');
  const pairs = JSON.stringify(rows.map(({ investor, name }) => [investor, name])); // the rows change with every price
  const name_of = useMemo(() => names_of(JSON.parse(pairs)), [pairs]);
  const [users, add_users] = useReducer((count: number, more: number) => count + more, 0);
  const subscribed = useWatch(sees_investors && users > 0 && 'subscriptions', {}, 'now').rows;
  const titles = useMemo(() => {
    const title_of = subscription_titles(
      subscribed.map(({ subscription, investor, product, source }) => [subscription, investor, product, source_label(source)]),
      name_of,
    );
    return { title_of, add_users };
  }, [subscribed, name_of]);
  return (
    <Names.Provider value={name_of}>
      <Titles.Provider value={titles}>{children}</Titles.Provider>
    </Names.Provider>
  );
}

export const InvestorName = ({ of }: { of: string }): JSX.Element => <bdi title={of}>{useNames()(of)}</bdi>;

/** Whom or what alerts concern. */
export function Subjects({ of }: { of: string[] }): JSX.Element {
  const [name_of, title_of] = [useNames(), useSubscriptionTitles()];
  const names = of.filter(Boolean).map((id) => (name_of(id) === id ? title_of(id) : name_of(id)));
  return <span className="muted">{names.length > 0 && `(${names.join(', ')})`}</span>;
}
