// The models that filter strategies' entries. For each model, it shows the predictions, the withheld entries and their effect on
// P&L, the calibration, and the current feature values.
import {
  switch_model,
  useModels,
  type FilteredStrategy,
  type Feature,
  type Mode,
  type Model,
  type ModelProduct,
} from '../request_model';
import { useRequest } from '../request';
import { is_operator, useMe } from '../me';
import { Calibration } from '../parts/calibration';
import { ErrorNotice } from '../parts/shown';
import { When } from '../parts/when';
import { useRoute } from '../route';
import { at_ns } from '../time';
import './models.css';

export function Models(): JSX.Element | null {
  const models = useModels();
  if (models.rows.length === 0) return null; // a model is adopted on the command line, and most accounts have none
  return (
    <section className="models">
      <h2>Models</h2>
      {models.rows.map((model) => (
        <ModelCard key={model.model} of={model} />
      ))}
    </section>
  );
}

const modes: Record<Mode, string> = { live: 'live', shadow: 'shadow', off: 'off' };

function ModelCard({ of: model }: { of: Model }): JSX.Element {
  return (
    <article className="model">
      <header className="head">
        <h3>
          {model.model} <span className="muted">{model.hash.slice(0, 12)}</span>
        </h3>
        <ModeButtons of={model} />
      </header>
      {model.trouble && (
        <p className="refused">
          <strong>The prediction model cannot be loaded.</strong> {model.trouble}. Strategies keep trading without the prediction
          model.
        </p>
      )}
      {model.switched && !model.switched.by && (
        <p className="refused">
          <strong>The prediction model switched itself to shadow mode, in which it does not affect trading.</strong>{' '}
          {model.switched.why}.
        </p>
      )}
      <dl className="figures">
        <div>
          <dt>Mode</dt>
          <dd className={model.mode === 'live' ? 'working' : ''}>{modes[model.mode]}</dd>
        </div>
        {model.products.map(({ product, confidence, since }) => (
          <div key={product} title={`Prediction target: ${model.label}`}>
            <dt>Confidence for {product}</dt>
            <dd className="figure">
              {confidence ?? 'none'}{' '}
              {since && (
                <small>
                  since <When at={at_ns(since)} date seconds={false} />
                </small>
              )}
            </dd>
          </div>
        ))}
        {model.strategies.map((filtered) => (
          <WithheldEntries key={filtered.strategy} of={filtered} live={model.mode === 'live'} />
        ))}
      </dl>
      {model.strategies.length === 0 && (
        <p className="muted">
          No strategy uses the model {model.model}. To let the model block a strategy’s new positions, add the following line to
          the strategy file: <code>{`damper: {model: ${model.model}, least: 0.45}`}</code>
        </p>
      )}
      {model.products.map((product) => (
        <FeaturesAndCalibration key={product.product} of={product} model={model} />
      ))}
    </article>
  );
}

function ModeButtons({ of: { model, mode, before } }: { of: Model }): JSX.Element | null {
  const me = useMe();
  const { at } = useRoute();
  const change = useRequest(switch_model);
  if (!is_operator(me) || at) return null;
  const button = (to: Mode | 'back', text: string, title: string): JSX.Element => (
    <button onClick={() => void change.run(model, to)} disabled={change.busy} title={title}>
      {text}
    </button>
  );
  return (
    <>
      {change.problem && <ErrorNotice problem={change.problem} />}
      {before && button('back', 'Roll back', `Restore the previous model: ${before.slice(0, 12)}`)}
      {mode !== 'live' &&
        button(
          'live',
          'Go live',
          'From the next price bar, the model can block new positions. The model never prevents a position from being closed.',
        )}
      {mode !== 'shadow' && button('shadow', 'Run in shadow mode', 'Predictions are recorded but do not affect trading')}
      {mode !== 'off' && button('off', 'Disable', 'From the next price bar, the model makes no predictions')}
    </>
  );
}

