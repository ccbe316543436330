// Shared components for a strategy: its on/off switch, its target positions and its withheld signals.
import type { Strategy } from '../request_strategy';
import { useCondition } from '../status';

export const LiveStatusNote = (): JSX.Element => (
  <p className="muted">
    A strategy’s status is always the current one, but amounts and positions are shown as of the time selected in the time bar.
  </p>
);

export function EnabledStatus({ of: { strategy, running } }: { of: Strategy }): JSX.Element {
  const { state, detail, warmup_bars, warmup_needed } = useCondition().strategies.find((row) => row.strategy === strategy) ?? {};
  if (!running) return <span className="loss">disabled</span>;
  if (state === 'warming_up')
    return <span title={detail}>{`enabled, warming up (${warmup_bars} of ${warmup_needed} bars)`}</span>;
  if (state === 'catching_up') return <span title={detail}>enabled, catching up</span>;
  if (state !== 'paused' && state !== 'stalled') return <span className="working">enabled</span>;
  return (
    <span className="loss" title={detail}>
      {state}
    </span>
  );
}

/** The node reports only the most urgent state, so a strategy that is paused or catching up has an unknown warm-up. */
export function WarmUp({ of: { strategy } }: { of: Strategy }): JSX.Element {
  const { state, detail, warmup_bars, warmup_needed } = useCondition().strategies.find((row) => row.strategy === strategy) ?? {};
  if (state === 'warming_up') return <span title={detail}>{`${warmup_bars} of ${warmup_needed} bars`}</span>;
  return state === 'running' ? (
    <span>complete</span>
  ) : (
    <span className="muted" title={detail}>
      unknown
    </span>
  );
}

const directions = ['short', 'flat', 'long'] as const;
/** Describes the strategy's target positions. For a large universe, only the first few are listed. */
export function targets_text({ roles }: Strategy): string {
  const listed = (roles.length > 4 ? roles.filter(({ direction }) => direction !== 0) : roles).slice(0, 8);
  const others = roles.length - listed.length;
  const text = listed.map(({ product, direction }) => `${directions[direction + 1]} ${product}`).join(', ');
  return others === 0 ? text : text ? `${text}, and ${others} more products` : `flat in ${others} products`;
}

export const blocked_entry_count = (row: Strategy): number =>
  row.withheld_switched_off + row.withheld_rate_limit + row.withheld_stop + row.withheld_by_model + row.late_openings;
