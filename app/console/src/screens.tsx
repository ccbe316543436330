// The screens of each role, in the order of its menu. To add one, put a file in screens/ and a line here.
import { Actors } from './screens/actors';
import { Alerts } from './screens/alerts';
import { Audit } from './screens/audit';
import { Backtests } from './screens/backtests';
import { Charts } from './screens/charts';
import { Cluster } from './screens/cluster';
import { Reconciliation } from './screens/drifts';
import { Drills } from './screens/drills';
import { Facts } from './screens/facts';
import { Fees } from './screens/fees';
import { Investors } from './screens/investors';
import { Journal } from './screens/journal';
import { Now } from './screens/now';
import { Orders } from './screens/orders';
import { Users } from './screens/users';
import { Products } from './screens/products';
import { Replay } from './screens/replay';
import { Risk } from './screens/risk';
import { Signals } from './screens/signals';
import { Statements } from './screens/statements';
import { Strategies } from './screens/strategies';
import { Transfers } from './screens/transfers';
import { Undo } from './screens/undo';
import { Why } from './screens/why';

export type Screen = {
  name: string; // in the address
  title: string;
  key: string; // after g
  view: () => JSX.Element;
  node_names?: boolean; // in the header
  time_bar?: boolean; // other screens have it only while they show a past moment
};

export type ScreenGroup = { title?: string; collapsed?: boolean; screens: Screen[] };

const charts: Screen = { name: 'charts', title: 'Price charts', key: 'h', view: Charts };
const trace: Screen = { name: 'why', title: 'Trade trace', key: 'w', view: Why, node_names: true, time_bar: true };
const actors: Screen = { name: 'actors', title: 'Actors', key: 'a', view: Actors, node_names: true, time_bar: true };
const own_login: Screen = { name: 'people', title: 'My login', key: 'p', view: Users };

const staff: ScreenGroup[] = [
  {
    screens: [
      { name: 'now', title: 'Overview', key: 'n', view: Now },
      { name: 'alerts', title: 'Alerts', key: 'x', view: Alerts },
    ],
  },
  {
    title: 'Trading',
    screens: [
      { name: 'products', title: 'Products', key: 'q', view: Products },
      { name: 'strategies', title: 'Strategies', key: 's', view: Strategies },
      { name: 'backtests', title: 'Backtests', key: 'b', view: Backtests },
      charts,
      { name: 'orders', title: 'Orders', key: 'o', view: Orders },
      trace,
      { name: 'risk', title: 'Risk and P&L', key: 'r', view: Risk },
    ],
  },
  {
    title: 'Back office',
    screens: [
      { name: 'investors', title: 'Investors', key: 'i', view: Investors },
      { name: 'transfers', title: 'Transfers', key: 't', view: Transfers },
      { name: 'facts', title: 'Account facts', key: 'e', view: Facts },
      { name: 'fees', title: 'Fees', key: 'f', view: Fees },
      { name: 'reconciliation', title: 'Reconciliation', key: 'y', view: Reconciliation },
      { name: 'undo', title: 'Corrections', key: 'z', view: Undo },
      { name: 'statements', title: 'Statements', key: 'm', view: Statements },
    ],
  },
  {
    title: 'Administration',
    screens: [
      { name: 'people', title: 'Users', key: 'p', view: Users },
      { name: 'audit', title: 'Audit log', key: 'u', view: Audit },
      { name: 'cluster', title: 'Cluster', key: 'c', view: Cluster, node_names: true },
    ],
  },
  {
    title: 'Diagnostics',
    collapsed: true,
    screens: [
      actors,
      { name: 'journal', title: 'Journal', key: 'l', view: Journal },
      { name: 'replay', title: 'Replay', key: 'v', view: Replay },
      { name: 'drills', title: 'Drills', key: 'd', view: Drills },
    ],
  },
];

const investor: ScreenGroup[] = [
  {
    screens: [
      { name: 'investors', title: 'My portfolio', key: 'i', view: Investors },
      { name: 'statements', title: 'My statements', key: 'm', view: Statements },
      charts,
      own_login,
    ],
  },
  { title: 'In detail', screens: [trace, { ...actors, title: 'My actors' }] },
];

const provider: ScreenGroup[] = [
  { screens: [{ name: 'signals', title: 'My signals', key: 's', view: Signals }, charts, own_login] },
];

const menus: Record<string, ScreenGroup[]> = { operator: staff, auditor: staff, investor, provider };

export const menu_of = (role: string): ScreenGroup[] => menus[role] ?? [];
export const screens_of = (role: string): Screen[] => menu_of(role).flatMap(({ screens }) => screens);
