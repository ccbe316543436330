// The links to a role's screens: the menu, and the tabs of an entry that has several screens.
import { to } from './route';
import type { MenuEntry, Screen } from './screens';
import { TaskCount } from './status';

type Props = { groups: MenuEntry[][]; current: Screen | undefined };

const contains = ({ screens }: MenuEntry, screen: Screen | undefined): boolean => screens.some((each) => each === screen);

export const Menu = ({ groups, current, close }: Props & { close: () => void }): JSX.Element => (
  <>
    {groups.map((entries) => (
      <ul key={entries[0]?.title}>
        {entries.map((entry) => (
          <li key={entry.title}>
            <a href={to(entry.screens[0].name)} aria-current={contains(entry, current) ? 'page' : undefined} onClick={close}>
              {entry.title}
              <TaskCount screens={entry.screens.map(({ name }) => name)} />
              <kbd>g {entry.screens[0].key}</kbd>
            </a>
          </li>
        ))}
      </ul>
    ))}
  </>
);

export function ScreenTabs({ groups, current }: Props): JSX.Element | null {
  const entry = groups.flat().find((each) => contains(each, current));
  if (!entry || entry.screens.length === 1) return null;
  return (
    <nav className="tabs screen-tabs" aria-label={entry.title}>
      {entry.screens.map(({ name, title }) => (
        <a key={name} href={to(name)} aria-current={name === current?.name ? 'page' : undefined}>
          {title}
          <TaskCount screens={[name]} />
        </a>
      ))}
    </nav>
  );
}
