// A short explanation of a subscription's current position. Pure.
import type { HoldingRow } from './api';
import { compare, grouped, percent, ratio, sign, size } from './decimal';
import { clock, short_day } from './time';

export type Why = { sentence: string; more?: string; worry: boolean };

const calm = (sentence: string, more?: string): Why => ({ sentence, more, worry: false });
const worry = (sentence: string): Why => ({ sentence, worry: true });

const side = (direction: number): string => (direction > 0 ? 'long' : 'short');

export function why_held(holding: HoldingRow): Why {
  const { source, product, position, heard, intent, active } = holding;
  const held = sign(position);
  const amount = `${grouped(size(position))} ${product}`;
  const holds = `The position is ${side(held)} ${amount}.`;
  const working = intent?.state === 'working';
  const refusal = intent?.state === 'released' && intent.cause ? `: ${intent.cause}` : '';

  if (source === 'delivered')
    return calm(held ? `An exercise or a corporate action delivered it. ${holds}` : 'The delivered position is closed.');
  if (!active && !held) return calm(`Copying the signals of ${source} is disabled, and there is no position.`);
  if (!active) return calm(`Copying the signals of ${source} is disabled, so no new positions are opened. ${holds}`);
  if (!heard && !held) return calm(`There is no position, because ${source} has not sent a signal for ${product} yet.`);
  if (heard?.by_operator && !held)
    return calm('An operator closed the position. No new position is opened until the next trading signal.');
  if (!heard || heard.by_operator) return calm(`An operator assigned a position of ${amount} to the investor.`);

  if (!heard.direction) {
    if (!held) return calm(`There is no position, because ${source} sent an exit signal.`);
    if (working) return calm(`${amount} is being closed, because ${source} sent an exit signal.`);
    return worry(`${source} sent an exit signal, but ${amount} could not be closed yet${refusal}.`);
  }

  const when = `${short_day(heard.at)} at ${clock(heard.at, false)}`;
  const signal = `On ${when}, ${source} signalled ${side(heard.direction)}`;
  if (!held && working) return calm(`${signal}. The order to open the position is waiting to be filled.`);
  if (!held && refusal) return worry(`${signal}, but no position was opened${refusal}.`);
  if (!held) return calm(`${signal}, but no position was opened. A risk limit blocked the order, or the order was too small.`);
  if (held !== heard.direction && working) return calm(`${signal}. The position is being reversed.`);
  if (held !== heard.direction) return worry(`${signal}, but the position is not fully reversed yet${refusal}. ${holds}`);
  return calm(`${signal}. ${holds}`, working ? 'An order to increase the position is waiting to be filled.' : size_of(holding));
}

/** The term that sets the size. The stop ratio places no order, so this must not read as a limit on the loss. */
function size_of({ heard, risk_fraction, leverage_max }: HoldingRow): string {
  const by_leverage = `The position size is capped by the maximum leverage of ${grouped(leverage_max)}×.`;
  const stop = heard?.stop_loss_ratio;
  const wished = stop && ratio(risk_fraction, stop, 9);
  if (!stop || !wished || compare(wished, leverage_max) > 0) return by_leverage;
  const terms = `${percent(risk_fraction, 2)} of the capital, divided by the signal’s stop distance of ${percent(stop, 2)}`;
  return `The position was sized as ${terms}. That does not limit the loss.`;
}
