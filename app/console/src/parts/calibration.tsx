// A calibration plot (reliability diagram): the observed hit rate for each tenth of the confidence range. Points on the diagonal
// are perfectly calibrated.
import type { Tenth } from '../request_model';

const size = 160;
const at = (share: string): number => Number(share) * size;
const radius = (rows: number, all: number): number => 3 + 6 * Math.sqrt(rows / Math.max(1, all));

const in_words = (tenths: Tenth[]): string =>
  tenths
    .map(({ said, came, rows }) => `predicted ${Number(said).toFixed(2)}, observed ${Number(came).toFixed(2)}, ${rows} samples`)
    .join('; ');

export function Calibration({ trained, live }: { trained: Tenth[]; live: Tenth[] }): JSX.Element {
  const dots = (tenths: Tenth[], kind: string): JSX.Element[] => {
    const all = tenths.reduce((sum, { rows }) => sum + rows, 0);
    return tenths.map(({ said, came, rows }) => (
      <circle key={`${kind}${said}`} className={kind} cx={at(said)} cy={size - at(came)} r={radius(rows, all)}>
        <title>{in_words([{ said, came, rows }])}</title>
      </circle>
    ));
  };
  return (
    <figure className="calibration">
      <svg
        viewBox={`-4 -4 ${size + 8} ${size + 8}`}
        role="img"
        aria-label={`Test data: ${in_words(trained) || 'none'}. Live data: ${in_words(live) || 'none yet'}.`}
      >
        <rect width={size} height={size} />
        <path d={`M0 ${size}L${size} 0`} />
        {dots(trained, 'trained')}
        {dots(live, 'live')}
      </svg>
      <figcaption>
        <span className="muted">X axis: predicted probability (0 to 1). Y axis: observed frequency.</span>
        <span>
          <i className="trained" /> test data
        </span>
        <span>
          <i className="live" /> live data
        </span>
      </figcaption>
    </figure>
  );
}
