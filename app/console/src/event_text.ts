// Describes a journal message in one line. Events of an investor's actors get a sentence, and other messages list their fields.
// Pure.
import type { FactKind } from './api';
import { grouped, percent, places_of, sign, signed, size } from './decimal';
import { kind_title } from './fact_forms';
import { field_title, fields_summary } from './message_text';
import { capitalized } from './rules';
import { holding_source, source_label } from './sources';
import { at_ns, moment } from './time';

type Fields = { [field: string]: string | undefined };

/** An event's body. Only the fields that are not strings are declared. */
type Body = Fields & {
  terms: Fields & { active: boolean; stop_required: boolean };
  entry?: Fields;
  loss_limit?: Fields;
  limit: Fields;
  plan: Fields;
  balance: Fields;
  shares: Fields[];
  delivery: Fields;
  move: Fields;
  command: { [kind: string]: Fields | undefined };
  auto_convert: boolean;
  granted: boolean;
};

const figure = (of = '0'): string => grouped(of);
const time = (ns = '0'): string => moment(at_ns(String(ns)));
const listed = (...parts: (string | false | undefined)[]): string => parts.filter(Boolean).join(', ');

/** "TRADING_HALTED" as " (trading halted)". */
const cause = (rule: string | undefined): string => (rule ? ` (${field_title(rule).toLowerCase()})` : '');

const move_text = ({ quantity, product, from, to }: Fields): string => `${figure(quantity)} ${product} from ${from} to ${to}`;

const other_changes: Fields = { cash_drift: 'Assigned difference', transfer: 'Transfer' };

function change_text(title: string, { product, currency, quantity = '0', cash = '0', unpaid = '0' }: Body): string {
  const amount = (of: string): string => `${signed(of, places_of(of) > 8 ? 8 : undefined)} ${currency ?? ''}`.trim();
  const changes = listed(
    sign(quantity) !== 0 && `position ${signed(quantity)}`,
    sign(cash) !== 0 && `cash ${amount(cash)}`,
    sign(unpaid) !== 0 && `unpaid ${amount(unpaid)}`,
  );
  return `${title}${product ? ` ${product}` : ''}: ${changes || 'no change'}`;
}

function fill_text(body: Body): string {
  const { kind, quantity = '0', product, price } = body;
  if (kind === 'correction') return change_text('Corrected fill', body);
  if (kind === 'drift') return change_text('Assigned difference', body);
  return `${sign(quantity) < 0 ? 'Sold' : 'Bought'} ${figure(size(quantity))} ${product} at ${figure(price)}`;
}

function payment_text({ reason, amount = '0', reverses }: Body): string {
  const [debit, total] = [sign(amount) < 0, figure(size(amount))];
  if (reverses != null) return `Reversed a ${reason} of ${total}`;
  if (reason === 'deposit' && !debit) return `Deposited ${total}`;
  if (reason === 'withdrawal' && debit) return `Withdrew ${total}`;
  return `${debit ? 'Debited' : 'Credited'} ${total}`;
}

const sizing_text = ({ risk_fraction, leverage_max, loss_max, notional_max }: Fields): string =>
  listed(
    risk_fraction && `${percent(risk_fraction, 7)} risk per trade`,
    leverage_max && `leverage up to ${figure(leverage_max)}`,
    loss_max && `risk amount up to ${figure(loss_max)}`,
    notional_max && `position value up to ${figure(notional_max)}`,
  );

/** The event has the new terms, but not the previous ones. */
function subscription_text(body: Body): string {
  const { subscription, version, source, product, previous_product, terms, entry, loss_limit, group } = body;
  if (previous_product) return `Moved ${subscription} from ${previous_product} to ${product}`;
  const settings = listed(
    !terms.active && 'inactive',
    sizing_text(terms),
    loss_limit && `loss limit at ${figure(loss_limit.level)}`,
    entry?.type && `${field_title(entry.type)} orders for entries`,
    !terms.stop_required && 'stop ratio optional',
    body.auto_convert && 'automatic currency conversion',
    group && `in group ${group}`,
  );
  return `${Number(version) === 1 ? 'Subscribed' : 'Changed the subscription'} to ${source_label(source ?? '')} on ${product}: ${settings}`;
}

/** An investor's own withdrawal takes this path even if the account requires no second approval. */
function approval_text({ command: { withdrawal, deposit, ceiling } }: Body): string {
  if (withdrawal) return `Requested to withdraw ${figure(withdrawal.amount)}`;
  if (deposit?.amount)
    return `Requested to ${sign(deposit.amount) < 0 ? 'reverse a deposit of' : 'deposit'} ${figure(size(deposit.amount))}`;
  return ceiling ? `Requested new ceilings: ${sizing_text(ceiling)}` : 'Requested an approval';
}

const slot_texts: Fields = {
  free: 'Holds no slot of its group',
  requested: 'Requested a slot of its group',
  held: 'Holds a slot of its group',
  exiting: 'Is closing its position to free a slot of its group',
};

