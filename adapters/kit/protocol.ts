// The objects of docs/reference/adapter-protocol.md. Every number is a decimal string, and every time is ISO 8601 in UTC.

export type Side = "buy" | "sell";
export type OrderType = "market" | "limit" | "stop" | "stop_limit";
export type TimeInForce = "gtc" | "day" | "ioc" | "fok";
export type OrderStatus = "open" | "filled" | "canceled" | "expired" | "rejected";
export type ErrorCode = "rejected" | "rate_limited" | "unavailable" | "unknown" | "unsupported";
export type RefusalReason = "market_closed" | "insufficient_funds" | "order_too_large" | "stops_unsupported";

/** A failure with a known meaning. Any other exception is reported as `unknown`. */
export class AdapterError extends Error {
  constructor(
    readonly code: ErrorCode,
    message: string,
    readonly retryAfterMs?: number,
  ) {
    super(message);
  }
}

/** A refusal whose reason tells the host how to try again. */
export class OrderRefused extends AdapterError {
  constructor(
    readonly reason: RefusalReason | "stop_too_far",
    message: string,
  ) {
    super(reason === "market_closed" ? "unavailable" : "rejected", message);
  }
}

export interface Setup {
  protocol: string;
  purpose: "trade" | "check" | "history";
  settings: Record<string, unknown>;
  credentials: Record<string, string>;
  symbols: string[];
  currency: string;
  simulated: boolean;
  order_window_ms?: string;
  http_tap?: "record" | "replay";
}

export interface Capabilities {
  name: string;
  simulated: boolean;
  allows_short: boolean;
  allows_credit: boolean;
  client_id_max_length: string;
  order_types: OrderType[];
  time_in_force: TimeInForce[];
  splits_reversals?: boolean;
  late_orders?: "deadline" | "unique_id";
  standby_check?: "always" | "own_key" | "never";
  grace_ms?: string;
  nightly_pause_ms?: string;
  fact_delay_ms?: string;
  clock?: boolean;
  quotes?: boolean;
  adjusted_history?: boolean;
  cash_rounding?: string;
  balance_rounding?: string;
  protective_stops?: boolean;
  http_tap?: boolean;
  needs_selftest?: boolean;
}

export interface NewOrder {
  client_id: string;
  symbol: string;
  side: Side;
  type: OrderType;
  quantity: string;
  limit_price?: string;
  stop_price?: string;
  time_in_force: TimeInForce;
  reduce_only: boolean;
  short_sale: boolean;
  protective?: boolean;
  deadline: string;
}

export interface OrderReference {
  symbol: string;
  client_id?: string;
  order_id?: string;
  protective?: boolean;
}

/** `side` and `quantity` are set if the order is the host's own. */
export type OrderQuery = OrderReference & { since: string; side?: Side; quantity?: string };

export interface Order {
  order_id: string;
  client_id?: string;
  symbol: string;
  side: Side;
  quantity: string;
  filled_quantity: string;
  status: OrderStatus;
  /** The broker has accepted a cancel, but the order is still open. */
  cancel_pending?: boolean;
  reason?: string;
  cause?: RefusalReason;
  successor_ids?: string[];
}

export interface Amount {
  amount: string;
  currency: string;
}

export interface Fill {
  id: string;
  order_id: string;
  client_id?: string;
  symbol: string;
  side: Side;
  quantity: string;
  price: string;
  time: string;
  fees?: Amount[];
  liquidation?: boolean;
}

export interface Instrument {
  symbol: string;
  lot: string;
  tick: string;
  tradable: boolean;
  status?: string;
  market_open?: boolean;
  next_change?: string;
  last_open?: string;
  last_close?: string;
  min_quantity?: string;
  max_quantity?: string;
  min_notional?: string;
  max_notional?: string;
  fee_rate?: string;
  min_commission?: string;
  min_purchase?: string;
  delayed_quotes?: boolean;
  queue_setting?: string;
  multiplier?: string;
  base?: string;
  currency?: string;
  shortable?: boolean;
  margin_rate?: string;
  stop_lot?: string;
  stop_blocks_opposite?: boolean;
}

export interface Position {
  symbol: string;
  quantity: string;
  entry_price?: string;
  mark_price?: string;
  liquidation_price?: string;
}

export interface Margin {
  equity: string;
  available: string;
  maintenance: string;
}

export interface Account {
  balances: Amount[];
  positions: Position[];
  margin?: Margin;
  accrued_fees?: string;
  key_expires?: string;
}

export interface Bar {
  time: string;
  open: string;
  high: string;
  low: string;
  close: string;
  volume: string;
}

export interface HistoryRequest {
  symbol: string;
  interval: string;
  from: string;
  to: string;
  adjusted?: boolean;
}

export interface HistoryPage {
  bars: Bar[];
  next?: string;
}

export interface Quote {
  price: string;
  time: string;
  bid?: string;
  ask?: string;
  delayed?: boolean;
}

export interface Listing {
  symbol: string;
  description: string;
}

export interface AccountDescription {
  currency: string;
  /** The settings that tie a configuration to this account. */
  settings: Record<string, string>;
}

export interface ListQuery {
  since: string;
  /** The `next` of the previous page. */
  cursor?: string;
}

export type FillQuery = ListQuery & { symbol?: string };

export interface Page<Row> {
  rows: Row[];
  next?: string;
}

/** A corporate action, or a payment that is not a trade. */
export interface Fact {
  id: string;
  kind: "funding" | "dividend" | "withholding_tax" | "borrow_fee" | "cash_in_lieu" | "fee" | "interest" | "split" | "other";
  time: string;
  symbol?: string;
  currency?: string;
  amount?: string;
  rate?: string;
  price?: string;
  per_unit?: string;
  tax?: string;
  pay_time?: string;
  announcement?: string;
  transfer?: string;
  period_start?: string;
  fill_id?: string;
  order_id?: string;
  new_shares?: string;
  old_shares?: string;
  position?: string;
  quantity?: string;
  text?: string;
}

export interface Check {
  name: string;
  result: "good" | "warning" | "missing";
  text: string;
}

export interface Events {
  bar: Bar & { symbol: string };
  order: Order;
  fill: Fill;
  fact: Fact;
  instrument: Instrument;
  disconnected: { reason: string };
}

export type Emit = <Name extends keyof Events>(event: Name, data: Events[Name]) => void;

/** The protocol's methods after `initialize`. Parameters that are `null` on the wire arrive as `undefined`. */
export interface Adapter {
  readonly capabilities: Capabilities;
  connect(params: { bar_interval?: string }): Promise<void>;
  instruments(): Promise<Instrument[]>;
  /** Returns the broker's order id. */
  place(order: NewOrder): Promise<string>;
  cancel(order: OrderReference): Promise<void>;
  order(order: OrderQuery): Promise<Order | null>;
  /** `all_conditional` adds the conditional orders of others, if the broker lists those separately. */
  openOrders(query?: { all_conditional?: boolean }): Promise<Order[]>;
  fills(query: FillQuery): Promise<Page<Fill>>;
  facts(query: ListQuery): Promise<Page<Fact>>;
  /** The broker's clock. */
  time(): Promise<string>;
  quote(params: { symbol: string }): Promise<Quote>;
  account(): Promise<Account>;
  history(request: HistoryRequest): Promise<HistoryPage>;
  check(): Promise<Check[]>;
  /** These two serve `tally init`. */
  describeAccount?(): Promise<AccountDescription>;
  search?(params: { query: string; currency: string }): Promise<Listing[]>;
}

export const isoTime = (milliseconds: number): string => new Date(milliseconds).toISOString();
