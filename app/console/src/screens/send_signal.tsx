// The dialog in which an operator sends a signal on behalf of a source, such as an exit that its provider could not deliver.
import { useState } from 'react';
import type { CommandTold } from '../api';
import { ChoiceField, CommandDialog } from '../parts/command_dialog';
import { SourceField } from '../parts/name_fields';
import { NumberField, usePercentage } from '../parts/number_field';
import { post_to_account, useRequest } from '../request';
import { useWatch } from '../watch';
import { direction_text } from './signal_parts';

export function SendSignalButton({ source = '' }: { source?: string }): JSX.Element {
  const [open, set_open] = useState(false);
  return (
    <>
      <button onClick={() => set_open(true)}>Send signal…</button>
      {open && <SendSignal preset={source} close={() => set_open(false)} />}
    </>
  );
}

const directions = Object.entries({ 0: 'Flat (close the position)', 1: 'Long', '-1': 'Short' });

function SendSignal({ preset, close }: { preset: string; close: () => void }): JSX.Element {
  const [source, set_source] = useState(preset);
  const [chosen, choose] = useState('');
  const [direction, set_direction] = useState(0);
  const stop = usePercentage('0.01');
  const subscriptions = useWatch('subscriptions', {}, 'now').rows.filter((row) => row.source === source);
  const products = [...new Set([...subscriptions, ...useWatch('prices', {}, 'now').rows].map((row) => row.product))];
  const product = chosen || products[0] || '';
  const followers = subscriptions.filter((row) => row.product === product).length;
  const send = useRequest((key, signal: object) => post_to_account<CommandTold>('/signals', signal, key));
  const enters = direction !== 0;
  const summary =
    `Send ${direction_text(direction)} in ${product} as ${source}${enters ? `, with a stop ratio of ${stop.text} %` : ''}. ` +
    `${followers === 1 ? 'One subscription follows' : `${followers} subscriptions follow`} it. The source is not notified.`;
  return (
    <CommandDialog
      title="Send a signal"
      summary={source && product && (!enters || stop.value !== undefined) && summary}
      confirm="Send signal"
      done="Signal sent"
      request={send}
      send={() => void send.run({ source, product, direction, ...(enters && { stop_loss_ratio: stop.value }) })}
      close={close}
    >
      <SourceField value={source} set={set_source}>
        Source
      </SourceField>
      <ChoiceField value={product} set={choose} choices={products.map((name) => [name, name])}>
        Product
      </ChoiceField>
      <ChoiceField value={String(direction)} set={(value) => set_direction(Number(value))} choices={directions}>
        Direction
      </ChoiceField>
      {enters && <NumberField of={stop}>Stop ratio (% of price)</NumberField>}
    </CommandDialog>
  );
}
