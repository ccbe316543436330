// The links to a role's screens, in groups.
import { useEffect, useState } from 'react';
import { to } from './route';
import type { Screen, ScreenGroup } from './screens';
import { TaskCount } from './status';

type Props = { current: Screen | undefined; close: () => void };

export const Menu = ({ groups, ...rest }: Props & { groups: ScreenGroup[] }): JSX.Element => (
  <>
    {groups.map((group) =>
      group.title ? <Group key={group.title} of={group} {...rest} /> : <Links key="" screens={group.screens} {...rest} />,
    )}
  </>
);

/** A collapsed group opens when the user arrives at one of its screens. */
function Group({ of: { title, collapsed, screens }, current, close }: Props & { of: ScreenGroup }): JSX.Element {
  const [open, set_open] = useState(!collapsed);
  const inside = screens.find((screen) => screen === current);
  useEffect(() => {
    if (inside) set_open(true);
  }, [inside]);
  return (
    <details open={open} onToggle={(event) => set_open(event.currentTarget.open)}>
      <summary>
        {title} {!open && screens.map(({ name }) => <TaskCount key={name} screen={name} />)}
      </summary>
      <Links screens={screens} current={current} close={close} />
    </details>
  );
}

const Links = ({ screens, current, close }: Props & { screens: Screen[] }): JSX.Element => (
  <ul>
    {screens.map(({ name, title, key }) => (
      <li key={name}>
        <a href={to(name)} aria-current={name === current?.name ? 'page' : undefined} onClick={close}>
          {title}
          <TaskCount screen={name} />
          <kbd>g {key}</kbd>
        </a>
      </li>
    ))}
  </ul>
);
