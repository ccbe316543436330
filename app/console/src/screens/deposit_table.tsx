// The dialog that books a table of deposits: a file, its preview, and then all rows or none.
import { useState } from 'react';
import type { DepositTable } from '../api';
import { action_rows } from '../codes';
import { known_actions } from '../notices';
import { post_to_account, useRequest } from '../request';
import { CheckField } from '../parts/command_dialog';
import { CsvField } from '../parts/csv_field';
import { Dialog } from '../parts/dialog';
import { Money } from '../parts/figures';
import { InvestorName } from '../parts/investor_name';
import { ErrorNotice } from '../parts/shown';

type Upload = { csv: string; another: boolean; day_first?: boolean; dry_run?: boolean };

const example = 'investor,amount,date,reference\nAnn Lee,200,2026-03-02,March\nbob,150.50,2026-03-03';

const send_table = (key: string, upload: Upload): Promise<DepositTable> => post_to_account('/deposit-tables', upload, key);

export function DepositTableDialog({ close }: { close: () => void }): JSX.Element {
  const [upload, set_upload] = useState<Upload>({ csv: '', another: false });
  const preview = useRequest(send_table);
  const book = useRequest(send_table);
  const show = (next: Upload): void => {
    book.forget();
    set_upload(next);
    void preview.run({ ...next, dry_run: true });
  };
  const problem = preview.problem ?? book.problem;
  const is_duplicate = problem?.rule === 'DEPOSIT_DUPLICATE';
  return (
    <Dialog title="Deposits from a file" close={close}>
      {book.answer ? (
        <div className="fields" role="status">
          <p>
            {book.answer.transfer === '0' ? 'The deposits are booked.' : 'Nothing is booked until a second operator approves it.'}{' '}
            Their total is <Money of={book.answer.total} />.
          </p>
          <button className="main" onClick={close}>
            Close
          </button>
        </div>
      ) : (
        <div className="fields">
          <p>Record several deposits at once. All rows are booked or none, and no row is booked twice.</p>
          <CsvField
            example={example}
            disabled={preview.busy || book.busy}
            clear={preview.forget}
            choose={(csv) => show({ csv, another: false })}
          />
          {preview.answer && <Deposits of={preview.answer} />}
          {problem && <ErrorNotice problem={problem} />}
          {known_actions(problem?.notice?.actions)
            .filter(({ kind }) => kind === 'DAY_FIRST' || kind === 'MONTH_FIRST')
            .map(({ kind }) => (
              <button key={kind} onClick={() => show({ ...upload, day_first: kind === 'DAY_FIRST' })}>
                {action_rows[kind].label}
              </button>
            ))}
          {(is_duplicate || upload.another) && (
            <CheckField on={upload.another} set={(another) => show({ ...upload, another })}>
              These are other payments than those that are booked already
            </CheckField>
          )}
          <button
            className="main"
            disabled={book.busy || !preview.answer?.rows.some((row) => !row.repeated)}
            onClick={() => void book.run(upload)}
          >
            Book deposits
          </button>
        </div>
      )}
    </Dialog>
  );
}

const Deposits = ({ of: { rows, total } }: { of: DepositTable }): JSX.Element => (
  <ul className="plain">
    {rows.map(({ investor, amount, date, reference, repeated }, line) => (
      <li key={line}>
        <span>
          <InvestorName of={investor} />, {date}
          {reference && `, ${reference}`}
        </span>
        {repeated ? <span>Booked before</span> : <Money of={amount} />}
      </li>
    ))}
    <li>
      <strong>New deposits</strong> <Money of={total} />
    </li>
  </ul>
);
