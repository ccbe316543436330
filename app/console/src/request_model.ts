// Types and requests for the prediction models that can veto a strategy's entry signals. The types match `tally model list
// --json`.
import { post_to_account } from './request';
import { useWatch, type Watch } from './watch';

// A calibration bin: `said` is the predicted probability, and `came` is the observed frequency.
export type CalibrationBin = { rows: number; said: string; came: string };

export type Feature = {
  feature: string;
  value: number;
  tenth: number; // the value's decile in the training data, from 0
  psi?: number; // population stability index of the last five days against the training data
  psi_limit?: number; // above this, the feature counts as drifted
};

export type ModelProduct = {
  product: string;
  confidence?: string; // absent if the model has no prediction
  since?: string; // nanoseconds
  doubt?: string; // why the model should stay in shadow mode
  regime?: Feature[];
  answers?: number; // the number of known outcomes among the last 500 predictions
  loss?: number;
  loss_of_base_rate?: number;
  reliability?: CalibrationBin[];
};

/** A model's effect on one strategy. It withholds entry signals while its confidence is below `least`. */
export type FilteredStrategy = {
  strategy: string;
  least: string;
  withheld: number;
  withheld_open: number;
  withheld_moved: number; // the sum of relative price moves. Positive if the withheld entries would have gained.
  would_withhold: number; // counted in shadow mode
  would_withhold_open: number;
  would_withhold_moved: number;
};

export type Mode = 'off' | 'shadow' | 'live';

export type Model = {
  model: string;
  hash: string;
  label: string; // the target that the model predicts
  mode: Mode;
  by: string;
  reason: string;
  here: boolean; // whether the leader has the model's file
  trouble: string; // why the model cannot be loaded, or empty
  before?: string; // the model to which a rollback returns
  switched?: { by: string; why: string }; // `by` is empty after an automatic fallback
  trained?: { label: string; why: string; base_rate: string; auc: string; reliability: CalibrationBin[] };
  products: ModelProduct[];
  strategies: FilteredStrategy[];
};

export const useModels = (): Watch<Model> => useWatch('models', {}, 'now') as Watch<Model>;

export const switch_model = (key: string, model: string, to: Mode | 'back'): Promise<unknown> =>
  post_to_account(`/models/${encodeURIComponent(model)}`, { to }, key);
