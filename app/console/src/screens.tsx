// The screens of each role, in the order of its menu. To add one, put a file in screens/ and a line here.
import { Actors } from './screens/actors';
import { Alerts } from './screens/alerts';
import { Audit } from './screens/audit';
import { Backtests } from './screens/backtests';
import { Charts } from './screens/charts';
import { Cluster } from './screens/cluster';
import { Drills } from './screens/drills';
import { Fees } from './screens/fees';
import { Investors } from './screens/investors';
import { Journal } from './screens/journal';
import { MoneyScreen } from './screens/money';
import { OverviewScreen } from './screens/now';
import { Orders } from './screens/orders';
import { Users } from './screens/users';
import { Plans } from './screens/plans';
import { Products } from './screens/products';
import { Replay } from './screens/replay';
import { Risk } from './screens/risk';
import { Signals } from './screens/signals';
import { Statements } from './screens/statements';
import { Strategies } from './screens/strategies';
import { TradeTrace } from './screens/why';

export type Screen = {
  name: string; // as used in the URL
  title: string;
  key: string; // the keyboard shortcut is g, followed by this key
  view: () => JSX.Element;
  node_names?: boolean; // whether the header shows the serving node and the leader
  time_bar?: boolean; // always show the time bar. Other screens have it only while they show a past moment.
};

/** A link of the menu. It opens the first screen, and the others are tabs beside it. */
export type MenuEntry = { title: string; screens: [Screen, ...Screen[]] };

const entry = (...screens: MenuEntry['screens']): MenuEntry => ({ title: screens[0].title, screens });

const charts: Screen = { name: 'charts', title: 'Price charts', key: 'h', view: Charts };
const trace: Screen = { name: 'why', title: 'Trade trace', key: 'w', view: TradeTrace, node_names: true, time_bar: true };
const actors: Screen = { name: 'actors', title: 'Actors', key: 'a', view: Actors, node_names: true, time_bar: true };
const own_login: Screen = { name: 'people', title: 'My login', key: 'p', view: Users };

const staff: MenuEntry[][] = [
  [
    entry({ name: 'now', title: 'Overview', key: 'n', view: OverviewScreen }),
    entry({ name: 'alerts', title: 'Alerts', key: 'x', view: Alerts }),
  ],
  [
    entry({ name: 'investors', title: 'Investors', key: 'i', view: Investors }),
    entry({ name: 'plans', title: 'Plans', key: 'e', view: Plans }),
    entry({ name: 'money', title: 'Money', key: 't', view: MoneyScreen }),
    entry({ name: 'fees', title: 'Fees', key: 'f', view: Fees }),
    entry({ name: 'statements', title: 'Statements', key: 'm', view: Statements }),
  ],
  [
    entry({ name: 'strategies', title: 'Strategies', key: 's', view: Strategies }),
    entry({ name: 'backtests', title: 'Backtests', key: 'b', view: Backtests }),
    entry({ name: 'products', title: 'Products', key: 'q', view: Products }, charts),
    entry({ name: 'orders', title: 'Orders', key: 'o', view: Orders }, trace),
    entry({ name: 'risk', title: 'Risk and P&L', key: 'r', view: Risk }),
  ],
  [
    entry({ ...own_login, title: 'Users' }, { name: 'audit', title: 'Audit log', key: 'u', view: Audit }),
    {
      title: 'System',
      screens: [
        { name: 'cluster', title: 'Cluster', key: 'c', view: Cluster, node_names: true },
        actors,
        { name: 'journal', title: 'Journal', key: 'l', view: Journal },
        { name: 'replay', title: 'Replay', key: 'v', view: Replay },
        { name: 'drills', title: 'Drills', key: 'd', view: Drills },
      ],
    },
  ],
];

const investor: MenuEntry[] = [
  entry({ name: 'investors', title: 'My portfolio', key: 'i', view: Investors }),
  entry({ name: 'statements', title: 'My statements', key: 'm', view: Statements }),
  entry(charts),
  entry(own_login),
];

const provider = [entry({ name: 'signals', title: 'My signals', key: 's', view: Signals }), entry(charts), entry(own_login)];

const menus: Record<string, MenuEntry[][]> = { operator: staff, auditor: staff, investor: [investor], provider: [provider] };
/** Nothing links to these, but a saved address still works. */
const outside_menu: Record<string, Screen[]> = { investor: [trace, { ...actors, title: 'My actors' }] };

export const menu_of = (role: string): MenuEntry[][] => menus[role] ?? [];
export const menu_screens = (role: string): Screen[] => menu_of(role).flatMap((group) => group.flatMap(({ screens }) => screens));
export const screens_of = (role: string): Screen[] => [...menu_screens(role), ...(outside_menu[role] ?? [])];
