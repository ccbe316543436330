// Short explanations of rule codes. The trace screen shows the recorded reason with its numbers.
const words: Record<string, string> = {
  TRADING_HALTED: 'trading was halted',
  SOURCE_HALTED: 'trading was halted for this signal source',
  INVESTOR_HALTED: 'trading was halted for this investor',
  SUBSCRIPTION_HALTED: 'trading was halted for this subscription',
  STRATEGY_OFF: 'the strategy was disabled',
  NOT_RECONCILED: 'the account was not yet reconciled with the broker',
  DRIFT_OPEN: 'a reconciliation break was open',
  MARK_MISSING: 'no price was available',
  MARK_STALE: 'the last price was stale',
  STALE: 'the intent was stale',
  ORDER_QUANTITY_EXCEEDED: 'the order quantity limit would have been exceeded',
  ORDER_NOTIONAL_EXCEEDED: 'the order notional limit would have been exceeded',
  POSITION_LIMIT_EXCEEDED: 'the position limit would have been exceeded',
  GROSS_NOTIONAL_EXCEEDED: 'the gross exposure limit would have been exceeded',
  LEVERAGE_EXCEEDED: 'the leverage limit would have been exceeded',
  DRAWDOWN_EXCEEDED: 'the drawdown limit was exceeded',
  DAILY_LOSS_EXCEEDED: 'the daily loss limit was exceeded',
  OPEN_LIMIT_EXCEEDED: 'the limit on open positions was reached',
  NO_OPEN_POSITION: 'short selling is not allowed',
  VC_EXHAUSTED: 'the subscription had no capital left',
  BELOW_MIN_LOT: 'the quantity was below the minimum lot size',
  STOP_REQUIRED: 'the signal had no stop ratio to size the position',
  ORDER_REJECTED: 'the broker rejected the order',
  ORDER_DENIED: 'the order was denied before it was sent',
  ORDER_UNFILLED: 'the order was not completely filled',
  ORDER_CANCELED: 'the order was cancelled',
  ORDER_EXPIRED: 'the order expired',
  ORDER_UNANSWERED: 'the broker did not respond',
  CANCELLED: 'the intent was cancelled before an order was sent',
};

export const because = (rule: string, why = ''): string =>
  words[rule] || why.replace(/[.:\s]+$/, '') || rule.toLowerCase().replace(/_/g, ' ');

/** Closed by one full stop, whether the text brought its own or not. */
export const sentence = (text: string): string => text.replace(/[.:\s]*$/, '.');
