// The dialog that plays the price files to a paper account whose clock follows its bars.
import { useState } from 'react';
import type { Run, RunDetail } from '../api';
import { outcome_of, type Outcome } from '../notices';
import { day_end } from '../configuration';
import { CommandDialog } from '../parts/command_dialog';
import { DateField } from '../parts/date_field';
import { post_to_account, request, useRequest } from '../request';
import { sentence } from '../rules';
import { utc_day } from '../time';
import { has_finished } from './run_parts';

async function play(key: string, last_day: string): Promise<Outcome> {
  let run = await post_to_account<Run>('/playback', { until: day_end(last_day) }, key);
  while (!has_finished(run)) {
    await new Promise((resume) => setTimeout(resume, 250));
    run = (await request<RunDetail>('GET', `/runs/${run.id}`)).run;
  }
  if (run.state !== 'done') throw { title: 'Playback failed', status: 400, detail: run.outcome };
  return outcome_of(sentence(run.outcome));
}

export function PlayPrices({ close }: { close: () => void }): JSX.Element {
  const [last_day, set_last_day] = useState('');
  const playback = useRequest(play);
  return (
    <CommandDialog
      title="Play prices"
      summary={`Play all price files to ${last_day ? `the end of ${utc_day(last_day)}` : 'their end'}. The account’s clock cannot be set back.`}
      confirm={playback.busy ? 'Playing…' : 'Confirm playback'}
      request={playback}
      send={() => void playback.run(last_day)}
      close={close}
    >
      <p className="muted">
        This paper account takes its time from the bars that you play, and its strategies trade on them. Bars before the account’s
        time are skipped.
      </p>
      <DateField value={last_day} set={set_last_day}>
        Last day (UTC, optional)
      </DateField>
    </CommandDialog>
  );
}