const percent = (share: number): string => `${Math.abs(share * 100).toFixed(2)} %`;

/** The entries that the model withheld, and their price moves. In shadow mode, the entries that it would have withheld. */
function WithheldEntries({ of, live }: { of: FilteredStrategy; live: boolean }): JSX.Element {
  const [count, open, moved] = live
    ? [of.withheld, of.withheld_open, of.withheld_moved]
    : [of.would_withhold, of.would_withhold_open, of.would_withhold_moved];
  const saves = moved <= 0;
  return (
    <div title={`Summed return before costs of the trades of ${of.strategy} with a model confidence below ${of.least}`}>
      <dt>
        {live ? 'Blocked for' : 'Would have blocked for'} {of.strategy}
      </dt>
      <dd>
        {count === 0 ? (
          'none yet'
        ) : (
          <>
            {count} {count === 1 ? 'entry' : 'entries'}{' '}
            <small>
              {live ? (saves ? 'saved' : 'cost') : saves ? 'would have saved' : 'would have cost'}{' '}
              <span className={`figure ${saves ? 'gain' : 'loss'}`}>{percent(moved)}</span>
              {open > 0 && `, ${open} still open`}
            </small>
          </>
        )}
      </dd>
    </div>
  );
}

const decile_labels = ['very low', 'low', 'low', 'normal', 'normal', 'normal', 'normal', 'high', 'high', 'very high'];

function FeaturesAndCalibration({ of: product, model }: { of: ModelProduct; model: Model }): JSX.Element | null {
  if (!product.regime?.length && !model.trained?.reliability.length) return null;
  return (
    <div className="two">
      <section>
        <h4>Features for {product.product}</h4>
        {product.regime?.length ? (
          <ul className="regime">
            {product.regime.map((feature) => (
              <FeatureDecile key={feature.feature} of={feature} />
            ))}
          </ul>
        ) : (
          <p className="muted">No predictions yet. The model starts predicting once all its inputs have enough price history.</p>
        )}
        {product.doubt && <p className="loss">{product.doubt}.</p>}
      </section>
      <section>
        <h4>Calibration</h4>
        <Calibration trained={model.trained?.reliability ?? []} live={product.reliability ?? []} />
        <ModelAccuracy of={product} base_rate={model.trained?.base_rate} />
      </section>
    </div>
  );
}

/** Shows a feature's decile in the training data as ten cells, lowest first. */
const FeatureDecile = ({ of: { feature, value, tenth, psi, psi_limit = 0.25 } }: { of: Feature }): JSX.Element => (
  <li title={`${feature} is ${value.toPrecision(4)}, in decile ${tenth + 1} of the training data`}>
    <span>{feature}</span>
    <svg viewBox="0 0 100 8" preserveAspectRatio="none" aria-hidden>
      {decile_labels.map((_, at) => (
        <rect key={at} x={at * 10 + 0.5} width={9} height={8} className={at === tenth ? 'now' : ''} />
      ))}
    </svg>
    <span className="muted">
      {decile_labels[tenth]}
      {psi !== undefined && psi > psi_limit && <span className="loss">, unlike the training data</span>}
    </span>
  </li>
);

const outcomes_needed = 500;

function ModelAccuracy({ of, base_rate }: { of: ModelProduct; base_rate: string | undefined }): JSX.Element | null {
  if (of.answers === undefined || of.loss === undefined || of.loss_of_base_rate === undefined) return null;
  if (of.answers < outcomes_needed)
    return (
      <p className="muted">
        The model’s accuracy is evaluated after {outcomes_needed} live predictions, and {of.answers} have a known outcome so far.
      </p>
    );
  const better = of.loss <= of.loss_of_base_rate;
  return (
    <p className={better ? 'muted' : 'loss'}>
      Over its last {outcomes_needed} predictions, the model performed {better ? 'better' : 'worse'} than always predicting the
      average probability{base_rate && ` of ${base_rate}`}.
    </p>
  );
}
