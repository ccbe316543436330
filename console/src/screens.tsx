// The screens, in the order of the menu. A new one: a file in screens/, and a line here.
import type { Role } from './me';
import { Actors } from './screens/actors';
import { Alerts } from './screens/alerts';
import { Audit } from './screens/audit';
import { Backtests } from './screens/backtests';
import { Charts } from './screens/charts';
import { Cluster } from './screens/cluster';
import { Drills } from './screens/drills';
import { Facts } from './screens/facts';
import { Fees } from './screens/fees';
import { Investors } from './screens/investors';
import { Journal } from './screens/journal';
import { Now } from './screens/now';
import { Orders } from './screens/orders';
import { Users } from './screens/users';
import { Replay } from './screens/replay';
import { Risk } from './screens/risk';
import { Signals } from './screens/signals';
import { Statements } from './screens/statements';
import { Strategies } from './screens/strategies';
import { Transfers } from './screens/transfers';
import { Why } from './screens/why';

export type Screen = {
  name: string; // in the address
  title: string;
  key: string; // after g
  roles: Role[];
  view: () => JSX.Element;
};

const staff: Role[] = ['operator', 'auditor'];

export const screens: Screen[] = [
  { name: 'now', title: 'Overview', key: 'n', roles: staff, view: Now },
  { name: 'alerts', title: 'Alerts', key: 'x', roles: staff, view: Alerts },
  { name: 'investors', title: 'Investors', key: 'i', roles: staff, view: Investors },
  { name: 'investors', title: 'My portfolio', key: 'i', roles: ['investor'], view: Investors },
  { name: 'transfers', title: 'Transfers', key: 't', roles: staff, view: Transfers },
  { name: 'facts', title: 'Account facts', key: 'e', roles: staff, view: Facts },
  { name: 'fees', title: 'Fees', key: 'f', roles: staff, view: Fees },
  { name: 'statements', title: 'Statements', key: 'm', roles: staff, view: Statements },
  { name: 'statements', title: 'My statements', key: 'm', roles: ['investor'], view: Statements },
  { name: 'signals', title: 'My signals', key: 's', roles: ['provider'], view: Signals },
  { name: 'why', title: 'Trade trace', key: 'w', roles: [...staff, 'investor'], view: Why },
  { name: 'orders', title: 'Orders', key: 'o', roles: staff, view: Orders },
  { name: 'charts', title: 'Price charts', key: 'h', roles: [...staff, 'investor', 'provider'], view: Charts },
  { name: 'risk', title: 'Risk and P&L', key: 'r', roles: staff, view: Risk },
  { name: 'strategies', title: 'Strategies', key: 's', roles: staff, view: Strategies },
  { name: 'actors', title: 'Actors', key: 'a', roles: staff, view: Actors },
  { name: 'actors', title: 'My actors', key: 'a', roles: ['investor'], view: Actors },
  { name: 'journal', title: 'Journal', key: 'l', roles: staff, view: Journal },
  { name: 'backtests', title: 'Backtests', key: 'b', roles: staff, view: Backtests },
  { name: 'drills', title: 'Drills', key: 'd', roles: staff, view: Drills },
  { name: 'replay', title: 'Replay', key: 'v', roles: staff, view: Replay },
  { name: 'cluster', title: 'Cluster', key: 'c', roles: staff, view: Cluster },
  { name: 'people', title: 'Users', key: 'p', roles: staff, view: Users },
  { name: 'people', title: 'My login', key: 'p', roles: ['investor', 'provider'], view: Users },
  { name: 'audit', title: 'Audit log', key: 'u', roles: staff, view: Audit },
];

export const screens_of = (role: string): Screen[] => screens.filter((screen) => screen.roles.some((each) => each === role));
