// A file chooser for a CSV table, below a sample of that table.
import './csv_field.css';

type Props = { example: string; disabled: boolean; clear: () => void; choose: (csv: string) => void };

/** Spreadsheets also save UTF-16 and Windows-1252. */
function decode(bytes: ArrayBuffer): string {
  const [first, second] = new Uint8Array(bytes);
  const encoding = first === 0xff && second === 0xfe ? 'utf-16le' : first === 0xfe && second === 0xff ? 'utf-16be' : 'utf-8';
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    return new TextDecoder('windows-1252').decode(bytes);
  }
}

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
          void event.target.files?.[0]?.arrayBuffer().then(decode).then(choose);
        }}
      />
    </label>
  </>
);
