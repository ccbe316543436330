// The frame around every screen: menu, account, search, status, Halt and the time bar.
import { useEffect, useRef, useState } from 'react';
import type { AccountHere } from './api';
import { ExportList, ExportMenu } from './parts/csv_download';
import { InvestorNames } from './parts/investor_name';
import { useFetched } from './request';
import { places_of } from './decimal';
import { Logo } from './login';
import { Help, useKeys } from './keys';
import { useMe } from './me';
import { Menu, ScreenTabs } from './menu';
import { AccountZone } from './parts/calendar';
import { Currency, MoneyPlaces } from './parts/figures';
import { Empty, Loading, ErrorNotice } from './parts/shown';
import { navigate, useRoute } from './route';
import { menu_of, screens_of } from './screens';
import { Search } from './search';
import { StatusBanners, StatusIndicator, TradingMode } from './status';
import { HaltButton } from './stop';
import { ThemeButton } from './theme';
import { TimeBar } from './time_bar';
import type { Problem } from './wire';
import { ZoneButton } from './zone_button';

export function Frame({ leave }: { leave: () => void }): JSX.Element {
  const me = useMe();
  const route = useRoute();
  const [loading, set_loading] = useState(true);
  const accounts = useFetched<{ rows: AccountHere[] }>('/accounts', loading ? 1000 : 15_000);
  const all = accounts.answer?.rows ?? [];
  const { minimum_unit: unit, currency = '', time_zone } = all.find(({ account }) => account === route.account) ?? {};
  const screens = screens_of(me.role);
  const screen = screens.find(({ name }) => name === route.screen) ?? screens[0];
  const [open, set_open] = useState<'search' | 'help' | 'menu'>();
  const [export_list, set_export_list] = useState<HTMLElement | null>(null);
  const main = useRef<HTMLElement>(null);
  const close = (): void => set_open(undefined);
  useKeys(screens, set_open);

  // An account that is still loading has no currency yet.
  useEffect(
    () => set_loading(!all.some(({ account, caught_up }) => account === route.account && caught_up)),
    [all, route.account],
  );

  useEffect(() => {
    if (route.screen === 'money') navigate({}, true); // redirects an old URL
  }, [route]);

  const first = all[0]?.account;
  useEffect(() => {
    if (!route.account && first) navigate({ account: first }, true);
  }, [route.account, first]);
  useEffect(() => {
    document.title = [...route.rest.slice(0, 1), screen?.title, 'Tallystick'].filter(Boolean).join(' · ');
    close();
  }, [screen, route.rest[0]]);
  // Move the focus after navigation, so that a screen reader continues at the new screen. The first screen needs no move.
  const first_screen = useRef(true);
  useEffect(() => {
    scrollTo(0, 0);
    if (!first_screen.current) main.current?.focus({ preventScroll: true });
    first_screen.current = !route.account;
  }, [route.account, screen, route.rest[0]]);

  return (
    <div className={`frame${route.at ? ' past' : ''}`}>
      <a
        className="skip"
        href="#main"
        onClick={(event) => {
          event.preventDefault();
          main.current?.focus();
        }}
      >
        Skip to content
      </a>
      <header className="top">
        <button
          className="quiet narrow"
          aria-expanded={open === 'menu'}
          aria-controls="menu"
          onClick={() => set_open(open === 'menu' ? undefined : 'menu')}
        >
          Menu
        </button>
        <button className="find" onClick={() => set_open('search')}>
          Search<kbd>/</kbd>
        </button>
        <ExportMenu list={set_export_list} />
        <TradingMode />
        <StatusIndicator nodes={screen?.node_names} />
        <HaltButton />
      </header>
      <nav id="menu" className={open === 'menu' ? 'open' : ''} aria-label="Screens">
        <div className="brand">
          <Logo />
          Tallystick
        </div>
        {all.length > 1 ? (
          <select
            aria-label="Account"
            value={route.account}
            onChange={(event) => navigate({ account: event.target.value, rest: [], at: undefined })}
          >
            {all.map(({ account }) => (
              <option key={account}>{account}</option>
            ))}
          </select>
        ) : (
          <div className="account">
            <span className="muted">Account</span> {route.account}
          </div>
        )}
        <Menu groups={menu_of(me.role)} current={screen} close={close} />
        <div className="who">
          <span>
            <strong>{me.name}</strong> <span className="muted">{me.role}</span>
          </span>
          <ThemeButton />
          <ZoneButton />
          <button className="quiet" onClick={() => set_open('help')}>
            Shortcuts<kbd>?</kbd>
          </button>
          <button className="quiet" onClick={leave}>
            Log out
          </button>
        </div>
      </nav>
      <main id="main" ref={main} tabIndex={-1}>
        <StatusBanners />
        <ScreenTabs groups={menu_of(me.role)} current={screen} />
        {route.account && screen ? (
          <MoneyPlaces.Provider value={unit && unit !== '0' ? places_of(unit) : 2}>
            <Currency.Provider value={currency}>
              <AccountZone.Provider value={time_zone || 'UTC'}>
                <ExportList.Provider value={export_list}>
                  <InvestorNames>
                    <screen.view key={`${route.account}/${screen.name}`} />
                  </InvestorNames>
                </ExportList.Provider>
              </AccountZone.Provider>
            </Currency.Provider>
          </MoneyPlaces.Provider>
        ) : (
          <NoAccount loaded={accounts.answer !== undefined} problem={accounts.problem} />
        )}
      </main>
      {/* A past moment always has the bar, which is the way back to the present. */}
      {route.account && (screen?.time_bar || route.at) && <TimeBar />}
      {open === 'search' && <Search close={close} />}
      {open === 'help' && <Help screens={screens} close={close} />}
    </div>
  );
}

function NoAccount({ loaded, problem }: { loaded: boolean; problem: Problem | undefined }): JSX.Element {
  if (loaded)
    return (
      <Empty>
        No trading account exists yet. To create an account, start the trading server with <code>tallyd</code>.
      </Empty>
    );
  return problem ? <ErrorNotice problem={problem} /> : <Loading />;
}
