// The dialog that books a table of deposits: a file, its preview, and then all rows or none.
import { useState } from 'react';
import type { DepositTable } from '../api';
import { post_to_account, useRequest } from '../request';
import { CheckField } from '../parts/command_dialog';
import { CsvField } from '../parts/csv_field';
import { Dialog } from '../parts/dialog';
import { Money } from '../parts/figures';
import { InvestorName } from '../parts/investor_name';
import { PayerField, ReadingSummary, TableProblem, type TableUpload } from '../parts/table_reading';

type Upload = TableUpload & { another: boolean; dry_run?: boolean };

const example = 'investor,amount,date,reference\nAnn Lee,200,2026-03-02,March\nbob,150.50,2026-03-03';

const send_table = (key: string, upload: Upload): Promise<DepositTable> => post_to_account('/deposit-tables', upload, key);

export function DepositTableDialog({ close }: { close: () => void }): JSX.Element {
  const [upload, set_upload] = useState<Upload>({ base64: '', another: false });
  const preview = useRequest(send_table);
  const book = useRequest(send_table);
  const show = (next: Upload): void => {
    book.forget();
    set_upload(next);
    void preview.run({ ...next, dry_run: true });
  };
  const problem = preview.problem ?? book.problem;
  const is_duplicate = problem?.rule === 'DEPOSIT_DUPLICATE';
  const has_new_rows = preview.answer?.rows.some((row) => !row.repeated);
  const only_remembers = preview.answer && !has_new_rows && upload.payers;
  return (
    <Dialog title="Deposits from a file" close={close}>
      {book.answer ? (
        <div className="fields" role="status">
          {only_remembers ? (
            <p>Your answers are remembered. Nothing was booked.</p>
          ) : (
            <p>
              {book.answer.transfer === '0'
                ? 'The deposits are booked.'
                : 'Nothing is booked until a second operator approves it.'}{' '}
              Their total is <Money of={book.answer.total} />.
            </p>
          )}
          <button className="main" onClick={close}>
            Close
          </button>
        </div>
      ) : (
        <div className="fields">
          <p>Choose your bank's export, or a table like this one. All deposits are booked or none, and none is booked twice.</p>
          <CsvField
            example={example}
            disabled={preview.busy || book.busy}
            clear={preview.forget}
            choose={(base64) => show({ base64, another: false })}
          />
          {preview.answer && <Deposits of={preview.answer} />}
          {preview.answer && <ReadingSummary of={preview.answer.reading} />}
          {preview.answer?.payers.map((known) => (
            <PayerField key={known.payer} payer={known.payer} known={known} upload={upload} show={show}>
              {`Payer ${known.payer}`}
            </PayerField>
          ))}
          {problem && <TableProblem problem={problem} upload={upload} show={show} />}
          {(is_duplicate || upload.another) && (
            <CheckField on={upload.another} set={(another) => show({ ...upload, another })}>
              These are other payments than those that are booked already
            </CheckField>
          )}
          <button
            className="main"
            disabled={book.busy || !(has_new_rows || only_remembers)}
            onClick={() => void book.run(upload)}
          >
            {only_remembers ? 'Remember the answers' : 'Book deposits'}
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
