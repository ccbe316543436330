// The search dialog, which jumps to a screen or an item by part of its name.
import { useMemo, useRef, useState, type KeyboardEvent } from 'react';
import { is_staff, useMe } from './me';
import { Dialog } from './parts/dialog';
import { to } from './route';
import { menu_screens } from './screens';
import { holding_source } from './sources';
import { useWatch } from './watch';

type Hit = { name: string; description: string; href: string };
const shown_max = 12;

export function Search({ close }: { close: () => void }): JSX.Element {
  const me = useMe();
  const investors = useWatch(is_staff(me) && 'investors');
  const plans = useWatch(is_staff(me) && 'plans');
  const holdings = useWatch(me.role !== 'provider' && 'subscriptions');
  const [text, set_text] = useState('');
  const [chosen, set_chosen] = useState(0);
  const list = useRef<HTMLUListElement>(null);

  const all = useMemo<Hit[]>(
    () => [
      ...menu_screens(me.role).map(({ name, title }) => ({ name: title, description: 'screen', href: to(name) })),
      ...investors.rows.map(({ investor, name }) => ({
        name: name || investor,
        description: name ? `investor ${investor}` : 'investor',
        href: to('investors', investor),
      })),
      ...plans.rows.map(({ name }) => ({ name, description: 'plan', href: to('plans', name) })),
      ...holdings.rows.map(({ subscription, investor, source, product }) => ({
        name: is_staff(me) ? subscription : product,
        description: source === holding_source ? `${investor} holds ${product}` : `${investor} follows ${source} on ${product}`,
        href: to('investors', investor, subscription),
      })),
    ],
    [investors.rows, plans.rows, holdings.rows, me.role],
  );
  const hits = useMemo(() => {
    const needle = text.trim().toLowerCase();
    const found = all.filter(({ name, description }) => `${name} ${description}`.toLowerCase().includes(needle));
    if (/^\S+#\d+$/.test(needle) && is_staff(me))
      found.unshift({ name: text.trim(), description: 'trade trace', href: to('why', text.trim()) });
    if (/^\d+$/.test(needle) && is_staff(me))
      found.unshift({ name: needle, description: 'journal entry', href: to('journal', needle) });
    return found
      .sort((a, b) => Number(!a.name.toLowerCase().startsWith(needle)) - Number(!b.name.toLowerCase().startsWith(needle)))
      .slice(0, shown_max);
  }, [all, text]);

  const on_key_down = (event: KeyboardEvent): void => {
    const step = event.key === 'ArrowDown' ? 1 : event.key === 'ArrowUp' ? -1 : 0;
    if (step) set_chosen((chosen + step + hits.length) % Math.max(1, hits.length));
    else if (event.key === 'Enter') list.current?.querySelectorAll('a')[chosen]?.click();
    else return;
    event.preventDefault();
  };
  return (
    <Dialog title="Search" close={close} className="search">
      <input
        role="combobox"
        aria-expanded
        aria-controls="hits"
        aria-activedescendant={`hit-${chosen}`}
        aria-label="Search"
        placeholder="Investor, plan, subscription, screen or trade (such as ann-btc#2)"
        value={text}
        autoFocus
        onKeyDown={on_key_down}
        onChange={(event) => {
          set_text(event.target.value);
          set_chosen(0);
        }}
      />
      <ul id="hits" role="listbox" ref={list}>
        {hits.map(({ name, description, href }, index) => (
          <li key={href + name} id={`hit-${index}`} role="option" aria-selected={index === chosen}>
            <a href={href} tabIndex={-1} onClick={close}>
              {name}
              <span className="muted">{description}</span>
            </a>
          </li>
        ))}
      </ul>
      {hits.length === 0 && <p className="muted">No matches.</p>}
    </Dialog>
  );
}
