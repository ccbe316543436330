// A viewer for arbitrary JSON. It shows keys as words, lists of similar objects as tables, and timestamps as times. It omits
// nothing.
import { grouped, is_number } from '../decimal';
import { field_title, is_nanoseconds } from '../message_text';
import { is_empty, is_fields, type Json } from '../state_fields';
import { moment } from '../time';
import { Disclosure } from './disclosure';
import { PlainTable } from './table';

/** `of` is any parsed JSON value. With `folded`, the empty fields of each object are behind a disclosure. */
export const State = ({ of, folded = false }: { of: unknown; folded?: boolean }): JSX.Element => (
  <JsonValue of={of as Json} folded={folded} />
);

function JsonValue({ of, folded = false }: { of: Json; folded?: boolean }): JSX.Element {
  if (Array.isArray(of)) return <JsonArray of={of} />;
  if (!is_fields(of)) return <JsonScalar of={of} />;
  const fields = Object.entries(of);
  if (!fields.length) return <span className="faint">none</span>;
  const empty = fields.filter(([, value]) => folded && is_empty(value));
  return (
    <>
      <FieldList fields={fields.filter(([, value]) => !folded || !is_empty(value))} folded={folded} />
      {empty.length > 0 && (
        <Disclosure title={`Empty fields (${empty.length})`}>
          <FieldList fields={empty} folded={false} />
        </Disclosure>
      )}
    </>
  );
}

const FieldList = ({ fields, folded }: { fields: [string, Json][]; folded: boolean }): JSX.Element => (
  <dl className="state">
    {fields.map(([name, value]) => (
      <div key={name} className={typeof value === 'object' && value !== null && Object.keys(value).length > 0 ? 'deep' : ''}>
        <dt>{field_title(name)}</dt>
        <dd>
          <JsonValue of={value} folded={folded} />
        </dd>
      </div>
    ))}
  </dl>
);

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
  const names = [...new Set(of.filter(is_fields).flatMap(Object.keys))];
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
