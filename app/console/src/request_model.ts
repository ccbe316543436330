// The models that advise the account's strategies, as the node tells them (`tally model list --json`), and what can be done to them.
import { below } from './request';
import { useWatch, type Watch } from './watch';

export type Tenth = { rows: number; said: string; came: string }; // confidences of about the same height, and how many came true

export type Feature = {
  feature: string;
  value: number;
  tenth: number; // of its values in training, 0 the lowest
  psi?: number; // how far the last five days are from training
  psi_limit?: number; // above this, the feature counts as drifted
};

export type ModelProduct = {
  product: string;
  confidence?: string; // none: it has nothing to say
  since?: string; // nanoseconds
  doubt?: string; // why it should only be looked at
  regime?: Feature[];
  answers?: number; // of the last 500 questions
  loss?: number;
  loss_of_base_rate?: number;
  reliability?: Tenth[];
};

export type Damped = {
  strategy: string;
  least: string;
  withheld: number;
  withheld_open: number;
  withheld_moved: number; // of the price, in sum: above 0 the openings would have earned it
  would_withhold: number; // while it was only looked at
  would_withhold_open: number;
  would_withhold_moved: number;
};

export type Mode = 'off' | 'shadow' | 'live';

export type Model = {
  model: string;
  hash: string;
  label: string; // what it was asked: what its confidence is in
  mode: Mode;
  by: string;
  reason: string;
  here: boolean; // its file is on the node that leads
  trouble: string;
  before?: string; // the model that it can go back to
  switched?: { by: string; why: string }; // by nobody: it stepped back by itself
  trained?: { label: string; why: string; base_rate: string; auc: string; reliability: Tenth[] };
  products: ModelProduct[];
  strategies: Damped[];
};

export const useModels = (): Watch<Model> => useWatch('models', {}, 'now') as Watch<Model>;

export const switch_model = (key: string, model: string, to: Mode | 'back'): Promise<unknown> =>
  below(`/models/${encodeURIComponent(model)}`, { to }, key);
