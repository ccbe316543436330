// How the server has read an uploaded table, and the questions that it asks instead of guessing.
import type { PayerAnswer, TableAnswer, TableReading } from '../api';
import { action_rows } from '../codes';
import { known_actions } from '../notices';
import { useWatch } from '../watch';
import type { Problem } from '../wire';
import { ChoiceField } from './command_dialog';
import { useNames } from './investor_name';
import { ErrorNotice } from './shown';

export type TableUpload = { base64: string; answers?: TableAnswer[]; payers?: PayerAnswer[]; day_first?: boolean };

type Props<Upload> = { upload: Upload; show: (next: Upload) => void };

const not_a_member = ' '; // no id contains a space

type PayerProps<Upload> = Props<Upload> & { payer: string; known?: PayerAnswer; children: string };

export function PayerField<Upload extends TableUpload>(props: PayerProps<Upload>): JSX.Element {
  const { payer, known, upload, show, children } = props;
  const { rows } = useWatch('investors', {}, 'now');
  const name_of = useNames();
  const label_of = (id: string): string => (name_of(id) === id ? id : `${name_of(id)} (${id})`); // two may share a name
  const choices: [string, string][] = [
    [not_a_member, 'Not a member'],
    ...rows.map(({ investor }): [string, string] => [investor, label_of(investor)]),
  ];
  const set = (choice: string): void => {
    const others = (upload.payers ?? []).filter((answer) => answer.payer !== payer);
    show({ ...upload, payers: [...others, choice === not_a_member ? { payer } : { payer, investor: choice }] });
  };
  return (
    <ChoiceField
      value={known ? (known.investor ?? not_a_member) : ''}
      set={set}
      choices={known ? choices : [['', 'Select…'], ...choices]}
    >
      {children}
    </ChoiceField>
  );
}

export function TableProblem<Upload extends TableUpload>(props: Props<Upload> & { problem: Problem }): JSX.Element {
  const { problem, upload, show } = props;
  if (problem.questions)
    return (
      <div className="fields table-questions" role="alert">
        {problem.questions.map(({ text, name, choices, about_payer }) =>
          about_payer ? (
            <PayerField key={text} payer={name} upload={upload} show={show}>
              {text}
            </PayerField>
          ) : (
            <ChoiceField
              key={text}
              value=""
              set={(choice) => show({ ...upload, answers: [...(upload.answers ?? []), { name, choice }] })}
              choices={[['', 'Select…'], ...choices.map((choice): [string, string] => [choice, choice])]}
            >
              {text}
            </ChoiceField>
          ),
        )}
      </div>
    );
  return (
    <>
      <ErrorNotice problem={problem} />
      {known_actions(problem.notice?.actions)
        .filter(({ kind }) => kind === 'DAY_FIRST' || kind === 'MONTH_FIRST')
        .map(({ kind }) => (
          <button key={kind} type="button" onClick={() => show({ ...upload, day_first: kind === 'DAY_FIRST' })}>
            {action_rows[kind].label}
          </button>
        ))}
    </>
  );
}

export const ReadingSummary = ({ of: { columns, skipped } }: { of: TableReading }): JSX.Element => (
  <>
    {columns.length > 0 && <p>Columns: {columns.map(({ name, heading }) => `${name} from “${heading}”`).join(', ')}.</p>}
    {skipped.length > 0 && (
      <details open={skipped.length <= 10}>
        <summary>Skipped rows: {skipped.length}</summary>
        <ul className="plain">
          {skipped.map(({ line, text, reason }) => (
            <li key={line}>
              Line {line} ({text}): {reason}.
            </li>
          ))}
        </ul>
      </details>
    )}
  </>
);