const descriptions: Record<string, (body: Body) => string | undefined> = {
  // Trades
  Fill: fill_text,
  IntentCreated: ({ target = '0', product }) => `Set the target position to ${signed(target)} ${product}`,
  IntentReleased: ({ quantity = '0', product, reason }) => `Did not trade ${signed(quantity)} ${product}: ${reason}`,
  IntentCancelRequested: ({ product }) => `Requested to cancel any unfilled entry in ${product}`,
  SideRefused: () => 'Refused a sale from flat',
  SignalForcedFlatHandled: () => 'Received an exit signal',
  EntryDeferred: ({ signal, product, obstacle }) =>
    `Postponed the ${signal ? 'entry in' : 'exit from'} ${product}${cause(obstacle)}`,
  MissedEntryAccepted: ({ by }) => `${by} accepted the missed entry`,
  EntryExpired: ({ product, obstacle }) =>
    `The entry in ${product} expired${cause(obstacle) || ' (the signal arrived too late)'}`,
  PendingEntryCancelled: ({ product, rule }) => `Cancelled the pending entry in ${product}${cause(rule)}`,
  LateEntryRequested: ({ source, product }) =>
    source === holding_source ? `Requested to buy the held ${product}` : `Requested to follow the last signal of ${source} on ${product}`,

  // Money
  LedgerChange: (body) => change_text(other_changes[body.kind ?? ''] ?? kind_title(body.kind as FactKind), body),
  InvestorLedgerUpdated: payment_text,
  CapitalAllotted: ({ amount = '0', subscription }) => `Allocated ${figure(size(amount))} to ${subscription}`,
  CapitalReleased: ({ amount = '0', subscription }) => `Released ${figure(size(amount))} from ${subscription}`,
  WithdrawalRequested: ({ amount }) => `Started to collect cash for a withdrawal of ${figure(amount)}`,
  PayoutRequested: ({ amount }) => `Requested a check that the account can pay out ${figure(amount)}`,
  PayoutHeld: ({ reason }) => `The payout is on hold: ${reason}`,
  WithdrawalSettled: ({ asked, paid }) => `The withdrawal of ${figure(asked)} ended with ${figure(paid)} debited`,
  WithdrawalCancelled: () => 'Cancelled the withdrawal',
  ApprovalRequested: approval_text,
  ApprovedWithdrawalDenied: ({ reason }) => `The approved withdrawal was denied: ${reason}`,
  BufferAdjusted: ({ shares }) =>
    `Adjusted the rounding buffer: ${listed(...shares.map(({ amount = '0', subscription }) => `${signed(amount)} of ${subscription}`))}`,
  LotsTransferred: ({ delivery }) => `Transferred the cost basis of ${delivery.into} to ${delivery.receiver}`,
  LotsRestated: ({ product }) => `Restated the lots of ${product} after a late split`,
  LotsReceived: ({ delivery }) => `Received the cost basis of ${delivery.into} from ${delivery.subscription}`,

  // Terms and groups
  SubscriptionUpdated: subscription_text,
  InvestorCeilingSet: (body) => `Set the ceilings: ${sizing_text(body)}`,
  LossLimitReached: ({ equity, limit }) => `Reached the loss limit of ${figure(limit.level)} with equity of ${figure(equity)}`,
  MarginUpdated: ({ status, equity, requirement, by }) =>
    `Equity of ${figure(equity)} against a margin requirement of ${figure(requirement)}${status === 'closed_out' ? `: closed out by ${by}` : ''}`,
  PositionProtected: ({ terms }) =>
    terms?.level ? `Set its protective stop at ${figure(terms.level)}, by ${terms.by}` : 'Has no protective stop level',
  LossLimitClosed: ({ amount }) => `Closed at the loss limit, and released ${figure(amount)} for withdrawal`,
  GroupUpdated: ({ group, source, slots, capital = '0' }) =>
    listed(
      `Group ${group} follows ${source} with ${slots} ${Number(slots) === 1 ? 'slot' : 'slots'}`,
      sign(capital) !== 0 && `capital ${signed(capital)}`,
    ),
  SlotUpdated: ({ status = '' }) => slot_texts[status],
  SlotAssigned: ({ subscription, granted }) => `Gave ${granted ? 'a' : 'no'} slot to ${subscription}`,

  // Plans
  PlanFollowed: ({ plan }) => (plan.name ? `Follows the plan ${plan.name}` : 'Follows no plan'),
  CashKept: ({ by }) => `${by} kept a deposit as cash`,
  ReinvestmentChosen: ({ by, plan, when }) =>
    when === 'never' ? `${by} kept the income of the plan ${plan} as cash` : `${by} reinvested the income of the plan ${plan}`,
  PaymentDeclared: ({ keep_cash }) => (keep_cash ? 'Marked a deposit to stay in cash' : 'Noted the details of a payment'),
  LotMoveProposed: ({ move }) => `Proposed to move ${move_text(move)}`,
  LotMoveAccepted: ({ move }) => `Agreed to move ${move_text(move)}`,
  LotsMoved: ({ move }) => `Moved ${move_text(move)} without a trade`,
  ResizeRequested: () => 'Requested its subscriptions to adjust their positions to their capital',
  ResizeDeferred: ({ product, obstacle }) => `Postponed the adjustment of its position in ${product}${cause(obstacle)}`,
  ResizeEnded: ({ refusal }) => (refusal ? `Could not adjust its position${cause(refusal)}` : 'Finished adjusting its position'),

  // Opening, closing and notices
  InvestorOpened: ({ balance }) => `Started with an opening balance of ${figure(balance.equity)}`,
  InvestorClosingStarted: () => 'Started to close all positions and withdraw everything',
  SubscriptionExited: () => 'Has no position left that can be closed',
  InvestorClosed: ({ paid, remaining = '0' }) =>
    listed(
      `Closed with a final withdrawal of ${figure(paid)}`,
      sign(remaining) !== 0 &&
        `and the investor ${sign(remaining) < 0 ? 'still owes' : 'is still owed'} ${figure(size(remaining))}`,
    ),
  CommandDenied: ({ reason }) => `Denied a request: ${reason}`,
  AlertTriggered: ({ text = '' }) => capitalized(text),
  DeadlineSet: ({ at }) => `Set a timer for ${time(at)}`,
};

export const event_text = (message: string, body: unknown): string =>
  descriptions[message]?.(body as Body) ?? fields_summary(body);
