// The strategy that the user is editing. It stays in the browser tab until it is deployed or discarded.
import { useEffect, useState } from 'react';
import type { DraftCheck, RoleProducts } from './api';
import { account_path } from './configuration';
import { request } from './request';
import { current_route } from './route';
import type { Problem } from './wire';

/** `original` is the running version's text when the edit began. */
export type Draft = { text: string; bind: RoleProducts[]; original?: string };

const storage_key = (strategy = ''): string => `draft/${current_route().account}/${strategy}`;

export function store_draft(strategy: string | undefined, draft: Draft | undefined): void {
  if (draft) sessionStorage.setItem(storage_key(strategy), JSON.stringify(draft));
  else sessionStorage.removeItem(storage_key(strategy));
}

export function useDraft(strategy: string | undefined): [Draft | undefined, (draft: Draft | undefined) => void] {
  const [draft, set] = useState<Draft | undefined>(
    () => JSON.parse(sessionStorage.getItem(storage_key(strategy)) ?? 'null') ?? undefined,
  );
  const change = (next: Draft | undefined): void => {
    set(next);
    store_draft(strategy, next);
  };
  return [draft, change];
}

/** `valid` is the result for the last text that had no errors. */
type Checked = { text?: string; errors: DraftCheck['errors']; valid?: DraftCheck; problem?: Problem };

/** Has the server check the text shortly after each change, and again while the server is unavailable. */
export function useDraftCheck(text: string, replaces: string | undefined): Checked {
  const [checked, set] = useState<Checked>({ errors: [] });
  useEffect(() => {
    let is_current = true;
    const check = async (): Promise<void> => {
      try {
        const result = await request<DraftCheck>('POST', account_path('/drafts/check'), { text, replaces });
        if (is_current) set(({ valid }) => ({ text, errors: result.errors, valid: result.errors.length ? valid : result }));
      } catch (thrown) {
        if (!is_current) return;
        const problem = thrown as Problem;
        set(({ valid }) => ({ errors: [], valid, problem }));
        if (problem.status >= 500) timer = setTimeout(check, 3000);
      }
    };
    let timer = setTimeout(check, 300);
    return () => {
      is_current = false;
      clearTimeout(timer);
    };
  }, [text, replaces]);
  return checked;
}

export const starter_strategy = (timeframe: string): string => `strategy: my-strategy
universe: [main]
timeframes: {anchor: ${timeframe}}

indicators:
  fast: sma(close, 10)
  slow: sma(close, 30)

rules:
  main:
    long: fast > slow
    exit: fast < slow
    stop_loss_ratio: 0.05  # sizes the position
    exits: {stop: 0.05}    # the stop-loss
`;
