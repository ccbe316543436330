// A small curve of cumulative returns, without axes. The figures beside it carry its meaning.
export function Sparkline({ returns }: { returns: string[] }): JSX.Element | null {
  if (returns.length < 2) return null;
  const values = returns.map(Number);
  const high = Math.max(0, ...values);
  const range = high - Math.min(0, ...values) || 1;
  const last = values.length - 1;
  return (
    <svg className={`sparkline ${values[last]! < 0 ? 'loss' : 'gain'}`} viewBox="0 0 1 1" preserveAspectRatio="none" aria-hidden>
      <polyline points={values.map((value, index) => `${index / last},${(high - value) / range}`).join(' ')} />
    </svg>
  );
}
