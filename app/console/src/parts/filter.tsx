// Narrows a list by typing: every word has to occur somewhere in the row.
import { useMemo, useState } from 'react';

export function useFilter<Row>(rows: Row[], text_of: (row: Row) => string): [Row[], JSX.Element | null] {
  const [query, set_query] = useState('');
  const words = query.toLowerCase().split(/\s+/).filter(Boolean);
  const found = useMemo(
    () =>
      words.length
        ? rows.filter((row) => {
            const text = text_of(row).toLowerCase();
            return words.every((word) => text.includes(word));
          })
        : rows,
    [rows, query],
  );
  const box =
    rows.length > 12 || query ? (
      <span className="filter">
        <input
          type="search"
          placeholder="Filter…"
          aria-label="Filter rows"
          value={query}
          onChange={(event) => set_query(event.target.value)}
        />
        <span className="muted figure" role="status">
          {words.length ? `${found.length} of ${rows.length}` : rows.length}
        </span>
      </span>
    ) : null;
  return [found, box];
}
