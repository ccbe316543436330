// Filters and a time range for a list of history. They are kept in the address, so a filtered list can be shared.
import { useEffect, useId, useState, type FormEvent } from 'react';
import { id_of, type NameOf } from '../names';
import { navigate, current_route, useRoute } from '../route';
import { from_input, ms_of, to_input } from '../time';
import type { RequestParams } from '../watch_path';
import { CheckField } from './command_dialog';

/** `name` is the API's query parameter. `known` values are suggested, under their `name_of`. */
export type FilterField = { name: string; label: string; known?: string[]; name_of?: NameOf };
export type Filters = { params: RequestParams; active: boolean; form: JSX.Element };

export const no_match = 'Nothing matches these filters. Names must match exactly.';

export function useHistoryFilters(fields: FilterField[]): Filters {
  const { query } = useRoute();
  const names = Object.fromEntries(fields.map(({ name }) => [name, query.get(name) || undefined]));
  const applied = { ...names, since: valid_time(query.get('since')), until: valid_time(query.get('until')) };
  const active = Object.values(applied).some(Boolean);
  const params = { ...names, from: applied.since, to: applied.until };
  return { params, active, form: <FilterForm fields={fields} applied={applied} active={active} /> };
}

/** Daily accruals would fill an actor's history, so they are left out until the user asks for them. */
export function useAccrualSwitch(): Pick<Filters, 'params' | 'form'> {
  const [shown, set_shown] = useState(false);
  return {
    params: { skip_accruals: shown ? undefined : 'true' },
    form: (
      <div className="accrual-switch">
        <CheckField on={shown} set={set_shown}>
          Show daily accruals of fees and interest
        </CheckField>
      </div>
    ),
  };
}

const valid_time = (text: string | null): string | undefined => (text && !Number.isNaN(ms_of(text)) ? text : undefined);

function apply(values: RequestParams): void {
  const query = new URLSearchParams(current_route().query);
  for (const [name, value] of Object.entries(values)) {
    if (value) query.set(name, value);
    else query.delete(name);
  }
  navigate({ query });
}

const as_typed = (fields: FilterField[], { since, until, ...ids }: RequestParams): RequestParams => ({
  ...Object.fromEntries(fields.map(({ name, name_of = String }) => [name, name_of(ids[name] ?? '')])),
  since: since && to_input(since),
  until: until && to_input(until),
});

function FilterForm({
  fields,
  applied,
  active,
}: {
  fields: FilterField[];
  applied: RequestParams;
  active: boolean;
}): JSX.Element {
  const id = useId();
  const shown = as_typed(fields, applied);
  const [typed, set_typed] = useState(shown);
  const [unfolded, set_unfolded] = useState(false);
  useEffect(() => set_typed(shown), [JSON.stringify(shown)]);
  const bound = (name: string) => ({
    value: typed[name] ?? '',
    onChange: (event: { target: HTMLInputElement }) => set_typed({ ...typed, [name]: event.target.value }),
  });
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    const value_of = ({ name, known = [], name_of }: FilterField): string => {
      const text = typed[name]?.trim() ?? '';
      return name_of ? id_of(text, [...known, applied[name] ?? ''], name_of) : text;
    };
    const names = Object.fromEntries(fields.map((field) => [field.name, value_of(field)]));
    apply({ ...names, since: typed.since && from_input(typed.since), until: typed.until && from_input(typed.until) });
  };
  const clear = (): void => apply(Object.fromEntries(Object.keys(applied).map((name) => [name, undefined])));
  return (
    <form className={`history-filters${unfolded || active ? ' unfolded' : ''}`} aria-label="Filters" onSubmit={submit}>
      <button type="button" className="unfold" onClick={() => set_unfolded(true)}>
        Filter…
      </button>
      {fields.map(({ name, label, known = [], name_of = String }) => (
        <label key={name}>
          {label}
          <input list={`${id}${name}`} autoComplete="off" autoCapitalize="off" {...bound(name)} />
          <datalist id={`${id}${name}`}>
            {[...new Set(known)].map((value) => (
              <option key={value} value={name_of(value)} />
            ))}
          </datalist>
        </label>
      ))}
      <label className="moment">
        From
        <input type="datetime-local" max={typed.until} {...bound('since')} />
      </label>
      <label className="moment">
        Before
        <input type="datetime-local" min={typed.since} {...bound('until')} />
      </label>
      <button>Apply</button>
      {active && (
        <button type="button" className="quiet" onClick={clear}>
          Clear
        </button>
      )}
    </form>
  );
}
