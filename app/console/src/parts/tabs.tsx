// Tabs whose selection is kept in the URL as ?NAME=CHOICE. The first tab is the default.
import type { ReactNode } from 'react';
import { current_route, useRoute, format_route } from '../route';

export function useChoice<Choice extends string>(name: string, choices: { [each in Choice]?: string }): [Choice, JSX.Element] {
  const { query } = useRoute();
  const all = Object.keys(choices) as Choice[];
  const chosen = all.find((choice) => choice === query.get(name)) ?? all[0]!;
  const url_of = (choice: Choice): string => {
    const next = new URLSearchParams(current_route().query);
    if (choice === all[0]) next.delete(name);
    else next.set(name, choice);
    return format_route({ ...current_route(), query: next });
  };
  return [
    chosen,
    <Tabs key={name} label={name}>
      {all.map((choice) => (
        <a key={choice} href={url_of(choice)} aria-current={choice === chosen ? 'true' : undefined}>
          {choices[choice]}
        </a>
      ))}
    </Tabs>,
  ];
}

const Tabs = ({ label, children }: { label: string; children: ReactNode }): JSX.Element => (
  <nav className="tabs" aria-label={label}>
    {children}
  </nav>
);
