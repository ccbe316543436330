// Types and requests for the account's strategies. The type matches `tally strategy list --json`.
import { post_to_account } from './request';
import { useWatch, type Watch } from './watch';

export type Strategy = {
  strategy: string;
  version: number;
  running: boolean;
  file: string;
  roles: { role: string; product: string; direction: number }[]; // a role is a name that the rules use for a product
  // The next five fields count the entry signals that were blocked, by cause.
  withheld_switched_off: number;
  withheld_rate_limit: number;
  withheld_stop: number;
  withheld_by_model: number;
  late_openings: number;
  late_bars: number;
  other_bars: number;
  bars_without_price: number;
  default_sizing?: { risk_fraction: string; stop_required: boolean }; // absent for an external program
  mistakes: string[]; // the errors that prevented loading the current file
  moment?: string; // the time of the last evaluated bar, in nanoseconds
};

export const useStrategies = (): Watch<Strategy> => useWatch('strategies', {}, 'now') as Watch<Strategy>;

export const switch_strategy = (key: string, strategy: string, running: boolean): Promise<unknown> =>
  post_to_account(`/strategies/${encodeURIComponent(strategy)}`, { running }, key);
export const reload_strategy_files = (key: string): Promise<unknown> => post_to_account('/strategies', {}, key);
