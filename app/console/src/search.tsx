// The search dialog, which jumps to a screen or an item by part of its name.
import { useMemo, useRef, useState, type KeyboardEvent } from 'react';
import { sees_all, useMe } from './me';
import { Dialog } from './parts/dialog';
import { to } from './route';
import { screens_of } from './screens';
import { useWatch } from './watch';

type Hit = { name: string; what: string; href: string };
const shown_max = 12;

export function Search({ close }: { close: () => void }): JSX.Element {
  const me = useMe();
  const investors = useWatch(sees_all(me) && 'investors');
  const holdings = useWatch(me.role !== 'provider' && 'subscriptions');
  const [text, set_text] = useState('');
  const [chosen, set_chosen] = useState(0);
  const list = useRef<HTMLUListElement>(null);

  const all = useMemo<Hit[]>(
    () => [
      ...screens_of(me.role).map(({ name, title }) => ({ name: title, what: 'screen', href: to(name) })),
      ...investors.rows.map(({ investor, name }) => ({
        name: name || investor,
        what: name ? `investor ${investor}` : 'investor',
        href: to('investors', investor),
      })),
      ...holdings.rows.map(({ subscription, investor, source, product }) => ({
        name: subscription,
        what: `${investor} follows ${source} on ${product}`,
        href: to('investors', investor, subscription),
      })),
    ],
    [investors.rows, holdings.rows, me.role],
  );
  const hits = useMemo(() => {
    const wanted = text.trim().toLowerCase();
    const found = all.filter(({ name, what }) => `${name} ${what}`.toLowerCase().includes(wanted));
    if (/^\S+#\d+$/.test(wanted)) found.unshift({ name: text.trim(), what: 'trade trace', href: to('why', text.trim()) });
    if (/^\d+$/.test(wanted) && sees_all(me)) found.unshift({ name: wanted, what: 'journal entry', href: to('journal', wanted) });
    return found
      .sort((a, b) => Number(!a.name.toLowerCase().startsWith(wanted)) - Number(!b.name.toLowerCase().startsWith(wanted)))
      .slice(0, shown_max);
  }, [all, text]);

  const key = (event: KeyboardEvent): void => {
    const by = event.key === 'ArrowDown' ? 1 : event.key === 'ArrowUp' ? -1 : 0;
    if (by) set_chosen((chosen + by + hits.length) % Math.max(1, hits.length));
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
        placeholder="Investor, subscription, screen or trade (such as ann-btc#2)"
        value={text}
        autoFocus
        onKeyDown={key}
        onChange={(event) => {
          set_text(event.target.value);
          set_chosen(0);
        }}
      />
      <ul id="hits" role="listbox" ref={list}>
        {hits.map(({ name, what, href }, index) => (
          <li key={href + name} id={`hit-${index}`} role="option" aria-selected={index === chosen}>
            <a href={href} tabIndex={-1} onClick={close}>
              {name}
              <span className="muted">{what}</span>
            </a>
          </li>
        ))}
      </ul>
      {hits.length === 0 && <p className="muted">No matches.</p>}
    </Dialog>
  );
}
