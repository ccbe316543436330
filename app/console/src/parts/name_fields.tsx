// Drop-downs of the account's investors and signal sources. Entering an unlisted name takes an extra step, so that a typo cannot
// create one.
import { useState, type ReactNode } from 'react';
import { useStrategies } from '../request_strategy';
import { holding_source } from '../sources';
import { useWatch } from '../watch';
import { ChoiceField, TextField } from './command_dialog';
import { useNames } from './investor_name';

type Props = {
  value: string;
  set: (value: string) => void;
  children: ReactNode;
  none?: string; // the label of the empty choice
  other?: string; // the label of the choice that lets the user type a new name
};

const typed_choice = ' '; // no name contains a space

function NameField({
  value,
  set,
  children,
  none = 'Select…',
  other,
  options,
}: Props & { options: Map<string, string> }): JSX.Element {
  const [typing, set_typing] = useState(false);
  const choices = new Map([['', none], ...options]);
  if (!typing && !choices.has(value)) choices.set(value, value);
  if (other) choices.set(typed_choice, other);
  const choose = (choice: string): void => {
    set_typing(choice === typed_choice);
    set(choice.trim());
  };
  return (
    <>
      <ChoiceField value={typing ? typed_choice : value} set={choose} choices={[...choices]}>
        {children}
      </ChoiceField>
      {typing && (
        <TextField value={value} set={(text) => set(text.trim())}>
          New id
        </TextField>
      )}
    </>
  );
}

/** `also` adds the ids of investors who may have no deposit yet. */
export function InvestorField({ also = [], ...props }: Props & { also?: string[] }): JSX.Element {
  const { rows } = useWatch('investors', {}, 'now');
  const options = new Map(also.map((id) => [id, id]));
  const name_of = useNames();
  for (const { investor, closed } of rows) options.set(investor, name_of(investor) + (closed ? ' (has left)' : ''));
  return <NameField {...props} options={options} />;
}

/** `also` adds sources that may have no signal or subscription yet. */
export function SourceField({ also = [], ...props }: Props & { also?: string[] }): JSX.Element {
  const strategies = useStrategies().rows.map(({ strategy }) => strategy);
  const with_source = [...useWatch('subscriptions', {}, 'now').rows, ...useWatch('signals', {}, 'now').rows];
  const followed = with_source.map(({ source }) => source).filter((source) => source !== holding_source);
  const names = [...also, ...strategies, ...followed].sort();
  return <NameField other="Another source…" {...props} options={new Map(names.map((name) => [name, name]))} />;
}
