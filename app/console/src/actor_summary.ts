// The summary of each kind of actor: its purpose, its main figures, and what it waits for. Pure.
// The state types list only the fields that are read here. A map with a key that is not text is an array of pairs.
import type { StatementRow } from './api';
import { compare, grouped, money, price, sign, signed, size } from './decimal';
import { field_title } from './message_text';
import { holding_source, source_label } from './sources';
import { at_ns, moment } from './time';

export type Summary = { figures: Record<string, string>; waits_for: string[] };

/** `statement` is that of the actor's investor. `places` are the decimal places of the account's currency. */
export type SummaryContext = { key: string; places: number; statement?: StatementRow };

export const counted = (count: number | string, noun: string, plural = `${noun}s`): string =>
  `${grouped(String(count))} ${Number(count) === 1 ? noun : plural}`;

const size_of = (collection: object): number => Object.keys(collection).length;
const total = (collection: object): string => grouped(String(size_of(collection)));
const rule_text = (rule: string): string => field_title(rule).toLowerCase();
const last_price = (of: string): string => (sign(of) === 0 ? '–' : price(of));
const amount = (of: string | undefined, places: number): string => (of === undefined ? '–' : money(of, places));

/** The waits that apply, or else the input that the idle actor expects. */
function waits(idle: string, ...conditional: (string | false | undefined)[]): string[] {
  const applying = conditional.filter((line): line is string => !!line);
  return applying.length > 0 ? [...new Set(applying)] : [idle];
}

const for_each = (items: object, text: string, noun: string): string | false =>
  size_of(items) > 0 && `${text} ${counted(size_of(items), noun)}`;

type SubscriptionState = {
  source: string;
  product: string;
  position: string;
  cash: string;
  ended: boolean;
  terms: { active: boolean };
  intent?: { close: string; open: string; filled: string; released: string; cancelling: boolean };
  pending?: { obstacle: string };
  withdrawal?: { asked: string };
  conversion?: { open: boolean };
  slot?: { group: string; status: string };
  resize?: { phase: string };
  loss_exit?: object;
  flat_retries: number;
};

function idle_subscription({ ended, terms, source, position }: SubscriptionState): string {
  if (ended) return 'Nothing, because its product has ended';
  if (!terms.active) return sign(position) === 0 ? 'Nothing, because it is inactive' : 'An exit, because it is inactive';
  return source !== holding_source ? `The next signal of ${source}` : 'The next deposit, withdrawal or rebalance';
}

/** A reversal counts as open until its entry has begun to fill. */
function open_trade({ close, open, filled, released }: NonNullable<SubscriptionState['intent']>): string | undefined {
  if (sign(released) !== 0) return undefined;
  if (sign(close) !== 0 && sign(open) !== 0) return compare(size(filled), size(close)) <= 0 ? 'reversal in' : undefined;
  const wanted = sign(close) === 0 ? open : close;
  return compare(wanted, filled) === 0 ? undefined : `trade of ${signed(wanted)}`;
}

function subscription(state: SubscriptionState, { key, places, statement }: SummaryContext): Summary {
  const { intent, pending, withdrawal, slot, resize, product } = state;
  const trade = intent ? open_trade(intent) : undefined;
  return {
    figures: {
      [`Position in ${product}`]: sign(state.position) === 0 ? 'Flat' : signed(state.position),
      Capital: amount(statement?.subscriptions.find((line) => line.subscription === key)?.virtual_capital, places),
      Cash: money(state.cash, places),
      Follows: source_label(state.source),
    },
    waits_for: waits(
      idle_subscription(state),
      trade !== undefined && `The ${intent?.cancelling ? 'cancellation' : 'fill'} of its ${trade} ${product}`,
      pending && `The next attempt at its entry (${rule_text(pending.obstacle)})`,
      (state.loss_exit || state.flat_retries > 0) && sign(state.position) !== 0 && 'The completion of its exit',
      withdrawal && `Cash for a withdrawal of ${money(withdrawal.asked, places)}`,
      state.conversion?.open && 'A currency conversion',
      slot?.status === 'requested' && `A free slot in the group ${slot.group}`,
      resize && resize.phase !== 'ended' && 'The adjustment of its position to its capital',
    ),
  };
}

