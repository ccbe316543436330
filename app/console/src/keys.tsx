// Global keyboard shortcuts. They are disabled while the user types in a field.
import { useEffect, useRef } from 'react';
import { Dialog } from './parts/dialog';
import { close_actor } from './parts/actor';
import { navigate, current_route } from './route';
import type { Screen } from './screens';
import { step } from './time_bar';

export function useKeys(screens: Screen[], open: (what: 'search' | 'help') => void): void {
  const g_pressed_at = useRef(0);
  useEffect(() => {
    const press = (event: KeyboardEvent): void => {
      const target = event.target as Element;
      if (event.ctrlKey || event.metaKey || event.altKey || target.closest('input,textarea,select,dialog')) return;
      const follows_g = Date.now() - g_pressed_at.current < 1500;
      g_pressed_at.current = 0;
      const screen = follows_g ? screens.find(({ key }) => key === event.key) : undefined;
      if (screen) navigate({ screen: screen.name, rest: [], query: new URLSearchParams() });
      else if (event.key === '/') open('search');
      else if (event.key === '?') open('help');
      else if (event.key === 'g') g_pressed_at.current = Date.now();
      else if (event.key === 'j' || event.key === 'k') document.querySelector<HTMLElement>('main tr[tabindex="0"]')?.focus();
      else if (event.key === 'Escape' && current_route().query.has('actor')) close_actor();
      else if (event.key === '[') step(-1);
      else if (event.key === ']') step(1);
      else return;
      event.preventDefault();
    };
    addEventListener('keydown', press);
    return () => removeEventListener('keydown', press);
  }, [screens, open]);
}

export const Help = ({ screens, close }: { screens: Screen[]; close: () => void }): JSX.Element => (
  <Dialog title="Keyboard shortcuts" close={close}>
    <dl className="keys">
      <div>
        <dt>
          <kbd>/</kbd>
        </dt>
        <dd>Search</dd>
      </div>
      <div>
        <dt>
          <kbd>j</kbd> <kbd>k</kbd>
        </dt>
        <dd>
          Next or previous row (<kbd>Enter</kbd> opens the row)
        </dd>
      </div>
      <div>
        <dt>
          <kbd>[</kbd> <kbd>]</kbd>
        </dt>
        <dd>Step back or forward in time, on a screen with the time bar</dd>
      </div>
      <div>
        <dt>
          <kbd>?</kbd>
        </dt>
        <dd>Show keyboard shortcuts</dd>
      </div>
      {screens.map(({ name, key, title }) => (
        <div key={name}>
          <dt>
            <kbd>g</kbd> <kbd>{key}</kbd>
          </dt>
          <dd>{title}</dd>
        </div>
      ))}
    </dl>
  </Dialog>
);
