// A calibration plot (reliability diagram): the observed hit rate for each tenth of the confidence range. Points on the diagonal
// are perfectly calibrated. In each bin, `said` is the predicted probability and `came` is the observed frequency.
import type { CalibrationBin } from '../request_model';

const size = 160;
const to_pixels = (share: string): number => Number(share) * size;
const radius = (rows: number, sample_count: number): number => 3 + 6 * Math.sqrt(rows / Math.max(1, sample_count));

const describe_bins = (bins: CalibrationBin[]): string =>
  bins
    .map(({ said, came, rows }) => `predicted ${Number(said).toFixed(2)}, observed ${Number(came).toFixed(2)}, ${rows} samples`)
    .join('; ');

export function Calibration({ trained, live }: { trained: CalibrationBin[]; live: CalibrationBin[] }): JSX.Element {
  const dots = (bins: CalibrationBin[], kind: string): JSX.Element[] => {
    const sample_count = bins.reduce((sum, { rows }) => sum + rows, 0);
    return bins.map(({ said, came, rows }) => (
      <circle
        key={`${kind}${said}`}
        className={kind}
        cx={to_pixels(said)}
        cy={size - to_pixels(came)}
        r={radius(rows, sample_count)}
      >
        <title>{describe_bins([{ said, came, rows }])}</title>
      </circle>
    ));
  };
  return (
    <figure className="calibration">
      <svg
        viewBox={`-4 -4 ${size + 8} ${size + 8}`}
        role="img"
        aria-label={`Test data: ${describe_bins(trained) || 'none'}. Live data: ${describe_bins(live) || 'none yet'}.`}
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
