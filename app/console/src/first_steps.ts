// The steps from a new account to its first signal.
export type Progress = {
  prices: boolean;
  strategy: boolean;
  investor: boolean;
  subscription: boolean;
  signal: boolean;
  plays_files: boolean;
};
export type Step = { done: boolean; title: string; detail: string; screen: string };

/** An account that follows a signal provider needs no strategy. */
export const first_steps = (has: Progress): Step[] => [
  {
    done: has.prices,
    title: 'Add a product and its prices',
    detail: 'Upload a price file, or load it from your broker.',
    screen: 'products',
  },
  {
    done: has.strategy || has.subscription || has.signal,
    title: 'Deploy a strategy',
    detail: 'Write it and backtest it first. Skip this step if a signal provider sends your signals.',
    screen: 'strategies',
  },
  { done: has.investor, title: 'Add an investor', detail: 'Record their first deposit.', screen: 'investors' },
  {
    done: has.subscription,
    title: 'Add a subscription',
    detail: 'Open an investor, and choose the strategy or signal provider that they follow.',
    screen: 'investors',
  },
  has.plays_files
    ? {
        done: has.signal,
        title: 'Play prices',
        detail: 'This paper account trades on the bars that you play to it.',
        screen: 'products',
      }
    : {
        done: has.signal,
        title: 'Wait for the first signal',
        detail: 'A strategy signals once it has warmed up.',
        screen: 'strategies',
      },
];
