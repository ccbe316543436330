// The fields for the parts of an investment plan. They are typed, or filled from a table that the server reads.
import { useState } from 'react';
import type { PlanTableParts } from '../api';
import { useProducts } from '../configuration';
import { percent } from '../decimal';
import { TextField } from '../parts/command_dialog';
import { CsvField } from '../parts/csv_field';
import { SourceField } from '../parts/name_fields';
import { NumberField } from '../parts/number_field';
import { ReadingSummary, TableProblem, type TableUpload } from '../parts/table_reading';
import {
  command_parts,
  draft_of,
  empty_draft,
  is_held,
  is_rotation,
  numbers_of,
  part_of,
  part_text,
  product_suggestions,
  products_in,
  weight_total,
  type EditedPart,
  type PartDraft,
} from '../plan_parts';
import { post_to_account, useRequest } from '../request';
import { CoverQuestion, is_leveraged } from './shortfall_cover';
import { useProviders } from './webhook';

const example = 'product,weight\nSPY,60%\nAGG,40%';

const sized_part_text = (part: EditedPart): string =>
  part_text(part) + (is_held(part) ? '' : ` (risk ${percent(part.terms.risk_fraction, 7)}, leverage ${part.terms.leverage_max}×)`);

/** `summary` is empty while a part is incomplete. `parts` are in the form of the command. */
export function usePartsEditor(initial: PartDraft[]) {
  const [drafts, set_drafts] = useState<(PartDraft | undefined)[]>(initial); // a removal keeps the indices
  const providers = useProviders();
  const products = useProducts().answer?.products.map(({ product }) => product) ?? [];
  const [upload, set_upload] = useState<TableUpload>({ base64: '' });
  const table = useRequest(async (key, next: TableUpload) => {
    set_upload(next);
    const read = await post_to_account<PlanTableParts>('/plans/table', next, key);
    set_drafts((replaced) => [...replaced.map(() => undefined), ...read.parts.map(draft_of)]);
    return read.reading;
  });
  const kept = drafts.flatMap((draft, index) => (draft ? [{ draft, index }] : []));
  const parts = kept.flatMap(({ draft }) => part_of(draft) ?? []);
  const { total, remark, is_excessive } = weight_total(kept.map(({ draft }) => draft));
  const has_source = kept.some(({ draft }) => !is_held(draft));
  return {
    parts: command_parts(parts),
    summary: parts.length === kept.length && !table.busy ? parts.map(sized_part_text).join(', ') : '',
    has_source,
    fields: (
      <>
        <details>
          <summary>Take the parts from a table</summary>
          <div className="fields">
            <CsvField example={example} disabled={table.busy} clear={table.forget} choose={(base64) => void table.run({ base64 })} />
            {table.answer && <ReadingSummary of={table.answer} />}
            {table.problem && <TableProblem problem={table.problem} upload={upload} show={(next) => void table.run(next)} />}
          </div>
        </details>
        {kept.map(({ draft, index }, place) => (
          <PartFields
            key={index}
            title={`Part ${place + 1}`}
            draft={draft}
            providers={providers}
            known_products={products}
            set={(next) => set_drafts(drafts.map((one, at) => (at === index ? next : one)))}
          />
        ))}
        <button type="button" onClick={() => set_drafts([...drafts, empty_draft])}>
          Add part
        </button>
        <p className={`plan-total ${is_excessive ? 'loss' : ''}`} aria-live="polite">
          <strong>Total: {total}.</strong> {remark}
        </p>
        <CoverQuestion shorts={has_source} leverage={parts.some(({ terms }) => is_leveraged(terms.leverage_max))} />
      </>
    ),
  };
}

type PartProps = { title: string; draft: PartDraft; providers: string[]; known_products: string[]; set: (next?: PartDraft) => void };

function PartFields({ title, draft, providers, known_products, set }: PartProps): JSX.Element {
  const numbers = numbers_of(draft);
  const held = is_held(draft);
  const input = (name: keyof typeof numbers) => ({
    ...numbers[name],
    text: draft[name],
    set: (text: string) => set({ ...draft, [name]: text }),
  });
  return (
    <fieldset className="plan-part">
      <legend>{title}</legend>
      <SourceField value={draft.source} set={(source) => set({ ...draft, source })} none="None: hold" also={providers}>
        Signal source
      </SourceField>
      <TextField
        value={draft.products}
        set={(products) => set({ ...draft, products })}
        known={product_suggestions(draft, known_products)}
        hint={held ? 'SPY' : 'SPY, or a list'}
      >
        {held ? 'Product' : 'Products'}
      </TextField>
      {held && products_in(draft.products).length > 1 && <p className="loss">A held part has one product. Add a part for each.</p>}
      <NumberField of={input('weight')}>Weight (%)</NumberField>
      {!held && (
        <>
          <NumberField of={input('risk')}>Risk fraction (%)</NumberField>
          <NumberField of={input('leverage')}>Maximum leverage</NumberField>
          {is_rotation(draft) && <NumberField of={input('slots')}>Slots</NumberField>}
        </>
      )}
      <button type="button" onClick={() => set()}>
        Remove part
      </button>
    </fieldset>
  );
}
