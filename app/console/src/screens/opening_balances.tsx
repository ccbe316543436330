// The dialog that imports opening balances: a file, its comparison with the broker, and then the booking.
import { useState } from 'react';
import type { OpeningPreview } from '../api';
import { post_to_account, useRequest } from '../request';
import { CheckField } from '../parts/command_dialog';
import { CsvField } from '../parts/csv_field';
import { Dialog } from '../parts/dialog';
import { Money, Quantity } from '../parts/figures';
import { InvestorName } from '../parts/investor_name';
import { ReadingSummary, TableProblem, type TableUpload } from '../parts/table_reading';

const example = 'investor,cash,product,quantity,cost,date\nann,10000,SPY,100,420.50,2024-06-03\nbob,25000';

// The user confirms the preview, which shows every doubt.
const send_table = (key: string, table: object): Promise<OpeningPreview> =>
  post_to_account('/opening-balances?as_typed=true', table, key);

export function OpeningBalances({ close }: { close: () => void }): JSX.Element {
  const [upload, set_upload] = useState<TableUpload>({ base64: '' });
  const [allow_difference, set_allow_difference] = useState(false);
  const preview = useRequest(send_table);
  const book = useRequest(send_table);
  const show = (next: TableUpload): void => {
    book.forget();
    set_allow_difference(false);
    set_upload(next);
    void preview.run({ ...next, dry_run: true });
  };
  const problem = preview.problem ?? book.problem;
  return (
    <Dialog title="Opening balances" close={close}>
      {book.answer ? (
        <div className="fields" role="status">
          <p>{book.answer.booked ? 'The balances are imported.' : 'Nothing is imported until a second operator approves it.'}</p>
          <button className="main" onClick={close}>
            Close
          </button>
        </div>
      ) : (
        <div className="fields">
          <p>Import the cash and positions that your investors already have at the broker, with one row for each lot.</p>
          <CsvField
            example={example}
            disabled={preview.busy || book.busy}
            clear={preview.forget}
            choose={(base64) => show({ base64 })}
          />
          {preview.busy && <p role="status">Comparing with the broker…</p>}
          {preview.answer && <Comparison of={preview.answer} />}
          {preview.answer && <ReadingSummary of={preview.answer.reading} />}
          {preview.answer?.questions.map((question) => (
            <p key={question} role="alert">
              Warning: {question}.
            </p>
          ))}
          {preview.answer?.differs && (
            <CheckField on={allow_difference} set={set_allow_difference}>
              Import anyway, and leave the difference as a reconciliation break
            </CheckField>
          )}
          {problem && <TableProblem problem={problem} upload={upload} show={show} />}
          <button
            className="main"
            disabled={book.busy || !preview.answer || (preview.answer.differs && !allow_difference)}
            onClick={() => void book.run({ ...upload, allow_difference })}
          >
            Confirm import
          </button>
        </div>
      )}
    </Dialog>
  );
}

const Comparison = ({ of: { investors, comparison } }: { of: OpeningPreview }): JSX.Element => (
  <>
    <h3>Opening equity</h3>
    <ul className="plain">
      {investors.map(({ investor, equity }) => (
        <li key={investor}>
          <InvestorName of={investor} /> <Money of={equity} />
        </li>
      ))}
    </ul>
    <h3>The account after the import</h3>
    <ul className="plain">
      {comparison.map(({ name, is_cash, books, broker, differs }) => {
        const Figure = is_cash ? Money : Quantity;
        return (
          <li key={`${is_cash} ${name}`} className={differs ? 'loss' : ''}>
            <span>
              {name} <Figure of={books} />
            </span>
            <span>
              {differs && 'Differs. '}Broker: {broker === undefined ? 'not compared' : <Figure of={broker} />}
            </span>
          </li>
        );
      })}
    </ul>
  </>
);
