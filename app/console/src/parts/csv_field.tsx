// A file chooser for a table, below a sample of that table. The server decodes the file.
import { base64_of } from '../request';
import './csv_field.css';

type Props = { example: string; disabled: boolean; clear: () => void; choose: (base64: string) => void };

export const CsvField = ({ example, disabled, clear, choose }: Props): JSX.Element => (
  <>
    <pre className="example" tabIndex={0}>
      {example}
    </pre>
    <label>
      Excel workbook or CSV file
      <input
        type="file"
        disabled={disabled}
        onClick={(event) => {
          event.currentTarget.value = ''; // so that a corrected file of the same name is read again
        }}
        onChange={(event) => {
          clear();
          void event.target.files?.[0]?.arrayBuffer().then(base64_of).then(choose);
        }}
      />
    </label>
  </>
);
