// The dialog that corrects an imported high-water mark, or the cost of an imported lot.
import { useState } from 'react';
import { command, useRequest } from '../request';
import { ChoiceField, CommandDialog, TextField } from '../parts/command_dialog';
import { useNames } from '../parts/investor_name';
import { NumberField, useNumber } from '../parts/number_field';

const subjects: [string, string][] = [
  ['mark', 'The high-water mark'],
  ['cost', 'The cost of a lot'],
];

export function CorrectOpening({ investor, close }: { investor: string; close: () => void }): JSX.Element {
  const name = useNames()(investor);
  const [subject, set_subject] = useState('mark');
  const [typed_product, set_product] = useState('');
  const [typed_reason, set_reason] = useState('');
  const figure = useNumber('', { sign: 'not negative' });
  const lot = useNumber('', { places: 0, sign: 'positive' });
  const [product, reason, is_cost] = [typed_product.trim(), typed_reason.trim(), subject === 'cost'];
  const correct = useRequest((key, fields: object) =>
    command({ message: 'AmendBooks', kind: 'opening', investor, ...fields }, key),
  );
  const fields = is_cost ? { product, cost: figure.value, lot: Number(lot.value ?? 0) } : { high_water_mark: figure.value };
  const complete = figure.value !== undefined && reason !== '' && (!is_cost || product !== '');
  return (
    <CommandDialog
      title={`Correct the opening balance of ${name}`}
      summary={complete && `Set the imported ${is_cost ? `cost of ${product}` : 'high-water mark'} to ${figure.value}?`}
      confirm="Confirm correction"
      request={correct}
      send={() => void correct.run({ ...fields, reason })}
      close={close}
    >
      <ChoiceField value={subject} set={set_subject} choices={subjects}>
        Correct
      </ChoiceField>
      {is_cost && (
        <>
          <TextField value={typed_product} set={set_product}>
            Product
          </TextField>
          <NumberField of={lot}>Number of the lot (if there are several)</NumberField>
        </>
      )}
      <NumberField of={figure}>{is_cost ? 'Cost per unit' : 'High-water mark at the import'}</NumberField>
      <TextField value={typed_reason} set={set_reason}>
        Reason
      </TextField>
    </CommandDialog>
  );
}