type InvestorState = {
  unallotted: string;
  insolvent: boolean;
  holdings: Record<string, { stake: { position: string } }>;
  withdrawal?: { asked: string; clearing: boolean };
  closing?: { exiting: string[] };
};

const investor = ({ holdings, withdrawal, closing, ...state }: InvestorState, { places, statement }: SummaryContext): Summary => ({
  figures: {
    Equity: amount(statement?.virtual_capital, places),
    'Unallocated cash': money(state.unallotted, places),
    Subscriptions: total(holdings),
    'Open positions': total(Object.values(holdings).filter(({ stake }) => sign(stake.position) !== 0)),
  },
  waits_for: waits(
    'The next deposit, withdrawal or change of terms',
    withdrawal && `${withdrawal.clearing ? 'Clearance' : 'Cash'} for a withdrawal of ${money(withdrawal.asked, places)}`,
    closing && for_each(closing.exiting, 'The final exit of', 'subscription'),
    state.insolvent && 'A deposit that covers the negative equity',
  ),
});

type SignalState = {
  mark: string;
  subscribers: Record<string, string[]>;
  directions: Record<string, { direction: number }>;
  retries: { waiting: string[]; resizing: string[]; awaits_price_of: string };
};

function signal({ mark, subscribers, directions, retries }: SignalState): Summary {
  const sources = (direction: number): string =>
    Object.keys(directions)
      .filter((source) => Math.sign(directions[source]!.direction) === direction)
      .map(source_label)
      .join(', ') || '–';
  return {
    figures: {
      'Last price': last_price(mark),
      Subscriptions: total(Object.values(subscribers).flat()),
      'Long sources': sources(1),
      'Short sources': sources(-1),
    },
    waits_for: waits(
      'The next signal',
      for_each([...new Set([...retries.waiting, ...retries.resizing])], 'The next attempt to trade for', 'subscription'),
      retries.awaits_price_of && `A new price of ${retries.awaits_price_of}`,
    ),
  };
}

type Lane = { waiting: object[] };
type BookState = { position: string; drift: string; mark: string; shared: Lane; withdrawals: Lane; open: Record<string, string>[] };

const batch_waits: Record<string, string> = { judging: 'The risk check of' };

const netting_book = (state: BookState): Summary => ({
  figures: {
    'Net position': signed(state.position),
    'Last price': last_price(state.mark),
    'Open batches': total(state.open),
    'Unassigned position': signed(state.drift),
  },
  waits_for: waits(
    'The next trade of a subscription',
    ...state.open.map(({ id, phase = '' }) => `${batch_waits[phase] ?? 'The fill of'} batch ${id}`),
    for_each([...state.shared.waiting, ...state.withdrawals.waiting], 'The next batch, for', 'trade'),
  ),
});

type RiskState = {
  armed: boolean;
  rearm_pending: boolean;
  halts: object;
  scoped_halts: object;
  pause?: object;
  peak: string;
  totals: { exposed: string; open: number };
};

const risk_authority = (state: RiskState, { places }: SummaryContext): Summary => ({
  figures: {
    'Exposure with orders': money(state.totals.exposed, places),
    'Open positions': String(state.totals.open),
    'Peak equity': money(state.peak, places),
    Halts: String(size_of(state.halts) + size_of(state.scoped_halts) + (state.pause ? 1 : 0)),
  },
  waits_for: waits(
    'The next order to check',
    state.rearm_pending && 'The confirmation of a request to resume trading',
    !state.armed && 'A reconciliation, before it allows entries',
    ...Object.keys(state.halts).map((rule) => `An operator to resume trading (${rule_text(rule)})`),
    for_each(state.scoped_halts, 'An operator to end', 'partial halt'),
    state.pause && 'The next day, because the daily loss limit is reached',
  ),
});

type SessionState = { venue: string; closed: object; open: Record<string, { answered: boolean; cancel_wanted: boolean }> };

