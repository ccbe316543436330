// Narrows a list by typing: every word has to occur somewhere in the row.
import { useMemo, useState } from 'react';

export function useFilter<Row>(rows: Row[], text_of: (row: Row) => string): [Row[], JSX.Element | null] {
  const [asked, ask] = useState('');
  const words = asked.toLowerCase().split(/\s+/).filter(Boolean);
  const found = useMemo(
    () =>
      words.length
        ? rows.filter((row) => {
            const text = text_of(row).toLowerCase();
            return words.every((word) => text.includes(word));
          })
        : rows,
    [rows, asked],
  );
  const box =
    rows.length > 12 || asked ? (
      <span className="filter">
        <input
          type="search"
          placeholder="Filter…"
          aria-label="Filter rows"
          value={asked}
          onChange={(event) => ask(event.target.value)}
        />
        <span className="muted figure" role="status">
          {words.length ? `${found.length} of ${rows.length}` : rows.length}
        </span>
      </span>
    ) : null;
  return [found, box];
}
