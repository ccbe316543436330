// Asks an operator who covers a shortfall, while the missing choice denies short or leveraged entries.
import { useState } from 'react';
import type { ConfigResult } from '../api';
import { base_version, reload_notice } from '../configuration';
import { compare } from '../decimal';
import { is_operator, useMe } from '../me';
import { outcome_of, type Outcome } from '../notices';
import { useNames } from '../parts/investor_name';
import { NoticeBody } from '../parts/notice';
import { ErrorNotice } from '../parts/shown';
import { command, post_to_account, useRequest } from '../request';
import { useWatch } from '../watch';

const change_profile = async (path: string, body: object, key: string): Promise<Outcome> =>
  outcome_of('', (await post_to_account<ConfigResult>(path, { ...body, base: await base_version(key) }, key)).notes);

/** An empty name removes the guarantor. */
export const set_guarantor = (key: string, investor: string): Promise<Outcome> =>
  change_profile('/guarantor', { investor: investor || undefined }, key);

export const set_shared_shortfall = (key: string, shared: boolean): Promise<Outcome> =>
  change_profile('/shared-shortfall', { shared }, key);

export const is_leveraged = (leverage?: string): boolean => leverage !== undefined && compare(leverage, '1') > 0;

type Choice = { label: string; effect: string; send: (key: string) => Promise<Outcome> };

const close_out: Choice = {
  label: 'The close-out (recommended)',
  effect: 'Such positions are closed in your name before the investor’s equity is gone. A large gap can still lose more.',
  send: (key) => command({ message: 'SetInstructions', close_out: true }, key),
};
const everybody: Choice = {
  label: 'All investors',
  effect: `Even those who hold only cash can then lose money. ${reload_notice}`,
  send: (key) => set_shared_shortfall(key, true),
};
const long_only: Choice = {
  label: 'Nobody: the account never sells short',
  effect: 'Short entries are denied. You can change that in the risk limits.',
  send: (key) => command({ message: 'ChangeLimits', limits: { allow_short: false }, only: ['allow_short'] }, key),
};

/** `shorts` and `leverage` are the kinds of entries that the surrounding form can lead to. */
export function CoverQuestion({ shorts, leverage }: { shorts: boolean; leverage: boolean }): JSX.Element | null {
  const may_choose = is_operator(useMe());
  const denied = useWatch(may_choose && 'protection', {}, 'now').row?.denied;
  const denies_shorts = shorts && denied?.shorts === true;
  const matters = denies_shorts || (leverage && denied?.leverage === true);
  const name_of = useNames();
  const guarantors = useWatch(matters && 'investors', {}, 'now').rows.map(
    ({ investor }): Choice => ({
      label: `The guarantor ${name_of(investor)}`,
      effect: `A shortfall is held back from ${name_of(investor)} first, and then from the others. ${reload_notice}`,
      send: (key) => set_guarantor(key, investor),
    }),
  );
  const choices = [close_out, everybody, ...guarantors, ...(denies_shorts ? [long_only] : [])];
  const [index, set_index] = useState(0);
  const chosen = choices[index] ?? close_out;
  const record = useRequest((key, _label: string) => chosen.send(key)); // the label gives another choice another key
  if (!matters) return null;
  return (
    <fieldset className="plan-part">
      <legend>Who covers a shortfall?</legend>
      <p>
        With a short position or leverage, one investor can lose more than they have. Such entries are denied until you choose.
      </p>
      <select aria-label="Who covers a shortfall" value={index} onChange={(event) => set_index(Number(event.target.value))}>
        {choices.map(({ label }, at) => (
          <option key={at} value={at}>
            {label}
          </option>
        ))}
      </select>
      <button type="button" disabled={record.busy} onClick={() => void record.run(chosen.label)}>
        Record this choice
      </button>
      <p className="muted">{chosen.effect}</p>
      {record.problem && <ErrorNotice problem={record.problem} />}
      {record.answer?.notice && <NoticeBody of={record.answer.notice} />}
    </fieldset>
  );
}