function broker_session({ venue, open, closed }: SessionState): Summary {
  const needs = Object.values(open).map((order) => (order.cancel_wanted ? 'cancel' : order.answered ? 'fill' : 'accept'));
  const orders = (need: string): string[] => needs.filter((one) => one === need);
  return {
    figures: { 'Open orders': total(open), 'Recently closed orders': total(closed), Venue: venue },
    waits_for: waits('The next approved order', ...needs.map((need) => for_each(orders(need), `The broker to ${need}`, 'order'))),
  };
}

type ReconciliationState = { clean: boolean; cash: string; balance?: string; drifts: object; request?: object; schedule_at: string };

const reconciliation = (state: ReconciliationState, { places }: SummaryContext): Summary => ({
  figures: {
    'Last result': state.clean ? 'Clean' : 'Not clean',
    'Open breaks': total(state.drifts),
    'Cash in the books': money(state.cash, places),
    'Cash at the broker': state.balance ? money(state.balance, places) : 'Not reported',
  },
  waits_for: waits(
    `The next reconciliation${Number(state.schedule_at) > 0 ? `, on ${moment(at_ns(String(state.schedule_at)))}` : ''}`,
    state.request && 'The broker’s report of positions and cash',
    for_each(state.drifts, 'The resolution of', 'break'),
  ),
});

type TreasuryState = {
  payouts: Record<string, { hold: string }>;
  insolvent: object;
  jumps: object;
  facts: { count: string };
  periods: { last_period: string };
  waiting: { ends: object };
};

const treasury = (state: TreasuryState): Summary => ({
  figures: {
    'Open payouts': total(state.payouts),
    'Account facts': grouped(String(state.facts.count)),
    'Last closed period': state.periods.last_period || '–',
    'Investors with negative equity': total(state.insolvent),
  },
  waits_for: waits(
    'The next payout, fee or account fact',
    ...Object.entries(state.payouts).map(([name, { hold }]) => `The payout to ${name}${hold && ` (${rule_text(hold)})`}`),
    ...Object.keys(state.jumps).map((product) => `The confirmation of a price jump in ${product}`),
    for_each(state.waiting.ends, 'The closing prices of', 'day'),
  ),
});

type TransfersState = { policy: { enabled: boolean }; open: [string, { kind: string; status: string }][] };

const transfer_waits: Record<string, string> = {
  announced: 'The arrival of',
  requested: 'A second operator to approve',
  approved: 'Cash for',
  collected: 'The payment of',
  sent: 'The confirmation of',
};

function transfers({ policy, open }: TransfersState): Summary {
  const having = (field: 'kind' | 'status', value: string): object[] => open.filter(([, transfer]) => transfer[field] === value);
  return {
    figures: {
      'Open deposits': total(having('kind', 'deposit')),
      'Open withdrawals': total(having('kind', 'withdrawal')),
      'Transfer policy': policy.enabled ? 'On' : 'Off',
    },
    waits_for: waits(
      'The next deposit, withdrawal or request for approval',
      ...Object.entries(transfer_waits).map(([status, text]) => for_each(having('status', status), text, 'transfer')),
    ),
  };
}

const kinds: Record<string, [summarize: (state: never, context: SummaryContext) => Summary, purpose: string]> = {
  signal: [signal, 'forwards trading signals to the investors who follow them'],
  subscription: [subscription, 'turns each trading signal into a position size for one investor'],
  investor: [investor, 'holds one investor’s unallocated cash'],
  netting_book: [netting_book, 'combines the investors’ trades into one net order and divides the fills among them'],
  risk_authority: [risk_authority, 'checks each order against the risk limits before it is sent'],
  broker_session: [broker_session, 'sends orders to the broker and tracks their status'],
  reconciliation: [reconciliation, 'compares the account’s positions and cash with the broker’s records'],
  treasury: [treasury, 'allocates income, costs and fees, and checks that no withdrawal takes another investor’s money'],
  transfers: [transfers, 'tracks deposits, withdrawals and approvals'],
};

export const actor_description = (entity: string): string =>
  kinds[entity.split('/')[0] ?? '']?.[1] ?? 'a component of the trading server';

export const summary_of = (kind: string, state: unknown, context: SummaryContext): Summary | undefined =>
  state ? kinds[kind]?.[0](state as never, context) : undefined;
