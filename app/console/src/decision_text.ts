// Describes an actor's last decision, and the reason for it. Pure.
import type { ActorDecision } from './api';
import { grouped, size } from './decimal';
import { event_text } from './event_text';
import { field_title, fields_summary } from './message_text';
import { capitalized } from './rules';
import { source_label } from './sources';

type Body = Record<string, string | undefined> & { transfer: Record<string, string> };

/** "OrderFilled" as "order filled". */
const words_of = (message: string): string => message.replace(/(?!^)[A-Z]/g, ' $&').toLowerCase();
const quantity_text = (quantity = '0', batch = ''): string => `${grouped(size(quantity))} ${batch.split('#')[0]}`;

const intent_reasons: Record<string, string> = {
  forced_flat: 'An exit signal',
  late_fill: 'An earlier order was filled late',
  withdrawal: 'A withdrawal needs cash',
  operator_command: 'A user’s command',
  conversion: 'Cash must be converted to another currency',
  protective_stop: 'The price reached the protective stop',
  rebalance: 'The position is adjusted to its capital',
};

/** The frequent events. An empty text falls back to the general rules below. */
const decisions: Record<string, (body: Body) => [decision: string, reason?: string]> = {
  IntentCreated: ({ reason = '', source = '' }) => ['', intent_reasons[reason] ?? `A signal of ${source_label(source)}`],
  SignalReceived: ({ direction, source = '' }) => [
    `Forwarded ${['a short', 'an exit', 'a long'][Math.sign(Number(direction)) + 1]} signal to the followers`,
    `A signal of ${source_label(source)}`,
  ],
  NetOrderRequested: ({ side, quantity, batch }) => [
    `Requested an order to ${side} ${quantity_text(quantity, batch)}`,
    'This quantity remained after netting',
  ],
  FillSplit: ({ quantity, batch, price = '0' }) => [
    `Allocated ${quantity_text(quantity, batch)} at ${grouped(price)} to the subscriptions`,
    'The broker reported a fill',
  ],
  InternalNettingSettled: ({ crossed, batch }) => [
    `Crossed ${quantity_text(crossed, batch)} at the mid price`,
    'Subscriptions traded in opposite directions',
  ],
  RiskApproved: ({ batch, scope }) =>
    scope === 'whole' ? [`Approved batch ${batch}`, 'No risk limit denies it'] : [`Approved the exits of batch ${batch}`],
  RiskRejected: ({ batch }) => [`Denied batch ${batch}`],
  OrderCommanded: ({ side, quantity, batch }) => [
    `Sent an order to ${side} ${quantity_text(quantity, batch)}`,
    'The risk authority approved it',
  ],
  OrderFilled: ({ last_quantity, batch, last_price = '0' }) => [
    `Booked a fill of ${quantity_text(last_quantity, batch)} at ${grouped(last_price)}`,
    'The broker reported it',
  ],
  VenueStateFolded: () => ['Checked its orders against the broker’s report', 'A reconciliation requested the report'],
  ReconciliationCompleted: ({ clean, differences }) =>
    clean
      ? ['Confirmed the books', 'The broker’s report matches them']
      : ['Did not confirm the books', `Differences from the broker’s report: ${differences}`],
  EntityRestarted: ({ cause }) => [`Restarted by its supervisor: ${cause}`],
  ResizeDue: () => ['Requested its subscriptions to adjust their positions'],
  IntentsReturned: ({ batch }) => [`Returned any unfilled quantity of batch ${batch}`],
  CashAttributed: ({ kind = '' }) => [`Allocated an amount to investors (${field_title(kind)})`],
  PayoutCleared: ({ investor }) => [`Cleared the payout to ${investor}`, 'It takes no other investor’s money'],
  TransferUpdated: ({ transfer: { kind = '', investor, status } }) => [
    `Marked a ${field_title(kind)}${investor && ` of ${investor}`} as ${status}`,
  ],
};

const triggers: Record<string, string> = {
  DeadlineReached: 'A timer expired',
  ExecutionReported: 'The broker reported on an order',
};

function general_reason({ reason, rule, obstacle, by }: Body, trigger: string): string {
  if (reason) return reason;
  if (rule || obstacle) return field_title(rule || obstacle || '').toLowerCase();
  if (by) return `Requested by ${by}`;
  return triggers[trigger] ?? (trigger && `The input “${words_of(trigger)}”`);
}

/** Like event_text, but also has sentences for the events of the account's shared actors. */
export const actor_event_text = (message: string, body: unknown): string =>
  decisions[message]?.(body as Body)[0] || event_text(message, body);

/** The reason is empty if the user may not see it. */
export function decision_text({ message, body, trigger }: ActorDecision): { decision: string; reason: string } {
  const reason = decisions[message]?.(body as Body)[1];
  const described = actor_event_text(message, body);
  return {
    decision: capitalized(described === fields_summary(body) ? words_of(message) : described),
    reason: capitalized(reason ?? general_reason(body as Body, trigger)),
  };
}
