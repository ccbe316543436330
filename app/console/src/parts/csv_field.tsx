// A file chooser for a CSV table, below a sample of that table.
import './csv_field.css';

type Props = { example: string; disabled: boolean; clear: () => void; choose: (csv: string) => void };

export const CsvField = ({ example, disabled, clear, choose }: Props): JSX.Element => (
  <>
    <pre className="example" tabIndex={0}>
      {example}
    </pre>
    <label>
      CSV file
      <input
        type="file"
        disabled={disabled}
        onClick={(event) => {
          event.currentTarget.value = ''; // so that a corrected file of the same name is read again
        }}
        onChange={(event) => {
          clear();
          void event.target.files?.[0]?.text().then(choose);
        }}
      />
    </label>
  </>
);
