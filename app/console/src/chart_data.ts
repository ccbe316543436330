// Polls an endpoint for a chart. The previous response stays on screen while the next one loads.
import { useEffect, useState } from 'react';
import { request } from './request';
import { useRoute } from './route';
import { full_path, type RequestParams } from './watch_path';
import type { Problem } from './wire';

export type ChartData<Data> = { data?: Data; problem?: Problem; computing?: boolean };

const refresh_ms = 3000;
const retry_ms = 1000;

/** `path` is relative to the account's URL. If it is false, nothing is requested. */
export function useChartData<Data>(path: string | false, params: RequestParams): ChartData<Data> {
  const { account } = useRoute();
  const url = path && full_path(account, path, params, undefined).replace(/^\/v1/, '');
  const subject = url ? url.split('?')[0] : '';
  const [state, set_state] = useState<ChartData<Data> & { subject?: string }>({});
  useEffect(() => {
    if (!url) return undefined;
    let timer: number | undefined;
    let cancelled = false;
    const poll = async (): Promise<void> => {
      let pause = refresh_ms;
      try {
        const data = await request<Data>('GET', url);
        if (!cancelled) set_state({ subject, data });
      } catch (thrown) {
        const problem = thrown as Problem;
        const computing = problem.status === 503 && problem.kind === 'again';
        if (computing) pause = retry_ms;
        if (!cancelled)
          set_state((before) => ({
            subject,
            data: before.subject === subject ? before.data : undefined,
            ...(computing ? { computing } : { problem }),
          }));
      }
      schedule(pause);
    };
    const schedule = (pause: number): void => {
      if (!cancelled) timer = window.setTimeout(() => (document.hidden ? schedule(retry_ms) : void poll()), pause);
    };
    void poll();
    return () => {
      cancelled = true;
      clearTimeout(timer);
    };
  }, [url, subject]);
  return state.subject === subject ? state : {};
}
