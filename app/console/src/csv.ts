// CSV for spreadsheets. Numbers are exact, times are ISO 8601 in UTC, and text never becomes a formula or a number.

/** A plain string is exported as text, even if it looks like a number. */
export type Field = string | { number: string };

const formula = /^\s*[=+\-@]|^[\t\r]/;
const altered_as_number = /^(0\d+|\d{16,}|\d+(\.\d+)?e[+-]?\d+)$/i; // 007 would become 7

export function csv_field(field: Field): string {
  if (typeof field !== 'string' && /^-?\d+(\.\d+)?(e[+-]?\d+|%)?$/.test(field.number)) return field.number;
  const text = typeof field === 'string' ? field : field.number;
  return text && `"${formula.test(text) || altered_as_number.test(text) ? "'" : ''}${text.replaceAll('"', '""')}"`;
}

/** The byte order mark makes Excel read UTF-8. */
export const csv_text = (rows: Field[][]): string => `\ufeff${rows.map((row) => `${row.map(csv_field).join(',')}\r\n`).join('')}`;

/** The text of a figure as a number, if it is one: "−1,234.5", "+2.1 %". */
export function displayed_figure(text: string): Field {
  const plain = text.replace('−', '-').replace(/^\+|,(?=\d{3})|\s(?=%$)/g, '');
  return /^-?\d+(\.\d+)?%?$/.test(plain) ? { number: plain } : text;
}

const not_exported = 'button, svg, .phone-only, [aria-hidden=true]';

function text_of(node: Node): string {
  if (node instanceof HTMLTimeElement) return node.dateTime;
  if (node instanceof HTMLDataElement) return `${node.value}${/ [A-Za-z][A-Za-z0-9]*$/.exec(node.textContent ?? '')?.[0] ?? ''}`; // currency
  if (!(node instanceof Element)) return node.textContent ?? '';
  if (node.matches(not_exported)) return '';
  const text = [...node.childNodes].map(text_of).join('');
  return node.matches('div, p, li, br') ? ` ${text} ` : text;
}

/** A table cell. `more` holds the parts that need a column of their own, by the suffix of that column's heading. */
export type Cell = { field: Field; more?: Record<string, Field> };

/** Separates the `figures` in a text from their currency, and from any other words. */
export function split_figures(text: string, figures: string[]): Cell {
  const field = displayed_figure(text);
  if (typeof field !== 'string') return { field };
  const [, number, currency] = /^(-?[\d.]+) ([A-Z][A-Z\d]{2,})$/.exec(text) ?? [];
  if (number && currency) return { field: { number }, more: { unit: currency } };
  return { field, more: Object.fromEntries(figures.map((figure, index) => [`figure ${index + 1}`, { number: figure }])) };
}

/** A rendered row, with the exact values behind its rounded figures. */
export const cells_of = (row: HTMLTableRowElement): Cell[] =>
  [...row.cells].map((cell) => {
    const text = text_of(cell).trim();
    if (text === '–') return { field: '' };
    const figures = [...cell.querySelectorAll('data')].filter((data) => !data.closest(not_exported)).map(({ value }) => value);
    return cell.matches('td.right') || figures.length > 0 ? split_figures(text, figures) : { field: text };
  });

/** The further columns come last, so that the others keep their places. */
export function in_columns(rows: Cell[][], has_heading: boolean): Field[][] {
  const further = (rows[0] ?? []).flatMap(({ field: head }, column) =>
    [...new Set(rows.flatMap((row) => Object.keys(row[column]?.more ?? {})))].map((suffix) => ({ head, column, suffix })),
  );
  return rows.map((row, index) => [
    ...row.map(({ field }) => field),
    ...further.map(({ head, column, suffix }) =>
      has_heading && index === 0 ? `${head} ${suffix}` : (row[column]?.more?.[suffix] ?? ''),
    ),
  ]);
}

export function download_csv(name: string, rows: Field[][]): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([csv_text(rows)], { type: 'text/csv;charset=utf-8' }));
  link.download = `${name
    .toLowerCase()
    .replace('&', 'n')
    .replace(/[^\p{L}\d]+/gu, '-')}.csv`;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}
