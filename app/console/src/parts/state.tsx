// A viewer for arbitrary JSON. It shows keys as words, lists of similar objects as tables, and timestamps as times. It omits
// nothing.
import { grouped, is_number } from '../decimal';
import { field_title, is_nanoseconds } from '../message_text';
import { moment } from '../time';
import { PlainTable } from './table';

export type Json = null | boolean | number | string | Json[] | Fields;
type Fields = { [name: string]: Json };
const is_fields = (value: Json): value is Fields => value !== null && typeof value === 'object' && !Array.isArray(value);

/** `of` is any parsed JSON value. */
export const State = ({ of }: { of: unknown }): JSX.Element => <JsonValue of={of as Json} />;

function JsonValue({ of }: { of: Json }): JSX.Element {
  if (Array.isArray(of)) return <JsonArray of={of} />;
  if (!is_fields(of)) return <JsonScalar of={of} />;
  const names = Object.keys(of);
  if (!names.length) return <span className="faint">none</span>;
  return (
    <dl className="state">
      {names.map((name) => {
        const value = of[name] ?? null;
        const deep = typeof value === 'object' && value !== null && Object.keys(value).length > 0;
        return (
          <div key={name} className={deep ? 'deep' : ''}>
            <dt>{field_title(name)}</dt>
            <dd>
              <JsonValue of={value} />
            </dd>
          </div>
        );
      })}
    </dl>
  );
}

function JsonArray({ of }: { of: Json[] }): JSX.Element {
  const first = of[0];
  if (first === undefined) return <span className="faint">none</span>;
  if (!is_fields(first))
    return (
      <>
        {of.map((each, index) => (
          <span key={index}>
            {index > 0 && ', '}
            <JsonValue of={each} />
          </span>
        ))}
      </>
    );
  const names = Object.keys(first).slice(0, 5);
  return (
    <PlainTable label="State">
      <thead>
        <tr>
          {names.map((name) => (
            <th key={name}>{field_title(name)}</th>
          ))}
        </tr>
      </thead>
      <tbody>
        {of.map((row, index) => (
          <tr key={index}>
            {names.map((name) => (
              <td key={name}>{is_fields(row) && <JsonValue of={row[name] ?? null} />}</td>
            ))}
          </tr>
        ))}
      </tbody>
    </PlainTable>
  );
}

function JsonScalar({ of }: { of: null | boolean | number | string }): JSX.Element {
  if (of === null || of === '') return <span className="faint">–</span>;
  if (typeof of === 'boolean') return <>{of ? 'yes' : 'no'}</>;
  const text = String(of);
  if (/^\d{4}-\d\d-\d\dT/.test(text))
    return (
      <time className="figure" dateTime={text}>
        {moment(text)}
      </time>
    );
  if (is_nanoseconds(text))
    return (
      <time className="figure" title={text}>
        {moment(new Date(Number(text.slice(0, 13))).toISOString())}
      </time>
    );
  return is_number(text) && text.length < 30 ? (
    <span className="figure">{grouped(text)}</span>
  ) : (
    <span className="typed">{text}</span>
  );
}
