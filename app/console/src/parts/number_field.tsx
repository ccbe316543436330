// An input for a number. Every typed number goes through it, so that no form misreads a comma.
import { useContext, useId, useState, type ReactNode } from 'react';
import { times } from '../decimal';
import { read_number, read_percentage, type NumberRules, type TypedNumber } from '../typed_number';
import { MoneyPlaces } from './figures';

export type NumberInput = TypedNumber & { text: string; set: (text: string) => void };

export function useNumber(initial = '', rules: NumberRules = {}): NumberInput {
  const [text, set] = useState(initial);
  return { ...read_number(text, rules), text, set };
}

/** An amount in the account's currency. */
export const useAmount = (initial = '', sign: NumberRules['sign'] = 'positive'): NumberInput =>
  useNumber(initial, { places: useContext(MoneyPlaces), sign });

export const typed_percentage = (fraction = ''): string => fraction && times(fraction, '100');

/** A fraction that the user types as a percentage: `initial` and `value` are 0.02 if the field shows 2. */
export function usePercentage(initial = '', sign: NumberRules['sign'] = 'positive', most?: string): NumberInput {
  const [text, set] = useState(typed_percentage(initial));
  return { ...read_percentage(text, sign, most), text, set };
}

export function NumberField({ of, children }: { of: NumberInput; children: ReactNode }): JSX.Element {
  const id = useId();
  return (
    <div className="number-field">
      <label>
        <span>{children}</span>
        <input
          className="figure"
          inputMode="decimal"
          autoComplete="off"
          value={of.text}
          onChange={(event) => of.set(event.target.value)}
          aria-invalid={of.problem !== undefined}
          aria-describedby={id}
        />
      </label>
      <div id={id} role="status">
        {of.problem && <p className="loss">{of.problem}</p>}
        {of.readings.map((reading) => (
          <button key={reading} type="button" className="small" onClick={() => of.set(reading)}>
            Use {reading}
          </button>
        ))}
      </div>
    </div>
  );
}
